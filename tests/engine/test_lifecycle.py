"""Tests what `pulumi up` does when Ingresses are created, changed and deleted."""

import base64
import shutil
from dataclasses import replace
from pathlib import Path

import pytest
import yaml

from pic.model.names import make_object_name
from tests.engine.answers import succeeded
from tests.engine.managed_fields import MANAGED_FIELDS
from tests.engine.stage import Object, Stage
from tests.support.facts import mention_each

REPLACEMENT = ("delete-replaced", "replace", "create-replacement")


def test_an_ingress_becomes_an_object_and_the_state_fits_any_kubeconfig(
    stage: Stage, tmp_path: Path
) -> None:
    uid = stage.ingress("web", "www")["metadata"]["uid"]
    first, second = (shutil.copy(stage.plane.kubeconfig, tmp_path / it) for it in ("one", "two"))

    answer = stage.up(KUBECONFIG=str(first))

    assert answer == succeeded(("create", "cluster"), ("create", stage.host("www")))
    check_object_and_its_manager(stage, uid)
    before = (stage.objects(), stage.remembered)
    assert stage.up(KUBECONFIG=str(second)) == succeeded()
    assert stage.pulumi("refresh", "--yes", "--skip-preview", "--run-program") == succeeded()
    assert (stage.objects(), stage.remembered) == before
    check_state_has_no_path_or_credential(stage, first, second)


def check_state_has_no_path_or_credential(stage: Stage, *kubeconfigs: Path) -> None:
    config = yaml.safe_load(kubeconfigs[0].read_text())
    authority = config["clusters"][0]["cluster"]["certificate-authority-data"]
    secrets = (
        *(*map(str, kubeconfigs), config["users"][0]["user"]["token"], stage.plane.server),
        *(authority, base64.b64decode(authority).decode().splitlines()[1]),
    )
    files = [path for path in stage.workspace.state.rglob("*") if path.is_file()]
    assert {secret for secret in secrets for path in files if secret in path.read_text()} == set()


def check_object_and_its_manager(stage: Stage, uid: str) -> None:
    name, host = stage.name, stage.host("www")
    live = stage.object("www")
    managed = live["metadata"].pop("managedFields")
    for ephemeral in ("creationTimestamp", "resourceVersion", "uid"):
        del live["metadata"][ephemeral]
    assert live == {
        "apiVersion": "tunnel.pangolin.io/v1alpha1",
        "kind": "PangolinResource",
        "metadata": {
            "name": make_object_name(name, "web", host),
            "namespace": name,
            "generation": 1,
            "labels": {
                "pic.ingress.k8s.io/name": "web",
                "pic.ingress.k8s.io/namespace": name,
                "pic.ingress.k8s.io/stack": f"pic.{name}",
                "pic.ingress.k8s.io/stack-id": stage.stack_id,
                "pic.ingress.k8s.io/uid": uid,
            },
            "annotations": {
                "pulumi.com/deletionPropagationPolicy": "background",
                "pulumi.com/patchFieldManager": "pic",
                "pulumi.com/patchForce": "true",
            },
            "ownerReferences": [
                {
                    "apiVersion": "networking.k8s.io/v1",
                    "kind": "Ingress",
                    "name": "web",
                    "uid": uid,
                    "controller": True,
                    "blockOwnerDeletion": True,
                }
            ],
        },
        "spec": {
            "enabled": True,
            "name": host,
            "protocol": "http",
            "tunnelRef": {"name": "default", "namespace": name},
            "httpConfig": {
                "domainName": f"{name}.example",
                "domainId": "d1",
                "subdomain": "www",
                "sso": False,
                "blockAccess": False,
            },
            "targets": [
                {
                    "ip": f"app.{name}.svc.cluster.local",
                    "port": 80,
                    "method": "http",
                    "priority": 100,
                }
            ],
        },
    }
    metadata_fields = {
        **MANAGED_FIELDS["f:metadata"],
        "f:ownerReferences": {f'k:{{"uid":"{uid}"}}': {}},
    }
    assert [(entry["manager"], entry["operation"], entry["fieldsV1"]) for entry in managed] == [
        ("pic", "Apply", {**MANAGED_FIELDS, "f:metadata": metadata_fields})
    ]


