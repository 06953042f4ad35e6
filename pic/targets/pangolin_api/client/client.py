"""Creates, updates and deletes resources of one organisation, safe at every point.

A caller needs this of the package: `connect`, and then `Client`, whose methods are safe to call
from many threads; four requests are in flight at most.

- `client.reader` lists sites, domains, roles, users and resources, and reads one resource deeply.
- `client.create_resource(wanted)` publishes a host. It looks for the host first, in one list that
  all creates share. If a resource has our marker, or is the unmarked leftover of a killed create,
  it updates that one instead of creating another. It refuses the host of anyone else. Pangolin may
  answer a second create of a host with success, so nothing relies on its 409.
- `client.update_resource(live, wanted)` sends the differences, as `updating` says. `live` comes
  from `client.reader.fetch_live`, or from the caller's memory, which saves two requests.
- `client.delete_resource(id)` unpublishes, and tolerates that the resource does not exist.
  `removing` also verifies that it is gone.

A create whose response is lost is never sent again blindly: the client reads the host's resources
and decides again. After any failure, the resource is closed rather than open, and the next call
continues from there.
"""

import time
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field

from pic.core import wording
from pic.core.errors import FailureClass, PangolinError
from pic.core.json_values import Raw
from pic.core.pangolin_proxy import choose_proxy
from pic.model.ports import UDP, Port
from pic.model.published import PublicResource
from pic.model.resource_id import ResourceId
from pic.model.servers import parse_host
from pic.targets.pangolin_api.client import naming, reading, steps, targets, validation
from pic.targets.pangolin_api.client.connection import (
    PangolinTimeouts,
    open_connection,
    read_api_key,
)
from pic.targets.pangolin_api.client.errors import (
    ConflictError,
    GoneError,
    NoPortsError,
    RejectedError,
    UnfinishedError,
    is_temporary,
    make_invalid_error,
)
from pic.targets.pangolin_api.client.lag import NO_LAG, ROUTES, Lag
from pic.targets.pangolin_api.client.memo import Memo
from pic.targets.pangolin_api.client.model import ENABLED, Live, Wanted
from pic.targets.pangolin_api.client.openapi import Dialect
from pic.targets.pangolin_api.client.updating import ATTEMPTS, ResourceUpdate, compute_backoff


@dataclass(frozen=True, slots=True)
class ApiServer:
    """Where the Integration API is.

    Attributes:
        url: The base URL of the Integration API.
        org: The id of the organisation.
        ca: A PEM file with the authority of its certificate; empty uses those of this machine.
    """

    url: str
    org: str
    ca: str = ""


def connect(
    server: ApiServer,
    environment: Mapping[str, str],
    timeouts: PangolinTimeouts | None = None,
    dialect: Dialect | None = None,
) -> Client:
    """Connect to an organisation.

    Args:
        server: Where it is.
        environment: Holds the key.
        timeouts: Apply to every request.
        dialect: What the server can do, if the caller remembers it; None asks the server.

    Raises:
        PangolinError: The key is malformed, or the server is unreachable, no Pangolin or too old.
    """
    timeouts = timeouts or PangolinTimeouts()
    connection = open_connection(
        server.url, read_api_key(environment), timeouts, server.ca, choose_proxy(environment)
    )
    dialect = dialect or reading.fetch_dialect(connection)
    return Client(reading.Reader(connection, dialect, server.org))


class Catalogue:
    """The resources that the organisation had, by one list that many callers share.

    A list that failed is not tried again: each of many hosts would wait as long for the same error.
    """

    def __init__(self, reader: reading.Reader) -> None:
        self._reader = reader
        self._memo = Memo((PangolinError,))
        self._hosts: set[str] = set()

    def may_have(self, host: str) -> bool:
        """Say whether a host had a resource when the list was read, or has been added since."""
        self._memo.read_once("list", self._load_rows)
        return host in self._hosts

    def add_host(self, host: str) -> None:
        """Note that a host has a resource now, or may have."""
        self._hosts.add(host)

    def find_row(self, resource: ResourceId) -> PublicResource | None:
        """Return a resource as the list had it; None if it did not have it."""
        return self._memo.read_once("list", self._load_rows).get(resource)

    def _load_rows(self) -> dict[ResourceId, PublicResource]:
        """Read all resources by their ids, and note their hosts for `may_have`."""
        rows = {row.id: row for row in self._reader.fetch_resources()}
        self._hosts |= {row.host for row in rows.values()}
        return rows


