"""Runs the user's `--render-command` in a scratch copy of one side of a review.

The command may change its files, and a renderer of Flux needs a git repository around them.
"""

import base64
import re
import shutil
from collections.abc import Iterable, Iterator, Mapping
from contextlib import suppress
from dataclasses import replace
from pathlib import Path

from pic.core import text_files
from pic.core.errors import ManifestError
from pic.core.json_values import as_str
from pic.model.files import FilesRead, OutputVisibility, Unrendered
from pic.model.names import ASKING_KINDS
from pic.model.notices import Ref
from pic.settings.parse import Settings
from pic.snapshot.files import account, git, rendering
from pic.snapshot.files.layout import OF_FLUX
from pic.snapshot.files.manifest_files import LIMITS
from pic.snapshot.files.manifests import FileOptions
from pic.snapshot.files.producers import is_argo_application
from pic.snapshot.files.rendering import ToolResult
from pic.snapshot.files.sides import Sides
from pic.snapshot.files.traces import Traces
from pic.snapshot.files.vouching import Vouching
from pic.snapshot.loose import get_api_group, get_map, walk_strings

FLAG = "--render-command"
_PASSED_OVER = f"the branch changes it, and the output of {FLAG} does not show it"
_MAY_BE_SKIPPED = (
    f"the output of {FLAG} does not show the effect. Let the command render it as it is deployed."
    " If it is not deployed, use --exclude"
)
# The placeholder that flate writes for a value that SOPS has encrypted.
_PLACEHOLDER = re.compile(rb"\.\.PLACEHOLDER_([\w-]+)\.\.", re.IGNORECASE)
# Shorter texts are also the words of any message.
_SHORTEST_VALUE = 3
_SHORTEST_PART = 8


def run_in_copy(command: str, options: FileOptions, sides: Sides, copy: Path) -> ToolResult:
    """Copy the folder of a side, and run the command where the user has started pic.

    Raises:
        ManifestError: The side is no folder, or the command takes or writes too much.
    """

    def select_ignored_names(folder: str, names: list[str]) -> list[str]:
        return [
            name for name in names if name == ".git" or sides.unread.get(f"{folder}/{name}") == ""
        ]

    root = options.root
    try:
        shutil.copytree(root, copy, symlinks=True, ignore=select_ignored_names)
        _write_variables(copy, options.variables)
    except OSError as error:
        raise ManifestError(FLAG, f"it needs a copy of the folder {root}: {error}") from error
    if repository := git.find_repository(sides.branch_root):
        repository.copy_origin(copy)
    here = Path.cwd().resolve()
    if here.is_relative_to(sides.branch_root):
        copy /= here.relative_to(sides.branch_root)
    return rendering.run_tool(["sh", "-c", command], FLAG, LIMITS.file, rendering.SECONDS, copy)


def _write_variables(folder: Path, variables: Mapping[str, str]) -> None:
    """Write the user's variables into the copy. A renderer may leave a Secret's variables empty."""
    for file in folder.rglob("*.y*ml") if variables else ():
        if file.is_file() and not file.is_symlink():
            # It is for the renderer to refuse a file that is no text, if it reads that file.
            with suppress(text_files.NotTextError):
                text = filled = text_files.read(file)
                for name, value in variables.items():
                    filled = filled.replace(f"${{{name}}}", value)
                if filled != text:
                    file.write_text(filled, encoding="utf-8")


def fill_placeholders(output: bytes, variables: Mapping[str, str]) -> bytes:
    """Give each placeholder the value of its variable, or else an example that fits a host name."""
    given = {name.lower(): choose_value for name, choose_value in variables.items()}

    def choose_value(found: re.Match[bytes]) -> bytes:
        name = found[1].decode().lower()
        return given.get(name, f"{name.replace('_', '-')}.example").encode()

    return _PLACEHOLDER.sub(choose_value, output)