def test_a_run_follows_each_change_of_an_ingress_and_undoes_each_change_of_an_object(
    stage: Stage,
) -> None:
    for word in ("same", "path", "recreated", "gone", "shared", "deleted", "stripped"):
        stage.ingress(word, word)
    stage.ingress("two", "kept", "dropped")
    stage.ingress("edited", "edited", annotations={"pangolin.ingress.k8s.io/sso": "true"})
    assert stage.up().code == 0
    before = {it["spec"]["httpConfig"]["subdomain"]: it for it in stage.objects()}
    names = {word: live["metadata"]["name"] for word, live in before.items()}

    stage.ingress("path", "path", paths=["/", "/api"])
    stage.ingress("two", "kept")
    stage.delete_ingress("gone")
    stage.delete_ingress("recreated")
    recreated = stage.ingress("recreated", "recreated")["metadata"]["uid"]
    stage.ingress("sharing", "shared", paths=["/more"])
    stage.cluster.delete("PangolinResource", stage.name, names["deleted"])
    without_login = {"spec": {"httpConfig": {"sso": False}}}
    stage.cluster.patch("PangolinResource", stage.name, names["edited"], without_login)
    labels = before["stripped"]["metadata"]["labels"]
    without_labels = {"metadata": {"labels": dict.fromkeys(labels)}}
    stage.cluster.patch("PangolinResource", stage.name, names["stripped"], without_labels)

    answer = stage.up()

    assert replace(answer, remarks=(), warnings=()) == succeeded(
        *((step, stage.host("deleted")) for step in REPLACEMENT),
        ("delete", stage.host("dropped")),
        ("update", stage.host("edited")),
        ("delete", stage.host("gone")),
        ("update", stage.host("path")),
        *((step, stage.host("recreated")) for step in REPLACEMENT),
        ("update", stage.host("shared")),
        ("update", stage.host("stripped")),
    )
    assert mention_each(answer.warnings, ["TargetCannot", stage.host("edited")])
    assert mention_each(answer.remarks, ["LabelsRepaired", names["stripped"]])
    wanted = sorted(stage.host(word) for word in before.keys() - {"gone", "dropped"})
    assert stage.remembered == sorted(stage.identities()) == wanted
    path = stage.object("path")
    assert [target.get("path") for target in path["spec"]["targets"]] == ["^/api(/|$)", None]
    assert path["metadata"]["generation"] == 2
    assert owners(stage.object("recreated")) == [recreated]
    assert stage.object("edited")["spec"] == before["edited"]["spec"]
    assert stage.object("stripped")["metadata"]["labels"] == labels
    for word in ("same", "path", "edited", "stripped", "shared"):
        assert stage.object(word)["metadata"]["uid"] == before[word]["metadata"]["uid"], word


@pytest.mark.weekly
def test_a_host_keeps_its_object_in_another_ingress_and_never_has_two_in_another_namespace(
    stage: Stage,
) -> None:
    stage.settings(maxMoves=1)
    elsewhere = stage.add_namespace()
    stage.ingress("first", "renamed")
    second = stage.ingress("second", "renamed")["metadata"]["uid"]
    stage.ingress("moved", "moved")
    stage.up()
    uid = stage.object("renamed")["metadata"]["uid"]
    stage.delete_ingress("first", collected=False)
    stage.ingress("moved", "moved", namespace=elsewhere)
    stage.ingress("moved", "moved", class_name="nginx")

    answer = stage.up()

    moved, renamed = stage.host("moved"), stage.host("renamed")
    assert answer == succeeded(
        # A hook has deleted the old object before the create: see test_stuck_moves.py.
        *(("create-replacement", moved), ("replace", moved), ("delete-replaced", moved)),
        ("update", renamed),
    )
    assert (set(stage.identities()), set(stage.identities(elsewhere))) == ({renamed}, {moved})
    live = stage.object("renamed")
    assert (live["metadata"]["uid"], owners(live)) == (uid, [second])


def owners(live: Object) -> list[str]:
    return [owner["uid"] for owner in live["metadata"]["ownerReferences"]]


@pytest.mark.weekly
def test_a_second_run_does_nothing_with_the_older_crd(other_stage: Stage) -> None:
    stage = other_stage
    stage.ingress("web", "www", "shop", paths=["/", "/api"])
    assert stage.up().code == 0
    before = stage.objects()

    answer = stage.up()

    assert ["target" in live["spec"] for live in before] == [True, True]
    assert (answer.code, answer.steps, answer.complaints) == (0, (), ())
    assert stage.objects() == before
