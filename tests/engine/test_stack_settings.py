"""Reads the same stack files with pic and with the Pulumi CLI."""

import json
import subprocess
from pathlib import Path

from dev.toolchain import Toolchain
from pic.settings.parse import parse
from pic.settings.stack_file import StackFile
from tests.engine.stage import Stage
from tests.support.facts import mentions

TYPED = """shared: &shared
  pic:defaultTunnel: on
config:
  <<: *shared
  pic:adopt: yes
  pic:events: Off
  pic:ownerReferences: False
  pic:unpublish: off
  pic:context: 1:30
  pic:maxRemovals: 010
  pic:maxMoves: 1e2
  pic:maxWeakened:
  pic:keepHistory: 0o10
  pic:quietMs: 1_000
  pic:maxRemovalRatio: 5e-1
  pic:namespaces: &names [no, y, 08, 0x10, "08"]
  pic:ephemeral: *names
  pic:hostPolicy:
    no: [a.org]
    secure: [b.org]
    <<: [{no: [c.org], shop: [d.org]}, {shop: [e.org]}]
"""
NAMES = ["no", "y", "123", "007", "1e3", "0x10", "true", "null", "2026-1-1", "12345678901234567890"]
AS_FLAGS = {
    "targets": "pangolin-api",
    "namespaces": ",".join(NAMES),
    "ingressClasses": '["", "pangolin-*"]',
    "hostPolicy": json.dumps({"none": [], **{name: ["*.example.com"] for name in NAMES}}),
    "addressPolicy": '{"secure": ["192.168.1.20:22"]}',
    "portPolicy": '{"0": ["tcp:5000-5010"]}',
    "tunnelClassMapping": "secure=home",
    "clusterSites": '"R&D, [Küche]",#3',
    "gateways": "*/public",
    "controllers": '[{"class": "on", "service": "edge/proxy:80", "trusted": ["a@file"]}]',
}


def test_pic_and_pulumi_take_the_same_values(tmp_path: Path, tools: Toolchain) -> None:
    environment = {
        **tools.environment(),
        "HOME": str(tmp_path),
        "PULUMI_HOME": str(tmp_path / "home"),
        "PULUMI_BACKEND_URL": f"file://{tmp_path}",
        "PULUMI_CONFIG_PASSPHRASE": "test",
        "PULUMI_SKIP_UPDATE_CHECK": "true",
    }

    def pulumi(*words: str) -> bytes:
        return subprocess.check_output([tools.pulumi, *words], cwd=tmp_path, env=environment)

    def assert_the_same() -> None:
        config = json.loads(pulumi("config", "--json"))
        theirs = {key.removeprefix("pic:"): it["value"] for key, it in config.items()}
        assert parse(file.read_settings(), {}) == parse(theirs, {})

    (tmp_path / "Pulumi.yaml").write_text("name: pic\nruntime: python\nstackConfigDir: stacks\n")
    file = StackFile(tmp_path, "prod")
    file.path.parent.mkdir()
    pulumi("stack", "init", "prod")
    file.path.write_text(TYPED)

    assert_the_same()
    file.write_settings({"stackId": "0123456789012389"})
    assert_the_same()

    for flags in (AS_FLAGS, {"hostPolicy": "{}", "namespaces": ""}):
        file.path.write_text("# A comment\n")
        file.write_settings(flags)
        assert parse(file.read_settings(), {}) == parse(flags, {})
        assert_the_same()


def test_pulumi_up_refuses_a_setting_outside_of_config(stage: Stage) -> None:
    stage.ingress("web", "web")
    path = StackFile(stage.workspace.path, stage.name).path
    text = path.read_text()
    path.write_text(f"{text}pic:maxRemovals: 0\n")

    answer = stage.up()

    assert mentions(answer.printed, f"{path.name}:{len(text.splitlines()) + 1}", "pic:maxRemovals")
    assert stage.objects() == []
