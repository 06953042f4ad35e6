"""Finds the public hosts that each Ingress claims.

The annotations `domain-name` and `subdomain` may publish the host of a rule under another name.
`pic.planning.hosts.precedence` decides who gets a host that several Ingresses claim.
"""

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import KW_ONLY, dataclass, replace
from enum import StrEnum
from typing import NamedTuple

from pic.core.remedies import Remedy
from pic.model import names
from pic.model.access_control.access import NO_ACCESS
from pic.model.ingress import Ingress, IngressPath, Key, Rule
from pic.model.notices import Notice, Problem, Reason, Stop
from pic.model.operators import Organization
from pic.model.ports import HostOrPort
from pic.model.register import GuardedPath
from pic.model.resources import LiveResource, Resource
from pic.model.signs import SignedPath
from pic.model.snapshot import Unreadable
from pic.model.spec import TunnelRef
from pic.model.troubles import Cause
from pic.planning.desired import ProtectionRequest, RefusedClaim, RequestedAccess, StalePath
from pic.planning.hosts import api_host
from pic.planning.hosts.rules import HostRules, ResolvedTunnel
from pic.planning.notice_log import NoticeLog
from pic.planning.ownership.inventory import Inventory
from pic.planning.sources.annotations import NO_OPTIONS, PREFIX, IngressOptions
from pic.planning.sources.keys import PATHS_WAIT
from pic.planning.sources.paths import describe_path, may_have_expression
from pic.planning.sources.selection import Selected, check_host_policy, is_solver_path
from pic.settings.parse import Settings


class DomainBasis(StrEnum):
    """The origin of the base domain of a host."""

    ANNOTATION = "annotation"
    VERIFIED = "verified domain of the organisation"
    SETTING = "setting"
    PUBLIC_SUFFIX = "Public Suffix List"


class Split(NamedTuple):
    """A public host, divided at its base domain.

    Attributes:
        unverified: No verified domain of the organisation covers the host.
    """

    domain: str
    subdomain: str | None
    unverified: bool
    basis: DomainBasis


def build_public_host(domain: str, subdomain: str | None) -> str:
    """Return a public host in its normal form."""
    return names.normalise_public_host(f"{subdomain}.{domain}" if subdomain else domain)


def split_host(
    host: str, options: IngressOptions, tunnel: ResolvedTunnel | Problem, settings: Settings
) -> Split:
    """Return the base domain and the subdomain under which the host of a rule is published.

    `app.example.com` gives `example.com` and `app`. The annotations `domain-name` and `subdomain`
    replace either half. The result also says what decided the base domain, and whether the
    tunnel's organisation lacks a verified domain for the host.
    """
    organization = tunnel.organization if isinstance(tunnel, ResolvedTunnel) else None
    base, basis = _find_base_domain(host, organization, settings)
    unverified = organization is not None and basis is not DomainBasis.VERIFIED
    if not options.domain:
        return Split(base, options.subdomain or names.strip_domain(host, base), unverified, basis)
    # A host below the domain of the annotation is split there. Any other host keeps its subdomain
    # and moves below that domain.
    if names.is_under(host, options.domain) or base == options.domain:
        base = options.domain
        unverified = False
    subdomain = options.subdomain or names.strip_domain(host, base)
    return Split(options.domain, subdomain, unverified, DomainBasis.ANNOTATION)


def _find_base_domain(
    host: str, organization: Organization | None, settings: Settings
) -> tuple[str, DomainBasis]:
    """Return the base domain that a host has without annotations, and its origin."""
    # Pangolin accepts only verified domains, so they come first. The Public Suffix List comes last,
    # because it does not know which zones their owners have delegated.
    if organization:
        # An exact domain covers no subdomain, so it counts only if it is the host.
        exact = set(organization.exact) - {host}
        usable = tuple(domain for domain in organization.verified if domain not in exact)
        if verified := names.find_longest_domain(host, usable):
            return verified, DomainBasis.VERIFIED
    if listed := names.find_longest_domain(host, settings.domains):
        return listed, DomainBasis.SETTING
    return names.find_registrable_domain(host), DomainBasis.PUBLIC_SUFFIX


