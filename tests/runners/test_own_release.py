"""Builds a candidate with the job of pic's release workflow, and uses the files as a newcomer."""

import json
import os
import re
import shutil

import pytest
import yaml

from dev.harness.workspace import ROOT
from dev.pihole import PiHole
from dev.releasing import draft
from dev.setup import programs
from tests.runners.act import Act
from tests.runners.machine import open_machine
from tests.runners.project import Project
from tests.support.api import ingress
from tests.support.installed import required

# With the files of the source archive, these are all that the job reads.
OTHER_FOLDERS = (".github", "deploy", "dev/releasing")
OTHER_FILES = ("LICENSE", "dev/__init__.py", "dev/constraints.txt", "requirements-dev.txt")
WHEEL = "pangolin_ingress_controller-1.2.3rc1-py3-none-any.whl"
CHART = "pic-1.2.3-rc.1.tgz"
HOST, ADDRESS, OTHER_ADDRESS = "shop.example.com", "192.168.1.10", "192.168.1.20"
# Each Python of an environment runs this, and notes from where it has imported pic.
IMPORT_RECORDER = """import os, sys
def note_import(event, arguments):
    if event == "exec" and getattr(arguments[0], "co_filename", "").endswith("/pic/__init__.py"):
        with open(os.environ["IMPORTS"], "a") as file:
            print(arguments[0].co_filename, *sys.orig_argv, sep="|", file=file)
sys.addaudithook(note_import)
"""


@pytest.fixture(scope="module")
def candidate(tools, source, tmp_path_factory):
    """Push a tag of this checkout, and return the files that the job has uploaded, by name."""
    with open_machine(tools, tmp_path_factory.mktemp("runner")) as runner:
        project = Project(runner)
        ignore = shutil.ignore_patterns(".git", "__pycache__")
        shutil.copytree(source.folder, project.folder, ignore=ignore, dirs_exist_ok=True)
        for name in OTHER_FOLDERS:
            shutil.copytree(ROOT / name, project.folder / name, ignore=ignore, dirs_exist_ok=True)
        for name in OTHER_FILES:
            shutil.copy(ROOT / name, project.folder / name)
        project.commit()
        runner.variables["PATH"] += f"{os.pathsep}{required(programs.helm).parent}"
        act = Act(project, source)
        act.job = "build"
        workflow = project.folder / ".github/workflows/release.yml"

        result = act.run("push", {"ref": "refs/tags/v1.2.3-rc.1"}, workflow, "made-up-token", {})

    assert result.code == 0
    return {path.name: path for path in act.artifacts}


def test_the_tag_of_a_candidate_builds_a_wheel_and_a_chart_that_name_it(machine, source, candidate):
    assert set(candidate) == {
        WHEEL,
        "pangolin_ingress_controller-1.2.3rc1.tar.gz",
        CHART,
        "constraints.txt",
        "pic.cdx.json",
    }
    names = {"GITHUB_SERVER_URL": "", "GITHUB_REPOSITORY": "", "CHARTS": ""}
    assert f"./{WHEEL} " in draft.render_text({**names, "GITHUB_REF": "refs/tags/v1.2.3-rc.1"})
    pic = source.install(candidate[WHEEL])
    assert machine.run([pic, "--version"], machine.folder).log.startswith("pic 1.2.3-rc.1+")
    project = Project(machine)
    project.init(pic, "--ci=github", "--only=review")
    (vendored,) = project.folder.glob("vendor/*/*.whl")
    assert source.install(vendored).exists()
    show = [required(programs.helm), "show", "values", candidate[CHART]]
    values = yaml.safe_load(machine.run(show, machine.folder).log)
    assert values["image"]["repository"] == "ghcr.io/acme/apps"


def install_alone(machine, wheel):
    """Install a wheel and its locked dependencies where no package of the tests is in reach."""
    venv = machine.new_folder()
    pip = [venv / "bin/pip", "install", "--quiet", "--compile", wheel]
    with machine.without_packages():
        for command in (["python3", "-I", "-m", "venv", venv], pip):
            assert machine.run(command, venv).code == 0
    (packages,) = venv.glob("lib/python*/site-packages")
    (packages / "import_recorder.py").write_text(IMPORT_RECORDER)
    (packages / "import_recorder.pth").write_text("import import_recorder\n")
    return venv / "bin/pic", packages


def expose(plane, address, **annotations):
    body = ingress("shop", HOST, namespace="default", **annotations)
    del body["metadata"]["uid"], body["metadata"]["creationTimestamp"]
    body["metadata"]["annotations"] |= {
        "pihole.io/register": "true",
        "pihole.io/target-ip": address,
    }
    plane.kubectl("apply", "--filename=-", input=json.dumps(body))


@pytest.mark.weekly
def test_the_wheel_of_a_candidate_creates_updates_and_deletes_a_host_and_a_record(
    machine, tools, plane, pangolin, candidate
):
    pic, packages = install_alone(machine, candidate[WHEEL])
    folder, imports = machine.new_folder(), machine.folder / "imports"
    pulumi = tools.bin / "pulumi"
    plane.kubectl("create", "service", "clusterip", "web", "--tcp=80")
    with PiHole() as pihole:
        machine.variables |= {
            "PATH": f"{tools.bin}{os.pathsep}{machine.variables['PATH']}",
            "IMPORTS": str(imports),
            "KUBECONFIG": str(plane.kubeconfig),
            "PANGOLIN_API_KEY": pangolin.key,
            "PIHOLE_PASSWORD": pihole.password,
            "PULUMI_CONFIG_PASSPHRASE": "",
            "PULUMI_RUN_PROGRAM": "true",
        }

        def deploy(*command):
            assert machine.run(command, folder).code == 0
            return pangolin.reach(HOST), [line.split()[:2] for line in pihole.lines]

        init = [
            *(pic, "init", "--install-pulumi", "--config=targets=pangolin-api,pihole"),
            *(f"--pangolin-url={pangolin.url}", "--pangolin-org=home"),
            *(f"--config=piholeUrl={pihole.url}", f"--config=piholeTargetIp={ADDRESS}"),
        ]
        for command in (init, [pulumi, "stack", "select", "--create", "prod"]):
            assert machine.run(command, folder).code == 0

        expose(plane, ADDRESS)
        assert deploy(pulumi, "up", "--yes") == ("open", [[ADDRESS, HOST]])

        expose(plane, OTHER_ADDRESS, sso="true")
        assert deploy(pulumi, "up", "--yes", "--skip-preview") == ("login", [[OTHER_ADDRESS, HOST]])

        expose(plane, ADDRESS, sso="true", block_access="true")
        assert deploy(pic, "up", "--yes") == ("blocked", [[ADDRESS, HOST]])

        plane.kubectl("delete", "ingress", "shop")
        assert deploy(pulumi, "up", "--yes", "--skip-preview") == ("nothing", [])

    noted = imports.read_text()
    assert set(re.findall(r"(?m)^(.*?/pic/__init__.py)\|", noted)) == {
        f"{packages}/pic/__init__.py"
    }
    for process in ("pulumi-language-python-exec", "pic.pangolin_api.plugin", "pic.pihole.plugin"):
        assert process in noted
