"""Tests faults of the API server: a run succeeds or reports the fault, and deletes nothing."""

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from itertools import cycle

import pytest

from dev.controlplane.faults import (
    PLUGIN,
    Fault,
    Request,
    Reset,
    Rule,
    Slow,
    Truncated,
    broken,
    overloaded,
    wrong_kind,
)
from dev.controlplane.proxy import Proxy, proxied
from pic.cluster import listing
from pic.core.errors import ClusterError
from pic.settings.parse import Settings
from tests.engine.stage import PicRun, Stage
from tests.support.facts import mentions

# What a run reads, by the end of the path: the names in each message about it, and what a message
# about an answer of the wrong kind has.
READS = {
    "/namespaces/kube-system": (["kube-system"], ["uid"]),
    "/customresourcedefinitions/pangolinresources.tunnel.pangolin.io": (
        ["CRD", "PangolinResource"],
        ["v1alpha1"],
    ),
    **{
        f"/{plural}": ([plural, *namespace], ["PartialObjectMetadataList", f"{kind}List"])
        for plural, namespace, kind in (
            ("ingresses", ["{}"], "Ingress"),
            ("services", ["{}"], "Service"),
            ("pangolintunnels", ["{}"], "PangolinTunnel"),
            ("pangolinorganizations", ["{}"], "PangolinOrganization"),
            ("pangolinresources", [], "PangolinResource"),
        )
    },
}
AT_ONCE = listing.Timeouts(retry_after=0, backoff=0.0)
FAULTS: dict[str, Fault] = {
    "500": broken(),
    "429": overloaded(),
    "reset": Reset(),
    "truncated": Truncated(),
    "kind": wrong_kind(),
}
# By a word in the names of the objects that meet them.
WRITE_FAULTS: dict[str, Fault] = {
    "broken": broken(),
    "busy": overloaded(),
    "unanswered": Reset(done=True),
    "cut": Truncated(),
}


def always(fault: Fault, end: str) -> Rule:
    """Return a rule that injects a fault into every request for a path."""
    return lambda request: fault if request.path.endswith(end) else None


@dataclass
class Once:
    """Injects a fault into the first request for each path, by a part of the path."""

    faults: Mapping[str, Fault]
    matches: Callable[[Request], bool]
    affected: set[tuple[str, str]] = field(default_factory=set)

    def __call__(self, request: Request) -> Fault | None:
        key = request.method, request.path
        fault = next((it for part, it in self.faults.items() if part in request.path), None)
        if fault is None or not self.matches(request) or key in self.affected:
            return None
        self.affected.add(key)
        return fault


def is_read(request: Request) -> bool:
    return request.agent != PLUGIN and request.path.endswith(tuple(READS))


def is_write(request: Request) -> bool:
    return request.agent == PLUGIN and request.method in ("PATCH", "DELETE")


def deploy_and_change(stage: Stage, *words: str) -> set[str]:
    """Leave a host to create, one to update and one to delete for each word; return the wanted."""
    stage.ingress("same", "same")
    for word in words:
        stage.ingress(f"changed-{word}", f"changed-{word}")
        stage.ingress(f"old-{word}", f"old-{word}")
    assert stage.pic("up").code == 0
    for word in words:
        stage.ingress(f"changed-{word}", f"changed-{word}", paths=("/new",))
        stage.ingress(f"old-{word}", f"old-{word}", class_name="nginx")
        stage.ingress(f"new-{word}", f"new-{word}")
    return {"same", *(f"{kind}-{word}" for kind in ("changed", "new") for word in words)}


def run_through(stage: Stage, proxy: Proxy, *arguments: str) -> PicRun:
    """Run pic through a proxy."""
    return stage.pic(*arguments, KUBECONFIG=str(proxy.kubeconfig))


def facts(stage: Stage, proxy: Proxy, fault: str, end: str) -> list[object]:
    """Return what a run has to name whose every attempt to read something fails."""
    names, of_wrong_kind = READS[end]
    what = [it.format(stage.name) for it in names]
    return {
        "500": [*what, "etcdserver: request timed out", 500],
        "429": [*what, "too many requests, please try again later", 429],
        "reset": [proxy.url, "ConnectionResetError", "KUBECONFIG", "pic:context"],
        "truncated": [proxy.url, "IncompleteRead", "KUBECONFIG", "pic:context"],
        "kind": [*what, *of_wrong_kind],
    }[fault]


@pytest.mark.parametrize("fault", FAULTS)
def test_no_snapshot_is_taken_if_any_read_fails(stage: Stage, fault: str) -> None:
    settings = Settings(namespaces=(stage.name,), tunnel_namespace=stage.name)

    for end in READS:
        with proxied(stage.plane, always(FAULTS[fault], end)) as proxy:
            transport = listing.connect(settings, {"KUBECONFIG": str(proxy.kubeconfig)}, AT_ONCE)
            with transport.pool, pytest.raises(ClusterError) as raised:
                listing.read_snapshot(transport, settings)
            assert mentions(raised.value, *facts(stage, proxy, fault, end))


@pytest.mark.weekly
def test_a_read_that_keeps_failing_changes_nothing_and_one_that_fails_once_stops_nothing(
    stage: Stage,
) -> None:
    wanted = deploy_and_change(stage, "host")
    before = stage.identities()

    with proxied(stage.plane, always(broken(), "/ingresses")) as proxy:
        run = run_through(stage, proxy, "up")

    assert (run.code, run.out) == (5, "")
    assert mentions(run.err, *facts(stage, proxy, "500", "/ingresses"))
    assert stage.identities() == before

    faults = cycle((overloaded(), Truncated(), Slow(1.0)))
    rule = Once(dict(zip(READS, faults, strict=False)), is_read)
    with proxied(stage.plane, rule) as proxy:
        run = run_through(stage, proxy, "up")

    assert (run.code, run.changed) == (0, {"create": 1, "delete": 1, "update": 1})
    assert (len(rule.affected), hosts(stage)) == (len(READS), wanted)


@pytest.mark.weekly
def test_a_failed_write_affects_no_other_host(stage: Stage) -> None:
    wanted = deploy_and_change(stage, *WRITE_FAULTS)
    before = stage.identities()
    rule = Once({f"-{word}-": fault for word, fault in WRITE_FAULTS.items()}, is_write)

    with proxied(stage.plane, rule) as proxy:
        run = run_through(stage, proxy, "up")

    assert run.code in (0, 6), run.err
    assert len(rule.affected) == 3 * len(WRITE_FAULTS), "a creation, an update and a deletion each"
    assert {word for word in wanted if stage.host(word) in before} <= hosts(stage)
    assert stage.pic("up").code == 0
    assert hosts(stage) == wanted
    assert stage.remembered == sorted(stage.host(word) for word in wanted)
    assert stage.identities()[stage.host("same")] == before[stage.host("same")]
    assert stage.pic("up").is_idle


def hosts(stage: Stage) -> set[str]:
    """Return the first labels of the live hosts."""
    return {host.partition(".")[0] for host in stage.identities()}
