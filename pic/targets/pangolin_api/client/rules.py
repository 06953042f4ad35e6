"""Decides which rules come and go, and when, so that no visitor passes meanwhile who should not.

The priorities of rules say their order and nothing else. So a rule that Pangolin has keeps its
priority, and new ones get numbers in between.

ACCEPT opens and DROP closes, wherever they are. So before the targets change, ACCEPTs go and DROPs
come; afterwards, ACCEPTs come and DROPs go. PASS asks for the login: it closes against an ACCEPT
below it, and opens against a DROP below it. Where both are below one that comes or goes, the
ACCEPTs go for as long as the change takes, since then PASS only opens. No I/O.
"""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace

from pic.core.frozen import frozen
from pic.targets.pangolin_api.client.errors import invalid
from pic.targets.pangolin_api.client.model import PangolinRule

_STEP = 100  # leaves room for rules in between
_ACCEPT = "ACCEPT"
_DROP = "DROP"
_PASS = "PASS"  # noqa: S105 - an action of a rule

LiveRule = tuple[int, PangolinRule]  # the id of a rule, and the rule
Pairs = tuple[tuple[int, LiveRule], ...]  # positions among the wanted rules, with the live ones


@frozen
class RuleBatch:
    """What happens to rules at one time: some come first, and then some go."""

    new: tuple[PangolinRule, ...] = ()
    old: tuple[int, ...] = ()


@frozen
class LoginPhases:
    """Whether a visitor has to log in whom no rule concerns.

    Attributes:
        before: Before the targets change.
        between: Once they have changed, until everything is as wanted.
    """

    before: bool
    between: bool


def check(rules: Sequence[PangolinRule], matches: frozenset[str]) -> None:
    """Refuse rules that this Pangolin does not have.

    Args:
        rules: The wanted rules.
        matches: What its rules can look at; empty if that is unknown.

    Raises:
        PangolinError: It does not have one of them.
    """
    unknown = sorted({rule.match for rule in rules} - matches) if matches else []
    if unknown:
        raise invalid(
            f"this Pangolin does not support rules by {', '.join(unknown).lower()}. Update"
            " Pangolin, or remove these rules"
        )


class RuleChange:
    """What has to be done with the rules of a resource.

    Attributes:
        closing: What comes and goes before the targets change.
        opening: What comes afterwards.
        last: The ids of the rules that go at the very end.
    """

    def __init__(
        self,
        live: Sequence[LiveRule],
        wanted: Sequence[PangolinRule],
        logins: LoginPhases,
        *,
        is_ruled: bool,
    ) -> None:
        """Decide it.

        Args:
            live: The rules that Pangolin has.
            wanted: Those that it should have; their priorities say their order.
            logins: What happens to visitors whom no rule concerns.
            is_ruled: Whether the live rules are in force.
        """
        self._is_ruled = is_ruled
        self._logins = logins
        # Rules that are left over have no effect yet, and must not get one.
        usable = live if is_ruled else [it for it in live if it[1].action != _ACCEPT]
        self._kept, rules = _aligned(usable, wanted)
        self._set(live, rules)
        if is_ruled and self._is_mixed:
            self._kept = {at: it for at, it in self._kept.items() if it.action != _ACCEPT}
            self._set(live, rules)

    def _set(self, live: Sequence[LiveRule], rules: Sequence[PangolinRule]) -> None:
        kept = {rule.priority for rule in self._kept.values()}
        self._gone = [it for it in live if it[0] not in self._kept]
        self._new = [rule for rule in rules if rule.priority not in kept]

    @property
    def closing(self) -> tuple[RuleBatch, ...]:
        """What happens before the targets change, in this order."""
        if not self._is_ruled:
            gone = tuple(number for number, _ in self._gone)
            return (RuleBatch(old=gone), RuleBatch(self._of(_DROP, _PASS)))
        passing = RuleBatch(self._early, tuple(number for number, _ in self._leaving))
        return (RuleBatch(old=self._ids(_ACCEPT)), passing, RuleBatch(self._of(_DROP)))

    @property
    def opening(self) -> tuple[PangolinRule, ...]:
        """Which rules come after the targets have changed, in this order."""
        if not self._is_ruled:
            return self._of(_ACCEPT)
        late = (rule for rule in self._of(_PASS) if rule not in self._early)
        return (*late, *self._of(_ACCEPT))

    @property
    def last(self) -> tuple[int, ...]:
        """The ids of the rules that go at the end."""
        if not self._is_ruled:
            return ()
        left = [it for it in self._gone if it[1].action == _PASS and it not in self._leaving]
        return (*self._ids(_DROP), *(number for number, _ in left))

    @property
    def _early(self) -> tuple[PangolinRule, ...]:
        """Each PASS that comes before the targets change, since it only closes."""
        present = [*self._kept.values(), *(rule for _, rule in self._gone)]
        return tuple(rule for rule in self._of(_PASS) if not _has(_DROP, rule, present))

    @property
    def _leaving(self) -> list[LiveRule]:
        """Each PASS that goes before the targets change, since it does not only close."""
        staying = [*self._kept.values(), *self._new]
        going = [it for it in self._gone if it[1].action == _PASS]
        return [it for it in going if _has(_DROP, it[1], staying)]

    @property
    def _is_mixed(self) -> bool:
        """Whether a PASS opens and closes at once, because of an ACCEPT that stays below it."""
        late = [rule for rule in self._of(_PASS) if rule not in self._early]
        opens = late if self._logins.between else []
        closes = [rule for _, rule in self._leaving] if self._logins.before else []
        return any(_has(_ACCEPT, rule, self._kept.values()) for rule in (*opens, *closes))

    def _of(self, *actions: str) -> tuple[PangolinRule, ...]:
        return tuple(rule for action in actions for rule in self._new if rule.action == action)

    def _ids(self, action: str) -> tuple[int, ...]:
        return tuple(number for number, rule in self._gone if rule.action == action)


