"""Upgrades a release on the real API server. Helm 3 patches it, and Helm 4 applies it there."""

import pytest

from dev.setup import programs
from tests.support.admin_api import api_of
from tests.support.helm import CHART, helm, needs_helm

pytestmark = needs_helm


@pytest.fixture(params=[programs.helm, programs.helm3], ids=lambda it: it.name)
def upgrade(request, control_plane, namespace):
    place = (f"--namespace={namespace}", f"--kubeconfig={control_plane.kubeconfig}")

    def run(values):
        helm("upgrade", "--install", namespace, CHART, *place, values=values, program=request.param)

    yield run
    helm("uninstall", namespace, "--ignore-not-found", *place, program=request.param)


@pytest.mark.weekly
def test_a_watcher_that_was_rolled_can_be_recreated(upgrade, control_plane, namespace):
    upgrade({"mode": "watch"})

    upgrade({"state": {"volume": {"existingClaim": "mine"}}})

    path = f"/apis/apps/v1/namespaces/{namespace}/deployments/{namespace}-watch"
    assert api_of(control_plane).request("GET", path)["spec"]["strategy"] == {"type": "Recreate"}


@pytest.mark.weekly
def test_a_new_image_replaces_the_job_of_the_setup(upgrade, control_plane, namespace):
    settings = {"piholeUrl": "http://pi.hole"}
    values = {"mode": "cronjob", "settings": settings, "state": {"url": "s3://states"}}
    upgrade(values)

    upgrade({**values, "image": {"tag": "new"}})

    jobs = api_of(control_plane).request("GET", f"/apis/batch/v1/namespaces/{namespace}/jobs")
    pods = [it["spec"]["template"]["spec"] for it in jobs["items"]]
    assert [it["containers"][0]["image"] for it in pods] == ["pic:new"]
