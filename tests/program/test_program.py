"""Tests what the program registers for a cluster, and what it exports."""

from collections.abc import Iterator
from dataclasses import replace
from importlib.metadata import version
from pathlib import Path
from typing import Any

import pulumi
import pytest

from pic.cluster.listing import IDENTITY
from pic.core.errors import RefusedError
from pic.core.version import installed_version
from pic.engine import program
from pic.engine.outcome.events import UNREGISTERED
from pic.model.ingress import Owner
from pic.model.names import REPAIRS_ANNOTATION, STACK_LABEL
from pic.model.plan import Plan
from pic.model.resources import Resource
from pic.model.spec import Spec
from pic.run import fingerprint
from pic.settings.parse import Settings
from tests.support import engine
from tests.support.api import CLUSTER, REGISTER, STACK_ID, Api, fill_cluster, ingress, live_object
from tests.support.deployed import make_state, wanted
from tests.support.engine import HOOKS, Faults, ProgramRun
from tests.support.programs import BOUND, RunProgram, StateEngine
from tests.support.wording import says

PROVIDER_TYPE = "pulumi:providers:kubernetes"
PROVIDER = f"urn:pulumi:prod::pic::pulumi:pulumi:Stack${PROVIDER_TYPE}::cluster"
TYPE = "kubernetes:tunnel.pangolin.io/v1alpha1:PangolinResource"
A, B = "a.example.com", "b.example.com"
NAME_A = "pic-prod-web-a85a2439"
PLUGIN = version("pulumi-kubernetes")
UPSERTS = tuple(map(int, PLUGIN.split(".")[:2])) >= (4, 29)


def provider(**extra: str) -> dict[str, Any]:
    return {
        "urn": PROVIDER,
        "type": PROVIDER_TYPE,
        "name": "cluster",
        "version": PLUGIN,
        "hooks": {},
        "object": {
            "kubeconfig": "",
            "clusterIdentifier": CLUSTER,
            "enableConfigMapMutable": "true",
            "kubeClientSettings": '{"burst": 2000, "qps": 1000}',
            **({"upsertExistingObjects": "true"} if UPSERTS else {}),
            **extra,
        },
    }


def test_a_host_becomes_one_resource_with_all_that_operator_and_engine_need(
    api: Api, run: RunProgram
) -> None:
    fill_cluster(api, [ingress("web", A, sso="true")])

    registered = run()

    assert registered.error is None
    assert registered.log == []
    assert registered.order == ["cluster", "register-7", A]
    assert registered.resources == [
        provider(),
        {
            "urn": f"urn:pulumi:prod::pic::pulumi:pulumi:Stack${TYPE}::{A}",
            "type": TYPE,
            "name": A,
            "provider": f"{PROVIDER}::cluster",
            "version": PLUGIN,
            "deleteBeforeReplace": True,
            "deleteBeforeReplaceDefined": True,
            "customTimeouts": {"delete": "2m"},
            "hooks": {
                "afterCreate": ["pic:after-create"],
                "afterUpdate": ["pic:after-update"],
                "beforeDelete": ["pic:before-delete"],
                "afterDelete": ["pic:after-delete"],
            },
            "object": {
                "apiVersion": "tunnel.pangolin.io/v1alpha1",
                "kind": "PangolinResource",
                "metadata": {
                    "namespace": "prod",
                    "name": NAME_A,
                    "labels": {
                        "pic.ingress.k8s.io/name": "web",
                        "pic.ingress.k8s.io/namespace": "prod",
                        "pic.ingress.k8s.io/stack": "pic.prod",
                        "pic.ingress.k8s.io/stack-id": STACK_ID,
                        "pic.ingress.k8s.io/uid": "uid-prod-web",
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
                            "uid": "uid-prod-web",
                            "controller": True,
                            "blockOwnerDeletion": True,
                        }
                    ],
                },
                "spec": {
                    "enabled": True,
                    "name": A,
                    "protocol": "http",
                    "tunnelRef": {"name": "default"},
                    "httpConfig": {
                        "domainName": "example.com",
                        "subdomain": "a",
                        "sso": True,
                        "blockAccess": False,
                    },
                    "targets": [
                        {"ip": "web.prod.svc.cluster.local", "port": 80.0, "method": "http"}
                    ],
                },
            },
        },
    ]


