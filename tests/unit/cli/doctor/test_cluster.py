"""Tests what the doctor finds in a cluster, with a fake API server."""

from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from pic.cli.doctor import cluster, contents
from pic.cli.doctor.project import CheckedStack
from pic.cluster.listing import CRD, IDENTITY, PANGOLIN, Timeouts
from pic.cluster.review_access import REVIEWS_PATH
from pic.report.findings import Finding, make_pass
from pic.settings.parse import ResourceSchema, Settings, TargetName, parse
from pic.targets.operator import doctor as operator
from tests.support.api import CLUSTER, Answer, Api, serving
from tests.support.doctor_contexts import FakeCheckout
from tests.support.doctor_findings import fails, passes, skips
from tests.support.proxy_objects import CONTROLLERS
from tests.support.wording import says

KINDS = ("pangolinresources", "pangolintunnels", "pangolinorganizations")
CHECKS = ("cluster id", "CRDs", "operator", "permissions", "ingresses", "tunnels", "domains")
BOUND = Settings(cluster_id=CLUSTER)


@pytest.fixture
def api() -> Iterator[Api]:
    with serving() as server:
        server.set_answers("/version", Answer({"gitVersion": "v1.36.3"}))
        server.set_answers(PANGOLIN, Answer({"resources": [{"name": name} for name in KINDS]}))
        server.set_answers(REVIEWS_PATH, Answer({"status": {"allowed": True}}))
        yield server


@pytest.fixture
def checkout(tmp_path: Path) -> FakeCheckout:
    return FakeCheckout(tmp_path)


def everything(checkout: FakeCheckout, api: Api, settings: Settings = BOUND) -> list[Finding]:
    context = checkout.context({"KUBECONFIG": api.kubeconfig(checkout.root / "config")})
    # The server answers at once, so a retry need not wait.
    return list(cluster.examine(context, CheckedStack("prod", settings), Timeouts(backoff=0.0)))


def findings(checkout: FakeCheckout, api: Api, settings: Settings = BOUND) -> list[Finding]:
    found = everything(checkout, api, settings)
    # Files of their own test the operator and what the cluster has.
    return [it for it in found if it.name not in (operator.NAME, *contents.CHECKS)]


def test_a_kind_of_a_proxy_needs_a_permission_only_if_the_cluster_has_it(checkout, api):
    api.set_answers(REVIEWS_PATH, Answer({"status": {"allowed": False}}))
    api.set_answers("/apis/traefik.io/v1alpha1", Answer({"resources": [{"name": "middlewares"}]}))

    found = findings(checkout, api, parse({"controllers": CONTROLLERS}, {})[0])

    (finding,) = (it for it in found if "traefik" in it.message or "envoy" in it.message)
    assert finding.is_warning
    assert says(finding.message, "middlewares.traefik.io")


def test_a_healthy_cluster_passes_every_check(checkout: FakeCheckout, api: Api) -> None:
    server, identity, crds, permissions = findings(checkout, api)

    assert passes(server, "cluster", "v1.36.3")
    assert identity == make_pass("cluster id", CLUSTER)
    assert passes(crds, "CRDs")
    assert passes(permissions, "permissions", 15)


def test_without_settings_every_check_is_skipped(checkout: FakeCheckout) -> None:
    assert skips(cluster.examine(checkout.context(), CheckedStack("prod")), ["cluster", *CHECKS])


def test_an_unreachable_cluster_fails_one_check_and_skips_the_others(
    checkout: FakeCheckout,
) -> None:
    nowhere = checkout.context({"KUBECONFIG": str(checkout.root / "none")})

    first, *others = cluster.examine(nowhere, CheckedStack("prod", BOUND))

    assert fails(first, "cluster", checkout.root / "none")
    assert skips(others, CHECKS)


def test_rejected_credentials_are_a_failure(checkout: FakeCheckout, api: Api) -> None:
    api.refuse("/version", 401, "who are you")

    assert fails(findings(checkout, api)[0], "cluster")


def test_a_hidden_version_does_not_stop_the_other_checks(checkout: FakeCheckout, api: Api) -> None:
    healthy = findings(checkout, api)
    api.refuse("/version", 403, "no")

    first, *others = findings(checkout, api)

    assert passes(first, "cluster", 403)
    assert others == healthy[1:]


def test_a_stack_without_a_cluster_id_is_a_failure(checkout: FakeCheckout, api: Api) -> None:
    healthy = findings(checkout, api)

    first, unbound, *others = findings(checkout, api, Settings())

    assert fails(unbound, "cluster id", "pic:clusterId", CLUSTER, "pic init", code=2)
    assert [first, *others] == [healthy[0], *healthy[2:]]


def test_on_the_cluster_of_another_stack_no_other_check_gives_a_remedy(
    checkout: FakeCheckout, api: Api
) -> None:
    api.set_answers(PANGOLIN, Answer({"resources": []}))

    _, identity, *others = everything(checkout, api, Settings(cluster_id="elsewhere"))

    facts = (CLUSTER, "elsewhere", f"http://127.0.0.1:{api.port}", "pic:context", "KUBECONFIG")
    assert fails(identity, "cluster id", *facts, code=2)
    assert skips(others, CHECKS[1:])


