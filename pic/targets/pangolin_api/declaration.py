"""Declares planned hosts as resources of pic's own provider for Pangolin."""

from dataclasses import replace

from pic.core.errors import PangolinError
from pic.model import field_paths, names
from pic.model.access_control.policy import LISTS
from pic.model.access_control.secrets import Stamp
from pic.model.knowledge import Basis, Knowledge
from pic.model.plan import Plan
from pic.model.ports import Port
from pic.model.published import Published, format_nice_id_prefix
from pic.model.resource_id import NO_ID
from pic.model.resource_types import OBJECT, PUBLIC_TYPE, READS_SECRETS, WAS_PRIVATE
from pic.model.resources import LiveResource, Resource
from pic.model.snapshot import Snapshot
from pic.planning.sources.credentials import Secrets
from pic.settings.parse import Settings
from pic.settings.stack_file import PROJECT
from pic.targets.base.interface import Declaration, Declarations, Provider
from pic.targets.pangolin_api.client import naming
from pic.targets.pangolin_api.client.errors import make_invalid_error
from pic.targets.pangolin_api.host import PangolinHost, get_new_host_name
lazy from pic.targets.pangolin_api import access, members, sites
lazy from pic.targets.pangolin_api.client.model import Wanted
lazy from pic.targets.pangolin_api.provider import inputs
lazy from pic.targets.pangolin_api.provider.resource import (
    ENDS_BLOCK,
    KEEPS_CREDENTIALS,
    LABELS,
    UNREAD,
)

DELETE_TIMEOUT = "5m"
_NO_DOMAIN = "none"
# The provider has four requests in flight. More registrations only wait there.
AT_ONCE = 32
# Hosts that pause for the caches of the proxy come on top, so that all of them pause together.
MOST_PAUSING = 4000


def build_declarations(plan: Plan, snapshot: Snapshot, settings: Settings) -> Declarations:
    """Return the declarations of all hosts of a plan. The engine imports the live hosts."""
    rows = _Rows(snapshot.published or Published())
    live = {live_host.key: live_host for live_host in snapshot.live if live_host.pangolin_id}
    pausing = sum(
        _needs_pause(resource, live[resource.key])
        for resource in plan.resources
        if resource.key in live
    )
    # While their list is unread, private hosts stay as the state has them.
    is_private_unread = bool(snapshot.private_unread)
    declared = (
        resource
        for resource in plan.resources
        if not (is_private_unread and resource.spec.access.private)
    )
    blocked = {live_host.host for live_host in snapshot.live if live_host.spec.http.block_access}
    return Declarations(
        token=PUBLIC_TYPE,
        version="",  # Pulumi.yaml names the plugin, so no version is needed.
        provider=build_provider(settings),
        delete_timeout=DELETE_TIMEOUT,
        resources=[
            _build_declaration(resource, rows, live.get(resource.key), snapshot.secrets, blocked)
            for resource in declared
        ],
        at_once=AT_ONCE + min(pausing, MOST_PAUSING),
    )


def _needs_pause(resource: Resource, live: LiveResource) -> bool:
    """Say whether an update changes both a host's backends and something else, such as its access.

    The provider may then pause between the two writes, until the caches of the proxy expire.
    """
    if not live.routing.is_read:
        return False
    paths = [field.path for field in live.find_differences(resource)]
    changes_routing = any(field_paths.is_routing(path) for path in paths)
    changes_more = any(not field_paths.is_routing(path) for path in paths)
    return changes_routing and changes_more


def build_provider(settings: Settings) -> Provider:
    """Return the only provider, which is bound to this organisation.

    It reads the key from its environment, so no key enters the state. It finds the cluster with the
    Secrets as the Kubernetes provider does.
    """
    configuration = {
        "url": settings.pangolin_url,
        "org": settings.pangolin_org,
        "ca": settings.pangolin_ca,
    }
    if settings.read_secrets:
        configuration |= {READS_SECRETS: "true", "context": settings.context}
    given = {key: value for key, value in configuration.items() if value}
    return Provider("pangolin", "pangolin", given)


class _Rows:
    """The contents of an organisation, and the niceIds of its resources in both directions."""

    def __init__(self, published: Published) -> None:
        self.published = published
        # Private resources may share a niceId. The oldest has it.
        rows = sorted(published.resources, key=lambda row: -row.id.number)
        self.ids = {(row.nice_id, row.private): row.id for row in rows}
        self.nice_ids = {row.id: row.nice_id for row in rows}


def _lacks_secret(resource: Resource, secrets: Secrets) -> bool:
    """Say whether some credential's Secret is unread, unusable, or not in the planned version."""
    for credential, text in resource.spec.access.credentials.items():
        stamp = Stamp.of(text)
        secret = secrets.get((stamp.namespace, stamp.name))
        if secret is None or not secret.serves(credential, stamp):
            return True
    return False


