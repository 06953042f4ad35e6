"""Finds out which optional requests to Pangolin a run needs. No I/O.

A feature such as `sso-roles` costs a request, and a permission of the API key. So pic asks only if
an Ingress, an HTTPRoute, a Gateway or a register uses the feature.
"""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace

from pic.core.json_values import Raw, as_str
from pic.model.access_control.access import CREDENTIALS, NAMES
from pic.model.access_control.rule_kinds import NEWER_KINDS
from pic.model.pass_through import SSO_PROVIDER
from pic.model.plan import Plan
from pic.model.published import Published
from pic.model.snapshot import Snapshot
from pic.planning.ownership.memory import Memory, matches_settings
from pic.planning.sources import access_values
from pic.planning.sources.annotations import LONGEST_LIST, PREFIX, TRUE
from pic.settings.kinds import CONFIG_MAP, GATEWAY, HTTP_ROUTE, INGRESS, select_optional_kinds
from pic.settings.parse import Settings
from pic.snapshot import failures, register
from pic.snapshot.assemble import RawSnapshot
from pic.snapshot.loose import get_map, get_str

_RULES = f"{PREFIX}rules"
_VISIBILITY = f"{PREFIX}visibility"
# The annotations that set these parts of `Access`.
_ANNOTATIONS = {
    "roles": "sso-roles",
    "users": "sso-users",
    "emails": "whitelist-emails",
    "rules": "rules",
    "password": "password-secret-ref",
    "pincode": "pincode-secret-ref",
    "basic_auth": "basic-auth-secret-ref",
}


@dataclass(frozen=True, slots=True)
class Needs:
    """The lists and capabilities that a run has to know beyond the public resources.

    Attributes:
        members: The roles and users, since some are named.
        private: The private resources.
        response_headers: Whether Pangolin can set them.
        names: The private resources if the key may list them, since one may have the name of a new
            host, or let visitors past a block or a named login.
        credentials: The names in `access.CREDENTIALS` that are in use.
        providers: The identity providers, since one is named.
        rule_kinds: Which kinds of rule Pangolin has, since a rule depends on its version.
        labels: Whether the key may attach labels, since a new resource inherits some.
    """

    members: bool = False
    private: bool = False
    response_headers: bool = False
    credentials: frozenset[str] = frozenset()
    names: bool = False
    providers: bool = False
    rule_kinds: bool = False
    labels: bool = False


NOTHING = Needs()


def select_relevant_objects(raw: RawSnapshot, settings: Settings) -> RawSnapshot:
    """Return the snapshot with only the objects that can ask this stack for a feature.

    pic reads some kinds, or some namespaces, only to judge what a proxy serves. In a stack of
    Ingresses, an HTTPRoute with `sso-roles` must not make pic list the roles.
    """
    objects = dict(raw.objects)
    for kind in select_optional_kinds(settings):
        needed = kind.list_needed_namespaces(settings)
        bodies = objects.get(kind.name, ()) if needed else ()
        objects[kind.name] = [
            body for body in bodies if get_str(body, "metadata", "namespace") in needed
        ]
    return replace(raw, objects=objects)


def find_needs(raw: RawSnapshot) -> Needs:
    """Return the lists to ask Pangolin for, judging by a cluster's sources and registers."""
    annotations = _list_source_annotations(raw)
    remembered, is_damaged = _list_remembered_parts(raw)
    annotated = _list_annotated_parts(annotations)
    names_visitors = bool(annotated - {"rules"})
    used = remembered | annotated
    may_be_private = any(
        _may_be_private(as_str(source_annotations[_VISIBILITY]))
        for source_annotations in annotations
        if _VISIBILITY in source_annotations
    )
    # Many sources have the same rules, and each text is parsed only once.
    rule_lists = {
        as_str(source_annotations[_RULES])
        for source_annotations in annotations
        if _RULES in source_annotations
    }
    return Needs(
        members="roles" in used or "users" in used or is_damaged,
        private="private" in used or may_be_private,
        response_headers=any(
            route_filter.get("responseHeaderModifier") for route_filter in _list_route_filters(raw)
        ),
        credentials=used.intersection(CREDENTIALS),
        # A damaged entry may be that of a private host. Unlike `private`, `names` makes no new host
        # wait if the key may not list the private resources.
        names=is_damaged or names_visitors or any(map(_asks_for_block, annotations)),
        providers=any(
            f"{PREFIX}sso-provider" in source_annotations for source_annotations in annotations
        ),
        rule_kinds=any(map(_has_newer_kind, rule_lists)),
    )


def list_used_parts(raw: RawSnapshot) -> frozenset[str]:
    """Return the fields of `Access` that a register has, and the sources' lists and credentials."""
    remembered, _ = _list_remembered_parts(raw)
    return remembered | _list_annotated_parts(_list_source_annotations(raw))


def _list_remembered_parts(raw: RawSnapshot) -> tuple[frozenset[str], bool]:
    """Return the fields of `Access` that pic remembers, and whether a register entry is damaged."""
    config_maps = raw.objects.get(CONFIG_MAP, ())
    parts, is_damaged = register.scan_access_parts(config_maps)
    # If a run ended before it removed the roles of a host, only its record of writes names them.
    for writes in failures.read_writes(config_maps).values():
        for to_clear in writes.unconfirmed.values():
            parts |= {name for name in NAMES if getattr(to_clear, name) is not None}
    return parts, is_damaged


