"""Collects the routes of one public host: every path of its claims with its backend.

The first of equal paths wins, in the order of the claims. A path with a mistake counts as closed,
so that no other path gets its requests. `path_mistakes` decides what a live host keeps of it.
"""

from collections import defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field, replace
from itertools import chain
from typing import NamedTuple, assert_never

from pic.core import wording
from pic.core.text import describe_unfilled
from pic.model.access_control.access import Rewrite
from pic.model.backends import CLOSED_ADDRESS, Backend
from pic.model.ingress import Ingress, IngressBackend, IngressPath, PathType
from pic.model.notices import Notice, Problem, Reason
from pic.model.serialise import rank_backend
from pic.planning.hosts.backends.backend_resolver import (
    BY_ANNOTATION,
    BY_PORT,
    BackendError,
    Resolved,
    Resolver,
    require_service_backend,
)
from pic.planning.hosts.claims import Claim
from pic.planning.notice_log import NoticeLog
from pic.planning.sources import paths, rewrite_doubts
from pic.planning.sources.annotations import PREFIX
from pic.planning.sources.foreign import foreign_annotations, lost_annotations
from pic.planning.sources.foreign.lost_annotations import SCHEME_TOPICS
from pic.planning.sources.foreign.nginx import INGRESS_NGINX
from pic.planning.sources.foreign.table import Topic
from pic.planning.sources.paths import PangolinMatch, PathSyntax
lazy from pic.planning.sources import path_patterns

_MOST_PATHS_NAMED = 3


class Route(NamedTuple):
    """A backend with the path that leads to it, and the Ingress that has the path.

    Attributes:
        written: The path as the Ingress has it, with its place, for messages.
        scheme_origin: What decided the scheme.
        has_invalid_check: Whether the health check of its Ingress is invalid.
    """

    backend: Backend
    match: PangolinMatch
    ingress: Ingress
    written: str
    scheme_origin: str = ""
    has_invalid_check: bool = False


class WrittenPath(NamedTuple):
    """A path that a source has won, and that Pangolin can match.

    Attributes:
        closed: The backend that would close it.
        named: The backends that it names and that exist, even if it may not get them now.
        is_pattern: Whether another controller reads more than its literal text into it.
    """

    path: IngressPath
    claim: Claim
    closed: Backend
    named: tuple[Backend, ...] = ()
    is_pattern: bool = False

    @property
    def obstacle(self) -> Problem | None:
        """The mistake in its source's settings or in its rule, for which it waits."""
        return self.claim.path_error or self.path.obstacle

    @property
    def key(self) -> str:
        """The key that it has in common with its live backends."""
        return _make_key(self.closed)

    @property
    def closing(self) -> tuple[Backend, ...] | None:
        """The backends that close all that it means; None if there are none for its pattern."""
        if not self.is_pattern:
            # No other path could get the requests of the root, so it needs no backend to be closed.
            return (self.closed, *self._close_longer_names()) if self.closed.path else ()
        meant = path_patterns.translate_pattern(self.path.path)
        if meant is None:
            return None
        # A path such as `/a+b` may just as well be meant as text.
        may_be_text = set("*(").isdisjoint(self.path.path)
        return (_make_closed_backend(meant), *([self.closed] if may_be_text else []))

    def _close_longer_names(self) -> Iterator[Backend]:
        """Yield a backend for `/admin.php`, if the controller of a sign on `/admin` guards that."""
        text, kind = self.path.path, self.path.kind
        is_prefix = paths.format_as_written(self.closed.path, self.closed.match) == text
        # Only ingress-nginx is known to match a Prefix by whole elements.
        guards_more = (
            kind is not PathType.PREFIX or not sign.key.startswith(INGRESS_NGINX.prefixes)
            for sign in self.claim.options.signs
        )
        if is_prefix and not self.claim.ingress.route and any(guards_more):
            priority = (self.closed.priority or 0) - 1
            yield replace(self.closed, path=f"^{paths.quote(text)}", priority=priority)