def test_what_needs_a_missing_crd_or_permission_is_skipped(
    checkout: FakeCheckout, api: Api
) -> None:
    def skipped_for(check: str) -> list[Finding]:
        found = everything(checkout, api)
        return [it for it in found if it.result == "skipped" and check in it.message]

    api.set_answers(REVIEWS_PATH, Answer({"status": {"allowed": False}}))
    assert skips(skipped_for("permissions"), ["ingresses", "tunnels", "domains"])

    api.set_answers(PANGOLIN, Answer({"resources": []}))
    assert skips(skipped_for("CRDs"), ["operator", "ingresses", "tunnels", "domains"])


def test_a_failed_check_does_not_stop_the_others(checkout: FakeCheckout, api: Api) -> None:
    api.refuse(IDENTITY, 404, "gone")
    api.refuse(PANGOLIN, 500, "ill")
    api.refuse(REVIEWS_PATH, 403, "no")

    assert [(finding.name, finding.result.value) for finding in findings(checkout, api)] == [
        ("cluster", "pass"),
        ("cluster id", "fail"),
        ("CRDs", "fail"),
        ("permissions", "fail"),
    ]


def test_each_missing_crd_is_named(checkout: FakeCheckout, api: Api) -> None:
    api.set_answers(PANGOLIN, Answer({"resources": [{"name": "pangolintunnels"}]}))

    first, second = findings(checkout, api)[2:4]

    assert fails(first, "CRDs", "pangolinresources.tunnel.pangolin.io")
    assert fails(second, "CRDs", "pangolinorganizations.tunnel.pangolin.io")


def test_the_older_generation_is_described_with_what_it_lacks(
    checkout: FakeCheckout, api: Api
) -> None:
    fields: dict[str, Any] = {
        "target": {},
        "httpConfig": {"properties": {}},
        "tunnelRef": {"properties": {}},
    }
    spec = {"properties": {"spec": {"properties": fields}}}
    version = {"name": "v1alpha1", "served": True, "schema": {"openAPIV3Schema": spec}}
    api.set_answers(CRD, Answer({"spec": {"versions": [version]}}))

    assert passes(findings(checkout, api)[2], "CRDs")


def test_the_finding_says_if_the_settings_select_the_generation(
    checkout: FakeCheckout, api: Api
) -> None:
    settings = Settings(cluster_id=CLUSTER, resource_schema=ResourceSchema.TARGETS)

    assert passes(findings(checkout, api, settings)[2], "CRDs", "pic:resourceSchema")


def test_a_stack_without_pangolin_needs_no_crds(checkout: FakeCheckout, api: Api) -> None:
    settings = Settings(cluster_id=CLUSTER, targets=(TargetName.PIHOLE,))

    crds, permissions = findings(checkout, api, settings)[2:]

    assert skips([crds], ["CRDs"], "pic:targets", "pangolin")
    assert passes(permissions, "permissions", 5)


def test_each_missing_permission_is_named(checkout: FakeCheckout, api: Api) -> None:
    denied, granted = (Answer({"status": {"allowed": allowed}}) for allowed in (False, True))
    api.set_answers(REVIEWS_PATH, denied, granted, denied, granted)

    first, second = findings(checkout, api)[3:]

    assert fails(first, "permissions", "list ingresses.networking.k8s.io")
    assert fails(second, "permissions", "list pangolintunnels.tunnel.pangolin.io")


def test_a_missing_optional_permission_fails_nothing(checkout: FakeCheckout, api: Api) -> None:
    denied, granted = (Answer({"status": {"allowed": allowed}}) for allowed in (False, True))
    api.set_answers(REVIEWS_PATH, *[granted] * 5, denied, granted)

    assert skips(findings(checkout, api)[3:], ["permissions"], "list namespaces")


@pytest.mark.parametrize(
    ("get", "may_list", "verdict"),
    [
        (Answer({}, 404), False, "fail"),
        (Answer({}, 403), True, "fail"),
        (Answer({"metadata": {"deletionTimestamp": "2026"}}), True, "fail"),
        (Answer({}, 403), False, "skipped"),
    ],
    ids=["absent", "not listed", "terminating", "forbidden"],
)
def test_the_namespace_of_the_register_must_exist(
    checkout: FakeCheckout, api: Api, *, get: Answer, may_list: bool, verdict: str
) -> None:
    api.set_answers("/api/v1/namespaces/pic", get)
    if not may_list:
        api.refuse("/api/v1/namespaces", 403, "no")

    last = findings(checkout, api, Settings(cluster_id=CLUSTER, register_namespace="pic"))[-1]

    assert (last.name, last.result) == ("register", verdict)
    assert says(last.message, "pic")
    assert ("pic init --register-namespace" in last.remedy) is last.is_failure
