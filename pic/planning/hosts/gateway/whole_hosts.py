"""Exposes a host with all rules of its routes, or not at all.

Without one rule, its requests would go to a more general one: a path that a header or a filter
protects would be public.
"""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace

from pic.model.plan import Snapshot
from pic.planning.hosts.claims import Claim, Contest
from pic.planning.hosts.gateway import direct
from pic.planning.notice_log import NoticeLog, Problem


def judged(
    contests: Iterable[Contest], of_routes: Sequence[Claim], snapshot: Snapshot, notices: NoticeLog
) -> Iterator[Contest]:
    """Yield the contests, with all claims blocked where one rule of the host would be lost.

    Args:
        contests: Who gets each host.
        of_routes: The claims of all routes, also of those that lose.
        snapshot: Has the ReferenceGrants.
        notices: Gets why a source waits for another one.
    """
    blocked: dict[str, list[Claim]] = defaultdict(list)
    for claim in of_routes:
        if claim.blocked:
            blocked[claim.host].append(claim)
    for contest in contests:
        home = contest.claims[0].ingress.home
        vetoes = [it for it in blocked.get(contest.host, ()) if _counts(it, home, snapshot)]
        problem = _veto(vetoes) if vetoes else _differing_headers(contest)
        yield _blocked(contest, problem, notices) if problem else contest


def _counts(claim: Claim, home: str, snapshot: Snapshot) -> bool:
    """Say whether a rule is about the Services of the namespace that has the host.

    Any other route of another namespace must not be able to hold the host.
    """
    source = claim.ingress
    backends = direct.backends(source.route) if source.route else ()
    return source.home == home or any(
        it.namespace == home and direct.is_granted(it, source.namespace, snapshot.grants)
        for _, it in backends
    )


def _veto(claims: Sequence[Claim]) -> Problem:
    return next(
        Problem(it.blocked.reason, f"it waits for {it.ingress.about.title}: {it.blocked.message}")
        for it in sorted(claims, key=lambda it: it.ingress.age)
        if it.blocked
    )


def _differing_headers(contest: Contest) -> Problem | None:
    """Return a problem if rules set different headers: Pangolin sets them for a whole host."""
    routes = (it.ingress.route for it in contest.claims if not it.ingress.gateway)
    if not any(rule.host_header or rule.headers for it in routes if it for rule in it.rules):
        return None
    places = {headers: place for claim in contest.claims for headers, place in _headers(claim)}
    if len(places) == 1:
        return None
    first, second, *_ = places.values()
    what = f"{first} and {second} set different headers, but Pangolin sets them for a whole host"
    return direct.unsupported(what, "give all rules the same")


def _headers(claim: Claim) -> Iterator[tuple[object, str]]:
    source = claim.ingress
    if source.route is None:
        yield (claim.options.access.host_header, None), source.about.title
        return
    for rule in source.route.rules:
        yield (rule.host_header, rule.headers), f"{rule.where}.filters of {source.about.title}"


def _blocked(contest: Contest, problem: Problem, notices: NoticeLog) -> Contest:
    problem = replace(problem, host=contest.host)
    for claim in contest.claims:
        if not claim.blocked:
            notices.add(claim.ingress, problem)
    claims = (replace(it, blocked=it.blocked or problem) for it in contest.claims)
    return replace(contest, claims=tuple(claims))
