"""Says who passes to which backend of a host, at each moment of a change."""

from collections.abc import Iterator
from dataclasses import dataclass, replace
from itertools import product

from dev.pangolin_api import Pangolin, Visitor
from pic.core.json_values import Raw
from pic.targets.pangolin_api.client import openapi, parse, steps
from pic.targets.pangolin_api.client.model import Live, Wanted
from tests.support.pangolin_api import HOST
from tests.support.pangolin_client import OTHER

A, B = "a@example.com", "b@example.com"
IP = "203.0.113.7"
VISITORS = [Visitor(ip) for ip in (IP, "192.0.2.9")]
# Whether someone is a member of the organisation, or has an email address.
IDENTITIES = ("", "member", A, B)

Passage = tuple[str, str, str]  # address, identity, backend


@dataclass
class Bench:
    """A server without a network, whose only resource is changed again and again."""

    server: Pangolin
    dialect: openapi.Dialect
    resource: int = 1

    def live(self) -> Live:
        store = self.server.store
        emails = frozenset(email for email, _ in store.whitelist)
        rules = tuple(parse.parse_rule(row) for row in store.rules.values())
        targets = tuple(parse.parse_backend(dict(row)) for row in store.targets.values())
        live = parse.parse_live_resource(dict(store.resources[self.resource]))
        return replace(live, targets=targets, rules=rules, emails=emails)

    def send(self, step: steps.WriteStep) -> None:
        own = "" if step.path.startswith("/target/") else f"/resource/{self.resource}"
        answer = self.server.ask(step.method, f"{own}{step.path}", step.body)
        assert answer.status < 300, (step, answer)

    def plan(self, want: Wanted) -> tuple[steps.WriteStep, ...]:
        return steps.plan_update(self.live(), want, self.dialect).all

    def bring(self, want: Wanted) -> None:
        for step in self.plan(want):
            self.send(step)

    def passages(self) -> frozenset[Passage]:
        return frozenset(self._passages())

    def _passages(self) -> Iterator[Passage]:
        row = self.server.store.resources[self.resource]
        emails = {email for email, _ in self.server.store.whitelist}
        for route, visitor in product(self.server.routes, VISITORS):
            reach = route.reach("/", visitor)
            for identity in IDENTITIES:
                is_known = (identity == "member" and row["sso"]) or (
                    identity in emails and row["emailWhitelistEnabled"]
                )
                if reach == "open" or (reach == "login" and is_known):
                    for backend in route.backends:
                        yield visitor.ip, identity, backend

    def is_reachable(self) -> bool:
        return self.server.reach(HOST, visitor=VISITORS[1]) not in {"nothing", "blocked"}


def bench() -> Bench:
    server = Pangolin()
    body = {"name": HOST, "http": True, "protocol": "tcp", "domainId": "domain1"}
    server.ask("PUT", "/org/home/resource", {**body, "subdomain": "app"})
    document: Raw = server.ask("GET", "/openapi.json").body  # type: ignore[assignment]
    return Bench(server, openapi.parse_dialect(document, ""))


def hides(before: Wanted, after: Wanted, stale: frozenset[str]) -> bool:
    """Say whether old emails would pass, so that the host is blocked for a moment."""
    return not before.emails and bool(after.emails) and bool(stale - (after.emails or frozenset()))


def check(table: Bench, before: Wanted, after: Wanted) -> None:
    after = replace(after, targets=(OTHER,))
    table.bring(before)
    start, reachable = table.passages(), table.is_reachable()
    stale = table.live().emails
    plan = table.plan(after)
    moments = []
    for step in plan:
        table.send(step)
        moments.append((step, table.passages(), table.is_reachable()))
    assert table.plan(after) == ()
    end = table.passages()
    for step, passages, is_reachable in moments:
        assert passages <= start | end, (before, after, step)
        must_be = reachable and table.is_reachable() and not hides(before, after, stale)
        assert is_reachable or not must_be, (before, after, step)


def check_killed(table: Bench, before: Wanted, after: Wanted, sent: int) -> bool:
    """Kill pic after some requests and begin again; return whether there were so many."""
    after = replace(after, targets=(OTHER,))
    table.bring(after)
    end = table.passages()
    table.bring(before)
    start = table.passages()
    plan = table.plan(after)
    for step in plan[:sent]:
        table.send(step)
    for step in table.plan(after):
        table.send(step)
        assert table.passages() <= start | end, (before, after, sent, step)
    assert table.passages() == end
    return len(plan) > sent
