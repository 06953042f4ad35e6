"""A protection that is asked for and not in force fails the status, and nothing else does."""

import pytest

from tests.histories.asks import UNREADABLE
from tests.histories.steps import (
    Apply,
    Backend,
    Create,
    Edit,
    Filter,
    Forbid,
    Namespace,
    Ports,
    Secret,
    Up,
    UseOperator,
)
from tests.support.wording import says

SSO, LOCK = {"sso": "true"}, {"password-secret-ref": "door"}
OPS, EVE = {"sso-roles": "Ops"}, {"whitelist-emails": "eve@example.org"}
DENY = {"rules": "- deny path /admin/*"}
HEALTH = "allow path /health"


def live(annotations):
    return Apply("red/a", annotations), Up()


NOT_IN_FORCE = {
    "roles with an operator": [UseOperator(), *live(SSO), *live(OPS)],
    "a new value in the Secret": [*live(LOCK), Secret("red", "second")],
    "a password replaced by hand": [*live(LOCK), Edit("a", "password", value=True)],
    "unreadable rules": [*live(SSO), *live(SSO | {"rules": UNREADABLE})],
    "privacy that is not deployed": [*live(OPS), Apply("red/a", OPS | {"visibility": "private"})],
    "a rule for one path": [*live(SSO), Edit("a", "rule", HEALTH), Up(full=True)],
    "a rule for one range": [*live(LOCK), Edit("a", "rule", "allow cidr 10.0.0.0/8")],
    "a rule among those of pic": [*live(SSO | DENY), Edit("a", "rule", HEALTH)],
    "a rule on a kept host": [*live(SSO), Backend("red", exists=False), Edit("a", "rule", HEALTH)],
    "a rule from before a take-over": [
        Create("a", {"sso": True, "rule": HEALTH}),
        Apply("red/a", SSO),
        Up(take_over="a"),
        Up(take_over="a", acknowledge="a"),
    ],
    "rules switched off": [*live(DENY), Edit("a", "applyRules", value=False)],
    "a further role": [*live(OPS), Edit("a", "roles", ("Devs", "Ops"))],
    "a further address": [*live(EVE), Edit("a", "whitelist", ("eve@example.org", "j@example.org"))],
    "a method whose replacement is held": [*live(SSO), *live(LOCK)],
    "an open shared policy": [*live(SSO), Edit("a", "policy", "open")],
}
BLOCKED = {
    "a password with an operator": [UseOperator(), *live({}), *live(LOCK)],
    "a missing Secret": [*live({}), Secret("red", "gone"), *live(LOCK)],
    "an open shared policy": [*live(SSO), Edit("a", "policy", "open"), Up(full=True)],
}
IN_FORCE = {
    "a held opening": [*live(SSO), *live({})],
    "a held further role": [*live(OPS), *live({"sso-roles": "Ops, Devs"})],
    "a held further method": [*live(SSO), *live(SSO | LOCK)],
    "a rule that the annotation has adopted": [
        *live(SSO),
        Edit("a", "rule", HEALTH),
        *live(SSO | {"rules": f"- {HEALTH}"}),
    ],
    "a rule that denies": [*live(SSO), Edit("a", "rule", "deny cidr 10.0.0.0/8")],
    "a rule behind a block": [*live(SSO | {"block-access": "true"}), Edit("a", "rule", HEALTH)],
    "roles that no annotation names": [*live(SSO), Edit("a", "roles", ("Devs",))],
    "a shared policy with the login": [*live(SSO), Edit("a", "policy", "login")],
    "the wish of another namespace": [*live({}), Apply("blue/a", LOCK), Secret("blue", "gone")],
    "no rules that the key may not read": [*live(SSO), Forbid("listResourceRules")],
    "a private host": live(OPS | {"visibility": "private"}),
}


@pytest.mark.slow
@pytest.mark.parametrize("case", NOT_IN_FORCE)
def test_a_protection_that_is_not_in_force_is_an_error(stack, case):
    stack.do(*NOT_IN_FORCE[case])

    code, row = stack.row()

    risks = [it["protection"] for it in row["problems"] if it["protection"]]
    assert (code, row["state"], risks) == (6, "error", ["not-in-force"])
    assert says(row["message"])


@pytest.mark.slow
@pytest.mark.parametrize("case", BLOCKED)
def test_a_block_in_place_of_a_protection_is_an_error_but_no_risk(stack, case):
    stack.do(*BLOCKED[case])

    code, row = stack.row()

    assert (code, row["state"], row["access"]) == (6, "error", "blocked")
    assert not any(problem["protection"] for problem in row["problems"])
    assert says(row["message"])


def test_a_password_whose_secret_was_deleted_is_unverified(stack):
    stack.do(*live(LOCK), Secret("red", "gone"), Up())

    code, row = stack.row()

    assert (code, [it["protection"] for it in row["problems"]]) == (6, ["unverified"])


