"""The component leaves a change due that the engine has skipped."""

import pytest

from tests.engine.component_project import open_project
from tests.engine.stage import SECONDS


@pytest.fixture
def project(plane, tools):
    with open_project(plane, tools, ("pangolin-api", "pihole")) as project:
        project.write('expose(ingresses=[ingress("web", "www", login=True)])')
        assert project.up().code == 0
        yield project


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
