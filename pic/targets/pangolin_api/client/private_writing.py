"""Creates, updates and deletes private resources, and reads them back.

A request that fails may have changed the backend and not the members, so members are removed
first. A resource is ours if it has the wanted niceId.
"""

import contextlib
import re
import time
from collections.abc import Callable, Iterator

from pic.core import wording
from pic.core.errors import FailureClass, PangolinError
from pic.core.json_values import MalformedError, Raw, as_int, as_str
from pic.model.resource_id import ResourceId
from pic.targets.pangolin_api.client import naming, parse, private, responses
from pic.targets.pangolin_api.client.errors import (
    ConflictError,
    GoneError,
    NotOfferedError,
    RejectedError,
    UnfinishedError,
    make_invalid_error,
)
from pic.targets.pangolin_api.client.model import BLOCK, ENABLED, Live, Wanted
from pic.targets.pangolin_api.client.reading import Reader
from pic.targets.pangolin_api.client.updating import ATTEMPTS, compute_backoff

# A create cannot switch a resource off, so one that has to be off leads nowhere until it is.
_NOWHERE = "closed.invalid"
_MISSING_MEMBERS = re.compile(r'at "(role|user|client)Ids"')


def create_resource(
    reader: Reader, wanted: Wanted, sleep: Callable[[float], None] = time.sleep
) -> ResourceId:
    """Publish a host to clients, or take over the resource of a killed run; return its id.

    Raises:
        ConflictError: A private resource that is not ours has the host.
        UnfinishedError: The host has a resource of ours, which is not yet as wanted.
        PangolinError: The host is not published.
    """
    # Unlike an update, a new resource cannot do without a backend.
    body = _without_nulls({**_build_update_body(wanted, {}), **_build_backend_fields(wanted)})
    # Pangolin accepts a host and a niceId twice.
    rows = [row for row in private.fetch_resources(reader) if row.host == wanted.host]
    if others := sorted(row.nice_id for row in rows if row.nice_id != wanted.nice_id):
        raise ConflictError(
            f"another private resource in Pangolin already uses {wanted.host}:"
            f" {', '.join(others)}. pic leaves that resource unchanged. Run"
            f" {wording.format_command('diff')} to see what to do",
            kind=FailureClass.INVALID,
        )
    oldest = min(rows, key=lambda row: row.id.number, default=None)
    resource_id = _create_with_retries(reader, body, sleep) if oldest is None else oldest.id
    try:
        update_resource(reader, _fetch_existing_resource(reader, resource_id, wanted), wanted)
    except UnfinishedError:
        raise
    except PangolinError as error:
        raise UnfinishedError(resource_id, error) from error
    for row in rows:
        if row.id != resource_id:
            delete_resource(reader, row.id)
    return resource_id


def _create_with_retries(reader: Reader, body: Raw, sleep: Callable[[float], None]) -> ResourceId:
    """Create a private resource, and try again while Pangolin is busy rebuilding its clients."""
    for attempt in range(1, ATTEMPTS):
        try:
            return _send_create(reader, body)
        except PangolinError as error:
            # Pangolin answers 429 before it writes. After another failure, the resource may exist.
            if error.kind is not FailureClass.RATE_LIMITED:
                raise
            sleep(compute_backoff(reader.connection.timeouts, error, attempt))
    return _send_create(reader, body)


def _send_create(reader: Reader, body: Raw) -> ResourceId:
    """Send the request that creates a private resource, and return its id."""
    path = f"{reader.org_path}/site-resource"
    # With TLS, it would answer no one until Pangolin has a certificate. The tunnel encrypts.
    new = {"roleIds": [], "userIds": [], "clientIds": [], "ssl": False, **body}
    is_enabled = new.pop(ENABLED)
    if not is_enabled:
        new["destination"] = _NOWHERE
    try:
        row = reader.send_request("PUT", path, private.CREATE, new)
        return ResourceId.of_private(parse.require_number(row, "siteResourceId"))
    except MalformedError as error:
        raise responses.make_malformed_error(f"PUT {path}", str(error)) from error
    except NotOfferedError as error:
        if "not included" not in error.quote:
            raise
        raise NotOfferedError(
            f"{error}. Without a licence, a private host needs Pangolin 1.22 or newer",
            kind=error.kind,
        ) from error
    except RejectedError as error:
        # A Pangolin that is older than the mode refuses it as a wrong value.
        if 'at "mode"' not in error.quote:
            raise
        raise NotOfferedError(
            "this Pangolin is too old for private hosts. Update it to 1.22 or newer",
            kind=error.kind,
        ) from error


def update_resource(reader: Reader, live: Live, wanted: Wanted) -> None:
    """Make a private resource the wanted one; send nothing if nothing differs.

    Raises:
        GoneError: Pangolin does not have it.
        UnfinishedError: It is not as wanted, but perhaps changed.
    """
    if not any(_describe_differences(live, wanted)):
        return
    try:
        for body in (*_build_member_removal(live, wanted), _build_update_body(wanted, live.fields)):
            reader.send_request("POST", private.format_path(live.id), private.UPDATE, body)
        gaps = ", ".join(
            _describe_differences(_fetch_existing_resource(reader, live.id, wanted), wanted)
        )
    except PangolinError as error:
        problem = _clarify_update_error(error)
    else:
        if not gaps:
            return
        problem = make_invalid_error(
            f"Pangolin has accepted the private resource of {wanted.host}, but {gaps}"
        )
    try_closing_resource(reader, live.id, wanted)
    raise UnfinishedError(live.id, problem) from problem


