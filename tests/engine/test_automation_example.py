"""Runs the example of Pulumi's Automation API, as a user would."""

import json

import pytest

from dev.harness.workspace import ROOT
from dev.pangolin_api import Pangolin
from pic.planning.sources.annotations import PREFIX
from pic.report.plans.engine_plan import PLANNED
from tests.engine.published import public_stage
from tests.support.facts import mentions

pytestmark = pytest.mark.weekly

EXAMPLE = ROOT / "examples" / "automation" / "deploy.py"


def run_example(stage, *flags, check=True):
    project = stage.workspace
    return project.run(str(project.python), str(EXAMPLE), stage.name, *flags, check=check)


def read_outputs(stage):
    return json.loads(stage.workspace.pulumi("stack", "output", "--json"))


def test_the_example_previews_deploys_and_approves_one_change(plane, tools):
    with Pangolin() as pangolin, public_stage(plane, tools, pangolin) as public:
        stage = public.stage
        stage.ingress("web", "admin", "wiki", annotations={f"{PREFIX}sso": "true"})
        assert stage.pic("up").code == 0
        assert read_outputs(stage)["held"] == []
        login = public.reach("admin")
        stack_file = stage.workspace.path / "stacks" / f"Pulumi.{stage.name}.yaml"
        settings = stack_file.read_text()
        stage.ingress("web", "admin", "wiki")
        stage.ingress("shop", "shop")

        printed = run_example(stage, "--approve", stage.host("wiki")).stdout

        assert mentions(printed.partition("Updating (")[0], PLANNED, stage.host("shop"))
        assert public.reach("wiki") == public.reach("shop") != login == public.reach("admin")
        [change] = stage.query("diff")["held"]
        entry = {"host": stage.host("admin"), "verdict": "weakened", "digest": change["digest"]}
        assert read_outputs(stage)["held"] == [entry]
        assert mentions(printed.splitlines()[-1], *entry.values())
        assert stack_file.read_text() == settings, "no approval stays behind"

        stage.settings(ingressClasses=["misspelt"])
        refused = run_example(stage, check=False)

        assert refused.returncode == 1
        assert mentions(refused.stdout, "pulumi.automation.errors", "PIC_ACKNOWLEDGE")
        assert read_outputs(stage)["held"] == [entry]
