"""Visits the hosts of a real Pangolin as a browser does, and logs in as its login page would."""

import base64
import email.policy
import http.client
import json
import mailbox
import re
import socket
import ssl
import time
from collections.abc import Mapping
from contextlib import closing
from ipaddress import ip_address
from typing import Any, Literal
from urllib.parse import urlsplit

from dev.pangolin_api.decisions.publishing import Published
from dev.pangolin_api.decisions.table import ADMIN, MEMBER
from dev.pangolin_api.real import SECONDS, UnfitError
from dev.pangolin_api.visitors import Visitor

type Seen = Literal["backend", "login page", "basic prompt", "refused", "nothing"]
_MAIL_SECONDS = 2
_AGENT = {"User-Agent": "Mozilla/5.0"}
_STATUS: dict[int, Seen] = {200: "backend", 401: "refused", 403: "refused", 404: "nothing"}


class Browser:
    """A browser that forgets its cookies after each visit.

    Args:
        settings: The variables of tests/README.md, without `PANGOLIN_TEST_`.
    """

    def __init__(self, settings: Mapping[str, str]) -> None:
        address, _, port = settings["PROXY"].rpartition(":")
        self._proxy = (address, int(port))
        self._context = ssl.create_default_context(cafile=settings["PROXY_CA"])
        self._dashboard, self._internal = settings["DASHBOARD"], settings["INTERNAL"]
        self._mail = mailbox.Maildir(settings["MAIL"], create=False)
        logins = {
            MEMBER: {"email": settings["USER"], "password": settings["PASSWORD"]},
            ADMIN: {"email": settings["ADMIN"], "password": settings["ADMIN_PASSWORD"]},
        }
        self._sessions = {
            user: _post(self._dashboard, "/auth/login", login)[0] for user, login in logins.items()
        }
        if not all(self._sessions.values()):
            raise UnfitError("the user or the administrator for tests cannot sign in")

    def visit(self, resource: Published, path: str, visitor: Visitor) -> Seen:
        """Say what a visitor sees."""
        if resource.host.startswith("tcp:"):
            return self._connect(int(resource.host.removeprefix("tcp:")))
        headers = dict(_AGENT)
        if visitor.basic:
            headers["Authorization"] = f"Basic {base64.b64encode(visitor.basic.encode()).decode()}"
        if visitor.link:
            headers["P-Access-Token-Id"], _, headers["P-Access-Token"] = visitor.link.partition(".")
        if not ip_address(visitor.ip).is_loopback:
            return self._verify(resource.host, path, visitor.ip, headers)
        if token := self._log_in(resource.number, visitor):
            exchange = f"/?resource_session_request_param={token}"
            headers["Cookie"] = _cookie(self._get(resource.host, exchange, visitor.ip, _AGENT))
        return _seen(self._get(resource.host, path, visitor.ip, headers))

    def _log_in(self, resource: int, visitor: Visitor) -> str:
        """Return the token that the proxy exchanges for a cookie, if the login succeeds."""
        if visitor.user:
            path = f"/resource/{resource}/get-exchange-token"
            _, data = _post(self._internal, path, {}, self._sessions[visitor.user])
            return str(data.get("requestToken", ""))
        page = f"/auth/resource/{resource}"
        for name, secret in (("password", visitor.password), ("pincode", visitor.pincode)):
            if secret:
                _, data = _post(self._dashboard, f"{page}/{name}", {name: secret})
                return str(data.get("session", ""))
        if not visitor.email:
            return ""
        earlier, body = set(self._mail.keys()), {"email": visitor.email}
        if not _post(self._dashboard, f"{page}/whitelist", body)[1]:
            return ""
        if not (code := self._wait_for_code(earlier)):
            return ""
        _, data = _post(self._dashboard, f"{page}/whitelist", {**body, "otp": code})
        return str(data["session"])

    def _wait_for_code(self, earlier: set[str]) -> str:
        """Read the mailed code; empty if none comes.

        Newer versions answer each address alike, and send the mail only after that answer.
        """
        deadline = time.monotonic() + _MAIL_SECONDS
        while not (new := set(self._mail.keys()) - earlier):
            if time.monotonic() > deadline:
                return ""
            time.sleep(0.05)
        [key] = new
        mail = email.message_from_bytes(self._mail.get_bytes(key), policy=email.policy.default)
        self._mail.remove(key)
        return str(re.findall(r">\s*([0-9A-Za-z]{8})\s*</span>", mail.get_content())[0])

    def _get(
        self, host: str, path: str, source: str, headers: Mapping[str, str]
    ) -> http.client.HTTPResponse:
        with (
            socket.create_connection(self._proxy, SECONDS, (source, 0)) as plain,
            closing(http.client.HTTPConnection(host)) as connection,
        ):
            connection.sock = self._context.wrap_socket(plain, server_hostname=host)
            connection.request("GET", path, headers=headers)
            response = connection.getresponse()
            response.read()
            return response

    def _verify(self, host: str, path: str, address: str, headers: Mapping[str, str]) -> Seen:
        """Ask Pangolin as the proxy would, for an address that this machine does not have."""
        request = {"scheme": "https", "host": host, "path": path, "method": "GET", "tls": True}
        known = {"sessions": {}, "headers": headers, "requestIp": address, "badgerVersion": "1.6.1"}
        body = {**request, **known, "originalRequestURL": f"https://{host}{path}"}
        _, data = _post(self._internal, "/badger/verify-session", body)
        if data.get("headerAuthChallenged"):
            return "basic prompt"
        if data.get("redirectUrl"):
            return "login page"
        return "backend" if data["valid"] else "refused"

    def _connect(self, port: int) -> Seen:
        with closing(http.client.HTTPConnection(self._proxy[0], port, SECONDS)) as connection:
            try:
                connection.request("GET", "/")
                return _seen(connection.getresponse())
            except ConnectionError:
                return "nothing"


def _seen(response: http.client.HTTPResponse) -> Seen:
    if response.getheader("WWW-Authenticate"):
        return "basic prompt"
    if "/auth/resource/" in (response.getheader("Location") or ""):
        return "login page"
    if response.status not in _STATUS:
        raise UnfitError(f"the proxy answers {response.status}")
    return _STATUS[response.status]


def _post(url: str, path: str, body: object, cookie: str = "") -> tuple[str, Mapping[str, Any]]:
    """Return the cookie and the data of an answer; both are empty if the login is refused."""
    place = urlsplit(url)
    kind = http.client.HTTPSConnection if place.scheme == "https" else http.client.HTTPConnection
    headers = {"Content-Type": "application/json", "X-CSRF-Token": "x-csrf-protection"}
    with closing(kind(place.netloc, timeout=SECONDS)) as connection:
        connection.request("POST", f"/api/v1{path}", json.dumps(body), headers | {"Cookie": cookie})
        response = connection.getresponse()
        # A limit or a fault of the server must not be recorded as a decision about the visitor.
        if response.status == 429 or response.status >= 500:
            raise UnfitError(f"the Pangolin for tests answers {response.status} for {path}")
        return _cookie(response), json.load(response)["data"] or {}


def _cookie(response: http.client.HTTPResponse) -> str:
    return (response.getheader("Set-Cookie") or "").partition(";")[0]
