"""Checks the eighth invariant for a deployment that could not read one of its targets."""

from dataclasses import replace
from typing import NamedTuple

from pic.model.marks import FlagMark
from pic.snapshot import register
from tests.histories.steps import COMMON_HOST, HOSTS, RECORDS, Outage, short_name


def target_of(host):
    return "pihole" if host in RECORDS else "pangolin"


class _Moment(NamedTuple):
    """What concerns one target.

    Attributes:
        content: The lines of Pi-hole, or the writes that Pangolin has got.
        entries: Those of the registers, by stack and host.
        digests: Host and digest of each change that `pic diff` shows as held.
    """

    content: list
    entries: dict
    digests: set


def _unmarked(entry):
    """Return an entry without the mark that it gets when its bucket is stored in a new cluster."""
    return replace(entry, marks=tuple(mark for mark in entry.marks if mark is not FlagMark.AWAITED))


class Outages:
    """Compares the moments before and after such a deployment.

    Each method takes `review`, which returns the JSON of `pic diff` while all targets answer.
    """

    def __init__(self, site, referee, registers, counts):
        self._site, self._referee, self._registers, self._counts = site, referee, registers, counts
        self._before, self._lost = None, set()

    def deploying(self, stack, step, review):
        if not isinstance(step, Outage):
            return
        self._before = self._moment(step.of, review())
        # A run may put their entries back from the state, which `pic diff` does not read.
        is_seen, records = self._registers.is_seen(stack), self._referee.records
        self._lost = {host for host in HOSTS if records[host].lost or not is_seen}
        if self._lost:
            self._lost.add(COMMON_HOST)

    def deployed(self, target, result, review):
        """Check a deployment that has not read a target; that is empty if it has read all."""
        if not target:
            return
        after = self._moment(target, review())
        self._counts[f"runs that have not read {target}"] += 1
        self._counts[f"held changes in an outage of {target}"] += len(self._before.digests)
        self._referee.report(8, target, self._changed(self._before, after))
        if result.is_deployed:
            self._referee.report(8, target, [("a run that has not read it ends well", result.err)])
        elif result.code != 3 and not (result.failed or self._referee.forbidden):
            self._referee.report(8, target, self._undone(target, review()))

    def _moment(self, target, document):
        site, entries = self._site, {}
        config_maps = site.cluster.all("ConfigMap", self._registers.namespace)
        for stack, found in register.read(config_maps).items():
            of_target = found.records if target == "pihole" else found.hosts
            entries |= {(stack, short_name(name)): _unmarked(it) for name, it in of_target.items()}
        held = [(short_name(it["host"]), it.get("digest")) for it in document.get("held", ())]
        digests = {(host, digest) for host, digest in held if target_of(host) == target}
        content = site.pihole.lines if target == "pihole" else site.server.writes
        return _Moment([*content], entries, digests)

    def _changed(self, before, after):
        if before.content != after.content:
            yield "a run writes to a target that it has not read", f"{after.content[-3:]}"
        for key in sorted(before.entries.keys() | after.entries.keys()):
            old, new = before.entries.get(key), after.entries.get(key)
            has_expired = new is None and old.gone
            if old != new and not has_expired and key[1] not in self._lost:
                yield "a run changes an entry of a target that it has not read", f"{old} to {new}"
        for host, digest in sorted(before.digests - after.digests):
            if host not in self._lost:
                yield "a digest does not outlast an outage", f"{digest} for {host}"

    def _undone(self, unread, document):
        """Yield what is still to be created at the other target. The referee checks closings."""
        if unread == "pihole":
            created = [it["host"] for it in document.get("created", ())]
        else:
            created = [f"{it['host']}/A" for it in document.get("records", {}).get("created", ())]
        if waiting := set(map(short_name, created)) - self._lost:
            yield "a target that was read does not get its changes", f"{sorted(waiting)}"
