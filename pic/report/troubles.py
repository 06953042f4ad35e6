"""Words the troubles of hosts for every report: the host, what visitors meet, the cause, the fix.

Hosts with equal causes share an entry. A report leaves out each notice that a trouble cites.
"""

from collections import Counter, defaultdict
from collections.abc import Callable, Collection, Iterable, Iterator, Sequence
from typing import NamedTuple

from pic.core import wording
from pic.core.text import format_count, format_first_names, join_with_and
from pic.model.access_control.access import ALLOW, CREDENTIALS
from pic.model.access_control.policy import AccessLevel, AccessPolicy, Part, select_reachable_rules
from pic.model.notices import Notice, combine_digests
from pic.model.resources import LiveResource
from pic.model.serialise import Json
from pic.model.troubles import Cause, Effect, Trouble, group_troubles
from pic.report.layout.blocks import Block, format_section, format_sentence

FAILED = "the check of protections has failed"
WOULD_FAIL = "A deployment would fail its check of protections"
type Approval = Callable[[str], str]


class _Words(NamedTuple):
    """The words for an effect.

    Attributes:
        label: The finding in JSON.
        one: What is so of one host, as `many` of several.
        stays: What a person puts up with who accepts it.
        note: Why the cause has that effect, unless that is obvious.
    """

    label: str
    one: str
    many: str
    stays: str = ""
    note: str = ""


_UNPROTECTED = "not protected as asked"
_WORDS = {
    Effect.OPEN: _Words(
        _UNPROTECTED, "lets too many visitors in", "let too many visitors in", "as open as it is"
    ),
    Effect.UNAPPLIED: _Words(
        _UNPROTECTED,
        "asks for a protection that pic does not apply",
        "ask for a protection that pic does not apply",
        "as open as it is",
    ),
    Effect.UNVERIFIED: _Words(
        "not known to be protected",
        "is not known to be protected",
        "are not known to be protected",
        "with the login that it has",
    ),
    Effect.STALE: _Words(
        "not routed as asked",
        "has a path that does not lead where its source says",
        "have paths that do not lead where their sources say",
        "with the backends that it has",
    ),
    Effect.BLOCKED: _Words(
        "blocked, although no annotation asks for a block",
        "is down",
        "are down",
        "blocked",
        "The block is a precaution, and ends once the cause is corrected",
    ),
    Effect.LOST: _Words(
        "offline, and cannot return",
        "is down",
        "are down",
        "offline",
        "The resource is gone from Pangolin, and pic creates none until the cause is corrected",
    ),
    Effect.LOSS: _Words(
        "has lost access without its replacement",
        "locks visitors out",
        "lock visitors out",
        "closed to everyone else",
    ),
    Effect.LOCKED_OUT: _Words(
        "lacks a mistyped role",
        "locks visitors out",
        "lock visitors out",
        "closed to everyone else",
    ),
    Effect.IMPOSED: _Words(
        "waiting for a valid sso",
        "may lock visitors out",
        "may lock visitors out",
        "behind a login",
        "The login is a precaution, until the cause is corrected",
    ),
}
_ADMITTING = (Effect.OPEN, Effect.UNAPPLIED, Effect.UNVERIFIED, Effect.STALE)
_OFFLINE = "offline: nobody gets in"
_BY_LEVEL: dict[str, str] = {
    AccessLevel.OFF: _OFFLINE,
    AccessLevel.BLOCKED: "blocked: nobody gets in",
    AccessLevel.PUBLIC: "PUBLIC: anyone gets in",
    AccessLevel.RULES_ONLY: "no login: whoever its rules admit gets in",
    AccessLevel.PRIVATE: "private: Pangolin's clients get in",
}


def describe_level(label: str) -> str:
    """Say what visitors meet at a host of which only the level of access is known."""
    return _BY_LEVEL.get(label, f"access: {label or 'unknown'}")


def describe_visitors(live: LiveResource | None, *, has_old_members: bool = False) -> str:
    """Say what the visitors of a host meet. Of an operator's host, pic knows only its request."""
    if live is None or live.is_bare:
        return _OFFLINE
    policy = live.policy
    if not live.is_observed:
        return f"{policy.label}, as far as the operator follows pic"
    if live.access.why or live.ambiguity:
        return describe_level("")
    if policy.label not in (AccessLevel.LOGIN, AccessLevel.LOGIN_OR_RULE):
        return describe_level(policy.label)
    text = f"login: {_describe_logins(policy, has_old_members=has_old_members)} can log in"
    is_skipped = any(rule.action == ALLOW for rule in select_reachable_rules(policy.rules))
    return f"{text}, and some requests skip the login" if is_skipped else text


