"""Collects the targets of one public host: every path of its claims with its backend.

The first of equal paths wins, in the order of the claims. A path whose backend cannot be used is a
flaw: it is left out, and `pic.planning.hosts.merge` decides what that means for the host.
"""

from collections import defaultdict
from dataclasses import dataclass, field, replace
from typing import NamedTuple, assert_never

from pic.core.variables import not_filled_in
from pic.model.ingress import Ingress, IngressPath, PathType
from pic.model.notices import Reason
from pic.model.plan import Target
from pic.model.serialise import order
from pic.planning.hosts.backends import BackendError, Resolver
from pic.planning.hosts.claims import Claim
from pic.planning.notice_log import NoticeLog, Problem
from pic.planning.sources import paths, routers
from pic.planning.sources.annotations import PREFIX
from pic.planning.sources.paths import Dialect, PathMatch

_MOST_NAMED = 3


class Route(NamedTuple):
    """A target with the path that leads to it, and the Ingress that has the path.

    Attributes:
        written: The path as the Ingress has it, with its place, for messages.
        scheme_origin: What decided the scheme.
    """

    target: Target
    match: PathMatch
    ingress: Ingress
    written: str
    scheme_origin: str = ""


@dataclass(slots=True)
class Routes:
    """The routes of one host.

    Attributes:
        routes: The usable ones, in the order of the claims and their paths.
        flaws: Why other paths are missing.
        broken: The paths that are missing, each with its problem.
    """

    host: str
    resolver: Resolver
    notices: NoticeLog
    routes: list[Route] = field(default_factory=list)
    flaws: set[Reason] = field(default_factory=set)
    broken: list[tuple[Ingress, Problem]] = field(default_factory=list)
    _taken: dict[tuple[str | None, str | None], Ingress] = field(default_factory=dict)
    _expressions: dict[str, int] = field(default_factory=dict)
    _defaulted: bool = False

    def add(self, claim: Claim) -> None:
        """Add every path of a claim, except those that an earlier path equals."""
        for path in claim.paths:
            self._add_path(path, claim)
        if not claim.paths and claim.ingress.default_backend is None:
            message = f"{self.host} has no paths and no default backend: add one of them"
            self._flaw(claim, Problem(Reason.NO_PATHS, message, self.host))

    def add_default(self, claim: Claim) -> None:
        """Add the default backend of a claim's Ingress, if the root path is still free."""
        backend = claim.ingress.default_backend
        if backend is None:
            return
        # This key is the root, such as Prefix `/`. Exact `/` has another key: it matches one path.
        if (None, None) not in self._taken:
            self._taken[None, None] = claim.ingress
            self._defaulted = True
            root = IngressPath("/", PathType.PREFIX, backend)
            self._resolve(root, paths.ROOT, "the default backend", claim)
        elif self._defaulted:
            message = f"the default backend of another Ingress already serves {self.host}"
            self.notices.add(claim.ingress, Problem(Reason.DUPLICATE_PATH, message, self.host))

    @property
    def lacks_rule(self) -> bool:
        """Whether a rule of an HTTPRoute is missing, so that another one would get its requests."""
        return any(ingress.route for ingress, _ in self.broken)

    def _add_path(self, path: IngressPath, claim: Claim) -> None:
        written = paths.shown(path)
        try:
            match = self._match(path, claim)
        except paths.UnusablePathError as error:
            reason = Reason.ROUTE_UNSUPPORTED if claim.ingress.route else Reason.INVALID_PATH
            self._flaw(claim, Problem(reason, f"{written} is not usable: {error}", self.host))
            return
        problem = _variable_problem(written, self.host)
        if not (problem or claim.ingress.route):
            problem = _dialect_problem(match, written, self.host)
        if problem:
            self.notices.add(claim.ingress, problem)
        key = (match.match, match.path)
        if key in self._taken:
            self._report_repeated(path, match, claim, self._taken[key])
            return
        # A path is taken before its backend is looked at, so that a broken backend does not give
        # its path to another Ingress.
        self._taken[key] = claim.ingress
        self._resolve(path, match, written, claim)

    def _match(self, path: IngressPath, claim: Claim) -> PathMatch:
        if claim.ingress.route and path.kind is PathType.IMPLEMENTATION_SPECIFIC:
            rank = self._expressions.setdefault(path.path, len(self._expressions))
            return paths.whole_expression(path.path, rank)
        return paths.translate(path.path, path.kind, regex=claim.options.path_regex)

    def _report_repeated(
        self, path: IngressPath, match: PathMatch, claim: Claim, first: Ingress
    ) -> None:
        written, reason = paths.shown(path), Reason.DUPLICATE_PATH
        message = (
            f"{written}, {path.kind}, appears more than once for this host: the first one of"
            f" the oldest {first.kind} wins"
        )
        # During a migration, two sources say the same.
        if (first.route or claim.ingress.route) and self._says_the_same(path, match, claim):
            return
        if first.kind != claim.ingress.kind:
            reason = Reason.SOURCES_DIFFER
            message = f"{written} leads elsewhere in {first.about.title}, which is older and wins"
        self.notices.add(claim.ingress, Problem(reason, message, self.host))

    def _says_the_same(self, path: IngressPath, match: PathMatch, claim: Claim) -> bool:
        alone = Routes(self.host, self.resolver, NoticeLog())
        alone._resolve(path, match, "", claim)
        same_path = (it for it in self.routes if it.match.path == match.path)
        return {it.target for it in alone.routes} == {it.target for it in same_path}

    def _resolve(self, path: IngressPath, match: PathMatch, where: str, claim: Claim) -> None:
        options, namespace = claim.options, claim.ingress.namespace
        backends = (path.backend, *path.others)
        try:
            resolved = [self.resolver.resolve(it, namespace, options.scheme) for it in backends]
        except BackendError as error:
            self._flaw(claim, self._located(error.problem, where))
            return
        if (path.rewrite or options.rewrite) and (why := routers.unrewritable(match)):
            self._flaw(claim, Problem(Reason.INVALID_PATH, f"{where} {why}", self.host))
            return
        for bare, remark, origin in resolved:
            if remark:
                self.notices.add(claim.ingress, self._located(remark, where))
            matching = match.path, match.match, match.priority
            check = options.health
            if check and check.port == bare.port:
                check = replace(check, port=None)  # as a live check is read
            target = Target(bare.ip, bare.port, bare.method, *matching, health=check)
            target = paths.rewritten(target, match, path.rewrite or options.rewrite)
            self.routes.append(Route(target, match, claim.ingress, where, origin))

    def _located(self, problem: Problem, where: str) -> Problem:
        return replace(problem, message=f"{where}: {problem.message}", host=self.host)

    def _flaw(self, claim: Claim, problem: Problem) -> None:
        self.flaws.add(problem.reason)
        self.broken.append((claim.ingress, problem))
        self.notices.add(claim.ingress, problem)