def _list_annotated_parts(annotations: Sequence[Raw]) -> frozenset[str]:
    """Return the lists and credentials whose annotation some source has, with any value."""
    keys = {key for of_source in annotations for key in of_source}
    return frozenset(field for field, name in _ANNOTATIONS.items() if PREFIX + name in keys)


def _asks_for_block(source_annotations: Raw) -> bool:
    value = source_annotations.get(f"{PREFIX}block-access")
    return isinstance(value, str) and value.strip().lower() in TRUE


def _may_be_private(visibility: str) -> bool:
    """Say whether an annotation `visibility` asks for a private host, or cannot be parsed."""
    try:
        return access_values.is_private(visibility.strip())
    except access_values.UnusableError:
        return True


def _has_newer_kind(rule_list: str) -> bool:
    """Say whether an annotation `rules` has a rule that older Pangolins lack or misread.

    `deny method POST` has such a kind, and `deny path /method` has none. Planning takes no rule
    from a list that it cannot parse, so such a list has none either.
    """
    if len(rule_list) > LONGEST_LIST:
        return False
    try:
        rules = access_values.parse_rules(rule_list.strip())
    except access_values.UnusableError:
        return False
    return any(rule.kind in NEWER_KINDS or rule.depends_on_version for rule in rules)


def _list_source_annotations(raw: RawSnapshot) -> list[Raw]:
    """Return the annotations of each Ingress, HTTPRoute and Gateway."""
    bodies = (body for kind in (INGRESS, HTTP_ROUTE, GATEWAY) for body in raw.objects.get(kind, ()))
    return [get_map(body, "metadata", "annotations") for body in bodies]


def _list_route_filters(raw: RawSnapshot) -> Iterator[Raw]:
    """Yield the filters of the rules and of the backends of all HTTPRoutes."""
    for body in raw.objects.get(HTTP_ROUTE, ()):
        for rule in _list_maps(get_map(body, "spec"), "rules"):
            for holder in (rule, *_list_maps(rule, "backendRefs")):
                yield from _list_maps(holder, "filters")


def _list_maps(holder: Raw, name: str) -> Iterator[Raw]:
    """Return the items of the list `holder[name]`. An item that is no map counts as empty."""
    value = holder.get(name)
    return map(get_map, value if isinstance(value, list) else ())


def find_unmet_needs(snapshot: Snapshot, published: Published, plan: Plan, memory: Memory) -> Needs:
    """Return the lists that the plan or pic's memory needs, and that the run has not read yet.

    `find_needs` sees only the cluster, before any plan. The memory also has the hosts that only
    Pulumi's state knows, and only the plan shows which hosts are new.
    """
    remembered = [entry.access for entry in memory.register.hosts.values() if not entry.gone]
    private = not published.private_asked and any(access.private for access in remembered)
    headers = published.response_headers is None and any(
        access.response_headers for access in remembered
    )
    has_leavers = any(entry.has_old_leavers for entry in memory.register.hosts.values())
    members = published.members is None and (
        private or has_leavers or _names_members(snapshot, plan)
    )
    private_names = False
    if not published.private_asked and not published.private_refused:
        private_names = _may_meet_private_resource(snapshot, plan, memory)
    # A host that only loses its provider counts too, so that the plan can name the old one.
    providers = published.providers is None and any(
        SSO_PROVIDER in resource.spec.access.pass_through for resource in plan.resources
    )
    return Needs(
        members=members,
        private=private,
        response_headers=headers,
        names=private_names,
        providers=providers,
        labels=published.attaches_labels is None
        and any(resource.inherited_labels for resource in plan.resources),
    )


def _names_members(snapshot: Snapshot, plan: Plan) -> bool:
    """Say whether a planned host, or a host in Pulumi's state, names any role or user."""
    accesses = [resource.spec.access for resource in plan.resources]
    if snapshot.state:
        # While a change waits for approval, a host may keep members that only the state remembers.
        accesses += [entry.access for entry in snapshot.state.hosts]
    return any(access.roles or access.users for access in accesses)


def _may_meet_private_resource(snapshot: Snapshot, plan: Plan, memory: Memory) -> bool:
    """Say whether pic should list the private resources, although no known host is private.

    If the register is damaged, absent or for another organisation, this stack may have private
    resources that it does not remember. And a new host may have the name of anyone's private
    resource.
    """
    if memory.stored.unreadable or not matches_settings(
        memory.stored.known, memory.limits.settings
    ):
        return True
    existing = {live.host for live in snapshot.live if live.pangolin_id}
    if any(resource.host not in existing and not resource.port for resource in plan.resources):
        return True
    # A new host that waits must show its conflict now, and not only once its hold is approved.
    # `asked` has the hosts with a held change. The name of a port, such as tcp:53, has a colon.
    return any(host not in existing and ":" not in host for host in plan.asked)
