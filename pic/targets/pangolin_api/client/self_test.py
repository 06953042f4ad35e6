"""Tries each kind of access on one resource without targets, which is never public.

The Pangolin of a user is soon newer than any that pic was run against. This finds what it does
differently before a host depends on it.
"""

from collections.abc import Callable, Iterator, Mapping
from dataclasses import replace
from typing import Any

from pic.core.errors import FailureClass, PangolinError
from pic.core.frozen import frozen
from pic.model import access
from pic.model.published import PublicResource
from pic.targets.pangolin_api.client import answers, naming, readback, reading
from pic.targets.pangolin_api.client.client import Client
from pic.targets.pangolin_api.client.errors import NotInForceError, UnfinishedError
from pic.targets.pangolin_api.client.model import BLOCK, SSO, Live, Rule, Wanted

_NAME = "pic-self-test"
_INNER = "inner.example.com"
_RULES = (
    Rule(1, "ACCEPT", "IP", "192.0.2.1"),
    Rule(2, "PASS", "CIDR", "192.0.2.0/24"),
    Rule(3, "DROP", "COUNTRY", "AQ"),
    Rule(4, "DROP", "ASN", "AS64500"),
    Rule(5, "DROP", "PATH", "/*"),
)
Fields = Mapping[str, Any]


@frozen
class Result:
    """What became of one feature.

    Attributes:
        error: Why it fails; None if it works, or was not tried.
        untried: Why it was not tried; empty if it was.
    """

    feature: str
    error: PangolinError | None = None
    untried: str = ""


def run(client: Client, stack_id: str) -> list[Result]:
    """Try every feature, and delete the resource, also after an interrupt.

    Raises:
        PangolinError: The organisation has no place for the resource, or cannot be listed.
    """
    test = _Test(client, _wanted(client, stack_id))
    test.clear()  # what a killed run has left
    try:
        results = list(test.features())
    finally:
        removal = _tried("removal", test.clear)
    return [*results, removal]


def _wanted(client: Client, stack_id: str) -> Wanted:
    domains = [it for it in client.reader.domains() if it.verified and not it.exact]
    if not domains:
        raise PangolinError(
            "the organisation has no verified base domain that can have a host below it",
            kind=FailureClass.INVALID,
        )
    domain = min(domains, key=lambda it: it.base)
    # Without the hyphen at the end, no stack takes it for one of its hosts.
    label = naming.prefix("self-test", stack_id).removesuffix("-").lower()
    return Wanted(f"{label}.{domain.base}", label, domain.id, label, (), sso=False)


def _tried(feature: str, work: Callable[[], None]) -> Result:
    try:
        work()
    except PangolinError as error:
        cause = error.__cause__ if isinstance(error, UnfinishedError) else error
        if isinstance(cause, NotInForceError):
            return Result(feature, _differs(cause.gaps))
        return Result(feature, error)
    return Result(feature)


def _differs(how: str) -> PangolinError:
    return PangolinError(f"Pangolin accepts it, but {how}")


class _Test:
    """The resource of the test."""

    def __init__(self, client: Client, wanted: Wanted) -> None:
        self._client, self._reader, self._wanted = client, client.reader, wanted
        self._id = 0

    def features(self) -> Iterator[Result]:
        yield _tried("public host", self._create)
        if not self._id:
            return
        yield self._feature("login", {"sso": True}, {"sso": False}, {"sso": True})
        yield self._feature("block", {"block": True}, {"block": False})
        yield self._members("roles", self._role)
        yield self._members("users", self._user)
        emails = frozenset({f"{_NAME}@example.com", "*@example.org"})
        yield self._feature("whitelist", {"emails": emails}, {"emails": frozenset()})
        yield self._feature("rules", {"rules": _RULES}, {"rules": _RULES[2:]}, {"rules": ()})
        yield self._feature("headers", {"headers": ("X-Pic: test",)}, {"headers": ()})
        yield self._feature("host header", {"host_header": _INNER}, {"host_header": ""})
        yield self._feature("TLS name", {"tls_server_name": _INNER}, {"tls_server_name": ""})
        yield self._feature("sticky session", {"sticky": True}, {"sticky": False})

    def clear(self) -> None:
        """Delete the resource of the test, and look that it is gone."""
        rows = self._rows()
        for row in rows:
            self._client.delete(row.id)
        if rows and self._rows():
            raise _differs(f"it still has {self._wanted.host}: delete that in the dashboard")

    def _rows(self) -> list[PublicResource]:
        rows = self._reader.at(self._wanted.host)
        return [it for it in rows if naming.is_ours(it, self._wanted.nice_id) and not it.targets]

    def _create(self) -> None:
        try:
            self._id = self._client.create(self._wanted)
        except UnfinishedError as error:
            self._id = error.resource
            raise
        self._check(self._wanted)
        self._check_list(self._wanted)

    def _role(self) -> frozenset[object]:
        return frozenset([it.id for it in self._reader.roles() if not it.admin][:1])

    def _user(self) -> frozenset[object]:
        return frozenset(it.id for it in self._reader.users()[:1])

    def _members(self, part: str, some: Callable[[], frozenset[object]]) -> Result:
        try:
            ids = some()
        except PangolinError as error:
            return Result(part, error)
        if not ids:
            return Result(part, untried=f"the organisation has no {part} that can be named")
        return self._feature(part, {part: ids}, {part: frozenset()})

    def _feature(self, name: str, *states: Fields) -> Result:
        def work() -> None:
            for fields in states:
                live = self._live(replace(self._wanted, **fields))
                # What an earlier feature has left must not fail this one.
                left = {"sso": live.flag(SSO) is not False, "block": bool(live.flag(BLOCK))}
                wanted = replace(self._wanted, **{**left, **fields})
                self._client.update(live, wanted)
                self._check(wanted)
                if "sso" in fields:
                    self._check_list(wanted)

        return _tried(name, work)

    def _live(self, wanted: Wanted) -> Live:
        live = self._reader.live(self._id, wanted)
        if live is None:
            raise PangolinError(f"someone has deleted {wanted.host}: run the test again")
        return live

    def _check_list(self, wanted: Wanted) -> None:
        """Read the login as a run does that has nothing to do."""
        if [row.sso for row in self._rows() if row.id == self._id] != [wanted.sso]:
            raise _differs("its list of resources does not show that login")

    def _check(self, wanted: Wanted) -> None:
        live = self._live(wanted)
        for error in live.unread.values():
            raise error
        problems = [
            readback.unknown(live, wanted),
            *(gap.text for gap in readback.gaps(live, wanted)),
            *_of_requests(live, wanted),
        ]
        if any(problems):
            raise _differs(", ".join(filter(None, problems)))
        if live.hides_users:
            raise PangolinError(
                "pic cannot read back which users pass: tick"
                f' "{answers.label(reading.POLICY_ACTION)}" for the key',
                kind=FailureClass.AUTH,
            )


def _of_requests(live: Live, wanted: Wanted) -> Iterator[str]:
    """Yield what differs in how requests go on."""
    pairs = {
        "headers": (wanted.headers, access.header_lines(live.fields.get("headers"))),
        "setHostHeader": (wanted.host_header, live.fields.get("setHostHeader")),
        "tlsServerName": (wanted.tls_server_name, live.fields.get("tlsServerName")),
        "stickySession": (wanted.sticky, live.fields.get("stickySession")),
    }
    for name, (asked, found) in pairs.items():
        if asked is not None and (asked or None) != (found or None):
            yield f"{name} reads back as {found!r}"
