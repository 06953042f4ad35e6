"""Plans the public TCP and UDP ports that Services ask for.

A port is a host with the name `tcp:15432`, so precedence, register and guard serve it as any other.
It has no login. So only `pic:portPolicy` opens one, and no Service that asks for protection gets
one. It has no paths either, so two Services cannot share it.
"""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace

from pic.core import wording
from pic.core.text import format_first_names
from pic.model import names
from pic.model.access_control.access import NO_ACCESS
from pic.model.backends import Backend
from pic.model.ingress import Ingress, IngressPath, PathType, ServiceBackend
from pic.model.notices import MOST_HOSTS, Problem, Reason
from pic.model.ports import HostOrPort
from pic.model.resources import Resource
from pic.model.snapshot import Snapshot
from pic.model.spec import HttpConfig
from pic.planning.desired import RefusedClaim
from pic.planning.hosts.backends.backend_resolver import BackendError
from pic.planning.hosts.backends.routes import Route, Routes
from pic.planning.hosts.claims import Claim, ClaimedHost, ClaimReader, MergedHost
from pic.planning.hosts.merge import Merger
from pic.planning.hosts.precedence import settle_hosts
from pic.planning.hosts.public_ports import port_lists
from pic.planning.hosts.rules import ResolvedTunnel
from pic.planning.notice_log import MOST_PORTS
from pic.planning.ownership.memory import Memory
from pic.planning.sources import annotations, paths, selection
from pic.planning.sources.annotations import PREFIX, IngressOptions, Switch
from pic.planning.sources.foreign import lost_annotations
from pic.settings.parse import ForeignProtection, Settings
from pic.settings.ports import allows

_PORT_ANNOTATIONS = ("enabled", "tunnel-name")
_NO_LOGIN = HttpConfig(sso=False, block_access=False)