@dataclass(frozen=True, slots=True)
class Claim(HostOrPort):
    """One source that asks for one public host.

    Attributes:
        domain: The base domain of the public host.
        subdomain: What precedes the base domain; None at the apex.
        unverified: The tunnel's organisation has no verified domain that covers the host.
        error: Why pic cannot tell what this Ingress wants for the host; None if it can. A claim
            with an error can only keep a live host as it is.
        path_error: The mistake for which all its paths wait, while the host's others do not.
        rule_host: The host of the rule, before annotations move it.
        basis: What decided the base domain; None for a claim that only keeps a live host.
        by_wildcard: The source is a wildcard route. It only protects the host of another route.
        has_all_paths: Whether `paths` are all that the source asks for at the host. A route that
            the spec of its Gateway refuses asks for none.
        guarded: The warning for each path of its host that waits for a sign, by the path's key.
    """

    host: str
    ingress: Ingress
    _: KW_ONLY
    options: IngressOptions = NO_OPTIONS
    domain: str = ""
    subdomain: str | None = None
    unverified: bool = False
    tunnel: ResolvedTunnel | Problem | None = None
    paths: tuple[IngressPath, ...] = ()
    error: Problem | None = None
    path_error: Problem | None = None
    rule_host: str = ""
    basis: DomainBasis | None = None
    by_wildcard: bool = False
    has_all_paths: bool = False
    guarded: Mapping[str, Problem] = frozendict()

    def make_waiting_problem(self, problem: Problem) -> Problem:
        """Return the error of the other claims on a host, while this one has `problem`."""
        message = f"the host waits for the protection of {self.ingress.about.title}"
        cause = problem.cause.with_source(self.ingress.annotated_title)
        return Problem(problem.reason, message, typed_cause=cause)

    @property
    def organization(self) -> Organization | None:
        """The Pangolin organisation of the claim's tunnel, if that is known."""
        return self.tunnel.organization if isinstance(self.tunnel, ResolvedTunnel) else None

    @property
    def is_placed(self) -> bool:
        """Whether pic knows the site and the base domain that it asks for."""
        return isinstance(self.tunnel, ResolvedTunnel) and "tunnel-name" not in self.options.invalid

    @property
    def object_name(self) -> str:
        """The name that a new PangolinResource for this claim gets."""
        owner = self.ingress.gateway or self.ingress
        return names.make_object_name(owner.namespace, owner.name, self.host)

    def is_from(self, namespaces: Collection[str]) -> bool:
        """Say whether the source is in one of the namespaces, and claims the host by its name.

        A wildcard route does not count, because it only protects the host of another route.
        """
        return self.ingress.namespace in namespaces and not self.by_wildcard


@dataclass(frozen=True, slots=True, kw_only=True)
class Claims:
    """The claims of all sources. The other attributes are as in `Desired`.

    Attributes:
        of_hosts: The claims on public hosts.
        of_ports: The claims of Services on TCP and UDP ports.
        refused: The hosts and ports that a source names but may not claim.
    """

    of_hosts: Sequence[Claim]
    of_ports: Sequence[Claim]
    ignored: Mapping[Key, Stop]
    refused: tuple[RefusedClaim, ...]
    gateways: Mapping[Key, set[str]]
    closed_ports: frozenset[Key]
    named_by: Mapping[str, Sequence[Ingress]]


@dataclass(frozen=True, slots=True)
class ConflictAdvice:
    """Advice to a namespace that loses a host: a sentence without full stop, and its remedy.

    Advice that quotes a hold has that hold's wording for a review too (see `Held`).
    """

    text: str
    remedy: Remedy | None = None
    possible_text: str | None = None

    def extend_problem(self, problem: Problem) -> Problem:
        """Return a problem whose message ends with this advice, in each wording."""
        message = problem.message
        return replace(
            problem,
            message=f"{message}. {self.text}",
            remedy=self.remedy,
            possible_message=f"{message}. {self.possible_text}" if self.possible_text else None,
        )


