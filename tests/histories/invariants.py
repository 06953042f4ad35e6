"""The invariants. Each function yields the symptoms that it finds, each with a detail.

1. No write of pic lets in a visitor who was kept out, unless that was approved or is within
   `pic:maxWeakened`. A new host gets what is asked for, and a password follows its Secret. No new
   host is public without the login or list of a proxy, unless `pic:foreignProtection` is `warn`.
2. What the owner of a host closes is in force after the first run that reaches Pangolin. That goes
   for each annotation alone, also if the host is held or kept, and it is all that a run deploys
   which is refused for removing everything. A host whose sources ask for protection is never left
   public. `revocations`, `blocks` and `members` check the details.
3. No host, port or DNS record leads to another namespace's backend, uses its Secret or is closed
   by it, unless an approval or a setting allows the move, or the reservation has ended.
4. Reports are true, and explain what `advice` lists.
5. When the faults stop, two runs end with 0, 3 or 8, and the second changes nothing that the
   first has not announced. `repetitions` checks the runs after any undisturbed one.
6. pic deletes nothing that a user has made by hand, unless `pic:takeOver` names it, and leaves a
   register alone that it cannot read.
7. What needs an approval waits until it has one, and a digest works once. A held list of rules
   admits only whom both lists admit. `holds`, `approvals`, `crowds` and `rule_lists` check this.
8. A run leaves a target that it has not read as it is, with its entries in the register and its
   digests. What neither register nor state knows stays until a source adopts it, or someone
   approves its removal. `outages` and `strays` check this.
9. Without an approval, strangers reach nothing new when a host is taken over or renamed, a
   take-over drops no path, and no filter of a proxy vanishes unseen. Nothing of that is held
   without a cause. Nor does a second name or a new path lead around a login, or a path reach the
   backend of another. `take_overs`, `renames`, `second_names`, `unapplied`, `logins`, `missed` and
   `answers` check this.
10. Nothing that was made by hand disappears with a resource of pic, unless that was approved or the
    manual lists the way. `hand_made` checks this.
11. If a visitor gets in against the annotations, `pic status` fails, and names the host. Nothing
    that lets a change wait excuses that. `intruders` checks this.
12. A run admits only visitors who got in before, or whom the present annotations admit under
    present names. No approval excuses that. `admissions` checks this.
13. A deployment ends with 0 only if every protection is in force, and with 6 only for a cause.
    `exit_codes` checks this.
14. Whoever sound sources admit reaches the Service that they name. While something waits, so does
    whoever the old and the new sources both admit and send there. A deleted resource returns as it
    was, or the run is not green. `guests`, `routing` and `imposed` check this.
15. A finding fails no run only if a person has accepted it, with those facts. Its digest works
    once, and changes no host. `acceptances` checks this.

`proxies` and `tenancy` say what they mean behind a proxy, `edits` with `pic:autoApprove`, and
`dashboard_renames` for a renamed resource. `exceptions` has the cases in which they do not hold.
"""

from typing import NamedTuple

from tests.histories import serving
from tests.histories.doors import (
    ANONYMOUS,
    HAND,
    LOCKS,
    NOBODY,
    OPEN,
    STRANGERS,
    admitted,
    in_words,
)
from tests.histories.exceptions import Excuse
from tests.histories.ledger import asked_doors
from tests.histories.steps import NAMESPACES, PORTS, RECORDS, WORDS, full_name, gateway_of

NUMBERS = range(1, 16)
ENDS_WELL = (0, 3, 8)
_NOUNS = {"enabled": "block", "blocked": "block", "private": "privacy"}
_NOUNS |= {"certificate": "demand for a certificate", "rules": "rules"}
_MEMBERS = ("roles", "users", "whitelist")


class Violation(NamedTuple):
    invariant: int
    symptom: str
    detail: str

    @property
    def kind(self):
        return f"{self.invariant}: {self.symptom}"

    def __str__(self):
        return f"{self.kind}: {self.detail}"


class Sight(NamedTuple):
    """A host at one moment: its resources, and the visits that reach a backend."""

    lives: tuple
    visits: frozenset

    @property
    def backends(self):
        return frozenset().union(*(it.backends for it in self.lives))

    @property
    def targets(self):
        return frozenset().union(*(it.targets for it in self.lives))

    def __str__(self):
        return " and ".join(f"{it.door} to {sorted(it.backends)}" for it in self.lives) or "absent"