class PortClaims:
    """Finds the claims of Services on ports."""

    def __init__(self, snapshot: Snapshot, reader: ClaimReader) -> None:
        self.snapshot = snapshot
        self.reader = reader
        self.settings = reader.settings
        self.notices = reader.notices

    def collect(self) -> list[Claim]:
        """Return the claims of all Services on ports, as far as `pic:portPolicy` allows them.

        A Service that cannot be parsed claims its live ports, so that they stay as they are.
        """
        services = (source for source in self.snapshot.ingresses if source.kind == names.SERVICE)
        allowed = [
            claim
            for service in services
            for claim in self._apply_port_policy(self._claim_ports(service))
        ]
        for unreadable in self.snapshot.unreadable:
            if unreadable.kind == names.SERVICE:
                allowed += self._apply_port_policy(self.reader.make_live_host_claims(unreadable))
        return allowed

    def _claim_ports(self, service: Ingress) -> Iterator[Claim]:
        """Yield a claim for each port that a Service lists, unless it is disabled or refused.

        A Service is refused if it asks for a protection, which a port cannot have, or if the target
        is the operator. The ports of a disabled or refused Service are noted as closed on purpose.
        """
        options = parse_service_options(service, self.settings)
        if options.enabled is Switch.OFF:
            self.reader.ignored[service.key] = selection.DISABLED
            closed = ((service.namespace, host) for host in self._list_live_ports(service))
            self.reader.closed_ports.update(closed)
            return
        selected = selection.Selected(
            service,
            options,
            self.settings.default_tunnel,
            "",
            wording.name_setting("defaultTunnel"),
        )
        self.notices.record_decision(service.key, selected)
        refusal = (
            _find_protection_refusal(service)
            if self.snapshot.schema.access
            else _make_operator_refusal()
        )
        if refusal:
            self.notices.add(service, refusal)
            ports = list(dict.fromkeys((*service.hosts, *self._list_live_ports(service))))
            # A Service without a readable port is still reported, under an empty name.
            for host in self._select_reported_ports(ports, service) or [""]:
                self.reader.refused.append(RefusedClaim(service, host, refusal))
                self.reader.closed_ports.add((service.namespace, host))
            return
        listed_ports = port_lists.parse(service.annotations)
        list_problems = filter(None, (port.problem for port in listed_ports))
        self.notices.add(service, *selected.problems, *list_problems)
        yield from (self._make_claim(selected, port) for port in listed_ports if port.host)
        yield from self._keep_ports_of_broken_items(
            service, [port for port in listed_ports if not port.host]
        )

    def _make_claim(self, selected: selection.Selected, port: port_lists.PortEntry) -> Claim:
        """Return the claim of a Service on one public port."""
        service = selected.ingress
        options = selected.options
        tunnel = self.reader.rules.find_tunnel(selected.tunnel, service.namespace)
        if isinstance(tunnel, ResolvedTunnel):
            tunnel = replace(tunnel, organization=None)  # a port needs none of its domains
        backend = ServiceBackend(service.name, port.backend)
        # A claim needs a path, so the port gets the path `/`.
        return Claim(
            port.host,
            service,
            options=options,
            tunnel=tunnel,
            paths=(IngressPath("/", PathType.PREFIX, backend),),
            error=port.problem or options.unusable,
            rule_host=port.host,
        )

    def _keep_ports_of_broken_items(
        self, service: Ingress, broken_items: Sequence[port_lists.PortEntry]
    ) -> Iterator[Claim]:
        """Yield a claim with an error for each live port that a broken item of a list may mean.

        Such a claim keeps the port as it is. A broken item names no readable port, so it may mean
        any live port of its protocol that the Service no longer lists. If there is no such port,
        the items are noted as refused.
        """
        # Reversed, so that the first problem of each protocol wins.
        problems = {
            broken.protocol: broken.problem for broken in reversed(broken_items) if broken.problem
        }
        named = set(service.hosts) if problems else set()
        unlisted = (
            live
            for live in self.reader.inventory.get_source_objects(service.key)
            if live.host not in named
        )
        problem_by_port = {live.host: problems.get(_get_protocol(live)) for live in unlisted}
        yield from (Claim(host, service, error=why) for host, why in problem_by_port.items() if why)
        if not any(problem_by_port.values()):
            self.reader.refused.extend(
                RefusedClaim(service, "", problem) for problem in problems.values()
            )

    def _list_live_ports(self, service: Ingress) -> list[str]:
        """Return the names of the live ports of a Service, such as `tcp:15432`."""
        return [live.host for live in self.reader.inventory.get_source_objects(service.key)]

    def _apply_port_policy(self, claims: Iterable[Claim]) -> Iterator[Claim]:
        """Yield the claims of one Service that `pic:portPolicy` allows, and refuse the others.

        The Service gets one notice for all its refused ports.
        """
        refused: dict[str, Claim] = {}
        for claim in claims:
            if claim.port and allows(
                self.settings.port_policy, claim.ingress.namespace, claim.port
            ):
                # The log keeps the claim, so that pic can explain its decision later.
                self.notices.record_decision(claim.ingress.key, claim)
                yield claim
            else:
                refused[claim.host] = claim
        if ports := list(refused):
            service = refused[ports[0]].ingress
            self.notices.add(service, self._make_policy_refusal(ports, service.namespace))
            for host in self._select_reported_ports(ports, service):
                self.notices.record_decision(service.key, refused[host])
                problem = self._make_policy_refusal([host], service.namespace)
                self.reader.refused.append(RefusedClaim(service, host, problem))

    def _make_policy_refusal(self, ports: Sequence[str], namespace: str) -> Problem:
        """Return the problem of ports that `pic:portPolicy` does not allow in a namespace."""
        verb, them = ("is", "it") if len(ports) == 1 else ("are", "them")
        allowed = ", ".join(self.settings.port_policy.get(namespace, ())) or "no ports"
        message = (
            f"{format_first_names(ports, MOST_HOSTS)} {verb} not allowed in namespace {namespace},"
            f" where {wording.name_setting('portPolicy')} allows {allowed}. A port has no login,"
            f" so the platform team has to list {them}"
        )
        return Problem(Reason.PORT_NOT_ALLOWED, message, ports[0])

    def _select_reported_ports(self, refused: Sequence[str], service: Ingress) -> list[str]:
        """Return the refused ports that get a row in reports: the first ones, and live ones."""
        live = set(self._list_live_ports(service))
        return [port for index, port in enumerate(refused) if index < MOST_PORTS or port in live]


class PortMerger(Merger):
    """Builds the resources of ports."""

    def merge_ports(self, claims: Sequence[Claim], memory: Memory) -> Iterator[MergedHost]:
        """Yield each claimed port with its resource, or with the reason why it has none."""
        for claimed in settle_hosts(claims, self.inventory, memory, self.notices):
            if not claimed.claims:
                yield MergedHost(claimed)
                continue
            merged = self.merge_claims(self._with_one_winner(claimed))
            resource = merged.resource and _without_http_options(merged.resource)
            yield replace(merged, resource=resource)

    def _with_one_winner(self, claimed: ClaimedHost) -> ClaimedHost:
        """Return a port with one claim: that of its present owner, or else the oldest.

        A Service that is being deleted (`going`) comes last. The other claims are refused.
        """
        owners = {owner.about for owner in claimed.live.sources} if claimed.live else set()
        winner = min(
            claimed.claims,
            key=lambda claim: (claim.ingress.going is not None, claim.ingress.about not in owners),
        )
        about = winner.ingress.about
        host = claimed.host
        why = "already owns the port" if about in owners else f"is {winner.ingress.precedence}"
        message = f"{host} belongs to {about.title}, which {why}. Use another public port"
        losers = [claim for claim in claimed.claims if claim is not winner]
        for claim in losers:
            self.notices.add(claim.ingress, Problem(Reason.HOST_CONFLICT, message, host))
        return claimed.with_refused_claims(losers, message)

    def _resolve_routes(self, claimed: ClaimedHost, claims: Sequence[Claim]) -> Routes:
        """Return the `Routes` of a port: one to the Service of its claim, or else the problem."""
        host = claimed.host
        service = claims[0].ingress
        backend = claims[0].paths[0].backend
        resolver = replace(self.resolver, protocol=_get_protocol(claims[0]).upper())
        routing = Routes(host, resolver, self.notices)
        self.notices.record_decision(host, routing)
        try:
            # A port has no scheme. Passing "http" only makes the resolver ignore `appProtocol`.
            resolved = resolver.resolve(backend, service.namespace, "http").backend
        except BackendError as error:
            routing.record_broken_path(service, error.problem.reason, f"{host}: {error}")
        else:
            routing.routes.append(
                Route(Backend(resolved.ip, resolved.port), paths.ROOT, service, host)
            )
        return routing


