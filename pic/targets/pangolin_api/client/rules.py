"""Decides which rules come and go, and when, so that no visitor passes meanwhile who should not.

The priorities of rules say their order and nothing else. So a rule that Pangolin has keeps its
priority, and new ones get numbers in between.

ACCEPT opens a host to more visitors and DROP closes it, wherever they are. So before the backends
change, ACCEPTs go and DROPs come; afterwards, ACCEPTs come and DROPs go. PASS asks for the login:
it closes against an ACCEPT below it (with a higher number, so evaluated later), and opens against a
DROP below it. Where both are below one that comes or goes, the ACCEPTs go for as long as the change
takes, since then PASS only opens. No I/O.
"""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, replace

from pic.targets.pangolin_api.client.errors import make_invalid_error
from pic.targets.pangolin_api.client.model import PangolinRule

_STEP = 100  # leaves room for rules in between
_ACCEPT = "ACCEPT"
_DROP = "DROP"
_PASS = "PASS"  # noqa: S105 - an action of a rule

type LiveRule = tuple[int, PangolinRule]  # the id of a rule, and the rule
type Pairs = tuple[
    tuple[int, LiveRule], ...
]  # positions among the wanted rules, with the live ones


@dataclass(frozen=True, slots=True)
class RuleBatch:
    """One batch of changes: the new rules are created first, and then the old ones are deleted."""

    new: tuple[PangolinRule, ...] = ()
    old: tuple[int, ...] = ()


@dataclass(frozen=True, slots=True)
class LoginPhases:
    """Whether a visitor has to log in if no rule matches the request.

    Attributes:
        before: Before the backends change.
        between: Once they have changed, until everything is as wanted.
    """

    before: bool
    between: bool


def require_supported_matches(rules: Sequence[PangolinRule], matches: frozenset[str]) -> None:
    """Refuse rules that this Pangolin does not have.

    Args:
        rules: The wanted rules.
        matches: The kinds of match that its rules can have; empty if they are unknown.

    Raises:
        PangolinError: It does not have one of them.
    """
    if not matches:
        return
    unknown = sorted({rule.match for rule in rules} - matches)
    if unknown:
        raise make_invalid_error(
            f"this Pangolin does not support rules by {', '.join(unknown).lower()}. Update"
            " Pangolin, or remove these rules"
        )


