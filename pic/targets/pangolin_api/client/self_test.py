"""Tries each kind of access on resources of its own, through which nothing can be reached.

The Pangolin of a user is soon newer than any that pic was run against. This finds what it does
differently before a host depends on it.

The host and the ports have no backends, so the proxy gets no route for them. A private resource
must have a destination, and gets a name that no DNS has.
"""

import secrets
from abc import ABC, abstractmethod
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any

from pic.core import wording
from pic.core.errors import FailureClass, PangolinError
from pic.model.access_control import access
from pic.model.backends import Backend
from pic.model.pass_through import OPTIONS, Option, OptionValues
from pic.model.ports import TCP, UDP, Port
from pic.model.published import BaseDomain, PublicResource, format_nice_id_prefix
from pic.model.resource_id import NO_ID, ResourceId
from pic.targets.pangolin_api.client import (
    naming,
    parse,
    private,
    private_writing,
    readback,
    reading,
    responses,
)
from pic.targets.pangolin_api.client.client import Client
from pic.targets.pangolin_api.client.errors import (
    NoPortsError,
    NoRouteError,
    NotInForceError,
    NotOfferedError,
    RejectedError,
    UnfinishedError,
    make_invalid_error,
)
from pic.targets.pangolin_api.client.model import (
    BLOCK,
    ENABLED,
    SSO,
    CredentialValue,
    Live,
    PangolinRule,
    Wanted,
)
from pic.targets.pangolin_api.client.targets import NOWHERE

# The features that a key or a server may lack. `access.CREDENTIALS` and `PORTS` name the others.
ROLES = "roles"
USERS = "users"
WHITELIST = "whitelist"
RULES = "rules"
RESPONSE_HEADERS = "response headers"
PRIVATE = "private host"
PRIVATE_ROLES = "private roles"
PRIVATE_USERS = "private users"
PORTS = {TCP: "TCP port", UDP: "UDP port"}
# IANA reserves these numbers and assigns them to no service.
PORT_NUMBERS = range(225, 242)

_OPTIONAL = frozenset(
    {ROLES, USERS, WHITELIST, RULES, RESPONSE_HEADERS, PRIVATE, PRIVATE_ROLES, PRIVATE_USERS}
).union(access.CREDENTIALS.values(), PORTS.values())
_NAME = "pic-self-test"
_RULES = (
    PangolinRule(1, "ACCEPT", "IP", "192.0.2.1"),
    PangolinRule(2, "PASS", "CIDR", "192.0.2.0/24"),
    PangolinRule(3, "DROP", "COUNTRY", "AQ"),
    PangolinRule(4, "DROP", "ASN", "AS64500"),
    PangolinRule(5, "DROP", "PATH", "/*"),
)
type Fields = Mapping[str, Any]
_OFF_AND_ON: tuple[Fields, ...] = ({"enabled": False}, {"enabled": True})
_BLOCK_AND_LIFT: tuple[Fields, ...] = ({"block": True}, {"block": False})


@dataclass(frozen=True, slots=True)
class Result:
    """The outcome of the test of one feature.

    Attributes:
        error: Why it fails; None if it works, or was not tried.
        untried: Why it was not tried; empty if it was.
        is_lacking: Whether it was not tried because the key or the server lacks it. That is a
            failure only for a stack that uses it.
    """

    feature: str
    error: PangolinError | None = None
    untried: str = ""
    is_lacking: bool = False


class _LackingError(PangolinError):
    """This Pangolin does not have a feature."""


class _UntriedError(PangolinError):
    """The organisation has nothing to try a feature with."""


