"""Reads and writes the local DNS records of Pi-hole v6: `dns.hosts` of its configuration.

Pi-hole has no conditional writes: another program can overwrite pic's lines, and the other way
round. So a write repeats three steps until nothing differs: read, merge, write the differences. The
read of each round verifies the write before it.
"""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from urllib.parse import quote

from pic.core.errors import FailureClass, PiholeError
from pic.core.json_values import Raw
from pic.model.resources import LiveRecord
from pic.snapshot.loose import get_map
from pic.targets.pihole.client import hosts_lines, requests, responses
from pic.targets.pihole.client.http import PiholeResponse
from pic.targets.pihole.client.lines import is_ours, normalise_address, normalise_name
from pic.targets.pihole.client.protocol import RecordEdit, make_invalid_error
from pic.targets.pihole.client.requests import EditLines, Put, ReplaceList
from pic.targets.pihole.client.v6_session import Session

HOSTS_PATH = "/api/config/dns/hosts"
# One for the whole list, one for the lines that do not fit into it, and two to repeat changes that
# another program undoes.
MAX_WRITES = 4

type Failures = dict[RecordEdit, PiholeError]
CNAMES = "dns.cnameRecords"
LINES = "misc.dnsmasq_lines"


class V6:
    """Implements `LocalRecords` for version 6, in a session that the caller opens and closes."""

    def __init__(self, session: Session, rules: hosts_lines.Rules) -> None:
        self._session = session
        self._rules = rules
        self._may_write = False

    def read(self) -> tuple[LiveRecord, ...]:
        """Return every record, as `LocalRecords.read` does."""
        return hosts_lines.parse_records(self.read_lines(), self._rules)

    def read_shadows(self) -> Mapping[str, str]:
        """Return the settings that override records, as `LocalRecords.read_shadows` does."""
        return parse_shadows(
            self._read_config_list("dns", "cnameRecords"),
            self._read_config_list("misc", "dnsmasq_lines"),
        )

    def _read_config_list(self, *path: str) -> list[str]:
        """Return a list of the configuration; empty if Pi-hole does not show it."""
        response = self._session.request("GET", f"/api/config/{'/'.join(path)}")
        value = get_config_value(response.data, *path) if response.status == 200 else None
        return [item for item in value if isinstance(item, str)] if isinstance(value, list) else []

    def apply_edits(self, edits: Sequence[RecordEdit]) -> Mapping[RecordEdit, PiholeError]:
        """Apply edits, as `LocalRecords.apply_edits` does."""
        failures: Failures = {}
        sent: Sequence[str] = ()
        writes = 0
        marker = self._rules.marker
        while True:
            live = self.read_lines()
            # The last write may have overwritten a line of another program, or the other way round.
            lost = hosts_lines.find_lost_lines(sent, live, marker)
            pending = [edit for edit in edits if edit not in failures]
            merged = hosts_lines.merge_edits((*live, *lost), pending, self._rules)
            failures |= merged.refusals
            if merged.lines == live:
                return failures
            if writes == MAX_WRITES:
                return failures | _make_overwritten_errors(merged, lost)
            if not self._may_write:
                check_rights(self._session)
                self._may_write = True
            write = (
                requests.plan_restore(merged, marker)
                if lost
                else requests.choose_next_write(live, merged.changes, marker)
            )
            if isinstance(write, ReplaceList):
                sent, refusals = self._replace_list(write)
            else:
                sent = ()
                refusals = self._edit_lines(live, write)
            failures |= refusals
            # Each refusal leaves one edit out of the next round, so refusals need no limit.
            if not refusals:
                writes += 1

    def read_lines(self) -> tuple[str, ...]:
        """Return the lines of the list, unchanged.

        Raises:
            PiholeError: Pi-hole did not return them.
        """
        lines = get_config_value(
            self._session.get(HOSTS_PATH, "reading its records"), "dns", "hosts"
        )
        if not isinstance(lines, list) or not all(isinstance(line, str) for line in lines):
            raise make_invalid_error(
                "Pi-hole returned its local DNS records in a form that pic does not know: dns.hosts"
                " is not a list of text"
            )
        return tuple(lines)

    def _replace_list(self, write: ReplaceList) -> tuple[Sequence[str], Failures]:
        response = self._session.request("PATCH", HOSTS_PATH, requests.build_list_body(write.lines))
        if response.status < 300:
            return write.lines, {}
        # Pi-hole refuses the whole list because of one line. If pic added that line, the next round
        # leaves its edit out. Any other line blocks every write.
        index = responses.parse_rejected_line_index(response)
        if index is None or index >= len(write.lines):
            raise responses.make_refusal_error(response, "writing its records")
        text = write.lines[index]
        changes = write.by_line.get(text)
        if changes is None:
            raise self._make_blocking_line_error(text, response)
        return (), {
            change.edit: _make_refused_line_error(text, response)
            for change in _select_blamed_changes(changes, response)
        }

    def _edit_lines(self, live: Sequence[str], write: EditLines) -> Failures:
        failures = dict(write.refusals)
        # A copy of Pi-hole's list after each request: Pi-hole names a bad line by its position.
        current = list(live)
        # First the new lines: the other order leaves a name without an address for a moment.
        for put in write.puts:
            failures |= self._put_names(put, current)
        for text, changes in write.deletes:
            if not any(change.edit in failures for change in changes):
                self._delete_line(text, current)
        return failures

    def _put_names(self, put: Put, current: list[str]) -> Failures:
        """Add a line; if Pi-hole refuses a shared line, add each of its names alone."""
        error = self._put_line(put.text, current)
        if error is None:
            return {}
        if len(put.changes) < 2:
            return {change.edit: error for change in put.changes}
        failures: Failures = {}
        for change in put.changes:
            failures |= self._put_names(Put(change.put or "", (change,)), current)
        return failures

    def _put_line(self, text: str, current: list[str]) -> PiholeError | None:
        """Add a line; return the error if Pi-hole refuses this line."""
        response = self._session.request("PUT", f"{HOSTS_PATH}/{quote(text, safe='')}")
        if response.status < 300:
            current.append(text)
        # An earlier write without a response may have added this line, byte for byte.
        elif responses.get_error_message(response) != "Item already present":
            self._check_blocked(response, current)
            error = responses.make_refusal_error(response, f"writing {text!r}")
            if (
                error.kind is not FailureClass.INVALID
                or responses.parse_rejected_line_index(response) is None
            ):
                raise error
            return _make_refused_line_error(text, response)
        return None

    def _delete_line(self, text: str, current: list[str]) -> None:
        response = self._session.request("DELETE", f"{HOSTS_PATH}/{quote(text, safe='')}")
        # 404 means that the line does not exist any more.
        if response.status not in (204, 404):
            self._check_blocked(response, current)
            raise responses.make_refusal_error(response, f"deleting {text!r}")
        # Of equal lines, Pi-hole removes the first one as well.
        current.remove(text)

    def _check_blocked(self, response: PiholeResponse, current: Sequence[str]) -> None:
        """Raise if the refusal is about another line: Pi-hole validates all lines at each write."""
        # The position of a new line is the length of the list.
        index = responses.parse_rejected_line_index(response)
        if index is not None and index < len(current):
            raise self._make_blocking_line_error(current[index], response)

    def _make_blocking_line_error(self, text: str, response: PiholeResponse) -> PiholeError:
        ours = is_ours(text, self._rules.marker) or self._rules.is_legacy(text)
        owner = "that pic wrote" if ours else "of another owner"
        return make_invalid_error(
            f"Pi-hole refuses every change of its local DNS records because of a line {owner}:"
            f" {text!r}: {responses.describe_rejected_line(response)}."
            " Correct or remove the line in pihole.toml or in the web interface"
        )