def without_secrets(said: str, files: FilesRead) -> str:
    """Return a renderer's message without any value of the Secrets in its files."""
    for value in sorted(_list_secret_values(files), key=len, reverse=True):
        if len(value) >= _SHORTEST_VALUE:
            said = said.replace(value, "…")
    return said


def _list_secret_values(files: FilesRead) -> Iterator[str]:
    for secret in (entry.content for entry in files.entries if entry.about.kind == "Secret"):
        encoded = [as_str(value) for value in get_map(secret, "data").values()]
        plain = [str(value) for value in get_map(secret, "stringData").values()]
        # A message may quote only a part of a value, and has no line breaks.
        for value in (*encoded, *map(_decode_base64, encoded), *plain):
            yield value
            yield from (token for token in value.split() if len(token) >= _SHORTEST_PART)


def _decode_base64(value: str) -> str:
    try:
        return base64.b64decode(value).decode(errors="replace")
    except ValueError:
        return ""


def describe_missing_output(rendered: FilesRead) -> str:
    """Return a sentence about a Flux Kustomization that has no output, as a suspended one has."""
    for producer in rendered.producers:
        if (
            get_api_group(producer.body) == OF_FLUX
            and producer.output is not OutputVisibility.SHOWN
        ):
            return f"it has rendered nothing for {producer.about.title}"
    return ""


def find_unshown_changes(
    outputs: tuple[FilesRead, FilesRead], files: tuple[FilesRead, FilesRead], settings: Settings
) -> list[Unrendered]:
    """Return the changes of some files that their output does not show.

    If the output is incomplete, every change counts that has left it as it was. Otherwise these
    count: the objects that the command has passed over, Argo CD's Applications, and the files that
    an Application may read. Each pair has the branch, and then the base.
    """
    rendered, rendered_base = outputs
    new, old = files
    sources = account.account_for_changes(new, old, settings)
    planned = (Unrendered(about, change) for about, change in sources.changed.items())
    listed = {change.about for change in rendered.unreviewed}
    changes = [change for change in (*sources.unreviewed, *planned) if change.about not in listed]
    if rendered.render_failure:
        shown = account.find_changed_objects(rendered, rendered_base)
        shown |= {replace(ref, namespace="") for ref in shown}
        return [change for change in changes if change.about not in shown]
    passed_over = _find_passed_over_objects(changes, outputs, files)
    vouching = Vouching(files, outputs)
    of_argo = {
        producer.about
        for side in files
        for producer in side.producers
        if is_argo_application(producer.body)
    }
    found = []
    for change in changes:
        about = change.about
        if about in passed_over:
            found.append(replace(change, why=_PASSED_OVER))
        elif about in of_argo:
            found.append(replace(change, cause=account.OF_ARGO))
        elif vouching.doubts(about):
            found.append(replace(change, cause=_MAY_BE_SKIPPED))
    return found


def _find_passed_over_objects(
    changes: Iterable[Unrendered],
    outputs: tuple[FilesRead, FilesRead],
    files: tuple[FilesRead, FilesRead],
) -> set[Ref]:
    """Return the changed objects that can make a host, and of which the output has no trace."""
    printed = {entry.about for side in outputs for entry in side.entries}
    makers = {producer.about.kind for side in files for producer in side.producers} | {
        *ASKING_KINDS
    }
    inputs = set(walk_strings([producer.body for side in outputs for producer in side.producers]))
    traces = [Traces(side, output) for side, output in zip(files, outputs, strict=True)]

    def is_passed_over(about: Ref) -> bool:
        if about.kind == "Secret":  # no renderer can decrypt it
            return about.name in inputs
        if about.kind not in makers or "${" in about.name:
            return False
        return not any(side.has_trace(about) for side in traces)

    unprinted = (
        change.about
        for change in changes
        if change.about not in printed or change.about.kind == "Secret"
    )
    return set(filter(is_passed_over, unprinted))
