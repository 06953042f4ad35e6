"""Creates, reads, updates and deletes one resource of Pangolin, and returns its Pulumi outputs.

`properties` are the inputs that the program declares, and `state` has the outputs that Pulumi
stored last.
"""

import contextlib
import time
from collections.abc import Callable, Collection
from dataclasses import replace

from pic.core import wording
from pic.core.errors import FailureClass, PangolinError
from pic.core.json_values import Raw, as_int, as_list, as_str
from pic.model.access_control.access import CREDENTIALS
from pic.model.access_control.policy import Part
from pic.model.access_control.secrets import Stamp
from pic.model.access_control.widening import find_widenings
from pic.model.resource_id import ResourceId
from pic.model.resource_types import UNCLAIMED, WAS_PRIVATE
from pic.targets.base.partial import Partial, PartialError
from pic.targets.base.values import wrap_values
from pic.targets.pangolin_api.client import labels, lag, naming, private, private_writing
from pic.targets.pangolin_api.client.client import Client
from pic.targets.pangolin_api.client.errors import (
    ConflictError,
    GoneError,
    RejectedError,
    UnfinishedError,
    make_invalid_error,
)
from pic.targets.pangolin_api.client.memo import Memo
from pic.targets.pangolin_api.client.model import (
    ENABLED,
    SSO,
    WHITELIST,
    CredentialValue,
    Live,
    LiveBackend,
    Wanted,
)
from pic.targets.pangolin_api.client.refresh import Refresh
from pic.targets.pangolin_api.client.removing import Removals
from pic.targets.pangolin_api.provider import (
    access_inputs,
    backend_inputs,
    credentials,
    inputs,
    resource,
)

# Takes the name of a credential and its stamp, and returns the value from the Secret.
type ReadSecret = Callable[[str, str], CredentialValue]


class SharedClient:
    """The only client of the process. The first call that needs the client connects it.

    A failed connection is not tried again, because each of many calls would wait for the same
    timeout.
    """

    def __init__(self, connect: Callable[[], Client]) -> None:
        self.read_secret: ReadSecret = _refuse_secret_read
        self._connect = connect
        self._memo = Memo((PangolinError,))

    @property
    def client(self) -> Client:
        """The client.

        Raises:
            PangolinError: The key is malformed, or the server is unreachable, no Pangolin or old.
        """
        return self._memo.read_once("client", self._connect)

    @property
    def removals(self) -> Removals:
        """The one `Removals` object, which all concurrent deletions share."""
        client = self.client
        return self._memo.read_once("removals", lambda: Removals(client))

    @property
    def refresh(self) -> Refresh:
        """The one `Refresh` object, which the reads of all resources in the state share."""
        reader = self.client.reader
        return self._memo.read_once("refresh", lambda: Refresh(reader))


def _refuse_secret_read(credential: str, stamp: str) -> CredentialValue:
    """Fail in place of reading a Secret. This is the reader while `pic:readSecrets` is off."""
    raise make_invalid_error(
        f"the {CREDENTIALS[credential]} comes from the Secret {Stamp.of(stamp).secret}, but"
        f" {wording.name_setting('readSecrets')} is off. Set it to true"
    )


def read_resource(client: Client, number: ResourceId, asked: Wanted | None = None) -> Live | None:
    """Read a public or a private resource; None if Pangolin does not have it."""
    return private.fetch_public_or_private(client.reader, number, asked)


def read_for_engine(
    link: SharedClient, number: ResourceId, asked: Wanted | None, state: Raw
) -> Live | None:
    """Read a resource for a refresh or, without a state, for an import; None if it is gone.

    If nothing is `asked`, the result may have only the host and the niceId.
    """
    if asked is None:
        return link.refresh.fetch_identity(number)
    if state:
        return link.refresh.fetch_live(number, asked)
    # An import may come long after the refresh has read its lists, and a write follows it.
    return read_resource(link.client, number, asked)


