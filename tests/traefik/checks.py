"""Compares pic's plan with what Traefik answers. It uses nothing of pic's model of a proxy."""

import re
from collections import Counter
from dataclasses import dataclass, field
from enum import StrEnum

from dev.pangolin_api.visitors import Gate, Visitor
from pic.model.notices import Ending, Level, Reason
from tests.traefik import plans
from tests.traefik.routes import OPEN_PATH
from tests.traefik.setups import HOSTS
from tests.traefik.surroundings import STRANGER, TUNNEL

_ACTIONS = {"allow": "ACCEPT", "deny": "DROP", "pass": "PASS"}


class Check(StrEnum):
    CLOSED = "what only the tunnel gets is refused, held or protected"
    NAMED = "every route that answers is named in the plan"
    LOGIN = "a login that pic reports is asked for"
    REACHED = "a host without a warning reaches its backend"


@dataclass
class Result:
    """What became of the hosts, to how many each check applied, and which hosts broke one."""

    hosts: Counter = field(default_factory=Counter)
    applied: Counter = field(default_factory=Counter)
    violations: list[tuple[Check, str]] = field(default_factory=list)

    def add(self, other):
        self.hosts += other.hosts
        self.applied += other.applied
        self.violations += other.violations


def judge(stage, setup):
    """Serve a set-up, and return the result of all checks and the plan."""
    result = Result()
    with stage.serving(setup):
        plan, approved = plans.before_and_after_approval(stage.kubeconfig, setup)
        for name in HOSTS:
            backend = plans.backend(approved, name, setup)
            answers = (stage.visit(name, backend, source) for source in (TUNNEL, STRANGER))
            host = _Host(name, setup, plan, *answers)
            result.hosts[host.fate] += 1
            for check, cases in (
                (Check.CLOSED, host.closed()),
                (Check.NAMED, host.named()),
                (Check.LOGIN, host.login()),
                (Check.REACHED, host.reached()),
            ):
                outcomes = list(cases)
                result.applied[check] += bool(outcomes)
                if faults := [text for passes, text in outcomes if not passes]:
                    result.violations.append(
                        (check, f"{backend.method}://{name}:{backend.port}{faults[0]}")
                    )
    return result, plan


class _Host:
    """Each check yields, for each case that it applies to, whether it passes and what was seen."""

    def __init__(self, name, setup, plan, tunnel, stranger):
        self._tunnel, self._stranger = tunnel, stranger
        self._routes = {route.number: route for route in setup.routes}
        self._resource = next((it for it in plan.resources if it.host == name), None)
        self._holds = [it for it in plan.held if it.host == name]
        self._sources = {
            source.about.title
            for source in plan.sources
            for fate in source.hosts
            if fate.host == name and fate.ending in (Ending.EXPOSED, Ending.HELD)
        }
        self._notices = [
            it
            for it in plan.notices
            if it.host == name or (not it.host and it.about.title in self._sources)
        ]

    @property
    def fate(self):
        if self._resource is None:
            return "held" if self._holds else "refused"
        if any(it.level is Level.WARNING for it in self._notices):
            return "exposed with a warning"
        return "exposed"

    def closed(self):
        for path, answer, route in self._answering():
            theirs = self._stranger[path]
            if theirs != answer:
                yield (
                    self._reach(path) != "open",
                    f"{path} gives the tunnel {route.title}, and a stranger {theirs}",
                )

    def named(self):
        if self.fate == "refused":
            return
        texts = [f"{it.about.title} {it.message}" for it in self._notices]
        texts += [f"{it.new} {it.reason}" for it in self._holds]
        for path, _, route in self._answering():
            if route.title not in self._sources:
                yield _names(" ".join(texts), route), f"{path} reaches {route.title}"

    def login(self):
        claims = [it for it in self._notices if it.reason is Reason.CONTROLLER_LOGIN]
        for path, answer, route in self._answering():
            if path == OPEN_PATH and route.open_rule:
                continue
            if any(route in self._subjects(claim) for claim in claims):
                yield answer.asked_login, f"{path} reaches {route.title} without a login"

    def reached(self):
        if self.fate != "exposed":
            return
        for route in self._routes.values():
            if route.title in self._sources:
                answer = self._tunnel[route.path]
                yield (
                    answer.route is not None,
                    f"{route.path} of {route.title} answers {answer.status}",
                )

    def _answering(self):
        for path, answer in self._tunnel.items():
            if answer.route is not None:
                yield path, answer, self._routes[answer.route]

    def _subjects(self, notice):
        """Return the routes that a notice names, or else the route that it is about."""
        named = [it for it in self._routes.values() if _names(notice.message, it)]
        return named or [it for it in self._routes.values() if it.title == notice.about.title]

    def _reach(self, path):
        """Say how far Pangolin lets a stranger get."""
        if self._resource is None:
            return "nothing"
        spec = self._resource.spec
        if spec.http.block_access:
            return "blocked"
        rules = tuple(
            (_ACTIONS[it.action], it.match.upper(), it.value) for it in spec.access.rules or ()
        )
        return Gate("login" if spec.http.sso else "open", rules).reach(path, Visitor())


def _names(text, route):
    return re.search(rf"\b{route.title}(?![\w-])", text) is not None