def run(
    client: Client, stack_id: str, is_spoken_for: Callable[[Port], bool] = lambda _: False
) -> list[Result]:
    """Try every feature, and delete the resources, also after an interrupt.

    Args:
        client: Writes to the organisation.
        stack_id: Tells the resources of this test from those of another stack's.
        is_spoken_for: Says whether the stack may publish a port, which the test then leaves alone.

    Raises:
        PangolinError: The organisation has no place for the resources, or cannot be listed.
    """
    domain = _fetch_test_domain(client)
    ports = (_Port(client, stack_id, protocol, is_spoken_for) for protocol in PORTS)
    resources = (_Host(client, stack_id, domain), *ports, _Private(client, stack_id, domain))
    results: list[Result] = []
    try:
        for resource in resources:
            results += resource.try_features()
            # Where the key may not delete, each further resource would be left behind as well.
            if _run_feature_test("removal", resource.delete_own_resources).error:
                break
    finally:
        removals = [
            _run_feature_test("removal", resource.delete_own_resources) for resource in resources
        ]
    failures = _select_distinct_failures(removals)
    if not failures:
        return [*results, Result("removal")]
    return [*results, *failures]


def _select_distinct_failures(results: Sequence[Result]) -> list[Result]:
    """Return the results that failed, one for each error message."""
    by_message = {str(result.error): result for result in results if result.error}
    return list(by_message.values())


def _fetch_test_domain(client: Client) -> BaseDomain:
    """Return the first base domain by name that is verified and allows subdomains."""
    domains = [
        domain for domain in client.reader.fetch_domains() if domain.verified and not domain.exact
    ]
    if not domains:
        raise make_invalid_error(
            "the organisation has no verified base domain that allows subdomains"
        )
    return min(domains, key=lambda domain: domain.base)


def _format_test_label(name: str, stack_id: str) -> str:
    """Return the niceId of a test resource, which is also the subdomain of a test host."""
    # Without the hyphen at the end, no stack takes it for one of its hosts.
    return format_nice_id_prefix(name, stack_id).removesuffix("-").lower()


def _build_test_host(domain: BaseDomain, label: str) -> Wanted:
    """Return the host `label` below a base domain, without backends and without a login."""
    return Wanted(
        host=f"{label}.{domain.base}",
        nice_id=label,
        domain_id=domain.id,
        subdomain=label,
        targets=(),
        sso=False,
    )


def _run_feature_test(feature: str, work: Callable[[], None]) -> Result:
    """Run the test of one feature, and return whether it works, fails or could not be tried."""
    try:
        work()
    except _UntriedError as error:
        return Result(feature, untried=str(error))
    except PangolinError as error:
        cause = error.__cause__ if isinstance(error, UnfinishedError) else error
        if isinstance(cause, NotInForceError):
            return Result(feature, _make_mismatch_error(cause.gaps))
        if feature in _OPTIONAL and (isinstance(cause, _LackingError) or lacks_action(cause)):
            return Result(feature, untried=str(error), is_lacking=True)
        return Result(feature, error)
    return Result(feature)


def lacks_action(error: BaseException | None) -> bool:
    """Say whether Pangolin accepts the key, but the key lacks the action for a request."""
    return isinstance(error, RejectedError) and error.kind is FailureClass.AUTH


def _make_mismatch_error(how: str) -> PangolinError:
    return PangolinError(f"Pangolin accepts it, but {how}")


def _generate_credential(credential: str, _stamp: str) -> CredentialValue:
    """Return a random value for a credential, which nobody ever learns."""
    if credential == "pincode":
        return CredentialValue(f"{secrets.randbelow(10**6):06}")
    return CredentialValue(secrets.token_urlsafe(), _NAME if credential == "basic_auth" else "")