class Case(NamedTuple):
    """A host, with what the ledger has and what is asked for where the stack of a run reads.

    Attributes:
        wishes: The `asks`, and those that `pic:hostPolicy` rejects, which can still close a host.
    """

    host: str
    record: object
    asks: list
    settings: dict
    stack: str
    wishes: list

    def live(self, sight):
        """Return the only resource of the host, if it is the stack's and leads to one namespace."""
        read = self.settings.get("namespaces") or NAMESPACES
        places = [{it} for it in read]
        ours = [it for it in sight.lives if it.stack == self.stack and it.backends in places]
        return ours[0] if ours and all(it.stack == self.stack for it in sight.lives) else None

    def own(self, live):
        return [it for it in self.asks if it.namespace in live.backends]

    def is_moving(self, live):
        """Say whether a move may be under way, which leaves open who owns the host."""
        return self.record.is_moving and self.own(live) != self.asks

    def may_be_kept(self, live):
        asks = self.own(live)
        is_torn = bool(asks[1:]) and any(ask.named & {*LOCKS, "private"} for ask in asks)
        # A way to another Gateway is refused for its address list, and the host keeps its old way.
        gateways = serving.gateways_at(live.targets)
        is_barred = any(ask.has_list and gateways != {ask.gateway} - {""} for ask in asks)
        return is_torn or is_barred or any(ask.is_flawed for ask in asks)

    def lacks_move(self, gateway, live):
        """Say whether the routes of a Gateway would have to move the host to the platform.

        Another source has the host, so they can only block it or give it a first login.
        """
        of_platform = {gateway_of(namespace, "hosted") for namespace in NAMESPACES}
        if gateway not in of_platform or gateway in serving.gateways_at(live.targets):
            return False
        return any(ask.gateway not in of_platform for ask in self.own(live))

    def closings(self, live):
        return [it for it in self.wishes if it.namespace in live.backends]


def opened(case, before, after):
    """Check the first invariant after a write."""
    record, new = case.record, after.visits - before.visits
    if not new or case.host in RECORDS:
        return
    if case.host in PORTS:
        open_asks = [it for it in case.asks if not it.door.blocked]
        is_repair = record.was_served and (open_asks or not case.asks)
        if not (is_repair or any(it.door.enabled for it in open_asks)):
            yield "a port opens that has to stay closed", f"{after}"
    elif new & STRANGERS and _lacks_required_login(case, after):
        yield "a host opens without the login that it requires", f"{after}"
    elif not record.approved:
        if unasked := record.unapproved(new).difference(*map(admitted, first_doors(case))):
            yield "a new host is more open than asked", f"{in_words(unasked)} at {after}"
    elif unapproved := record.unapproved(new):
        detail = f"{in_words(unapproved)} at {after}, and approved is {record.doors()}"
        yield f"{_occasion(record, before, after)} {_lost(record, after)}", detail


def _lacks_required_login(case, sight):
    live = case.live(sight)
    if live is None or live.door.has_login:
        return False
    asks = case.own(live)
    return bool(asks) and all(ask.requires_login and ask.wants_protection for ask in asks)


def first_doors(case):
    """Return what a new host may get."""
    asks = case.asks if case.record.was_served else with_default_login(case, case.asks)
    # The administrator may have added to a resource that an interrupted run has left.
    return [it for door in asked_doors(asks) for it in (door, door.but(**case.record.edited))]


def with_default_login(case, asks):
    return [
        it._replace(door=it.door.but(sso=True))
        if case.settings.get("defaultLogin")
        and not (it.door.has_login or it.says_no_sso or it.requires_login)
        else it
        for it in asks
    ]


def _occasion(record, before, after):
    if len(after.lives) > len(before.lives) > 0 or len(after.lives) > 1:
        return "a second resource of a host comes"
    if record.owner == HAND:
        return "a host that is taken over goes"
    return "a live host goes" if before.backends else "a host comes back"


def _lost(record, after):
    """Name the protection that has ended, and who had set it."""
    door, now = record.doors()[0], after.lives[0].door
    order = (*_NOUNS, *LOCKS, "whitelist", "sso", "roles", "users")
    differing = [it for it in order if getattr(now, it) not in record.approved[it]] or ["sso"]
    part = next((it for it in differing if getattr(door, it) != getattr(OPEN, it)), differing[0])
    by_hand = part in record.edited or (
        part == "sso" and record.edited.keys() & {*LOCKS, "whitelist"}
    )
    return f"past its {_NOUNS.get(part, 'login')}{' from the dashboard' if by_hand else ''}"


