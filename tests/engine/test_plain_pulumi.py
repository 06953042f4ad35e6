"""Tests what a user of Pulumi expects: its own commands, outputs, and names of stacks."""

import json
import secrets

import pytest

from pic.backend import checkpoint
from pic.engine.declare.stack_resources import describe_stopped_preview
from pic.planning.sources.annotations import PREFIX
from pic.report.plans.engine_plan import PLANNED
from tests.engine.policies import denied
from tests.engine.pulumi_service import busy_service
from tests.support.facts import mentions

pytestmark = pytest.mark.weekly

LOGIN = {f"{PREFIX}sso": "true"}
READER = """\
import pulumi
pulumi.export("read", pulumi.StackReference("organization/pic/{}").require_output("hosts"))
"""


def outputs(stage):
    return checkpoint.parse_outputs(stage.state_file.read_bytes())


def accesses(stage):
    return {host.split(".")[0]: it["access"] for host, it in outputs(stage)["hosts"].items()}


def pic(stage, *words, **env):
    project = stage.workspace
    return project.run(str(project.python), "-m", "pic", *words, check=False, env=env)


def test_plain_commands_show_what_matters_and_store_only_what_is_deployed(stage):
    pulumi = stage.workspace.pulumi
    stage.ingress("web", "www")
    assert stage.up().code == 0
    deployed = outputs(stage)
    stage.ingress("web", "www", annotations=LOGIN)

    shown = pulumi("preview", "--diff")
    assert shown.index("sso: false => true") < shown.index("register-")
    assert "--outputs:--" not in shown
    assert mentions(shown, PLANNED, "public → login")

    stage.ingress("shop", "shop")
    assert PLANNED not in pulumi("refresh", "--run-program", "--yes", "--skip-preview")
    assert outputs(stage) == deployed

    with denied(stage, "www", "UPDATE"):
        stopped = pulumi("up", "--yes", check=False)
        assert "no www hosts here" in stopped
        assert describe_stopped_preview() in stopped
        pulumi(*describe_stopped_preview().rpartition("pulumi ")[2].split(), "--yes", check=False)
    assert accesses(stage) == {"www": "public", "shop": "public"}

    assert PLANNED not in pulumi("destroy", "--run-program", "--yes", "--skip-preview")
    assert stage.objects() == []


def test_plain_commands_leave_the_state_alone_on_another_cluster(stage, other_plane):
    stage.ingress("web", "www")
    assert stage.pic("up").code == 0

    for words in (("up",), ("refresh", "--run-program"), ("destroy", "--run-program")):
        printed = stage.workspace.pulumi(
            *words, "--yes", check=False, KUBECONFIG=str(other_plane.kubeconfig)
        )
        assert mentions(printed, stage.cluster.id, "pic:clusterId")
        assert stage.remembered == [stage.host("www")]


def test_from_the_first_preview_to_a_stack_that_reads_the_hosts(stage):
    project, host, name = stage.workspace, stage.host("www"), f"organization/pic/{stage.name}"
    stage.ingress("web", "www", annotations=LOGIN)
    stage.state_file.unlink()

    assert pic(stage, "drift", "--stack", name).returncode == 0
    previewed = pic(stage, "preview", "--stack", name)
    assert (previewed.returncode, stage.state_file.exists()) == (0, False)
    assert mentions(previewed.stdout, host, "pic up")

    assert pic(stage, "up", "--stack", name).returncode == 0
    assert stage.pic("up").is_idle

    reader = project.path / "reader"
    reader.mkdir()
    (reader / ".venv").symlink_to(project.path / ".venv")
    (reader / "__main__.py").write_text(READER.format(stage.name))
    runtime = "{name: python, options: {virtualenv: .venv}}"
    (reader / "Pulumi.yaml").write_text(f"name: reader\nruntime: {runtime}\n")
    project.pulumi("-C", "reader", "stack", "init", stage.name, "--no-select")
    project.pulumi("-C", "reader", "up", "--yes", "--skip-preview")
    assert json.loads(project.pulumi("-C", "reader", "stack", "output", "read", "--json")) == {
        host: {
            "url": f"https://{host}",
            "access": "login",
            "namespace": stage.name,
            "sources": [f"Ingress/{stage.name}/web"],
        }
    }


def test_another_update_in_the_service_is_a_lock_that_pic_does_not_steal(stage, tmp_path):
    stage.ingress("web", "www")
    with busy_service(stage.name) as (url, requests):
        run = pic(
            *(stage, "up", "--steal-locks", "--stack", f"acme/{stage.name}"),
            PULUMI_BACKEND_URL=url,
            PULUMI_ACCESS_TOKEN=secrets.token_hex(),
            PULUMI_CREDENTIALS_PATH=str(tmp_path),
        )

    assert run.returncode == 4, (run.stdout, requests)
    assert f"pulumi cancel --stack acme/{stage.name}" in run.stdout
    assert "--steal-locks" in run.stdout
    assert requests[-1] == f"POST /api/stacks/acme/pic/{stage.name}/update/1"
    assert stage.objects() == []