def _describe_logins(policy: AccessPolicy, *, has_old_members: bool) -> str:
    ways = []
    if policy.sso:
        ways += ["administrators", *(f"role {name}" for name in policy.roles)]
        ways += (f"user {name}" for name in policy.users)
    if policy.emails is not None:
        ways.append("its whitelist")
    ways += (f"whoever has the {CREDENTIALS[part]}" for part in policy.credentials)
    if not ways:
        return "whoever has a certificate" if policy.certificate else "whoever passes its login"
    names = join_with_and(ways) if len(ways) <= 3 else format_first_names(ways, 3)
    is_read = policy.is_read(Part.ROLES) and policy.is_read(Part.USERS)
    if not policy.sso or (is_read and not has_old_members):
        return f"only {names}"
    return f"{names}, and perhaps others,"


def format_failure(troubles: Sequence[Trouble], title: str = FAILED) -> str:
    """Return the troubles that are not accepted, below a title that counts them; else empty."""
    failing = [trouble for trouble in troubles if not trouble.is_accepted]
    return _format_entries(f"{title}: {_count_effects(failing)}", failing, wording.advise_approval)


def format_prediction(
    troubles: Sequence[Trouble], approval: Approval = wording.advise_approval
) -> str:
    """Return the same for the troubles that a deployment would leave."""
    failing = [trouble for trouble in troubles if not trouble.is_accepted]
    return _format_entries(f"{WOULD_FAIL}. After it, {_count_effects(failing)}", failing, approval)


def format_accepted(troubles: Sequence[Trouble]) -> str:
    """Return the accepted troubles in full; empty without any."""
    accepted = [trouble for trouble in troubles if trouble.is_accepted]
    return _format_entries(f"Accepted: {_count_effects(accepted)}", accepted, str)


def mention_accepted(troubles: Sequence[Trouble], new: Collection[str] = ()) -> str:
    """Return what a run has accepted at the `new` hosts, and lines about the other hosts."""
    accepted = [trouble for trouble in troubles if trouble.is_accepted]
    earlier = [trouble for trouble in accepted if trouble.host not in new]
    lines = [format_accepted([trouble for trouble in accepted if trouble.host in new])]
    lines += (
        f"Accepted: {trouble.host} ({trouble.visitors}), although"
        f" {'; '.join(cause.text for cause in trouble.causes)}"
        for trouble in earlier
        if trouble.effect in _ADMITTING
    )
    if hosts := sorted({trouble.host for trouble in earlier if trouble.effect not in _ADMITTING}):
        command = wording.format_command("status")
        lines.append(f"Accepted findings remain at {format_first_names(hosts)}. See {command}")
    return "\n".join(filter(None, lines))


def _count_effects(troubles: Iterable[Trouble]) -> str:
    ordered = sorted(troubles, key=lambda trouble: trouble.effect.rank)
    counts = Counter(map(_word_effects, ordered))
    return ", and ".join(
        format_count(count, f"host {one}", f"hosts {many}") for (one, many), count in counts.items()
    )


def _word_effects(trouble: Trouble) -> tuple[str, str]:
    """Return what is so of one host with such a trouble, and of several."""
    # Whoever is locked out of a host that is down needs no mention.
    is_down = trouble.effect in (Effect.BLOCKED, Effect.LOST)
    effects = (trouble.effect, *(() if is_down else trouble.further_effects))
    phrases = {_WORDS[effect].one: _WORDS[effect].many for effect in effects}
    return " and ".join(phrases), " and ".join(phrases.values())


def _format_entries(title: str, troubles: Sequence[Trouble], approval: Approval) -> str:
    entries = [
        format_section("", _build_blocks(group, approval), whole=True).lstrip("\n")
        for group in group_troubles(troubles)
    ]
    return "\n\n".join([title, *entries]) if entries else ""