class _TestResource(ABC):
    """One resource of the test."""

    def __init__(self, client: Client, wanted: Wanted) -> None:
        self._client = client
        self._reader = client.reader
        self._wanted = wanted
        self._id = NO_ID

    @abstractmethod
    def try_features(self) -> Iterator[Result]:
        """Create the resource, and try on it each feature that its kind can have."""

    @abstractmethod
    def _fetch_own_rows(self) -> list[PublicResource]:
        """Return the resources that this test, or one that was killed, has made."""

    def delete_own_resources(self) -> None:
        """Delete the resources of the test, and verify that they are gone."""
        rows = self._fetch_own_rows()
        if not rows:
            return
        names_and_remedy = f"{', '.join(row.name for row in rows)}. Delete that in the dashboard"
        try:
            for row in rows:
                self._delete_resource(row.id)
        except PangolinError as error:
            raise PangolinError(
                f"{error}. Pangolin still has {names_and_remedy}", kind=error.kind
            ) from error
        if self._fetch_own_rows():
            raise _make_mismatch_error(f"it still has {names_and_remedy}")

    def _delete_resource(self, number: ResourceId) -> None:
        self._client.delete_resource(number)

    def _create_resource(self) -> ResourceId:
        return self._client.create_resource(self._wanted)

    def _update_resource(self, live: Live, wanted: Wanted) -> None:
        self._client.update_resource(live, wanted)

    def _create_and_check(self) -> None:
        """Create the resource and check it. Its id is noted even if the create fails half-way."""
        self.delete_own_resources()  # the leftovers of a killed run
        try:
            self._id = self._create_resource()
        except UnfinishedError as error:
            self._id = error.resource
            raise
        self._check_readback(self._wanted)

    def _try_members(self, name: str, part: str) -> Result:
        """Try to grant access to one role or user and to revoke it; `part` is roles or users."""

        def grant_and_revoke() -> None:
            ids: Sequence[object]
            if part == "roles":
                ids = [role.id for role in self._reader.fetch_roles() if not role.admin]
            else:
                ids = [user.id for user in self._reader.fetch_users()]
            if not ids:
                raise _UntriedError(f"the organisation has no {part} that can be named")
            self._write_and_check_states({part: frozenset(ids[:1])}, {part: frozenset()})

        return _run_feature_test(name, grant_and_revoke)

    def _try_feature(self, name: str, *states: Fields) -> Result:
        return _run_feature_test(name, lambda: self._write_and_check_states(*states))

    def _write_and_check_states(self, *states: Fields) -> None:
        """Write each state, such as `{"block": True}`, and check that Pangolin reads it back."""
        for fields in states:
            live = self._fetch_live(replace(self._wanted, **fields))
            # What an earlier feature has left must not fail this one.
            current_switches = {
                "sso": live.get_flag(SSO) is not False,
                "block": bool(live.get_flag(BLOCK)),
                "enabled": live.get_flag(ENABLED) is not False,
            }
            wanted = replace(self._wanted, **{**current_switches, **fields})
            self._update_resource(live, wanted)
            self._check_readback(wanted)
            if "sso" in fields:
                self._check_listed_login(wanted)

    def _fetch_live(self, wanted: Wanted) -> Live:
        """Read the resource with the parts that `wanted` sets; raise if one cannot be read."""
        live = private.fetch_public_or_private(self._reader, self._id, wanted)
        if live is None:
            raise PangolinError(f"someone has deleted {wanted.host}. Run the test again")
        for error in live.unread.values():
            raise error
        return live

    def _check_listed_login(self, wanted: Wanted) -> None:
        """Raise unless the list of resources shows the wanted `sso`.

        A run that has nothing to change reads the login from that list.
        """
        if [row.sso for row in self._fetch_own_rows() if row.id == self._id] != [wanted.sso]:
            raise _make_mismatch_error("its list of resources does not show that login")

    def _check_readback(self, wanted: Wanted) -> None:
        """Read the resource back, and raise if it differs from `wanted` or hides its users."""
        live = self._fetch_live(wanted)
        problems = [
            readback.describe_unknown_access(live, wanted),
            *(mismatch.text for mismatch in readback.find_mismatches(live, wanted)),
            *_compare_headers_and_options(live, wanted),
        ]
        if any(problems):
            raise _make_mismatch_error(", ".join(filter(None, problems)))
        if live.hides_users:
            raise RejectedError(
                "pic cannot read back which users get in. Tick"
                f' "{responses.format_action_label(reading.POLICY_ACTION)}" for the key',
                kind=FailureClass.AUTH,
            )


