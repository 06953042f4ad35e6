"""Reads which DNS records each Ingress requests, and with which addresses.

An Ingress opts in with an annotation, whatever its class. `pic:hostPolicy` limits the hosts of each
namespace. Some hosts and addresses no record may have: `localhost` and a loopback address lead
every client to itself, and a record of the name of the Pi-hole takes its web interface away.
"""

import ipaddress
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from difflib import get_close_matches
from functools import lru_cache
from typing import NamedTuple

from pic.core import lists, wording
from pic.core.ip_addresses import format_ip, unmap_ip
from pic.model import names
from pic.model.ingress import Ingress, Owner, parse_managed_hosts
from pic.model.names import SOURCE_KINDS, UnusableHostError, is_under, normalise_host
from pic.model.notices import Problem, Reason
from pic.model.resources import Family, LiveRecord, Record
from pic.planning.desired import RefusedClaim
from pic.planning.dns.addresses import NoAddressError, ProxyAddresses, Statuses, UnreadStatusError
from pic.planning.notice_log import DnsName, NoticeLog
from pic.planning.sources import annotations
from pic.planning.sources.annotations import MOST_SHOWN, Key, Switch
from pic.planning.sources.look_alikes import LookAlikes, simplify_name
from pic.settings.fields import FROM_STATUS
from pic.settings.parse import Settings
lazy from pic.model.servers import parse_host
lazy from pic.model.snapshot import Snapshot
lazy from pic.planning.sources import list_comments, selection

# A misspelt annotation has no effect. But if it reads like `hosts` or `target-ip`, pic would make
# other records than its author wants. So the Ingress gets none until the annotation is right.

PREFIX = names.DNS_PREFIX
NAMES = ("register", "hosts", "target-ip", "managed-hosts")
# What happens to the records of an Ingress whose annotations cannot be read.
KEPT = "existing records stay unchanged, and new records are not created"

_LOOK_ALIKES = LookAlikes(PREFIX, NAMES, ("pi.hole", "pihole.ingress.k8s.io"))
type _Address = ipaddress.IPv4Address | ipaddress.IPv6Address
_HOSTS_AND_TARGET_IP = frozenset({"hosts", "target-ip"})

# Other names for the address and for the hosts, as `simplify_name` returns them.
_ADDRESS_SYNONYMS = frozenset({"ip", "ips", "ipv4", "ipv6", "address", "addresses", "addr"})
_HOST_SYNONYMS = ("host", "domain", "name", "dns")


@lru_cache(maxsize=4096)
def guess_annotation_name(key: str) -> str | None:
    """Return the name of the DNS annotation that a misspelt key stands for, such as `hosts`.

    The result is "" for a key with pic's DNS prefix whose name resembles no known one. It is None
    for a correct key, and for a key that has nothing to do with pic.
    """
    prefix, slash, name = key.rpartition("/")
    if key.startswith(PREFIX):
        return None if name in NAMES else _find_nearest_name(name)
    if name_meant := _LOOK_ALIKES.resolve_typo(key):
        return name_meant
    if slash and _LOOK_ALIKES.is_near(prefix):
        return _find_nearest_name(name) or None
    return None


def guess_annotation_from_label(key: str) -> str | None:
    """Return the DNS annotation that the key of a label stands for; None if there is none."""
    return _LOOK_ALIKES.resolve_key(key)


def report_look_alikes(ingress: Ingress, notices: NoticeLog, *, registered: bool) -> frozenset[str]:
    """Report misspelt DNS annotations, and DNS annotations that are written as labels.

    Args:
        ingress: The Ingress.
        notices: Gets the notices.
        registered: The Ingress requests records.

    Returns:
        Which of `hosts` and `target-ip` are misspelt; empty unless `registered` is true.
    """
    misspelt: set[str] = set()
    for key, name in _find_mistaken_keys(ingress.annotations, guess_annotation_name):
        effect = ""
        if registered and name in _HOSTS_AND_TARGET_IP:
            misspelt.add(name)
            effect = f" Until it is corrected, {KEPT}"
        message = (
            f"{key[:MOST_SHOWN]} is not a known annotation; {_format_spelling_hint(name)}{effect}"
        )
        _report_unknown_annotation(ingress, notices, message)
    for key, name in _find_mistaken_keys(ingress.labels, guess_annotation_from_label):
        message = (
            f"label {key[:MOST_SHOWN]} has no effect. Write it as the annotation {PREFIX}{name}"
        )
        _report_unknown_annotation(ingress, notices, message)
    return frozenset(misspelt)


