"""Renders a folder with the user's own kustomize or Helm.

pic contains no renderer. It starts the tool of the user without a shell, with the path as one
argument, and bounds its time and its output. The tool runs with the permissions of pic, so render
files of strangers only where there are no secrets (docs/review-a-pull-request.md).

For `kustomize-helm`, Helm 4 works with kustomize 5.8, but not with 5.5.
"""

import os
import re
import shutil
import subprocess
import threading
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from enum import StrEnum
from pathlib import Path
from typing import IO, NamedTuple, cast

from pic.core import process_group
from pic.core.errors import ManifestError
from pic.core.text import blank_invisible
from pic.settings.kinds import KINDS
from pic.snapshot.files.bounded_reading import MIB

SECONDS = 300.0
# The end of a tool's error output has the cause of its failure.
LONGEST_MESSAGE = 2000
_LAST_OUTPUT_SECONDS = 1.0
_ENABLE_HELM = "--enable-helm"

# A chart may make an object only if the cluster has its kind. Helm alone knows no kinds.
API_VERSIONS = ",".join(
    dict.fromkeys(
        f"{kind.group}/{kind.version}{ending}"
        for kind in KINDS
        if kind.group
        for ending in ("", f"/{kind.name}")
    )
)


class Tool(StrEnum):
    """A tool that can render a folder."""

    KUSTOMIZE = "kustomize"
    # A kustomization can make Helm load plugins from the branch, so this is never the default.
    KUSTOMIZE_HELM = "kustomize-helm"
    HELM = "helm"


# The commands that a tool may be started with, the best one first. The path follows.
_COMMANDS: dict[Tool, Sequence[Sequence[str]]] = {
    Tool.KUSTOMIZE: (("kustomize", "build"), ("kubectl", "kustomize")),
    Tool.KUSTOMIZE_HELM: (
        ("kustomize", "build", _ENABLE_HELM),
        ("kubectl", "kustomize", _ENABLE_HELM),
    ),
    Tool.HELM: (("helm", "template"),),
}


@dataclass(frozen=True, slots=True)
class Rendering:
    """A way to render folders.

    Attributes:
        namespace: The namespace of a Helm release; empty if the user has not said it.
        seconds: How long the tool may take.
        find: Finds a program on PATH.
        release: The name of a Helm release; empty if the user has not said it.
    """

    tool: Tool
    namespace: str = ""
    seconds: float = SECONDS
    find: Callable[[str], str | None] = shutil.which
    release: str = ""

    def __call__(self, path: str, limit: int) -> tuple[str, bytes]:
        """Render a folder, and return the command that did it, and its output.

        Args:
            path: The folder, as an absolute path.
            limit: The most bytes to accept.

        Raises:
            ManifestError: The tool is not installed, fails, or takes or writes too much.
        """
        command = [*self._find_command(path), *filter(None, [self.release])]
        where = f"{' '.join(command)} {path}"
        argv = [*command, path]
        if self.tool is Tool.HELM:
            # kustomize takes the namespace from its files.
            argv += ("--namespace", self.namespace) if self.namespace else ()
            argv += ("--api-versions", API_VERSIONS)
        result = run_tool(argv, where, limit, self.seconds)
        if result.code:
            lacks_helm = _ENABLE_HELM in result.said and _ENABLE_HELM not in argv
            hint = f"; pass --render {Tool.KUSTOMIZE_HELM}" if lacks_helm else ""
            raise ManifestError(where, f"{result.failure}{hint}")
        return where, result.output

    def _find_command(self, path: str) -> Sequence[str]:
        for command in _COMMANDS[self.tool]:
            if self.find(command[0]):
                return command
        names = " or ".join(command[0] for command in _COMMANDS[self.tool])
        raise ManifestError(
            path,
            f"--render {self.tool} needs {names} on PATH. Install it, or render the folder"
            " elsewhere and pass the result with --manifests -",
        )


class ToolResult(NamedTuple):
    """The standard output of a tool, its exit code, and the end of its standard error."""

    output: bytes
    code: int
    said: str

    @property
    def failure(self) -> str:
        """The message about a tool that has failed."""
        return f"it failed with exit code {self.code}: {self.said}"


def run_tool(
    argv: Sequence[str], where: str, limit: int, seconds: float, folder: Path | None = None
) -> ToolResult:
    """Run a tool in a folder, or else in the working directory.

    Raises:
        ManifestError: It cannot be started, or takes or writes too much.
    """
    process = _start_tool(argv, where, folder)
    late = threading.Event()

    def kill_late_tool() -> None:
        late.set()
        process_group.kill(process)

    timer = threading.Timer(seconds, kill_late_tool)
    with process:
        errors = _Tail(cast("IO[bytes]", process.stderr))
        timer.start()
        try:
            output = cast("IO[bytes]", process.stdout).read(limit + 1)
            code = process.wait() if len(output) <= limit else None
        finally:
            timer.cancel()
            if process.poll() is None:
                process_group.kill(process)
    if len(output) > limit:
        raise ManifestError(where, f"its output is larger than {limit // MIB} MiB")
    if late.is_set():
        raise ManifestError(where, f"it did not finish within {seconds:.0f} s")
    said = errors.wait_for_text() if code or not output.strip() else ""
    if "Secret" in said:
        # kustomize quotes a whole patch that it cannot apply.
        said = re.sub(r"\b(stringData|data)\W.*", r"\1 …", said)
    return ToolResult(output, code or 0, said)


def _start_tool(argv: Sequence[str], where: str, folder: Path | None) -> subprocess.Popen[bytes]:
    try:
        return subprocess.Popen(  # noqa: S603 - the user names the tool
            argv,
            cwd=folder,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            # A group of its own, so that the tool's child processes end with it.
            start_new_session=True,
        )
    except OSError as error:
        raise ManifestError(where, f"cannot be started: {error.strerror or error}") from error


class _Tail:
    """Reads a stream to its end in a thread, and keeps its last bytes.

    A pipe that no process reads fills up, and then the tool waits for ever.
    """

    def __init__(self, stream: IO[bytes]) -> None:
        self._kept = b""
        # A descriptor of its own: a child of the tool may hold the pipe open for longer than
        # this process keeps the stream.
        handle = os.dup(stream.fileno())
        self._thread = threading.Thread(target=self._drain_stream, args=(handle,), daemon=True)
        self._thread.start()

    def _drain_stream(self, handle: int) -> None:
        with open(handle, "rb", buffering=0) as stream:
            while chunk := stream.read(LONGEST_MESSAGE):
                self._kept = (self._kept + chunk)[-LONGEST_MESSAGE:]

    def wait_for_text(self) -> str:
        """Return the end of the tool's output, in one line."""
        self._thread.join(_LAST_OUTPUT_SECONDS)
        return (
            blank_invisible(self._kept.decode("utf-8", "replace")).strip()
            or "it printed no message"
        )
