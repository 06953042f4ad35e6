"""Decides which renames in Pangolin's dashboard pic follows. No I/O.

A resource of this stack becomes the host whose name it has now, if its owner asks for that name and
may have it, and no longer asks for the old one. pic undoes any other rename.

The run then takes the resource over like any other: it imports it under the new name, and writes
the marker of that name. Until that write, each run decides anew, so a killed run loses nothing.
"""

from collections import Counter, defaultdict
from collections.abc import Collection, Iterable

from pic.model.ingress import parse_service_addresses
from pic.model.resources import LiveResource
from pic.model.snapshot import Snapshot
from pic.planning.hosts import claiming
from pic.planning.hosts.claims import Claim
from pic.planning.notice_log import NoticeLog
from pic.planning.ownership.inventory import Inventory
from pic.planning.ownership.memory import Memory
from pic.planning.ownership.plan_request import PlanRequest
from pic.targets.pangolin_api.host import get_new_host_name
from pic.targets.pangolin_api.rules import ApiRules


def find_renames(snapshot: Snapshot, memory: Memory) -> dict[str, str]:
    """Return the new name of each host whose rename pic follows, by its old name.

    In `snapshot` and `memory`, each renamed resource still is its old host.
    """
    request = PlanRequest(snapshot, memory.limits.settings, memory.ownership.stack, memory)
    inventory = Inventory(snapshot.live, memory)
    claims = claiming.collect_claims(request, ApiRules(snapshot, {}), inventory, NoticeLog())
    allowed_claims: dict[str, list[Claim]] = defaultdict(list)
    for claim in (*claims.of_hosts, *claims.of_ports):
        allowed_claims[claim.host].append(claim)
    refused = {(refusal.ingress.namespace, refusal.host) for refusal in claims.refused}
    resource_counts = Counter(
        name for live in snapshot.live for name in (live.host, get_new_host_name(live))
    )

    new_names = {}
    for live in filter(get_new_host_name, inventory.ours):
        old_name, new_name = live.host, get_new_host_name(live)
        if resource_counts[new_name] > 1 or len(inventory.get_own_objects(old_name)) > 1:
            continue  # pic never merges two resources.
        owners = _find_owners(live, memory)
        if any(claim.is_from(owners) for claim in allowed_claims[old_name]):
            continue
        if any((owner, old_name) in refused for owner in owners):
            continue
        new_claims = [claim for claim in allowed_claims[new_name] if claim.is_from(owners)]
        if (
            new_claims
            and _keeps_visibility(live, new_claims)
            and _is_name_free(new_name, owners, memory)
        ):
            new_names[old_name] = new_name
    return new_names


def _find_owners(live: LiveResource, memory: Memory) -> Collection[str]:
    """Return the namespaces that own a host. After the loss of its entry, its backends tell."""
    entry = memory.register.hosts.get(live.host)
    if entry and entry.owners:
        return entry.owners
    backends = parse_service_addresses(backend.ip for backend in live.spec.targets)
    return {backend.namespace for backend in backends}


def _keeps_visibility(live: LiveResource, claims: Iterable[Claim]) -> bool:
    """Say whether a resource can serve the claims. Turning private or public needs a new one."""
    return live.pangolin_id.private == any(claim.options.access.private for claim in claims)


def _is_name_free(host: str, owners: Collection[str], memory: Memory) -> bool:
    """Say whether no other stack or namespace has a name, or a reservation that counts."""
    entry = memory.find_entry(host)
    if entry is None:
        return True
    if memory.find_inherited_entry(host) and not entry.gone:
        return False
    if not set(owners).isdisjoint(entry.owners or (entry.namespace,)):
        return True
    # As for a move, a host policy decides in place of the reservation.
    return bool(entry.gone) and memory.limits.settings.host_policy is not None and not entry.port
