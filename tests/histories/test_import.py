"""Imports random organisations, deploys what pic prints, and asks the simulated Pangolin's proxy.

No judgement here comes from pic. To look at one organisation, call `check` with its number.
"""

import re
from collections import Counter
from random import Random
from typing import NamedTuple

import pytest
import yaml

from dev.pangolin_api.store import PORTS
from dev.pangolin_api.visitors import Gate, Visitor
from tests.histories import dashboard, doors, organisations, reach
from tests.histories.asks import rule
from tests.histories.objects import PREFIX

# Beside those of the histories, the paths at which two kinds of prefix differ.
PROBES = (*reach.PROBES, "/hookx", "/adminx", "/admin/", "/x")
COLUMNS = ("ssl", "stickySession", "headers", "postAuthPath", "skipToIdpId", "proxyProtocol")
NAMES = ("setHostHeader", "tlsServerName")
CHECK = ("hcMode", "hcPort", "hcInterval", "hcStatus", "hcTimeout", "hcMethod", "hcHeaders")
# Only a rule for everyone concerns this visitor.
ANYONE = Visitor("192.0.2.99", "JP", "AS64511")


class Sight(NamedTuple):
    """What visitors get from one host.

    Attributes:
        ids: Those of its resources.
        visits: Those that get past its protection.
        prompts: How it asks for a login.
        reach: Each path with what it leads to, as `_backends` says it.
        of_strangers: The paths and Services that a stranger gets to.
        forwarding: Its settings that change a request.
        checks: Its health checks.
    """

    ids: frozenset
    visits: frozenset
    prompts: frozenset
    reach: frozenset
    of_strangers: frozenset
    forwarding: frozenset
    checks: frozenset


def sights(server):
    """Return the sight of every public host and port."""
    routes, found = server.routes, {}
    for row in server.store.resources.values():
        host = f"{row['mode']}:{row['proxyPort']}" if row["mode"] in PORTS else row["fullDomain"]
        own = [it for it in routes if it.host == host]
        targets = [it for it in server.store.targets_of(row["resourceId"]) if it["enabled"]]
        reached = {(path, *it) for path in PROBES for it in _backends(own, targets, host, path)}
        strangers = {doors.VISITS[it] for it in doors.STRANGERS}
        is_open = {
            path: any(it.gate.reach(path, who) == "open" for it in own[:1] for who in strangers)
            for path in PROBES
        }
        checks = [tuple(str(it[key]) for key in CHECK) for it in targets if it["hcEnabled"]]
        names = [(key, row[key] or host) for key in NAMES]
        found[host] = Sight(
            frozenset(it.key for it in dashboard.lives(server.store, host)),
            doors.served(own),
            frozenset(it.gate.asks for it in own),
            frozenset(reached),
            frozenset((path, service) for path, service, *_ in reached if is_open[path]),
            frozenset([*((key, row.get(key) or None) for key in COLUMNS), *names]),
            frozenset(checks),
        )
    return found


def _backends(routes, targets, host, path):
    """Yield the Service, scheme, site and new path at each target that gets a request."""
    matching = [it for it in routes if it.serves(host, path)]
    first = max(matching, key=lambda it: (it.priority, len(it.rule)), default=None)
    for it in targets if first else ():
        is_in_pool = any(url.endswith(f"//{it['ip']}:{it['port']}") for url in first.backends)
        written = re.findall("`([^`]*)`", first.rule)[1:]
        if is_in_pool and _path_of(it) == written:
            service = f"{_service(it['ip'])}:{it['port']}"
            yield service, it["method"], it["siteId"], _rewritten(it, path)


