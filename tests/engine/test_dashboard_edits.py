"""In a deployment only the plan looks for edits in Pangolin, and `pulumi refresh` shows them."""

import json
import re
import sys

import pytest

from dev.controlplane.api import APPLY
from tests.engine.component_project import open_project
from tests.engine.published import public_stage
from tests.engine.test_kinds import PREFIX
from tests.histories import objects
from tests.histories.pangolin import Server
from tests.support.facts import mentions
from tests.support.field_edits import (
    DOOR,
    EDITS,
    PORT_POLICY,
    add_rule,
    list_right_outcomes,
    make_edits,
    set_row,
)

# The cluster has no Gateway API.
WORDS = [word for word, case in EDITS.items() if not case.modifier]
RUN_PROGRAM = {"PULUMI_RUN_PROGRAM": "true"}
DENIAL = {PREFIX + "rules": "deny path /admin/*"}
INLINE_UP = """
import runpy, sys
from pulumi import automation
stack = automation.select_stack(
    sys.argv[1], "infra", lambda: runpy.run_path("__main__.py") and None,
    opts=automation.LocalWorkspaceOptions(work_dir="."),
)
stack.up(refresh=True)
"""


@pytest.fixture
def public(plane, tools):
    with Server() as pangolin, public_stage(plane, tools, pangolin) as public:
        yield public


def apply_hosts(stage):
    secret = objects.secret("red", "first")
    secret["metadata"]["name"] = DOOR
    path = f"/api/v1/namespaces/{stage.name}/secrets/{DOOR}?fieldManager=test"
    stage.cluster.api.request("PATCH", path, json.dumps(secret), APPLY)
    for word in WORDS:
        case = EDITS[word]
        if case.port:
            ports = {PREFIX + "tcp-ports": f"{case.port}:80"}
            stage.cluster.apply("Service", stage.name, word, {"ports": [{"port": 80}]}, ports)
        else:
            annotations = {PREFIX + key: value for key, value in case.annotations.items()}
            stage.ingress(word, word, paths=[case.path], annotations=annotations)


def hide_state_from_program(stage, folder):
    """Let the program look for its state in another backend than the engine's."""
    program = stage.workspace.path / "__main__.py"
    text = program.read_text()
    program.unlink()
    program.write_text(f"import os\nos.environ['PULUMI_BACKEND_URL'] = '{folder.as_uri()}'\n{text}")


def count_readings(pangolin):
    return sum(bool(re.search(r"GET .*resource/\d+$", str(entry))) for entry in pangolin.log)


@pytest.mark.weekly
@pytest.mark.parametrize("state", ["readable", "unreadable"])
def test_the_edit_of_each_field_is_repaired_or_held(public, tmp_path, state):
    stage = public.stage
    stage.settings(readSecrets=True, portPolicy={stage.name: PORT_POLICY})
    apply_hosts(stage)
    assert stage.up().code == 0
    judge_edits = make_edits(public.pangolin.store, WORDS)
    if state == "unreadable":
        hide_state_from_program(stage, tmp_path)

    answer = stage.up(**RUN_PROGRAM)

    assert answer.code == 0, answer.printed
    assert ("leftovers" in "".join(answer.remarks)) == (state == "unreadable")
    assert judge_edits() == list_right_outcomes(WORDS)


@pytest.mark.weekly
def test_a_protection_that_arrives_after_the_plan_survives_and_is_then_held(public):
    stage, pangolin = public.stage, public.pangolin
    edits = {
        "login": set_row(sso=True),
        "block": set_row(blockAccess=True),
        "deny": add_rule("DROP"),
    }
    for word in edits:
        stage.ingress(word, word, annotations=DENIAL)
    assert stage.up().code == 0
    rows = {word: pangolin.store.resources[public.resources[stage.host(word)][0]] for word in edits}
    protected = {"login": "login", "block": "blocked", "deny": "denied"}
    pangolin.log.clear()

    def edit_after_plan(_moment):
        # The plan reads the rules of a host last, from its policies.
        if sum(str(entry).endswith("/policies") for entry in pangolin.log) == len(edits):
            pangolin.watch = None
            for word, edit in edits.items():
                edit(pangolin.store, rows[word])

    pangolin.watch = edit_after_plan
    late = stage.up(**RUN_PROGRAM)

    assert (late.code, late.steps, count_readings(pangolin)) == (0, (), len(edits))
    assert {word: public.reach(word, "/a") for word in edits} == protected

    pangolin.log.clear()
    shown = stage.pulumi("refresh", "--preview-only", "--expect-no-changes", **RUN_PROGRAM)
    assert shown.code != 0, shown.printed
    # The list shows the login, so the program reads that host in order to declare it.
    assert count_readings(pangolin) == len(edits) + 1

    following = stage.up(**RUN_PROGRAM)
    assert following.code == 0, following.printed
    assert mentions("\n".join(following.warnings), *map(stage.host, edits), "PIC_ACKNOWLEDGE")
    assert {word: public.reach(word, "/a") for word in edits} == protected


@pytest.mark.weekly
def test_drift_finds_a_removed_login_that_a_refresh_has_stored(public):
    stage = public.stage
    stage.ingress("www", "www", annotations={PREFIX + "sso": "true"})
    assert stage.up().code == 0
    [row] = public.pangolin.store.resources.values()
    row["sso"] = False

    assert stage.pulumi("refresh", "--yes", "--skip-preview", **RUN_PROGRAM).code == 0

    assert stage.drift(code=7) == [("www", "access in force", "login", "public")]
    assert stage.up(**RUN_PROGRAM).code == 0
    assert stage.drift() == []


@pytest.mark.weekly
@pytest.mark.parametrize("way", ["component", "package", "automation"])
def test_a_users_program_that_refreshes_repairs_an_edit_that_no_list_shows(plane, tools, way):
    with open_project(plane, tools, ("pangolin-api",)) as project:
        if way == "package":
            project.add_package()
        project.stage.ingress("www", "www")
        project.write("remote()" if way == "package" else "expose()")
        assert project.up().code == 0
        [backend] = project.pangolin.store.targets.values()
        backend["priority"] = 999

        if way == "automation":
            command = (sys.executable, "-c", INLINE_UP, project.stage.name)
            with project.workspace.start(*command, stderr=-1) as process:
                printed = "".join(process.communicate(timeout=120))
            assert process.returncode == 0, printed
        else:
            assert project.up("--refresh").code == 0

        assert backend["priority"] == 100
