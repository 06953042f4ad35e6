"""Imports random organisations, deploys what pic prints, and compares what Pangolin stores.

No judgement here comes from pic. To look at one organisation, call `check` with its number.
"""

from collections import Counter
from contextlib import contextmanager
from typing import NamedTuple

import pytest
import yaml

from dev.pangolin_api.visitors import Gate, Visitor
from tests.histories import dashboard, doors, moves, organisations, routers
from tests.histories.asks import rule
from tests.histories.objects import PREFIX

COLUMNS = ("ssl", "stickySession", "headers", "postAuthPath", "skipToIdpId", "proxyProtocol")
CHECK = ("hcMode", "hcPort", "hcInterval", "hcStatus", "hcTimeout", "hcMethod", "hcHeaders")
OUTCOMES = ("equal", "differs", "stays", "managed")
# Each of these must be among the moved hosts of every 50 organisations.
CASES = (
    *(f"{it} stays" for it in ("a machine", "a bare name", "a node's port", "NAME.NAMESPACE")),
    *(f"an IP address of a Service {it}" for it in ("stays", "becomes a Service")),
    *("NAME.NAMESPACE becomes a Service", "a shared address becomes a Service"),
    *("an anchored expression", "an unanchored expression"),
    *("a prefix with a final slash", "stripPrefix"),
)
# Only a rule for everyone concerns this visitor.
ANYONE = Visitor("192.0.2.99", "JP", "AS64511")


class Sight(NamedTuple):
    """What visitors get from one host.

    Attributes:
        ids: Those of its resources.
        visits: Those that get past its protection.
        prompts: How it asks for a login.
        of_strangers: The paths that a stranger gets to.
        forwarding: Its settings that change a request.
        checks: Its health checks.
    """

    ids: frozenset
    visits: frozenset
    prompts: frozenset
    of_strangers: frozenset
    forwarding: frozenset
    checks: frozenset


def sights(server):
    """Return the sight of every public host and port."""
    routes, found = server.routes, {}
    strangers = {doors.VISITS[it] for it in doors.STRANGERS}
    for host, stored in moves.stored(server.store).items():
        row, own = stored.row, [it for it in routes if it.host == host]
        paths = [it for it in moves.PROBES if own and routers.winners(stored.routers, it)]
        checks = [tuple(str(it[key]) for key in CHECK) for it in stored.served if it["hcEnabled"]]
        names = [(key, row[key] or host) for key in moves.NAMES]
        found[host] = Sight(
            frozenset(it.key for it in dashboard.lives(server.store, host)),
            doors.served(own),
            frozenset(it.gate.asks for it in own),
            frozenset(it for it in paths if _is_open(own[0].gate, it, strangers)),
            frozenset([*((key, row.get(key) or None) for key in COLUMNS), *names]),
            frozenset(checks),
        )
    return found


def _is_open(gate, path, visitors):
    return any(gate.reach(path, it) == "open" for it in visitors)


def read_only(lab, flags):
    """Return the report of an import, which must send few requests, and only to read."""
    store, log = lab.server.store, lab.server.log
    log.clear()
    report = lab.proposed(*flags)
    sent = Counter((it.method, it.path) for it in log)
    assert {method for method, _ in sent} == {"GET"}
    assert [it for it, count in sent.items() if count > 1] == []
    assert len(log) <= 4 * (len(store.resources) + len(store.private)) + 20
    assert len(report.document["resources"]) == len(store.resources) + len(store.private)
    return report


def check(folder, number):
    """Move the organisation of a number to pic, and return how often each outcome has occurred.

    The result also counts the cases of `Move.met`.
    """
    organisation = organisations.numbered(folder, number)
    lab, flags, move = organisation.lab, organisation.flags, moves.Move(organisation)
    before, private = sights(lab.server), repr(lab.server.store.private)
    report = read_only(lab, flags)
    outcomes = report.outcomes
    moved = [host for host, it in outcomes.items() if it in ("equal", "differs")]
    assert organisations.HEADER not in str(report.document)
    for manifest in report.document["manifests"]:
        annotations = manifest["metadata"].get("annotations", {})
        lines = yaml.safe_load(annotations.get(f"{PREFIX}rules", "[]"))
        assert Gate("login", tuple(map(rule, lines))).reach("/any", ANYONE) != "open"
    move.check_proposal(report.document, moved)
    _check_required_logins(lab, report, moved)
    if not moved:
        assert report.document["manifests"] == []
        return Counter(outcomes.values())

    result = lab.move(*flags)

    # An imported list may have a `deny` that stops nobody, and a password stays in the dashboard.
    assert (result.deploy_code, result.held) == (0, {}), result.out + result.err
    has_cause = "stops nobody" in result.err or "which no annotation sets" in result.err
    assert bool(result.findings) == has_cause, result.err
    after, stored = sights(lab.server), moves.stored(lab.server.store)
    assert after.keys() - before.keys() == {*report.document["furtherHosts"]}
    assert repr(lab.server.store.private) == private
    for entry in report.document["resources"]:
        if not entry["private"]:
            host = entry["host"]
            with noted(f"This is the host {host}."):
                move.check_host(entry, stored[host])
                _check_sight(entry["outcome"], before[host], after[host])
    again = read_only(lab, flags)
    assert {again.outcomes[it] for it in moved} == {"managed"}
    return Counter(outcomes.values()) + move.met


def _check_required_logins(lab, report, moved):
    """Check that an object requires a login if, and only if, no host of it could do without."""
    doors_by_object, requiring = {}, set()
    for entry in report.document["resources"]:
        if entry["host"] not in moved:
            continue
        for title, annotations in entry["annotations"].items():
            if title.startswith(("Ingress", "HTTPRoute")):
                lives = dashboard.lives(lab.server.store, entry["host"])
                doors_by_object.setdefault(title, []).extend(live.door for live in lives)
            if f"{PREFIX}require-login" in annotations:
                requiring.add(title)
    assert requiring == {
        title for title, found in doors_by_object.items() if all(map(_relies_on_dashboard, found))
    }


def _relies_on_dashboard(door):
    return (door.has_login or door.certificate) and not (door.sso or door.whitelist)


def _check_sight(outcome, old, new):
    if outcome == "differs":
        assert new.ids == old.ids
        assert new.visits <= old.visits
        assert new.of_strangers <= old.of_strangers
    else:
        # On several sites, pic adds a check to each target that has none.
        assert new.checks >= old.checks
        assert new._replace(checks=old.checks)._asdict() == old._asdict()


@contextmanager
def noted(note):
    try:
        yield
    except AssertionError as error:
        error.add_note(note)
        raise


def search(folder, numbers):
    counts = Counter()
    for number in numbers:
        (folder / str(number)).mkdir()
        with noted(f"This is the organisation {number}."):
            counts += check(folder / str(number), number)
    return counts


@pytest.mark.random
@pytest.mark.slow
@pytest.mark.parametrize(("first", "count"), [(3, 6), (0, 50), (50, 50), (100, 50), (150, 50)])
def test_organisations_move_as_the_import_says(tmp_path, first, count):
    counts = search(tmp_path, range(first, first + count))

    assert counts["equal"] >= 3
    # Only a large sample has every outcome and every case.
    if count == 50:
        assert counts["equal"] > sum(counts[it] for it in OUTCOMES) / 5
        assert min(counts[it] for it in OUTCOMES) >= 5
        assert [it for it in CASES if not counts[it]] == []
