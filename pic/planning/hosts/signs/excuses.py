"""Says which signs `sso: "false"` excuses: those that were there when pic first deployed it.

A host's entry in the register has the hash of each source with that value, and below that hash the
short hashes of the source's excused signs.
"""

from collections.abc import Collection, Iterable, Sequence
from typing import NamedTuple

from pic.model import formats
from pic.model.notices import make_digest
from pic.model.register import HostEntry, hash_source
from pic.model.signs import Sign
from pic.planning.hosts.claims import Claim
from pic.planning.sources.foreign.lost_annotations import is_declared_public


class Excuse(NamedTuple):
    """The excused signs of one claim, and the hashes that the register keeps for them."""

    signs: Collection[Sign] = ()
    hashes: Collection[str] = ()


def get_stored_hashes(entry: HostEntry | None) -> Sequence[str]:
    """Return the hashes that count for a host. One that was removed begins anew."""
    return entry.excused_signs if entry and not entry.gone else ()


def list_hashes_without_judging(
    claims: Iterable[Claim], entry: HostEntry | None
) -> tuple[str, ...]:
    """Return the hashes for a host that has no sign."""
    stored = get_stored_hashes(entry)
    return tuple(sorted({it for claim in claims for it in excuse_signs(claim, (), stored).hashes}))


def _is_public_by_annotation(claim: Claim) -> bool:
    """Say whether a source has `sso: "false"`, which it may inherit from its Gateway."""
    return claim.options.no_sso and not claim.options.sso


def excuse_signs(claim: Claim, signs: Sequence[Sign], stored: Collection[str]) -> Excuse:
    """Return which of some signs are excused. `stored` has the hashes of the host's entry."""
    source = hash_source(claim.ingress.about)
    known = {short_hash for short_hash in stored if short_hash.startswith(source)}
    if not _is_public_by_annotation(claim):
        # pic may have missed the annotation of a source with an error.
        return Excuse(hashes=known if claim.error else ())
    excused = []
    hashes = {source}
    for sign in (sign for sign in signs if is_declared_public(sign, claim.options)):
        names, contents, unread = _hash_sign(sign, claim)
        if not known:
            hashes |= names | (unread if sign.is_unread else contents)
        elif names <= known and (sign.is_unread or contents <= known or unread <= known):
            hashes |= set() if sign.is_unread else names | contents
        else:
            continue
        excused.append(sign)
    if claim.error or any(sign.is_unread for sign in signs):
        # A sign that seems to be gone may be in what pic has not read.
        hashes |= known
    return Excuse(excused, hashes)


def _hash_sign(sign: Sign, claim: Claim) -> tuple[set[str], set[str], set[str]]:
    """Return the hashes of a sign's name and paths, of what it does, and of it being unread.

    An edit of an address or a URL makes no new sign, but another kind of check or plugin does.
    """
    source = hash_source(claim.ingress.about)

    def hash_parts(*parts: object) -> str:
        return source + make_digest(sign.name, *parts)[:8]

    paths = {
        path.path for path in claim.paths if sign.is_of_rule and path.where in (sign.places or ())
    }
    return (
        {hash_parts(path) for path in paths or [""]},
        {
            hash_parts(it.kind, it.is_partial, "" if sign.host else it.content)
            for it in sign.filters
        },
        {hash_parts(formats.UNREAD_FILTER, "")},
    )
