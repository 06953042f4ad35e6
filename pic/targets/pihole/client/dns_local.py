"""Reads and writes single records below `/admin/api/dns/local`, with a bearer token.

No released Pi-hole has this interface, but some proxies and forks do. A record has
no field for a marker, so the caller names the hosts whose records are ours. A delete names a host
and removes all its addresses.
"""

from collections.abc import Mapping, Sequence
from urllib.parse import quote

from pic.core import wording
from pic.core.errors import FailureClass, PiholeError
from pic.model import names
from pic.model.resources import Family, LiveRecord
from pic.settings.field import TakeOver
from pic.targets.pihole.client import hosts_lines
from pic.targets.pihole.client.http import PiholeClient, PiholeResponse
from pic.targets.pihole.client.protocol import RecordEdit, make_invalid_error

RECORDS_PATH = "/admin/api/dns/local"
RETRY_AFTER = 60  # seconds
# The first round adds addresses, and the second replaces the hosts that still have an old one. The
# third one repeats that, in case another program has written in between.
ROUNDS = 3


type Addresses = dict[str, set[str]]
type Failures = dict[RecordEdit, PiholeError]


class DnsLocal:
    """Implements `LocalRecords` for dns-local, which has no sessions."""

    def __init__(
        self,
        client: PiholeClient,
        token: str,
        owned: frozenset[str],
        *,
        take_over: TakeOver = TakeOver.NONE,
    ) -> None:
        """Prepare requests; send nothing.

        Args:
            client: Sends the requests.
            token: Printable ASCII.
            owned: The hosts whose records are ours.
            take_over: Whether a record of another owner may get our address: no record shows that
                another pic made it, so only ALL counts.
        """
        self._client = client
        self._headers = {"Authorization": f"Bearer {token}"}
        self._owned = owned
        self._take_over = take_over

    def read(self) -> tuple[LiveRecord, ...]:
        """Return every record, as `LocalRecords.read` does."""
        records = [
            LiveRecord(host, ip, host in self._owned)
            for host, addresses in self._fetch_addresses().items()
            for ip in addresses
        ]
        return tuple(sorted(records, key=lambda record: (*record.key, record.ip)))

    def read_shadows(self) -> Mapping[str, str]:
        """Return nothing: this interface does not show the settings that override a record."""
        return {}

    def apply_edits(self, edits: Sequence[RecordEdit]) -> Mapping[RecordEdit, PiholeError]:
        """Apply edits, as `LocalRecords.apply_edits` does; the last edit of a host counts.

        The first round adds the new address next to the old one, so that the host always resolves.
        If the old address stays, the next round deletes the host and adds it again.
        """
        failures: Failures = {}
        wanted = _select_valid_edits(edits, failures)
        live = self._fetch_addresses()
        pending = self._select_permitted_edits(wanted, live, failures)
        for number in range(ROUNDS):
            pending = {
                host: edit for host, edit in pending.items() if not _is_done(edit, host, live)
            }
            if not pending:
                return failures
            refusals = self._write_round(pending, live, replacing=number > 0)
            failures |= refusals
            pending = {host: edit for host, edit in pending.items() if edit not in refusals}
            live = self._fetch_addresses()
        return failures | {
            edit: _make_overwritten_error(host)
            for host, edit in pending.items()
            if not _is_done(edit, host, live)
        }

    def _select_permitted_edits(
        self, wanted: Mapping[str, RecordEdit], live: Addresses, failures: Failures
    ) -> dict[str, RecordEdit]:
        """Return the edits that change no record of another owner, by host."""
        permitted = {}
        for host, edit in wanted.items():
            addresses = _select_ipv4_addresses(live, host)
            # The engine deletes only records in its state, so a delete is always about our record.
            if edit.ip is None or not addresses or host in self._owned:
                permitted[host] = edit
            elif edit.ip in addresses:
                continue  # The host resolves as wanted, so the foreign record stays.
            elif self._take_over is TakeOver.ALL:
                permitted[host] = edit
            else:
                failures[edit] = hosts_lines.make_conflict_error(edit, addresses, self._take_over)
        return permitted

    def _write_round(
        self, wanted: Mapping[str, RecordEdit], live: Addresses, *, replacing: bool
    ) -> Failures:
        failures: Failures = {}
        for host, edit in wanted.items():
            addresses = _select_ipv4_addresses(live, host)
            if edit.ip is None:
                error = self._delete_host(host)
            elif replacing or edit.ip in addresses:
                error = (self._delete_host(host) if addresses else None) or self._create_record(
                    host, edit.ip
                )
            else:
                error = self._create_record(host, edit.ip)
                # Some servers refuse a second address for a host; the next round replaces it.
                if error and addresses and error.kind is FailureClass.INVALID:
                    error = None
            if error:
                failures[edit] = error
        return failures

    def _create_record(self, host: str, ip: str) -> PiholeError | None:
        response = self._send_request("POST", RECORDS_PATH, {"domain": host, "ip": ip})
        return (
            None
            if response.status < 300
            else _make_refusal_error(response, f"adding {host} with {ip}")
        )

    def _delete_host(self, host: str) -> PiholeError | None:
        response = self._send_request("DELETE", f"{RECORDS_PATH}/{quote(host, safe='')}")
        deleted = response.status < 300 or response.status == 404
        return None if deleted else _make_refusal_error(response, f"deleting {host}")

    def _fetch_addresses(self) -> Addresses:
        response = self._send_request("GET", RECORDS_PATH)
        if response.status != 200:
            raise _make_refusal_error(response, "reading its records")
        data = response.data.get("data")
        if not isinstance(data, list):
            raise _make_unknown_form_error()
        addresses: Addresses = {}
        for row in data:
            host, ip = _parse_record(row)
            addresses.setdefault(host, set()).add(ip)
        return addresses

    def _send_request(
        self, method: str, path: str, body: Mapping[str, str] | None = None
    ) -> PiholeResponse:
        """Send a request and return its response.

        Raises:
            PiholeError: There is no response, or every other request would get the same refusal.
        """
        response = self._client.send(method, path, body, self._headers)
        if response.status in (401, 403, 429):
            raise _make_refusal_error(response, "the request")
        return response


