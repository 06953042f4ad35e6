"""Tests that the status of an Ingress says whether it is exposed, if the settings ask for it."""

import pytest

from dev.controlplane import ControlPlane
from dev.pangolin_api import Pangolin
from dev.toolchain import Toolchain
from tests.engine.destroying import destroy
from tests.engine.published import public_stage
from tests.engine.stage import Stage

pytestmark = pytest.mark.weekly


def addresses(stage: Stage) -> dict[str, object]:
    return {
        live["metadata"]["name"]: live["status"]["loadBalancer"].get("ingress")
        for live in stage.cluster.all("Ingress", stage.name)
    }


def test_an_exposed_ingress_has_an_address_until_it_is_no_longer_exposed(stage: Stage) -> None:
    address = [{"hostname": "pangolin.example.com"}]
    for name, class_name in (("web", "pangolin"), ("shop", "pangolin"), ("other", "nginx")):
        stage.ingress(name, name, class_name=class_name)
    first = stage.pic("up", "--config", "ingressStatus=pangolin.example.com")

    assert (first.code, first.err) == (0, "")
    assert addresses(stage) == {"web": address, "shop": address, "other": None}

    stage.settings(ingressStatus="pangolin.example.com")
    stage.ingress("web", "web", annotations={"pangolin.ingress.k8s.io/enabled": "false"})
    stage.up()

    assert addresses(stage) == {"web": None, "shop": address, "other": None}
    again = stage.pic("up")
    assert (again.code, again.err) == (0, "")

    assert destroy(stage).code == 0
    assert addresses(stage) == {"web": None, "shop": None, "other": None}


def test_a_live_host_keeps_its_address_while_its_update_fails(
    plane: ControlPlane, tools: Toolchain
) -> None:
    with Pangolin() as pangolin, public_stage(plane, tools, pangolin) as public:
        stage = public.stage
        stage.settings(ingressStatus="192.0.2.1")
        stage.ingress("web", "www")
        assert stage.pic("up").code == 0
        stage.settings(ingressStatus="192.0.2.2")
        assert stage.pic("up").code == 0
        stage.ingress("web", "www", annotations={"pangolin.ingress.k8s.io/sso": "true"})
        pangolin.forbid("updateResource")

        assert stage.pic("up").code == 6

        assert (public.reach("www"), addresses(stage)) == ("open", {"web": [{"ip": "192.0.2.2"}]})