@dataclass(slots=True)
class Routes:
    """The routes of one host.

    Attributes:
        can_close: Whether the target can close a path. An operator pools all backends of a host.
        live: The backends that the host has; empty for a new host, and if pic has not read them.
        routes: The usable ones, in the order of the claims and their paths.
        broken: The paths that have a mistake, each with its problem.
        written: The paths that Pangolin can match, whether or not their backends are usable.
        unserved: The paths that lose to an equal one, or whose condition leaves them to others.
        closed: Those without a usable backend, each with the reason of its mistake, if it has one.
        unreadable: The paths that Pangolin cannot match, and that pic therefore cannot close.
        has_vague_path: Whether a source may hide more requests than pic can close.
    """

    host: str
    resolver: Resolver
    notices: NoticeLog
    can_close: bool = True
    live: Sequence[Backend] = ()
    routes: list[Route] = field(default_factory=list)
    broken: list[tuple[Ingress, Problem]] = field(default_factory=list)
    written: list[WrittenPath] = field(default_factory=list)
    unserved: list[WrittenPath] = field(default_factory=list)
    closed: list[tuple[WrittenPath, Reason | None]] = field(default_factory=list)
    unreadable: list[tuple[IngressPath, Claim]] = field(default_factory=list)
    has_vague_path: bool = False
    _taken: dict[tuple[str | None, str | None], Ingress] = field(default_factory=dict)
    _expressions: dict[str, int] = field(default_factory=dict)
    _first_claims: dict[tuple[str, str], Claim] = field(default_factory=dict)
    _defaulted: bool = False

    def add_claims(self, claims: Sequence[Claim]) -> None:
        """Add the paths of claims, and then their default backends, over which any root wins."""
        for claim in claims:
            self.add_paths(claim)
        for claim in claims:
            self.add_default_backend(claim)
        for claim in claims:
            for path in claim.paths:
                if path.is_conditional:
                    self._add_path(path, claim)
        if claims and not (self.routes or self.broken):
            message = (
                f"each path of {self.host} is closed. Give one a backend, or delete the source"
            )
            self.record_broken_path(claims[0].ingress, Reason.NO_PATHS, message)

    def add_paths(self, claim: Claim) -> None:
        """Add each path of a claim without a condition, unless it equals an earlier path."""
        # An HTTPRoute claims a host once for each Gateway. Only its first claim reports repeats.
        if claim.ingress.route:
            self._first_claims.setdefault(claim.ingress.key, claim)
        for path in claim.paths:
            if not path.is_conditional:
                self._add_path(path, claim)
        if not (claim.paths or claim.ingress.default_backend or claim.ingress.route):
            message = (
                f"{self.host} has no paths and no default backend. Add a path or a default backend"
            )
            self.record_broken_path(claim.ingress, Reason.NO_PATHS, message)

    def add_default_backend(self, claim: Claim) -> None:
        """Add the default backend of a claim's Ingress, if the root path is still free.

        If another default backend has taken the root, the Ingress gets a warning.
        """
        backend = claim.ingress.default_backend
        if backend is None:
            return
        # A key is a match type and a path. (None, None) is the whole host, such as Prefix `/`.
        if (None, None) not in self._taken:
            self._taken[None, None] = claim.ingress
            self._defaulted = True
            root = IngressPath("/", PathType.PREFIX, backend)
            self._add_routes(root, paths.ROOT, "the default backend", claim)
        elif self._defaulted:
            message = f"the default backend of another Ingress already serves {self.host}"
            self.report(claim.ingress, Reason.DUPLICATE_PATH, message)

    def report(self, source: Ingress, reason: Reason, message: str) -> None:
        """Give a source a notice about this host."""
        self.notices.add(source, Problem(reason, message, self.host))

    @property
    def has_unreadable_path(self) -> bool:
        """Whether Pangolin cannot match a path."""
        return bool(self.unreadable)

    @property
    def closes_root(self) -> bool:
        """Whether a source writes the path `/`, and that has no usable backend."""
        return self.can_close and any(not written.closed.path for written, _ in self.closed)

    @property
    def flaws(self) -> set[Reason]:
        """Why paths are missing."""
        return {problem.reason for _, problem in self.broken}

    @property
    def lacks_rule(self) -> bool:
        """Whether a rule of an HTTPRoute is missing, so that another one would get its requests."""
        is_each_closed = self.can_close and not self.has_unreadable_path
        return not is_each_closed and any(ingress.route for ingress, _ in self.broken)

    @property
    def closes_all_it_should(self) -> bool:
        """Whether no request for a path with a mistake would reach the backend of another one."""
        has_open_path = not self.can_close and any(path.closed.path for path, _ in self.closed)
        return not (self.has_unreadable_path or self.has_vague_path or has_open_path)

    def _add_path(self, path: IngressPath, claim: Claim) -> None:
        """Add one path of a claim, or report why it is unusable or repeated."""
        written = paths.describe_path(path)
        if path.obstacle:
            self.notices.add(claim.ingress, path.obstacle)
        try:
            match = self._translate_path(path, claim)
        except paths.UnusablePathError as error:
            reason = Reason.ROUTE_UNSUPPORTED if claim.ingress.route else Reason.INVALID_PATH
            self.record_broken_path(claim.ingress, reason, f"{written} is not usable: {error}")
            self.unreadable.append((path, claim))
            return
        # The paths of an HTTPRoute have no dialects of other controllers.
        syntax = PathSyntax.PLAIN if claim.ingress.route else match.dialect
        if problem := _find_syntax_problem(syntax, path, self.host):
            self.notices.add(claim.ingress, problem)
        key = (match.match, match.path)
        this_path = _make_written_path(path, match, claim)
        if key in self._taken or (path.is_conditional and self._is_left_to_others(this_path)):
            self.unserved.append(this_path)
            if not path.is_conditional:
                self._report_repeated(path, match, claim, self._taken[key])
            # Its other requests have a backend. A canary loses nothing if all go there.
            elif path.backend is None or path.may_be_guarded:
                message = (
                    f"{written} may keep some requests from the backend, but pic cannot close only"
                    " those. They reach the backend of a live host, and a new host is not exposed"
                )
                self.record_broken_path(claim.ingress, Reason.ROUTE_UNSUPPORTED, message)
                self.has_vague_path = True
            return
        # A path is taken before its backend is looked at, so that a broken backend does not give
        # its path to another Ingress.
        self._taken[key] = claim.ingress
        self._add_routes(path, match, written, claim)
        if self.closed and self.closed[-1][0] is self.written[-1] and this_path.closing is None:
            self.has_vague_path = True

    def _is_left_to_others(self, written: WrittenPath) -> bool:
        """Say whether the live host leaves a path to the backends of its other paths."""
        key = written.key
        is_unknown = all(paths.make_path_key(backend) != key for backend in self.live)
        return bool(self.live) and is_unknown and key not in written.claim.guarded

    def with_meant_closings(self, backends: Sequence[Backend]) -> list[Backend]:
        """Return a host's backends, in which a pattern or a sign closes all that it means."""
        meant = {
            path.key: path.closing or ()
            for path, _ in self.closed
            if path.is_pattern or path.key in path.claim.guarded
        }
        if not meant:
            return list(backends)
        by_backend = [
            meant.get(paths.make_path_key(it)) if it.is_closed else None for it in backends
        ]
        others = [it for it, closing in zip(backends, by_backend, strict=True) if closing is None]
        return paths.add_servable_paths(others, [*chain(*filter(None, by_backend))])

    def _translate_path(self, path: IngressPath, claim: Claim) -> PangolinMatch:
        """Return how Pangolin should match requests against a path."""
        # In an HTTPRoute, this type is a regular expression. Its priority follows from its rank,
        # which is the number of other expressions that came before it.
        if claim.ingress.route and path.kind is PathType.IMPLEMENTATION_SPECIFIC:
            rank = self._expressions.setdefault(path.path, len(self._expressions))
            return paths.translate_route_expression(path.path, rank)
        return paths.translate(path.path, path.kind, regex=claim.options.path_regex)

    def _report_repeated(
        self, path: IngressPath, match: PangolinMatch, claim: Claim, first: Ingress
    ) -> None:
        """Warn of a path that the source `first` already has, unless both agree on the backend."""
        # A route claims its host once for each of its Gateways, and one of them is enough.
        if self._first_claims.get(claim.ingress.key, claim) is not claim:
            return
        written = paths.describe_path(path)
        reason = Reason.DUPLICATE_PATH
        message = (
            f"{written}, {path.kind}, appears more than once for this host. The first occurrence"
            f" in the oldest {first.kind} wins"
        )
        # A repeat is expected while an Ingress is migrated to an HTTPRoute, and among Ingresses
        # behind one ingress controller, which all have that controller as their backend.
        may_agree = first.route or claim.ingress.route or first.controller
        if may_agree and self._has_same_backends(path, match, claim):
            return
        if first.kind != claim.ingress.kind:
            reason = Reason.SOURCES_DIFFER
            message = (
                f"{written} has another backend in {first.about.title}, which is older and wins"
            )
        self.report(claim.ingress, reason, message)

    def _has_same_backends(self, path: IngressPath, match: PangolinMatch, claim: Claim) -> bool:
        """Say whether a repeated path has the same backends as its first occurrence."""
        # Resolve the path in a scratch copy, so that it adds no route and no notice.
        alone = Routes(self.host, self.resolver, NoticeLog())
        alone._add_routes(path, match, "", claim)
        same_path = (route for route in self.routes if route.match.path == match.path)
        return {route.backend for route in alone.routes} == {route.backend for route in same_path}

    def _add_routes(
        self, path: IngressPath, match: PangolinMatch, where: str, claim: Claim
    ) -> None:
        """Add a route for each backend of a path, or close the path.

        `where` names the path in messages. Only a rule of an HTTPRoute has several backends. If
        some of those are unusable, the others serve.
        """
        this_path = _make_written_path(path, match, claim)
        is_ordered = claim.ingress.route and path.backend is None
        found: list[Route] = []
        mistakes: list[Problem] = []
        if not is_ordered:
            # The warnings about a waiting path come once its first mistake is corrected.
            resolving = replace(self, notices=NoticeLog()) if this_path.obstacle else self
            found, mistakes = resolving._resolve_path(path, match, where, claim)  # noqa: SLF001
        this_path = this_path._replace(named=tuple(route.backend for route in found))
        self.written.append(this_path)
        if obstacle := this_path.obstacle:
            self.closed.append((this_path, obstacle.reason))
            self.broken.append((claim.ingress, obstacle))
        elif is_ordered:
            self._close_path(this_path, None if self.can_close else _make_no_backend_problem(where))
        elif found:
            self.routes += found
            for mistake in mistakes:
                self.report(claim.ingress, mistake.reason, mistake.message)
        else:
            advice = self._advise_on_hidden_path(match, mistakes[0].reason)
            self._close_path(this_path, replace(mistakes[0], message=mistakes[0].message + advice))

    def _resolve_path(
        self, path: IngressPath, match: PangolinMatch, where: str, claim: Claim
    ) -> tuple[list[Route], list[Problem]]:
        """Return a route for each usable backend of a path, and the mistakes of the others."""
        options = claim.options
        namespace = claim.ingress.namespace
        resolved, mistakes = {}, []
        for written in (path.backend, *path.others):
            try:
                resolution = self.resolver.resolve(written, namespace, options.scheme)
                self.resolver.check_probes([written], namespace, options.health)
            except BackendError as error:
                mistakes.append(Problem(error.problem.reason, f"{where}: {error}"))
            else:
                resolved[written] = resolution
        rewrite = path.rewrite or options.rewrite
        why = paths.describe_rewrite_obstacle(match) if rewrite else ""
        if why or not resolved:
            return [], mistakes or [Problem(Reason.INVALID_PATH, f"{where} {why}")]
        doubts = [
            *self.resolver.describe_closed_check_ports([*resolved], namespace, options.health)
        ]
        if rewrite:
            doubts += [f"{where} {text}" for text in rewrite_doubts.describe_doubts(rewrite, match)]
        self.notices.add(
            claim.ingress, *(Problem(Reason.TARGET_CANNOT, doubt, self.host) for doubt in doubts)
        )
        for written, resolution in resolved.items():
            self._report_foreign(claim.ingress, written, resolution, is_rewritten=bool(rewrite))
            if remark := resolution.remark:
                located = replace(remark, message=f"{where}: {remark.message}", host=self.host)
                self.notices.add(claim.ingress, located)
        found = [_make_route(each, match, where, claim, rewrite) for each in resolved.values()]
        return found, mistakes

    def _advise_on_hidden_path(self, match: PangolinMatch, reason: Reason) -> str:
        """Return advice for a folder that a chart may hide behind a missing Service; else ""."""
        if not (self.can_close and match.below and reason is Reason.BACKEND_NOT_FOUND):
            return ""
        folder = paths.format_as_written(match.path, match.match)
        return (
            f". If the path is dead on purpose, replace it with deny path {folder}/* in"
            f" {PREFIX}rules"
        )

    def _close_path(self, written: WrittenPath, mistake: Problem | None) -> None:
        """Note that a path is closed, and report the mistake that is the cause, if there is one."""
        self.closed.append((written, mistake.reason if mistake else None))
        if mistake:
            self.record_broken_path(written.claim.ingress, mistake.reason, mistake.message)

    def _report_foreign(
        self,
        source: Ingress,
        backend: IngressBackend | None,
        resolved: Resolved,
        *,
        is_rewritten: bool,
    ) -> None:
        """Report the protocols and rewrites of other controllers that nothing has replaced."""
        if source.gateway or source.controller:
            return  # The proxy speaks to the backend, as it does without pic.
        on_source = foreign_annotations.read(source.annotations)
        if not (on_source or resolved.foreign):
            return
        topics: set[Topic] = set()
        if resolved.scheme_origin not in (BY_ANNOTATION, BY_PORT):
            topics |= SCHEME_TOPICS
        if not is_rewritten:
            topics.add(Topic.REWRITE)
        reason = Reason.FOREIGN_ANNOTATION
        if message := lost_annotations.describe_losses(on_source, topics):
            # A plan has one remark for all foreign annotations of the source itself.
            self.notices.put_detail(Notice(reason, source.about, message, self.host))
        service = require_service_backend(backend).service
        if message := lost_annotations.describe_losses(resolved.foreign, topics, service):
            self.report(source, reason, message)

    def record_broken_path(self, source: Ingress, reason: Reason, message: str) -> None:
        """Note and report that a path of a source has a mistake."""
        problem = Problem(reason, message, self.host)
        self.broken.append((source, problem))
        self.notices.add(source, problem)