def report_misplaced_annotations(parent: Ingress, notices: NoticeLog) -> None:
    """Report DNS annotations on a Gateway or a ListenerSet: its routes do not inherit them."""
    for key in sorted(parent.annotations):
        if key.startswith(PREFIX):
            message = f"{key[:MOST_SHOWN]} has no effect on a {parent.kind}. Put it on each route"
            _report_unknown_annotation(parent, notices, message)


def _report_unknown_annotation(ingress: Ingress, notices: NoticeLog, message: str) -> None:
    notices.add(ingress, Problem(Reason.UNKNOWN_ANNOTATION, message))


def _find_mistaken_keys(
    keys: Iterable[str], guess_name: Callable[[str], str | None]
) -> Iterator[tuple[str, str]]:
    """Yield each mistaken key with the annotation that it stands for, sorted by key.

    `guess_name` returns the name of that annotation, or None for a key that is no mistake.
    """
    for key in sorted(keys):
        name = guess_name(key)
        if name is not None:
            yield key, name


def _format_spelling_hint(name: str) -> str:
    """Return the advice for a misspelt key: the annotation `name`, or all known ones."""
    if name:
        return f"did you mean {PREFIX}{name}?"
    return f"after {PREFIX}, pic knows {', '.join(NAMES)}"


def _find_nearest_name(name: str) -> str:
    """Return the DNS annotation that an unknown name reads like, without prefix; else ""."""
    simple_name = simplify_name(name)
    if simple_name in _ADDRESS_SYNONYMS or simple_name.startswith(("target", "ipaddr")):
        return "target-ip"
    if simple_name.startswith(_HOST_SYNONYMS):
        return "hosts"
    known = {simplify_name(known_name): known_name for known_name in NAMES}
    near = get_close_matches(simple_name, known, n=1)
    return known[near[0]] if near else ""


REGISTER = names.DNS_REGISTER
HOSTS = f"{PREFIX}hosts"
TARGET_IP = f"{PREFIX}target-ip"
MANAGED_HOSTS = names.DNS_MANAGED_HOSTS

# The notice about the annotation that reads like one of ours says which.
_MISSPELT_PROBLEM = Problem(
    Reason.UNKNOWN_ANNOTATION, "an unknown annotation hides which records it requests"
)

# The annotations below the prefix, as the documentation shows them.
KEYS = (
    Key("register", "true, false", "true requests DNS records", KEPT),
    Key(
        "hosts",
        "host names, separated by commas",
        "replaces the hosts of the rules",
        "an invalid name is left out, with a notice",
    ),
    Key(
        "target-ip",
        "an IPv4 address, optionally a comma and an IPv6 address",
        "replaces `pic:piholeTargetIp`",
        KEPT,
    ),
    Key(
        "managed-hosts",
        "written by pic",
        "lists the hosts that pic registered",
        "an invalid name is left out",
    ),
)