def _get_protocol(value: HostOrPort) -> str:
    """Return "tcp" or "udp" for a port, and an empty string for a host name."""
    return value.port.protocol if value.port else ""


def parse_service_options(service: Ingress, settings: Settings) -> IngressOptions:
    """Return the options from the annotations of a Service that lists public ports.

    Annotations that a port does not support are left out, with a warning. A protecting annotation
    in the wrong place is an error, which keeps live ports as they are and opens no new one. The
    options also list the protections that the Service asks of other controllers, since pic does not
    apply those.
    """
    annotated = {
        key: value for key, value in service.annotations.items() if not names.is_port_list(key)
    }
    # A port supports `sso: "false"`, which says that everyone may connect.
    is_public = annotations.parse_switch(annotated, f"{PREFIX}sso") is Switch.OFF
    usable = (*_PORT_ANNOTATIONS, "sso") if is_public else _PORT_ANNOTATIONS
    unsupported = [
        name for name in annotations.NAMES if name not in usable and f"{PREFIX}{name}" in annotated
    ]
    supported = {
        key: value
        for key, value in annotated.items()
        if key.removeprefix(PREFIX) not in unsupported
    }
    options = annotations.read(supported, service.labels)
    if stray := service.mistakes.outside_annotations:
        options = annotations.with_misplaced_keys(options, stray, "in metadata.annotations")
    if service.misplaced:
        options = annotations.with_misplaced_keys(options, service.misplaced, "on the Service")
    if settings.foreign_protection is not ForeignProtection.IGNORE:
        options = replace(options, signs=lost_annotations.list_signs(service))
    if not unsupported:
        return options
    cannot = Problem(
        Reason.TARGET_CANNOT,
        f"a port does not support {', '.join(unsupported)}, so pic leaves that out",
    )
    return replace(options, problems=(*options.problems, cannot))


def _make_operator_refusal() -> Problem:
    message = (
        "pic cannot open a TCP or UDP port through the Pangolin operator."
        f" {wording.advise_api(begins_sentence=True)}"
    )
    return Problem(Reason.TARGET_CANNOT, message)


def _find_protection_refusal(service: Ingress) -> Problem | None:
    """Return a problem if a Service asks for a protection, since a port cannot have any.

    Labels and misspelt keys count too. The result is None if the Service asks for none.
    """
    # A misspelt `enabled` also passes `asks_for_protection`, but is no protection.
    keys = [
        key[: annotations.MOST_SHOWN]
        for key, value in sorted({**service.labels, **service.annotations}.items())
        if annotations.asks_for_protection(key, value)
        and annotations.LOOK_ALIKES.resolve_key(key) != "enabled"
    ]
    # Of the keys that lack pic's prefix, only switches such as `sso` count.
    keys += (
        key
        for key, value in sorted(service.annotations.items())
        if key in annotations.PROTECTING
        and annotations.asks_for_protection(f"{PREFIX}{key}", value)
    )
    if not keys:
        return None
    message = (
        f"a port has no login, so {', '.join(keys[: annotations.MOST_KEYS])} cannot protect it. pic"
        " opens no port of this Service. Remove the annotation if everyone may connect"
    )
    return Problem(Reason.PROTECTION_UNSUPPORTED, message)


def _without_http_options(resource: Resource) -> Resource:
    """Return a port's resource without the defaults for hosts, such as login and health check."""
    spec = replace(
        resource.spec,
        protocol=_get_protocol(resource),
        http=_NO_LOGIN,
        targets=tuple(Backend(backend.ip, backend.port) for backend in resource.spec.targets),
        access=NO_ACCESS,
    )
    return replace(resource, spec=spec)