def _make_route(
    resolved: Resolved, match: PangolinMatch, where: str, claim: Claim, rewrite: Rewrite | None
) -> Route:
    backend, options = resolved.backend, claim.options
    health_check = options.health
    # pic reads a live health check on the backend's own port as having no port. Plan it the same
    # way, so that the two compare equal.
    if health_check and health_check.port == backend.port:
        health_check = replace(health_check, port=None)
    planned = Backend(
        backend.ip,
        backend.port,
        backend.method,
        match.path,
        match.match,
        match.priority,
        health=health_check,
    )
    planned = paths.with_rewrite(planned, match, rewrite)
    origin = _describe_proxy_scheme_origin(claim.ingress) or resolved.scheme_origin
    return Route(planned, match, claim.ingress, where, origin, options.has_invalid_check)


def _make_written_path(path: IngressPath, match: PangolinMatch, claim: Claim) -> WrittenPath:
    """Return a path of a claim, with an obstacle if it waits for a sign."""
    closed = _make_closed_backend(match)
    if claim.guarded and (warning := claim.guarded.get(_make_key(closed))):
        path = replace(path, obstacle=path.obstacle or warning, may_be_guarded=True)
    # The paths of an HTTPRoute have no dialects of other controllers.
    is_pattern = match.dialect is PathSyntax.PATTERN and not claim.ingress.route
    return WrittenPath(path, claim, closed, is_pattern=is_pattern)