class RuleChange:
    """The rules of a resource to create and to delete, in phases.

    Attributes:
        closing: The rules that come and go before the backends change.
        opening: The rules that come afterwards.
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
        """Decide which live rules stay, which are deleted, and which rules are created.

        Args:
            live: The rules that Pangolin has.
            wanted: The rules that it should have; their priorities say their order.
            logins: Whether visitors whom no rule concerns have to log in.
            is_ruled: Whether the live rules are in force.
        """
        self._is_ruled = is_ruled
        self._logins = logins
        # Rules that are left over have no effect yet, and must not get one.
        usable = live
        if not is_ruled:
            usable = [(rule_id, rule) for rule_id, rule in live if rule.action != _ACCEPT]
        self._kept, rules = _align_rules(usable, wanted)
        self._record_gone_and_new(live, rules)
        if is_ruled and self._has_two_way_pass:
            self._kept = {
                rule_id: rule for rule_id, rule in self._kept.items() if rule.action != _ACCEPT
            }
            self._record_gone_and_new(live, rules)

    def _record_gone_and_new(self, live: Sequence[LiveRule], rules: Sequence[PangolinRule]) -> None:
        """Note the live rules to delete and the `rules` to create, given the kept rules."""
        kept_priorities = {rule.priority for rule in self._kept.values()}
        self._gone = [(rule_id, rule) for rule_id, rule in live if rule_id not in self._kept]
        self._new = [rule for rule in rules if rule.priority not in kept_priorities]

    @property
    def closing(self) -> tuple[RuleBatch, ...]:
        """The rules to create and delete before the backends change, in this order.

        If the live rules are not in force, all that are not kept are deleted first.
        """
        if not self._is_ruled:
            gone = tuple(rule_id for rule_id, _ in self._gone)
            return (RuleBatch(old=gone), RuleBatch(new=self._select_new_rules(_DROP, _PASS)))
        leaving_ids = tuple(rule_id for rule_id, _ in self._passes_leaving_early)
        passes = RuleBatch(new=self._passes_coming_early, old=leaving_ids)
        return (
            RuleBatch(old=self._select_gone_ids(_ACCEPT)),
            passes,
            RuleBatch(new=self._select_new_rules(_DROP)),
        )

    @property
    def opening(self) -> tuple[PangolinRule, ...]:
        """The rules to create after the backends have changed, in this order."""
        if not self._is_ruled:
            return self._select_new_rules(_ACCEPT)
        late = (
            rule for rule in self._select_new_rules(_PASS) if rule not in self._passes_coming_early
        )
        return (*late, *self._select_new_rules(_ACCEPT))

    @property
    def last(self) -> tuple[int, ...]:
        """The ids of the rules that go at the end."""
        if not self._is_ruled:
            return ()
        late_passes = [
            rule_id
            for rule_id, rule in self._gone
            if rule.action == _PASS and (rule_id, rule) not in self._passes_leaving_early
        ]
        return (*self._select_gone_ids(_DROP), *late_passes)

    @property
    def _passes_coming_early(self) -> tuple[PangolinRule, ...]:
        """The new PASS rules with no live DROP below them.

        They only close, so they are created before the backends change.
        """
        present = [*self._kept.values(), *(rule for _, rule in self._gone)]
        return tuple(
            rule
            for rule in self._select_new_rules(_PASS)
            if not _has_action_below(_DROP, rule, present)
        )

    @property
    def _passes_leaving_early(self) -> list[LiveRule]:
        """The PASS rules to delete that have a kept or new DROP below them.

        They let visitors past that DROP, so they are deleted before the backends change.
        """
        staying = [*self._kept.values(), *self._new]
        return [
            (rule_id, rule)
            for rule_id, rule in self._gone
            if rule.action == _PASS and _has_action_below(_DROP, rule, staying)
        ]

    @property
    def _has_two_way_pass(self) -> bool:
        """Whether a PASS that comes late or goes early has a kept ACCEPT below it.

        Such a PASS opens against a DROP and closes against the ACCEPT, so no moment is safe to
        change it. That matters only while the host has a login for the PASS to ask for.
        """
        late = [
            rule for rule in self._select_new_rules(_PASS) if rule not in self._passes_coming_early
        ]
        passes: list[PangolinRule] = []
        if self._logins.between:
            passes += late
        if self._logins.before:
            passes += [rule for _, rule in self._passes_leaving_early]
        return any(_has_action_below(_ACCEPT, rule, self._kept.values()) for rule in passes)

    def _select_new_rules(self, *actions: str) -> tuple[PangolinRule, ...]:
        return tuple(rule for action in actions for rule in self._new if rule.action == action)

    def _select_gone_ids(self, action: str) -> tuple[int, ...]:
        return tuple(rule_id for rule_id, rule in self._gone if rule.action == action)


def _has_action_below(action: str, above: PangolinRule, rules: Iterable[PangolinRule]) -> bool:
    """Say whether one of `rules` has an action, and a priority at or after that of `above`."""
    return any(rule.action == action and rule.priority >= above.priority for rule in rules)


def _align_rules(
    live: Sequence[LiveRule], wanted: Sequence[PangolinRule]
) -> tuple[dict[int, PangolinRule], tuple[PangolinRule, ...]]:
    """Return the live rules that stay, by their ids, and all rules as Pangolin should have them.

    A wanted rule has the priority of the live rule that stays for it, or a new one in between.
    """
    ordered = sorted(set(wanted))
    kept = _find_common_subsequence(_select_one_per_priority(live), ordered)
    priorities = list(_choose_priorities(kept, len(ordered)))
    staying = {rule_id: rule for _, (rule_id, rule) in kept}
    if None in priorities:
        # There is no room, so all wanted rules come after the live ones, which are then deleted.
        highest = max(rule.priority for _, rule in live)
        priorities = [highest + _STEP * nth for nth in range(1, len(ordered) + 1)]
        staying = {}
    rules = (
        replace(rule, priority=priority or 0)
        for rule, priority in zip(ordered, priorities, strict=True)
    )
    return staying, tuple(rules)


def _select_one_per_priority(live: Sequence[LiveRule]) -> list[LiveRule]:
    """Return the live rules in their order. Among rules with one priority, the lowest id counts."""
    first: dict[int, LiveRule] = {}
    for rule_id, rule in sorted(live, key=lambda live_rule: (live_rule[1].priority, live_rule[0])):
        first.setdefault(rule.priority, (rule_id, rule))
    return [*first.values()]


def _find_common_subsequence(live: Sequence[LiveRule], wanted: Sequence[PangolinRule]) -> Pairs:
    """Return the longest common subsequence of the live and the wanted rules, which can stay.

    Each entry is a position in `wanted` with its live rule. `table[i][j]` is the result for the
    first i live rules and the first j wanted ones.
    """
    table: list[list[Pairs]] = [[()] * (len(wanted) + 1)]
    for rule_id, rule in live:
        row: list[Pairs] = [()]
        for position, wanted_rule in enumerate(wanted):
            choices = [table[-1][position + 1], row[position]]
            if _serves_as(rule, wanted_rule):
                choices.append((*table[-1][position], (position, (rule_id, rule))))
            row.append(max(choices, key=len))
        table.append(row)
    return table[-1][-1]


def _serves_as(live: PangolinRule, wanted: PangolinRule) -> bool:
    """Say whether a live rule can stay in place of a wanted one.

    Pangolin accepts spellings that it never matches, such as an IPv6 address in capitals. So a rule
    that may close is written again, and one that opens stays.
    """
    is_safe = live.value == wanted.value or live.match == "PATH" or live.action == _ACCEPT
    return is_safe and (live.planned, live.enabled) == (wanted.planned, wanted.enabled)


def _choose_priorities(kept: Pairs, count: int) -> Iterator[int | None]:
    """Yield a priority for each of `count` wanted rules; None where there is no room for one.

    A kept rule keeps its priority. New rules are spread over the gap before the next kept one, or
    follow the last kept one at distances of `_STEP`.
    """
    next_position = 0
    last_priority = 0
    for position, (_, rule) in kept:
        yield from _spread_priorities(last_priority, rule.priority, count=position - next_position)
        yield rule.priority
        next_position = position + 1
        last_priority = rule.priority
    remaining = count - next_position
    yield from (last_priority + _STEP * nth for nth in range(1, remaining + 1))


def _spread_priorities(low: int, high: int, count: int) -> Iterator[int | None]:
    """Yield `count` evenly spaced priorities between two others, or Nones if they do not fit.

    Three rules between 100 and 200 get 125, 150 and 175.
    """
    spacing = (high - low) // (count + 1)
    for nth in range(1, count + 1):
        yield low + spacing * nth if spacing > 0 else None
