"""Reports what pic assumed about manifest files, and what it left out of them."""

from collections.abc import Iterator, Sequence

from pic.model import rendering_commands
from pic.model.files import FilesRead, Release
from pic.model.notices import Notice, Reason, Ref

_MOST_NAMED = 10
_RECIPE = "see Flux repositories in docs/argo-cd-and-flux.md"


def notices(files: FilesRead | None) -> Iterator[Notice]:
    """Yield the notices about the files of a plan."""
    if files is None:
        return
    if files.assumed:
        yield _assumed(files.assumed)
    if files.excluded:
        yield _excluded(files.excluded)
    for skipped in files.skipped:
        about = Ref("Flag", "", "--skip-broken")
        yield Notice(Reason.FILE_SKIPPED, about, f"{skipped.where}: {skipped.problem}")
    if files.kustomizations:
        yield _not_rendered(*files.kustomizations)
    for it in files.misspelt:
        yield Notice(Reason.MISSPELT_OBJECT, Ref(it.kind, it.namespace, it.name), it.problem)
    yield from _releases(files.releases)
    for variable in files.unfilled:
        message = (
            f"variable not filled in: {variable}, so this report does not show what the files make"
            " of the objects that use it: pass --substitute NAME=VALUE or --substitute-from FILE"
        )
        yield Notice(Reason.NOT_RENDERED, Ref("Variable", "", variable), message)


def _releases(releases: Sequence[Release]) -> Iterator[Notice]:
    for release in releases:
        if not release.unchanged:
            message = f"it is not rendered, so this report does not show its hosts: {_RECIPE}"
            about = Ref("HelmRelease", release.namespace, release.name)
            yield Notice(Reason.NOT_RENDERED, about, message)
    # One notice for these, or those that a branch changes would be lost among them.
    if names := sorted(release.name for release in releases if release.unchanged):
        more = f" and {len(names) - _MOST_NAMED} more" if len(names) > _MOST_NAMED else ""
        message = (
            "HelmReleases that the branch leaves as they are, and that are not rendered:"
            f" {', '.join(names[:_MOST_NAMED])}{more}; {_RECIPE}"
        )
        yield Notice(Reason.NOT_RENDERED, Ref("Flag", "", "--base"), message)


def _assumed(count: int) -> Notice:
    objects = "1 object in the files names" if count == 1 else f"{count} objects in the files name"
    message = (
        f"{objects} no namespace, so pic takes this one: pass --namespace NAME, as to kubectl, or"
        " write metadata.namespace"
    )
    return Notice(Reason.NAMESPACE_ASSUMED, Ref("Namespace", "", "default"), message)


def _excluded(count: int) -> Notice:
    what = "1 file is left out" if count == 1 else f"{count} files are left out"
    message = f"{what}: this report does not show what kubectl would apply from there"
    return Notice(Reason.FILES_EXCLUDED, Ref("Flag", "", "--exclude"), message)


def _not_rendered(first: str, *others: str) -> Notice:
    also = f" (and {len(others)} more)" if others else ""
    message = (
        "the files of a kustomization are read as they are, so its namespace, its prefixes and its"
        f" patches are missing{also}: pass --render kustomize with its folder, or run"
        f" {rendering_commands.kustomize(first)}"
    )
    return Notice(Reason.NOT_RENDERED, Ref("Kustomization", "", first), message)