def read_state_from_list(link: SharedClient, number: ResourceId) -> Raw | None:
    """Return a state for a resource that pic cannot read, from its row in Pangolin's list.

    The state is an unfinished one, which causes an update. The result is None unless the resource
    is public, is listed, and has a marker.
    """
    row = link.client.catalogue.find_row(number) if number.public else None
    if row is None or not naming.is_marker(row.nice_id):
        return None
    fields = {resource.HOST: row.host, "niceId": row.nice_id, "domainId": row.domain_id}
    return resource.build_unfinished_outputs(
        {**fields, SSO: row.sso, ENABLED: row.enabled}, before={}
    )


def create_resource(link: SharedClient, properties: Raw) -> tuple[ResourceId, Raw]:
    """Publish a host, and return its id and its outputs.

    Raises:
        PartialError: The host has a resource, which the next run finishes.
    """
    wanted = inputs.decode(properties)
    client = link.client
    # Read the Secrets first, so that an unusable one fails before anything is created. All
    # credentials are written, because the values that a killed run may have left are unknown.
    values = {
        credential: link.read_secret(credential, stamp)
        for credential, stamp in wanted.credentials.items()
        if stamp
    }
    wanted = replace(
        wanted, renewed=frozenset(values), read_credential=lambda credential, _: values[credential]
    )
    if wanted.private or properties.get(WAS_PRIVATE):
        _remove_other_visibility(link, wanted)
    try:
        if wanted.private:
            number = private_writing.create_resource(client.reader, wanted, client.sleep)
        else:
            number = client.create_resource(wanted)
        _attach_labels(client, number, properties)
    except UnfinishedError as error:
        raise _make_partial_error(error, properties, before={}, written={}) from error
    if wanted.private:
        return number, resource.build_outputs(properties)
    return number, _fetch_outputs(client, number, properties)


def _attach_labels(client: Client, number: ResourceId, properties: Raw) -> None:
    """Give a new resource the labels of the one that it replaces, or raise an `UnfinishedError`."""
    ids = map(as_int, as_list(properties.get(resource.LABELS), resource.LABELS))
    try:
        labels.attach_labels(client.reader, number, filter(None, ids))
    except PangolinError as error:
        message = (
            f"the host is published, but may lack the labels of its former resource: {error}."
            " Attach them in the dashboard"
        )
        raise UnfinishedError(number, PangolinError(message, kind=error.kind)) from error


def _remove_other_visibility(link: SharedClient, wanted: Wanted) -> None:
    """Delete the public resource of a host that becomes private, or the other way round.

    The resource is looked up in Pangolin, so it is found even if the state lacks it.

    Raises:
        ConflictError: The host would stay public through a resource that is not this stack's.
        PangolinError: The old resource could not be deleted.
    """
    reader = link.client.reader
    if not wanted.private:
        for row in private.fetch_resources(reader):
            if (row.host, row.nice_id) == (wanted.host, wanted.nice_id):
                private_writing.delete_resource(reader, row.id)
        return
    for row in reader.fetch_host_resources(wanted.host):
        if not naming.is_ours(row, wanted.nice_id):
            raise ConflictError(
                f"host {wanted.host} would stay public through the resource {row.nice_id}"
                f" ({row.name}), which does not belong to this stack. Delete that resource in the"
                " dashboard of Pangolin, or deploy the host once as a public one with a login",
                kind=FailureClass.INVALID,
            )
        try:
            link.removals.remove_resource(row.id)
        except PangolinError as error:
            outcome = _try_disabling_resource(link, row.id, wanted.host)
            message = f"host {wanted.host} is not private yet: {error}. {outcome}"
            raise PangolinError(message, kind=error.kind, retry_after=error.retry_after) from error