def test_the_stack_exports_the_number_of_resources_their_digest_and_the_versions(
    api: Api, run: RunProgram
) -> None:
    fill_cluster(api, [ingress("web", A, B)])

    outputs = run().outputs

    assert outputs == {
        "resources": 2.0,
        "hosts": {
            host: {
                "url": f"https://{host}",
                "access": "public",
                "namespace": "prod",
                "sources": ["Ingress/prod/web"],
            }
            for host in (A, B)
        },
        "digest": outputs["digest"],
        "deployed": {
            "pic": installed_version(),
            "plugin": version("pulumi-kubernetes"),
            "cluster": CLUSTER,
            "namespaces": "all",
            "targets": "pangolin",
            "ingressClasses": "pangolin, pangolin-*",
        },
        "told": [],
        "held": [],
        "register": {"7": 1.0, "c": 1.0},
        "registerCopy": outputs["registerCopy"],
    }
    assert len(outputs["digest"]) == 64


def test_without_hosts_only_the_provider_is_declared(run: RunProgram) -> None:
    registered = run()

    assert (registered.names, registered.outputs["resources"], registered.error) == (
        ["cluster"],
        0.0,
        None,
    )


def owners(registered: ProgramRun, host: str) -> object:
    [resource] = [item for item in registered.resources if item["name"] == host]
    return resource["object"]["metadata"].get("ownerReferences")


def test_only_the_oldest_of_several_owners_is_the_controller(api: Api, run: RunProgram) -> None:
    older, younger = ingress("old", A), ingress("new", A)
    younger["metadata"]["creationTimestamp"] = "2026-02-01T00:00:00Z"
    fill_cluster(api, [younger, older])
    same = {"apiVersion": "networking.k8s.io/v1", "kind": "Ingress", "blockOwnerDeletion": True}

    assert owners(run(), A) == [
        {**same, "name": "old", "uid": "uid-prod-old", "controller": True},
        {**same, "name": "new", "uid": "uid-prod-new", "controller": False},
    ]


def test_owner_references_can_be_turned_off(api: Api, run: RunProgram) -> None:
    fill_cluster(api, [ingress("web", A)])

    assert owners(run({"pic:ownerReferences": "false"}), A) is None


def test_a_live_object_of_the_stack_is_imported(api: Api, run: RunProgram) -> None:
    fill_cluster(api, [ingress("web", A, B)], live_object(A, name="its-live-name"))

    registered = run()

    # Pulumi registers the hosts at the same time, so their order varies.
    assert sorted((item["name"], item.get("importId")) for item in registered.resources) == [
        (A, "prod/its-live-name"),
        (B, None),
        ("cluster", None),
    ]
    [imported] = (resource for resource in registered.resources if resource["name"] == A)
    assert imported["object"]["metadata"]["name"] == "its-live-name"


def leaves(value: object) -> Iterator[object]:
    yield value
    inner = value.values() if isinstance(value, dict) else value if isinstance(value, list) else ()
    for item in inner:
        yield from leaves(item)


def test_no_input_is_empty(api: Api, run: RunProgram) -> None:
    fill_cluster(api, [ingress("web", A), ingress("odd", B, tunnel_name="nowhere")], live_object(B))

    registered = run({"pic:ownerReferences": "false"})

    assert registered.names == ["cluster", A, B]
    for resource in registered.resources[1:]:
        assert not [leaf for leaf in leaves(resource["object"]) if leaf in (None, {}, [], "")]


def test_the_provider_has_the_context_but_not_the_path_of_the_kubeconfig(
    api: Api, tmp_path: Path
) -> None:
    resources = []
    for name in ("one", "two"):
        environment = {"KUBECONFIG": api.kubeconfig(tmp_path / name)}
        config = {**BOUND, "pic:context": "here"}
        resources.append(engine.run(lambda: program.run(environment), config).resources)  # noqa: B023

    assert resources == [[provider(context="here")]] * 2


def test_every_one_of_many_hosts_is_declared(api: Api, run: RunProgram) -> None:
    hosts = [f"h{number:03}.example.com" for number in range(130)]
    fill_cluster(api, [ingress("web", *hosts)])

    registered = run()

    assert sorted(registered.names) == ["cluster", *hosts]
    assert registered.outputs["resources"] == 130.0


