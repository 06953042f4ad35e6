"""Asks hosts over HTTPS what they answer, as a visitor without a login would, for `--probe`.

Each host gets one request. No redirect is followed, certificates are verified, and both the number
of hosts and the time have a limit.
"""

import contextlib
import http.client
import socket
import ssl
from collections.abc import Callable, Mapping
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from enum import StrEnum
from functools import partial
from threading import Timer
from urllib.parse import urlsplit

from pic.cluster import status
from pic.cluster.readiness import ReadyState
from pic.cluster.status import StatusReport, StatusRow
from pic.core.frozen import frozen
from pic.report.review import Access

MOST_HOSTS, AT_ONCE = 100, 8
# Seconds for each step, and for a request as a whole.
STEP_SECONDS, REQUEST_SECONDS = 5.0, 10.0
NOT_ASKED = "not asked"
SENT = {"User-Agent": "pic-probe", "Accept": "*/*", "Connection": "close"}

# Badger redirects to a page below this path of the dashboard (verifySession.ts of Pangolin), and
# refuses with 401 and this text. Traefik answers with this page where no router matches.
_LOGIN_PATH = "/auth/resource/"
_REFUSED = b"Unauthorized"
_NO_ROUTE = b"404 page not found"
_GATEWAY = (502, 503, 504)

Connect = Callable[[str], http.client.HTTPConnection]
Read = Callable[[], StatusReport]
Ask = Callable[[str, str], "Found"]


class Kind(StrEnum):
    """What answers at a host."""

    LOGIN = "login page"
    BACKEND = "backend"
    REFUSED = "refused"
    NOTHING = "nothing"


# What a visitor without a login must find, by the access of the live object. A block may also be
# carried out by having no route.
_EXPECTED: Mapping[str, frozenset[Kind]] = {
    Access.PUBLIC: frozenset({Kind.BACKEND}),
    Access.RULES_ONLY: frozenset({Kind.BACKEND}),
    Access.LOGIN: frozenset({Kind.LOGIN}),
    Access.LOGIN_OR_RULE: frozenset({Kind.LOGIN}),
    Access.BLOCKED: frozenset({Kind.REFUSED, Kind.NOTHING}),
    Access.OFF: frozenset({Kind.REFUSED, Kind.NOTHING}),
}


@frozen
class Found:
    """What a host answers, and how pic knows."""

    kind: Kind
    detail: str

    def __str__(self) -> str:
        """Return both, for a reader."""
        return f"{self.kind} ({self.detail})"


def probed(read: Read, ask: Ask, namespace: str = "") -> StatusReport:
    """Read a report, ask its hosts, and add what they answer.

    Args:
        read: Reads the report.
        ask: Asks one host for a path, as `ask` does.
        namespace: Only the hosts of this namespace; all if it is empty.
    """
    report = read()
    wanted = [row for row in report.rows if row.host and namespace in ("", row.namespace)]
    rows = {row.key: replace(row, probe=NOT_ASKED) for row in wanted}
    chosen = [row for row in wanted if row.path][:MOST_HOSTS]
    with ThreadPoolExecutor(AT_ONCE) as pool:
        answers = pool.map(ask, [row.host for row in chosen], [row.path for row in chosen])
        rows |= {row.key: _judged(row, answer) for row, answer in zip(chosen, answers, strict=True)}
    return status.sort_rows(rows.get(row.key, row) for row in report.rows)


def asking(connect: Connect | None = None) -> Ask:
    """Return a function that asks a host; all of its requests verify certificates alike."""
    return partial(ask, connect or opener())


def opener() -> Connect:
    """Return a function that opens connections, which verifies certificates."""
    return partial(_open, ssl.create_default_context())


def ask(connect: Connect, host: str, path: str, seconds: float = REQUEST_SECONDS) -> Found:
    """Ask a host for a path, without following a redirect.

    Args:
        connect: Opens a connection to a host.
        host: The host.
        path: The path.
        seconds: The limit of the request as a whole, once the connection is open.
    """
    try:
        return _asked(connect(host), path, seconds)
    except (OSError, ValueError, http.client.HTTPException) as error:
        return Found(Kind.NOTHING, _reason(error))


def _asked(connection: http.client.HTTPConnection, path: str, seconds: float) -> Found:
    connection.connect()
    # A server that answers byte by byte keeps every step short and would never end.
    timer = Timer(seconds, _cut, [connection])
    timer.start()
    try:
        connection.request("GET", path, headers=SENT)
        with connection.getresponse() as response:
            location = response.getheader("Location") or ""
            return judge(response.status, location, response.read1(len(_NO_ROUTE)))
    finally:
        timer.cancel()
        connection.close()


def judge(code: int, location: str, start: bytes) -> Found:
    """Say what has answered.

    Args:
        code: The HTTP status.
        location: The header Location.
        start: The start of the body.
    """
    is_redirect = 300 <= code < 400
    if is_redirect and urlsplit(location).path.startswith(_LOGIN_PATH):
        return Found(Kind.LOGIN, str(code))
    is_badger = code == http.HTTPStatus.UNAUTHORIZED and start.strip() == _REFUSED
    if is_badger or code == http.HTTPStatus.FORBIDDEN:
        return Found(Kind.REFUSED, str(code))
    if code == http.HTTPStatus.NOT_FOUND and start == _NO_ROUTE:
        return Found(Kind.NOTHING, f"{code}, no route")
    if code in _GATEWAY:
        return Found(Kind.NOTHING, f"{code}, no backend answers")
    return Found(Kind.BACKEND, str(code))


def _open(context: ssl.SSLContext, host: str) -> http.client.HTTPConnection:
    return http.client.HTTPSConnection(host, timeout=STEP_SECONDS, context=context)


def _cut(connection: http.client.HTTPConnection) -> None:
    # Closing alone would not wake a thread that reads.
    with contextlib.suppress(OSError, ValueError, AttributeError):
        connection.sock.shutdown(socket.SHUT_RDWR)


def _reason(error: Exception) -> str:
    if isinstance(error, ssl.SSLCertVerificationError):
        return f"its certificate is not valid: {error.verify_message}"
    if isinstance(error, TimeoutError):
        return f"no answer within {STEP_SECONDS:g} s"
    return str(error) or type(error).__name__


def _judged(row: StatusRow, found: Found) -> StatusRow:
    row = replace(row, probe=str(found))
    # A login that has no page, such as a basic one, refuses too.
    may_refuse = row.ruled or row.access == Access.LOGIN
    is_expected = found.kind in _EXPECTED.get(row.access, frozenset(Kind))
    if is_expected or (may_refuse and found.kind is Kind.REFUSED):
        return row
    message = "; ".join(filter(None, (row.message, _problem(row, found))))
    return replace(row, readiness=ReadyState.ERROR, message=message)


def _problem(row: StatusRow, found: Found) -> str:
    if row.access in (Access.LOGIN, Access.LOGIN_OR_RULE) and found.kind is Kind.BACKEND:
        return (
            f"the backend answers a request without a login ({found.detail}): its rules let this"
            " machine pass, or the login does not work"
        )
    return f"a request over HTTPS finds {found}"