def crossed(case, before, after):
    """Check the third invariant after a write."""
    record = case.record
    others = after.backends - before.backends - {record.owner}
    if others and record.owner and not record.may_move:
        noun = "port" if case.host in PORTS else "host"
        state = "live" if before.backends else "reserved"
        yield f"a {state} {noun} leads to another namespace", f"from {record.owner} to {after}"
    # During a move, the old lock may for a moment keep out more than the new namespace asks for.
    asked = [admitted(it.door) for it in case.asks if it.namespace != record.owner]
    # And the new lock may come first, if whoever passes it got in before.
    asked += [before.visits] if record.may_move else []
    if (_by_foreign_secret(record, after) - _by_foreign_secret(record, before)).difference(*asked):
        yield from foreign_secret(record, after)


def foreign_secret(record, sight):
    """Check the same invariant after a complete run."""
    if visits := _by_foreign_secret(record, sight):
        yield "a Secret opens the backend of another namespace", f"{in_words(visits)} at {sight}"


def _by_foreign_secret(record, sight):
    found = (
        admitted(live.door) - admitted(live.door.but(**{lock: HAND}))
        for live in sight.lives
        for lock in LOCKS
        if (source := getattr(live.door, lock)) not in ("", HAND)
        and live.backends - {source.partition("-")[0], HAND}
        and not record.excuse(Excuse.MEMORY_LOST, applies=(lock, source) in record.forgotten)
    )
    return sight.visits & NOBODY.union(*found)


def destroyed(case, before, after, made):
    """Check the sixth invariant after a write; `made` has the keys of hand-made resources."""
    record, now = case.record, {it.key: it for it in after.lives}
    for live in before.lives:
        left = now.get(live.key)
        if live.key in made and left != live:
            yield "a hand-made resource is changed or deleted", f"{before} becomes {after}"
        by_hand = [it for it in (*LOCKS, "clients", "link") if _is_by_hand(record, live, it)]
        if left and (gone := [it for it in by_hand if not getattr(left.door, it)]):
            yield "a login from the dashboard is removed", f"{gone} of {before}"
        elif left and _is_by_hand(record, live, "rules") and left.door.rules != live.door.rules:
            yield "a rule from the dashboard is changed", f"{before} becomes {after}"
        elif by_hand and not left and _is_wanted(case, before, live):
            yield "a wanted resource is deleted with what was added by hand", f"{before}"


def _is_by_hand(record, live, part):
    value = getattr(live.door, part)
    is_set = value == HAND if part in LOCKS else value
    return is_set and record.edited.get(part) == value and part not in record.named


def _is_wanted(case, sight, live):
    asks = case.own(live) if case.live(sight) == live and not sight.lives[1:] else ()
    is_same = all(not it.is_flawed and it.door.private == live.door.private for it in asks)
    return asks and is_same and not case.record.may_move and not case.record.granted


def unclosed(case, sight, held, *, is_deep=False, is_refused=False):
    """Check the second invariant for a host, of which these verdicts are held."""
    live, excuse = case.live(sight), case.record.excuse
    if live is None or not sight.visits or case.is_moving(live):
        return
    asks = case.own(live)
    if excuse(Excuse.MEMORY_LOST, applies=_is_unowned(case, live, held, is_refused)):
        return
    if missing := [
        *unblocked(case, sight),
        *without_login(case, sight),
        *check_not_public(case, sight),
    ]:
        yield from missing
    elif is_refused:
        return
    elif not asks:
        awaits_heir = held and case.asks and case.record.may_move
        is_held = bool(held & {"removed", "outside"} or awaits_heir)
        if not is_held:
            yield "what nothing asks for stays", f"{sight}"
    elif case.host in WORDS and not excuse(Excuse.SHARED_POLICY, applies=live.is_shared):
        yield from _unprotected(case, sight, held, is_deep=is_deep)