def check_rights(session: Session) -> None:
    """Check for settings that make Pi-hole refuse a write, or accept it and lose it later.

    Raises:
        PiholeError: There is such a setting, or Pi-hole did not return its configuration.
    """
    # With misc.readOnly, Pi-hole answers PUT and DELETE with success and forgets them at its next
    # start. So the response to a write does not show the problem.
    detail = session.get(f"{HOSTS_PATH}?detailed=true", "reading its configuration")
    if get_config_value(detail, "dns", "hosts", "flags", "env_var") is True:
        raise make_invalid_error(responses.ENVIRONMENT)
    misc = session.get("/api/config/misc/readOnly?detailed=true", "reading its configuration")
    if get_config_value(misc, "misc", "readOnly", "value") is True:
        fixed = get_config_value(misc, "misc", "readOnly", "flags", "env_var") is True
        message = responses.READ_ONLY_BY_VARIABLE if fixed else responses.READ_ONLY
        raise PiholeError(message, kind=FailureClass.AUTH)


def get_config_value(response: Raw, *path: str) -> object:
    """Return a value of Pi-hole's configuration; None if the response has no such path."""
    # Pi-hole answers a path that it does not have with an empty object and status 200.
    return get_map(response, "config", *path[:-1]).get(path[-1])


def _select_blamed_changes(
    changes: Sequence[hosts_lines.LineChange], response: PiholeResponse
) -> Sequence[hosts_lines.LineChange]:
    """Return the changes that a refusal of a shared line is about: all, if it names no host."""
    complaint = responses.describe_rejected_line(response)
    named = [change for change in changes if f'"{change.edit.host}"' in complaint]
    return named or changes