@dataclass(frozen=True, slots=True)
class ClaimedHost(HostOrPort):
    """A public host with the claims of the namespace that gets it, the oldest first.

    Attributes:
        claims: Empty if another stack has the host.
        live: Our object for this host in that namespace; None if the host is new there.
        tenants: The namespaces that own the host, if it leads through a Gateway.
        refused: Why each of the other claims has lost.
        move_digest: The digest that approves the move of the host to that namespace; else empty.
        moved_from: The namespace that lost the host by such a move, and still asks for it.
        approved_owners: Each namespace that becomes a further owner, with the digest that approves
            that.
        has_guests: Whether a namespace has a route for the host and is no owner.
        is_rerouted: Whether the object changes its namespace, because the Gateway changes.
        refused_gateways: The Gateways that only refused claims lead through.
        losing_claims: The claims of its owners that have lost, and whose protection still counts.
        has_default_login: Whether its claims have `sso` only from `pic:defaultLogin`.
    """

    host: str
    claims: tuple[Claim, ...]
    live: LiveResource | None = None
    tenants: tuple[str, ...] = ()
    refused: tuple[RefusedClaim, ...] = ()
    move_digest: str = ""
    moved_from: str = ""
    approved_owners: tuple[tuple[str, str], ...] = ()
    has_guests: bool = False
    is_rerouted: bool = False
    refused_gateways: frozenset[str] = frozenset()
    losing_claims: tuple[Claim, ...] = ()
    has_default_login: bool = False

    @property
    def outcome_without_resource(self) -> str:
        """The host's outcome, as text, if it gets no resource. A rerouted one keeps its old one."""
        return "stays as it is" if self.is_rerouted else "is not exposed"

    @property
    def options(self) -> list[IngressOptions]:
        """The options of each claim."""
        return [claim.options for claim in self.claims]

    @property
    def has_error(self) -> bool:
        """Whether a claim has an error, so that pic cannot tell its source's intent."""
        return any(claim.error for claim in self.claims)

    @property
    def is_private(self) -> bool:
        """Whether a claim asks for a private host."""
        return any(options.access.private for options in self.options)

    @property
    def is_plain(self) -> bool:
        """Whether no claim asks for more than paths, `sso` and a block.

        Most hosts are plain, so planning skips the checks of all other options for them.
        """
        return not any(
            options.access is not NO_ACCESS
            or options.health
            or options.rewrite
            or options.credential_unreadable
            or options.signs
            for options in self.options
        )

    def is_new(self, inventory: Inventory) -> bool:
        """Say whether Pangolin serves nothing for the host yet, so that to refuse it is no outage.

        A host that changes its namespace or its Gateway is not new, and neither is one that pic
        takes over. A live resource without backends (`is_bare`) exposes nothing yet.
        """
        live_resources = [self.live] if self.live else inventory.get_own_objects(self.host)
        return all(live.is_bare for live in live_resources)

    def with_refused_claims(
        self, losers: Iterable[Claim], message: str, advice: Mapping[str, ConflictAdvice] = {}
    ) -> ClaimedHost:
        """Return the host without some claims, which are refused because it has another owner.

        Args:
            losers: The claims to refuse.
            message: Says who owns the host.
            advice: What the losers can do, by the namespace in which their object would be.
        """
        refused = {}
        for claim in losers:
            problem = Problem(Reason.HOST_CONFLICT, message, self.host)
            if namespace_advice := advice.get(claim.ingress.home):
                problem = namespace_advice.extend_problem(problem)
            refused[id(claim)] = RefusedClaim(claim.ingress, self.host, problem)
        claims = tuple(claim for claim in self.claims if id(claim) not in refused)
        return replace(self, claims=claims, refused=(*self.refused, *refused.values()))

    def with_error(self, problem: Problem, notices: NoticeLog) -> ClaimedHost:
        """Return the host with `problem` on each claim without an error, and warn its source."""
        problem = replace(problem, host=self.host)
        for claim in self.claims:
            if not claim.error:
                notices.add(claim.ingress, problem)
        claims = (replace(claim, error=claim.error or problem) for claim in self.claims)
        return replace(self, claims=tuple(claims))


