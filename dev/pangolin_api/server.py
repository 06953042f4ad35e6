"""Runs the simulator for tests and demos."""

import json
import secrets
import ssl
import time
from collections.abc import Callable, Collection, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from threading import Event, Lock, RLock, Semaphore
from types import TracebackType
from typing import Literal, Self

from dev.controlplane.ports import ReservedPort
from dev.controlplane.workdir import WorkDir
from dev.harness.faults import Fault, Faults
from dev.pangolin_api import dashboard, tls
from dev.pangolin_api.api import Api
from dev.pangolin_api.installation import Installation
from dev.pangolin_api.listener import Listener
from dev.pangolin_api.messages import MOUNT, Answer, Refusal, Request, plain
from dev.pangolin_api.profiles import NEWEST, V1_19, Version
from dev.pangolin_api.routes import Route, reach, routes_of
from dev.pangolin_api.store import ACTIONS, Key, Store
from dev.pangolin_api.tampering import Alter
from dev.pangolin_api.targets import is_checked
from dev.pangolin_api.visitors import Reach, Visitor

ORG = "home"
MEASURED = 0.028  # seconds for which argon2 verifies a key
KEY_THREADS = 4  # Node's worker threads, on which Pangolin does that
HANG = 600  # seconds


@dataclass(frozen=True)
class LogEntry:
    """One request in the log.

    Attributes:
        status: The status of the answer; 0 if the connection was cut instead.
    """

    method: str
    path: str
    status: int
    body: bytes = b""

    def __str__(self) -> str:
        """Return the method and the path, without `/v1`, and in the same words on each version."""
        return f"{self.method} {plain(self.path).removeprefix('/v1')}"


@dataclass(frozen=True)
class Moment:
    """What the proxy serves right after a request.

    Attributes:
        after: The request; its status says whether the client learned of it.
        routes: The routers.
    """

    after: LogEntry
    routes: tuple[Route, ...]

    def reach(self, host: str, path: str = "/", visitor: Visitor | None = None) -> Reach:
        """Say how far a visitor gets, as `Pangolin.reach` does."""
        return reach(self.routes, host, path, visitor)