@pytest.mark.parametrize(("count", "events"), [(100, True), (101, False)])
def test_a_run_that_changes_many_hosts_posts_no_events(
    api: Api, run: RunProgram, count: int, *, events: bool
) -> None:
    fill_cluster(api, [ingress("web", *(f"h{number:03}.example.com" for number in range(count)))])

    registered = run({"pic:operatorLimit": "0"})

    assert ("afterCreate" in registered.resources[1]["hooks"]) is events
    assert [level for level, _ in registered.log] == ([] if events else ["INFO"])
    assert events or says(registered.log[0][1], count, "prod")


def test_without_events_only_the_check_before_a_deletion_is_bound(
    api: Api, run: RunProgram
) -> None:
    fill_cluster(api, [ingress("web", A)])

    registered = run({"pic:events": "false"})

    assert registered.resources[1]["hooks"] == {"beforeDelete": ["pic:before-delete"]}
    assert registered.hooks == HOOKS


def test_only_an_adopted_object_is_taken_over_before_its_update(api: Api, run: RunProgram) -> None:
    old = live_object(A, name="theirs")
    del old["metadata"]["labels"][STACK_LABEL]
    fill_cluster(api, [ingress("web", A, B)], old, live_object(B))

    registered = run({"pic:adopt": "true", "pic:events": "false"})

    default = {"beforeDelete": ["pic:before-delete"]}
    assert [(item["importId"], item["hooks"]) for item in registered.resources[1:]] == [
        ("prod/theirs", {**default, "beforeUpdate": ["pic:before-update"]}),
        (f"prod/pic-{B}", default),
    ]


def test_the_run_fails_if_the_engine_refuses_a_resource(api: Api, tmp_path: Path) -> None:
    fill_cluster(api, [ingress("web", A, B)])
    environment = {"KUBECONFIG": api.kubeconfig(tmp_path / "config")}

    registered = engine.run(lambda: program.run(environment), BOUND, faults=Faults(refuses=A))

    assert str(registered.error) == "the engine says no"


def test_the_register_comes_first_and_no_host_follows_if_it_fails(api: Api, tmp_path: Path) -> None:
    fill_cluster(api, [ingress("web", A, B)])
    environment = {"KUBECONFIG": api.kubeconfig(tmp_path / "config")}

    registered = engine.run(
        lambda: program.run(environment), BOUND, faults=Faults(fails="register-7")
    )

    assert registered.order == ["cluster", "register-7", "register-c"]
    assert UNREGISTERED in str(registered.error)
    assert [it["object"]["metadata"]["name"] for it in registered.register] == [
        "pic-prod-7",
        "pic-prod-c",
    ]
    assert {it["provider"] for it in registered.register} == {f"{PROVIDER}::cluster"}
    assert [it["hooks"] for it in registered.register] == [{}, {}]


def test_what_changes_waits_for_the_register_and_what_stays_does_not(
    api: Api, run: RunProgram, tmp_path: Path
) -> None:
    fill_cluster(api, [ingress("web", A)])
    planned = run().resources[1]["object"]
    planned["metadata"]["uid"] = "uid"
    fill_cluster(api, [ingress("web", A, B)], planned)
    environment = {"KUBECONFIG": api.kubeconfig(tmp_path / "other")}

    registered = engine.run(
        lambda: program.run(environment), BOUND, faults=Faults(delays=("register-7", A))
    )

    assert registered.error is None
    assert sorted(registered.order) == [A, B, "cluster", "register-7", "register-c"]
    assert registered.order.index(B) > max(
        map(registered.order.index, ("register-7", "register-c"))
    )


def test_a_preview_and_a_real_run_register_the_same_resources(api: Api, run: RunProgram) -> None:
    fill_cluster(api, [ingress("web", A)])

    assert run(preview=True).resources == run().resources