def _has(action: str, above: PangolinRule, rules: Iterable[PangolinRule]) -> bool:
    """Say whether rules below another one have an action."""
    return any(it.action == action and it.priority >= above.priority for it in rules)


def _aligned(
    live: Sequence[LiveRule], wanted: Sequence[PangolinRule]
) -> tuple[dict[int, PangolinRule], tuple[PangolinRule, ...]]:
    """Return the live rules that stay, by their ids, and all rules as Pangolin should have them."""
    ordered = sorted(set(wanted))
    kept = _longest(_distinct(live), ordered)
    numbers = list(_numbers(kept, len(ordered)))
    staying = {number: rule for _, (number, rule) in kept}
    if None in numbers:
        # There is no room, so all of them come after the live ones, which then go.
        last = max(rule.priority for _, rule in live)
        numbers = [last + _STEP * at for at in range(1, len(ordered) + 1)]
        staying = {}
    rules = (
        replace(rule, priority=number or 0) for rule, number in zip(ordered, numbers, strict=True)
    )
    return staying, tuple(rules)


def _distinct(live: Sequence[LiveRule]) -> list[LiveRule]:
    """Return the live rules in their order, one for each priority."""
    first: dict[int, LiveRule] = {}
    for number, rule in sorted(live, key=lambda it: (it[1].priority, it[0])):
        first.setdefault(rule.priority, (number, rule))
    return [*first.values()]


def _longest(live: Sequence[LiveRule], wanted: Sequence[PangolinRule]) -> Pairs:
    """Return the longest part of the live rules that the wanted ones have in the same order."""
    rows: list[list[Pairs]] = [[()] * (len(wanted) + 1)]
    for number, rule in live:
        row: list[Pairs] = [()]
        for at, other in enumerate(wanted):
            choices = [rows[-1][at + 1], row[at]]
            if _serves_as(rule, other):
                choices.append((*rows[-1][at], (at, (number, rule))))
            row.append(max(choices, key=len))
        rows.append(row)
    return rows[-1][-1]


def _serves_as(live: PangolinRule, wanted: PangolinRule) -> bool:
    """Say whether a live rule can stay in place of a wanted one.

    Pangolin accepts spellings that it never matches, such as an IPv6 address in capitals. So a rule
    that may close is written again, and one that opens stays.
    """
    is_safe = live.value == wanted.value or live.match == "PATH" or live.action == _ACCEPT
    return is_safe and (live.planned, live.enabled) == (wanted.planned, wanted.enabled)


def _numbers(kept: Pairs, count: int) -> Iterator[int | None]:
    """Yield a priority for each wanted rule; None where there is no room for one."""
    before = 0
    low = 0
    for at, (_, rule) in kept:
        new = at - before
        space = (rule.priority - low) // (new + 1)
        yield from (low + space * it if space > 0 else None for it in range(1, new + 1))
        yield rule.priority
        before = at + 1
        low = rule.priority
    yield from (low + _STEP * at for at in range(1, count - before + 1))
