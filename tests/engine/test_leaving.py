"""Follows the manual's steps to leave pic and keep a host, in each way to run."""

import pytest

from tests.engine.component_project import open_project
from tests.engine.destroying import destroy
from tests.engine.published import PublicStage, public_stage
from tests.engine.watcher import watching
from tests.support.pangolin_server import serve
from tests.support.waiting import until

pytestmark = pytest.mark.weekly

SSO = {"pangolin.ingress.k8s.io/sso": "true"}


@pytest.fixture
def public(plane, tools):
    with serve() as pangolin, public_stage(plane, tools, pangolin) as public:
        public.stage.ingress("wiki", "wiki", annotations=SSO)
        public.stage.ingress("shop", "shop")
        yield public


def rename(public):
    """Give the wiki another niceId, and return its id and niceId by its host."""
    host = public.stage.host("wiki")
    number, _ = public.resources[host]
    public.pangolin.ask("POST", f"/resource/{number}", {"niceId": "wiki"})
    return {host: (number, "wiki")}


@pytest.mark.parametrize("way", ["pic", "pulumi"])
def test_a_host_with_another_nice_id_outlasts_its_ingress(public, way):
    stage = public.stage
    up = stage.up if way == "pulumi" else lambda: stage.pic("up")
    assert up().code == 0
    kept = rename(public)
    public.pangolin.log.clear()

    assert up().code == 0
    stage.delete_ingress("wiki")
    assert up().code == 0

    assert kept.items() < public.resources.items()
    assert (public.pangolin.writes, public.reach("wiki")) == ([], "login")
    assert public.remembered == [stage.host("shop")]


@pytest.mark.parametrize("way", ["pic", "pulumi"])
def test_a_destroy_leaves_a_host_with_another_nice_id(public, way):
    stage = public.stage
    assert stage.pic("up").code == 0
    kept = rename(public)

    if way == "pulumi":
        done = stage.pulumi("destroy", "--yes", "--skip-preview", "--run-program")
    else:
        done = destroy(stage)

    assert (done.code, public.resources, public.reach("wiki")) == (0, kept, "login")


def test_a_watcher_leaves_that_host_and_leaves_all_others_when_it_ends(public):
    stage = public.stage
    with watching(stage) as watcher:
        watcher.wait_for_runs(1)
        kept = rename(public)
        stage.delete_ingress("wiki")
        until(lambda: public.remembered == [stage.host("shop")], "the state has only the shop")
        assert watcher.terminate() == 0

    assert kept.items() < public.resources.items()
    assert (public.reach("wiki"), public.reach("shop")) == ("login", "open")


def test_a_host_with_another_nice_id_outlasts_its_component(plane, tools):
    with open_project(plane, tools, ("pangolin-api",)) as project:
        public = PublicStage(project.stage, project.pangolin)
        public.stage.ingress("wiki", "wiki", annotations=SSO)
        project.write("expose()")
        assert public.stage.up().code == 0
        kept = rename(public)

        project.write("")

        assert (public.stage.up().code, public.resources) == (0, kept)
        assert public.reach("wiki") == "login"
