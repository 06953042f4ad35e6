"""Says which policies of a route and of its Gateway are in force for one rule. No I/O."""

from collections.abc import Iterator

from pic.model.ingress import Ingress
from pic.model.proxies import Filter
from pic.planning.hosts.gateway.attachment import AttachedListener
from pic.settings.kinds import REPLACING_POLICIES


def list_policy_filters(
    route: Ingress, rule_name: str, listener: AttachedListener
) -> Iterator[tuple[Filter, bool]]:
    """Yield the filters in front of a rule, each with whether a more specific policy replaces it.

    A rule is more specific than its route, and that more than a listener and then the Gateway.
    """
    holders = [(route, rule_name), (listener.parent, listener.spec.name)]
    if listener.parent.key != listener.gateway.source.key:
        holders.append((listener.gateway.source, listener.spec.name))
    replaced_kinds = set[str]()
    for holder, part in holders:
        for section in dict.fromkeys((part, "")):
            attached = [found for found in holder.filters if found.section == section]
            yield from ((found, _get_policy_kind(found) in replaced_kinds) for found in attached)
            replacing = {_get_policy_kind(found) for found in attached if not found.merges}
            replaced_kinds |= replacing.intersection(REPLACING_POLICIES)


def _get_policy_kind(found: Filter) -> str:
    return found.name.partition(" ")[0]
