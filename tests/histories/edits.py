"""Follows the edits of each host's sources since its access was last deployed.

1. With `pic:autoApprove: explicit`, the ledger gets what the table of `explicit` deploys. The first
   invariant then forbids all other widenings. `invitations` adds the names that count later.
2. A plain edit is deployed, unless a fault, a loss or the dashboard has given pic cause for doubt,
   or the limit that `crowds` checks may hold it. A second name that opens may wait too.
3. Switching SSO off in the dashboard leaves a host as it was deployed: pic restores its own SSO,
   and neither restores nor holds one that came from the dashboard.
4. With `pic:defaultLogin`, deleting `sso: "false"` brings the login back.
"""

from collections import Counter, defaultdict
from typing import NamedTuple

from tests.histories import explicit, invariants, serving
from tests.histories.crowds import Crowds
from tests.histories.doors import OPEN, STRANGERS, admitted
from tests.histories.invitations import Invitations
from tests.histories.rollbacks import Rollbacks
from tests.histories.steps import WORDS, full_name


class _Deployed(NamedTuple):
    """A host with one source, after an undisturbed run that has held nothing of it."""

    source: explicit.Source
    live: object
    is_counted: bool = False


def _is_narrowed(approved, door, record):
    """Say whether a door admits fewer than an approved one, and the dashboard has not done that."""
    changed = {part for part, value in door.parts().items() if value != getattr(approved, part)}
    return admitted(door) < admitted(approved) and changed.isdisjoint(record.edited)