def _select_valid_edits(edits: Sequence[RecordEdit], failures: Failures) -> dict[str, RecordEdit]:
    """Return the valid edits of A records, sorted by host."""
    usable = {}
    for edit in edits:
        # Skips the delete of an AAAA record: it would delete the A record of the host as well.
        if edit.family is Family.A or edit.ip is not None:
            try:
                usable[_require_valid_host(edit)] = edit
            except PiholeError as error:
                failures[edit] = error
    return dict(sorted(usable.items()))


def _require_valid_host(edit: RecordEdit) -> str:
    if edit.ip is None:
        return edit.host.lower().removesuffix(".")
    if edit.family is not Family.A:
        raise make_invalid_error(
            f"{edit.host} gets no record with {edit.ip}: the interface dns-local accepts only IPv4"
            f" addresses; set {wording.name_setting('piholeApi')} to v6 for both families"
        )
    hosts_lines.require_valid_address(edit, edit.ip)
    return names.normalise_host(edit.host)


def _is_done(edit: RecordEdit, host: str, live: Addresses) -> bool:
    return _select_ipv4_addresses(live, host) == ({edit.ip} - {None})


def _select_ipv4_addresses(live: Addresses, host: str) -> set[str]:
    return {ip for ip in live.get(host, ()) if Family.of(ip) is Family.A}


def _parse_record(row: object) -> tuple[str, str]:
    fields = row if isinstance(row, dict) else {}
    host = fields.get("domain")
    ip = fields.get("ip")
    if not isinstance(host, str) or not isinstance(ip, str):
        raise _make_unknown_form_error()
    return host.lower().removesuffix("."), ip


def _make_unknown_form_error() -> PiholeError:
    return make_invalid_error(
        "Pi-hole returned its records in a form that pic does not know:"
        f" {wording.name_setting('piholeApi')} dns-local"
        ' needs {"data": [{"domain": …, "ip": …}]}'
    )


def _make_overwritten_error(host: str) -> PiholeError:
    return PiholeError(
        f"Pi-hole does not keep the record that pic writes for {host}: another program may write"
        " its records at the same time. Let only one program do so"
    )


def _make_refusal_error(response: PiholeResponse, action: str) -> PiholeError:
    problem = f"{action} failed: Pi-hole answered {response.status}"
    match response.status:
        case 401 | 403:
            message = f"{problem}. Set PIHOLE_API_TOKEN to a token that Pi-hole accepts"
            return PiholeError(message, kind=FailureClass.AUTH)
        case 429:
            message = f"{problem}: too many requests"
            return PiholeError(message, kind=FailureClass.RATE_LIMITED, retry_after=RETRY_AFTER)
        case 404:
            return PiholeError(problem + _describe_wrong_api())
        case status if status < 500:
            # Version 6 answers an unknown path like this, and names its own interface.
            advice = _describe_wrong_api() if "/api" in str(response.data) else ""
            return make_invalid_error(problem + advice)
        case _:
            return PiholeError(problem)


def _describe_wrong_api() -> str:
    return (
        "; no released Pi-hole has the interface dns-local:"
        f" set {wording.name_setting('piholeApi')} to v6 if it is a Pi-hole v6"
    )
