"""Explains the outcome of one host: the whole way from its Ingresses to the guard.

It reads the log of the plan and decides nothing itself.
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import KW_ONLY, dataclass, replace
from functools import cached_property
from itertools import chain

from pic.core import lists, wording
from pic.core.remedies import Approve
from pic.model.access_control.secrets import Stamp
from pic.model.backends import Backend
from pic.model.host_kinds import OF_OPERATOR, HostKind
from pic.model.host_status import PlanState
from pic.model.ingress import Ingress, Key
from pic.model.names import DNS_PREFIX, DNS_REGISTER, SERVICE, normalise_or_keep
from pic.model.notices import Ending, Held, HostOutcome, Notice, Ref, SourceAccount, Stop, Verdict
from pic.model.plan import Plan
from pic.model.ports import HostOrPort
from pic.model.register import HostEntry
from pic.model.resources import LiveResource, Resource
from pic.model.snapshot import Snapshot
from pic.planning.block_claims import find_deployed_blocks
from pic.planning.changes import Changes
from pic.planning.classification import Action
from pic.planning.decision_log import FullDecisionLog
from pic.planning.explain.host_index import (
    NO_CHANGE,
    HostIndex,
    PlannedAction,
    RecordFact,
    group_by_host,
    make_planned_action,
)
from pic.planning.host_views import NO_VIEW, HostState, HostView, build_host_views
from pic.planning.hosts.backends.routes import Routes
from pic.planning.hosts.claims import Claim, ClaimedHost, DomainBasis
from pic.planning.hosts.proxies.virtual_hosts import VirtualHost, VirtualHosts
from pic.planning.hosts.rules import ResolvedTunnel
from pic.planning.sources import annotations, paths, selection
from pic.planning.sources.keys import REQUIRE_LOGIN, SECRET_REFS
from pic.planning.sources.selection import Selected
from pic.settings.parse import Settings

_DEFAULTS = Settings()
_BEST_FIRST = (Ending.EXPOSED, Ending.HELD, Ending.REFUSED, Ending.IGNORED)
_ENDINGS: Mapping[PlanState | None, Ending] = {
    PlanState.EXPOSED: Ending.EXPOSED,
    PlanState.HELD: Ending.HELD,
    PlanState.KEPT: Ending.HELD,
    PlanState.REFUSED: Ending.REFUSED,
}
DEFAULT = "default"
LIVE = "live object"
_CREDENTIAL_OF_ANNOTATION = {name: credential for credential, name in SECRET_REFS.items()}


@dataclass(frozen=True, slots=True)
class Fact:
    """One value that planning used, and where it came from."""

    name: str
    value: str
    origin: str


@dataclass(frozen=True, slots=True)
class PathFact:
    """One path of a host.

    Attributes:
        written: The path as the Ingress has it.
        scheme_origin: The annotation or setting that decided between HTTP and HTTPS.
        problem: Why the path cannot be used; empty if it can.
        backend: The planned backend; None if the path cannot be used.
    """

    written: str
    ingress: Ref
    scheme_origin: str = ""
    problem: str = ""
    backend: Backend | None = None


@dataclass(frozen=True, slots=True)
class Claimant:
    """An Ingress that has a rule for a host, and whether it gets the host."""

    source: SourceAccount
    rule: str
    facts: tuple[Fact, ...]
    outcome: HostOutcome


@dataclass(frozen=True, slots=True)
class Explanation(HostOrPort):
    """The outcome of a host, with the sources, settings and rules that decided it.

    Attributes:
        ending: What became of the host; None if no Ingress asks for it.
        stop: The first rule that kept the host from being exposed; empty if it is exposed.
        claimants: The Ingresses with a rule for the host, beginning with the one that gets it.
        resource: The planned resource, if there is one.
        live: Our live object, if there is one.
        change: What the next deployment does to the live object.
        entry: The host's entry in the register, if there is one.
        records: The DNS records of the host.
        failure: Why the last change of the host failed; empty if it did not.
        observed: Whether pic has looked at a cluster, and not only at files.
        now: When pic read the cluster, in RFC 3339; empty if it has not.
        namespaces: The namespaces in which pic has looked for Ingresses; empty for all.
        kind: What the stack makes of a host.
        virtual_host: What its visitors reach at a proxy now; None if it leads to none.
        is_pangolin_unread: Whether Pangolin has not answered, so that no host was planned.
        unserved_dns_sources: The sources that ask for its DNS record in a stack that manages none.
        unoffered: The digests that a usual run does not accept, so no report offers them.
        is_foreign: Whether Pangolin has a resource for it that no stack of pic manages.
        is_run_refused: Whether the guard refuses the next run as a whole.
        view: The state of the host.
    """

    host: str
    _: KW_ONLY
    ending: Ending | None
    stop: Stop
    claimants: tuple[Claimant, ...] = ()
    facts: tuple[Fact, ...] = ()
    paths: tuple[PathFact, ...] = ()
    resource: Resource | None = None
    held: tuple[Held, ...] = ()
    live: LiveResource | None = None
    change: PlannedAction = NO_CHANGE
    entry: HostEntry | None = None
    notices: tuple[Notice, ...] = ()
    records: tuple[RecordFact, ...] = ()
    failure: str = ""
    observed: bool = True
    now: str = ""
    namespaces: tuple[str, ...] = ()
    kind: HostKind = OF_OPERATOR
    virtual_host: VirtualHost | None = None
    is_pangolin_unread: bool = False
    unserved_dns_sources: tuple[Ref, ...] = ()
    unoffered: frozenset[str] = frozenset()
    is_foreign: bool = False
    is_run_refused: bool = False
    view: HostView = NO_VIEW

    def describe_approval(self, held: Held) -> str:
        """Return the instruction that approves a held change, without a full stop."""
        # `pic up` reads fewer details than this report. It would not see this change, and would
        # reject the digest, so the report does not offer it.
        if held.digest in self.unoffered:
            return "pic leaves what was set in Pangolin, so change it there"
        step = wording.advise(Approve(held.approval))
        if held.verdict in (Verdict.REMOVED, Verdict.OUTSIDE):
            return f"To keep it, undo the change. To delete it, {step}"
        if held.may_be_rename:
            return f"For a rename, use the dashboard. Only for a separate host, {step}"
        return f"To approve the change, {step}"

    @property
    def is_kept(self) -> bool:
        """Whether pic leaves the live host unchanged because of a problem in its sources."""
        return self.view.planned is PlanState.KEPT

    @property
    def is_unknown(self) -> bool:
        """Whether the host has only DNS records, and pic could not read them from Pi-hole."""
        return self.view.presence is HostState.UNKNOWN


@dataclass(frozen=True, kw_only=True)
class Explainer:
    """Explains the hosts of one plan.

    Attributes:
        record_errors: What `pic status` says of the DNS records in error, by host and family.
        unoffered: The digests that no usual run accepts, because it reads less than this plan.
        is_run_refused: Whether the guard refuses the next run as a whole.
    """

    snapshot: Snapshot
    settings: Settings
    plan: Plan
    changes: Changes
    log: FullDecisionLog
    register: Mapping[str, HostEntry]
    record_errors: Mapping[Key, str] = frozendict()
    unoffered: frozenset[str] = frozenset()
    is_run_refused: bool = False

    @cached_property
    def _index(self) -> HostIndex:
        """The plan and the snapshot, indexed by host."""
        return HostIndex(self.snapshot, self.plan, self.changes)

    @cached_property
    def views(self) -> Mapping[str, HostView]:
        """The state of each host that the plan or its changes name."""
        return build_host_views(self.plan, self.changes, observed=bool(self.snapshot.cluster_id))

    @cached_property
    def _blocked_hosts(self) -> set[str]:
        """The hosts whose block is deployed."""
        return find_deployed_blocks(self.plan, self.snapshot.live)

    @cached_property
    def _virtual_hosts(self) -> VirtualHosts:
        """Tells which routes an ingress controller or a Gateway serves for a host."""
        return VirtualHosts(self.snapshot, self.settings)

    @cached_property
    def _unserved_dns_sources(self) -> Mapping[str, Sequence[Ref]]:
        """The sources that ask in vain for a DNS record, by host, if the stack manages no DNS."""
        if self.settings.capabilities.records:
            return {}
        sources = self.snapshot.ingresses
        return group_by_host(
            (host, source.about) for source in sources for host in self._list_record_hosts(source)
        )

    def _list_record_hosts(self, source: Ingress) -> list[str]:
        """Return the hosts for which a source asks for a DNS record.

        These are the hosts in its DNS annotation `hosts`, or else those of its rules and claims. A
        source without the annotation `register`, and any Service, asks for none.
        """
        switch = annotations.parse_switch(source.annotations, DNS_REGISTER)
        if source.kind == SERVICE or switch is not annotations.Switch.ON:
            return []
        if listed := source.annotations.get(f"{DNS_PREFIX}hosts"):
            return sorted(set(map(normalise_or_keep, lists.split_items(listed))))
        claimed = (claim.host for claim in self.log.get_decisions(Claim, source.key))
        return sorted({*self._index.spellings[source.key], *claimed})

    @cached_property
    def hosts(self) -> frozenset[str]:
        """Every host that the plan, an Ingress, a live object or the register names."""
        index = self._index
        named = (host for hosts in index.spellings.values() for host in hosts)
        parts = (index.outcomes, self.plan.statuses, index.changes, index.records, self.register)
        return frozenset(chain(named, self._unserved_dns_sources, *parts)) - {""}

    @cached_property
    def foreign_hosts(self) -> set[str]:
        """The hosts of the resources in Pangolin that no stack of pic manages."""
        return {live.host for live in self.snapshot.live if live.is_foreign}

    def get_source_account(self, key: Key) -> SourceAccount | None:
        """Return the account of an Ingress; None if it was not read."""
        return self._index.sources.get(key)

    def list_source_hosts(self, source: SourceAccount) -> list[str]:
        """Return the hosts that an Ingress asks for, even if pic ignores the Ingress.

        In a stack that manages no DNS, the names for which it asks for a record are added too.
        """
        hosts_with_outcome = [outcome.host for outcome in source.hosts if outcome.host]
        hosts = hosts_with_outcome or list(self._index.spellings.get(source.about.key, ()))
        if self._unserved_dns_sources and (ingress := self._index.ingresses.get(source.about.key)):
            hosts += [host for host in self._list_record_hosts(ingress) if host not in hosts]
        return hosts

    def explain(self, host: str) -> Explanation:
        """Return the explanation of a host from the plan, the register and the cluster."""
        index = self._index
        view = self._find_view(host)
        ending = _ENDINGS.get(view.planned)
        # The sources that ask for the host, beginning with the one that explains its state.
        ranks = (ending, *_BEST_FIRST)
        claimants = tuple(
            sorted(
                self._list_claimants(host),
                key=lambda claimant: ranks.index(claimant.outcome.ending),
            )
        )
        resource = index.resources.get(host)
        change = index.changes.get(host)
        held_changes = tuple(index.held.get(host, ()))

        if claimants and ending is None:
            ending = Ending.IGNORED
        # The reason, if the host is not exposed.
        stop = Stop()
        if claimants:
            stop = claimants[0].outcome.stop
        elif change and change.action is Action.REMOVE:
            stop = Stop("", self.plan.removal_reasons.get(change.subject.key, ""))

        live = change.live if change else None
        claimed_host = self.log.get_last_decision(ClaimedHost, host)
        if live is None and claimed_host and claimed_host.live:
            # The watcher's audit may have added details to the snapshot since planning read it.
            live = index.live_by_key.get(claimed_host.live.key, claimed_host.live)
        if resource and view.waiting:
            # The guard keeps the host, although perhaps no source asks for it any more.
            live = live or index.live_by_key.get(resource.key)
        virtual_host = None
        if live and self.settings.has_proxies:
            virtual_host = self._virtual_hosts.find_virtual_host(live)
        return Explanation(
            host,
            ending=ending,
            stop=stop,
            claimants=claimants,
            facts=tuple(self._list_host_facts(claimed_host, resource)) if claimed_host else (),
            paths=tuple(self._list_path_facts(host, resource)),
            resource=resource,
            held=held_changes,
            live=live,
            change=make_planned_action(change),
            entry=self.register.get(host),
            notices=tuple(index.notices.get(host, ())),
            records=tuple(
                replace(record, error=self.record_errors.get((host, record.family), ""))
                for record in index.records.get(host, ())
            ),
            failure=index.failures.get(host, ""),
            observed=bool(self.snapshot.cluster_id),
            now=self.snapshot.now,
            namespaces=self.settings.namespaces,
            kind=self.settings.capabilities.host_kind,
            virtual_host=virtual_host,
            is_pangolin_unread=self.snapshot.hosts_unread is not None,
            unserved_dns_sources=tuple(self._unserved_dns_sources.get(host, ())),
            unoffered=self.unoffered,
            is_foreign=host in self.foreign_hosts,
            is_run_refused=self.is_run_refused,
            view=view,
        )

    def _find_view(self, host: str) -> HostView:
        """Return the view of any host, also of one that only an ignored Ingress names."""
        view = self.views.get(host, NO_VIEW)
        if self.snapshot.hosts_unread and not view.waiting:
            # Without an answer of Pangolin, a DNS record says nothing about its host.
            return HostView(has_failed=view.has_failed)
        if view == NO_VIEW and host in self._index.outcomes:
            return HostView(presence=HostState.IGNORED)
        return view

    def _list_claimants(self, host: str) -> Iterator[Claimant]:
        """Yield each Ingress that has a rule for a host, with its class and its outcome."""
        for source, outcome in self._index.outcomes.get(host, ()):
            if self.snapshot.hosts_unread and outcome.ending is Ending.IGNORED:
                continue  # without a response from Pangolin, planning has not looked at it
            key = source.about.key
            claim = next(
                (claim for claim in self.log.get_decisions(Claim, key) if claim.host == host), None
            )
            rule = claim.rule_host if claim else self._index.spellings.get(key, {}).get(host, host)
            yield Claimant(source, rule, tuple(self._list_class_facts(key)), outcome)

    def _list_class_facts(self, key: Key) -> Iterator[Fact]:
        """Yield the values that decide whether pic selects a source: class, Gateway, `enabled`.

        A `Fact` is a name, a value and where the value was set. The class of an HTTPRoute is its
        Gateway, and a Service has none.
        """
        ingress = self._index.ingresses.get(key)
        if ingress is None:
            return
        selected = self.log.get_last_decision(Selected, key)
        class_name = selected.class_name if selected else selection.get_class_name(ingress)
        if ingress.route:
            yield Fact(
                "gateway",
                class_name or f"none of {wording.name_setting('gateways')}",
                "spec.parentRefs",
            )
        elif ingress.kind != SERVICE:
            yield Fact("class", class_name or "none", selection.describe_class_origin(ingress))
        enabled = f"{annotations.PREFIX}enabled"
        if enabled in ingress.annotations:
            yield Fact("enabled", str(ingress.annotations[enabled]), f"annotation {enabled}")

    def _list_host_facts(self, claimed: ClaimedHost, resource: Resource | None) -> Iterator[Fact]:
        """Yield the tunnel, domain and access settings of a host, each with where it was set."""
        first = claimed.claims[0]
        selected = self.log.get_last_decision(Selected, first.ingress.key)
        if selected is None:
            return
        # `basis` says what decided the base domain. It is None for a port, which still has a
        # tunnel, and for a claim with an error.
        if first.basis or claimed.port:
            yield self._make_tunnel_fact(first, selected)
        if first.basis is None:
            return
        yield Fact("domain", first.domain, _describe_domain_origin(first.basis))
        origin = f"host {first.rule_host}"
        if first.options.subdomain:
            origin = f"annotation {annotations.PREFIX}subdomain"
        yield Fact("subdomain", first.subdomain or "none", origin)
        yield from self._list_protection_facts(claimed.claims, resource)
        yield from _list_access_annotation_facts(claimed.claims, resource)
        if first.ingress.route:
            return  # `path-regex` is not shown for an HTTPRoute
        regex = f"{annotations.PREFIX}path-regex"
        is_set = regex in first.ingress.annotations
        origin = f"annotation {regex}" if is_set else DEFAULT
        yield Fact("path-regex", "true" if first.options.path_regex else "false", origin)

    def _make_tunnel_fact(self, claim: Claim, selected: Selected) -> Fact:
        """Return the tunnel of a claim with its status, and the setting that names the tunnel."""
        is_default = (
            selected.tunnel_origin == wording.name_setting("defaultTunnel")
            and self.settings.default_tunnel == _DEFAULTS.default_tunnel
        )
        origin = DEFAULT if is_default else selected.tunnel_origin
        if not isinstance(claim.tunnel, ResolvedTunnel):
            return Fact("tunnel", f"{selected.tunnel} (cannot be used)", origin)
        # `waiting` is the status of a tunnel that is not ready.
        state = f" (status: {claim.tunnel.waiting})" if claim.tunnel.waiting else ""
        ref = claim.tunnel.ref
        if self.snapshot.schema.namespaced:
            name = f"{ref.namespace or claim.ingress.home}/{ref.name}"
        else:
            name = ", ".join(ref.sites)  # A site of Pangolin is in no namespace.
        return Fact("tunnel", f"{name}{state}", origin)

    def _list_protection_facts(
        self, claims: Sequence[Claim], resource: Resource | None
    ) -> Iterator[Fact]:
        """Yield the values of `sso` and `block-access` for a host, each with where it was set."""
        http = resource.spec.http if resource else None
        by_default = self.settings.default_login and resource and not resource.kept
        login_claims = [claim for claim in claims if claim.options.sso]
        block_claims = [claim for claim in claims if claim.options.block_access]
        # A protection that no source asks for comes from a setting, or from the live object.
        login_origin = wording.name_setting("defaultLogin") if by_default else LIVE
        block_origin = LIVE if resource and resource.host in self._blocked_hosts else "planned"
        for name, claims_that_ask, is_on, fallback in (
            ("sso", login_claims, http and http.sso, login_origin),
            ("block-access", block_claims, http and http.block_access, block_origin),
        ):
            origin = self._describe_annotation_origin(name, claims_that_ask, claims)
            if is_on and not claims_that_ask:
                origin = fallback  # An annotation that says false has not turned it on.
            elif resource and claims_that_ask and not is_on:
                origin = f"not deployed: {origin}"
            value = "true" if is_on or (claims_that_ask and not resource) else "false"
            yield Fact(name, value, origin or DEFAULT)

    def _describe_annotation_origin(
        self, name: str, asking: Sequence[Claim], claims: Sequence[Claim]
    ) -> str:
        """Name the annotation that sets `sso` or `block-access` for a host; empty if none does.

        Args:
            name: `sso` or `block-access`.
            asking: The claims that turn this protection on.
            claims: All claims on the host.
        """
        key = f"{annotations.PREFIX}{name}"
        # An annotation that lists roles or users turns the login on too.
        if name == "sso" and (origin := _describe_first_annotation(asking, annotations.IMPLY_SSO)):
            return origin
        for claim in asking:
            selected = self.log.get_last_decision(Selected, claim.ingress.key)
            if selected and key in selected.inherited:
                return f"annotation {key} of Gateway {selected.class_name}"
        if origin := _describe_first_annotation(asking or claims, [name]):
            return origin
        # A claim has the protection without the exact annotation, so it was misspelt.
        return _describe_misspelling(name, asking[0]) if asking else ""

    def _list_path_facts(self, host: str, resource: Resource | None) -> Iterator[PathFact]:
        """Yield each path of a host with its backend, and then the paths that cannot be used."""
        routing = self.log.get_last_decision(Routes, host)
        if routing is None:
            return
        for route in routing.routes:
            # `method` is the backend's scheme. Without one, no origin of a scheme is shown.
            origin = route.scheme_origin if route.backend.method else ""
            is_default_scheme = self.settings.backend_scheme == _DEFAULTS.backend_scheme
            if is_default_scheme and origin == wording.name_setting("backendScheme"):
                origin = DEFAULT
            yield PathFact(route.written, route.ingress.about, origin, backend=route.backend)
        staying = paths.index_serving_backends(resource.spec.targets if resource else ())
        for written, _ in routing.closed if routing.can_close else ():
            closed = paths.with_servable_paths([written.closed])[0]
            # A waiting path may have kept its backends, which the report shows as in force.
            if closed.path and paths.make_path_key(closed) not in staying:
                where = paths.describe_path(written.path)
                yield PathFact(where, written.claim.ingress.about, backend=written.closed)
        for ingress, problem in routing.broken:
            yield PathFact("", ingress.about, problem=problem.message)


def _describe_misspelling(name: str, claim: Claim) -> str:
    """Return where a protection comes from that a source has turned on by a misspelt annotation.

    `name` is `sso` or `block-access`. The text is, for example, `another spelling of …/sso at
    apps/web`. A misspelt annotation that implies `sso` also turns it on, and is then named instead.
    """
    # The correct name of each annotation that looks like one of pic's.
    meant = {annotations.LOOK_ALIKES.resolve_typo(key) for key in claim.ingress.annotations}
    candidates = (name, *annotations.IMPLY_SSO) if name == "sso" else ()
    correct_name = next((candidate for candidate in candidates if candidate in meant), name)
    return f"another spelling of {annotations.PREFIX}{correct_name} at {claim.ingress.about.short}"


def _describe_first_annotation(claims: Sequence[Claim], names: Sequence[str]) -> str:
    """Name the first of some annotations that a claim has, with its source; else empty."""
    for claim in claims:
        for name in names:
            key = f"{annotations.PREFIX}{name}"
            if key in claim.ingress.annotations:
                return f"annotation {key} of {claim.ingress.about.short}"
    return ""


def _list_access_annotation_facts(
    claims: Sequence[Claim], resource: Resource | None
) -> Iterator[Fact]:
    """Yield each annotation for rules, roles, users, secrets or headers that the claims have.

    The value is shown as written, on one line and shortened. For a password, a PIN or a basic
    login, only the Secret is named.
    """
    for name in (REQUIRE_LOGIN, *annotations.ACCESS_AS_CODE):
        key = f"{annotations.PREFIX}{name}"
        for claim in claims:
            ingress = claim.ingress
            if key in ingress.annotations:
                lines = (ingress.annotations[key] or "").splitlines()
                value = ", ".join(filter(None, map(str.strip, lines)))[: annotations.MOST_SHOWN]
                if name in _CREDENTIAL_OF_ANNOTATION:
                    value = _describe_secret(_CREDENTIAL_OF_ANNOTATION[name], claim, resource)
                yield Fact(name, value, f"annotation {key} of {ingress.about.short}")


def _describe_secret(credential: str, claim: Claim, resource: Resource | None) -> str:
    """Name the Secret of a password, a PIN or a basic login, with its version if it is planned.

    `credential` says which of the three. For an invalid annotation the text is `cannot be used`.
    Its value is never quoted, because it may contain the password itself.
    """
    requested_credential = claim.options.access.credentials.get(credential)
    if requested_credential is None:
        return "cannot be used"
    requested_stamp = Stamp.of(requested_credential)
    if resource:
        planned_stamp = Stamp.of(
            resource.spec.access.credentials.get(credential, requested_credential)
        )
        if planned_stamp.secret == requested_stamp.secret:
            return planned_stamp.title
    return requested_stamp.title


def _describe_domain_origin(basis: DomainBasis) -> str:
    """Name the setting, annotation or other source that decided the base domain of a host."""
    if basis is DomainBasis.SETTING:
        return wording.name_setting("domains")
    is_annotation = basis is DomainBasis.ANNOTATION
    return f"annotation {annotations.PREFIX}domain-name" if is_annotation else basis.value