class _Host(_TestResource):
    """A public host without backends."""

    def __init__(self, client: Client, stack_id: str, domain: BaseDomain) -> None:
        wanted = _build_test_host(domain, _format_test_label("self-test", stack_id))
        super().__init__(client, replace(wanted, read_credential=_generate_credential))

    def try_features(self) -> Iterator[Result]:
        """Create the host, and yield the result of setting and unsetting each feature on it."""
        yield _run_feature_test("public host", self._try_creation)
        if not self._id:
            return
        yield self._try_feature("login", {"sso": True}, {"sso": False}, {"sso": True})
        yield self._try_feature("block", *_BLOCK_AND_LIFT)
        yield self._try_feature("disabled host", *_OFF_AND_ON)
        yield self._try_members(ROLES, "roles")
        yield self._try_members(USERS, "users")
        emails = frozenset({f"{_NAME}@example.com", "*@example.org"})
        yield self._try_feature(WHITELIST, {"emails": emails}, {"emails": frozenset()})
        yield self._try_feature(RULES, {"rules": _RULES}, {"rules": _RULES[2:]}, {"rules": ()})
        for credential, label in access.CREDENTIALS.items():
            renewed = {"credentials": {credential: "second"}, "renewed": frozenset({credential})}
            yield self._try_feature(
                label,
                {"credentials": {credential: "first"}},
                renewed,
                {"credentials": {credential: ""}},
            )
        yield self._try_feature("headers", {"headers": ("X-Pic: test",)}, {"headers": ()})
        yield _run_feature_test(RESPONSE_HEADERS, self._try_response_headers)
        yield from (self._try_option(option) for option in OPTIONS if option.self_test)

    def _try_option(self, option: Option) -> Result:
        """Try to set an option of the resource to its example value, and to unset it again."""
        kind = option.type
        example = kind.python(kind.example)
        empty = kind.python()
        values = (example, empty)
        states = ({"pass_through": OptionValues({option: value})} for value in values)
        return self._try_feature(option.self_test, *states)

    def _try_creation(self) -> None:
        self._create_and_check()
        self._check_listed_login(self._wanted)

    def _try_response_headers(self) -> None:
        if not self._reader.dialect.response_headers:
            raise _LackingError("this Pangolin cannot set response headers: update it to 1.24")
        self._write_and_check_states(
            {"response_headers": ("X-Pic: test",)}, {"response_headers": ()}
        )

    def _fetch_own_rows(self) -> list[PublicResource]:
        """Return the hosts of this test or a killed one: ours, with its label, without backends."""
        # A killed test may have chosen another base domain.
        label = self._wanted.nice_id
        rows = [
            row for row in self._reader.fetch_resources(label) if row.host.startswith(f"{label}.")
        ]
        return [row for row in rows if naming.is_ours(row, label) and not row.targets]


class _Port(_TestResource):
    """A port without backends, whose number neither the stack nor another resource has."""

    def __init__(
        self,
        client: Client,
        stack_id: str,
        protocol: str,
        is_spoken_for: Callable[[Port], bool],
    ) -> None:
        label = _format_test_label(f"self-test-{protocol}", stack_id)
        super().__init__(
            client,
            Wanted(host="", nice_id=label, domain_id="", subdomain=None, targets=(), sso=False),
        )
        self._name = PORTS[protocol]
        ports = (Port(protocol, number) for number in PORT_NUMBERS)
        self._ports = {port.name for port in ports if not is_spoken_for(port)}

    def try_features(self) -> Iterator[Result]:
        yield _run_feature_test(self._name, self._try_creation_and_switch)

    def _try_creation_and_switch(self) -> None:
        self._create_and_check()
        self._write_and_check_states(*_OFF_AND_ON)

    def _create_resource(self) -> ResourceId:
        """Create a resource on a free port of `PORT_NUMBERS`, and return its id."""
        free = sorted(self._ports - {row.host for row in self._reader.fetch_resources()})
        if not free:
            raise _UntriedError(
                f"the ports {PORT_NUMBERS[0]} to {PORT_NUMBERS[-1]}, which the test uses, are all"
                f" in {wording.name_setting('portPolicy')} or have a resource"
            )
        # By chance, so that the tests of two stacks seldom meet.
        self._wanted = replace(self._wanted, host=secrets.choice(free))
        try:
            return super()._create_resource()
        except NoPortsError as error:
            raise _LackingError(
                "this Pangolin does not allow TCP and UDP ports. Set flags.allow_raw_resources in"
                " its config.yml"
            ) from error

    def _fetch_own_rows(self) -> list[PublicResource]:
        """Return the ports without backends that have this test's niceId, or are killed creates."""
        # A create that was killed has no marker yet, so only its number tells that it is ours.
        return [
            row
            for row in self._reader.fetch_resources()
            if (row.nice_id == self._wanted.nice_id and not row.targets)
            or (row.host in self._ports and naming.is_unfinished(row))
        ]