@dataclass(slots=True)
class Client:
    """Writes to one organisation.

    Attributes:
        reader: Reads it.
        sleep: Waits between attempts, and for the caches of the proxy.
    """

    reader: reading.Reader
    sleep: Callable[[float], None] = time.sleep
    catalogue: Catalogue = field(init=False)

    def __post_init__(self) -> None:
        self.catalogue = Catalogue(self.reader)

    def create_resource(self, wanted: Wanted) -> ResourceId:
        """Publish a host, and return the id of its resource.

        Raises:
            ConflictError: A resource that is not ours has the host.
            UnfinishedError: The host has a resource of ours, which is not yet as wanted.
            PangolinError: The host is not published.
        """
        # No plan has this host, but a run that has not read Pangolin declares what the state has.
        if wanted.host == parse_host(self.reader.connection.url):
            raise make_invalid_error(
                f"{wanted.host} is the host of Pangolin's API, which pic never publishes. Run pic"
                " again once the API answers"
            )
        wanted = _validate_and_normalise(wanted)
        is_listed = self.catalogue.may_have(wanted.host)
        self.catalogue.add_host(wanted.host)
        rows = self.reader.fetch_host_resources(wanted.host) if is_listed else ()
        attempt = 0
        while not rows:
            try:
                live = self._create_bare_resource(wanted)
            except PangolinError as error:
                attempt += 1
                rows = self._refetch_after_failure(error, wanted, attempt)
            else:
                return self._configure_new_resource(live, wanted)
        return self._take_over_resource(rows, wanted)

    def _refetch_after_failure(
        self, error: PangolinError, wanted: Wanted, attempt: int
    ) -> tuple[PublicResource, ...]:
        """Wait after a failed create, and return the resources that the host has then.

        A create whose response was lost may have succeeded. If the result is empty, it has not, and
        may be sent again. An error that another attempt cannot mend is raised.
        """
        is_taken = isinstance(error, ConflictError)
        if not is_taken and not is_temporary(error):
            raise error
        self.sleep(compute_backoff(self.reader.connection.timeouts, error, attempt))
        rows = self.reader.fetch_host_resources(wanted.host)
        if not rows and is_taken:
            raise ConflictError(
                f"host {wanted.host}: {error}. No resource of this organisation uses the host, so"
                " it belongs to another organisation, a wildcard or the dashboard",
                kind=FailureClass.INVALID,
            ) from error
        if not rows and attempt == ATTEMPTS:
            raise error
        return rows

    def update_resource(self, live: Live, wanted: Wanted, earlier: Lag = NO_LAG) -> Lag:
        """Make a live resource the wanted one; send nothing if nothing differs.

        Args:
            live: The resource, with the parts that `wanted` names.
            wanted: What it should be.
            earlier: How far the proxy may lag behind earlier changes.

        Returns:
            How far it lags behind now.

        Raises:
            GoneError: Pangolin does not have the resource.
            UnfinishedError: The resource is not as wanted, but perhaps changed.
            PangolinError: Nothing was sent.
        """
        wanted = _validate_and_normalise(wanted)
        if _is_udp(live.port) and live.get_flag(ENABLED) and not wanted.enabled:
            try:
                self._route_port_to_nowhere(live)
            except PangolinError as error:
                raise UnfinishedError(live.id, error) from error
            live = self.reader.fetch_live(live.id) or live
        return self._run_update(live, wanted, earlier)

    def delete_resource(self, resource: ResourceId, port: Port | None = None) -> None:
        """Unpublish a host: delete its resource with its backends and rules, if it exists.

        Args:
            resource: Its id.
            port: Its port, if it is one; only UDP needs it.

        Raises:
            PangolinError: The resource still exists, as far as pic knows.
        """
        if _is_udp(port):
            live = self.reader.fetch_live(resource)
            if live:
                self._route_port_to_nowhere(live)
        try:
            self.reader.send_request(
                "DELETE", self.reader.format_resource_path(resource), "deleteResource"
            )
        except GoneError:
            return

    def _route_port_to_nowhere(self, live: Live) -> None:
        """Give a UDP port a route that answers no one, and wait until the proxy has it.

        Traefik keeps the last route of a UDP entry point when there is none any more, and newt
        keeps deleted backends. So the backend would stay reachable until one of them restarts.
        """
        if not live.targets:
            return
        for backend in live.targets:
            body = {name: backend.fields.get(name) for name in ("siteId", "port")}
            body |= {"ip": targets.NOWHERE, ENABLED: True}
            self.reader.send_request("POST", f"/target/{backend.id}", "updateTarget", body)
        if not live.get_flag(ENABLED):
            self.reader.send_request(
                "POST", self.reader.format_resource_path(live.id), "updateResource", {ENABLED: True}
            )
        self.sleep(ROUTES)

    def _create_bare_resource(self, wanted: Wanted) -> Live:
        """Create a resource without backends, which is not yet public, and return it."""
        path = f"{self.reader.org_path}/{self.reader.dialect.resource_segment}"
        try:
            row = self.reader.send_request(
                "PUT", path, "createResource", self._build_create_body(wanted)
            )
        except RejectedError as error:
            if "Raw resources are not allowed" not in error.quote:
                raise
            raise NoPortsError(
                f"this Pangolin does not allow TCP and UDP ports, so {wanted.host} is not"
                " published. Set flags.allow_raw_resources in its config.yml",
                kind=FailureClass.INVALID,
            ) from error
        live = reading.parse_resource_response(row, f"PUT {path}")
        if live.host != wanted.host:
            # Nothing is public yet, so it can go without a trace.
            self.delete_resource(live.id)
            raise make_invalid_error(
                f"Pangolin created {live.host} instead of {wanted.host}. Check the base domain"
            )
        return live

    def _build_create_body(self, wanted: Wanted) -> Raw:
        """Return the body that creates a host or a port, in the form that this Pangolin knows."""
        body: dict[str, object] = {"name": wanted.host}
        port = wanted.port
        if port:
            body["proxyPort"] = port.number
        else:
            body["domainId"] = wanted.domain_id
            body["subdomain"] = wanted.subdomain
        if "mode" in self.reader.dialect.create:
            body["mode"] = port.protocol if port else "http"
        else:
            # Before 1.19 there is no mode, and a resource of HTTP has the protocol tcp.
            body["http"] = port is None
            body["protocol"] = port.protocol if port else "tcp"
        return body

    def _take_over_resource(self, rows: tuple[PublicResource, ...], wanted: Wanted) -> ResourceId:
        """Update one of our existing resources of a host, delete our others, and return its id.

        A `ConflictError` is raised before any change if one of `rows` is not ours.
        """
        ours = [row for row in rows if naming.is_ours(row, wanted.nice_id)]
        _refuse_foreign_resources([row for row in rows if row not in ours], wanted)
        # The one with our marker counts; otherwise the oldest.
        chosen = min(ours, key=lambda row: (row.nice_id != wanted.nice_id, row.id))
        live = self.reader.fetch_live(chosen.id, wanted)
        if live is None:
            raise PangolinError(f"the resource of {wanted.host} was deleted during this run")
        self._run_update(live, wanted)
        for row in ours:
            if row.id != chosen.id:
                self.delete_resource(row.id)
        return chosen.id

    def _configure_new_resource(self, live: Live, wanted: Wanted) -> ResourceId:
        """Configure a resource that this call has created, and return the id that serves the host.

        Pangolin 1.22 accepts a second resource of a host, so a successful create proves nothing.
        If an older resource turns up, the new one is deleted. The older one is taken over if it has
        our marker, and is a conflict otherwise.
        """
        try:
            self._run_update(live, wanted, is_new=True)
        except UnfinishedError as error:
            if not isinstance(error.__cause__, ConflictError):
                raise
            older = tuple(
                row for row in self.reader.fetch_host_resources(wanted.host) if row.id < live.id
            )
            if not older:
                raise
        else:
            return live.id
        self.delete_resource(live.id)
        # One without a marker is no leftover: whoever made it is still at work.
        _refuse_foreign_resources([row for row in older if row.nice_id != wanted.nice_id], wanted)
        return self._take_over_resource(older, wanted)

    def _run_update(
        self, live: Live, wanted: Wanted, earlier: Lag = NO_LAG, *, is_new: bool = False
    ) -> Lag:
        """Update a resource. Unless it is gone, a failure becomes an `UnfinishedError`."""
        try:
            return ResourceUpdate(
                reader=self.reader, sleep=self.sleep, live=live, wanted=wanted, is_new=is_new
            ).run(earlier)
        except GoneError:
            raise
        except PangolinError as error:
            raise UnfinishedError(live.id, error) from error


def _is_udp(port: Port | None) -> bool:
    return port is not None and port.protocol == UDP


def _refuse_foreign_resources(others: Sequence[PublicResource], wanted: Wanted) -> None:
    """Raise a `ConflictError` if resources that are not ours have the wanted host."""
    if others:
        names = ", ".join(sorted(f"{row.nice_id} ({row.name})" for row in others))
        # Only the plan knows whose the resource is. Deleting an operator's ends a live route.
        raise ConflictError(
            f"another resource in Pangolin already uses {wanted.host}: {names}."
            f" pic leaves that resource unchanged. Run {wording.format_command('diff')} to see"
            " who owns it and what to do",
            kind=FailureClass.INVALID,
        )


def _validate_and_normalise(wanted: Wanted) -> Wanted:
    """Return a resource as it can be sent: for a port, without the fields that only hosts have.

    Raises:
        PangolinError: Pangolin would accept the resource, but serve something else.
    """
    problems = validation.list_problems(wanted)
    if problems:
        raise make_invalid_error(f"host {wanted.host}: {'; '.join(problems)}")
    return steps.without_http_fields(wanted) if wanted.port else wanted