@dataclass(frozen=True, slots=True)
class DnsRequest:
    """A host that an Ingress requests records for.

    Attributes:
        addresses: None if the annotations cannot be read now.
        problem: Why they cannot be read; None if they can.
        status: The proxy's addresses to choose from; None if an annotation or a setting decides.
    """

    host: str
    addresses: tuple[str, ...] | None
    ingress: Ingress
    problem: Problem | None = None
    status: ProxyAddresses | None = None

    @property
    def owner(self) -> Owner:
        """The Ingress, as the owner of a record."""
        return self.ingress.owner

    @property
    def acceptable(self) -> tuple[str, ...] | None:
        """The addresses that a live record may have to satisfy this request; None if unreadable.

        These are all addresses of the proxy, unless an annotation or a setting names the addresses.
        """
        return self.status.listed if self.status else self.addresses

    def with_preferred_addresses(self, preferred: Collection[str]) -> DnsRequest:
        """Return the request with the `preferred` addresses, as far as its proxy has them.

        Each address is replaced by a preferred one of its family (IPv4 or IPv6) that the proxy's
        `status` lists. A request that names its addresses itself, or is unreadable, stays
        unchanged.
        """
        if self.status is None or self.addresses is None:
            return self
        by_family = {
            Family.of(address): address for address in preferred if address in self.status.listed
        }
        addresses = tuple(by_family.get(Family.of(address), address) for address in self.addresses)
        return replace(self, addresses=addresses)

    def with_trusted_proxy(self, record: Record) -> Record:
        """Return a record that names the request's proxy, if its address is surely the proxy's.

        An address is `trusted` if the source's own namespace cannot have chosen it.
        """
        if self.status and record.ip in self.status.trusted:
            return replace(record, proxy=self.status.proxy, gateways=self.status.gateways)
        return record


def list_requested_hosts(snapshot: Snapshot, settings: Settings) -> frozenset[str]:
    """Return the hosts that Ingresses request records for, including unreadable requests."""
    return frozenset(
        request.host for request in collect_requests(snapshot, settings, NoticeLog()).requests
    )


class AnnotatedRequests(NamedTuple):
    """The addresses that Ingresses request for hosts that pic has annotated.

    Attributes:
        addresses: Each request's addresses, by host; None for a request that cannot be read now.
    """

    addresses: Mapping[str, Sequence[tuple[str, ...] | None]]

    def agree_on(self, record: LiveRecord) -> bool:
        """Say whether every request for a record's host accepts the record's address.

        An unreadable request (None) accepts any address. Without a request, the result is False.
        """
        requests = self.addresses.get(record.host, ())
        return bool(requests) and all(
            accepted is None or record.ip in accepted for accepted in requests
        )


def find_annotated_requests(snapshot: Snapshot, settings: Settings) -> AnnotatedRequests:
    """Return the addresses that sources request for the hosts that pic has marked as registered.

    With `pic:piholeAnnotate`, pic lists those hosts in the annotation `managed-hosts` of each
    Ingress. Without that setting, every requested host counts.
    """
    annotated = parse_managed_hosts(snapshot.ingresses)
    addresses: dict[str, list[tuple[str, ...] | None]] = {}
    for request in collect_requests(snapshot, settings, NoticeLog()).requests:
        if request.host in annotated or not settings.pihole_annotate:
            addresses.setdefault(request.host, []).append(request.acceptable)
    return AnnotatedRequests(addresses)


class DnsRequests(NamedTuple):
    """The DNS records that all sources request of Pi-hole.

    Attributes:
        requests: The requests of the oldest source come first.
        refused: The hosts that a source names, but may not request.
    """

    requests: Sequence[DnsRequest]
    refused: Sequence[RefusedClaim]


def collect_requests(snapshot: Snapshot, settings: Settings, notices: NoticeLog) -> DnsRequests:
    """Return the DNS records that the sources request, whoever gets them in the end."""
    statuses = Statuses(snapshot, settings)
    sources = (ingress for ingress in snapshot.ingresses if ingress.kind in SOURCE_KINDS)
    requests = []
    refused = []
    for ingress in sorted(sources, key=lambda ingress: ingress.age):
        for found in _collect_source_requests(ingress, statuses, settings, notices):
            if isinstance(found, RefusedClaim):
                notices.add(ingress, found.problem)
                refused.append(found)
            else:
                notices.record_decision(ingress.key, DnsName(found.host))
                requests.append(found)
    return DnsRequests(requests, refused)