@pytest.mark.slow
@pytest.mark.parametrize("case", IN_FORCE)
def test_a_host_that_is_as_closed_as_asked_is_ready(stack, case):
    stack.do(*IN_FORCE[case])

    code, row = stack.row()

    assert (code, row["state"], row["ageSeconds"]) == (0, "ready", 0), row


@pytest.mark.parametrize(("asked", "state"), [(SSO, "error"), ({}, "ready")])
def test_rules_that_the_key_may_not_read_may_defeat_a_login(stack, asked, state):
    stack.do(*live(asked), Edit("a", "rule", HEALTH), Forbid("listResourceRules"))

    _, row = stack.row()

    assert (row["state"], row["knowledge"]["access"]["basis"]) == (state, "unknown")
    assert "partly unreadable" in stack.text()


@pytest.mark.parametrize("target", [[], [UseOperator()]], ids=["api", "operator"])
def test_a_held_end_of_a_block_is_an_error_but_no_risk(stack, target):
    stack.do(*target, *live({"block-access": "true"}), *live({}))

    code, row = stack.row()

    risks = [it["protection"] for it in row["problems"] if it["protection"]]
    assert (code, row["state"], risks) == (6, "error", [])


def test_a_host_that_is_withheld_is_in_error(stack):
    stack.do(*live(LOCK), Edit("a", "password", value=False), Secret("red", "gone"), *live({}))

    code, row = stack.row()

    assert (code, row["state"], row["access"]) == (6, "error", "blocked")


def test_a_host_that_is_blocked_for_an_address_list_is_in_error(stack):
    stack.do(Apply("red/a", through=True), Up(), Up(acknowledge="a"), Filter("red/a", "list"), Up())

    code, row = stack.row()

    assert (code, row["access"], row["problems"][0]["link"]) == (6, "blocked", "protection")


def test_a_rule_for_every_path_gets_its_ending_and_may_then_have_it_written(stack):
    rules = "- allow cidr 10.0.0.0/8\n- deny path /*"
    stack.do(*live({"rules": rules}))
    code, document = stack.status()
    assert (code, "warnings" in document) == (0, False)
    assert "rules-only" in stack.text()

    stack.do(*live({"rules": f"{rules}\n- deny cidr 0.0.0.0/0\n- deny cidr ::/0"}))

    code, document = stack.status()
    assert (code, document["held"], "warnings" in document) == (0, [], False)


def test_an_open_port_lacks_a_login_that_is_written_in_the_wrong_place(stack):
    stack.do(Ports("red", {"tcp-ports": "15432:5432"}), Up())
    assert stack.row("tcp:15432")[0] == 0

    stack.do(Namespace("red", SSO), Up())

    assert stack.row("tcp:15432")[1]["state"] == "error"


@pytest.mark.parametrize("closing", [SSO, {"enabled": "false"}])
def test_a_port_is_in_error_once_its_service_asks_to_close_it(stack, closing):
    ports = {"tcp-ports": "15432:5432"}
    stack.do(Ports("red", ports), Up(), Ports("red", ports | closing))

    code, row = stack.row("tcp:15432")

    assert (code, row["state"]) == (6, "error")
    assert [problem["link"] for problem in row["problems"]] == ["protection"]


def test_runs_warn_of_a_rule_that_skips_the_login(stack):
    stack.do(*live(SSO), Edit("a", "rule", "allow path /*"))

    for command in ("up --yes --full", "up --yes", "diff"):
        result = stack.world.ask("prod", *command.split())
        assert (result.code, "LoginSkipped" in result.out + result.err) == (
            0 if command == "diff" else 6,
            True,
        ), command
    assert stack.world.ask("prod", "explain", "a.example.com").out.count("pic did not set") == 1
    assert "k8s.io/rules" not in stack.row()[1]["message"]


def test_a_hold_promises_no_login_that_a_rule_skips(stack):
    stack.do(*live(SSO), Edit("a", "rule", "allow path /*"), Up(full=True), Apply("red/a"))

    report = stack.world.ask("prod", "diff").out

    assert "keeps its login" not in report
    assert "a rule skips its login" in report


def test_an_annotation_whose_rule_voids_its_login_gets_a_remark(stack):
    stack.do(*live(SSO | {"rules": "- allow path /*"}))

    code, row = stack.row()

    assert code == 0
    assert says(row["message"], "allow path /*")


def test_a_role_that_pic_has_yet_to_remove_is_not_called_added(stack):
    stack.do(*live(OPS), Apply("red/a", {"sso-roles": "Nope"}))

    assert says(stack.row()[1]["message"], "(role Ops)")


def test_a_rule_that_refuses_everyone_is_the_cause_in_an_explanation(stack):
    stack.do(*live({}), Edit("a", "rule", "deny path /*"))

    lead = stack.world.ask("prod", "explain", "a.example.com").out.splitlines()[:3]

    assert says(lead, "deny path /*", "dashboard")


def test_a_held_block_from_the_dashboard_is_no_lost_annotation(stack):
    stack.do(*live({}), Edit("a", "blocked", value=True), Up(full=True))

    (held,) = stack.status()[1]["held"]

    assert says(held["reason"], "pangolin.ingress.k8s.io/block-access")
