"""Opens a session with a Pi-hole: takes the lock of this machine, logs in, and undoes both."""

import contextlib
import time
from collections.abc import Callable, Iterator, Mapping
from contextlib import AbstractContextManager
from dataclasses import dataclass, field

from pic.core import credentials, wording
from pic.core.errors import FailureClass, PiholeError
from pic.model.resources import LiveRecord
from pic.settings.parse import PiholeApi, Settings
from pic.targets.pihole.client import hosts_lines, responses
from pic.targets.pihole.client.dns_local import DnsLocal
from pic.targets.pihole.client.http import HttpTimeouts, PiholeClient, Trust
from pic.targets.pihole.client.lock import LockTimeouts, hold_lock
from pic.targets.pihole.client.protocol import LocalRecords, make_invalid_error
from pic.targets.pihole.client.v6 import V6
from pic.targets.pihole.client.v6_session import Session

PASSWORD = credentials.PIHOLE_PASSWORD
TOKEN = credentials.PIHOLE_TOKEN

type Environment = Mapping[str, str]


@dataclass(frozen=True, slots=True)
class SessionTimeouts:
    """How long to wait for other runs and for responses.

    Attributes:
        sleep: Waits between login attempts.
    """

    lock: LockTimeouts = field(default_factory=LockTimeouts)
    http: HttpTimeouts = field(default_factory=HttpTimeouts)
    sleep: Callable[[float], None] = time.sleep


def read_password(environment: Environment) -> str:
    """Return the password or token of Pi-hole, without a line break at its end.

    Raises:
        PiholeError: There is none, or the two variables differ.
    """
    place = wording.name_pihole_password()
    try:
        given = credentials.read(PASSWORD, environment)
    except credentials.UnreadableError as error:
        problem = (
            f"pic cannot read the password of Pi-hole. {error}."
            f" The password itself belongs in {place}"
        )
        raise PiholeError(problem, kind=FailureClass.AUTH) from error
    # A file that a secret is read from often ends with a line break.
    secrets = {secret.rstrip("\r\n") for secret in (given, environment.get(TOKEN, ""))} - {""}
    if not secrets:
        raise PiholeError(
            f"{place} is not set: set it (or {TOKEN}) to a password of Pi-hole, preferably an"
            " app password; a Pi-hole without a password accepts any text",
            kind=FailureClass.AUTH,
        )
    if len(secrets) > 1:
        raise PiholeError(
            f"{PASSWORD} and {TOKEN} differ: set only one of them", kind=FailureClass.AUTH
        )
    return secrets.pop()


def open_session(
    settings: Settings,
    cluster_id: str,
    environment: Environment,
    owned: frozenset[str] = frozenset(),
    timeouts: SessionTimeouts | None = None,
) -> AbstractContextManager[LocalRecords]:
    """Open a session with a Pi-hole, as the only pic on this machine.

    The session logs out and releases the lock when its block ends.

    Args:
        settings: The URL and the interface of Pi-hole, and the id of the stack.
        cluster_id: The id of the cluster. Both ids are in the marker of our records.
        environment: Holds the password.
        owned: The hosts whose records are ours, for the interface that has no marker.
        timeouts: How long to wait.

    Raises:
        PiholeError: A setting or the password is missing. On entering the block: Pi-hole does not
            answer, or refuses the login.
    """
    timeouts = timeouts or SessionTimeouts()
    client = make_client(settings, timeouts)
    # With an empty id, two clusters could delete each other's records: they would share one marker.
    if not cluster_id:
        raise make_invalid_error(
            "the id of the cluster is unknown, and pic marks its records with it: set"
            f" {wording.name_setting('clusterId')}"
        )
    secret = read_password(environment)
    if settings.pihole_api is PiholeApi.V6:
        take_over = settings.pihole_take_over
        rules = hosts_lines.make_rules(cluster_id, settings.stack_id, take_over=take_over)
        return _open_v6(client, secret, rules, timeouts)
    hosts = DnsLocal(
        client, _require_valid_token(secret), owned, take_over=settings.pihole_take_over
    )
    return _open_dns_local(client, hosts, timeouts)


def make_client(settings: Settings, timeouts: SessionTimeouts) -> PiholeClient:
    """Return a client for the Pi-hole of a stack; sends nothing.

    Raises:
        PiholeError: The URL is not set, or the certificate file is not readable.
    """
    if not settings.pihole_url:
        raise make_invalid_error(
            f"the URL of Pi-hole is not set: set {wording.name_setting('piholeUrl')}"
        )
    trust = Trust(settings.pihole_ca, settings.pihole_server_name, settings.pihole_insecure)
    return PiholeClient(settings.pihole_url, trust, timeouts.http)


@contextlib.contextmanager
def lock_and_log_in(
    client: PiholeClient, secret: str, timeouts: SessionTimeouts
) -> Iterator[Session]:
    """Open a session of version 6 for requests of any kind.

    Raises:
        PiholeError: Pi-hole does not answer, or it refuses the login.
    """
    # First the lock: a run that waits for it must not use up one of Pi-hole's 16 sessions.
    with hold_lock(client.url, timeouts.lock), Session(client, secret, timeouts.sleep) as session:
        yield session


def ping(settings: Settings, timeouts: SessionTimeouts) -> bool:
    """Ask whether Pi-hole is there; False if another run has its lock, and nothing was sent.

    The request has no password, so it takes no session, and does not count as a login.

    Raises:
        PiholeError: Pi-hole does not answer, or a proxy answers in its place.
    """
    client = make_client(settings, timeouts)
    with contextlib.ExitStack() as stack:
        try:
            # Two requests at once can crash Pi-hole.
            stack.enter_context(hold_lock(client.url, timeouts.lock))
        except PiholeError:
            return False
        response = client.send("GET", "/api/auth")
    if response.status >= 500:
        raise responses.make_refusal_error(response, "asking whether it is there")
    return True


@dataclass(frozen=True, slots=True)
class PiholeContents:
    """The records of a Pi-hole, and the settings that override them.

    Attributes:
        shadows: The DNS response that it gives for a host in place of its record, by host.
    """

    records: tuple[LiveRecord, ...]
    shadows: Mapping[str, str] = frozendict()


def read_contents(
    settings: Settings,
    cluster_id: str,
    environment: Environment,
    timeouts: SessionTimeouts | None = None,
) -> PiholeContents:
    """Read every record of a Pi-hole, in a session of its own.

    The arguments are those of `open_session`.

    Raises:
        PiholeError: The session could not be opened, or Pi-hole did not return all records.
    """
    with open_session(settings, cluster_id, environment, timeouts=timeouts) as hosts:
        return PiholeContents(hosts.read(), hosts.read_shadows())


@contextlib.contextmanager
def _open_v6(
    client: PiholeClient, secret: str, rules: hosts_lines.Rules, timeouts: SessionTimeouts
) -> Iterator[LocalRecords]:
    with lock_and_log_in(client, secret, timeouts) as session:
        yield V6(session, rules)


@contextlib.contextmanager
def _open_dns_local(
    client: PiholeClient, hosts: DnsLocal, timeouts: SessionTimeouts
) -> Iterator[LocalRecords]:
    with hold_lock(client.url, timeouts.lock):
        yield hosts


def _require_valid_token(secret: str) -> str:
    # The token becomes a header. A line break in it would start another header.
    if not secret.isascii() or not secret.isprintable():
        raise PiholeError(
            f"{TOKEN} contains characters that an HTTP header cannot hold: set it to printable"
            " ASCII on one line",
            kind=FailureClass.AUTH,
        )
    return secret