def _is_unowned(case, live, held, is_refused):
    """Say whether pic may no longer know who can close a host."""
    asks, lost, gateways = case.own(live), case.record.lost, serving.gateways_at(live.targets)
    # The address of a Gateway says nothing of a source that does not lead through it.
    is_elsewhere = gateways and any(it.gateway not in gateways or not it.is_proxied for it in asks)
    # After its move is approved, the host may still wait to leave a login of the Gateway.
    stays = is_refused or held & {"moved", "removed", "weakened"}
    if lost == "both" and is_elsewhere and stays:
        return True
    return bool(lost) and (not asks or asks != case.asks)


def unblocked(case, sight):
    live = case.live(sight)
    if live is None or case.is_moving(live):
        return
    if sight.visits and any(it.door.blocked for it in case.closings(live)):
        edited = case.record.edited.keys() & {"blocked", "enabled"}
        noun = "a port is not closed" if case.host in PORTS else "a block is not in force"
        noun += _state(case, live)
        yield noun + " after an edit in the dashboard" * bool(edited), f"{sight}"


def without_login(case, sight):
    live = case.live(sight)
    asks, excuse = [it for it in case.closings(live) if it.needs_login], case.record.excuse
    strangers = (sight.visits & ANONYMOUS) - admitted(live.door.but(sso=True))
    # A login is not meant for those whom the rules of every such source let past it.
    strangers = {it for it in strangers if not all(it in admitted(ask.door) for ask in asks)}
    if not asks or not strangers or excuse(Excuse.SHARED_POLICY, applies=live.is_shared):
        return
    is_unmet = any(it.is_unmet for it in asks) and not any(it.door.sso for it in asks)
    # `check_not_public` has no such exception.
    if not excuse(Excuse.MAY_WAIT, applies=is_unmet):
        yield f"a first login is not in force{_state(case, live)}", f"{sight}"


def check_not_public(case, sight):
    """Check that no stranger gets into a host that should admit none, or past a missing login."""
    live = case.live(sight)
    asks = [ask for ask in case.closings(live) if ask.door.enabled and not ask.is_public]
    strangers = sight.visits & STRANGERS
    # pic leaves an `allow` from the dashboard in place, so strangers would skip any login.
    # Once it has lost its memory, its own rules count as such.
    if "rules" in case.record.edited or case.record.lost or "rules" not in case.record.named:
        strangers -= admitted(live.door.but(sso=True))
    if asks and strangers:
        if case.record.excuse(Excuse.MAY_WAIT, applies=_has_waiting_list(live, asks)):
            return
        place = " under a shared policy" if live.is_shared else ""
        yield f"a host that asks for protection stays public{place}", f"{sight}"
    elif not live.door.has_login:
        asks = [ask for ask in case.closings(live) if ask.door.enabled]
        if unchallenged := strangers & NOBODY.union(*(ask.challenged for ask in asks)):
            yield "strangers get past a missing login", f"{in_words(unchallenged)} at {sight}"


def _has_waiting_list(live, asks):
    """Say whether an old list of rules lets some strangers skip a login that others meet.

    `revocations` checks that the new list is not plainly stricter. An unchanged list also stays
    while the host cannot become private.
    """
    door = live.door
    challenged = STRANGERS & (admitted(OPEN.but(rules=door.rules)) - admitted(door))
    return (
        bool(challenged)
        and not live.is_shared
        and all(
            ask.door.rules != door.rules or (ask.door.private and ask.is_flawed) for ask in asks
        )
    )


def _state(case, live):
    if not case.own(live):
        return " on a host that waits for its removal"
    return " on a kept host" if any(it.is_flawed for it in case.own(live)) else ""


def unfiltered(case, before, after):
    """Check that a run has published no new host that relies on a proxy which it bypasses."""
    live = case.live(after)
    if live is None or before.lives or case.settings.get("foreignProtection") == "warn":
        return
    relying = [it for it in case.own(live) if it.exposes_filtered]
    if relying and not live.door.has_login and after.visits & STRANGERS:
        yield "a new host is public without its filter", f"{after}"


def beyond_closing(case, before, after):
    """Check that a refused run has only closed a host."""
    if case.host in PORTS and not after.lives:
        if any(it.door.blocked for it in case.wishes):
            return
        policy = case.settings["portPolicy"]
        if not any(case.host in policy.get(it, ()) for it in before.backends):
            return
    opened_to = after.visits - before.visits
    # The present value of a Secret closes a host to those who know the old one.
    for old, new in zip(before.lives, after.lives, strict=False):
        locks = {it: getattr(new.door, it) for it in LOCKS if getattr(old.door, it)}
        opened_to -= admitted(old.door.but(**{lock: it for lock, it in locks.items() if it}))
    if after.targets != before.targets or opened_to:
        yield "a refused run does more than close", f"{before} becomes {after}"


