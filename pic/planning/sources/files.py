"""Reports pic's assumptions about manifest files, the skipped files and the missing objects.

A plan from files alone knows no cluster. Files that have some Services need not have all of them,
so a Service that is not in the files may exist all the same. It counts as unknown, like an object
of a kind that was not read at all, unless the user says that the files hold everything.
"""

from collections.abc import Iterator, Mapping, Sequence

from pic.core import wording
from pic.core.text import format_count, format_first_names
from pic.model.files import (
    RENDER_COMMAND,
    Change,
    FilesRead,
    Unrendered,
    Urgency,
    format_kustomize_command,
)
from pic.model.names import ASSUMED_SERVICE
from pic.model.notices import Notice, Problem, Reason, Ref
from pic.model.plan import Plan
from pic.model.snapshot import Snapshot
from pic.settings.kinds import INGRESS_CLASS, ORGANIZATION, SERVICE, TUNNEL

# What pic does where it cannot look at an object.
_ASSUMPTION_BY_KIND: Mapping[str, str] = {
    INGRESS_CLASS: "so pic assumes that Ingresses without a class are its own",
    SERVICE: "so pic does not check their port numbers",
    TUNNEL: "so pic does not check their names",
    ORGANIZATION: "so pic does not know which domains are verified",
}
# The name in a notice about a class that no Ingress names.
DEFAULT_CLASS = "(default)"
_NAMED = 3
_LONGEST = 120
_RENDERING_HELP = "review-a-pull-request#helm-kustomize-argo-cd-and-flux"
_VERBS = {
    Change.ADDED: "adds",
    Change.CHANGED: "changes",
    Change.REMOVED: "removes",
}


class Absences:
    """Collects the objects that the files lack.

    Attributes:
        compared: Whether the files are compared with other files, and not with what is deployed.
    """

    def __init__(self, files: FilesRead | None = None) -> None:
        """Start without absent objects. `files` describes the manifest files; None without any.

        If the files are `partial`, an object that they lack may still exist in the cluster.
        """
        self._files = files or FilesRead()
        self.compared = self._files.compared
        self._absent: dict[str, set[Ref]] = {}

    def tolerates(self, kind: str, namespace: str, name: str) -> bool:
        """Say whether planning may assume that an object exists which pic has not read.

        It may if the manifest files are only a part of the cluster, unless the object is known not
        to exist. An assumed object is remembered for a later notice.
        """
        if Ref(kind, namespace, name) in self._files.absent:
            return False
        if self.compared and kind == SERVICE and name.endswith(ASSUMED_SERVICE):
            return True
        if self._files.partial:
            self._absent.setdefault(kind, set()).add(Ref(kind, namespace, name))
        return self._files.partial

    def check_assumed_object(
        self, reason: Reason, kind: str, namespace: str, name: str
    ) -> Problem | None:
        """Return a warning about an assumed object if the files create its namespace; else None.

        Such files most likely have all objects of that namespace, so the name is probably a
        mistake. The host is planned all the same: a review must not hide what may become public.
        """
        is_absent = Ref(kind, namespace, name) in self._absent.get(kind, ())
        if not (is_absent and namespace in self._files.namespaces):
            return None
        return Problem(
            reason,
            f"the files create namespace {namespace}, but no {kind} {name} in it. pic assumes that"
            f" the {kind} exists, unless you pass --complete",
        )

    def make_notices(self) -> Iterator[Notice]:
        """Yield one notice for each kind, about the first absent object of that kind."""
        for kind, absent in sorted(self._absent.items()):
            names = sorted(absent)
            message = (
                f"{_describe_absent_objects(kind, names)} not in the files,"
                f" which have others of this kind, {_ASSUMPTION_BY_KIND[kind]}."
                " Pass --complete if the files hold everything"
            )
            yield Notice(Reason.NOT_IN_FILES, names[0], message)


def _describe_absent_objects(kind: str, names: Sequence[Ref]) -> str:
    """Return the start of a sentence that counts and names the absent objects of a kind."""
    if kind == INGRESS_CLASS:
        return "the default class is"
    if len(names) == 1:
        return f"1 {kind} that an Ingress needs is"
    first_few = format_first_names(list(map(str, names)), _NAMED)
    return f"{len(names)} {kind}s that Ingresses need ({first_few}) are"


def make_notices(files: FilesRead | None) -> Iterator[Notice]:
    """Yield notices about the parts of manifest files that are assumed, skipped or unrendered."""
    if files is None:
        return
    yield from _make_count_notices(files)
    yield from _make_skipped_file_notices(files)
    for misspelt in files.misspelt:
        yield Notice(
            Reason.MISSPELT_OBJECT,
            Ref(misspelt.kind, misspelt.namespace, misspelt.name),
            misspelt.problem,
        )
    yield from _make_unreviewed_notices(files)
    yield from _make_variable_notices(files)
    if files.has_base:
        yield from _make_unchanged_notices(files)
    elif files.kustomizations:
        yield _make_kustomization_notice(files)


def check_default_logins(snapshot: Snapshot, plan: Plan) -> Iterator[Notice]:
    """Yield a remark if a plan from files alone gives hosts the login of `pic:defaultLogin`.

    A review of two sides says that at each changed host instead.
    """
    if snapshot.files is None or snapshot.files.compared or snapshot.cluster_id:
        return
    if hosts := tuple(resource.host for resource in plan.resources if resource.has_default_login):
        message = (
            f"only {wording.name_setting('defaultLogin')} gives some hosts their login. Such a host"
            " stays public if it was public before that setting, which files do not show"
        )
        yield Notice(Reason.NOT_IN_FILES, Ref("Setting", "", "defaultLogin"), message, hosts=hosts)