def _variable_problem(written: str, host: str) -> Problem | None:
    if variable := not_filled_in(written):
        message = f"{written} matches only this very text: {variable}"
        return Problem(Reason.PATH_PATTERN, message, host, urgent=True)
    return None


def _dialect_problem(match: PathMatch, written: str, host: str) -> Problem | None:
    match match.dialect:
        case Dialect.PLAIN:
            return None
        case Dialect.BELOW:
            message = f"{written} means every path below it, as a Prefix without /* does"
            return Problem(Reason.PATH_PATTERN, message, host)
        case Dialect.PATTERN:
            message = (
                f"{written} reads like a pattern, but matches only this very text: for a regular"
                f" expression, set {PREFIX}path-regex to true and its pathType to"
                f" {PathType.IMPLEMENTATION_SPECIFIC}"
            )
            return Problem(Reason.PATH_PATTERN, message, host, urgent=True)
        case _:
            assert_never(match.dialect)


def targets(routes: Routes, *, by_path: bool) -> tuple[Target, ...]:
    """Return the targets in their order, and report those that the proxy may not serve as asked.

    Args:
        routes: The routes of a host.
        by_path: Whether the target is known to route by path, so that pic knows what it serves.
    """
    _report_ties(routes)
    found = [route.target for route in routes.routes]
    if by_path:
        _report_tcp_checks(routes)
        found = routers.served(found)
    else:
        _report_collisions(routes)
    return tuple(sorted(found, key=order))


def _report_tcp_checks(routes: Routes) -> None:
    for route in routes.routes:
        check = route.target.health
        if check and check.path != "/" and check.port is None and route.target.method == "h2c":
            message = (
                f"the tunnel cannot ask a backend of h2c for {check.path}, and checks only that its"
                f" port is open: set {PREFIX}health-check-port to one that speaks HTTP/1.1"
            )
            routes.notices.add(route.ingress, Problem(Reason.TARGET_CANNOT, message, routes.host))


def _report_ties(routes: Routes) -> None:
    tied = [route for route in routes.routes if route.target.priority == paths.HIGHEST_PRIORITY]
    # Two paths of the same type and length always have the same priority. This is about paths that
    # share one only because of the cap.
    if len(tied) < 2 or not any(route.match.capped for route in tied):
        return
    for route in tied:
        message = (
            f"{len(tied)} paths have the highest priority, so the proxy may match them in any"
            f" order: shorten {route.written}"
        )
        routes.notices.add(route.ingress, Problem(Reason.PATH_TOO_LONG, message, routes.host))


def _report_collisions(routes: Routes) -> None:
    by_key: dict[str, list[Route]] = defaultdict(list)
    for route in routes.routes:
        if route.target.path is not None:
            by_key[routers.key(route.target)].append(route)
    for same_key in by_key.values():
        written = {route.target.path: route.written for route in same_key}
        first = sorted(written.values())[: _MOST_NAMED + 1]
        more = len(written) - 1 - _MOST_NAMED
        for route in same_key if len(written) > 1 else ():
            named = [it for it in first if it != written[route.target.path]][:_MOST_NAMED]
            others = ", ".join(named) + (f" and {more} more" if more > 0 else "")
            message = (
                f"Pangolin may confuse {route.written} with {others}, and serve"
                " only one of them: make them differ earlier"
            )
            routes.notices.add(
                route.ingress, Problem(Reason.PATH_KEY_COLLISION, message, routes.host)
            )
