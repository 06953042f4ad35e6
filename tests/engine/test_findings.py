"""`pulumi up` fails for the findings of `pic up`, and its update trusts its own preview."""

import pytest

from tests.engine.published import public_stage
from tests.engine.test_dashboard_edits import RUN_PROGRAM, count_readings
from tests.engine.test_kinds import PREFIX
from tests.histories.pangolin import DEVS, Server

ROLE = {PREFIX + "sso-roles": "Ops"}
FAILURE = "the check of protections has failed"


@pytest.fixture
def public(plane, tools):
    with Server() as pangolin, public_stage(plane, tools, pangolin) as public:
        for word in ("wiki", "team"):
            public.stage.ingress(word, word, annotations=ROLE)
        public.stage.ingress("shop", "shop")
        assert public.stage.up(**RUN_PROGRAM).code == 0
        yield public


def run_with_preview(public):
    """Return the exit code and the output of `pulumi up`, run as the README does."""
    workspace = public.stage.workspace
    with workspace.start(*workspace.pulumi_command("up", "--yes"), env=RUN_PROGRAM) as process:
        printed, _ = process.communicate(timeout=600)
    return process.returncode, printed


def find_policy(public, word):
    return public.pangolin.store.deciding(public.resources[public.stage.host(word)][0])


def test_an_update_deploys_the_rest_and_fails_unless_it_deletes(public):
    stage, policy = public.stage, find_policy(public, "wiki")
    public.pangolin.store.rule(policy, "ACCEPT", "PATH", "/*")
    policy.flags["applyRules"] = True
    stage.ingress("shop", "shop", annotations=ROLE)

    code, printed = run_with_preview(public)
    preview, _, update = printed.partition("Updating (")
    assert (code, "would fail" in preview, FAILURE in update) == (1, True, True)
    assert public.reach("shop") == "login"

    stage.delete_ingress("team")
    assert (stage.up(**RUN_PROGRAM).code, stage.host("team") in public.resources) == (0, False)
    assert run_with_preview(public)[0] == 1

    policy.rules.clear()
    assert stage.up(**RUN_PROGRAM).code == 0


def test_an_update_reads_again_only_the_hosts_that_its_preview_has_named(public):
    public.pangolin.log.clear()
    assert (run_with_preview(public)[0], count_readings(public.pangolin)) == (0, 3)

    find_policy(public, "wiki").roles.append(DEVS)
    assert run_with_preview(public)[0] == 0
    assert DEVS not in find_policy(public, "wiki").roles
