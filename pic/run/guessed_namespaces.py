"""Finds the changes that a guessed namespace may hide from a review. No I/O.

The output of `helm template` often names no namespace, so pic has to guess one. With a wrong guess,
a plan may leave an object out, refuse it, or fail to connect it with another. So a review does not
believe a plan that shows no effect for such a reason, and lists the change as not reviewed.
"""

from collections.abc import Collection, Iterator

from pic.core.json_values import Raw
from pic.model import names
from pic.model.files import Change, FilesRead, Unrendered, Urgency
from pic.model.notices import Ending, Reason, Ref
from pic.model.plan import Plan
from pic.planning.classification import Action, classify_changes
from pic.run.context import RunContext
from pic.settings.kinds import NAMESPACE, RESOURCE
from pic.settings.parse import Settings
from pic.snapshot import unused
from pic.snapshot.files import branch
from pic.snapshot.loose import get_map, get_maps, get_str, walk_strings

_WHY = (
    "{} names no namespace, and pic guesses {}. In another namespace, the effect on hosts may"
    " differ from this report. Write metadata.namespace, in a chart from .Release.Namespace"
)
# These may also refuse a part of a source that has no refused host, such as its DNS record.
_PARTIAL_REFUSALS = (Reason.HOST_NOT_ALLOWED, Reason.HOST_CONFLICT, Reason.RECORD_CONFLICT)
_SETTINGS_BY_NAMESPACE = ("namespaces", "hostPolicy", "portPolicy", "addressPolicy", "gateways")


def find_hidden_changes(files: FilesRead, context: RunContext, base: Plan) -> Iterator[Unrendered]:
    """Yield each change whose effect depends on a guess. `base` is the plan without the branch."""
    if not files.guessed:
        return
    changes = dict(files.changed)
    if not files.has_base:
        changes = dict.fromkeys(files.guessed, Change.UNKNOWN) | changes
    guesses = _Guesses(files, context, base)
    listed = {change.about for change in files.unreviewed}
    for about, change in changes.items():
        if about in listed or about.kind == RESOURCE:
            continue
        if (about.kind, change) == (NAMESPACE, Change.ADDED):
            continue
        if guess := guesses.find_deciding_guess(about):
            subject = f"this {guess.kind}"
            if guess != about:
                subject = f"the change may affect {guess.kind} {guess.name}. That {guess.kind}"
            why = _WHY.format(subject, guess.namespace)
            yield Unrendered(about, change, why=why, urgency=Urgency.ROUTING)


class _Guesses:
    """Knows how the two plans treat the objects whose namespace is a guess."""

    def __init__(self, files: FilesRead, context: RunContext, base: Plan) -> None:
        self._files = files
        self._settings = context.settings
        self._shown = _find_shown_sources(context, base)
        self._sources = {
            about
            for about, bodies in files.guessed.items()
            if any(_may_ask_pic(body, context.settings) for body in bodies)
        }
        added = {about for about, change in files.changed.items() if change is Change.ADDED}
        removed = {about for about, change in files.changed.items() if change is Change.REMOVED}
        self._left_out = self._sources - removed - _find_planned_sources(context.plan)
        self._left_out |= self._sources & files.namesakes
        had_before = self._sources - added if files.has_base else self._sources & removed
        self._left_out |= had_before - self._shown - _find_planned_sources(base)

    def find_deciding_guess(self, changed: Ref) -> Ref | None:
        """Return an object whose real namespace may give a change another effect."""
        if changed in self._left_out:
            return changed
        if changed in self._files.namesakes and not self._files.compared:
            return changed  # It may replace a live object, whatever it asks for itself.
        if changed.kind == names.INGRESS:
            return None
        if changed.kind == names.HTTP_ROUTE:
            # Each listener admits its own namespaces, so a plan may lack some hosts of the route.
            return changed if changed in self._sources - self._shown else None
        if changed.kind == names.SERVICE:
            return self._find_service_guess(changed)
        return self._find_shared_object_guess(changed)

    def _find_service_guess(self, service: Ref) -> Ref | None:
        """Return the guess that may keep a Service apart from a source or proxy that names it."""
        files = self._files
        users = _find_proxies(service.name, self._settings)
        for entry in files.entries:
            body = get_map(entry.content)
            is_source = entry.about.kind in names.SOURCE_KINDS
            names_service = is_source and service.name in walk_strings(body.get("spec"))
            if names_service and _may_ask_pic(body, self._settings):
                users.append(entry.about)
        for user in users:
            is_apart = user.namespace != service.namespace
            if is_apart or user in self._left_out or service in files.namesakes:
                for about in (service, user):
                    if about in files.guessed:
                        return about
        return None

    def _find_shared_object_guess(self, changed: Ref) -> Ref | None:
        """Return the guess for a Gateway, a policy or a setting, on which any host may depend."""
        if changed in self._files.guessed:
            return changed
        dependents: Collection[Ref]
        if changed.kind == "Setting":
            dependents = self._sources if changed.name in _SETTINGS_BY_NAMESPACE else ()
        elif self._settings.has_proxies:
            dependents = self._sources
        else:
            dependents = [about for about in self._sources if about.kind == names.HTTP_ROUTE]
        return min(self._left_out or dependents, default=None)


def _may_ask_pic(body: Raw, settings: Settings) -> bool:
    """Say whether an object may ask for a host, a port or a DNS record in some namespace."""
    kind = get_str(body, "kind")
    keys = unused.list_pic_keys(body)
    if kind == names.SERVICE:
        return any(map(names.is_port_list, keys))
    if kind not in names.SOURCE_KINDS:
        return False
    if settings.capabilities.records and any(key.startswith(names.DNS_PREFIX) for key in keys):
        return True
    # Such a Gateway is in the route's own namespace.
    if any(not get_str(parent, "namespace") for parent in get_maps(body, "spec", "parentRefs")):
        return True
    return not branch.is_foreign(kind, body, settings)


def _find_proxies(name: str, settings: Settings) -> list[Ref]:
    """Return the Services with this name that the settings give for controllers and Gateways."""
    services = [(entry.backend.namespace, entry.backend.service) for entry in settings.controllers]
    for gateway in settings.gateways:
        namespace, _, service = gateway.service.rpartition("/")
        services.append((namespace, service.partition(":")[0]))
    return [Ref(names.SERVICE, *service) for service in services if service[1] == name]


def _find_planned_sources(plan: Plan) -> set[Ref]:
    """Return the sources that a plan has read, and of which it refuses nothing."""
    planned = set()
    for source in plan.sources:
        has_refusal = any(host.ending is Ending.REFUSED or host.is_kept for host in source.hosts)
        if source.ending is not Ending.REFUSED and not has_refusal:
            planned.add(source.about)
    return planned - {notice.about for notice in plan.notices if notice.reason in _PARTIAL_REFUSALS}


def _find_shown_sources(context: RunContext, base: Plan) -> set[Ref]:
    """Return the sources of the hosts for which the review shows a change."""
    hosts = {
        host.host for host in classify_changes(context.changes) if host.action is not Action.KEEP
    }
    hosts.update(held.host for held in context.changes.held)
    sources = (*base.sources, *context.plan.sources)
    return {
        source.about for source in sources if any(outcome.host in hosts for outcome in source.hosts)
    }
