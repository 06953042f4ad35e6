"""Tells the login and the block that a host's owner asks for from those that pic imposes. No I/O.

pic imposes a login for an invalid `sso`. It imposes a login or a block for another namespace's
route without the host's name, since the proxy serves that route at the host too. If the host was
public before, the guard notes a mark (`guard.imposed_marks`), and the end needs no approval.
"""

from collections.abc import Sequence
from dataclasses import replace

from pic.model.ingress import Ingress, PathType
from pic.model.marks import FlagMark
from pic.model.register import HostEntry
from pic.planning.hosts import access_merge
from pic.planning.hosts.claims import Claim, ClaimedHost
from pic.planning.ownership.inventory import Inventory
from pic.planning.sources.annotations import IngressOptions

_NO_MARKS: frozenset[FlagMark] = frozenset()


def without_shadowed_claims(claimed: ClaimedHost, inventory: Inventory) -> ClaimedHost:
    """Return a public host without the claims of foreign routes that get none of its requests.

    A Gateway prefers the route that names the host, so those are the routes whose paths the owners
    have too.
    """
    foreign = _select_foreign_claims(claimed)
    if not foreign:
        return claimed
    entry = inventory.find_registered_entry(claimed.host, claimed.claims[0].ingress.home)
    if entry is None or entry.is_owned_outside(claimed.tenants) or not _is_public(entry):
        return claimed
    own = (claim.ingress for claim in claimed.claims if claim.is_from(claimed.tenants))
    taken = {path for source in own for path in _list_paths(source, only_whole=True)}
    shadowed = [
        claim for claim in foreign if taken.issuperset(_list_paths(claim.ingress, only_whole=False))
    ]
    return replace(claimed, claims=tuple(it for it in claimed.claims if it not in shadowed))


def _is_public(entry: HostEntry) -> bool:
    """Say whether a host has neither a login nor a block, apart from the imposed ones."""
    has_login = entry.declared.has_login and FlagMark.IMPOSED_LOGIN not in entry.marks
    return not (has_login or (entry.block_access and FlagMark.IMPOSED_BLOCK not in entry.marks))


def _list_paths(source: Ingress, *, only_whole: bool) -> list[tuple[str, PathType]]:
    """Return the paths of a route, with `only_whole` those of which it takes every request."""
    return [
        (path.path.rstrip("/") or "/" if path.kind is PathType.PREFIX else path.path, path.kind)
        for rule in (source.route.rules if source.route else ())
        for path in rule.paths
        if not (only_whole and path.is_conditional)
    ]


def find_marks(claimed: ClaimedHost, entry: HostEntry | None) -> frozenset[FlagMark]:
    """Return the marks for a login and a block that have, or have had, only an imposed cause."""
    foreign = _select_foreign_claims(claimed)
    had = entry.marks if entry else ()
    if not (foreign or had or any(options.has_imposed_sso for options in claimed.options)):
        return _NO_MARKS
    claims = (*claimed.claims, *claimed.losing_claims)
    own = [claim.options for claim in claims if claim not in foreign]
    marks = set()
    has_cause = any(options.has_imposed_sso for options in claimed.options) or any(
        _asks_for_login(claim.options) for claim in foreign
    )
    if (has_cause or FlagMark.IMPOSED_LOGIN in had) and not any(map(_asks_for_login, own)):
        marks.add(FlagMark.IMPOSED_LOGIN)
    is_public = entry is not None and _is_public(entry)
    has_cause = is_public and any(claim.options.asks_for_block for claim in foreign)
    is_asked_for = any(options.asks_for_block for options in own)
    if (has_cause or FlagMark.IMPOSED_BLOCK in had) and not is_asked_for:
        marks.add(FlagMark.IMPOSED_BLOCK)
    return frozenset(marks)


def _asks_for_login(options: IngressOptions) -> bool:
    has_sso = options.sso and not (options.has_imposed_sso or options.sso_by_mistake)
    return has_sso or access_merge.has_other_login(options)


def _select_foreign_claims(claimed: ClaimedHost) -> Sequence[Claim]:
    return [
        claim
        for claim in claimed.claims
        if claim.by_wildcard and claim.ingress.namespace not in claimed.tenants
    ]
