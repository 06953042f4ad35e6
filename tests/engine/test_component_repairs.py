"""The component repairs what others have deleted, and ends even where the engine would hang."""

import pytest

from dev.harness.faults import Fault
from tests.engine.component_project import open_project
from tests.engine.stage import SECONDS
from tests.support.facts import mentions
from tests.support.pangolin_api import Caller

# The usual patience is a minute.
IMPATIENT = """
    import pic.component.repairing

    pic.component.repairing._REPAIR_SECONDS = 5
"""


@pytest.fixture
def project(plane, tools):
    with open_project(plane, tools, ("pangolin-api", "pihole")) as project:
        project.write('expose(ingresses=[ingress("web", "www", login=True)])')
        assert project.up().code == 0
        yield project


@pytest.mark.weekly
def test_a_lost_record_is_updated_and_a_failed_delete_of_a_lost_host_ends_the_run(project):
    program = 'expose(ingresses=[ingress("web", "www", login=True)])'
    for _ in range(2):
        project.pihole.lines = [it for it in project.pihole.lines if " www." not in it]
        assert project.up("--continue-on-error").steps == (("update", f"{project.child('www')}/A"),)
        assert project.records == ["www"]

    [number] = project.pangolin.store.resources
    Caller(project.pangolin)("DELETE", f"/resource/{number}")
    # The first request confirms that the resource is gone.
    project.pangolin.inject(Fault("answer", path=f"/resource/{number}$", skip=1, status=403))
    project.write(IMPATIENT, program)
    stalled = project.up("--continue-on-error")
    assert stalled.code != 0
    lines = (it for it in stalled.printed.splitlines() if "--continue-on-error" in it)
    assert mentions("\n".join(lines), project.child("www"))

    project.write(program)
    assert (project.up("--continue-on-error").code, project.published) == (0, {"www": "login"})


@pytest.mark.weekly
def test_a_block_that_a_cli_of_another_name_has_skipped_is_still_due(project, tmp_path):
    (cli := tmp_path / "p").symlink_to(project.workspace.tools.pulumi)
    block = {"pangolin.ingress.k8s.io/block-access": "true"}
    project.write(f'expose(ingresses=[ingress("web", "www", login=True, annotations={block})])')
    words = "up", "--yes", "--skip-preview", "--exclude", f"**{project.stage.host('www')}"

    with project.workspace.start(str(cli), *words, "--non-interactive") as process:
        printed, _ = process.communicate(timeout=SECONDS)

    assert (process.returncode, project.published) == (0, {"www": "login"}), printed
    assert project.stage.pic("diff", "--expect-no-changes").code == 7