def _make_refused_line_error(text: str, response: PiholeResponse) -> PiholeError:
    return make_invalid_error(
        f"Pi-hole refuses {text!r}: {responses.describe_rejected_line(response)}"
    )


def _make_overwritten_errors(merged: hosts_lines.Merged, lost: Sequence[str]) -> Failures:
    """Return an error for each edit that another program has undone every time.

    Raises:
        PiholeError: Pi-hole has lost foreign lines instead.
    """
    if lost:
        raise PiholeError(
            "Pi-hole lost lines of other owners while pic was writing, and does not accept them"
            f" again: {', '.join(map(repr, lost))}. Another program writes its records too: let"
            " only one program do so"
        )
    error = PiholeError(
        f"Pi-hole lost pic's changes {MAX_WRITES} times, because another program writes its local"
        " DNS records at the same time. Let only one program do so"
    )
    return {change.edit: error for change in merged.changes}


def parse_shadows(cname_records: Iterable[str], dnsmasq_lines: Iterable[str]) -> dict[str, str]:
    """Return a text about the CNAME or `host-record` that answers for a host, by host.

    Measured with dnsmasq: a CNAME of exactly the host wins over a record, and a `host-record`
    answers too. A CNAME with a wildcard, `address=` and `server=` do not apply to a host with a
    record.

    Args:
        cname_records: Entries such as `alias,target` or `alias,other,target,300`.
        dnsmasq_lines: Lines of a dnsmasq configuration, such as `cname=alias,target`.
    """
    return {
        **dict(_parse_dnsmasq_lines(dnsmasq_lines)),
        **dict(shadow for record in cname_records for shadow in _parse_cname(record, CNAMES)),
    }


def _parse_dnsmasq_lines(lines: Iterable[str]) -> Iterator[tuple[str, str]]:
    for line in lines:
        option, _, value = line.partition("#")[0].partition("=")
        match option.strip().removeprefix("--"):
            case "cname":
                yield from _parse_cname(value, LINES)
            case "host-record":
                yield from _parse_host_record(value)
            case _:
                continue


def _parse_cname(record: str, source: str) -> Iterator[tuple[str, str]]:
    tokens = [token.strip() for token in record.split(",")]
    # The last token may be the time to live.
    *aliases, canonical_name = tokens[:-1] if tokens[-1].isdecimal() else tokens
    for alias in aliases:
        yield normalise_name(alias), f"{normalise_name(canonical_name)}, a CNAME of {source}"


def _parse_host_record(value: str) -> Iterator[tuple[str, str]]:
    tokens = [token.strip() for token in value.split(",")]
    addresses = [address for token in tokens if (address := normalise_address(token))]
    for name in tokens:
        if not name.isdecimal() and normalise_address(name) is None:
            yield normalise_name(name), f"{', '.join(addresses)} too, a host-record of {LINES}"