@dataclass(frozen=True, slots=True)
class MergedHost:
    """The result of merging the claims on one host.

    Attributes:
        resource: None if the host should not exist.
        obstacles: Why the host is kept or has no resource. The first one is the decisive one.
        requested: The protection that the claims ask for; None if the host is not live.
        is_behind_proxy: Whether the host leads to an ingress controller or a Gateway.
        protection_request: Who asks to keep strangers out; None if the host may be public.
        list_block: The warning that `resource` is blocked for an address list of its proxy.
        signed_paths: As in `Desired`, like `stale_paths`, `guarded_paths` and `excused_signs`.
    """

    claimed: ClaimedHost
    resource: Resource | None = None
    obstacles: Sequence[Problem] = ()
    requested: RequestedAccess | None = None
    is_behind_proxy: bool = False
    protection_request: ProtectionRequest | None = None
    list_block: Notice | None = None
    signed_paths: Sequence[SignedPath] = ()
    stale_paths: Sequence[StalePath] = ()
    guarded_paths: Sequence[GuardedPath] = ()
    excused_signs: tuple[str, ...] = ()

    def with_obstacle(self, problem: Problem, resource: Resource | None) -> MergedHost:
        """Return the host with one more obstacle, and with the resource that it gets instead."""
        return replace(self, resource=resource, obstacles=(*self.obstacles, problem))

    def with_unsure_signs(self, signs: Iterable[Cause]) -> MergedHost:
        """Return a live host with more signs of a protection that pic does not apply."""
        if self.requested is None:
            return self
        all_signs = (*self.requested.unsure_signs, *signs)
        return replace(self, requested=self.requested._replace(unsure_signs=all_signs))