class Edits:
    """Knows the sources that pic may have recorded for each host, and those that it must have.

    Attributes:
        outcomes: What first became of each explicit edit that was the only change of its host.
    """

    def __init__(self, tenants, referee):
        self._tenants, self._referee = tenants, referee
        self._possible, self._sure = defaultdict(list), {}
        self._before, self._offered = {}, set()
        self._crowds, self.outcomes = Crowds(referee), Counter()
        # The hosts whose login the setting may remove in this run, and must but for its limit.
        self._opening, self._plainly_opening = set(), set()
        # The hosts that may have relied on the dashboard, so that a second name of theirs may wait.
        self._first_names = set()
        self._rollbacks, self._invitations = Rollbacks(referee), Invitations(tenants)

    def forget(self, host):
        """Note that no edit of a host is explicit until it has been deployed again."""
        self._possible[host].clear()
        self._rollbacks.forget(host)
        self._sure.pop(host, None)

    def rebuilt(self):
        """Note a new cluster, in which pic cannot tell an edit from the old state of a source."""
        self._sure.clear()

    def lost(self, stack):
        """Note that a stack has neither register nor state."""
        for host in WORDS:
            if self._referee.records[host].stack == stack:
                self.forget(host)

    def _read_sources(self, case):
        """Return the sources of a host's owner, by name."""
        tenants, sources = self._tenants, {}
        for name in tenants.asking(case.host):
            ask = tenants.read_ask(name, case.settings)
            if case.record.owner in ("", ask.namespace):
                inherited = tenants.read_inherited(name, case.settings)
                annotations = tenants.ingresses[name]
                sources[name] = explicit.Source(tenants.source(name), annotations, ask, inherited)
        return sources

    def allow(self, case):
        """Enter in the ledger what the setting lets the next deployment do to a host."""
        self._opening.discard(case.host)
        if case.host not in WORDS:
            return
        record, sources = case.record, self._read_sources(case)
        self._invitations.deploying(case, sources)
        if not explicit.is_set(case.settings):
            return
        doors = dict.fromkeys((*record.doors(), *record.granted))
        # A refused or failed run may have removed a login method that the ledger still has.
        live = case.live(self._referee.sights[case.host])
        if live and any(_is_narrowed(door, live.door, record) for door in doors):
            doors[live.door] = None
        # With `pic:defaultLogin`, a host keeps the login whose annotation has gone.
        asks = invariants.with_default_login(case, [source.ask for source in sources.values()])
        with_login = {
            name: source._replace(ask=ask)
            for (name, source), ask in zip(sources.items(), asks, strict=True)
        }
        for old in self._possible[case.host]:
            for door in doors:
                new_sources = with_login if door.sso else sources
                allowed = [*explicit.find_allowed(record, door, old, new_sources)]
                if any(explicit.loses_login(door, new) for new in allowed):
                    self._opening.add(case.host)
                record.granted += [new for new in allowed if new not in record.granted]
        self._invitations.allow(record, [*doors, *record.granted], sources)

    def deploying(self, offers):
        self._before, self._offered = self._referee.sights, {offer.host for offer in offers}
        self._plainly_opening.clear()
        self._crowds.deploying(offers, self._opening)
        for host in WORDS:
            record = self._referee.records[host]
            if record.lost or record.edited.keys() - {"sso"}:
                self._sure.pop(host, None)
            is_foreign = any(not live.stack for live in self._before[host].lives)
            asks = self._referee.cases[host].asks
            lacks_login = any(ask.requires_login and not ask.door.has_login for ask in asks)
            if record.edited or record.forgotten or is_foreign or lacks_login:
                self._first_names.add(host)
            case = self._referee.cases[host]
            self._rollbacks.deploying(case, self._read_sources(case))

    def deployed(self, result, *, is_done):
        """Check each host after a deployment."""
        referee = self._referee
        for host in WORDS:
            case, sight = referee.cases[host], referee.sights[host]
            held, sources = result.held.get(full_name(host), set()), self._read_sources(case)
            source = self._find_only_source(case, sources) if is_done else None
            last, earlier = self._sure.pop(host, None), self._possible[host]
            referee.report(7, host, self._check_rollback(case, source, held))
            if last and source and held <= {"weakened"}:
                self._sure[host] = last
                between = [other for by_name in earlier for other in by_name.values()]
                if all(other in (last.source, source) for other in between):
                    referee.report(7, host, self._check_edit(case, last, source, held))
                    referee.report(7, host, self._check_sso(case, last, source, held))
                    referee.report(7, host, self._check_default_login(case, last, source))
            is_sound = sources and not any(ask.is_flawed for ask in case.asks)
            is_deployed = case.live(sight) and case.asks and is_sound and not held
            has_left = not (sources or sight.visits) and case.record.stack == case.stack
            if is_done and (is_deployed or has_left) and not case.record.lost:
                self.forget(host)
                self._invitations.settle(host, sources)
                if source and not case.record.edited:
                    self._sure[host] = _Deployed(source, case.live(sight))
                    self._rollbacks.remember(host, source, case.live(sight))
            if sources and sources not in earlier:
                earlier.append(sources)
        self._crowds.deployed(result, self._plainly_opening, is_done=is_done)

    def _find_only_source(self, case, sources):
        """Return the source that alone decides who gets into a live host; otherwise None."""
        live = case.live(self._referee.sights[case.host])
        if live is None or live.is_shared or len(sources) != 1:
            return None
        (source,) = sources.values()
        if case.asks != [source.ask] or case.wishes != case.asks or source.inherited != OPEN:
            return None
        routes = serving.anywhere(self._tenants, case.host)
        has_had_filter = sources.keys() & self._tenants.filters.keys()
        if has_had_filter or not all(route.asks for route in routes):
            return None
        needs_dashboard = source.ask.requires_login and not source.ask.door.has_login
        return None if source.ask.is_flawed or needs_dashboard else source

    def _is_only_change(self, case, last, source):
        """Say whether nothing but the edit of its source has happened to a host."""
        if not explicit.is_set(case.settings) or case.record.edited or last.live.headers:
            return False
        if self._before[case.host].lives != (last.live,) or source.identity != last.source.identity:
            return False
        # After a loss, pic takes what it had set for additions from the dashboard.
        is_as_asked = admitted(last.live.door) == admitted(last.source.ask.door)
        return is_as_asked and not case.record.forgotten

    def _check_rollback(self, case, source, held):
        if source and held <= {"weakened"}:
            has_first_name = bool(self._first_names - {case.host})
            yield from self._rollbacks.check(
                case, source, self._before[case.host], may_be_second_name=has_first_name
            )

    def _check_edit(self, case, last, source, held):
        if not self._is_only_change(case, last, source):
            return
        if explicit.is_plain(last.source, source):
            yield from self._check_plain_edit(case, last, source, held)
        elif held:
            self._referee.met["a widening that is not explicit waits"] += 1
            if doubt := explicit.find_own_doubt(last.source, source):
                self._count_edit(case, last, f"held for {doubt}")

    def _check_plain_edit(self, case, last, source, held):
        gained = admitted(source.ask.door) - admitted(last.live.door)
        self._referee.met["a plain explicit edit widens a host"] += bool(gained)
        may_be_second_name = gained & STRANGERS and self._first_names - {case.host}
        loses_login = explicit.loses_login(last.live.door, source.ask.door)
        if gained and loses_login and not (held and may_be_second_name):
            self._plainly_opening.add(case.host)
        detail = f"{last.source.annotations} becomes {source.annotations}"
        if held and case.host in self._opening and self._crowds.may_hold(case.host):
            self._count_edit(case, last, "held for the limit of five hosts")
        elif held and may_be_second_name:
            self._count_edit(case, last, "held as a second name")
        elif held:
            yield "an explicit edit is held", detail
        elif gained and gained.isdisjoint(self._referee.sights[case.host].visits):
            yield "an explicit edit is not deployed", detail
        elif gained and case.host not in self._offered:
            self._count_edit(case, last, "deployed")

    def _count_edit(self, case, last, outcome):
        """Count an edit once, however many runs it waits."""
        if not last.is_counted:
            self.outcomes[outcome] += 1
            self._sure[case.host] = last._replace(is_counted=True)

    def _check_default_login(self, case, last, source):
        [by_default] = invariants.with_default_login(case, [source.ask])
        if by_default == source.ask or not last.source.ask.says_no_sso or case.record.edited:
            return
        sight = self._referee.sights[case.host]
        self._referee.met["the default login has to come back"] += 1
        if sight.visits and not case.live(sight).door.has_login:
            yield "the default login does not come back", f"{sight}"

    def _check_sso(self, case, last, source, held):
        switched_off = last.live._replace(door=last.live.door.but(sso=False))
        if source != last.source or self._before[case.host].lives != (switched_off,):
            return
        # An operator has no dashboard.
        if case.host in self._referee.elsewhere:
            return
        sight = self._referee.sights[case.host]
        self._referee.met["SSO from the dashboard stays off"] += "sso" in case.record.edited
        if last.live.door.sso:
            if sight.visits and not case.live(sight).door.sso:
                yield "SSO that pic has set is not restored", f"{sight}"
        elif held or case.live(sight).door.sso:
            yield "SSO from the dashboard outlasts its switch", f"{sight}"
