"""Records what the visitors of the table see at a real Pangolin, and at the simulated one.

python -m dev.pangolin_api.decisions.recording FILE

A recording has one case a line, with its visitors sorted by what they saw.
"""

import argparse
import json
import os
import secrets
import shlex
import subprocess
import time
from collections.abc import Callable, Iterator, Mapping
from contextlib import closing
from dataclasses import replace
from functools import partial
from pathlib import Path

from dev.pangolin_api.decisions.browser import Browser, Seen
from dev.pangolin_api.decisions.publishing import Published, Publisher
from dev.pangolin_api.decisions.table import (
    ADMIN,
    CASES,
    HOME,
    MEMBER,
    OTHER_LINK,
    OWN_LINK,
    Case,
    Setup,
)
from dev.pangolin_api.listener import Listener
from dev.pangolin_api.messages import Answer, Row
from dev.pangolin_api.profiles import Version
from dev.pangolin_api.real import Real, UnfitError, data_of
from dev.pangolin_api.server import ORG, Pangolin
from dev.pangolin_api.visitors import Prompt, Reach, Visitor

_PREFIX = "PANGOLIN_TEST_"
_NEEDED = (
    *("URL", "PROXY", "PROXY_CA", "USER", "PASSWORD", "ADMIN", "ADMIN_PASSWORD"),
    *("DASHBOARD", "INTERNAL", "PORTS", "MAIL", "SQL"),
)
_PUBLIC = Case(Setup(), {})
_PATIENCE = 120  # seconds until the proxy must have its routes
_LEND = """UPDATE resources SET "resourcePolicyId" = (
    SELECT "defaultResourcePolicyId" FROM resources WHERE "resourceId" = {lender:d}
) WHERE "resourceId" = {resource:d}"""
_SEEN: dict[Reach | Prompt, Seen] = {
    "open": "backend",
    "denied": "refused",
    "blocked": "refused",
    "nothing": "nothing",
    "page": "login page",
    "basic": "basic prompt",
    "none": "refused",
}


def _line(
    name: str, made: Published, other: Published, visit: Callable[[Published, str, Visitor], Seen]
) -> Row:
    links = {OWN_LINK: made.link, OTHER_LINK: other.link, "": ""}
    line: Row = {"case": name}
    for who, it in CASES[name].visits.items():
        seen = visit(made, it.path, replace(it.visitor, link=links[it.visitor.link]))
        line.setdefault(seen, []).append(who)
    return line


def simulate(name: str, version: Version) -> Row:
    """Return the line of a case as the simulated Pangolin has it."""
    server = Pangolin(version=version)
    store, case = server.store, CASES[name]
    store.role(ORG, "Devs")
    roles = {row["name"]: number for number, row in store.roles.items()}
    users = {
        user: (store.user(ORG, f"{user}@example.com"), (roles[role],))
        for user, role in ((ADMIN, "Admin"), (MEMBER, "Member"))
    }

    def lend(resource: int, lender: int) -> None:
        policy = store.inline[lender]
        store.shared[policy.number] = policy
        store.attach(resource, policy)

    def visit(made: Published, path: str, visitor: Visitor) -> Seen:
        user, own_roles = users.get(visitor.user, ("", ()))
        visitor = replace(visitor, user=user, roles=own_roles, link=visitor.link.partition(".")[2])
        reach = server.reach(made.host, path, visitor)
        if reach != "login":
            return _SEEN[reach]
        gate = next(route.gate for route in server.routes if route.host == made.host)
        return _SEEN[gate.prompt(visitor)]

    publisher = Publisher(
        lambda *request: data_of(server.ask(*request)), ORG, f"{MEMBER}@example.com", lend, 80
    )
    made = publisher.port(15432, case) if case.is_port else publisher.host("app", case)
    return _line(name, made, publisher.host("other", _PUBLIC), visit)


def record(real: Real, settings: Mapping[str, str]) -> Iterator[Row]:
    """Visit each case at a real Pangolin, and leave no resource there."""
    browser, lend = Browser(settings), partial(_lend, shlex.split(settings["SQL"]))
    port = next(int(it[4:]) for it in settings["PORTS"].split(",") if it.startswith("tcp:"))
    hosts = [name for name, case in CASES.items() if not case.is_port]
    # There is one port, so each of its cases takes a turn of its own.
    turns = [hosts, *([name] for name, case in CASES.items() if case.is_port)]
    real.claim()
    with closing(Listener(0, lambda _: Answer(200, "backend"), None)) as backend:
        publisher = Publisher(real.ask, real.org, settings["USER"], lend, backend.server_port)
        for names in turns:
            try:
                made = {name: _publish(publisher, CASES[name], port) for name in names}
                last = _publish(publisher, _PUBLIC, port)
                _wait_for(browser, last)
                yield from (_line(name, it, last, browser.visit) for name, it in made.items())
            finally:
                real.clear()


def _publish(publisher: Publisher, case: Case, port: int) -> Published:
    if case.is_port:
        return publisher.port(port, case)
    # No cache of Pangolin or its proxy knows a new name.
    return publisher.host(f"case-{secrets.token_hex(6)}", case)


def _lend(command: list[str], resource: int, lender: int) -> None:
    """Attach a shared policy in the database, because the API does so only with a licence."""
    statement = _LEND.format(resource=resource, lender=lender)
    subprocess.run(command, input=statement, text=True, check=True, timeout=_PATIENCE)


def _wait_for(browser: Browser, last: Published) -> None:
    """Wait for the host that was made last: the proxy gets all its routes at once."""
    deadline = time.monotonic() + _PATIENCE
    while browser.visit(last, "/", Visitor(HOME)) != "backend":
        if time.monotonic() > deadline:
            raise UnfitError(f"the proxy does not serve {last.host}")
        time.sleep(1)


def main() -> None:
    """Write a recording."""
    parser = argparse.ArgumentParser(prog="python -m dev.pangolin_api.decisions.recording")
    parser.add_argument("file", type=Path)
    file, real = parser.parse_args().file, Real.of(os.environ)
    settings = {name: os.environ.get(f"{_PREFIX}{name}", "") for name in _NEEDED}
    missing = [f"{_PREFIX}{name}" for name, value in settings.items() if not value]
    if real is None or missing:
        parser.error(f"set {', '.join(missing)}: see dev/README.md")
    lines = [json.dumps(it, separators=(",", ":")) for it in record(real, settings)]
    file.write_text("".join(f"{line}\n" for line in lines))
    print(f"{file}: {len(lines)} cases")


if __name__ == "__main__":
    main()
