"""Makes the review of a Flux repository render both sides with flate."""

import io
import os
import re
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path, PurePosixPath
from typing import NamedTuple

from pic.core.errors import ManifestError
from pic.snapshot.files import manifest_files, manifest_parser
from pic.snapshot.files.layout import OF_FLUX
from pic.snapshot.files.manifest_files import FileFilter
from pic.snapshot.loose import get_api_group, get_str

# Another version may render other manifests, and only this one has run on real repositories.
FLATE_VERSION = "0.5.1"
_ARCHIVE = (
    "https://github.com/home-operations/flate/releases/download"
    f"/v{FLATE_VERSION}/flate_{FLATE_VERSION}_linux_amd64.tar.gz"
)
_API_VERSIONS = (
    "networking.k8s.io/v1/Ingress,gateway.networking.k8s.io/v1"
    ",gateway.networking.k8s.io/v1/HTTPRoute"
)
# A path that needs no quotes, in YAML and in a shell.
_PLAIN_PATH = re.compile(r"[\w./-]+")


class _Kustomization(NamedTuple):
    """The file of a Flux Kustomization, and the folder that it applies."""

    file: PurePosixPath
    folder: PurePosixPath


def find_entry_folder(root: Path) -> str:
    """Return the folder from which Flux reaches all its Kustomizations; empty if there is none."""
    found = list(_read_kustomizations(root))
    if not found:
        return ""
    # A Kustomization that applies no other may be in a component, outside every such folder.
    parents = [
        kustomization
        for kustomization in found
        if any(_applies_kustomization(kustomization, other) for other in found)
    ] or found
    tops = [
        parent
        for parent in parents
        if not any(_applies_kustomization(other, parent) for other in parents)
    ] or parents
    folder = os.path.commonpath([_choose_start_folder(*top) for top in tops]) or "."
    return folder if _PLAIN_PATH.fullmatch(folder) else "."


def _applies_kustomization(outer: _Kustomization, inner: _Kustomization) -> bool:
    return outer.file != inner.file and inner.file.is_relative_to(outer.folder)


def _choose_start_folder(file: PurePosixPath, folder: PurePosixPath) -> PurePosixPath:
    """Return where a renderer finds a Kustomization. That of a bootstrap applies itself."""
    return folder if file.is_relative_to(folder) else file.parent


def _read_kustomizations(root: Path) -> Iterator[_Kustomization]:
    """Yield each Flux Kustomization that applies a folder in `root`."""
    files = FileFilter([".venv"], skip_broken=True)
    # A repository without manifests is an error to the reader.
    with suppress(ManifestError):
        for where, content in manifest_files.read_contents([str(root)], io.BytesIO(), files=files):
            if not (isinstance(content, bytes) and OF_FLUX.encode() in content):
                continue
            with suppress(ManifestError):
                for body in (
                    document.body for document in manifest_parser.parse_objects(content, where)
                ):
                    path = get_str(body, "spec", "path").lstrip("/")
                    if get_api_group(body) == OF_FLUX and path and (root / path).is_dir():
                        file = PurePosixPath(os.path.relpath(where, root))
                        yield _Kustomization(file, PurePosixPath(path))


def with_flate(workflow: str, forge: str, folder: str) -> str:
    """Return the text of a review's workflow with the download of flate, and the flag for it."""
    if forge == "gitlab":
        place = "$venv"
        removal = "    - rm -f comment.md\n"
        script = "".join(f"    - {line}\n" for line in _build_download_commands(place))
        workflow = workflow.replace(removal, removal + script)
    else:
        place = "$RUNNER_TEMP"
        review = "      - run: >\n"
        script = "".join(f"          {line}\n" for line in _build_download_commands(place))
        workflow = workflow.replace(review, f"      - run: |\n{script}{review}", 1)
    command = (
        f"{place}/flate build all --path {folder} --restrict-egress --allow-missing-secrets"
        f" --api-versions {_API_VERSIONS}"
    )
    return re.sub(
        r"(?m)^( +)(?=--manifests )", rf'\1--render-command "{command}"\n\1', workflow, count=1
    )


def _build_download_commands(place: str) -> list[str]:
    """Return the commands that unpack flate, if its archive has the digest of the release.

    The digest has a line of its own, so that a user can put a fixed one there.
    """
    archive = f"{place}/flate.tar.gz"
    return [
        f"url={_ARCHIVE}",
        'digest=$(curl -fsSL "$url.sha256")',
        f'curl -fsSL -o "{archive}" "$url"',
        f'echo "${{digest%% *}}  {archive}" | sha256sum -c',
        f'tar -xzf "{archive}" -C "{place}" flate',
    ]
