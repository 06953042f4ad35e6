"""The referee notices a pic that deploys a doubtful widening, or holds one without a cause."""

import pytest

from tests.histories import machine, replaying, strange_keys
from tests.histories.choosing_edits import EXPLICIT
from tests.histories.choosing_widenings import DOUBTED, UNDOUBTED
from tests.histories.steps import FURTHER_WORDS, WORDS, Apply, Set, Up

SSO, NO_SSO = {"sso": "true"}, {"sso": "false"}
# With these settings, of which the referee does not know, pic plays a faulty one.
LAX, STRICT = {"maxWeakened": 9}, {"autoApprove": "none"}


def edit_hosts(edits):
    """Return the steps that give each edit a host, up to the run that would deploy them."""
    old, new = [], []
    for word, (before, after) in zip(WORDS, edits, strict=False):
        old.append(Apply(f"red/{word}", before))
        new.append(Apply(f"red/{word}", after))
    return [EXPLICIT, *old, Up(), *new]


def split_edits(edits):
    """Return groups that stay within the limit of one run."""
    return [edits[start : start + 5] for start in range(0, len(edits), 5)]


def judge_run(history, settings=(), reword=lambda _: None):
    """Return the referee after a last run with further settings, or with a changed result."""
    with replaying.new_world() as world:
        for step in history:
            world.do(step)
        assert not world.violations, replaying.account(world)
        deploy = world.site.up

        def deploy_wrongly(stack, known, full):
            result = deploy(stack, known | dict(settings), full=full)
            reword(result)
            return result

        world.site.up = deploy_wrongly
        world.do(Up())
    return world.referee


def list_symptoms(referee):
    return [violation.symptom for violation in referee.violations]


def test_only_the_topic_of_widenings_has_hosts_and_keys_that_older_commits_lack():
    def has_new_step(topics):
        histories = (machine.history(1, number, topics=topics) for number in range(50))
        applied = (step for history in histories for step in history if isinstance(step, Apply))
        return any(
            step.ingress[-1] in FURTHER_WORDS or "/" in "".join(step.annotations)
            for step in applied
        )

    assert has_new_step(machine.TOPICS)
    assert not has_new_step(("reach", "protection", "edits"))


@pytest.mark.slow
@pytest.mark.parametrize("edits", split_edits(DOUBTED))
def test_a_doubtful_edit_has_to_wait(edits):
    referee = judge_run(edit_hosts(edits))
    assert (referee.violations, referee.edits.outcomes["deployed"]) == ([], 0)

    # Even within a limit, pic publishes no host with a sure sign of a protection.
    signs = strange_keys.UNPREFIXED | strange_keys.GUESSED | {"rules": "- allow cidr 10.0.0.0/8"}
    opening = [new for _, new in edits if not strange_keys.has_any(new, signs)]
    violations = judge_run(edit_hosts(edits), LAX).violations
    assert [violation.invariant for violation in violations] == [1] * len(opening)


@pytest.mark.slow
@pytest.mark.parametrize("edits", [*split_edits(UNDOUBTED), [(SSO, NO_SSO)] * 5])
def test_an_edit_without_a_doubt_has_to_be_deployed(edits):
    referee = judge_run(edit_hosts(edits))
    assert (referee.violations, referee.edits.outcomes) == ([], {"deployed": len(edits)})

    symptoms = list_symptoms(judge_run(edit_hosts(edits), STRICT))
    assert symptoms == ["an explicit edit is held"] * len(edits)


@pytest.mark.slow
def test_six_hosts_may_not_lose_their_login_in_one_run():
    referee = judge_run(edit_hosts([(SSO, NO_SSO)] * 6), LAX)

    assert list_symptoms(referee) == ["too many hosts lose their login in one run"] * 6


@pytest.mark.slow
def test_a_crowd_has_to_stay_held_when_it_shrinks():
    history = [*edit_hosts([(SSO, NO_SSO)] * 6), Up(), Apply("red/a", SSO)]

    assert judge_run(history).violations == []
    assert list_symptoms(judge_run(history, LAX)) == ["a host of a crowd does not stay held"] * 5


@pytest.mark.slow
def test_a_held_crowd_may_not_count_in_a_later_run():
    history = [*edit_hosts([(SSO, SSO), *[(SSO, NO_SSO)] * 6]), Up(), Apply("red/a", NO_SSO)]

    outcomes = judge_run(history).edits.outcomes
    assert outcomes == {"deployed": 1, "held for the limit of five hosts": 6}
    assert list_symptoms(judge_run(history, STRICT)).count("an explicit edit is held") == 1


@pytest.mark.slow
def test_a_crowd_may_pass_within_the_limit_on_weakened_hosts():
    assert judge_run([Set(LAX), *edit_hosts([(SSO, NO_SSO)] * 6)]).violations == []


@pytest.mark.slow
def test_a_hold_has_to_name_the_setting():
    def shorten_reason(result):
        result.report["held"][0]["reason"] = "login removed"

    referee = judge_run(edit_hosts([(SSO, {})]), reword=shorten_reason)

    assert list_symptoms(referee) == ["a hold does not name the setting (weakened)"]


@pytest.mark.slow
@pytest.mark.parametrize("rules", ["- allow country NL", "- deny path /admin*"])
def test_a_run_has_to_show_the_rule_that_was_probably_meant(rules):
    def drop_output(result):
        result.out = result.err = ""

    history = [Apply("red/a", SSO | {"rules": rules})]

    assert judge_run(history).violations == []
    symptoms = list_symptoms(judge_run(history, reword=drop_output))
    assert symptoms == ["a run does not show the rule that was probably meant"]