def _clarify_update_error(error: PangolinError) -> PangolinError:
    """Return a clearer error if an update failed because Pangolin is too old; else the same one."""
    # An older Pangolin wants all members in each update, and pic leaves some to the dashboard.
    if isinstance(error, RejectedError) and _MISSING_MEMBERS.search(error.quote):
        return RejectedError(
            "this Pangolin is too old for pic to change or block a private host. Update it to 1.22"
            " or newer",
            kind=error.kind,
        )
    return error


def _build_member_removal(live: Live, wanted: Wanted) -> Iterator[Raw]:
    """Yield the body of an update that only removes roles and users, if any are to be removed."""
    parts = (("roleIds", live.roles, wanted.roles), ("userIds", live.users, wanted.users))
    staying = {
        name: [member_id for member_id in have if member_id in asked]
        for name, have, asked in parts
        if asked is not None and not have <= asked
    }
    if staying:
        # Pangolin fails an update that has nothing but members.
        yield {"niceId": wanted.nice_id, **staying}


def try_closing_resource(reader: Reader, number: ResourceId, wanted: Wanted) -> None:
    """Try to switch a resource off if it should be blocked or disabled, and ignore a failure.

    The request has nothing else, because another field may be why the whole update has failed.
    """
    if wanted.enabled and not wanted.block:
        return
    fields: Raw = {}
    # The block matters more than a name that pic cannot read.
    with contextlib.suppress(PangolinError):
        fields = _fetch_existing_resource(reader, number, wanted).fields
    with contextlib.suppress(PangolinError):
        switch = _build_switch_fields(wanted, fields)
        reader.send_request("POST", private.format_path(number), private.UPDATE, switch)


def delete_resource(reader: Reader, number: ResourceId) -> None:
    """Delete a private resource, if it exists, and verify that it is gone.

    Raises:
        PangolinError: It still exists, as far as pic knows.
    """
    with contextlib.suppress(GoneError):
        reader.send_request("DELETE", private.format_path(number), private.DELETE)
    if live := private.fetch_live(reader, number):
        raise PangolinError(
            f"Pangolin still has private resource {live.id.number}, although it accepted the"
            " request to delete it. Run pic again"
        )


def _fetch_existing_resource(reader: Reader, number: ResourceId, wanted: Wanted) -> Live:
    """Read a private resource with the members that `wanted` sets, or raise a `GoneError`."""
    live = private.fetch_live(reader, number, wanted)
    if live is None:
        raise GoneError(
            f"the private resource of {wanted.host} was deleted during this run. Run pic again"
        )
    return live


def _build_switch_fields(wanted: Wanted, live_fields: Raw) -> Raw:
    """Return the name and the `enabled` field of a private resource.

    Pangolin has no block for it. So a blocked one is disabled, and its name says that it is
    blocked.
    """
    name = naming.choose_display_name(live_fields, wanted.host)
    if wanted.block:
        name += private.BLOCKED if wanted.enabled else private.BLOCKED_AND_DISABLED
    return {"name": name, ENABLED: wanted.enabled and not wanted.block}


def _build_update_body(wanted: Wanted, live_fields: Raw) -> Raw:
    """Return the body of an update. It leaves out the members that pic does not set."""
    body = {
        **_build_switch_fields(wanted, live_fields),
        "niceId": wanted.nice_id,
        "roleIds": None if wanted.roles is None else sorted(wanted.roles),
        "userIds": None if wanted.users is None else sorted(wanted.users),
        # A host that is planned as it is live has no backend if its site was deleted. It may still
        # be closed.
        **(_build_backend_fields(wanted) if wanted.targets else {}),
    }
    return _without_nulls(body)


def _without_nulls(body: Raw) -> Raw:
    # Pangolin refuses null in a create, such as for the subdomain of a host at a base domain.
    return {name: value for name, value in body.items() if value is not None}


def _build_backend_fields(wanted: Wanted) -> Raw:
    """Return the fields for the host and its one backend; raise for several backends or a path."""
    backends = {(backend.ip, backend.port, backend.method) for backend in wanted.targets}
    if len(backends) != 1 or any(backend.path for backend in wanted.targets):
        raise make_invalid_error(
            f"{wanted.host} is private, so it must have exactly one backend and no paths"
        )
    ip, port, scheme = backends.pop()
    return {
        # In this mode Pangolin itself limits the ports to 80 and 443.
        "mode": private.MODE,
        "domainId": wanted.domain_id,
        "subdomain": wanted.subdomain,
        "siteIds": sorted({backend.site for backend in wanted.targets}),
        "destination": ip,
        "destinationPort": port,
        "scheme": scheme,
    }


def _describe_differences(live: Live, wanted: Wanted) -> Iterator[str]:
    """Yield a phrase for each part of a resource that is not as wanted, or could not be read."""
    backends = {
        (
            as_int(fields.get("siteId")),
            as_str(fields.get("ip")),
            as_int(fields.get("port")),
            fields.get("method"),
        )
        for fields in (backend.fields for backend in live.targets)
    }
    parts = {
        "host": (live.host, wanted.host),
        "name": (live.fields.get("name"), naming.choose_display_name(live.fields, wanted.host)),
        "niceId": (live.fields.get("niceId"), wanted.nice_id),
        "block": (live.get_flag(BLOCK), wanted.block),
        "switch": (live.get_flag(ENABLED), wanted.enabled),
        "backend": (
            backends,
            {
                (backend.site, backend.ip, backend.port, backend.method)
                for backend in wanted.targets
            },
        ),
        "roles": (live.roles, wanted.roles),
        "users": (live.users, wanted.users),
    }
    for part, (found, asked) in parts.items():
        if part in live.unread:
            yield f"pic cannot read its {part}: {live.unread[part]}"
        elif asked is not None and found != asked:
            yield f"it differs in its {part}"
