"""Opens and closes one session of Pi-hole's API, version 6.

Pi-hole allows 16 sessions at once. A session that does not log out stays in use for half an hour,
so pic logs out even after an error.
"""

import contextlib
import ssl
from collections.abc import Callable
from typing import Self

from pic.core import wording
from pic.core.errors import FailureClass, PiholeError
from pic.core.http import NoResponseError
from pic.core.json_values import Raw, as_str
from pic.targets.pihole.client import responses
from pic.targets.pihole.client.dns_local import RECORDS_PATH
from pic.targets.pihole.client.http import PiholeClient, PiholeResponse
from pic.targets.pihole.client.protocol import make_invalid_error

ATTEMPTS = 3
# Seconds. Pi-hole counts the logins within each second of its clock, so a longer pause is enough.
PAUSE = 1.1
# How many pauses Pi-hole may take to restart after a write, as it does with dns.hostsLocal.
RESTART_PAUSES = 8

_GONE = (ConnectionError, ssl.SSLEOFError, ssl.SSLZeroReturnError)


class Session:
    """Sends requests with a session id, and logs in again if Pi-hole has forgotten the session."""

    def __init__(self, client: PiholeClient, password: str, sleep: Callable[[float], None]) -> None:
        self._client = client
        self._password = password
        self._sleep = sleep
        # None before the login. It stays None if Pi-hole has no password: then it has no sessions.
        self._sid: str | None = None
        self._may_restart = False

    def __enter__(self) -> Self:
        """Log in.

        Raises:
            PiholeError: Pi-hole does not answer, or refuses the login.
        """
        self._log_in()
        return self

    def __exit__(self, *_: object) -> None:
        """Log out; ignore a failure, because the work is already done."""
        with contextlib.suppress(PiholeError):
            if self._sid is not None:
                self._send("DELETE", "/api/auth")
        self._sid = None

    def request(self, method: str, path: str, body: Raw | None = None) -> PiholeResponse:
        """Send a request and return its response, whatever its status.

        Raises:
            PiholeError: Pi-hole does not answer, or refuses a new login.
        """
        may_restart = self._may_restart
        self._may_restart = False
        send = self._send_through_restart if may_restart else self._send
        response = send(method, path, body)
        if response.status == 401:
            self._log_in()
            response = self._send(method, path, body)
        self._may_restart = may_restart or (method != "GET" and response.status < 300)
        return response

    def _send_through_restart(self, method: str, path: str, body: Raw | None) -> PiholeResponse:
        """Repeat a request while Pi-hole is away. Each request of pic may arrive twice."""
        for _ in range(RESTART_PAUSES):
            try:
                response = self._send(method, path, body)
            except PiholeError as error:
                cause = error.__cause__
                if not (isinstance(cause, NoResponseError) and isinstance(cause.root, _GONE)):
                    raise
            else:
                # A proxy answers so for a server that is away.
                if response.status != 502:
                    return response
                self._sleep(PAUSE)
        return self._send(method, path, body)

    def get(self, path: str, action: str) -> Raw:
        """Return the JSON object at a path.

        Args:
            path: The path below the URL.
            action: The purpose of the request, for the error message.

        Raises:
            PiholeError: Pi-hole did not return the object.
        """
        response = self.request("GET", path)
        if response.status != 200:
            raise responses.make_refusal_error(response, action)
        return response.data

    def _send(self, method: str, path: str, body: Raw | None = None) -> PiholeResponse:
        if not self._client.settled:
            # Pi-hole may still work on a request without a response, and two at once can crash it.
            self._sleep(PAUSE)
        headers = {} if self._sid is None else {"X-FTL-SID": self._sid}
        return self._client.send(method, path, body, headers)

    def _log_in(self) -> None:
        self._sid = None
        response = self._try_login()
        session = response.data.get("session")
        if response.status != 200 or not isinstance(session, dict) or not session.get("valid"):
            raise self._make_login_error(response)
        sid = session.get("sid")
        self._sid = None if sid is None else _require_valid_session_id(as_str(sid))

    def _try_login(self) -> PiholeResponse:
        """Send the password, and again after a pause if the rate limit may have refused it.

        Over the limit, Pi-hole answers a correct app password as if it were wrong. So this also
        tries once more after a 401.
        """
        response = self._send("POST", "/api/auth", {"password": self._password})
        for attempt in range(1, ATTEMPTS):
            limited = responses.get_error_key(response) == "rate_limiting"
            if not limited and not (response.status == 401 and attempt == 1):
                break
            self._sleep(PAUSE)
            response = self._send("POST", "/api/auth", {"password": self._password})
        return response

    def _make_login_error(self, response: PiholeResponse) -> PiholeError:
        if "2FA" in responses.get_error_message(response):
            return PiholeError(responses.describe_second_factor(), kind=FailureClass.AUTH)
        api = wording.name_setting("piholeApi")
        reason = responses.get_error_message(response) or response.text or "no message"
        other_server = (
            f"{self._client.url} answers, but not as a Pi-hole of version 6 does"
            f" ({response.status}: {reason}). Check {wording.name_setting('piholeUrl')}."
        )
        other_api = f"For a server with the API {RECORDS_PATH}, set {api} to dns-local"
        # Version 6 refuses a password with a session or an error key, so no other 401 is about it.
        is_v6 = "session" in response.data or responses.get_error_key(response)
        if response.status == 401 and not is_v6:
            return PiholeError(
                f"{other_server} A proxy there must not ask for a login of its own. {other_api}",
                kind=FailureClass.AUTH,
            )
        if response.status in (401, 403, 429) or response.status >= 500:
            return responses.make_refusal_error(response, "logging in")
        return make_invalid_error(
            f"{other_server} If that is right, upgrade Pi-hole to v6.0.3 or newer, which {api} v6"
            f" needs. {other_api}"
        )


def _require_valid_session_id(sid: str) -> str:
    # A line break in a header would start another header.
    if not sid.isascii() or not sid.isprintable():
        raise PiholeError("Pi-hole returned a session id that an HTTP header cannot hold")
    return sid