def _rewritten(target, path):
    """Return the path that a backend gets. This follows the middlewares in Pangolin's source."""
    kind, match, new = target["rewritePathType"], target["pathMatchType"], target["rewritePath"]
    if not kind:
        return path
    (written,) = _path_of(target)
    if match == "prefix" and kind == "stripPrefix":
        return f"{(new or '').rstrip('/')}/{path.removeprefix(written).removeprefix('/')}"
    if match == "exact" or kind == "exact":
        pattern = f"^{re.escape(written)}$"
    else:
        pattern = written if match == "regex" else f"^{re.escape(written)}(.*)"
    if match == kind == "prefix":
        new += "$1"
    return re.sub(pattern, re.sub(r"\$\{?(\d)\}?", r"\\\1", new or "/"), path)


def _path_of(target):
    if not target["path"]:
        return []
    is_whole = target["pathMatchType"] == "regex" or target["path"].startswith("/")
    return [target["path"] if is_whole else f"/{target['path']}"]


def _service(address):
    """Return a Service as `web.red`, however an address spells it."""
    address = address.removesuffix(".cluster.local").removesuffix(".svc")
    named = organisations.ADDRESSES.items()
    found = [name for name, ip in named if address in (ip, name.partition(".")[0])]
    return found[0] if len(found) == 1 else address


def read_only(lab):
    """Return the report of an import, which must send few requests, and only to read."""
    store, log = lab.server.store, lab.server.log
    log.clear()
    report = lab.proposed()
    sent = Counter((it.method, it.path) for it in log)
    assert {method for method, _ in sent} == {"GET"}
    assert [it for it, count in sent.items() if count > 1] == []
    assert len(log) <= 4 * (len(store.resources) + len(store.private)) + 20
    assert len(report.document["resources"]) == len(store.resources) + len(store.private)
    return report


def check(folder, number):
    """Move the organisation of a number to pic, and return how often each outcome has occurred."""
    lab = organisations.homelab(folder, Random(f"import {number}"))  # noqa: S311 - it chooses
    before, private = sights(lab.server), repr(lab.server.store.private)
    report = read_only(lab)
    outcomes = report.outcomes
    moved = [host for host, it in outcomes.items() if it in ("equal", "differs")]
    assert organisations.HEADER not in str(report.document)
    for manifest in report.document["manifests"]:
        lines = yaml.safe_load(manifest["metadata"]["annotations"].get(f"{PREFIX}rules", "[]"))
        assert Gate("login", tuple(map(rule, lines))).reach("/any", ANYONE) != "open"
    if not moved:
        assert report.document["manifests"] == []
        return Counter(outcomes.values())

    result = lab.move()

    assert (result.code, result.held) == (0, {}), result.out + result.err
    after = sights(lab.server)
    assert after.keys() - before.keys() == {*report.document["furtherHosts"]}
    assert repr(lab.server.store.private) == private
    for host, old in before.items():
        new = after[host]
        if outcomes[host] == "differs":
            assert new.ids == old.ids, host
            assert new.visits <= old.visits, host
            assert _paths(new.of_strangers) <= _paths(old.of_strangers), host
            assert _services(new.of_strangers) <= _services(old.of_strangers), host
        else:
            # On several sites, pic adds a check to each target that has none.
            assert new.checks >= old.checks, host
            assert new._replace(checks=old.checks)._asdict() == old._asdict(), host
    again = read_only(lab)
    assert {again.outcomes[it] for it in moved} == {"managed"}
    return Counter(outcomes.values())


def _paths(reached):
    return {path for path, _ in reached}


def _services(reached):
    return {service for _, service in reached}


def search(folder, numbers):
    counts = Counter()
    for number in numbers:
        (folder / str(number)).mkdir()
        try:
            counts += check(folder / str(number), number)
        except AssertionError as error:
            error.add_note(f"This is the organisation {number}.")
            raise
    return counts


def test_a_few_organisations_move_as_the_import_says(tmp_path):
    assert search(tmp_path, range(3))["equal"] >= 3


@pytest.mark.slow
@pytest.mark.parametrize("first", range(0, 200, 50))
def test_many_organisations_move_as_the_import_says(tmp_path, first):
    counts = search(tmp_path, range(first, first + 50))

    assert counts["equal"] > counts.total() / 4
    assert min(counts[it] for it in ("differs", "stays", "managed")) >= 5