class ClaimReader:
    """Finds the claims of sources, for one call of `claiming.collect_claims` and its planners.

    Attributes:
        claimants: A source that has claimed a host so far, by its namespace and the host.
        ignored: As in `Claims` so far, like `refused`, `gateways`, `closed_ports` and `named_by`.
    """

    def __init__(
        self,
        rules: HostRules,
        inventory: Inventory,
        settings: Settings,
        notices: NoticeLog,
    ) -> None:
        self.rules = rules
        self.inventory = inventory
        self.settings = settings
        self._api_hosts = api_host.list_api_hosts(settings, inventory.memory)
        self.notices = notices
        self.claimants: dict[Key, Ingress] = {}
        self.ignored: dict[Key, Stop] = {}
        self.refused: list[RefusedClaim] = []
        self.gateways: dict[Key, set[str]] = defaultdict(set)
        self.closed_ports: set[Key] = set()
        self.named_by: dict[str, list[Ingress]] = defaultdict(list)
        self._guessed_claims: list[Claim] = []

    def _refuse_host(self, ingress: Ingress, host: str, problem: Problem) -> None:
        """Note that a source does not get a host, and warn the source."""
        self.refused.append(RefusedClaim(ingress, host, problem))
        self.notices.add(ingress, problem)

    def _refuse_invalid_host(self, ingress: Ingress, host: str, error: ValueError) -> None:
        self._refuse_host(
            ingress, host, Problem(Reason.INVALID_HOST, f"{host} is not exposed: {error}", host)
        )

    def claim_hosts(self, selected: Selected) -> Iterator[Claim]:
        """Yield the claims of a source that `pic:hostPolicy` allows."""
        for claim in filter(self._admit_claim, self._make_unchecked_claims(selected)):
            self.claimants[claim.ingress.namespace, claim.host] = claim.ingress
            yield claim

    def claim_unreadable_hosts(self, unreadable: Unreadable) -> Iterator[Claim]:
        """Yield claims that keep the live hosts of an unparsable source as they are."""
        if unreadable.kind in names.SOURCE_KINDS:
            yield from filter(self._admit_claim, self.make_live_host_claims(unreadable))

    def make_live_host_claims(self, source: Unreadable) -> Iterator[Claim]:
        """Yield a claim with an error for each live host or port of an unparsable source.

        Such a claim keeps the host as it is. The caller still has to apply `pic:hostPolicy` or
        `pic:portPolicy`.
        """
        ingress = Ingress(
            source.namespace, source.name, source.uid, created=source.created, kind=source.kind
        )
        problem = Problem(Reason.INVALID_OBJECT, source.problem)
        return self._make_waiting_claims(ingress, NO_OPTIONS, problem)

    def claim_host_with_error(
        self, source: Ingress, options: IngressOptions, host: str, problem: Problem
    ) -> Iterator[Claim]:
        """Yield a claim that keeps a live host as it is, if `pic:hostPolicy` allows it."""
        return filter(
            self._admit_claim, [Claim(host, source, options=options, error=problem, rule_host=host)]
        )

    def _admit_claim(self, claim: Claim) -> bool:
        """Say whether a source may use the host that it claims, and refuse the claim if not.

        `pic:hostPolicy` decides, and nobody gets the host of Pangolin's own API.
        """
        # The log keeps the claim, so that pic can explain its decision later.
        self.notices.record_decision(claim.ingress.key, claim)
        problem = check_host_policy(claim.host, claim.ingress.namespace, self.settings)
        if claim.host in self._api_hosts:
            problem = api_host.make_refusal(claim.host)
        if problem:
            self._refuse_host(claim.ingress, claim.host, problem)
        return problem is None

    def _with_one_tunnel(self, selected: Selected) -> Selected:
        """Return a source with only the first of its comma-separated tunnels, and warn of that."""
        first = selected.tunnel.strip(", ").partition(",")[0].strip()
        message = (
            f"the Pangolin operator does not support several tunnels, so the host uses only {first}"
        )
        self.notices.add(selected.ingress, Problem(Reason.TARGET_CANNOT, message))
        return replace(selected, options=replace(selected.options, tunnel=first))

    def _make_unchecked_claims(self, selected: Selected) -> Iterator[Claim]:
        """Yield a claim for each host of a source, before `pic:hostPolicy` is applied.

        If annotations leave the public hosts unknown, the claims only keep the source's live hosts
        as they are.
        """
        # Only the Integration API (`named_sites`) can give one host several tunnels.
        if "," in selected.tunnel and not self.settings.capabilities.named_sites:
            selected = self._with_one_tunnel(selected)
        ingress = selected.ingress
        options = selected.options
        by_host = self._group_paths_by_host(ingress)
        # `unusable` is the problem of the first annotation that pic cannot read.
        problem = options.unusable if options.hosts_unknown else None
        # One subdomain for several hosts would give all of them the same public host.
        if options.subdomain and len(by_host) > 1:
            key = f"{PREFIX}subdomain"
            message = (
                f"{key} needs an Ingress with one host, but this Ingress has {len(by_host)}. Until"
                f" this is corrected, {PATHS_WAIT}"
            )
            problem = Problem(Reason.INVALID_ANNOTATION, message, annotation=key)
            self.notices.add(ingress, problem)
        if problem is None:
            for host, paths in by_host.items():
                yield from self._claim_host(selected, host, tuple(paths))
            return
        # A source without live hosts has nothing to keep, so its hosts are reported as refused.
        if not self._list_live_objects(ingress):
            self.refused += (RefusedClaim(ingress, host, problem) for host in by_host)
        yield from self._make_waiting_claims(ingress, options, problem, by_host)

    def _make_waiting_claims(
        self,
        ingress: Ingress,
        options: IngressOptions,
        error: Problem,
        by_host: Mapping[str, Sequence[IngressPath]] = {},
    ) -> Iterator[Claim]:
        """Yield a claim with an error for each live host of a source, which keeps it as it is.

        pic cannot tell the source's public hosts. So it also notes a guess for each host that the
        source has shared, or that one of its rules names. `by_host` has the paths of those rules.
        """

        def make_claim(host: str) -> Claim:
            paths = tuple(by_host.get(host, ()))
            claim = Claim(host, ingress, options=options, paths=paths, has_all_paths=bool(paths))
            return self._with_mistake(claim, error)

        live_hosts = [live.host for live in self._list_live_objects(ingress)]
        guessed = {*by_host, *self.inventory.find_registered_hosts(ingress)}.difference(live_hosts)
        self._guessed_claims += map(make_claim, sorted(guessed))
        yield from map(make_claim, live_hosts)

    def select_guessed_claims(self, claims: Iterable[Claim]) -> list[Claim]:
        """Return the guessed claims on the hosts that another source of their namespace claims.

        Without them, the paths of that other source would get the requests for theirs.
        """
        if not self._guessed_claims:
            return []
        sources: dict[Key, set[Key]] = defaultdict(set)
        for claim in claims:
            sources[claim.ingress.home, claim.host].add(claim.ingress.key)
        return [
            guess
            for guess in self._guessed_claims
            if (others := sources[guess.ingress.home, guess.host])
            and guess.ingress.key not in others
        ]

    def _list_live_objects(self, ingress: Ingress) -> Sequence[LiveResource]:
        """Return the live objects that belong to a source, or to its Gateway."""
        return self.inventory.get_source_objects(
            ingress.gateway.about.key if ingress.gateway else ingress.key
        )

    def _group_paths_by_host(self, ingress: Ingress) -> dict[str, list[IngressPath]]:
        """Return the paths of a source by host, except those for a challenge of cert-manager.

        The rules without a usable host are refused.
        """
        by_host: dict[str, list[IngressPath]] = defaultdict(list)
        for rule in ingress.rules:
            host = self._parse_rule_host(ingress, rule)
            if host is None:
                continue
            paths = self._drop_solver_paths(ingress, host, rule)
            # A rule that has only the path of a cert-manager challenge does not claim its host.
            if paths or not rule.paths:
                by_host[host] += paths
        if not ingress.rules:
            self._refuse_host(ingress, "", _make_no_rules_problem(ingress))
        return by_host

    def _drop_solver_paths(self, ingress: Ingress, host: str, rule: Rule) -> list[IngressPath]:
        """Return the paths of a rule, except those for a challenge of cert-manager."""
        others = []
        for path in rule.paths:
            if is_solver_path(path):
                written = describe_path(path)
                message = f"{written} serves a challenge of cert-manager, so pic leaves it out"
                self.notices.add(ingress, Problem(Reason.SOLVER_IGNORED, message, host))
            else:
                others.append(path)
        return others

    def _parse_rule_host(self, ingress: Ingress, rule: Rule) -> str | None:
        """Return the normalised host of a rule. Refuse an unusable host, and return None."""
        # `_` is how nginx configurations write "any host".
        if rule.host in ("", "_"):
            message = "a rule without a host is skipped. Set the host of the rule"
            self._refuse_host(ingress, "", Problem(Reason.EMPTY_HOST, message))
            return None
        try:
            return names.normalise_public_host(rule.host)
        except names.UnusableHostError as error:
            # 253 characters are the most that a host name may have.
            self._refuse_invalid_host(ingress, rule.host[:253], error)
            return None

    def _claim_host(
        self, selected: Selected, host: str, paths: tuple[IngressPath, ...]
    ) -> Iterator[Claim]:
        """Yield the claim for one host of a source's rules.

        The annotations `domain-name` and `subdomain` may publish the host under another name
        (`options.moves`). If that name is invalid, the host is refused and nothing is yielded. If
        it is uncertain, each live host of the source gets a claim that waits instead.
        """
        ingress = selected.ingress
        options = selected.options
        tunnel = self._choose_tunnel(selected, host)
        domain, subdomain, unverified, basis = split_host(host, options, tunnel, self.settings)
        try:
            public_name = build_public_host(domain, subdomain) if options.renames_hosts else host
        except names.UnusableHostError as error:
            self._refuse_invalid_host(ingress, host, error)
            problem = self.refused[-1].problem
            guess = Claim(host, ingress, options=options, paths=paths, has_all_paths=True)
            self._guessed_claims.append(self._with_mistake(guess, problem))
            return
        # If annotations move a host, the result depends on the base domain. That is uncertain while
        # the tunnel is unusable or no verified domain covers the host, so the live hosts stay.
        if public_name != host and (unverified or isinstance(tunnel, Problem)):
            live_hosts = {live.host for live in self._list_live_objects(ingress)}
            if live_hosts and public_name not in live_hosts:
                problem = tunnel if isinstance(tunnel, Problem) else _make_unverified_problem(host)
                self.notices.add(ingress, problem)
                yield from self._make_waiting_claims(ingress, options, problem)
                return
        claim = Claim(
            public_name,
            ingress,
            options=options,
            domain=domain,
            subdomain=subdomain,
            unverified=unverified,
            tunnel=tunnel,
            paths=paths,
            error=selected.errors.get(host),
            rule_host=host,
            basis=basis,
            has_all_paths=True,
        )
        yield self._with_mistake(claim, options.unusable) if options.unusable else claim

    def _with_mistake(self, claim: Claim, mistake: Problem) -> Claim:
        """Return a claim with a mistake in its settings, which stops as little as it can."""
        source, options = claim.ingress, claim.options
        is_vague = "path-regex" in options.invalid and may_have_expression(claim.paths)
        # A proxy serves all paths of a host, whatever pic does.
        can_close = self.settings.capabilities.closed_paths and not (
            source.gateway or source.controller
        )
        if (
            can_close
            and claim.has_all_paths
            and not (options.stops_host or is_vague or claim.error)
        ):
            return replace(claim, path_error=mistake)
        return replace(claim, error=mistake)

    def _choose_tunnel(self, selected: Selected, host: str) -> ResolvedTunnel | Problem:
        """Return the tunnel for a host of a source, or why that tunnel cannot be used.

        Some targets (`keeps_live_tunnels`) let a live host stay on its tunnel. Otherwise the tunnel
        is looked up by the name that the source or the settings give.
        """
        home = selected.ingress.home
        is_renamed = selected.options.renames_hosts
        if self.rules.keeps_live_tunnels:
            for ref, live_hosts in self._find_live_tunnels(selected, host).items():
                tunnel = self.rules.find_kept_tunnel(selected.tunnel, home, ref)
                # If annotations rename the host, only the live host with the new name counts.
                if tunnel and (
                    not is_renamed or self._may_move_to(live_hosts, selected, host, tunnel)
                ):
                    return tunnel
        return self.rules.find_tunnel(selected.tunnel, home)

    def _find_live_tunnels(self, selected: Selected, host: str) -> dict[TunnelRef, set[str]]:
        """Return the tunnels of the live objects that may be this host, each with their hosts.

        Without a live object, the tunnel is the one in the register.
        """
        ingress = selected.ingress
        options = selected.options
        candidates = self.inventory.list_reserving_objects(host, [ingress])
        # Annotations may rename the host, so any live object of the source may be this host.
        if options.renames_hosts:
            candidates += self._list_live_objects(ingress)
        by_tunnel: dict[TunnelRef, set[str]] = defaultdict(set)
        for live in candidates:
            tunnel = live.declared_tunnel
            if tunnel and live.namespace == ingress.home:
                by_tunnel[tunnel].add(live.host)
        # Its owner may just have deleted the Ingress and created it again.
        if not by_tunnel and (
            remembered := self.inventory.find_registered_tunnel(host, ingress.home)
        ):
            return {remembered: {host}}
        return by_tunnel

    def _may_move_to(
        self,
        live_hosts: Collection[str],
        selected: Selected,
        host: str,
        tunnel: ResolvedTunnel | Problem,
    ) -> bool:
        """Say whether `host` may be one of `live_hosts` once annotations have renamed it.

        The new name depends on the verified domains of the tunnel's organisation.
        """
        split = split_host(host, selected.options, tunnel, self.settings)
        # Without a verified domain the new name is uncertain, so it may be any of them.
        if split.unverified or isinstance(tunnel, Problem):
            return True
        try:
            return build_public_host(split.domain, split.subdomain) in live_hosts
        except names.UnusableHostError:
            return False


def _make_no_rules_problem(ingress: Ingress) -> Problem:
    """Return the problem of an Ingress that has no rules."""
    if ingress.default_backend is None:
        return Problem(Reason.NO_RULES, "the Ingress has no rules. Add a rule with a host")
    message = "the Ingress has a default backend but no host. Add a rule with a host"
    return Problem(Reason.EMPTY_HOST, message)


def _make_unverified_problem(host: str) -> Problem:
    """Return the problem of a renamed host that no verified domain covers."""
    message = (
        f"no verified domain of the organisation covers {host}, so the existing hosts of"
        " the Ingress stay unchanged"
    )
    return Problem(Reason.DOMAIN_NOT_VERIFIED, message, host)