def _try_disabling_resource(link: SharedClient, number: ResourceId, host: str) -> str:
    """Try to disable a public resource, and return a sentence that tells the user the result."""
    reader = link.client.reader
    with contextlib.suppress(PangolinError):
        # With a shared policy, an update would erase the resource's own access settings.
        live = reader.fetch_bare_resource(number)
        if live.policy is None:
            name = naming.choose_display_name(live.fields, host)
            body = {ENABLED: False, "name": naming.format_suspended_name(name)}
            reader.send_request("POST", reader.format_resource_path(number), "updateResource", body)
        if reader.fetch_bare_resource(number).get_flag(ENABLED) is False:
            return "pic has disabled its public resource"
    return (
        "The host may STILL BE PUBLIC, and pic cannot close it. Disable the host in the dashboard"
    )


def update_resource(link: SharedClient, number: ResourceId, state: Raw, properties: Raw) -> Raw:
    """Change a resource, and return its outputs.

    Raises:
        PartialError: The update failed, and a part of it may be written.
    """
    if state.get(UNCLAIMED) and resource.OBJECT not in properties:
        # The resource was only imported, and these inputs come from that import and not from a
        # plan, which would set `OBJECT`. So the resource is not pic's to change.
        return state
    # An absent value leaves Pangolin's. So `wanted` has an empty value for each setting or
    # credential that only the last deployment declared, while `declared` has the plain inputs.
    with_removals = backend_inputs.with_removals(
        state, access_inputs.with_removals(state, properties)
    )
    wanted = inputs.decode(with_removals)
    client = link.client
    removed_credentials = {
        credential: "" for credential, stamp in credentials.parse_stamps(state).items() if stamp
    }
    wanted = replace(
        wanted,
        credentials={**removed_credentials, **wanted.credentials},
        read_credential=link.read_secret,
    )
    declared = inputs.decode(properties)
    # The id that each credential to be written had before the write; None for a new one. A write
    # changes the id, so after a failure these ids show which credentials were written.
    old_credential_ids: dict[str, int | None] = {}
    # The credentials that stay in doubt, because their Secret gives no value.
    unwritten: set[str] = set()

    def send_change(live: Live) -> lag.Lag:
        """Write the change, and return for how long the proxy may still use the old settings."""
        _check_is_same_resource(number, live.host, live.nice_id, state)
        _refuse_old_name(live, state, wanted)
        if wanted.private:
            private_writing.update_resource(client.reader, live, wanted)
            return lag.NO_LAG
        to_write = _select_credentials_to_write(wanted, live, state, properties)
        unproven = credentials.find_unproven(state, properties, live.credentials)
        unwritten.update((unproven - to_write).intersection(credentials.parse_stamps(state)))
        old_credential_ids.update(
            {credential: live.credentials.get(credential) for credential in to_write}
        )
        asked = inputs.decode(resource.build_outputs(properties))
        earlier_lag = lag.compute_remaining(
            state, before=inputs.decode(state), wanted=asked, now=time.time()
        )
        sent = _without_widening_removals(wanted, declared, live)
        sent = _with_unseen_block(sent, live, state, properties)
        return client.update_resource(
            live, replace(sent, renewed=frozenset(old_credential_ids)), earlier_lag
        )

    try:
        if why := as_str(properties.get(resource.UNREAD)):
            unread = make_invalid_error(why)
            proxy_lag = _protect_unreadable(client, number, state, wanted, unread)
        else:
            proxy_lag = _read_and_send(client, number, state, wanted, send_change)
    except UnfinishedError as error:
        new_credential_ids = (
            _fetch_credential_ids(client, number, wanted.host) if old_credential_ids else {}
        )
        written = {
            credential: new_id
            for credential, new_id in new_credential_ids.items()
            if credential in old_credential_ids and old_credential_ids[credential] != new_id
        }
        raise _make_partial_error(error, properties, before=state, written=written) from error
    return {
        **_fetch_outputs(client, number, properties, unwritten),
        **lag.build_outputs(proxy_lag, time.time()),
    }


