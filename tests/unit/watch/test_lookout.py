"""Tests what changed objects show without a plan, and what the loop makes of it."""

import pytest

from pic.cluster.listing import Listing
from pic.core.errors import ClusterError
from pic.planning.dns.requests import MANAGED_HOSTS
from pic.planning.sources.annotations import PREFIX
from pic.settings import kinds
from pic.settings.parse import Settings
from pic.watch import lookout
from pic.watch.inputs.store import ObjectStore, pack
from pic.watch.schedule import EvaluationResult, Intervals, Outlook
from tests.unit.watch.test_loop import DIFFERS, IN_SYNC, SERVICES, Stage, do_nothing

UNKNOWN, LIKELY, SURE = Outlook
INGRESSES = Listing(kinds.BY_NAME[kinds.INGRESS])
OFF = {f"{PREFIX}enabled": "false"}


def ingress(name, *hosts, of="pangolin", port=80, annotations=None, address=None):
    backend = {"service": {"name": "web", "port": {"number": port}}}
    http = {"paths": [{"path": "/", "pathType": "Prefix", "backend": backend}]}
    rules = [{"host": f"{host}.example.com", "http": http} for host in hosts]
    body = {
        "metadata": {"namespace": "shop", "name": name, "uid": name, "annotations": annotations},
        "spec": {"ingressClassName": of, "rules": rules},
        "status": {"loadBalancer": {"ingress": [{"ip": address}] if address else []}},
    }
    return pack(kinds.INGRESS, body)


WEB, NEW = ingress("web", "www"), ingress("new", "api")
BEFORE = {kinds.INGRESS: [WEB], kinds.SERVICE: [b"{}"], kinds.INGRESS_CLASS: []}
MANY = [ingress(f"n{at}", f"h{at}") for at in range(lookout.MOST_INGRESSES + 1)]


@pytest.mark.parametrize(
    ("ingresses", "expected"),
    [
        pytest.param([WEB, NEW], SURE, id="a new host"),
        pytest.param([WEB, ingress("new", "api", "www")], LIKELY, id="also a known host"),
        pytest.param([WEB, ingress("new")], LIKELY, id="no host"),
        pytest.param([NEW], LIKELY, id="a new host and a deletion"),
        pytest.param([], LIKELY, id="a deletion"),
        pytest.param([ingress("web", "api")], LIKELY, id="another host"),
        pytest.param([ingress("web", "www", port=81)], LIKELY, id="another backend"),
        pytest.param([ingress("web", "www", annotations=OFF)], LIKELY, id="switched off"),
        pytest.param([WEB], UNKNOWN, id="nothing"),
        pytest.param([ingress("web", "www", address="10.0.0.1")], UNKNOWN, id="status"),
        pytest.param(
            [ingress("web", "www", annotations={MANAGED_HOSTS: "a"})], UNKNOWN, id="pic's own"
        ),
        pytest.param([WEB, ingress("new", "api", of="nginx")], UNKNOWN, id="another class"),
        pytest.param([WEB, ingress("new", "api", annotations=OFF)], UNKNOWN, id="new and off"),
        pytest.param([WEB, b'{"metadata":[]}'], UNKNOWN, id="malformed"),
        pytest.param([WEB, *MANY], UNKNOWN, id="too many to look at"),
    ],
)
def test_what_changed_ingresses_show(ingresses, expected) -> None:
    assert lookout.outlook(BEFORE, {**BEFORE, kinds.INGRESS: ingresses}, Settings()) is expected


@pytest.mark.parametrize(
    ("kind", "objects", "expected"),
    [
        (kinds.SERVICE, [b"{}", b'{"a":1}'], SURE),
        (kinds.SERVICE, [], LIKELY),
        (kinds.INGRESS_CLASS, [b'{"metadata":{"name":"nginx"}}'], LIKELY),
        (kinds.INGRESS_CLASS, [b'{"metadata":[]}'], UNKNOWN),
    ],
)
def test_a_new_host_is_sure_only_beside_new_services(kind, objects, expected) -> None:
    after = {**BEFORE, kinds.INGRESS: [WEB, NEW], kind: objects}

    assert lookout.outlook(BEFORE, after, Settings()) is expected


class Watching(Stage):
    """A loop that also follows Ingresses, and notes at each step whether a process stands by."""

    def __post_init__(self) -> None:
        super().__post_init__()
        self.store = self.loop.store = ObjectStore(
            [SERVICES, INGRESSES], self.loop.clock, do_nothing
        )
        self.loop.__post_init__()
        self.fill()
        self.store.replace(INGRESSES, {"web": WEB})
        self.seen = []

    def put(self, key, packed):
        return lambda: self.store.put(INGRESSES, key, packed)

    def note(self) -> None:
        self.seen.append(self.runs.stands_by)

    @property
    def steps(self):
        names = [event[0] for event in self.events]
        return [name for name in names if name in ("start", "evaluate", "ended")][2:]


def settled(*results, **more):
    """Return a loop whose first evaluation finds nothing to do, and which has no resync."""
    stage = Watching([IN_SYNC, *results], **more)
    stage.loop.intervals = Intervals(resync=1e9)
    real = stage.wakeup.wait
    stage.wakeup.wait = lambda seconds: real(min(seconds, 5.0))
    return stage


def test_the_run_for_a_new_host_starts_before_the_plan_and_only_once() -> None:
    stage = settled(DIFFERS)

    stage.play(stage.put("new", NEW), stage.note, stage.end, stage.note)

    assert stage.seen == [True, False]
    assert stage.steps == ["start", "evaluate", "ended"]
    assert stage.loop.state.suppression.work == DIFFERS.work


def test_a_plan_in_sync_beside_a_run_does_not_count_as_its_end() -> None:
    stage = settled(IN_SYNC)

    stage.play(stage.put("new", NEW), do_nothing, stage.end, do_nothing)

    assert stage.steps == ["start", "evaluate", "ended"]


def test_a_removal_waits_for_the_plan() -> None:
    stage = settled(EvaluationResult(in_sync=False, work="a", removes=True))

    stage.play(stage.put("web", None), stage.note, stage.end, do_nothing)

    assert (stage.seen, stage.steps) == ([True], ["evaluate", "start", "ended"])


@pytest.mark.parametrize("result", [IN_SYNC, ClusterError("no answer")])
def test_the_process_ends_if_no_run_is_due(result) -> None:
    stage = settled(result, IN_SYNC, IN_SYNC)

    stage.play(stage.put("web", ingress("web", "www", port=81)), stage.note, stage.note)

    assert stage.seen == [True, False]
    assert "start" not in stage.steps


def test_the_process_ends_with_the_watcher() -> None:
    stage = settled()
    stage.wakeup.script = [stage.put("new", NEW), lambda: (stage.note(), stage.stop())]

    stage.loop.run()

    assert (stage.seen, stage.runs.stands_by, stage.steps) == ([True], False, [])
