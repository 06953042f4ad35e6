"""Tests what runs do about objects, Ingresses and namespaces that Kubernetes is deleting."""

from collections.abc import Iterator

import pytest

from dev.controlplane import crds
from dev.controlplane.crds import DEFINITIONS
from dev.controlplane.processes import Deadline
from pic.cluster.listing import INSTALL_HINT
from pic.model.names import STACK_LABEL
from pic.report.plans.text import STILL_SERVED
from tests.engine.stage import Object, Stage
from tests.support.facts import mentions
from tests.support.waiting import until

pytestmark = pytest.mark.weekly

FINALIZER = "tunnel.pangolin.io/finalizer"


def set_finalizers(stage: Stage, word: str, *finalizers: str, namespace: str = "") -> None:
    place = namespace or stage.name
    name = stage.object(word, place)["metadata"]["name"]
    body = {"metadata": {"finalizers": list(finalizers)}}
    stage.cluster.patch("PangolinResource", place, name, body)


def is_going(stage: Stage, word: str, namespace: str = "") -> bool:
    return "deletionTimestamp" in stage.object(word, namespace)["metadata"]


def strand(stage: Stage, word: str, ingress: str) -> Object:
    """Delete the Ingress of a host; a finalizer keeps its object. Return the object."""
    set_finalizers(stage, word, FINALIZER)
    stage.cluster.delete("Ingress", stage.name, ingress)
    until(lambda: is_going(stage, word), "the garbage collector deletes the object")
    return stage.object(word)


def release(stage: Stage, word: str) -> None:
    set_finalizers(stage, word)
    until(lambda: stage.host(word) not in stage.identities(), "the object is gone")


def take_over(stage: Stage, namespace: str, word: str) -> Object:
    """Give the object of a host to another stack, and delete its Ingress. Return the object."""
    name = stage.object(word, namespace)["metadata"]["name"]
    taken = {"labels": {STACK_LABEL: "pic.another"}, "ownerReferences": None}
    live = stage.cluster.patch("PangolinResource", namespace, name, {"metadata": taken})
    stage.cluster.delete("Ingress", namespace, word)
    return live


def test_what_a_finalizer_keeps_or_a_tenant_has_taken_fails_no_run(stage: Stage) -> None:
    tenant = stage.add_namespace()
    stage.ingress("web", "www")
    stage.ingress("gone", "old")
    stage.ingress("own", "own", namespace=tenant)
    assert stage.pic("up").code == 0
    stuck, taken = strand(stage, "old", "gone"), take_over(stage, tenant, "own")

    first, second = stage.pic("up"), stage.pic("up")

    assert (first.code, first.changed, first.has_deployed) == (0, {}, True)
    assert mentions(first.err, "NoLongerOurs", f"{tenant}/{taken['metadata']['name']}")
    assert (second.is_idle, second.err) == (True, "")
    assert mentions(second.out, "HeldByFinalizer", stage.host("old"), FINALIZER)
    assert (stage.object("old"), stage.objects(tenant)) == (stuck, [taken])
    assert stage.remembered == [stage.host(word) for word in ("old", "own", "www")]

    release(stage, "old")
    stage.cluster.delete("PangolinResource", tenant, taken["metadata"]["name"])

    run = stage.pic("up")
    assert (run.code, run.changed, run.err) == (0, {"delete": 2}, "")
    assert mentions(run.out, stage.host("old"), stage.host("own"), STILL_SERVED)
    assert stage.remembered == [stage.host("www")]


def test_a_recreated_ingress_gets_its_object_once_the_old_one_is_gone(stage: Stage) -> None:
    stage.ingress("web", "www")
    assert stage.pic("up").code == 0
    live = strand(stage, "www", "web")
    uid = stage.ingress("web", "www")["metadata"]["uid"]

    stuck = stage.pic("up")

    assert stuck.code == 6
    assert "HeldByFinalizer" in stuck.err
    assert FINALIZER in stuck.err
    assert stage.object("www") == live, "nothing is written to an object that is going"
    assert stage.remembered == [stage.host("www")]

    command = (str(stage.workspace.python), "-m", "pic", "up", "--stack", stage.name)
    with stage.workspace.start(*command, "--log-format", "text", stderr=-1) as process:
        lines = iter(process.stderr or ())
        assert any("waiting for " in line and FINALIZER in line for line in lines)
        release(stage, "www")
        rest = list(lines)

    assert process.returncode == 0, rest
    assert stage.object("www")["metadata"]["ownerReferences"][0]["uid"] == uid


def test_a_namespace_that_is_being_deleted_disturbs_nothing(stage: Stage) -> None:
    namespace = stage.add_namespace()
    stage.ingress("web", "www")
    stage.ingress("preview", "preview", namespace=namespace)
    assert stage.pic("up").code == 0
    stage.ingress("late", "late", namespace=namespace)
    guard = {"metadata": {"finalizers": ["example.org/guard"]}}
    stage.cluster.patch("Ingress", namespace, "late", guard)
    set_finalizers(stage, "preview", FINALIZER, namespace=namespace)
    stage.cluster.delete("Namespace", "", namespace)
    until(lambda: is_going(stage, "preview", namespace), "the namespace is being emptied")

    answer = stage.up()

    assert (answer.code, answer.steps, answer.warnings, answer.complaints) == (0, (), (), ())
    set_finalizers(stage, "preview", namespace=namespace)
    stage.cluster.patch("Ingress", namespace, "late", {"metadata": {"finalizers": []}})
    until(lambda: not stage.cluster.has("Namespace", "", namespace), "the namespace is gone")

    # No namespace takes the Event about the deletion, which is worth no warning.
    run = stage.pic("up")
    assert (run.code, run.changed) == (0, {"delete": 1})
    assert mentions(run.err, "NamespaceNotFound", namespace, "pic:namespaces")
    assert "Event" not in run.err
    assert mentions(run.out, stage.host("preview"), STILL_SERVED)
    assert stage.remembered == [stage.host("www")]


@pytest.fixture
def doomed(other_stage: Stage) -> Iterator[Stage]:
    """Provide a stage whose CRD Kubernetes is deleting, and repair the cluster."""
    stage, path = other_stage, f"{DEFINITIONS}/pangolinresources.tunnel.pangolin.io"
    stage.cluster.apply("PangolinResource", stage.name, "www", {"name": stage.host("www")})
    set_finalizers(stage, "www", FINALIZER)
    stage.cluster.api.request("DELETE", path)
    until(lambda: is_going(stage, "www"), "the objects of the CRD are being deleted")
    try:
        yield stage
    finally:
        set_finalizers(stage, "www")
        until(lambda: not stage.cluster.api.has(path), "the CRD is gone")
        crds.install(stage.cluster.api, "target", Deadline(60))


def test_a_crd_that_is_being_deleted_is_refused(doomed: Stage) -> None:
    run = doomed.pic("up")

    assert (run.code, run.out) == (5, "")
    assert mentions(run.err, "PangolinResource", INSTALL_HINT)