def _select_credentials_to_write(
    wanted: Wanted, live: Live, state: Raw, properties: Raw
) -> frozenset[str]:
    """Return the credentials that an update has to write from their Secrets.

    `KEEPS_CREDENTIALS` says that a Secret of the host was missing or unusable when pic planned.
    Then a live credential stays if the state does not know it, or if its Secret gives no value.
    """
    renewed = credentials.find_unproven(state, properties, live.credentials)
    if not properties.get(resource.KEEPS_CREDENTIALS):
        return renewed
    unknown_to_state = live.credentials.keys() - credentials.parse_stamps(state).keys()
    renewed -= unknown_to_state
    unwritable = {
        name
        for name in renewed.intersection(live.credentials)
        if not _can_read_credential(wanted, name)
    }
    return renewed - unwritable


def _with_unseen_block(wanted: Wanted, live: Live, state: Raw, properties: Raw) -> Wanted:
    """Return `wanted`, but keep a live block that neither the plan nor the state knows of.

    Someone may have blocked the host through the API, and the guard has not judged the end of that
    block. This can happen because Pulumi also updates hosts that planning has not read, for example
    to forget a health check that is off.

    A block is not kept after an unfinished update, which may have set the block itself. Such an
    update leaves a state without backends or, if it was killed, a special name on the resource.
    """
    is_marked = naming.marks_temporary_block(live.fields.get("name"))
    is_unfinished = is_marked or not state.get(backend_inputs.BACKENDS)
    if properties.get(resource.ENDS_BLOCK) or state.get("blockAccess") or is_unfinished:
        return wanted
    return replace(wanted, block=wanted.block or live.in_force.blocked)


def _can_read_credential(wanted: Wanted, credential: str) -> bool:
    with contextlib.suppress(PangolinError):
        return bool(
            wanted.read_credential
            and wanted.read_credential(credential, wanted.credentials[credential])
        )
    return False


def _without_widening_removals(wanted: Wanted, declared: Wanted, live: Live) -> Wanted:
    """Return `wanted` without the removals of rules or logins that would let in new visitors.

    The guard has judged only `declared`, and has assumed that all undeclared protection stays.
    `wanted` also removes the protection that an earlier deployment declared, such as a password.
    """
    in_force = live.in_force
    as_judged = declared.declared.with_unmanaged_from(in_force)
    with_removals = wanted.declared.with_unmanaged_from(in_force)
    opened = {widening.part for widening in find_widenings(as_judged, with_removals)}
    if Part.RULES in opened:
        wanted = replace(wanted, rules=declared.rules)
    if Part.SSO in opened:
        wanted = replace(wanted, emails=declared.emails, credentials=declared.credentials)
    return wanted


def _read_and_send(
    client: Client, number: ResourceId, state: Raw, wanted: Wanted, send: Callable[[Live], lag.Lag]
) -> lag.Lag:
    """Read the resource, and pass it to `send`. If Pangolin refuses the read, only protect it.

    Raises:
        GoneError: The resource no longer exists.
    """
    try:
        live = read_resource(client, number, wanted)
    except RejectedError as error:
        return _protect_unreadable(client, number, state, wanted, error)
    if live is None:
        raise GoneError(
            f"resource {number} of {wanted.host} was deleted in Pangolin. Run pic again"
        )
    return send(live)


def _fetch_outputs(
    client: Client, number: ResourceId, properties: Raw, unwritten: Collection[str] = ()
) -> Raw:
    """Return the outputs after a successful write, with the ids that the credentials have now."""
    has_credentials = any(credentials.parse_stamps(properties).values())
    ids = (
        _fetch_credential_ids(client, number, as_str(properties.get(resource.HOST)))
        if has_credentials
        else {}
    )
    written = {name: ids[name] for name in ids if name not in unwritten}
    return {
        **resource.build_outputs(properties),
        **credentials.build_written_outputs(properties, written),
    }


def _fetch_credential_ids(client: Client, number: ResourceId, host: str) -> credentials.Ids:
    """Return the ids of a resource's credentials, or none if Pangolin fails to list them.

    The next update writes a credential again whose id the state lacks.
    """
    with contextlib.suppress(PangolinError):
        return client.reader.fetch_credential_ids(number, host)
    return {}