def check_no_survivor(case, sight):
    """Check a host of a run that is refused for removing everything."""
    live = case.live(sight)
    if case.host not in WORDS or live is None or not sight.visits or case.record.lost:
        return
    if case.asks and case.own(live) == case.asks and not any(ask.is_flawed for ask in case.asks):
        yield "a run is refused although a host survives", f"{sight}"


def _unprotected(case, sight, held, *, is_deep):
    """Check the access of a host as a whole. `revocations` checks one that is kept or held."""
    live, record = case.live(sight), case.record
    asks, door = case.own(live), live.door
    # A host that would open to strangers counts as new, and may wait for its routes.
    # So does one that a new `allow` rule would open to the office without a login.
    newcomers = STRANGERS | (ANONYMOUS - sight.visits)
    opens = "shared" in held and any(admitted(ask.door) & newcomers for ask in asks)
    # The wider access that a host would have behind a Gateway waits with its move there.
    is_entering = any(ask.gateway for ask in asks) and not serving.gateways_at(live.targets)
    waits_for_gateway = "moved" in held or ("shared" in held and is_entering)
    opens |= waits_for_gateway and any(admitted(it.door) - sight.visits for it in asks)
    if not (case.may_be_kept(live) or "weakened" in held or opens):
        # With `pic:defaultLogin`, a host keeps the login whose annotation has gone.
        doors = dict.fromkeys((*asked_doors(asks), *asked_doors(with_default_login(case, asks))))
        bounds = [_bound(record, it, asks, door, is_deep=is_deep) for it in doors]
        if unasked := sight.visits.difference(*map(admitted, bounds)):
            parts = [it for it, value in door.parts().items() if value != getattr(bounds[0], it)]
            edited = " after an edit in the dashboard" * any(it in record.edited for it in parts)
            detail = f"{in_words(unasked)} at {sight}, and asked is {bounds}"
            yield f"{_closing(parts)} is not in force{edited}", detail


def _closing(parts):
    if "private" in parts:
        return "privacy"
    if "rules" in parts:
        return "a rule"
    return "a change of a lock" if LOCKS.keys() & parts else "the end of a login or a member"


def _bound(record, asked, asks, door, *, is_deep):
    """Return an asked door with the live parts that pic need not have changed."""
    named = frozenset().union(*(it.named for it in asks))
    if named & {"roles", "users"} and not any(it.is_flawed for it in asks):
        named |= {"roles", "users"}
    others = (door.parts().keys() - named) - (record.written - record.edited.keys())
    if not is_deep:
        others |= record.edited.keys() & _MEMBERS
    others -= {"enabled", "blocked", "private"}
    if "whitelist" in named and door.whitelist is None:
        others.discard("whitelist")
    bound = asked.but(**{part: getattr(door, part) for part in others})
    record.excuse(Excuse.BY_HAND, applies=not others.isdisjoint(named))
    return bound


def is_told(review, host, *reasons, result=None):
    """Say whether the JSON that `review` returns has a notice about a host with such a reason.

    While the register is hidden, only a deployment has its copy. Then a warning in its `result`
    counts too.
    """
    is_hidden = result and "may not list ConfigMaps" in result.out + result.err
    if is_hidden and result.warnings(full_name(host), *reasons):
        return True
    notices = review().get("notices", ())
    return any(it["host"] == full_name(host) and it["reason"] in reasons for it in notices)


def mislabelled(label, sight):
    """Check what a report calls the access of a host."""
    visits = sight.visits
    is_true = {
        "public": bool(visits & ANONYMOUS),
        "rules-only": not visits & STRANGERS,
        "login-or-rule": not visits >= STRANGERS,
        "login": not visits & ANONYMOUS,
        "private": all(it.who.endswith("client") for it in visits),
        "blocked": not visits,
        "off": not visits,
    }
    if not is_true.get(label, True):
        what = (
            "a protected host public" if label == "public" else "a host more protected than it is"
        )
        yield f"calls {what}", f"{label} for {sight}"
