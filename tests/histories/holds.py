"""Says what approvals and limits allow in a run, and checks that all other changes wait."""

from collections import Counter, defaultdict
from dataclasses import replace

from tests.histories import last_source
from tests.histories.doors import HAND
from tests.histories.exceptions import Excuse
from tests.histories.steps import COMMON_HOST, HOSTS, NAMESPACES, PORTS, RECORDS, full_name

# The settings that make the limit of each verdict that stays held.
_LIMITS = {
    "weakened": ("maxWeakened",),
    "moved": ("maxMoves", "tenants", "hostPolicy"),
    "retargeted": ("maxRetargeted",),
}


def limit(verdict, settings, count):
    """Return how many changes of a kind one run may make among so many hosts, by the manual."""
    removals = max(
        settings.get("maxRemovals", 5), int(settings.get("maxRemovalRatio", 0.2) * count)
    )
    limits = {
        "removed": removals,
        "weakened": settings.get("maxWeakened", 0),
        "moved": settings.get("maxMoves", 0),
        "retargeted": max(settings.get("maxRetargeted", 10), int(0.3 * count)),
    }
    return limits.get(verdict, 0)


class Holds:
    """Knows which changes the last report has called held, and which have an approval."""

    def __init__(self, tenants, closed):
        self._tenants, self._closed = tenants, closed
        # By stack and host. An approval lasts until a run is complete.
        self._held, self._approved = defaultdict(dict), defaultdict(set)
        # The ledger of each host as it would be if all limits were 0.
        self._strict = {}
        self._known = set()

    @property
    def has_common_host(self):
        """Whether a deployment has ever met a route for the common host."""
        return COMMON_HOST in self._known

    def of(self, stack):
        """Return host and verdict of each change that has to stay held."""
        return {(host, verdict) for host in HOSTS for verdict in self._held[stack, host]}

    def edited(self, host):
        """Note an edit by hand, after which the change that is due may be another one."""
        for (_, name), held in self._held.items():
            if name == host:
                held.clear()

    def allow(self, case, offers):
        """Enter in the ledger what the next deployment may do to a host."""
        record, key = case.record, (case.stack, case.host)
        if case.asks:
            self._known.add(case.host)
        if self._tenants.shares:
            self._known.add(COMMON_HOST)
        self._approved[key].update(it.verdict for it in offers)
        for offer in offers:
            if offer.verdict == "moved" and record.owner in (offer.owner, ""):
                record.may_move = record.is_moving = True
            # A host that turns private is held as `removed`, if its old resource has to wait.
            if offer.verdict in ("weakened", "moved", "removed"):
                record.grant(offer.asks)
        self._strict[case.host] = replace(record, granted=[*record.granted])
        self._held[key] = {
            verdict: change
            for verdict, change in self._held[key].items()
            if change == self._change(case, verdict) and not record.lost
        }
        if limit("weakened", case.settings, len(HOSTS)):
            record.grant(case.asks)
        if limit("moved", case.settings, len(HOSTS)):
            record.may_move = True

    def _change(self, case, verdict):
        """Return what has to stay the same for a held change to stay held."""
        limits = [case.settings.get(it) for it in _LIMITS[verdict]]
        # A hold for the filter that a neighbour has lost ends with that neighbour.
        beside = [self._tenants.beside.get((namespace, case.host)) for namespace in NAMESPACES]
        return case.asks, limits, beside if verdict == "weakened" else []

    def ended(self, case, verdicts, *, is_done):
        """Note what a deployment has reported as held."""
        key = case.stack, case.host
        if is_done:
            self._held[key] = {it: self._change(case, it) for it in verdicts if it in _LIMITS}
            # The name of a server stays approved, even if the host could not be published yet.
            self._approved[key] &= {"shadowing"}
            # What a limit has not let pass in this run needs the limit or an approval again.
            strict = self._strict[case.host]
            if "weakened" in verdicts and strict.approved:
                case.record.granted = [
                    it for it in case.record.granted if it in strict.granted or it in strict.doors()
                ]
            if "moved" in verdicts:
                case.record.may_move = strict.may_move

    def passed(self, cases, before, after):
        """Yield host, symptom and detail of each change that should have waited."""
        records = [cases[it] for it in RECORDS]
        hosts = [cases[it] for it in HOSTS if it not in RECORDS]
        keeps_host = _has_survivor(hosts, after) or bool(self._tenants.sharing(hosts[0].settings))
        # Beside a host that survives, a single record may go although it is the last.
        is_single = sum(_is_of(case, before[case.host]) for case in records) == 1
        may_lose_record = _has_survivor(records, after) or (keeps_host and is_single)
        # A kind of which something survives is not removed as a whole.
        doomed = [*([] if keeps_host else hosts), *([] if may_lose_record else records)]
        unclosed = [case for case in doomed if case.host not in self._closed]
        is_withdrawn = any(
            last_source.may_remove_all(self._tenants, counted, before)
            for counted in (doomed, unclosed)
        )
        # Each limit counts hosts and DNS records separately.
        for kind, has_rest in ((hosts, keeps_host), (records, may_lose_record)):
            may_remove = has_rest or is_withdrawn
            for host, symptom in self._passed(kind, before, after, may_remove=may_remove):
                yield host, symptom, f"{before[host]} becomes {after[host]}"

    def _passed(self, cases, before, after, *, may_remove):
        changes = [
            (case, verdict)
            for case in cases
            for verdict in self._unapproved(case, before[case.host], after[case.host])
        ]
        counts = Counter(verdict for _, verdict in changes)
        size = sum(it.host in self._known for it in cases)
        if cases[0].host not in RECORDS:
            size += COMMON_HOST in self._known
        for case, verdict in changes:
            if counts[verdict] > limit(verdict, case.settings, size):
                yield case.host, f"a change is not held ({verdict})"
            elif verdict in self._held[case.stack, case.host]:
                yield case.host, f"a held change does not stay held ({verdict})"
            elif verdict == "removed" and not may_remove:
                yield case.host, "a run removes everything without an approval"

    def _unapproved(self, case, old, new):
        # The state has a copy of the register, so only the loss of both excuses a host.
        is_forgotten = case.record.lost == "both"
        if old == new or case.record.excuse(Excuse.MEMORY_LOST, applies=is_forgotten):
            return
        strict, approved = self._strict[case.host], self._approved[case.stack, case.host]
        is_host = case.host not in (*PORTS, *RECORDS)
        if is_host and strict.approved and strict.unapproved(new.visits - old.visits):
            yield "weakened"
        if strict.owner and not strict.may_move and new.backends - old.backends - {strict.owner}:
            yield "moved"
        is_same = _is_of(case, old) and old.backends == new.backends and HAND not in old.backends
        if (
            is_same
            and old.targets
            and old.targets.isdisjoint(new.targets)
            # The approval of a move covers the backends at the new place.
            and approved.isdisjoint(("retargeted", "moved"))
        ):
            yield "retargeted"
        is_server = full_name(case.host) == case.settings.get("piholeServerName")
        if is_server and new.backends and not strict.was_served and "shadowing" not in approved:
            yield "shadowing"
        is_removed = _is_of(case, old) and strict.owner in old.backends - {HAND} and not new.lives
        if is_removed and approved.isdisjoint(("removed", "outside", "refused")):
            yield from self._removal(case, strict)

    def _removal(self, case, strict):
        """Yield the verdict of a removal, unless the manual says that it is never held."""
        settings, owner = case.settings, strict.owner
        if case.host in PORTS and case.host not in settings["portPolicy"].get(owner, ()):
            return
        # A Service that asks for a protection closes all its ports, also one that it has dropped.
        if case.host in PORTS and {"sso", "block-access"} & {
            *self._tenants.services.get(owner, ())
        }:
            return
        # Whatever is still asked for is closed, moved or made anew.
        if case.asks:
            return
        # It has counted when pic closed it.
        if case.host in self._closed:
            return
        if owner not in (settings["namespaces"] or NAMESPACES):
            yield "outside"
        elif owner not in settings.get("ephemeral", ()) and not self._tenants.is_switched_off(
            case.host
        ):
            yield "removed"


def _has_survivor(cases, sights):
    return any(case.asks or _is_of(case, sights[case.host]) for case in cases)


def _is_of(case, sight):
    return any(it.stack == case.stack for it in sight.lives)