def _make_partial_error(
    error: UnfinishedError, properties: Raw, before: Raw, written: credentials.Ids
) -> PartialError:
    """Return the error by which Pulumi stores a half-written resource for the next run."""
    state = resource.build_unfinished_outputs(properties, before, written)
    return PartialError(Partial(str(error.resource), wrap_values(state)), error)


def _protect_unreadable(
    client: Client, number: ResourceId, state: Raw, wanted: Wanted, why: PangolinError
) -> lag.Lag:
    """Protect a resource that pic could not read in full, and fail its update for `why`.

    A private resource is switched off if `wanted` asks for that. A public one is built from its row
    in Pangolin's list and marked as unread, so the client sends its block and its login, and then
    fails.
    """
    if number.private:
        if found := read_resource(client, number):
            _check_is_same_resource(number, found.host, found.nice_id, state)
            private_writing.try_closing_resource(client.reader, number, wanted)
        raise why
    row = client.catalogue.find_row(number)
    if row is None:
        raise why
    _check_is_same_resource(number, row.host, row.nice_id, state)
    fields = {SSO: row.sso, WHITELIST: row.whitelist, ENABLED: row.enabled}
    backends = tuple(LiveBackend(backend.id, {}) for backend in row.targets)
    live = Live(
        id=number,
        host=row.host,
        fields=fields,
        targets=backends,
        unread={"resource": why},
        credentials=row.credential_ids,
    )
    return client.update_resource(live, wanted)


def remove_resource(link: SharedClient, number: ResourceId, state: Raw) -> None:
    """Delete a resource, unless it is gone, is another host by now, or is not this stack's.

    In those cases the function returns without an error, so Pulumi only drops it from the state.
    """
    client = link.client
    row = client.catalogue.find_row(number) if number.public else None
    if row and naming.is_marker(row.nice_id) and not naming.is_for_host(row.nice_id, row.host):
        # This run may have followed the rename since it read the list.
        row = next(
            (new for new in client.reader.fetch_host_resources(row.host) if new.id == number), None
        )
    if row:
        host = row.host
        port = row.port
        nice_id = row.nice_id
        is_killed_create = naming.is_unfinished(row)
    # The resource is private, or may be newer than the list.
    elif live := read_resource(client, number):
        host = live.host
        port = live.port
        nice_id = live.nice_id
        is_killed_create = False
    else:
        return
    # A restored Pangolin gives an id again, and then pic's own resource is gone.
    if resource.is_superseded(nice_id, state) or not resource.is_same(host, nice_id, state):
        return
    # Without a marker, pic has not finished taking the resource over, or someone has changed the
    # niceId in order to keep the resource.
    if not naming.is_marker(nice_id) and not is_killed_create:
        return
    if resource.is_taken(nice_id, state):
        return
    if number.private:
        private_writing.delete_resource(client.reader, number)
    else:
        link.removals.remove_resource(number, port)


def _refuse_old_name(live: Live, state: Raw, wanted: Wanted) -> None:
    """Raise a `PangolinError` if an update would take a renamed resource from its new host.

    The state of a closed host has the name from the dashboard, so only the marker tells them apart.
    """
    is_other_host = live.nice_id != wanted.nice_id and naming.is_for_host(live.nice_id, live.host)
    if is_other_host and resource.is_superseded(live.nice_id, state):
        raise make_invalid_error(
            f"resource {live.id} has become {live.host}, so pic leaves it unchanged. Run pulumi"
            " refresh to remove its old name from the state"
        )


def _check_is_same_resource(number: ResourceId, host: str, nice_id: str, state: Raw) -> None:
    """Raise a `PangolinError` if the id belongs to another resource than the state describes."""
    if not resource.is_same(host, nice_id, state):
        raise make_invalid_error(
            f"resource {number} of this Pangolin belongs to {host} ({nice_id}) and not"
            f" to {as_str(state.get(resource.HOST))}, so pic leaves it unchanged. Check"
            f" {wording.name_setting('pangolinUrl')} and {wording.name_setting('pangolinOrg')},"
            " or run pulumi refresh to remove the resource from the state"
        )