def _collect_source_requests(
    ingress: Ingress, statuses: Statuses, settings: Settings, notices: NoticeLog
) -> Iterator[DnsRequest | RefusedClaim]:
    """Yield a request or a refusal for each host for which a source wants DNS records.

    A source opts in with the annotation `register`. The addresses come from the annotation
    `target-ip`, or `pic:piholeTargetIp`, or else the status of the source's proxy. If `register` is
    unreadable, or `hosts` or `target-ip` is misspelt, each request has a problem and no addresses.
    """
    register = annotations.parse_switch(ingress.annotations, REGISTER)
    annotation_problem = (
        _report_unreadable_opt_in(ingress, notices)
        if register is Switch.UNREADABLE
        else _MISSPELT_PROBLEM
    )
    # Solvers of cert-manager and canaries only repeat the host of another Ingress.
    if selection.find_reason_to_ignore(ingress):
        return
    misspelt = report_look_alikes(ingress, notices, registered=register is Switch.ON)
    if register not in (Switch.ON, Switch.UNREADABLE):
        return
    notices.add(ingress, *annotations.find_yaml_problems(ingress))
    notices.add(ingress, *list_comments.check_list(HOSTS, ingress.annotations.get(HOSTS) or ""))
    hosts, refused = _parse_hosts(ingress, statuses, settings)
    # Problems with its hosts do not matter while it is unclear which records it requests.
    addresses: tuple[str, ...] | Problem | None = annotation_problem
    if register is Switch.ON and not misspelt:
        addresses = _parse_addresses(ingress, settings, notices)
        yield from refused
    for host in hosts:
        if forbidden := selection.check_host_policy(host, ingress.namespace, settings):
            yield RefusedClaim(ingress, host, forbidden)
        elif isinstance(addresses, Problem):
            yield DnsRequest(host, None, ingress, addresses)
        elif addresses:
            yield DnsRequest(host, addresses, ingress)
        else:
            yield _make_request_from_status(host, ingress, statuses, settings, notices)


def _report_unreadable_opt_in(ingress: Ingress, notices: NoticeLog) -> Problem:
    """Report and return that the annotation `register` is neither true nor false."""
    shown = str(ingress.annotations[REGISTER])[:80]
    message = f"{REGISTER} is {shown!r}, but must be true or false. Until it is corrected, {KEPT}"
    problem = Problem(Reason.INVALID_ANNOTATION, message, annotation=REGISTER)
    notices.add(ingress, problem)
    return problem


def _inherits_hosts(ingress: Ingress) -> bool:
    """Say whether a route has no hostname, and so inherits its listeners' hostnames."""
    return bool(ingress.route) and not ingress.hosts and ingress.annotations.get(HOSTS) is None


def lacks_listeners(ingress: Ingress, statuses: Statuses) -> bool:
    """Say whether a route requests records for the hostnames of listeners that pic cannot find."""
    if not _inherits_hosts(ingress):
        return False
    try:
        statuses.list_inherited_hosts(ingress)
    except NoAddressError:
        return annotations.parse_switch(ingress.annotations, REGISTER) in (
            Switch.ON,
            Switch.UNREADABLE,
        )
    return False


def _list_requested_names(ingress: Ingress, statuses: Statuses) -> Sequence[str]:
    """Return the names for which a source wants DNS records, as they are written.

    Raises:
        NoAddressError: A route has no hostname of its own, and pic cannot find its listeners.
    """
    if (listed := ingress.annotations.get(HOSTS)) is not None:
        return lists.split_items(listed)
    return statuses.list_inherited_hosts(ingress) if _inherits_hosts(ingress) else ingress.hosts