class _Private(_TestResource):
    """A private host that leads nowhere."""

    def __init__(self, client: Client, stack_id: str, domain: BaseDomain) -> None:
        wanted = _build_test_host(domain, _format_test_label("self-test-private", stack_id))
        super().__init__(client, replace(wanted, sso=True, private=True))

    def try_features(self) -> Iterator[Result]:
        yield _run_feature_test(PRIVATE, self._try_creation_and_switches)
        if self._id:
            yield self._try_members(PRIVATE_ROLES, "roles")
            yield self._try_members(PRIVATE_USERS, "users")

    def _try_creation_and_switches(self) -> None:
        self._create_and_check()
        self._write_and_check_states(*_BLOCK_AND_LIFT, *_OFF_AND_ON)

    def _create_resource(self) -> ResourceId:
        """Create a private resource on a newt site, with a backend that does not exist."""
        # Only a newt checks health, and only a newt serves a private resource.
        newts = [site.id for site in self._reader.fetch_sites() if site.checks]
        if not newts:
            raise _LackingError("a private host needs a site of the kind newt: create one")
        nowhere = Backend(NOWHERE, 80, "http", site=min(newts))
        self._wanted = replace(self._wanted, targets=(nowhere,))
        try:
            return private_writing.create_resource(self._reader, self._wanted, self._client.sleep)
        except NoRouteError as error:
            raise _LackingError(
                "this Pangolin does not support private resources. Update Pangolin"
            ) from error
        except NotOfferedError as error:
            raise _LackingError(str(error)) from error

    def _update_resource(self, live: Live, wanted: Wanted) -> None:
        private_writing.update_resource(self._reader, live, wanted)

    def _delete_resource(self, number: ResourceId) -> None:
        private_writing.delete_resource(self._reader, number)

    def _fetch_own_rows(self) -> list[PublicResource]:
        """Return the private hosts that have this test's label and lead nowhere."""
        try:
            rows = private.fetch_resources(self._reader)
        except PangolinError as error:
            # A create lists first, so a test that cannot list has made none.
            if not self._id and (lacks_action(error) or isinstance(error, NoRouteError)):
                return []
            raise
        label = self._wanted.nice_id
        ours = [row for row in rows if row.host.startswith(f"{label}.")]
        return [row for row in ours if all(backend.ip == NOWHERE for backend in row.targets)]


def _compare_headers_and_options(live: Live, wanted: Wanted) -> Iterator[str]:
    """Yield a phrase for each list of headers and each option that does not read back as set."""
    pairs = {
        "headers": (wanted.headers, access.format_header_lines(live.fields.get("headers"))),
        parse.RESPONSE_HEADERS: (
            wanted.response_headers,
            access.format_header_lines(live.fields.get(parse.RESPONSE_HEADERS)),
        ),
        **{
            option.field: (value, live.fields.get(option.field))
            for option, value in wanted.pass_through.items()
        },
    }
    for name, (asked, found) in pairs.items():
        if asked is not None and (asked or None) != (found or None):
            yield f"{name} reads back as {found!r}"
