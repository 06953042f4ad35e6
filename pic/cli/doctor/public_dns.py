"""Checks that the public hosts resolve to Pangolin.

The resolver of this machine may answer differently from that of a visitor, and a run does not
depend on it. So this check never fails.
"""

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from urllib.parse import urlsplit

from pic.cluster.proxies import parse_ip
from pic.core.ip_addresses import format_ip
from pic.core.resolver import Resolver
from pic.core.text import format_count
from pic.model.names import is_under
from pic.model.plan import Plan
from pic.model.resources import Family
from pic.report.findings import Finding, make_pass, make_skip, make_warning
from pic.report.layout import groups
from pic.settings.parse import Settings

NAME = "public DNS"
MOST_HOSTS = 20
SECONDS = 5.0
SETTING = "pic:ingressStatus"
# RFC 2606 reserves these for documentation, so nobody can point them at a Pangolin.
_EXAMPLES = ("example", "example.com", "example.net", "example.org")
_INTERNAL = ("localhost", "svc", "cluster.local")


def examine(plan: Plan, settings: Settings, resolve: Resolver) -> Iterator[Finding]:
    """Yield the findings; none without a public host, or if no setting says where Pangolin is."""
    public = (
        resource.host
        for resource in plan.resources
        if not resource.port and not resource.spec.access.private
    )
    hosts = [
        host for host in public if not host.startswith("*") and not _is_within(host, _EXAMPLES)
    ]
    pangolin = settings.ingress_status or urlsplit(settings.pangolin_url).hostname or ""
    if not hosts or not pangolin:
        return
    if _is_internal(pangolin):
        message = f"{pangolin} is not where visitors reach Pangolin. Set {SETTING} to that address"
        yield make_skip(NAME, message)
        return
    asked = _choose_sample_hosts(hosts)
    address = parse_ip(pangolin)
    addresses_by_host = resolve({*asked, *([] if address else [pangolin])}, SECONDS)
    expected = frozenset([format_ip(address)]) if address else addresses_by_host.get(pangolin)
    if expected is None:
        yield make_skip(NAME, f"the resolver did not answer for {pangolin}, the name of Pangolin")
    elif not expected:
        advice = f"create its DNS record, or set {SETTING} to the public address of Pangolin"
        yield make_warning(NAME, f"{pangolin}, the name of Pangolin, has no address", advice)
    else:
        shown = pangolin if address else _format_with_addresses(pangolin, expected)
        rest = f". pic looked up {len(asked)} of {len(hosts)} hosts" if hosts[MOST_HOSTS:] else ""
        found = {host: addresses_by_host.get(host) for host in asked}
        yield from _check_addresses(found, expected, plan, f"Pangolin at {shown}{rest}")


def _choose_sample_hosts(hosts: Sequence[str]) -> list[str]:
    """Return some hosts of each parent domain, since one wildcard record usually serves it."""
    seen = Counter[str]()
    turns = dict[str, int]()
    for host in hosts:
        parent = host.partition(".")[2]
        turns[host] = seen[parent]
        seen[parent] += 1
    return sorted(sorted(turns, key=turns.__getitem__)[:MOST_HOSTS])


def _check_addresses(
    addresses_by_host: Mapping[str, frozenset[str] | None],
    expected: frozenset[str],
    plan: Plan,
    where: str,
) -> Iterator[Finding]:
    records = {(record.host, record.ip) for record in plan.records}
    right = 0
    wrong = []
    local = []
    without_response = []
    for host, found in addresses_by_host.items():
        if found is None:
            without_response.append(host)
        elif _have_common_addresses(found, expected):
            right += 1
        elif any((host, ip) in records for ip in found):
            local.append(host)
        else:
            wrong.append(_format_with_addresses(host, found))
    if wrong:
        verb = "does" if len(wrong) == 1 else "do"
        yield make_warning(
            NAME,
            f"{groups.format_first_names(wrong)} {verb} not resolve to {where}",
            "point a wildcard record, or a record for each host, at Pangolin. If visitors reach"
            f" Pangolin at another address, set {SETTING} to it. If your network has its own"
            " answers for these names, check them from outside",
        )
    elif right:
        count = format_count(right, "host resolves", "hosts resolve")
        yield make_pass(NAME, f"{count} to {where}")
    reasons = {
        "pic's record in Pi-hole hides the public record of": local,
        "the resolver did not answer for": without_response,
    }
    yield from (
        make_skip(NAME, f"{why} {groups.format_first_names(hosts)}")
        for why, hosts in reasons.items()
        if hosts
    )


def _have_common_addresses(found: frozenset[str], expected: frozenset[str]) -> bool:
    """Say whether two sets have an address in common, in each version of IP that both have."""
    families = set(map(Family.of, found)) & set(map(Family.of, expected))
    return bool(families) and families == set(map(Family.of, found & expected))


def _format_with_addresses(name: str, addresses: frozenset[str]) -> str:
    return f"{name} ({', '.join(sorted(addresses)) or 'no address'})"


def _is_internal(name: str) -> bool:
    """Say whether a name or an address means something only on this machine or in a cluster."""
    if address := parse_ip(name):
        return address.is_loopback
    return "." not in name or _is_within(name, _INTERNAL)


def _is_within(name: str, domains: Sequence[str]) -> bool:
    return any(is_under(name, domain) for domain in domains)
