"""A run of a stack of the operator loads only what that stack uses."""

import re

from pic.planning.sources.annotations import PREFIX
from tests.engine.stage import Stage

# Runs the command line, and then prints the modules of pic that the run has loaded.
RUN = (
    "import sys; from pic.__main__ import run; code = run();"
    " print(*(name for name in sys.modules if name.partition('.')[0] == 'pic')); sys.exit(code)"
)
OF_OTHER_STACKS = re.compile(
    r"pangolin_api|pihole|\.dns\b|gateway|http_route|snapshot\.proxies|\.forge\b|\.page$"
)
MOST_WITH_NOTHING_TO_DO = 235


def loaded(stage, verb):
    command = (str(stage.workspace.python), "-c", RUN, verb, "--stack", stage.name)
    return stage.workspace.run(*command, check=verb != "status").stdout.splitlines()[-1].split()


def test_no_verb_loads_another_target_the_gateway_api_a_forge_or_the_page(stage: Stage) -> None:
    # A standing warning is usual, and must not make a run load the reports.
    stage.ingress("www", "www", annotations={f"{PREFIX}unknown": "x"})

    by_verb = {verb: loaded(stage, verb) for verb in ("plan", "diff", "up", "status")}
    idle = loaded(stage, "up")

    assert "pic.engine.drive.inline" in by_verb["up"]
    for verb, modules in by_verb.items():
        assert [*filter(OF_OTHER_STACKS.search, modules)] == [], verb
    assert "pic.engine.drive.driver" not in idle
    assert len(idle) <= MOST_WITH_NOTHING_TO_DO
