"""Follows a rename in the dashboard on the real engine, which must never delete the resource."""

import pytest

from dev.pangolin_api import Fault
from tests.engine.stage import open_stage
from tests.support.pangolin_server import serve

pytestmark = pytest.mark.weekly

WITHOUT_REFRESH = ("up", "--yes", "--skip-preview", "--refresh=false", "--continue-on-error")


def rename(stage, pangolin, word):
    """Give the only Ingress and its resource a name."""
    backend = {"service": {"name": "app", "port": {"number": 80}}}
    paths = [{"path": "/", "pathType": "Prefix", "backend": backend}]
    rules = [{"host": f"{word}.example.com", "http": {"paths": paths}}]
    spec = {"ingressClassName": "pangolin", "rules": rules}
    stage.cluster.apply("Ingress", stage.name, "web", spec, {})
    for row in pangolin.store.resources.values():
        row.update(subdomain=word, fullDomain=f"{word}.example.com")


def test_the_old_name_leaves_the_state_and_the_resource_stays(plane, tools):
    with serve() as pangolin, open_stage(plane, tools, PANGOLIN_API_KEY=pangolin.key) as stage:
        place = {"pangolinUrl": pangolin.url, "pangolinOrg": "home", "defaultTunnel": "home"}
        stage.settings(targets=["pangolin-api"], **place)
        resources = pangolin.store.resources
        rename(stage, pangolin, "a")
        assert stage.pic("up").code == 0
        [number] = resources

        rename(stage, pangolin, "b")
        pangolin.inject(Fault("answer", method="POST", status=403))
        assert stage.pulumi(*WITHOUT_REFRESH).code != 0
        assert [*resources] == [number]

        run = stage.pulumi(*WITHOUT_REFRESH)
        assert (run.code, resources[number]["name"]) == (0, "b.example.com"), run
        assert "::a.example.com" not in stage.state_file.read_text()

        rename(stage, pangolin, "c")
        run = stage.pic("up")
        assert (run.code, resources[number]["name"]) == (0, "c.example.com"), run
        assert "::b.example.com" not in stage.state_file.read_text()
