"""Finds the changes of objects that pic plans, whose hosts an offline review cannot see. No I/O."""

from collections.abc import Collection, Iterator, Mapping

from pic.core import wording
from pic.core.json_values import Raw, as_str
from pic.model import names
from pic.model.files import Change, FilesRead, Unrendered
from pic.model.notices import Ending, Ref
from pic.model.plan import Plan
from pic.model.snapshot import Snapshot
from pic.planning.hosts.proxies import strangers
from pic.planning.hosts.proxies.virtual_hosts import VirtualHosts
from pic.settings.kinds import NAMESPACE, RESOURCE
from pic.settings.parse import Settings
from pic.snapshot import unused
from pic.snapshot.files import account, branch, settings_file
from pic.snapshot.loose import get_map

_RELEASES = ("HelmRelease", "HelmChart")
_REFUSED = (
    "the branch changes it, and pic cannot show the effect on {}, which it refuses on both sides"
)
_PROXIED = (
    "the branch changes this route, which visitors of {} reach through a proxy. Such a change takes"
    " effect when it is applied, and pic cannot hold it"
)
_UNRENDERED = (
    "the branch changes it, and the hosts that depend on it may come from {}, which is not rendered"
)
_REQUIRES_LOGIN = (
    "the branch changes it, and {} now has require-login. pic cannot see the login from the"
    " dashboard, so it cannot tell whether the deployment blocks the host"
)
_FOLLOWED = "the branch changes it, and the DNS record of {} follows its address, which may change"
_TRANSFORMED = (
    "the branch changes it. As written, that changes no host, but {} may alter the object"
)


class Unseen:
    """Says whether the plans of base and branch show every effect of an object's change."""

    def __init__(
        self,
        files: FilesRead,
        base: Plan,
        plan: Plan,
        changed_hosts: Collection[str],
        proxied: Mapping[Ref, str],
    ) -> None:
        """Compare the two plans. `proxied` has the open routes of both sides, with their hosts."""
        self._proxied = {
            about: host for about, host in proxied.items() if host not in changed_hosts
        }
        self._files = files
        self._mentioned = account.collect_producer_texts(files)
        # A host that the base refuses is not live, so the branch's plan cannot keep it.
        self._refused = sorted(
            _find_refused_sources(base) & _find_refused_sources(plan), key=lambda about: about.title
        )
        self._shown = {
            source.about
            for source in (*base.sources, *plan.sources)
            if any(outcome.host in changed_hosts for outcome in source.hosts)
        }
        newly_required = _find_unseen_logins(plan) - _find_unseen_logins(base) - set(changed_hosts)
        self._requiring_login = {
            source.about: outcome.host
            for source in plan.sources
            for outcome in source.hosts
            if outcome.host in newly_required
        }
        missing = (producer for producer in files.producers if producer.is_missing)
        self._missing = [
            producer.about for producer in missing if not settings_file.installs_pic(producer.body)
        ]
        others = (about for about in self._missing if about.kind not in _RELEASES)
        self._transformers = () if files.is_rendered else (*files.transformers, *others)

    def find_changes(self, doubts: Mapping[Ref, str]) -> Iterator[Unrendered]:
        """Yield the changes that are not reviewed. `doubts` has the known reasons, by object."""
        listed = {unrendered.about for unrendered in self._files.unreviewed}
        for about, change in self._files.changed.items():
            if about in listed:
                continue
            if why := doubts.get(about) or self._explain_unseen_effect(about, change):
                yield Unrendered(about, change, why=why)

    def _explain_unseen_effect(self, about: Ref, change: Change) -> str:
        if about.kind == RESOURCE or (about.kind, change) == (NAMESPACE, Change.ADDED):
            return ""
        if about in self._refused:
            return _REFUSED.format("a host of it")
        if about in self._proxied:
            return _PROXIED.format(self._proxied[about])
        if why := self._explain_required_login(about) or self._explain_unseen_dependents(about):
            return why
        if self._transformers and about not in self._shown:
            return _TRANSFORMED.format(self._transformers[0].title)
        return ""

    def _explain_required_login(self, about: Ref) -> str:
        """Name a host that gains `require-login` from a source, or perhaps from a Gateway."""
        for source, host in self._requiring_login.items():
            if about == source or (about.kind, source.kind) == (names.GATEWAY, names.HTTP_ROUTE):
                return _REQUIRES_LOGIN.format(host)
        return ""

    def _explain_unseen_dependents(self, about: Ref) -> str:
        """Any host may depend on a Gateway, a policy or a setting, but only a few on a Service."""
        if about.kind in names.SOURCE_KINDS:
            return ""
        refused = self._refused
        missing = self._missing
        if about.kind == names.SERVICE:
            refused = [source for source in refused if source.namespace == about.namespace]
            missing = missing if about.name in self._mentioned else []
        if refused:
            return _REFUSED.format(f"a host of {refused[0].title}")
        return _UNRENDERED.format(missing[0].title) if missing else ""