def _parse_hosts(
    ingress: Ingress, statuses: Statuses, settings: Settings
) -> tuple[Collection[str], list[RefusedClaim]]:
    """Return the hosts of a source that may have a DNS record, and why the others may not."""
    try:
        written = _list_requested_names(ingress, statuses)
    except NoAddressError as error:
        message = (
            f"the route has no hostname of its own, and {error}, so {KEPT}. Set spec.hostnames, or"
            f" {HOSTS}"
        )
        return (), [RefusedClaim(ingress, "", Problem(Reason.NO_HOSTS, message))]
    hosts = []
    refused = []
    for name in map(str.strip, written):
        # `_` is nginx's name for any host.
        if name in ("", "_"):
            continue
        try:
            # Unlike a public host, a name in a local network may be a single label, such as `nas`.
            host = normalise_host(name)
            problem = describe_host_problem(host, settings)
        except UnusableHostError as error:
            host = ""
            problem = str(error)
        if "*" in name:
            problem = f"Pi-hole has no wildcard records: list each name in {HOSTS}"
        if problem:
            shown = name[:253]
            message = f"{shown} gets no DNS record: {problem}"
            refused.append(
                RefusedClaim(ingress, shown, Problem(Reason.INVALID_HOST, message, shown))
            )
        else:
            hosts.append(host)
    if not hosts:
        message = (
            "DNS records are requested, but there is no usable host. Set the host of a rule, or"
            f" {HOSTS}"
        )
        refused.append(RefusedClaim(ingress, "", Problem(Reason.NO_HOSTS, message)))
    # The keys are the hosts in their order, without duplicates.
    return dict.fromkeys(hosts), refused


def _parse_addresses(
    ingress: Ingress, settings: Settings, notices: NoticeLog
) -> tuple[str, ...] | Problem | None:
    """Return a source's IPv4 address and perhaps an IPv6 address, or why they are unusable.

    They come from the annotation `target-ip`, or else from `pic:piholeTargetIp`. The result is None
    if neither names an address, so that the proxy's status decides.
    """
    source = TARGET_IP
    text = ingress.annotations.get(TARGET_IP)
    if text is None:
        source = wording.name_setting("piholeTargetIp")
        text = settings.pihole_target_ip
        if text in ("", FROM_STATUS):
            return None
    try:
        addresses = [ipaddress.ip_address(part) for part in lists.split_items(text)]
    except ValueError:
        addresses = []
    why = _describe_forbidden_address(addresses, settings)
    # A zone, as in fe80::1%eth0, has a meaning only on the host that wrote it.
    if [address.version for address in addresses] not in ([4], [4, 6]) or "%" in text:
        why = "must be an IPv4 address, optionally a comma and an IPv6 address"
    if why:
        message = f"{source} is {text[:80]!r}, but {why}"
        problem = Problem(Reason.INVALID_TARGET_IP, message, annotation=TARGET_IP)
        notices.add(ingress, problem)
        return problem
    if len(addresses) > 1 and not settings.pihole_has_ipv6:
        message = (
            f"{format_ip(addresses[1])} gets no record: {wording.name_setting('piholeApi')}"
            " dns-local supports IPv4 addresses only"
        )
        notices.add(ingress, Problem(Reason.IPV6_UNSUPPORTED, message, annotation=TARGET_IP))
        del addresses[1:]
    # The canonical spelling of an IPv6 address, because live records are compared as text.
    return tuple(format_ip(address) for address in addresses)


def check_default_address(request: DnsRequest, settings: Settings) -> Problem | None:
    """Return a remark if a record takes the default address, but only Pangolin serves its host."""
    ingress = request.ingress
    if request.status or not request.addresses or ingress.annotations.get(TARGET_IP) is not None:
        return None
    address = request.addresses[0]
    if ingress.route or address == settings.ingress_status:
        return None  # A Gateway serves the host, or the address is Pangolin's own.
    class_name = selection.get_class_name(ingress)
    if class_name.partition("-")[0] != selection.OWN_CLASS:
        # pic may expose a class such as nginx whose controller still runs.
        has_controller = ingress.addresses and not ingress.has_own_address
        if has_controller or not selection.is_ours(class_name, settings):
            return None
    message = (
        f"the DNS record has the default address {address}, but pic knows no ingress controller"
        f" that serves the class {class_name[:MOST_SHOWN]}. Set {TARGET_IP} to an address that"
        f" serves the host, or remove {REGISTER}"
    )
    return Problem(Reason.ADDRESS_GUESS, message, request.host)