@pytest.mark.parametrize("is_readable", [True, False])
def test_a_deleted_object_is_replaced_even_if_the_state_cannot_be_read(
    api, run, state_engine, monkeypatch, is_readable
):
    fill_cluster(api, [ingress("web", A)])
    state = make_state(wanted(A))
    last = {"inputs": {"metadata": {"namespace": "prod", "name": NAME_A}}}
    state = replace(state, entries={(TYPE, A): last}) if is_readable else None
    monkeypatch.setattr(state_engine, "find_state", lambda: state)

    registered = run()

    (host,) = (it for it in registered.resources if it["name"] == A)
    assert (registered.error, host["replaceOnChanges"]) == (None, ["*"])
    assert host["object"]["metadata"]["annotations"][REPAIRS_ANNOTATION]


# Release, and the digest.


def test_a_preview_shows_no_digest_that_changes(
    api: Api, run: RunProgram, state_engine: StateEngine
) -> None:
    fill_cluster(api, [ingress("web", A)])
    fresh = run(preview=True).outputs
    state_engine.stored = {"resources": 7, "digest": "old", "told": ["x"], "register": {"7": 1}}

    assert run(preview=True).outputs == {
        **fresh,
        "digest": "old",
        "told": ["x"],
        "register": {"7": 1.0},
    }
    assert run().outputs["digest"] == fresh["digest"]
    state_engine.error = "no answer"
    assert run(preview=True).outputs == fresh


def test_a_preview_adds_no_output_held_to_the_stack_of_an_earlier_release(
    api: Api, run: RunProgram, state_engine: StateEngine
) -> None:
    fill_cluster(api, [ingress("web", A)])
    state_engine.stored = {"resources": 1, "digest": "old"}

    assert run(preview=True).outputs.get("held") is None
    assert run().outputs["held"] == []


def test_a_release_declares_only_what_fails_an_update_and_reads_no_source(
    api: Api, run: RunProgram
) -> None:
    fill_cluster(api, [ingress("web", A)])

    registered = run(PIC_RELEASE="1")

    assert (registered.order, registered.outputs) == (["cluster", "release"], {})
    assert registered.register[0]["hooks"] == {"beforeCreate": ["pic:release"]}
    assert registered.hooks == [*HOOKS, "pic:release"]
    # A destroy must not delete a register that it may not list.
    assert [request.path.partition("?")[0] for request in api.requests] == [IDENTITY, REGISTER]


def test_an_update_with_the_variable_of_a_release_fails_even_past_its_hook(run, monkeypatch):
    refusals = []

    class Created(pulumi.CustomResource):
        """Calls the hooks of a creation and goes on, as `pulumi up --continue-on-error` does."""

        def __init__(self, token, name, inputs, options):
            for hook in options.hooks.before_create:
                try:
                    hook.callback(None)
                except RefusedError as error:
                    refusals.append(str(error))
            super().__init__(token, name, inputs, options)

    monkeypatch.setattr(pulumi, "CustomResource", Created)

    registered = run(PIC_RELEASE="1")

    assert refusals == [program.ONLY_DESTROY]
    assert says(registered.error, "PIC_RELEASE", "pulumi destroy")


def test_a_release_on_another_cluster_is_refused(run: RunProgram) -> None:
    other = "22222222-2222-3333-4444-555555555555"

    registered = run({"pic:clusterId": other}, PIC_RELEASE="1")

    assert says(registered.error, CLUSTER, other, "pic:clusterId", "pic:context", "KUBECONFIG")


def make_plan(uid: str = "uid") -> Plan:
    owner = Owner("prod", "web", uid)
    return Plan(
        resources=(
            Resource(A, "prod", "pic-web", owners=(owner,), labels={"a": "b"}, spec=Spec(name=A)),
        )
    )


def test_the_digest_depends_on_what_is_declared() -> None:
    digests = {
        fingerprint.compute_digest(make_plan(), Settings()),
        fingerprint.compute_digest(make_plan("other"), Settings()),
        fingerprint.compute_digest(make_plan(), Settings(owner_references=False)),
        fingerprint.compute_digest(Plan(), Settings()),
    }

    assert len(digests) == 4
    assert fingerprint.compute_digest(make_plan(), Settings()) == fingerprint.compute_digest(
        make_plan(), Settings(events=False)
    )


def test_holding_a_resource_does_not_change_the_digest() -> None:
    [resource] = make_plan().resources
    held = Plan(resources=(replace(resource, kept=True),))

    assert fingerprint.compute_digest(held, Settings()) == fingerprint.compute_digest(
        make_plan(), Settings()
    )
