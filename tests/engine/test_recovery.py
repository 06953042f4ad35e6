"""Tests how runs recover from a lost state and from a killed run."""

import os
import signal

from tests.engine.stage import Stage
from tests.support.facts import mention_each, mentions
from tests.support.waiting import until_moment


def test_a_lost_state_is_recovered_without_a_change_and_the_next_run_deletes_an_orphan(
    stage: Stage,
) -> None:
    stage.ingress("web", "www")
    stage.ingress("old", "old")
    stage.up()
    before, events = stage.identities(), stage.events()
    stage.lose_state()
    stage.ingress("old", "old", class_name="nginx")

    answer = stage.up()

    www, old = stage.host("www"), stage.host("old")
    steps = (("import", old), ("update", old), ("import", www), ("update", www))
    assert (answer.code, answer.steps) == (1, (("create", "cluster"), *steps))
    assert mention_each(answer.warnings, ["UntrackedOrphan", old])
    assert mentions(answer.complaints[0], "UntrackedOrphan", old)
    assert (stage.identities(), stage.events()) == (before, events)

    assert stage.up().hosts("delete") == {old}
    assert stage.identities() == {www: before[www]}


def test_the_next_run_repairs_what_a_killed_run_leaves(stage: Stage) -> None:
    words = [f"h{number}" for number in range(60)]
    for start in range(0, 60, 6):
        stage.ingress(f"web-{start}", *words[start : start + 6])
    command = stage.workspace.pulumi_command("up", "--yes", "--skip-preview")
    with stage.workspace.start(*command, env={"PULUMI_SKIP_CHECKPOINTS": "true"}) as process:
        until_moment(lambda: len(stage.objects()) >= 5, "a few objects exist")
        os.killpg(process.pid, signal.SIGKILL)
    stage.workspace.end()  # the Kubernetes plugin may outlive its engine
    before = stage.settled()

    locks = list(stage.locks.glob("*.json"))
    stage.workspace.pulumi("cancel", "--yes")
    answer = stage.up()

    live, wanted = set(before), {stage.host(word) for word in words}
    assert len(locks) == 1
    assert stage.remembered == sorted(wanted)
    assert (answer.code, answer.hosts("import"), answer.hosts("create")) == (
        *(0, live),
        {*(wanted - live), "cluster"},
    )
    after = stage.identities()
    assert set(after) == wanted
    assert {host: after[host] for host in live} == before