def _make_skipped_file_notices(files: FilesRead) -> Iterator[Notice]:
    """Yield the notices about the files that pic could not read, and has left out."""
    if not files.compared:
        about = Ref("Flag", "", "--skip-broken")
        for skipped in files.skipped:
            yield Notice(
                Reason.FILE_SKIPPED, about, f"{skipped.where}: {skipped.problem}", urgent=True
            )
    elif files.skipped:
        first, *others = files.skipped
        more = (
            f". It also leaves out {format_first_names([skipped.where for skipped in others])}"
            if others
            else ""
        )
        message = f"pic leaves this out, and the branch does not change it: {first.problem}{more}"
        yield Notice(Reason.FILE_SKIPPED, Ref("File", "", first.where), message)


def _make_variable_notices(files: FilesRead) -> Iterator[Notice]:
    """Yield the notices about Flux variables that lose their quotes or have no value."""
    for about, key in files.unquoted:
        message = (
            f"Flux drops the quotes around the variable in {key[:_LONGEST]}, and the API server"
            f" accepts only strings. Write ${{quote}}${{NAME}}${{quote}}, and set the variable"
            ' quote to "'
        )
        yield Notice(Reason.ANNOTATION_NOT_TEXT, about, message)
    for variable in () if files.has_base else files.unfilled:
        message = (
            f"variable not filled in: {variable}. This report does not show the objects that use"
            " the variable as they would be deployed. Pass --substitute NAME=VALUE or"
            " --substitute-from FILE"
        )
        yield Notice(Reason.NOT_RENDERED, Ref("Variable", "", variable), message, urgent=True)


def _make_unreviewed_notices(files: FilesRead) -> Iterator[Notice]:
    """Yield a warning for each change that is not reviewed, and one note for all new charts."""
    charts = [
        unrendered for unrendered in files.unreviewed if unrendered.urgency is Urgency.CHART_VERSION
    ]
    yield from (
        make_unreviewed_warning(unrendered)
        for unrendered in files.unreviewed
        if unrendered not in charts
    )
    if charts:
        message = (
            "the new version of the chart of"
            f" {format_first_names([chart.about.title for chart in charts])}"
        )
        yield Notice(Reason.NOT_RENDERED, charts[0].about, f"{message} is not rendered")
    if files.render_failure:
        failure = files.render_failure
        yield Notice(Reason.NOT_RENDERED, RENDER_COMMAND, failure, urgent=files.fails_anew)


def make_unreviewed_warning(unrendered: Unrendered) -> Notice:
    """Return the warning about an object or a file whose effect a report does not show."""
    if unrendered.why:
        return Notice(Reason.NOT_RENDERED, unrendered.about, unrendered.why, urgent=True)
    # The change is unknown if there is no base branch to compare with.
    message = "this source is not rendered, so this report does not show its hosts"
    if unrendered.change is not Change.UNKNOWN:
        what = format_first_names([key[:_LONGEST] for key in unrendered.through]) or "it"
        if unrendered.cause:
            message = f"the branch {_VERBS[unrendered.change]} {what}, and {unrendered.cause}"
            return Notice(Reason.NOT_RENDERED, unrendered.about, message, urgent=True)
        message = (
            f"the branch {_VERBS[unrendered.change]} {what}. This is not rendered,"
            " so this report does not show whether hosts are added, are removed or lose their login"
        )
    message = f"{message}: see {wording.format_command('help', _RENDERING_HELP)}"
    return Notice(Reason.NOT_RENDERED, unrendered.about, message, urgent=True)


def _make_unchanged_notices(files: FilesRead) -> Iterator[Notice]:
    """Yield one note on the unrendered objects and variables that the branch leaves alone."""
    names = [
        unrendered.about.title
        for unrendered in files.unrendered
        if unrendered.change is Change.UNCHANGED
    ]
    names += [f"variable {variable}" for variable in files.unfilled]
    names += [transformer.title for transformer in files.transformers]
    if names:
        message = (
            f"these are not rendered, so hosts may be missing here: {format_first_names(names)};"
            f" see {wording.format_command('help', _RENDERING_HELP)}"
        )
        yield Notice(Reason.NOT_RENDERED, Ref("Flag", "", "--base"), message)


def _make_count_notices(files: FilesRead) -> Iterator[Notice]:
    """Yield the notices that objects have no namespace, and that `--exclude` has left files out."""
    if count := files.assumed:
        objects = format_count(count, "object in the files names", "objects in the files name")
        message = (
            f"{objects} no namespace, so pic uses this namespace. Pass --namespace NAME, as to"
            " kubectl, or write metadata.namespace"
        )
        yield Notice(Reason.NAMESPACE_ASSUMED, Ref("Namespace", "", "default"), message)
    if count := files.excluded:
        what = format_count(count, "file is left out", "files are left out")
        message = f"{what}, so this report does not show what kubectl would apply from there"
        yield Notice(Reason.FILES_EXCLUDED, Ref("Flag", "", "--exclude"), message)


def _make_kustomization_notice(files: FilesRead) -> Notice:
    """Return the notice that pic has read a kustomization without rendering it."""
    first, *others = files.kustomizations
    also = f" (and {len(others)} more)" if others else ""
    message = (
        "the files of a kustomization are read as they are, so its namespace, its prefixes and"
        f" its patches are missing{also}. Pass --render kustomize with its folder, or run"
        f" {format_kustomize_command(first)}"
    )
    return Notice(Reason.NOT_RENDERED, Ref("Kustomization", "", first), message, urgent=True)
