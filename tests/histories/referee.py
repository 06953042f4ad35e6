"""Watches what pic does to its targets, keeps the ledger, and collects the violations."""

from collections import Counter
from dataclasses import replace

from tests.histories import dashboard, doors, invariants, last_source, serving
from tests.histories.asks import UNREADABLE, Ask, is_strict
from tests.histories.dashboard_renames import DashboardRenames
from tests.histories.doors import HAND, OPEN, admitted
from tests.histories.edits import Edits
from tests.histories.exceptions import Excuse
from tests.histories.hand_made import HandMade
from tests.histories.holds import Holds
from tests.histories.invariants import Case, Sight, Violation
from tests.histories.ledger import LISTED, Record
from tests.histories.outages import target_of
from tests.histories.steps import HOSTS, PORTS, RECORDS, WORDS, full_name
from tests.histories.strays import Strays
from tests.histories.take_overs import TakeOvers
from tests.histories.tenancy import Tenancy

# Without these, pic cannot know that a host is its own, or cannot send a block.
_BASIC = ("listResources", "listSites", "listOrgDomains", "updateResource")
# Each has a first violation of its own, so that it hides none of the others.
_APART = (4, 11, 12)


class Referee:
    """Judges one history.

    Attributes:
        excused: How often each exception has applied.
        met: How often a history has reached each of the rare cases that are judged.
        forbidden: The action that the key lacks.
        elsewhere: Returns the resources of a host that Pangolin does not have, by that host.
        has_register: Whether the present deployment finds its register in the cluster.
        followers: Each is called with the old and the new host when a resource changes its host.
    """

    def __init__(self, server, tenants):
        self._server, self._tenants = server, tenants
        self.records = {host: Record(self._excuse) for host in HOSTS}
        self.violations, self.excused, self.forbidden = [], Counter(), ""
        self.cases, self._made, self._spoiled, self.met = {}, set(), set(), Counter()
        self.tenancy = Tenancy(server, tenants, self)
        self.strays = Strays(tenants, self)
        self.take_overs = TakeOvers(server, tenants, self)
        self.hand_made = HandMade(tenants, self)
        self.edits, self.renamed = Edits(tenants, self), DashboardRenames(server, tenants, self)
        self.elsewhere, self.holds = {}, Holds(tenants, self.hand_made.closed)
        self.has_register, self.followers = True, []
        # The hosts that their owner, an administrator or pic has had a reason to close.
        self._closable = set()
        # By stack and host: what was asked for and what was live when a run left a held host down.
        self._down = {}
        self.sights = self._look(server.routes)

    def _excuse(self, excuse, *, applies=True):
        self.excused[excuse] += applies
        return applies

    def _look(self, routes):
        routes = [*filter(dashboard.leads_somewhere, routes)]
        return {host: self._sight(host, routes) for host in HOSTS}

    def _sight(self, host, routes):
        if host in self.elsewhere:
            lives = self.elsewhere[host](host)
            return Sight(lives, doors.NOBODY.union(*(admitted(it.door) for it in lives)))
        if self.renamed.is_hidden(host):
            return Sight((), doors.NOBODY)
        visits = doors.served(it for it in routes if it.host == full_name(host))
        return Sight(dashboard.lives(self._server.store, host), visits)

    def report(self, invariant, host, found, prefix=""):
        """Keep the first violation of each host, and of its reports: others may follow from it."""
        key = host, invariant if invariant in _APART else False
        for symptom, detail in found:
            if self._spoiled.isdisjoint((key, (host, False))):
                self._spoiled.add(key)
                where = f"{host}: {detail}" if host else detail
                self.violations.append(Violation(invariant, prefix + symptom, where))

    def is_gone(self, host):
        return not self.sights[host].backends

    def look_again(self):
        self.sights = self._look(self._server.routes)

    def hand_over(self, old, new):
        """Note that the resource of one host has become that of another."""
        self.hand_made.hand_over(old, new)
        for follow in self.followers:
            follow(old, new)
        self.holds.edited(new)
        self.edits.forget(new)
        self._closable.add(new)
        self.look_again()

    def give_up(self, *hosts):
        """Stop judging some hosts by name, since the steps leave open which has a resource."""
        keys = {(host, False) for host in hosts}
        self.met["a contested rename leaves two hosts unjudged"] += not keys <= self._spoiled
        self._spoiled |= keys

    # What others do

    def edited(self, released=""):
        """Note what the administrator has done.

        The resource of the host `released` has lost pic's identifier, and counts as made by hand.
        """
        before, self.sights = self.sights, self._look(self._server.routes)
        for host, record in self.records.items():
            self.hand_made.edited(host, before[host], self.sights[host])
            if before[host] != self.sights[host]:
                self.holds.edited(host)
                self._closable.add(host)
            old, new = (
                {it.key: it for it in sights[host].lives} for sights in (before, self.sights)
            )
            for key in old.keys() & new.keys():
                record.edit(old[key].door, new[key].door, is_of_pic=key not in self._made)
            for key in old.keys() - new.keys():
                self._removed(record, is_of_pic=bool(old[key].stack) and record.owner != HAND)
            for key in new.keys() if host == released else new.keys() - old.keys():
                self._made.add(key)
                record.forget()
                record.edited = {}
                record.edit(OPEN, new[key].door, is_of_pic=False)
                record.approve(new[key].door)
                record.owner, record.was_served, record.written = HAND, True, set()
            # After the loss of register and state, only its backends told pic whose it was.
            if record.lost == "both" and before[host].backends and self.is_gone(host):
                record.may_forget(Excuse.MEMORY_LOST)

    def _removed(self, record, *, is_of_pic):
        record.lose_unread()
        if not is_of_pic:
            record.forget()
        elif record.lost:
            record.may_forget(Excuse.MEMORY_LOST)

    def paused(self, hours):
        self.tenancy.paused(hours)
        for host, record in self.records.items():
            is_gone = self.is_gone(host) or record.is_leaving
            if is_gone and hours >= 24:
                record.may_move = bool(record.owner)

    def lost(self, stack, what, hosts=HOSTS):
        """Note that a stack has lost its `register`, or `both` that and its state."""
        for host, record in self.records.items():
            if host in hosts and record.stack in (stack, ""):
                # Without a stored id, the live account counts as deployed.
                for live in self.sights[host].lives if what == "both" else ():
                    self._tenants.directory.listed |= live.door.users
                record.written, record.lost = set(), "both" if record.lost == "both" else what
                for live in self.sights[host].lives if record.lost == "both" else ():
                    record.lose_authorship(live.door)
                if self.is_gone(host):
                    record.may_forget(Excuse.MEMORY_LOST)

    # What pic does

    def begin(self, stack, settings, *, sees_namespaces=True):
        """Note that a verb begins."""
        self.tenancy.begin(stack, settings)
        plain = {name: {} for name in self._tenants.namespaces}
        tenants = self._tenants if sees_namespaces else replace(self._tenants, namespaces=plain)
        self._read_cases(tenants, stack, settings)
        sights = self.sights
        self.renamed.begin()
        # A resource may have brought the login that its new host requires.
        if self.sights != sights:
            self._read_cases(tenants, stack, settings)

    def _read_cases(self, tenants, stack, settings):
        for host, record in self.records.items():
            wishes = self._mark_unmet(host, tenants.wishes(host, settings))
            is_blocked = "block-access" in tenants.on_gateway(record.gateway)
            if is_blocked and all(it.namespace != record.owner for it in wishes):
                wishes.append(Ask(record.owner, OPEN.but(blocked=True)))
            asks = self._mark_unmet(host, tenants.asks(host, settings))
            self.cases[host] = Case(host, record, asks, settings, stack, wishes)

    def _mark_unmet(self, host, asks):
        """Return the asks, with a flaw on each that requires a login which nothing provides."""
        for live in self.sights[host].lives:
            # pic would turn SSO from the dashboard off, once that is approved.
            if self.records[host].find_dashboard_login(live.door).but(sso=False).has_login:
                return asks
        marked = []
        for ask in asks:
            if ask.requires_login and not ask.door.has_login:
                marked.append(ask._replace(is_flawed=True, is_unmet=True))
            else:
                marked.append(ask)
        return marked

    def deploying(self, offers, taken, strangers):
        """Note what a deployment is allowed to do.

        Args:
            offers: What the reports have shown beside the digests that it gets.
            taken: The host that it may take over.
            strangers: The stacks whose register it cannot see.
        """
        self.take_overs.deploying(offers, taken)
        for host, case in self.cases.items():
            record = case.record
            record.named.update(*(it.touched for it in case.wishes))
            record.sources.update(map(self._tenants.source, self._tenants.asking(host)))
            record.may_move |= _is_free(case)
            # Unlike a backend, the address of a DNS record does not tell pic whose it is.
            is_unowned = host in RECORDS and record.lost == "both"
            record.may_move |= self._excuse(Excuse.MEMORY_LOST, applies=is_unowned)
            # Without an enabled target, a resource made by hand looks gone, and loses its owner.
            is_bare = any(it.key in self._made and not it.targets for it in self.sights[host].lives)
            if host == taken and case.asks and (record.owner == HAND or is_bare):
                self._made -= {it.key for it in self.sights[host].lives if not it.door.private}
                record.may_move = True
            if self.is_gone(host) and record.stack in strangers:
                record.may_forget(Excuse.OTHER_REGISTER)
            self._expire(case)
            self.edits.allow(case)
            self.holds.allow(case, [it for it in offers if it.host == host])
            if self._may_close(case):
                self._closable.add(host)

    def _may_close(self, case):
        record = case.record
        if record.is_moving or record.lost:
            return True
        for route in serving.anywhere(self._tenants, case.host):
            is_own = record.owner in ("", route.namespace)
            if route.filter == "list" or (is_own and route.filter == "plugin"):
                return True
            # The route may have lost a login. `logins` checks that.
            if is_own and is_strict(case.settings):
                return True
        if record.may_move and case.asks and all(it.namespace != record.owner for it in case.asks):
            return True
        own = [it for it in case.wishes if record.owner in ("", it.namespace)]
        return case.settings.get("defaultLogin") or any(it.named or it.is_flawed for it in own)

    def _closed_by_rival(self, case, sight):
        is_closed = any(it.door.blocked or it.door.has_login for it in sight.lives)
        is_asked = any(it.named or not it.is_public for it in case.wishes)
        if is_closed and is_asked and sight.backends and case.host not in self._closable:
            yield "a host is closed by another namespace", f"{sight}"

    def _expire(self, case):
        if self.is_gone(case.host) and case.record.owner in case.settings.get("ephemeral", ()):
            case.record.may_forget(Excuse.EXPIRED)

    def wrote(self, routes):
        """Check the moment after a request that may have changed something."""
        before, self.sights = self.sights, self._look(routes)
        for host, case in self.cases.items():
            old, new = before[host], self.sights[host]
            if self._excuse(Excuse.UNLISTED, applies=self._is_blind_twin(case, old, new)):
                self._spoiled.add((host, False))
            if old != new:
                self.report(6, host, invariants.destroyed(case, old, new, self._made))
                self.report(10, host, self.hand_made.lost(case, old, new))
                self.report(3, host, self.hand_made.check_move(case, old, new))
                self.report(1, host, invariants.opened(case, old, new))
                self.report(3, host, invariants.crossed(case, old, new))
                self._follow(case, old, new)
        self.take_overs.wrote(routes)
        self.renamed.wrote()

    def may_lack(self, action=""):
        """Say whether the key lacks an action, or any, as far as pic can tell."""
        luck = self._server.luck
        return self.forbidden.startswith(action or ("list", "get")) or (
            luck.struck and luck.forbids == "request"
        )

    def _is_blind_twin(self, case, old, new):
        is_twin = len(new.lives) > len(old.lives) == 1 and old.lives[0].door.private
        is_unknown = is_twin and (not old.lives[0].stack or bool(case.record.lost))
        return is_unknown and self.may_lack("listSiteResources")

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
            # Tenants can edit an operator's objects, so pic remembers no protection from those.
            if self.may_lack() or case.host in self.elsewhere:
                record.lose_unread()
            record.may_move |= self._excuse(Excuse.MEMORY_LOST, applies=record.lost == "both")
            # pic has to read a host before it deletes it.
            record.read(OPEN.parts())
            self._expire(case)

    def deployed(self, result, before, *, is_deep):
        """Check what a deployment has made of the sights `before`."""
        luck = self._server.luck
        is_done = result.is_deployed and not (luck.struck and luck.step.of == "cluster")
        for host, *found in self.holds.passed(self.cases, before, self.sights):
            self.report(7, host, [found])
        for case in self.cases.values():
            held = result.held.get(full_name(case.host), ())
            self.holds.ended(case, held, is_done=is_done)
            self._note_down(case, held, is_done=is_done)
            _note_unfinished(case, is_done=is_done)
            old, new = before[case.host], self.sights[case.host]
            self.report(1, case.host, invariants.unfiltered(case, old, new))
        if is_done:
            self.report(4, "", _check_held_output(result))
        if result.code == 3:
            self._check_refused(result, before)
        elif not is_done and (luck.struck or result.code is None or self.forbidden in _BASIC):
            self._excuse(Excuse.NOT_RUN)
        else:
            self._check_reached(result, is_done=is_done, is_deep=is_deep)

    def _check_refused(self, result, before):
        luck = self._server.luck
        is_hindered = luck.struck or bool(self.forbidden)
        # Only the register shows that a source was in this cluster. The state fits any cluster.
        knows_sources = self.has_register and not (is_hindered or luck.unread)
        if result.would_remove_all and knows_sources and not self.holds.has_common_host:
            self.report(
                5, "", last_source.check_refusal(self._tenants, self.cases.values(), before)
            )
        for host, case in self.cases.items():
            old, new = before[host], self.sights[host]
            self.report(2, host, invariants.beyond_closing(case, old, new))
            if result.would_remove_all and not (is_hindered or luck.unread):
                self.report(5, host, invariants.check_no_survivor(case, old))
            if not result.would_remove_all:
                if old != new:
                    self.report(2, host, [("a run in doubt writes", f"{old} becomes {new}")])
            elif target_of(host) == luck.unread:
                continue
            elif not self._excuse(Excuse.NOT_RUN, applies=is_hindered):
                found = invariants.unclosed(case, new, set(), is_refused=True)
                self.report(2, host, found, "after a refused run, ")
                self.report(3, host, self._closed_by_rival(case, new))

    def _list_staying_verdicts(self, host, held):
        """Return a host's verdicts. The held move of an awaited host holds its removal too."""
        verdicts = self._list_verdicts(host, held)
        if "moved" in verdicts and self.strays.may_stay_for_owner(host):
            return verdicts | {"removed"}
        return verdicts

    def _check_reached(self, result, *, is_done, is_deep):
        for host, case in self.cases.items():
            if target_of(host) == self._server.luck.unread:
                continue
            sight, held = self.sights[host], self._list_staying_verdicts(host, result.held)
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
                self.report(3, host, self._closed_by_rival(case, sight))
                self.report(2, host, self._kept_although_off(case, held))
                self._settled(case, sight, held)
                self._check_output(case, sight, result.outputs.get("hosts") or {})

    def _list_verdicts(self, host, held):
        verdicts = held.get(full_name(host), set())
        # While its move is held, a host goes on waiting for the source that it had before a loss.
        if "moved" in verdicts and self.strays.is_awaited(host):
            return verdicts | {"removed"}
        return verdicts

    def _kept_although_off(self, case, held):
        """Yield a held removal of a host whose sources all say `enabled: "false"`."""
        tenants, record = self._tenants, case.record
        if "removed" not in held or case.asks or record.lost or not record.sources:
            return
        if record.sources <= set(map(tenants.source, tenants.switched_off(case.host))):
            yield "a host that is switched off waits for its removal", f"{sorted(record.sources)}"

    def may_leave(self, result):
        return self._excuse(Excuse.NOT_RUN, applies=result.leaves_orphans and result.code != 0)

    def _settled(self, case, sight, held):
        """Take as approved what a complete run has left, unless a hold may have blocked it."""
        record, live = case.record, case.live(sight)
        if live is None or sight.lives[1:]:
            return
        asks = case.own(live)
        record.read(LISTED)
        is_closed = any(it.door.enabled and not admitted(it.door) for it in asks)
        if self._has_only_invalid_block(case) or (not held and self._has_only_list_block(case)):
            record.approve(live.door.but(blocked=False))
        elif sight.visits or (is_closed and (not held or any(it.door.blocked for it in asks))):
            record.approve(live.door)
        if asks and not held and not any(it.is_flawed for it in asks):
            # An approval outlasts the block for rules that would together refuse everyone.
            if sight.visits or is_closed or not asks[1:]:
                record.granted = []
            record.may_move, record.lost = False, ""
            record.is_moving, record.gateway = False, "" if asks[1:] else asks[0].gateway
            record.sources = set(map(self._tenants.source, self._tenants.asking(case.host)))
            named = set().union(*(it.named for it in asks))
            if not asks[1:] and not live.is_shared:
                record.named, record.written = set(asks[0].touched), named
            else:
                record.written &= named

    def _has_only_list_block(self, case):
        """Say whether only an allow list at its proxy blocks a host that was not blocked before."""
        record, sight = case.record, self.sights[case.host]
        routes = serving.served_at(self._tenants, case, sight)
        is_ordered = any(ask.door.blocked or ask.is_flawed for ask in case.wishes)
        if sight.visits or is_ordered or any(door.blocked for door in record.doors()):
            return False
        return any(route.filter == "list" for route in routes)

    def _has_only_invalid_block(self, case):
        """Say whether only an invalid value blocks a host that was not blocked before."""
        tenants, record = self._tenants, case.record
        asking = [it for it in tenants.asking(case.host) if it.startswith(f"{record.owner}/")]
        gateways = filter(None, map(tenants.parents.get, asking))
        written = (*map(tenants.ingresses.get, asking), *map(tenants.on_gateway, gateways))
        values = {annotations.get("block-access") for annotations in written}
        was_blocked = bool(record.approved) and all(door.blocked for door in record.doors())
        return UNREADABLE in values and "true" not in values and not was_blocked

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
            case = self.cases[host]
            if _is_free(case) or case.settings.get("maxMoves"):
                # A review moves nothing, so the record itself stays as it is.
                case = case._replace(record=replace(case.record, may_move=True))
            if not self._excuse(Excuse.MEMORY_LOST, applies=bool(case.record.lost)):
                found = invariants.unclosed(
                    case, self.sights[host], self._list_staying_verdicts(host, held)
                )
                self.report(4, host, found, "diff shows no change, but ")

    def predicted(self, unchanged, before):
        """Check that a deployment has left the hosts alone of which `pic diff` showed no change."""
        for host in unchanged:
            old, new = before[host], self.sights[host]
            # A resource that a killed run has left without a backend is no host yet.
            if old != new and (old.backends or new.backends):
                detail = f"{old} becomes {new}"
                self.report(4, host, [("diff shows no change, but up makes one", detail)])

    def shown(self, rows, code):
        """Check the rows of `pic status`, by host."""
        for host, case in self.cases.items():
            sight, row = self.sights[host], rows.get(full_name(host))
            if row and case.live(sight) and not sight.lives[1:]:
                if not self._excuse(Excuse.NEVER_READ, applies=bool(self.forbidden)):
                    self.report(4, host, invariants.mislabelled(row["access"], sight), "status ")
                # `intruders` leaves out a port that only a setting or `enabled` closes.
                if code == 0 and host in PORTS and not (self.forbidden or case.record.lost):
                    found = invariants.unblocked(case, sight)
                    self.report(4, host, found, "status ends with 0, but ")

    def passed_status(self, held):
        """Check that no hold keeps a host down while `pic status` ends with 0."""
        for host, case in self.cases.items():
            # Otherwise the next deployment may bring the host up.
            is_deployed = self._down.get((case.stack, host)) == (case.asks, self.sights[host])
            is_wanted = all(not it.is_flawed and admitted(it.door) for it in case.asks)
            if is_deployed and is_wanted and full_name(host) in held and not case.record.edited:
                found = "a hold keeps a host down", f"{self.sights[host]}"
                self.report(4, host, [found], "status ends with 0, but ")

    def _note_down(self, case, held, *, is_done):
        sight = self.sights[case.host]
        is_own = all(it.stack == case.stack for it in sight.lives)
        is_down = is_done and held and case.asks and is_own and not sight.visits
        self._down[case.stack, case.host] = None
        if is_down and case.host in WORDS:
            self._down[case.stack, case.host] = case.asks, sight

    def has_lasting_cause(self, failed):
        """Say whether each of some failed hosts has a cause that only a user can remove."""
        shared = {full_name(it) for it in HOSTS if any(o.is_shared for o in self.sights[it].lives)}
        store = self._server.store
        shared |= {full_name(it) for it in HOSTS if dashboard.has_shared_policy(store, it)}
        taken = {full_name(it) for it in HOSTS if dashboard.is_displaced(store, it)}
        if not failed or not failed <= shared | taken:
            return False
        return self._excuse(Excuse.NAME_TAKEN if failed & taken else Excuse.SHARED_POLICY)


