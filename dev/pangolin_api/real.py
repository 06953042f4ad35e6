"""Talks to a real Pangolin, in an organisation that is there for tests alone."""

import http.client
import json
import ssl
from collections.abc import Mapping
from contextlib import closing
from dataclasses import dataclass, field
from functools import cached_property
from typing import Any, Self
from urllib.parse import urlsplit

from dev.pangolin_api.messages import Answer, Request, Row
from dev.pangolin_api.profiles import V1_18, V1_19, V1_22, V1_24, V1_27, V1_29, Version

URL, ORG, KEY, CA = (f"PANGOLIN_TEST_{name}" for name in ("URL", "ORG", "KEY", "CA"))
SECONDS = 30
OPENAPI = "/v1/openapi.json"
_PASSED_ON = ("Retry-After", "Location")
# openapi.json names no version, but each profile has a word that the ones before it lack.
_WORDS = {
    V1_19: "resourcePolicyId",
    V1_22: "/public-resource/",
    V1_24: "requestHeaders",
    V1_27: "matchBaseDomain",
    V1_29: "requestLogging",
}


class UnfitError(Exception):
    """The real Pangolin is not set up as tests/README.md asks."""


def listing(org: str, kind: str) -> str:
    """Return the path of a list with all rows; the lists page in two ways."""
    query = "limit=1000&offset=0" if kind == "domains" else "page=1&pageSize=1000"
    return f"/org/{org}/{kind}?{query}"


def data_of(answer: Answer) -> Any:
    """Return the data of an answer.

    Raises:
        UnfitError: It is a refusal.
    """
    if isinstance(answer.body, str) or answer.status >= 300:
        raise UnfitError(f"the Pangolin for tests answers {answer.status}: {answer.body}")
    return answer.body["data"]


@dataclass
class Real:
    """A real Pangolin, and an organisation for tests, which has no resources.

    Attributes:
        ca: A file with the authority of its certificate, if the machine does not know it.
    """

    url: str
    org: str
    key: str = field(repr=False)
    ca: str | None = None
    _is_ours: bool = False
    _settled: dict[str, list[Row]] = field(default_factory=dict, repr=False)

    @classmethod
    def of(cls, environment: Mapping[str, str]) -> Self | None:
        """Return the Pangolin that the environment names, if it names one."""
        if not environment.get(URL):
            return None
        url = environment[URL].rstrip("/").removesuffix("/v1")
        return cls(url, environment[ORG], environment[KEY], environment.get(CA))

    def send(self, request: Request) -> Answer:
        """Send a request and return its answer."""
        place = urlsplit(self.url)
        with closing(self._connection(place.scheme, place.netloc)) as connection:
            headers = {"Content-Type": "application/json"}
            if request.authorization:
                headers["Authorization"] = request.authorization
            # At the dashboard's address, the path of the API stands in place of `/v1`.
            target = (place.path or "/v1") + request.target.removeprefix("/v1")
            connection.request(request.method, target, request.body or None, headers)
            response = connection.getresponse()
            text = response.read().decode()
            is_json = "json" in (response.getheader("Content-Type") or "")
            kept = {it: response.headers[it] for it in _PASSED_ON if it in response.headers}
        return Answer(response.status, json.loads(text) if is_json else text, kept)

    def ask(self, method: str, path: str, body: object = None) -> Any:
        """Send a request with the key, and return the data of its answer."""
        content = b"" if body is None else json.dumps(body).encode()
        return data_of(self.send(Request(method, f"/v1{path}", f"Bearer {self.key}", content)))

    @cached_property
    def openapi(self) -> Answer:
        """Its openapi.json, which is asked for once: it is large, and every client reads it."""
        return self.send(Request("GET", OPENAPI))

    @cached_property
    def version(self) -> Version:
        """The profile that is nearest to it."""
        document = json.dumps(self.openapi.body)
        return max((it for it, word in _WORDS.items() if word in document), default=V1_18)

    def rows(self, kind: str) -> list[Row]:
        """List its sites, domains, roles or users; once, because no test changes them."""
        if kind not in self._settled:
            self._settled[kind] = self.ask("GET", listing(self.org, kind))[kind]
        return self._settled[kind]

    def claim(self) -> None:
        """Make sure, once, that every resource of the organisation is one that tests make.

        Raises:
            UnfitError: It has resources.
        """
        if not self._is_ours and self._resources():
            raise UnfitError(f"organisation {self.org} must have no resources")
        self._is_ours = True

    def clear(self) -> None:
        """Delete the resources that tests have made."""
        self.claim()
        for path in self._resources():
            self.ask("DELETE", path)

    def _resources(self) -> list[str]:
        """Return the paths of the public and the private resources."""
        public = self.ask("GET", listing(self.org, "resources"))["resources"]
        private = self.ask("GET", listing(self.org, "site-resources"))["siteResources"]
        return [
            *(f"/resource/{row['resourceId']}" for row in public),
            *(f"/site-resource/{row['siteResourceId']}" for row in private),
        ]

    def _connection(self, scheme: str, place: str) -> http.client.HTTPConnection:
        if scheme == "http":
            return http.client.HTTPConnection(place, timeout=SECONDS)
        context = ssl.create_default_context(cafile=self.ca)
        return http.client.HTTPSConnection(place, timeout=SECONDS, context=context)
