"""Takes the schedule of 0.11.0 through the upgrade, on a runner whose own Python is older."""

import shutil
import subprocess
from contextlib import contextmanager

import pytest

from dev.harness.workspace import ROOT
from dev.setup import programs
from tests.runners.project import Project
from tests.runners.test_schedule import RUNNERS, SHOP, WIKI, expose
from tests.support.installed import end_without, required

RELEASE = "025221f2"
WORKFLOWS = {
    "github": ".github/workflows/pic-schedule-prod.yml",
    "gitlab": "pic-schedule-prod.gitlab-ci.yml",
}


@pytest.fixture(scope="module")
def released_pic(source, tmp_path_factory):
    archive = tmp_path_factory.mktemp("release") / "pic.tar"
    if subprocess.call(["git", "archive", "--prefix=pic/", "-o", archive, RELEASE], cwd=ROOT):
        end_without(f"commit {RELEASE}", "git fetch --unshallow")
    return source.install(archive)


@contextmanager
def with_old_python(machine):
    """Let a job find an older python3, which pip is the first to need."""
    path = machine.variables["PATH"]
    machine.variables["PATH"] = f"{required(programs.old_python).parent}:{path}"
    try:
        yield
    finally:
        machine.variables["PATH"] = path


@pytest.mark.weekly
@pytest.mark.parametrize("forge", RUNNERS)
def test_an_earlier_schedule_works_or_stops_before_any_write(  # noqa: PLR0913, PLR0917 - five are fixtures
    forge, machine, source, released_pic, plane, pangolin
):
    plane.kubectl("create", "service", "clusterip", "web", "--tcp=80")
    expose(plane, WIKI, sso="true")
    project, kubeconfig = Project(machine), machine.folder / "home/pic.kubeconfig"
    schedule = (f"--ci={forge}", "--only=schedule")
    variables = {"KUBECONFIG": str(plane.kubeconfig), "PANGOLIN_API_KEY": pangolin.key}
    project.init(
        released_pic,
        *(*schedule, f"--job-kubeconfig={kubeconfig}", "--yes"),
        *(f"--pangolin-url={pangolin.url}", "--pangolin-org=home"),
        **variables,
    )
    runner = RUNNERS[forge](project, source)
    runner.store_kubeconfig("write", kubeconfig.read_text())
    runner.secrets["PANGOLIN_API_KEY"] = pangolin.key
    # Pulumi's image, which that release names on GitLab, has the CLI.
    machine.variables["PATH"] += f":{machine.tools.bin}"
    assert (runner.schedule("up").code, pangolin.reach(WIKI)) == (0, "login")

    (project.folder / "requirements.txt").unlink()
    shutil.rmtree(project.folder / ".venv")
    upgraded = machine.run([source.from_wheel, "init"], project.folder, variables)
    project.commit()
    assert f"{WORKFLOWS[forge]} uses Python 3.12" in upgraded.log
    writes = pangolin.writes
    assert (runner.schedule("up").code, pangolin.writes) == (0, writes)

    expose(plane, SHOP)
    with with_old_python(machine):
        stopped = runner.schedule("up")
    assert (stopped.code, pangolin.writes) == (1, writes)
    assert "requires a different Python" in stopped.log

    (project.folder / WORKFLOWS[forge]).unlink()
    project.init(source.from_wheel, *schedule, **variables)
    if forge == "github":
        with with_old_python(machine):
            assert runner.schedule("up").code == 0
    else:
        # There the image brings the Python, and these jobs run without containers.
        assert runner.schedule("up").code == 0
    assert (pangolin.reach(WIKI), pangolin.reach(SHOP)) == ("login", "open")
