"""Completes the login that the claims on a host ask for, or holds the host where it cannot be had.

A lock gets the version of its Secret, and a host without a word on its login that of the settings.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import Any

from pic.core.frozen import frozen
from pic.model.notices import Reason
from pic.model.plan import Resource, Spec
from pic.model.policy import AccessLevel, declared
from pic.model.secrets import Stamp
from pic.planning.hosts import access_merge, private, weakening
from pic.planning.hosts.claims import Claim, Contest
from pic.planning.notice_log import NoticeLog
from pic.planning.ownership.inventory import Inventory
from pic.planning.problems import Problem
from pic.planning.sources import locks
from pic.planning.sources.keys import PREFIX
from pic.settings.parse import Settings

# Why a host cannot get its protection, with the claim whose owner can mend that.
Flaw = tuple[Claim, Problem]


def with_default(contest: Contest, inventory: Inventory) -> Contest:
    """Return a contest with the login of `pic:defaultLogin`, unless its host is public already."""
    claims, live = contest.claims, contest.live
    options = [claim.options for claim in claims]
    is_said = any(it.sso or it.no_sso or it.unmet or access_merge.has_other(it) for it in options)
    # A blocked claim may say something else, and its live host keeps what it has.
    if is_said or contest.port or (live and any(it.blocked for it in claims)):
        return contest
    entry = inventory.remembered(contest.host, claims[0].ingress.home)
    if entry and entry.passes_to(contest.tenants or (entry.namespace,)):
        entry = None
    # A creation that failed leaves an entry, and perhaps a resource without targets.
    is_meant = entry and (entry.declared.has_login or inventory.is_confirmed(entry.host))
    known = entry.declared if entry and is_meant else None
    served = live.spec.policy if live and (known or not live.is_bare) else None
    logins = [it.has_login for it in (known, served) if it]
    if logins and not any(logins):
        return contest
    asking = (replace(it, options=replace(it.options, sso=True)) for it in claims)
    return replace(contest, claims=tuple(asking))


@frozen
class Logins:
    """Checks the locks and the visibility that claims ask for."""

    secrets: locks.Secrets
    inventory: Inventory
    settings: Settings

    def checked(self, contest: Contest) -> tuple[Contest, Sequence[Flaw]]:
        """Return a contest whose locks have stamps, and its flaws. One flaw blocks every claim."""
        if not any(map(_closes, contest.claims)):
            return contest, ()
        flaws = [*private.flaws(contest.claims), *_conflicts(contest)]
        claims = [self._stamped(claim, flaws) for claim in contest.claims]
        # Without the claim that asks for protection, the others would expose a new host openly.
        for cause, problem in flaws[:1]:
            for at, claim in enumerate(claims):
                if not claim.blocked and all(it.ingress != claim.ingress for it, _ in flaws):
                    message = f"the host waits for the protection of {cause.ingress.about.title}"
                    flaws.append((claim, Problem(problem.reason, message)))
                own = (why for it, why in flaws if it.ingress == claim.ingress)
                claims[at] = replace(claim, blocked=claim.blocked or next(own))
        return replace(contest, claims=tuple(claims)), flaws

    def _stamped(self, claim: Claim, flaws: list[Flaw]) -> Claim:
        """Return a claim with a stamp for each lock, and an empty one for a lock with a flaw."""
        access, before = claim.options.access, self.inventory.remembered_access(claim.host)
        stamps: dict[str, Any] = {}
        for lock, name in access.locks.items():
            problem = locks.flaw(lock, name, self.secrets, self.settings)
            flaws += [(claim, problem)] if problem else []
            stamps[lock] = "" if problem else locks.stamp(lock, name, self.secrets, before)
        return replace(claim, options=replace(claim.options, access=replace(access, **stamps)))


def _closes(claim: Claim) -> bool:
    options = claim.options
    return options.unmet or bool(options.access.private) or access_merge.names_lock(options)


def _conflicts(contest: Contest) -> Iterator[Flaw]:
    claims = contest.claims
    options = [claim.options for claim in claims]
    if not any(map(access_merge.names_lock, options)) or any(it.access.private for it in options):
        return
    shared = declared(access_merge.merged(claims), sso=access_merge.has_sso(options), blocked=False)
    if not shared.has_login:
        message = (
            "the sources of the host, including their Gateway, have no authentication method in"
            " common. Name the same Secret, or the same other method, in each of them"
        )
        yield from (
            (it, Problem(Reason.ANNOTATION_CONFLICT, message, urgent=True)) for it in claims
        )


def report(
    contest: Contest,
    flaws: Sequence[Flaw],
    resource: Resource | None,
    inventory: Inventory,
    notices: NoticeLog,
) -> None:
    """Report the flaws, and that a host is more open than its claims ask for."""
    host = contest.host
    is_open, still = False, ""
    if resource and resource.held:
        is_open, still = _still(contest, resource, inventory)
    fate = still or (_kept(contest, resource) if resource else "is not exposed")
    for claim, problem in flaws:
        told = replace(problem, message=f"{problem.message}. Until then {host} {fate}", host=host)
        notices.add(claim.ingress, _still_open(host, problem) if is_open else told)
    for claim in filter(_closes, contest.claims) if still and not flaws else ():
        message = (
            f"the protection is not in force yet. Until the other problems are fixed, {host}"
            f" {still}"
        )
        told = Problem(Reason.PROTECTION_UNSUPPORTED, message, host)
        if is_open:
            cause = "the protection waits until the other problems are fixed"
            told = _still_open(host, replace(told, message=cause))
        notices.add(claim.ingress, told)
    for problem in _assumed(resource) if resource and resource.spec.access.locks else ():
        notices.add(contest.claims[0].ingress, problem)


def _still_open(host: str, cause: Problem) -> Problem:
    """Return a problem that begins with the risk, which a long cause would bury."""
    # A cause that begins with an annotation is a sentence of its own.
    joint = ". " if cause.annotation else ", because "
    message = (
        f"{host} is still open to everyone{joint}{cause.message}. To block the host at once, set"
        f" {PREFIX}block-access"
    )
    return replace(cause, message=message, host=host, is_still_open=True)


def _assumed(resource: Resource) -> Iterator[Problem]:
    """Yield that a review has taken a Secret for usable which no run has read."""
    for stamp in map(Stamp.of, resource.spec.access.locks.values()):
        if not stamp.uid:
            message = f"pic has not read {stamp.title}, and assumes that the Secret is usable"
            yield Problem(Reason.SECRET_UNREAD, message, resource.host)


def _kept(contest: Contest, resource: Resource) -> str:
    """Say what becomes of a held host: protection that can be given comes at once."""
    had, http = (contest.live or resource).spec, resource.spec.http
    gains = {
        "sso": http.sso and not had.http.sso,
        "the block": http.block_access and not had.http.block_access,
        "another login": _has_other(resource.spec) and not _has_other(had),
    }
    gets = " and ".join(name for name, is_new in gains.items() if is_new)
    return f"gets {gets}, and otherwise stays as it is" if gets else "stays as it is"


def _has_other(spec: Spec) -> bool:
    return bool(spec.access.emails or spec.access.locks)


def _still(contest: Contest, resource: Resource, inventory: Inventory) -> tuple[bool, str]:
    """Say whether a held host that asks for a lock or privacy stays public, and how it is open."""
    spec = resource.spec
    if spec.http.block_access or not any(map(_closes, contest.claims)):
        return False, ""
    if weakening.after(resource, contest.live).level is AccessLevel.PUBLIC:
        entry = inventory.remembered(resource.host, resource.namespace)
        if entry and entry.declared.has_login:
            return False, "is still without the login that it had"  # the guard may block it
        return True, "is still open to everyone"
    if any(claim.options.access.private for claim in contest.claims) and not spec.access.private:
        return False, "is still on the internet, with a login"
    return False, ""
