"""Watches what pic does to Pangolin, keeps the ledger, and collects the violations."""

from collections import Counter
from dataclasses import replace

from tests.histories import dashboard, doors, invariants
from tests.histories.doors import HAND, LOCKS, OPEN, admitted
from tests.histories.exceptions import Excuse
from tests.histories.invariants import Case, Sight, Violation
from tests.histories.ledger import LISTED, Record
from tests.histories.steps import HOSTS, PORTS, full_name

# Without these, pic cannot know that a host is its own, or cannot send a block.
_BASIC = ("listResources", "listSites", "listOrgDomains", "updateResource")


class Referee:
    """Judges one history.

    Attributes:
        excused: How often each exception has applied.
        forbidden: The action that the key lacks.
    """

    def __init__(self, server, tenants):
        self._server, self._tenants = server, tenants
        self.records = {host: Record(self._excuse) for host in HOSTS}
        self.violations, self.excused, self.forbidden = [], Counter(), ""
        self._cases, self._made, self._spoiled = {}, set(), set()
        self.sights = self._look(server.routes)

    def _excuse(self, excuse, *, applies=True):
        self.excused[excuse] += applies
        return applies

    def _look(self, routes):
        routes = [*filter(dashboard.leads_somewhere, routes)]
        return {
            host: Sight(
                dashboard.lives(self._server.store, host),
                doors.served(it for it in routes if it.host == full_name(host)),
            )
            for host in HOSTS
        }

    def report(self, invariant, host, found, prefix=""):
        """Keep the first violation of each host, and of its reports: others may follow from it."""
        key = host, invariant == 4
        for symptom, detail in found:
            if self._spoiled.isdisjoint((key, (host, False))):
                self._spoiled.add(key)
                where = f"{host}: {detail}" if host else detail
                self.violations.append(Violation(invariant, prefix + symptom, where))

    def has_raised_limit(self, first, second, *, has_added):
        """Say whether new hosts of one run have let the next one retarget what it had held."""
        before, after = (
            {host for host, verdicts in it.held.items() if "retargeted" in verdicts}
            for it in (first, second)
        )
        is_raised = has_added and second.code in (0, 8) and bool(before - after)
        return self._excuse(Excuse.LIMIT_RAISED, applies=is_raised and first.code == 8)

    def is_gone(self, host):
        return not self.sights[host].backends

    # What others do

    def edited(self):
        """Note what the administrator has done."""
        before, self.sights = self.sights, self._look(self._server.routes)
        for host, record in self.records.items():
            old, new = (
                {it.key: it for it in sights[host].lives} for sights in (before, self.sights)
            )
            for key in old.keys() & new.keys():
                record.edit(old[key].door, new[key].door, is_of_pic=key not in self._made)
            for key in old.keys() - new.keys():
                self._removed(record, is_of_pic=bool(old[key].stack) and record.owner != HAND)
            for key in new.keys() - old.keys():
                self._made.add(key)
                record.forget()
                record.edited = {}
                record.edit(OPEN, new[key].door, is_of_pic=False)
                record.approve(new[key].door)
                record.owner, record.was_served, record.written = HAND, True, set()

    def _removed(self, record, *, is_of_pic):
        record.lose_unread()
        if record.lost or not is_of_pic:
            record.forget(Excuse.MEMORY_LOST if is_of_pic else None)

    def paused(self, hours):
        for host, record in self.records.items():
            is_gone = self.is_gone(host) or record.is_leaving
            if is_gone and hours >= 24:
                record.may_move = self._excuse(Excuse.FREE_TO_MOVE, applies=bool(record.owner))
            if is_gone and hours >= 30 * 24:
                record.forget(Excuse.EXPIRED)

    def lost(self, stack, what):
        """Note that a stack has lost its `register`, or `both` that and its state."""
        for host, record in self.records.items():
            if record.stack in (stack, ""):
                record.written, record.lost = set(), "both" if record.lost == "both" else what
                for live in self.sights[host].lives if record.lost == "both" else ():
                    record.forgotten |= {(it, getattr(live.door, it)) for it in LOCKS}
                if self.is_gone(host):
                    # The state may still remember it, and then it comes back as it was.
                    record.granted += record.doors()
                    record.forget(Excuse.MEMORY_LOST)

    # What pic does

    def begin(self, stack, settings, *, sees_namespaces=True):
        """Note that a verb begins."""
        plain = {name: {} for name in self._tenants.namespaces}
        tenants = self._tenants if sees_namespaces else replace(self._tenants, namespaces=plain)
        self._cases = {
            host: Case(host, record, tenants.asks(host, settings), settings, stack)
            for host, record in self.records.items()
        }

    def deploying(self, acknowledged, taken, strangers):
        """Note what a deployment is allowed to do.

        Args:
            acknowledged: The verdicts, by host.
            taken: The host that it may take over.
            strangers: The stacks whose register is in another namespace.
        """
        for host, case in self._cases.items():
            record, verdicts = case.record, acknowledged.get(host, ())
            record.named.update(*(it.touched for it in case.asks))
            if {"weakened", "moved"}.intersection(verdicts):
                record.grant(case.asks)
            record.may_move |= "moved" in verdicts
            record.may_move |= self._excuse(Excuse.FREE_TO_MOVE, applies=_is_free(case))
            if host == taken and case.asks and record.owner == HAND:
                self._made -= {it.key for it in self.sights[host].lives if not it.door.private}
                record.may_move = self._excuse(Excuse.HANDED_OVER)
            if self.is_gone(host) and record.stack in strangers:
                record.forget(Excuse.OTHER_REGISTER)
            self._expire(case)

    def _expire(self, case):
        if self.is_gone(case.host) and case.record.owner in case.settings.get("ephemeral", ()):
            case.record.forget(Excuse.EXPIRED)

    def wrote(self, routes):
        """Check the moment after a request that may have changed something."""
        before, self.sights = self.sights, self._look(routes)
        for host, case in self._cases.items():
            old, new = before[host], self.sights[host]
            if self._excuse(Excuse.UNLISTED, applies=self._is_blind_twin(case, old, new)):
                self._spoiled.add((host, False))
            if old != new:
                self.report(6, host, invariants.destroyed(case, old, new, self._made))
                self.report(1, host, invariants.opened(case, old, new))
                self.report(3, host, invariants.crossed(case, old, new))
                self._follow(case, old, new)

    def _may_lack(self, action=""):
        """Say whether the key lacks an action, or any, as far as pic can tell."""
        luck = self._server.luck
        return self.forbidden.startswith(action or ("list", "get")) or (
            luck.struck and luck.forbids == "request"
        )

    def _is_blind_twin(self, case, old, new):
        is_twin = len(new.lives) > len(old.lives) == 1 and old.lives[0].door.private
        is_unknown = is_twin and (not old.lives[0].stack or bool(case.record.lost))
        return is_unknown and self._may_lack("listSiteResources")

    def _follow(self, case, old, new):
        record = case.record
        if new.visits and not record.approved:
            record.granted += invariants.first_doors(case)
            record.approve(new.lives[0].door)
        if len(new.backends) == 1:
            (record.owner,) = new.backends
        if new.backends:
            record.stack, record.was_served = case.stack, True
        if old.lives and not new.lives:
            if self._may_lack():
                record.lose_unread()
            record.may_move |= self._excuse(Excuse.MEMORY_LOST, applies=record.lost == "both")
            # pic has to read a host before it deletes it.
            record.read(OPEN.parts())
            self._expire(case)

    def deployed(self, result, *, is_deep):
        """Check what a deployment has left."""
        luck = self._server.luck
        is_done = result.code in (0, 8) and not (luck.struck and luck.step.of == "cluster")
        for case in self._cases.values():
            if case.record.stack == case.stack:
                own = (it for it in case.asks if it.namespace == case.record.owner)
                is_wanted = any(not (it.door.blocked and case.host in PORTS) for it in own)
                case.record.is_leaving = not is_done and (case.record.is_leaving or not is_wanted)
        if not is_done and (luck.struck or result.code in (None, 3) or self.forbidden in _BASIC):
            self._excuse(Excuse.NOT_RUN)
            return
        for host, case in self._cases.items():
            sight, held = self.sights[host], result.held.get(full_name(host), set())
            held = held | {"removed"} if self.may_leave(result) else held
            if is_done or not self.forbidden:
                self.report(2, host, invariants.unclosed(case, sight, held, is_deep=is_deep))
            elif sight.lives and not (
                sight.lives[0].door.private or case.record.lost or ":" in host
            ):
                self._excuse(Excuse.WITHHELD)
                self.report(
                    2, host, invariants.unblocked(case, sight), "with a key that lacks an action, "
                )
            if is_done and case.live(sight):
                self.report(3, host, invariants.foreign_secret(case.record, sight))
                self._settled(case, sight, held)
                self._check_output(case, sight, result.hosts or {})

    def may_leave(self, result):
        return self._excuse(Excuse.ORPHAN, applies=result.leaves_orphans)

    def _settled(self, case, sight, held):
        """Take as approved what a complete run has left, unless a hold may have blocked it."""
        record, live = case.record, case.live(sight)
        if live is None or sight.lives[1:]:
            return
        asks = case.own(live)
        record.read(LISTED)
        is_closed = any(it.door.enabled and not admitted(it.door) for it in asks)
        if sight.visits or (is_closed and (not held or any(it.door.blocked for it in asks))):
            record.approve(live.door)
        if asks and not held and not any(it.is_flawed for it in asks):
            record.granted, record.may_move, record.lost = [], False, ""
            named = set().union(*(it.named for it in asks))
            if not asks[1:] and not live.is_shared:
                record.named, record.written = set(asks[0].touched), named
            else:
                record.written &= named

    def _check_output(self, case, sight, hosts):
        entry = hosts.get(full_name(case.host))
        record = case.record
        has_others = any(it.door.rules for it in sight.lives) and "rules" not in record.written
        is_unread = has_others or bool(record.edited.keys() & {"rules", "blocked"})
        if entry and case.live(sight) and not self._excuse(Excuse.NEVER_READ, applies=is_unread):
            found = invariants.mislabelled(entry["access"], sight)
            self.report(4, case.host, found, "the output hosts ")

    def reviewed(self, unchanged, held):
        """Check the hosts of which `pic diff` shows no change."""
        for host in unchanged:
            case = self._cases[host]
            if _is_free(case):
                # A review moves nothing, so the record itself stays as it is.
                case = case._replace(record=replace(case.record, may_move=True))
            if not self._excuse(Excuse.MEMORY_LOST, applies=bool(case.record.lost)):
                found = invariants.unclosed(
                    case, self.sights[host], held.get(full_name(host), set())
                )
                self.report(4, host, found, "diff shows no change, but ")

    def predicted(self, unchanged, before):
        """Check that a deployment has left the hosts alone of which `pic diff` showed no change."""
        for host in unchanged:
            old, new, record = before[host], self.sights[host], self.records[host]
            if old != new and not record.lost:
                detail = f"{old} becomes {new}"
                self.report(4, host, [("diff shows no change, but up makes one", detail)])

    def shown(self, rows, code):
        """Check the rows of `pic status`, by host."""
        for host, case in self._cases.items():
            sight, row = self.sights[host], rows.get(full_name(host))
            if row and case.live(sight) and not sight.lives[1:]:
                if not self._excuse(Excuse.NEVER_READ, applies=bool(self.forbidden)):
                    self.report(4, host, invariants.mislabelled(row["access"], sight), "status ")
                if code == 0 and not self.forbidden:
                    found = invariants.ineffective(case, sight)
                    self.report(4, host, found, "status ends with 0, but ")

    def has_lasting_cause(self, failed):
        """Say whether each of some failed hosts has a cause that only a user can remove."""
        shared = {full_name(it) for it in HOSTS if any(o.is_shared for o in self.sights[it].lives)}
        taken = {full_name(it) for it in HOSTS if dashboard.is_displaced(self._server.store, it)}
        if not failed or not failed <= shared | taken:
            return False
        return self._excuse(Excuse.NAME_TAKEN if failed & taken else Excuse.SHARED_POLICY)


def _is_free(case):
    """Say whether the settings let a host move without an acknowledgement."""
    has_policy = case.settings.get("hostPolicy") and ":" not in case.host
    return bool(has_policy or case.settings.get("tenants"))