def _make_key(closed: Backend) -> str:
    return paths.make_path_key(paths.with_servable_paths([closed])[0])


def _make_closed_backend(match: PangolinMatch) -> Backend:
    return Backend(*CLOSED_ADDRESS, "http", match.path, match.match, match.priority)


def _make_no_backend_problem(where: str) -> Problem:
    message = (
        f"{where} has no backend, and the Pangolin operator cannot close a path."
        f" {wording.advise_api(begins_sentence=True)}, or remove the rule"
    )
    return Problem(Reason.ROUTE_UNSUPPORTED, message)


def _find_syntax_problem(syntax: PathSyntax, path: IngressPath, host: str) -> Problem | None:
    """Return a notice if a path has a template variable, or looks like a pattern; else None."""
    written = paths.describe_path(path)
    if variable := describe_unfilled(written):
        message = f"{written} matches only this literal text: {variable}"
        return Problem(Reason.PATH_PATTERN, message, host, urgent=True)
    match syntax:
        case PathSyntax.PLAIN:
            return None
        case PathSyntax.BELOW:
            message = f"{written} matches every path below it, like a Prefix path without the /*"
            return Problem(Reason.PATH_PATTERN, message, host)
        case PathSyntax.PATTERN:
            advice = _advise_on_pattern(path.path)
            message = (
                f"{written} looks like a pattern, but matches only this literal text. {advice}"
            )
            return Problem(Reason.PATH_PATTERN, message, host, urgent=True)
        case _:
            assert_never(syntax)


