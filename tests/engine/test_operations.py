"""Tests what ordinary operations with Pulumi do to a stack. Each test is one chain of them."""

import json
from pathlib import Path

import pytest

from dev.controlplane import ControlPlane
from dev.controlplane.faults import PLUGIN, Answer, Request, status
from dev.controlplane.proxy import proxied
from dev.pangolin_api import Pangolin
from dev.toolchain import Toolchain
from pic.model.register import GoneBy
from pic.model.resource_types import PUBLIC_TYPE
from pic.planning.explain.past import REASONS
from pic.planning.sources.annotations import PREFIX
from tests.engine.published import public_stage
from tests.engine.stage import Stage

pytestmark = pytest.mark.weekly

OTHER = {"PULUMI_CONFIG_PASSPHRASE": "that of another person"}


def remedies(stage: Stage, **env: str) -> str:
    """Return the checks of the doctor that fail, as text."""
    checks = json.loads(stage.pic("doctor", "--output", "json", **env).out)["checks"]
    return json.dumps([it for it in checks if it["verdict"] == "fail"])


def test_a_block_that_the_engine_skipped_is_not_deployed(
    plane: ControlPlane, tools: Toolchain
) -> None:
    with Pangolin() as pangolin, public_stage(plane, tools, pangolin) as public:
        stage = public.stage
        stage.ingress("web", "www")
        assert stage.pic("up").code == 0
        stage.ingress("web", "www", annotations={f"{PREFIX}block-access": "true"})
        urn = f"urn:pulumi:{stage.name}::pic::{PUBLIC_TYPE}::{stage.host('www')}"

        refused = stage.pic("up", PULUMI_OPTION_EXCLUDE=urn)
        assert (refused.code, "PULUMI_OPTION_EXCLUDE" in refused.err) == (2, True)
        assert stage.pulumi("up", "--yes", "--skip-preview", "--exclude", urn).code == 0

        assert public.reach("www") == "open"
        assert stage.pic("diff", "--expect-no-changes").code == 7
        assert (stage.pic("up").code, public.reach("www")) == (0, "blocked")
        assert stage.pic("up").is_idle


def test_a_failed_adoption_is_tried_again(stage: Stage) -> None:
    def conflict(request: Request) -> Answer | None:
        is_host = request.agent == PLUGIN and "/pangolinresources/" in request.path
        return Answer(409, status(409, "Conflict", "refused")) if is_host else None

    stage.ingress("web", "www")
    assert stage.pic("up").code == 0
    stage.lose_state()
    with proxied(stage.plane, conflict) as proxy:
        assert stage.pic("up", KUBECONFIG=str(proxy.kubeconfig)).code == 6

    assert (stage.pic("up").code, stage.remembered) == (0, [stage.host("www")])


def test_a_stack_outlives_a_proxy_a_kill_damage_a_lost_passphrase_and_a_rename(
    stage: Stage, tmp_path: Path
) -> None:
    stage.ingress("web", "www")
    stage.ingress("old", "old")
    # The simulator is only a server of this test that is no proxy.
    with Pangolin() as server:
        run = stage.pic("up", http_proxy=server.url, no_proxy="example.com")
        assert run.code == 0, run
    uid = stage.object("www")["metadata"]["uid"]

    damage_and_restore(stage, tmp_path)
    interrupt_and_forget_the_passphrase(stage)
    rename_and_add_a_login(stage)

    after = stage.object("www")
    assert (after["metadata"]["uid"], after["spec"]["httpConfig"]["sso"]) == (uid, True)


def damage_and_restore(stage: Stage, tmp_path: Path) -> None:
    """Go back to a backup, as docs/state.md has it."""
    stage.state_file.write_bytes(stage.state_file.read_bytes()[:2000])
    run = stage.pic("up")
    assert (run.code, f".pulumi/stacks/pic/{stage.name}.json" in run.err) == (5, True)
    stage.state_file.unlink()
    # The backend of a second person does not have the stack either.
    assert "encryptionsalt" in remedies(stage, **OTHER)
    assert "encryptionsalt" in stage.pic("up", **OTHER).err
    stage.workspace.pulumi("stack", "init", stage.name, "--no-select")
    backups = stage.workspace.state / ".pulumi" / "backups" / "pic" / stage.name
    backup = json.loads(max(backups.glob("*.json")).read_text())
    export = {"version": backup["version"], "deployment": backup["checkpoint"]["latest"]}
    (tmp_path / "backup.json").write_text(json.dumps(export))
    stage.workspace.pulumi("stack", "import", "--file", str(tmp_path / "backup.json"))
    assert stage.remembered == [stage.host("old"), stage.host("www")]


def interrupt_and_forget_the_passphrase(stage: Stage) -> None:
    # What a plain pulumi up leaves if it is killed while it creates.
    stored = json.loads(stage.state_file.read_text())
    latest = stored["checkpoint"]["latest"]
    (begun,) = (it for it in latest["resources"] if it["urn"].endswith(stage.host("www")))
    latest["resources"].remove(begun)
    latest["pending_operations"] = [{"resource": {**begun, "id": ""}, "type": "creating"}]
    stage.state_file.write_text(json.dumps(stored))

    stage.delete_ingress("old")
    assert "encryptionsalt" in stage.pic("up", **OTHER).err
    file = stage.workspace.path / "stacks" / f"Pulumi.{stage.name}.yaml"
    lines = file.read_text().splitlines(keepends=True)
    file.write_text("".join(it for it in lines if not it.startswith("encryptionsalt")))
    run = stage.pic("up", **OTHER)
    assert run.code == 0, run
    assert "pending_operations" not in stage.state_file.read_text()
    last = stage.query("history", stage.host("old"))["history"][0]
    assert (last["what"], last["remark"]) == ("removed", REASONS[GoneBy.KUBERNETES])
    assert last["deployment"]


def rename_and_add_a_login(stage: Stage) -> None:
    stage.ingress("web", "www", annotations={f"{PREFIX}sso": "true"})
    live = f"{stage.name}-live"
    stage.workspace.pulumi("stack", "rename", live, **OTHER)
    remedy = f"pulumi config set --stack {live} pic:adoptFrom {stage.name}"
    assert remedy in stage.workspace.pic("doctor", "--stack", live, check=False, **OTHER)
    assert remedy in stage.workspace.pic("up", "--stack", live, check=False, **OTHER)
    stage.workspace.pulumi(*remedy.split()[1:], **OTHER)
    stage.workspace.pic("up", "--stack", live, **OTHER)