def _describe_forbidden_address(addresses: Iterable[_Address], settings: Settings) -> str:
    """Return why no record may have one of these addresses; empty if all are allowed."""
    for address in addresses:
        if reason := describe_address_problem(address, settings):
            allow = wording.name_setting("piholeAllowAddresses")
            return f"{address} {reason}. If you mean it, add it to {allow}"
    return ""


def _make_request_from_status(
    host: str, ingress: Ingress, statuses: Statuses, settings: Settings, notices: NoticeLog
) -> DnsRequest:
    """Return a request for the proxy's first usable address of each family.

    The addresses come from the status of the Ingress or of the route's Gateways. If there is no
    usable IPv4 address, the problem is logged, and the request has it in place of addresses.
    """
    try:
        status = _with_usable_addresses(statuses.find_addresses(ingress, host), settings)
    except UnreadStatusError as unread:
        status = unread.placeholder
    except NoAddressError as error:
        message = (
            f"{error}, so {KEPT}. To name the address yourself, set {TARGET_IP} or"
            f" {wording.name_setting('piholeTargetIp')}"
        )
        problem = Problem(Reason.INVALID_TARGET_IP, message)
        notices.add(ingress, problem)
        return DnsRequest(host, None, ingress, problem)
    v4 = [address for address in status.listed if Family.of(address) is Family.A]
    v6 = [
        address
        for address in status.listed
        if Family.of(address) is Family.AAAA and settings.pihole_has_ipv6
    ]
    return DnsRequest(host, (v4[0], *v6[:1]), ingress, status=status)


def _with_usable_addresses(status: ProxyAddresses, settings: Settings) -> ProxyAddresses:
    """Return a status with only the addresses that a record may have, in their canonical form.

    Raises:
        NoAddressError: No IPv4 address is among them.
    """
    canonical: dict[str, str] = {}
    why_unusable = f"it has {status.listed[0][:80]!r}"
    for text in status.listed:
        try:
            address = ipaddress.ip_address(text)
        except ValueError:
            continue  # the name of a load balancer
        if problem := describe_address_problem(address, settings):
            why_unusable = f"{format_ip(address)} {problem}"
        elif "%" not in text:  # A zone, as in fe80::1%eth0, means nothing to other machines.
            canonical[text] = format_ip(address)
    if Family.A not in map(Family.of, canonical):
        raise NoAddressError(f"{status.where} has no usable IPv4 address ({why_unusable})")
    trusted = frozenset(canonical[text] for text in canonical.keys() & status.trusted)
    return status._replace(listed=tuple(canonical.values()), trusted=trusted)


def hides_hosts(ingress: Ingress) -> bool:
    """Say whether a source requests records, but has misspelt the annotation `hosts`."""
    if annotations.parse_switch(ingress.annotations, REGISTER) is not Switch.ON:
        return False
    return ingress.kind in SOURCE_KINDS and "hosts" in map(
        guess_annotation_name, ingress.annotations
    )


def describe_host_problem(host: str, settings: Settings) -> str:
    """Return why a host gets no record; empty if it may have one."""
    if is_under(host, "localhost") or host == "localhost.localdomain":
        return "every machine uses this name for itself"
    if host in (
        "pi.hole",
        parse_host(settings.pihole_server_name),
        parse_host(settings.pihole_url),
    ):
        return "it is the name of the Pi-hole itself"
    return ""


def describe_address_problem(address: _Address, settings: Settings) -> str:
    """Return why no record may have an address; empty if a record may have it."""
    allowed = (ipaddress.ip_network(text) for text in settings.pihole_allow_addresses)
    if any(address in network for network in allowed):
        return ""
    plain = unmap_ip(address)
    for applies, kind in (
        (plain.is_unspecified, "is not the address of any machine"),
        (plain.is_loopback, "is a loopback address"),
        (plain.is_multicast, "is a multicast address"),
        (plain.is_link_local, "is a link-local address, which leads nowhere from another network"),
        (plain == ipaddress.IPv4Address("255.255.255.255"), "is the broadcast address"),
    ):
        if applies:
            return kind
    return ""