def _advise_on_pattern(path: str) -> str:
    # As a regular expression, `/api/*` would also match `/api-admin`.
    stem = path.rstrip("/*")
    if path.startswith(f"{stem}/*") and paths.detect_syntax(stem, free=False) is PathSyntax.PLAIN:
        return f"For every path below it, write {stem or '/'} with the pathType {PathType.PREFIX}"
    return (
        f"For a regular expression, set {PREFIX}path-regex to true and its pathType to"
        f" {PathType.IMPLEMENTATION_SPECIFIC}"
    )


def build_backends(
    routes: Routes, *, by_path: bool, staying: Sequence[Backend] = ()
) -> tuple[Backend, ...]:
    """Return a host's backends, sorted, and warn of paths that Pangolin may not serve as asked.

    Args:
        routes: The routes of a host.
        by_path: Whether Pangolin is known to route by path, which an operator may ignore.
        staying: The live backends that stay for waiting paths, which are then not closed.
    """
    backends = [route.backend for route in routes.routes]
    _report_ties(routes)
    if by_path:
        _report_tcp_checks(routes)
        # No other path could get the requests of the root, so it needs no backend to be closed.
        backends += (written.closed for written, _ in routes.closed if written.closed.path)
        # Rewrite the paths into equivalent ones that Pangolin can match and tell apart.
        backends = paths.with_servable_paths([*backends, *staying])[: len(backends)]
        backends = _with_staying_backends(backends, staying) if staying else backends
        backends = routes.with_meant_closings(backends)
    else:
        _report_collisions(routes)
    return tuple(sorted(backends, key=rank_backend))


