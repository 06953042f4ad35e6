"""The verbs of pic in a user's own project, on the state that the real engine has written."""

import pytest

from tests.engine.component_project import open_project
from tests.support.facts import mentions

pytestmark = pytest.mark.weekly

PROGRAM = """
ingress("theirs", "hidden")
expose(ingresses=[ingress("web", "www", login={login})])
"""


def test_the_verbs_read_the_component_and_refuse_to_deploy_it(plane, tools):
    with open_project(plane, tools) as project:
        workspace, name, host = project.workspace, project.stage.name, project.stage.host("www")

        def pic(*words, **env):
            done = workspace.run(str(workspace.python), "-m", "pic", *words, check=False, env=env)
            return done.returncode, done.stdout

        code, printed = pic("diff")
        assert code == 2
        assert mentions(printed, name, "pic.Exposure")
        project.write(PROGRAM.format(login=True))
        assert project.up().code == 0
        state = project.state_file.read_bytes()

        # Without the variable, the CLI names the only stack.
        code, printed = pic("diff", "--expect-no-changes", PULUMI_STACK="")
        assert code == 0, printed
        printed = pic("status")[1]
        assert (host in printed, "hidden" in printed) == (True, False), printed
        assert pic("explain", host)[0] == 0
        code, printed = pic("explain", "ingress", f"{name}/theirs")
        assert code == 2
        assert mentions(printed, f"{name}/theirs", "ingresses=")
        assert [pic(verb)[0] for verb in ("up", "destroy", "init")] == [3, 3, 3]
        assert pic("init", "--plugins")[0] == 0
        assert project.state_file.read_bytes() == state

        project.write(PROGRAM.format(login=False))
        offered = next(it for it in project.up().warnings if "acknowledge=" in it)
        digest = offered.partition('acknowledge="')[2].partition('"')[0]
        printed = pic("diff")[1]
        assert (f'acknowledge="{digest}"' in printed, "pic up" in printed) == (True, False), printed