def find_open_routes(snapshot: Snapshot, settings: Settings, plan: Plan) -> dict[Ref, str]:
    """Return the host of each route that a proxy serves where Pangolin asks for no login."""
    if not settings.has_proxies:
        return {}
    virtual_hosts = VirtualHosts(snapshot, settings)
    found = (
        virtual_hosts.find_virtual_host(resource)
        for resource in plan.resources
        if strangers.can_enter(resource.policy)
    )
    return {
        served.about: virtual_host.host
        for virtual_host in found
        if virtual_host
        for served in virtual_host.served
    }


def explain_gateway_changes(old: FilesRead, new: FilesRead, plan: Plan) -> dict[Ref, str]:
    """Return why the change of a Gateway may give a DNS record another address, by Gateway."""
    found: dict[Ref, str] = {}
    for about, change in new.changed.items():
        if (about.kind, change) != (names.GATEWAY, Change.CHANGED):
            continue
        before = list(map(_select_address_inputs, old.annotated.get(about, ())))
        after = list(map(_select_address_inputs, new.annotated.get(about, ())))
        if before and before == after:
            continue
        for record in plan.records:
            if about in record.gateways:
                found.setdefault(about, _FOLLOWED.format(record.host))
    return found


def _select_address_inputs(gateway: Raw) -> object:
    """Return the parts of a Gateway from which its controller may choose an address."""
    spec = {key: value for key, value in get_map(gateway, "spec").items() if key != "listeners"}
    return spec, get_map(gateway, "metadata", "annotations")


def _find_unseen_logins(plan: Plan) -> set[str]:
    """Return the hosts whose only login would come from the dashboard."""
    return {resource.host for resource in plan.resources if resource.unmanaged.unseen_login}


def _find_refused_sources(plan: Plan) -> set[Ref]:
    """Return the sources that pic refuses, or of which it refuses a host."""
    return {
        source.about
        for source in plan.sources
        if Ending.REFUSED in (source.ending, *(outcome.ending for outcome in source.hosts))
    }


def find_ignored_changes(
    old: FilesRead, new: FilesRead, settings: Settings
) -> Iterator[Unrendered]:
    """Yield each changed object that the default settings ignore, such as an HTTPRoute."""
    for about in sorted({*old.annotated, *new.annotated}):
        before, after = old.annotated.get(about, ()), new.annotated.get(about, ())
        if before == after:
            continue
        keys = (_find_missing_setting(body, settings) for body in (*before, *after))
        if key := next(filter(None, keys), ""):
            why = (
                f"the branch changes it. Without {wording.name_setting(key)},"
                " this report does not show all of the effect. Pass --settings with your stack"
                " file or the chart's values"
            )
            yield Unrendered(about, Change.CHANGED, why=why)


def _find_missing_setting(body: Raw, settings: Settings) -> str:
    """Return the setting that must be on for an object to count; empty for none."""
    kind = as_str(body.get("kind"))
    keys = unused.list_pic_keys(body)
    dns_keys = [key for key in keys if key.startswith(names.DNS_PREFIX)]
    if dns_keys and not settings.capabilities.records:
        return "targets"
    if kind in (names.HTTP_ROUTE, names.GATEWAY):
        return "" if settings.gateways else "gateways"
    # The object has only DNS annotations, which need none of the settings below.
    if len(dns_keys) == len(keys):
        return ""
    if kind == names.SERVICE and not settings.port_policy:
        return "portPolicy"
    # An Ingress of another class is exposed only through its own controller.
    if branch.is_foreign(kind, body, settings) and not settings.controllers:
        return "controllers"
    return ""
