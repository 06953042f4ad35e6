"""Tests that the doctor names the Pangolin operator of a cluster, and its limits."""

from dataclasses import replace
from typing import Any

import pytest

from pic.cluster.listing import CRD, StatusError
from pic.core.errors import ClusterError
from pic.model.operators import FAILURE
from pic.report.findings import Finding
from pic.settings.parse import ResourceSchema, Settings, TargetName, Unpublish
from pic.targets.operator import doctor as operator
from tests.support.canned import Canned
from tests.support.check_lines import verdicts, words
from tests.support.wording import says

PASSED, FAILED = [("operator", "pass", 0)], [("operator", "fail", 5)]
DEPLOYMENT = "pangolin-operator-system/manager"
ADVICE = ("1.22.0", "1.20", "pic:targets", "pangolin-api")
CURRENT = Settings(resource_schema=ResourceSchema.TARGETS)
OLDER = Settings(resource_schema=ResourceSchema.TARGET)


def deployment(
    image: str, *, replicas: int = 1, containers: list[dict[str, str]] | None = None
) -> dict[str, Any]:
    pod = {"containers": [{"image": image}] if containers is None else containers}
    return {
        "metadata": {"namespace": "pangolin-operator-system", "name": "manager"},
        "spec": {"replicas": replicas, "template": {"spec": pod}},
    }


def findings(answer: object, settings: Settings = CURRENT) -> list[Finding]:
    transport = Canned({"/apis/apps/v1/deployments#": answer})
    return list(operator.check_operator(transport, settings))


def found(image: str, **more: Any) -> list[Finding]:
    return findings({"items": [deployment(image, **more)]})


@pytest.mark.parametrize(
    ("image", "name"),
    [
        ("registry.example/stefb69/op:1", "stefb69/pangolin-operator"),
        ("registry.example/bovf/op:1", "bovf/pangolin-operator"),
        ("registry.example/niki-on-github/op:1", "niki-on-github/pangolin-operator"),
        # An image without a known name is judged by the CRD.
        ("registry.example/op:1", "stefb69/pangolin-operator"),
    ],
)
def test_the_doctor_names_the_operator_by_its_deployment_with_its_limits(
    image: str, name: str
) -> None:
    results = found(image)

    assert verdicts(results) == PASSED
    assert says(words(*results), name, DEPLOYMENT, image, 20, *ADVICE)


def test_the_container_of_the_operator_counts_not_one_beside_it() -> None:
    containers = [
        {"name": "proxy", "image": "registry.example/bovf/proxy"},
        {"name": "manager", "image": "registry.example/stefb69/op:1"},
    ]

    assert "stefb69/pangolin-operator" in found("", containers=containers)[0].message
    assert "stefb69/pangolin-operator" in found("", containers=[])[0].message


def test_an_operator_without_replicas_is_a_failure() -> None:
    results = found("op", replicas=0)

    assert verdicts(results) == FAILED
    assert says(words(*results), DEPLOYMENT, 0)


def test_an_operator_without_a_ready_pod_is_a_failure() -> None:
    body = {**deployment("op"), "status": {"replicas": 1, "unavailableReplicas": 1}}

    results = findings({"items": [body]})

    assert verdicts(results) == FAILED
    assert says(words(*results), DEPLOYMENT)
    ready = {**body, "status": {"readyReplicas": 1}}
    assert [it.result.value for it in findings({"items": [ready]})] == ["pass"]


def test_without_a_deployment_the_crd_tells_the_operator() -> None:
    current, older = findings({"items": []}), findings({"items": []}, OLDER)

    assert verdicts(current) == verdicts(older) == PASSED
    assert says(words(*current), "stefb69/pangolin-operator", *ADVICE)
    assert says(words(*older), "bovf/pangolin-operator")


def test_without_the_permission_to_list_deployments_the_crd_tells_the_operator() -> None:
    results = findings(StatusError(403, "forbidden"))

    assert verdicts(results) == PASSED
    assert says(words(*results), "stefb69/pangolin-operator", *ADVICE)


def test_an_error_of_the_api_server_is_reported() -> None:
    with pytest.raises(ClusterError) as raised:
        findings(StatusError(500, "broken"))
    assert says(raised.value, "Deployments", "broken", 500)
    with pytest.raises(ClusterError):
        list(operator.check_operator(Canned({CRD: StatusError(404, "no")}), Settings()))


def test_a_stack_without_pangolin_needs_no_operator() -> None:
    settings = Settings(targets=(TargetName.PIHOLE,))

    results = list(operator.check_operator(Canned({}), settings))

    assert verdicts(results) == [("operator", "skipped", 0)]
    assert says(words(*results), "pic:targets")


@pytest.mark.parametrize("owner", ["stefb69", "niki-on-github", "bovf"])
def test_every_operator_is_a_warning_even_if_the_stack_blocks_removed_hosts(owner: str) -> None:
    settings = replace(CURRENT, owner_references=False, unpublish=Unpublish.BLOCK)

    (finding,) = findings({"items": [deployment(f"registry.example/{owner}/op:1")]}, settings)

    assert (finding.level, finding.exit_code) == ("warn", 0)
    assert finding.message.startswith(FAILURE)