def _check_held_output(result):
    """Yield a difference between the output `held` and the report of the same run."""
    # Only `pic up` writes such a report. A review may have read more than the run.
    if "exitCode" not in result.report:
        return
    stored, reported = (
        [(change["host"], change["verdict"], change["digest"]) for change in changes]
        for changes in (result.outputs.get("held", []), result.report["held"])
    )
    if stored != reported:
        yield "the output held differs from the report", f"{stored} and {reported}"


def _note_unfinished(case, *, is_done):
    """Note a removal or a move that a run may have begun."""
    record = case.record
    if record.stack in (case.stack, ""):
        record.is_confirmed = is_done
    if any(it.gateway != record.gateway for it in case.asks):
        record.gateway = ""
    # The register may have a first login that was never written. A later run then deploys it,
    # and ends as this one would have, also beside a login that the dashboard has added since.
    is_public = any(admitted(it) >= doors.STRANGERS for it in record.doors())
    if not is_done and (is_public or not record.approved):
        first = invariants.first_doors(case)
        record.granted += [it for it in first if not admitted(it) & doors.STRANGERS]
    if record.stack != case.stack:
        return
    own = [it for it in case.asks if it.namespace == record.owner]
    is_wanted = any(not (it.door.blocked and case.host in PORTS) for it in own)
    record.is_leaving = not is_done and (record.is_leaving or not is_wanted)
    if record.is_leaving and record.may_move and case.asks:
        record.is_moving = True


def _is_free(case):
    """Say whether the settings let any number of hosts move without an approval."""
    if case.settings.get("hostPolicy") and case.host not in PORTS:
        return True
    return bool(case.settings.get("tenants"))