def _build_blocks(group: Sequence[Trouble], approval: Approval) -> list[Block]:
    """Return a line for each host, and below the last one what they have in common."""
    last = group[-1]
    lines = [f"{name:<7} {text}" for name, text in _list_parts(last)]
    if note := _WORDS[last.effect].note:
        lines.append(f"note    {note}")
    if len(group) == 1 and last.digest:
        extent = dict.fromkeys(clause for cause in last.causes for clause in cause.extent)
        lines += [f"extent  {'; '.join(extent)}"] if extent else []
        lines.append(f"accept  {describe_acceptance(last)}: {approval(last.digest)}")
    elif last.digest:
        stays = _WORDS[last.effect].stays
        # A filtered report may show only some of the hosts that the joint digest accepts.
        if last.joint_digest == combine_digests(trouble.digest for trouble in group):
            command = approval(last.joint_digest)
            lines.append(f"accept  To leave each of them {stays}, and stop failing: {command}")
            lines.append("        For one host, use the digest in its line instead.")
        else:
            lines.append(f"accept  To leave a host {stays}, use its digest: {approval('DIGEST')}")
    return [
        Block(
            "*" if trouble.is_accepted else "!",
            trouble.host,
            trouble.visitors,
            f"{trouble.source}   {trouble.digest if len(group) > 1 else ''}".strip(),
            tuple(lines) if trouble is last else (),
        )
        for trouble in group
    ]


def _list_parts(trouble: Trouble) -> Iterator[tuple[str, str]]:
    """Yield each cause of a trouble and its fix, each with its label."""
    for cause in trouble.causes:
        yield "cause", _describe_cause(cause, trouble)
        if cause.fix:
            # A reader copies a command at the end, so no full stop may follow it.
            yield "fix", cause.fix


def _describe_cause(cause: Cause, trouble: Trouble) -> str:
    place = cause.source if cause.source != trouble.source else ""
    notes = ", ".join(filter(None, (place, cause.reason)))
    return f"{cause.text} ({notes})" if notes else cause.text


def describe_acceptance(trouble: Trouble) -> str:
    """Return the words before the command that accepts a trouble, which say what then stays."""
    return f"To leave the host {_WORDS[trouble.effect].stays}, and stop failing"


def list_sentences(trouble: Trouble) -> list[str]:
    """Return the causes and fixes of a trouble as sentences, for a report without columns."""
    return [format_sentence(text) for _, text in _list_parts(trouble)]


def build_entries(troubles: Iterable[Trouble]) -> list[Block]:
    """Return one block for all hosts with equal causes, for a comment or a page."""
    return [
        Block(
            "!",
            format_first_names([trouble.host for trouble in group]),
            "; ".join(dict.fromkeys(trouble.visitors for trouble in group)),
            format_first_names(list(dict.fromkeys(trouble.source for trouble in group))),
            tuple(list_sentences(group[0])),
        )
        for group in group_troubles(troubles)
    ]


def describe_trouble(trouble: Trouble) -> str:
    """Return a trouble in one line, as the words after the name of its host."""
    state = f"{_word_effects(trouble)[0]} ({trouble.visitors})."
    return " ".join([state, *list_sentences(trouble)])


def as_json(trouble: Trouble) -> Json:
    """Return a trouble as JSON."""
    return {
        "host": trouble.host,
        "finding": _WORDS[trouble.effect].label,
        "details": list_sentences(trouble),
        "source": trouble.source or None,
        "visitors": trouble.visitors,
        **({"digest": trouble.digest} if trouble.digest else {}),
        **({"accepted": True} if trouble.is_accepted else {}),
    }


def omit_cited(notices: Iterable[Notice], troubles: Iterable[Trouble]) -> list[Notice]:
    """Return the notices, but none whose cause the troubles give for all of its hosts.

    An accepted trouble hides none, because the notice may be about a later edit.
    """
    hosts: dict[Cause, set[str]] = defaultdict(set)
    # An annotation may rename the hosts of a source, so they are also counted.
    counts = Counter[tuple[Cause, str]]()
    for trouble in troubles:
        for cause in () if trouble.is_accepted else trouble.causes:
            hosts[cause].add(trouble.host)
            counts[cause, cause.source.partition(" or ")[0]] += 1

    def is_cited(notice: Notice) -> bool:
        cause, named = notice.stop.cause, notice.named_hosts
        if named and hosts[cause].issuperset(named):
            return True
        return not notice.host and counts[cause, notice.about.title] >= max(1, len(named))

    return [notice for notice in notices if not (counts and is_cited(notice))]