def _with_staying_backends(planned: Sequence[Backend], staying: Sequence[Backend]) -> list[Backend]:
    """Return the planned backends, with staying ones in place of those that close their paths."""
    by_key = paths.index_serving_backends(staying)
    backends = []
    for backend in planned:
        live = by_key.pop(paths.make_path_key(backend), ()) if backend.is_closed else ()
        # The priority of a route's expression depends on the other ones.
        backends += [replace(old, priority=backend.priority) for old in live] or [backend]
    return [*backends, *chain(*by_key.values())]


def _report_tcp_checks(routes: Routes) -> None:
    """Warn of HTTP health checks on h2c backends, where only the port can be checked."""
    for route in routes.routes:
        check = route.backend.health
        if check and check.path != "/" and check.port is None and route.backend.method == "h2c":
            message = (
                f"the site cannot request {check.path} from an h2c backend, so it checks only"
                f" that the port is open. Set {PREFIX}health-check-port to a port that speaks"
                " HTTP/1.1"
            )
            routes.report(route.ingress, Reason.TARGET_CANNOT, message)


def _report_ties(routes: Routes) -> None:
    """Warn of paths that are so long that they share the highest priority."""
    tied = [route for route in routes.routes if route.backend.priority == paths.HIGHEST_PRIORITY]
    # A longer path has a higher priority, up to a limit. Equal lengths always tie, which is
    # harmless. So warn only if the priority of a path was cut down to the limit (`capped`).
    if len(tied) < 2 or not any(route.match.capped for route in tied):
        return
    for route in tied:
        message = (
            f"{len(tied)} paths have the highest priority, so the proxy may match them in any"
            f" order. Shorten {route.written}"
        )
        routes.report(route.ingress, Reason.PATH_TOO_LONG, message)


def _report_collisions(routes: Routes) -> None:
    """Warn of paths that begin so alike that Pangolin gives their routers one name.

    Pangolin names each router of its proxy after the first characters of the path, and may serve
    only one of the paths that share a name. A warning lists only a few of the other paths.
    """
    by_router_name: dict[str, list[Route]] = defaultdict(list)
    for route in routes.routes:
        if route.backend.path is not None:
            by_router_name[paths.compute_router_key(route.backend)].append(route)
    for colliding in by_router_name.values():
        as_written = {route.backend.path: route.written for route in colliding}
        first_few = sorted(as_written.values())[: _MOST_PATHS_NAMED + 1]
        unlisted = len(as_written) - 1 - _MOST_PATHS_NAMED
        if len(as_written) == 1:
            continue
        for route in colliding:
            own_path = as_written[route.backend.path]
            named = [path for path in first_few if path != own_path][:_MOST_PATHS_NAMED]
            others = ", ".join(named) + (f" and {unlisted} more" if unlisted > 0 else "")
            message = (
                f"Pangolin may confuse {route.written} with {others}, and serve only one of them."
                " Make the paths differ nearer to their beginning"
            )
            routes.report(route.ingress, Reason.PATH_KEY_COLLISION, message)


def _describe_proxy_scheme_origin(source: Ingress) -> str:
    """Return the origin of the scheme of a source behind a proxy; empty for another source."""
    if source.gateway:
        return f"the Gateway's listener, or {wording.name_setting('gateways')}"
    return wording.name_setting("controllers") if source.controller else ""
