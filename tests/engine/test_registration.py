"""The fast and the public way to register write the same state."""

import json

import pytest

from tests.engine.component_project import open_project

PUBLIC = {"PIC_FAST_REGISTRATION": "false"}
# The SDK's classes add where in the source a resource is declared, and empty lists.
NOISE = ("sourcePosition", "stackTrace", "propertyDependencies", "modified")


def hosts(state_file):
    entries = json.loads(state_file.read_text())["checkpoint"]["latest"]["resources"]
    return {
        it["urn"]: {key: value for key, value in it.items() if key not in NOISE}
        for it in entries
        if it.get("custom") and ".example" in it["urn"]
    }


@pytest.mark.weekly
def test_a_component_that_one_way_has_deployed_shows_no_change_with_the_other(plane, tools):
    with open_project(plane, tools, ("pangolin-api", "pihole")) as project:
        project.write('expose(ingresses=[ingress("web", "www", login=True)])')
        assert project.preview().warnings == ()
        assert (project.up().code, project.published) == (0, {"www": "login"})
        # The second run adds the id of each live object to the state.
        assert project.up().code == 0
        before = hosts(project.state_file)

        again = project.up("--expect-no-changes", **PUBLIC)

        assert (again.code, again.steps, again.warnings) == (0, (), ()), again.printed
        assert (hosts(project.state_file), len(before)) == (before, 2)


@pytest.mark.weekly
def test_a_stack_that_one_way_has_deployed_shows_no_change_with_the_other(stage):
    stage.ingress("web", "www")
    assert stage.up(**PUBLIC).hosts("create") >= {stage.host("www")}

    for way in ({}, PUBLIC):
        again = stage.up(**way)

        assert (again.code, again.steps) == (0, ()), again.printed
