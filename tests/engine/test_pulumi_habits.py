"""Types in a clone what a user of Pulumi would, and otherwise only what pic prints."""

import json
import os
import re
import shlex
import sys
import sysconfig
from pathlib import Path

import pytest
import yaml

from dev.controlplane import ControlPlane
from dev.harness.workspace import ROOT, workspace
from dev.pangolin_api import Pangolin
from dev.pangolin_api.server import ORG
from tests.support.api import serving
from tests.support.facts import mentions
from tests.support.pulumi_machine import script

pytestmark = pytest.mark.weekly

HOST = "hello.example.com"


def write_kubeconfig(path, plane, current_server):
    """Write a kubeconfig with the real cluster as `lab`, and another as the current context."""
    content = yaml.safe_load(plane.kubeconfig.read_text())
    lab = content["contexts"][0]["context"]
    content["clusters"].append({"name": "other", "cluster": {"server": current_server}})
    content["contexts"] = [
        {"name": "lab", "context": lab},
        {"name": "other", "context": {**lab, "cluster": "other"}},
    ]
    path.write_text(yaml.safe_dump({**content, "current-context": "other"}))
    return path


def install_requirements(clone):
    """Make a venv without pic. It sees the packages of the tests, so pip needs no registry."""
    (clone.path / ".venv").unlink()
    clone.run(sys.executable, "-m", "venv", "--without-pip", ".venv")
    (packages,) = clone.path.glob(".venv/lib/*/site-packages")
    (packages / "tests.pth").write_text(sysconfig.get_path("purelib"))
    clone.run(*shlex.split(".venv/bin/python -m pip install --no-index -r requirements.txt"))


def make_path_with_groff(folder, path):
    script(folder / "pic", "echo 'pic: unrecognized option' >&2; exit 1")
    others = [entry for entry in path.split(os.pathsep) if not Path(entry, "picctl").exists()]
    return os.pathsep.join([str(folder), *others])


@pytest.mark.parametrize("system", ["native", "macos"])
def test_the_habits_of_pulumi_deploy_to_the_context_of_its_key(system, tools, tmp_path, request):
    simulation = request.getfixturevalue("macos").variables if system == "macos" else {}
    with (
        # The stack sees every namespace, so it cannot share the cluster of the other tests.
        ControlPlane(crds="targets", binaries=tools.controlplane) as plane,
        Pangolin() as pangolin,
        serving() as current,
        workspace(tools, write_kubeconfig(tmp_path / "config", plane, current.server)) as clone,
    ):
        plane.kubectl("apply", f"--filename={ROOT / 'dev/examples/01-one-host'}")
        plane.kubectl("delete", "pangolintunnels", "--all", "--all-namespaces")
        install_requirements(clone)
        variables = {
            "PATH": make_path_with_groff(tmp_path / "groff", clone.environment()["PATH"]),
            "PIC_PROGRAM": "",
            "PANGOLIN_URL": pangolin.url,
            "PANGOLIN_ORG": ORG,
            "PANGOLIN_API_KEY": pangolin.key,
            **simulation,
        }
        exports = []

        def type_line(line, *, check=True):
            lines = "\n".join([*exports, line])
            return clone.run("sh", "-c", lines, check=check, env=variables).stdout

        type_line("pulumi stack init dev")
        type_line("pulumi config set kubernetes:context lab")
        refusal = type_line("pulumi preview", check=False)
        cure = re.search(r"run (.* init --stack dev)", refusal)
        assert cure, refusal
        printed = type_line(cure[1])
        assert mentions(printed, "context lab", "https://127.0.0.1", "-m pic up")
        exports += re.findall(r"(?m)^  export .*", printed)

        assert HOST in type_line("pulumi preview")
        assert "kubernetes:context" not in type_line("pulumi up --yes")
        assert list(json.loads(type_line("pulumi stack output hosts --json"))) == [HOST]

        # The stack is bound now, so the key only causes a warning.
        type_line("pulumi config set kubernetes:context other")
        assert mentions(type_line("pulumi refresh --yes"), "kubernetes:context", "context lab")
        assert len(pangolin.store.resources) == 1

        assert mentions(type_line("pulumi destroy --yes"), "kubernetes:context")
        assert (pangolin.store.resources, current.requests) == ({}, [])