@dataclass(kw_only=True)
class Pangolin:
    """The Integration API of a Pangolin on 127.0.0.1, which runs for a `with` block.

    It begins with an organisation `home`, which has the base domain `example.com`, the site `Home`
    and a key that may do everything.

    Attributes:
        version: What it speaks, as one of the constants of `dev.pangolin_api`.
        licensed: Whether its API lets a resource get a shared policy or a wildcard. `Store.attach`
            needs no licence, and a policy that is attached counts without one.
        enterprise: Whether it is the edition that takes a licence, as a licensed one always is.
        postgres: Whether the flags of its list are booleans from 1.19 on too, and not 0 and 1.
        raw: Whether it allows TCP and UDP resources, as `flags.allow_raw_resources` does.
        alter: Changes each answer before it is sent; see `each_row`.
        tls: Whether it serves HTTPS, with the certificate `ca`.
        pace: The seconds for which it verifies a key, on one of four threads; 0 does not wait.
        watch: Called after each request, before its answer is sent; and before that for
            the moment in which a lock that is replaced is absent.
        dashboard: The host of the dashboard.
        has_api_host: Whether `url` serves the API below `/v1`, as a host of its own does. If not,
            it is the dashboard's address. `integration_url` works in both cases.
        key: The key of the organisation.
        busy: The least time that its answers so far could take, with all its threads at work.
    """

    version: Version = NEWEST
    licensed: bool = False
    enterprise: bool = False
    postgres: bool = False
    raw: bool = True
    alter: Alter | None = None
    tls: bool = False
    pace: float = 0.0
    watch: Callable[[Moment], None] | None = None
    dashboard: str = "pangolin.example.com"
    has_api_host: bool = True
    key: str = field(
        default_factory=lambda: f"{secrets.token_hex(7)}.{secrets.token_urlsafe(24)}", repr=False
    )

    def __post_init__(self) -> None:
        self.store = Store()
        self.store.org(ORG)
        self.domain_id = self.store.domain(ORG, "example.com")
        self.site_id = self.store.site(ORG, "Home")
        self.allow(self.key, ORG)
        self._apis: dict[Version, Api] = {}
        self._gaps: list[tuple[Route, ...]] = []
        self._faults = Faults()
        self._change = RLock()
        self._argon2 = Semaphore(KEY_THREADS)
        self._flight = Lock()
        self._listener: Listener | None = None
        self._over = Event()
        self.in_flight = self.most_at_once = 0
        self.busy = 0.0
        self.deaths: list[str] = []
        self.log: list[LogEntry] = []

    @property
    def _api(self) -> Api:
        """The API of the present `version`, so that the API and the proxy never disagree on it."""
        if self.version not in self._apis:
            setup = (self.version, self.dashboard, self.licensed, self.postgres, self.raw)
            is_enterprise = self.enterprise or self.licensed
            installation = Installation(self.store, *setup, is_enterprise, self._note_gap)
            self._apis[self.version] = Api(installation)
        return self._apis[self.version]

    @_api.setter
    def _api(self, api: Api) -> None:
        self._apis[self.version] = api

    def __enter__(self) -> Self:
        self._work = WorkDir()
        self._port = ReservedPort()
        try:
            self.ca: Path | None = tls.make(self._work.path) if self.tls else None
            self._start()
        except BaseException:
            self.__exit__(None, None, None)
            raise
        return self

    def __exit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        traceback: TracebackType | None,
    ) -> None:
        self._over.set()
        if self._listener is not None:
            self._listener.close()
        self._port.release()
        self._work.remove()

    @property
    def url(self) -> str:
        """The URL of the API, without a path; a restart keeps it."""
        return f"{'https' if self.tls else 'http'}://127.0.0.1:{self._port.number}"

    @property
    def integration_url(self) -> str:
        """The URL of the API at the dashboard's address, which 1.29 has added."""
        return self.url + MOUNT

    @property
    def alive(self) -> bool:
        """Whether the server runs."""
        return self._listener is not None and not self._listener.dead.is_set()

    @property
    def writes(self) -> list[str]:
        """The requests of the log that are no reads."""
        return [str(entry) for entry in self.log if entry.method != "GET"]

    @property
    def routes(self) -> tuple[Route, ...]:
        """What the proxy serves now."""
        with self._change:
            return routes_of(self.store, self.version)

    def reach(self, host: str, path: str = "/", visitor: Visitor | None = None) -> Reach:
        """Say how far a visitor gets at a host and a path now; a port is the host `tcp:15432`.

        Returns:
            "nothing" if no router with a backend matches, "blocked" if the resource blocks all,
            "denied" if a rule drops the visitor or a client certificate is missing, "login" if
            Pangolin asks for one that the visitor lacks, and "open" if the backend answers.
        """
        return reach(self.routes, host, path, visitor)

    def allow(self, key: str, org: str | None, actions: Collection[str] = ACTIONS) -> None:
        """Accept a key of an organisation, or a root key, for some actions."""
        name, _, secret = key.partition(".")
        self.store.keys[name] = Key(secret, org, set(actions))

    def forbid(self, *actions: str) -> None:
        """Untick actions of the key."""
        self.store.keys[self.key.partition(".")[0]].actions -= set(actions)

    def ignore(self, *names: str) -> None:
        """Answer as usual from now on, but apply neither these fields of bodies nor these actions.

        Each call replaces the last one, so `ignore()` ends it.
        """
        self._api.ignored = set(names)

    def inject(self, fault: Fault) -> None:
        """Inject a fault into some of the next requests."""
        self._faults.add(fault)

    @property
    def faults_left(self) -> Sequence[Fault]:
        """The faults that still wait for requests."""
        return self._faults.waiting()

    def heal(self) -> None:
        """Remove the faults that are left."""
        self._faults.clear()

    def ask(self, method: str, path: str, body: object = None) -> Answer:
        """Answer a request with the key, without the network, the log and the watch.

        Args:
            method: The HTTP method.
            path: The path below `/v1`.
            body: Sent as JSON.
        """
        content = b"" if body is None else json.dumps(body).encode()
        prefix = "/v1" if self.has_api_host else MOUNT
        return self.answer(Request(method, prefix + path, f"Bearer {self.key}", content))

    def answer(self, request: Request) -> Answer:
        """Answer a request as it is, without the network, the log and the watch."""
        try:
            with self._change:
                if self.has_api_host and not request.path.startswith(MOUNT):
                    return self._api.answer(request)
                return dashboard.answer_dashboard(request, self.version, self._api.answer)
        except Refusal as refusal:
            return refusal.answer

    def report_health(self, state: Literal["healthy", "unhealthy"]) -> None:
        """Let newt report the health of all targets that it checks."""
        with self._change:
            for row in self.store.targets.values():
                if is_checked(row) and self.store.sites[row["siteId"]]["type"] == "newt":
                    row["hcHealth"] = state

    def remove_user(self, user: str) -> None:
        """Remove a user from the organisation, as the dashboard does. Policies still list them."""
        with self._change:
            self.store.remove_user(user, has_policies=self.version >= V1_19)

    def die(self, reason: str) -> None:
        """Crash: cut all connections without an answer. The database stays."""
        if self._listener is not None and self.alive:
            self.deaths.append(reason)
            self._listener.kill()

    def restart(self) -> None:
        """Start again with the same database."""
        if self._listener is not None:
            self._listener.close()
        self._start()

    def _note_gap(self) -> None:
        if self.watch is not None:
            self._gaps.append(self.routes)

    def _start(self) -> None:
        context: ssl.SSLContext | None = tls.context(self._work.path) if self.tls else None
        self._listener = Listener(self._port.number, self._handle, context)

    def _handle(self, request: Request) -> Answer | None:
        """Answer a request; None cuts the connection."""
        with self._flight:
            self.in_flight += 1
            self.most_at_once = max(self.most_at_once, self.in_flight)
        try:
            fault = self._faults.of(request.method, request.target, plain(request.target))
            return self._respond(request, fault)
        finally:
            with self._flight:
                self.in_flight -= 1

    def _respond(self, request: Request, fault: Fault | None) -> Answer | None:
        verifying = self.pace if self.pace and not self._api.is_public(request) else 0.0
        if verifying:
            with self._argon2:
                time.sleep(verifying)
        with self._change:
            started, self._gaps = time.perf_counter(), []
            answer = self.answer(request) if fault is None or fault.effect else None
            if answer is not None and self.alter is not None:
                answer = self.alter(request, answer)
            if fault is not None:
                injected = Answer(fault.status, fault.body, fault.headers)
                answer = injected if fault.kind == "answer" else None
            entry = LogEntry(
                request.method, request.target, answer.status if answer else 0, request.body
            )
            self.log.append(entry)
            self.busy += verifying / KEY_THREADS + time.perf_counter() - started
            if self.watch is not None:
                for routes in (*self._gaps, self.routes):
                    self.watch(Moment(entry, routes))
        if fault is not None:
            self._spoil(fault, request)
        return answer

    def _spoil(self, fault: Fault, request: Request) -> None:
        match fault.kind:
            case "die":
                self.die(f"injected fault at {request.method} {request.path}")
            case "hang":
                self._over.wait(HANG)
            case _:
                pass