def _build_declaration(
    resource: Resource, rows: _Rows, live: LiveResource | None, secrets: Secrets, blocked: set[str]
) -> Declaration:
    """Return the inputs of one host for the provider, and whether to import or replace it.

    `blocked` has the hosts that are blocked in Pangolin now. A held host whose paths pic only
    remembers raises a `PangolinError`.
    """
    routing = live.routing if resource.kept and live else Knowledge()
    if routing.basis is Basis.REMEMBERED:
        # Its paths are unknown, so declaring it could open more than is open now.
        raise PangolinError(
            f"host {resource.host} has to stay unchanged, but pic could not read all of its"
            " settings. Run pic again"
        )
    wanted = _build_wanted_resource(resource, rows, live)
    if live and get_new_host_name(live) and (resource.leaves or resource.keeps_rename):
        wanted = _with_dashboard_host(wanted, rows.published, live)
    properties = {**inputs.encode(wanted), OBJECT: "/".join(resource.key)}
    properties |= {LABELS: list(resource.inherited_labels)} if resource.inherited_labels else {}
    if routing.why:
        properties[UNREAD] = routing.why
    elif live and _would_write_unread_list(resource, live):
        properties[UNREAD] = live.read_failure
    if live and _lacks_secret(resource, secrets):
        properties[KEEPS_CREDENTIALS] = True
    if resource.host in blocked and not wanted.block:
        properties[ENDS_BLOCK] = True
    # Pangolin cannot turn the one kind into the other, so the engine replaces the resource.
    # A host that comes from another namespace has no live resource under its key.
    has_other_visibility = (wanted.nice_id, not wanted.private) in rows.ids
    is_replaced = (live.pangolin_id.private != wanted.private) if live else has_other_visibility
    if is_replaced and not wanted.private:
        properties[WAS_PRIVATE] = True
    import_id = str(live.pangolin_id) if live and resource.adopts and not is_replaced else ""
    # The engine hangs if a delete fails that it has put first. A failed create is a plain failure.
    return Declaration(resource.host, properties, import_id, creates_first=is_replaced)


def _would_write_unread_list(resource: Resource, live: LiveResource) -> bool:
    """Say whether a failed request may hide an edit of a list that pic sets.

    The provider's own read might succeed, and it would then undo what the guard has not seen. So it
    only sends a block or a first login.
    """
    has_failed = bool(live.read_failure and live.access.why)
    is_in_place = live.pangolin_id.private == bool(resource.spec.access.private)
    return has_failed and is_in_place and not resource.spec.policy.managed.isdisjoint(LISTS)


def _with_dashboard_host(wanted: Wanted, published: Published, live: LiveResource) -> Wanted:
    """Return `wanted` with the host name that someone has given the resource in the dashboard.

    To move the resource back would publish the old name again.
    """
    row = next(listed for listed in published.resources if listed.id == live.pangolin_id)
    base = next((domain.base for domain in published.domains if domain.id == row.domain_id), "")
    subdomain = row.host.removesuffix(base).rstrip(".") or None
    return replace(
        wanted, host=row.host, domain_id=row.domain_id or _NO_DOMAIN, subdomain=subdomain
    )


def _build_wanted_resource(resource: Resource, rows: _Rows, live: LiveResource | None) -> Wanted:
    """Return the resource that Pangolin should have for a host.

    Raises:
        PangolinError: The base domain or the site does not exist any more.
    """
    http = resource.spec.http
    spec = resource.spec
    published = rows.published
    base = http.domain_name or ""
    host = f"{http.subdomain}.{base}" if http.subdomain else base
    # The name of an untracked host has its object after the host.
    port = Port.parse(resource.host.partition("/")[0])
    host = port.name if port else host
    pangolin_id = live.pangolin_id if live else NO_ID
    placed = sites.spread_over_sites(published, resource, pangolin_id)
    detail = published.get_detail(pangolin_id)
    if resource.kept and live and not live.routing.is_read:
        placed = []  # the provider leaves them
    domain = "" if port else _find_domain_id(resource, published, is_live=live is not None)
    if not (domain or port) or placed is None:
        missing = "site" if domain or port else "base domain"
        raise make_invalid_error(
            f"host {host}: its {missing} is no longer in the organisation. Run pic again"
        )
    parts = members.with_provider_id(spec.access, published, detail)
    if parts.roles and isinstance(live, PangolinHost) and live.has_unproven_roles:
        # Neither the names nor the stored ids are known to mean the roles that the host has.
        parts = replace(parts, roles=None)
    return Wanted(
        host=host,
        nice_id=_choose_nice_id(resource, host, rows, live),
        domain_id=domain,
        subdomain=None if port else http.subdomain,
        targets=tuple(
            replace(backend, site=site, method=backend.method or "http") for site, backend in placed
        ),
        sso=bool(http.sso),
        block=bool(http.block_access),
        enabled=spec.enabled is not False,
        **access.build_wanted_fields(parts, published.members, detail),
    )


def _find_domain_id(resource: Resource, published: Published, *, is_live: bool) -> str:
    """Return the id of a host's base domain; empty if a new host's base domain does not exist."""
    http = resource.spec.http
    if http.domain_id:
        return http.domain_id
    domain = published.find_verified_domain(http.domain_name or "")
    if domain and domain.id:
        return domain.id
    # Only a move needs the id, so a host that has lost its base domain can still be closed.
    return _NO_DOMAIN if is_live else ""


def format_marker_prefix(label: str, stack_id: str) -> str:
    """Return the prefix of the niceIds of a stack.

    Args:
        label: The value of its stack label.
        stack_id: Its `pic:stackId`.
    """
    return format_nice_id_prefix(label.removeprefix(f"{PROJECT}."), stack_id)


def _choose_nice_id(resource: Resource, host: str, rows: _Rows, live: LiveResource | None) -> str:
    """Return the niceId to declare: one made of the stack's name, its id and a hash of the host."""
    stack = resource.labels.get(names.STACK_LABEL, "").removeprefix(f"{PROJECT}.")
    nice = naming.format_nice_id(stack, resource.labels.get(names.STACK_ID_LABEL, ""), host)
    own = live.pangolin_id if live else NO_ID
    # A second resource of the host, which only waits for its deletion, keeps its own.
    # A public and a private one may have the same.
    is_duplicate = own and rows.ids.get((nice, own.private), own) != own
    return rows.nice_ids.get(own, nice) if is_duplicate else nice
