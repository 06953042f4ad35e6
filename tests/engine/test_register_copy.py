"""No refresh, and no failed run, loses the copy of the register in the state."""

import json

import pytest

from dev.controlplane.faults import Answer, forward
from dev.pangolin_api import Pangolin
from tests.engine.published import SITE, PublicStage
from tests.engine.stage import open_stage

LOGIN = {"pangolin.ingress.k8s.io/sso": "true"}
REFRESH = {"PULUMI_OPTION_REFRESH": "true", "PULUMI_RUN_PROGRAM": "true"}


@pytest.fixture
def public(plane, tools, proxy):
    """Provide a stack in which only the register knows that the removed host wiki had a login."""
    with (
        Pangolin() as pangolin,
        open_stage(plane, tools, proxy.kubeconfig, PANGOLIN_API_KEY=pangolin.key) as stage,
    ):
        pangolin.store.domain("home", f"{stage.name}.example")
        stage.settings(
            targets=["pangolin-api"],
            pangolinUrl=pangolin.url,
            pangolinOrg="home",
            defaultTunnel=SITE,
        )
        stage.ingress("wiki", "wiki", annotations=LOGIN)
        stage.ingress("shop", "shop")
        assert stage.pic("up").code == 0
        stage.delete_ingress("wiki")
        assert stage.pic("up").code == 0
        yield PublicStage(stage, pangolin)


def count_config_maps(stage):
    resources = json.loads(stage.state_file.read_text())["checkpoint"]["latest"]["resources"]
    return sum("ConfigMap" in resource["type"] for resource in resources)


def assert_that_the_entry_returns(public):
    stage = public.stage
    assert count_config_maps(stage) == 0, "the refresh has dropped the ConfigMaps from the state"
    stage.ingress("wiki", "wiki")

    assert (stage.pic("up").code, public.reach("wiki")) == (8, "login")


@pytest.mark.weekly
@pytest.mark.parametrize("way", ["pic up", "pulumi up"])
def test_a_failed_write_after_the_deletion_of_the_register(public, proxy, way):
    public.lose_register()

    def refuse_writes(request):
        is_write = request.method != "GET" and "dryRun" not in request.query
        return Answer(403, {}) if is_write and "/configmaps" in request.path else None

    proxy.rule = refuse_writes
    run = public.stage.pic("up") if way == "pic up" else public.stage.up(**REFRESH)
    proxy.rule = forward

    assert run.code != 0
    assert_that_the_entry_returns(public)


@pytest.mark.weekly
def test_a_refreshing_pulumi_up_without_a_preview_in_another_cluster(public, other_plane):
    elsewhere = {"KUBECONFIG": str(other_plane.kubeconfig), "PULUMI_OPTION_REFRESH": "true"}

    assert public.stage.pulumi("up", "--yes", "--skip-preview", **elsewhere).code != 0
    public.lose_register()
    assert_that_the_entry_returns(public)
