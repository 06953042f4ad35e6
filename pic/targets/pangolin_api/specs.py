"""Describes one resource of Pangolin as a `Spec` and a policy, like a planned host. No I/O.

Three inputs are combined: the resource's `row` in Pangolin's list, its `detail` if pic has read the
resource on its own, and the register's `entry`, which supplies the rest.
"""

from dataclasses import replace
from typing import Any

from pic.model import names
from pic.model.access_control.access import NO_ACCESS, Access
from pic.model.access_control.policy import LISTS, AccessPolicy, Part
from pic.model.published import Detail, Members, PublicResource, Published
from pic.model.register import HostEntry
from pic.model.spec import HttpConfig, Spec
from pic.targets.pangolin_api import members, sites
from pic.targets.pangolin_api.client import naming, policies

_HTTP = "http"
_NO_WHITELIST = Access(emails=())
_NO_LOGIN = HttpConfig(sso=False, block_access=False)


def build_live_spec(
    published: Published, row: PublicResource, entry: HostEntry, *, is_made: bool
) -> Spec:
    """Return the spec of a resource as it is now.

    Args:
        published: The lists and readings of the organisation.
        row: The resource.
        entry: The register's entry for its host.
        is_made: Whether its login is meant. Pangolin creates each resource with one.
    """
    detail = published.get_detail(row.id)
    tunnel, backends = sites.merge_across_sites(
        published, sites.list_enabled_backends((detail or row).targets)
    )
    enabled = (detail or row).enabled
    if port := row.port:
        return Spec(
            enabled=enabled,
            name=row.name,
            protocol=port.protocol,
            tunnel=tunnel,
            http=_NO_LOGIN,
            targets=backends,
        )
    read = _get_read_policy(published, row)
    access = (
        _merge_read_access(published, detail, entry)
        if detail
        else _build_remembered_access(row, entry, read)
    )
    http = _build_http_config(published, row, entry, is_made=is_made)
    if naming.marks_temporary_block(row.name):
        # A killed run left its own block. The guard must not take that for one that was asked for.
        enabled = False
        http = replace(http, block_access=entry.block_access)
    return Spec(
        enabled=enabled,
        name=row.name,
        protocol=_HTTP,
        tunnel=tunnel,
        http=http,
        targets=backends,
        access=_correct_access_by_row(access, row),
    )


def build_live_policy(
    published: Published, row: PublicResource, entry: HostEntry, has: Spec
) -> AccessPolicy:
    """Return the access policy of a resource. The unread parts are as pic remembers them.

    Args:
        published: The lists and readings of the organisation.
        row: The resource.
        entry: The register's entry for its host.
        has: The result of `build_live_spec` for it.
    """
    read = _get_read_policy(published, row)
    found = read or policies.build_listed_policy(row)
    own = has.policy
    remembered = entry.policy
    # Pangolin shows that there is a credential, and only pic knows from which Secret it was set.
    values: dict[str, Any] = {
        credential: stamp
        for credential, stamp in own.credentials.items()
        if credential in found.credentials
    }
    for part in LISTS:
        if part is Part.EMAILS and row.whitelist is False:
            continue  # The whitelist is off, and an empty one would count as a login.
        if not found.is_read(part) and not getattr(found, part):
            source = own if part in own.managed else remembered
            values[part.value] = getattr(source, part) or ()
    if Part.RULES in found.remembered and remembered.get_unread_reason(Part.RULES):
        found = found.with_unknown_parts({Part.RULES: remembered.get_unread_reason(Part.RULES)})
    if published.members:
        # Without the lists of the organisation, its roles and users are only ids.
        for name in published.members.unread.keys() & own.managed:
            values[name] = getattr(own, name)
    shared = found.shared if read else remembered.shared
    return replace(found, **values, shared=shared, managed=entry.declared.managed)


def describe_unknown_login(row: PublicResource) -> str:
    """Return a message if Pangolin's list does not say whether a host has a login; else ""."""
    is_silent = None in (row.sso, row.whitelist) and not row.port
    return "the list of Pangolin does not say whether it has a login" if is_silent else ""


def _get_read_policy(published: Published, row: PublicResource) -> AccessPolicy | None:
    reading = published.readings.get(row.id)
    return reading.policy if reading else None


def _merge_read_access(published: Published, detail: Detail, entry: HostEntry) -> Access:
    """Return the access that was read, with the register's values where Pangolin shows none."""
    access = members.with_provider_name(detail.access, published)
    unread = (published.members or Members()).unread
    if detail.policy:
        return access
    if detail.hides_users and access.users is not None:
        users = {*access.users, *(entry.access.users or ())}
        access = replace(access, users=tuple(sorted(users)))
    # Without the lists of the organisation, its roles and users are only ids.
    unnamed: dict[str, Any] = dict.fromkeys(unread)
    return replace(access, **unnamed).with_defaults(replace(entry.access, checked=None))


def _build_remembered_access(
    row: PublicResource, entry: HostEntry, read: AccessPolicy | None
) -> Access:
    """Return the access of a resource whose settings were not read, from the register's entry.

    Lists that were read replace the remembered ones, and a whitelist that Pangolin's list shows as
    off is empty.
    """
    access = entry.managed_access
    if read:
        managed = (part for part in LISTS if getattr(access, part) is not None)
        lists: dict[str, Any] = {
            part: getattr(read, part) or () for part in managed if read.is_read(part)
        }
        access = replace(access, **lists) if lists else access
    if row.whitelist is not False:
        return access
    return _NO_WHITELIST if access is NO_ACCESS else replace(access, emails=())


def _correct_access_by_row(access: Access, row: PublicResource) -> Access:
    """Return the access, corrected by the credentials and the visibility in Pangolin's list."""
    if access is _NO_WHITELIST and not row.private:
        return access
    parts: dict[str, Any] = {
        credential: "" for credential in access.credentials if credential not in row.credentials
    }
    if row.private or access.private:
        parts["private"] = row.private
    return replace(access, **parts) if parts else access


def _build_http_config(
    published: Published, row: PublicResource, entry: HostEntry, *, is_made: bool
) -> HttpConfig:
    """Return the base domain, subdomain, login and block. `is_made` is as in `build_live_spec`."""
    detail = published.get_detail(row.id)
    domains = {domain.id: domain.base for domain in published.domains}
    base = domains.get(detail.domain_id, "") if detail else ""
    base = base or names.find_longest_domain(row.host, tuple(domains.values())) or row.host
    return HttpConfig(
        base,
        names.strip_domain(row.host, base),
        sso=_has_sso(row, detail, entry) if is_made else entry.sso,
        block_access=_is_blocked(row, _get_read_policy(published, row), entry),
        domain_id=detail.domain_id if detail else None,
    )


def _has_sso(row: PublicResource, detail: Detail | None, entry: HostEntry) -> bool:
    """Say whether a resource has `sso`: by the list, else by its details, else by the register."""
    if row.sso is not None:
        return row.sso  # the list has the login that the proxy uses
    if detail and detail.sso is not None:
        return detail.sso
    if entry.spec_hash:  # only a host that pic has deployed to Pangolin itself has one
        return entry.sso
    # The register does not know this host either. In doubt, it has a login to lose.
    return True


def _is_blocked(row: PublicResource, read: AccessPolicy | None, entry: HostEntry) -> bool:
    """Say whether a resource is blocked: as read, else by the list, else by the register."""
    if read and read.is_read(Part.BLOCKED):
        return read.blocked
    if row.blocked is not None:
        return row.blocked
    return entry.block_access or entry.is_blocked_by_guard
