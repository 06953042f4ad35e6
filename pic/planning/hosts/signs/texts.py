"""Words the cause and the warning for the signs of one source. No I/O."""

from collections.abc import Collection, Iterator, Sequence

from pic.core import wording
from pic.core.text import clip_text, format_first_names
from pic.model.notices import Problem, Reason
from pic.model.proxies import FilterKind
from pic.model.signs import Sign, classify_filter
from pic.model.troubles import Cause
from pic.planning.hosts.claims import Claim
from pic.planning.sources.annotations import PREFIX
from pic.planning.sources.foreign.foreign_annotations import find_row
from pic.planning.sources.foreign.lost_annotations import is_declared_public
from pic.planning.sources.paths import MOST_SHOWN

_SSO = f"{PREFIX}sso"
_CHECKS = {
    FilterKind.LOGIN: "asks for a password",
    FilterKind.EXTERNAL_CHECK: "lets another service decide who gets in",
    FilterKind.ADDRESS_LIST: "allows only some addresses",
}
FOR_PORTS = (
    f"pic cannot limit who connects to a port. Take the port off the list, or set {_SSO} to false"
    " on the Service if everyone may connect"
)


def make_cause(
    claim: Claim, signs: Sequence[Sign], paths: Collection[str], *, has_login: bool
) -> Cause:
    """Return the cause for some signs of a source, which concern `paths` of its host."""
    names = list(dict.fromkeys(map(_describe_sign, signs)))
    text = (
        f"{format_first_names(names)} {'has' if len(names) == 1 else 'have'} no effect in Pangolin"
    )
    of_signs = dict.fromkeys(fact for sign in signs for fact in _list_facts(sign))
    concerned = sorted(paths or {path.path or "/" for path in claim.paths} or ["/"])
    facts = tuple(f"{fact} at {path}" for fact in of_signs for path in concerned)
    fix = _advise(claim, signs, describe_paths(paths), has_login=has_login)
    cause = Cause(Reason.FOREIGN_PROTECTION, text, fix, facts=facts)
    return cause.with_source(claim.ingress.annotated_title)


def _describe_sign(sign: Sign) -> str:
    """Name a sign. The name of a Middleware does not say what it does, so that follows."""
    if not sign.middleware:
        return f"{sign}, which pic may not list," if sign.is_unread else sign.name
    strongest = max(sign.filters, key=classify_filter)
    return f"{sign}, which {_CHECKS.get(strongest.kind, strongest.detail)},"


def _list_facts(sign: Sign) -> Iterator[str]:
    yield from sign.facts or [sign.name]
    for found in () if sign.facts else sign.filters:
        if not found.is_unread:
            yield f"{found.name} {found.kind} {found.content} {found.spec_hash}"


def _advise(claim: Claim, signs: Sequence[Sign], paths: str, *, has_login: bool) -> str:
    # Another controller shares pic's prefix. `sso: "false"` does not override its keys, so the
    # advice is to remove them.
    ours = format_first_names([sign.key for sign in signs if sign.key.startswith(PREFIX)])
    is_later = any(is_declared_public(sign, claim.options) for sign in signs)
    removal = f"remove {ours or 'that protection'}"
    if is_later:
        removal += f', which is newer than {_SSO}: "false",'
    if claim.port:
        return f"To fix this, {removal} if everyone may connect" if ours or is_later else FOR_PORTS
    if has_login:
        return f"An allow rule lets strangers skip the login at {paths}. Narrow it, or {removal}"
    way_to_open = removal if ours or is_later else "to false"
    login = "a login" if paths == describe_paths(()) else "a login for the whole host"
    fix = f"Set {_SSO} to true to require {login}, or {way_to_open} to make {paths} public"
    if any(sign.is_unread for sign in signs):
        permissions = f"{wording.format_command('help')} permissions"
        fix += (
            f". If it is harmless, check that it exists, and that pic may list it ({permissions})"
        )
    matches = filter(None, (find_row(sign.key) for sign in signs))
    # `closest` names a feature of pic that is nearer to the lost protection than a login.
    for closest in filter(None, dict.fromkeys(row.closest for _, row in matches)):
        fix += f". Alternatively, {closest}"
    if claim.options.access.rules:
        fix += f". Access rules count only if they keep every stranger off {paths}"
    return fix


def describe_paths(paths: Collection[str]) -> str:
    """Name some paths of a host. No path stands for all of it."""
    return format_first_names(sorted(paths)) if paths else "the host"


def make_warning(claim: Claim, cause: Cause, effect: str) -> Problem:
    """Return the warning that says what some signs do to a host."""
    message = f"{cause.text}, so {effect}. {cause.fix}"
    return Problem(Reason.FOREIGN_PROTECTION, message, claim.host, typed_cause=cause)


def make_refusal(claim: Claim, cause: Cause) -> Problem:
    """Return the warning about a host or a port that is not exposed for some signs."""
    only_warn = f"set {wording.name_setting('foreignProtection')} to warn"
    effect = "the host is not exposed"
    further = f"The host also becomes public if you remove that protection, or {only_warn}"
    if claim.port:
        effect = f"{claim.host} is not opened"
        further = f"To open all such ports and hosts, {only_warn}"
    message = f"{cause.text}, so {effect}. {cause.fix}. {further}"
    return Problem(Reason.FOREIGN_PROTECTION, message, claim.host, typed_cause=cause)


def make_pattern_cause(claim: Claim, pattern: str) -> Cause:
    """Return the cause for a pattern that should be closed, and whose requests a backend gets."""
    cause = Cause(
        Reason.PATH_PATTERN,
        f"pic cannot close the requests that the pattern {clip_text(pattern, MOST_SHOWN)} means",
        "Write it as a path of the type Prefix, or replace it with a rule that denies them",
        facts=(pattern,),
    )
    return cause.with_source(claim.ingress.about.title)
