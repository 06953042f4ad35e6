"""Rules are read as typed or doubted, and a new reading of an old list approves nothing."""

import json

import pytest

from dev.pangolin_api import V1_27
from tests.histories.doors import admitted
from tests.support.narrowing import HOST, NOBODY_ELSE, OFFICE, VPN, new_host
from tests.support.rebuilding import digest

SLOW = pytest.mark.slow
ROLE = {"sso_roles": "Ops"}
# For each annotation, the rules, the `form` and the hash that release 0.8.0 wrote for it.
RELEASED = {
    "- allow path /api/*,": (["allow path /api/*,"], "2-47f3bf03a7a8", "87a68c26"),
    "- allow path '/api/*'": (["allow path /'/api/*'"], "2-76c17b511863", "52095838"),
    "- pass path /api/*,\n- deny path /*": (
        ["pass path /api/*,", "deny path /*"],
        "2-a6665e072de4",
        "8a29b3ee",
    ),
    "- deny path /admin/*,\n- deny path /metrics,": (
        ["deny path /admin/*,", "deny path /metrics,"],
        "2-c16b86927ae7",
        "7422ed5f",
    ),
    "- deny path '/admin/*',": (["deny path /'/admin/*',"], "2-e2a83abc5638", "03fa8950"),
    "- pass path '/admin/*'\n- allow path /*": (
        ["pass path /'/admin/*'", "allow path /*"],
        "2-16f070710c3c",
        "f7d6f765",
    ),
}
COMMA, QUOTES, PASS_ABOVE_DENY, DENIALS, QUOTED_DENIAL, PASS_ABOVE_ALLOW = RELEASED


@pytest.fixture
def host():
    with new_host() as host:
        host.lab.settings |= {"autoApprove": "explicit"}
        yield host


def deploy_as_released(host, annotation):
    """Leave the Ingress, Pangolin and the register as 0.8.0 did after it deployed some rules."""
    rules, form, rules_hash = RELEASED[annotation]
    host.deploy(**ROLE, rules=annotation)
    host.edit_in_dashboard("rules", rules)
    hashes = {"sso": "implied", "sso-roles": "d5e78c90", "rules": rules_hash}
    entry = {
        "namespace": "red",
        "source": "Ingress/a",
        "tunnel": "red/home",
        "login": True,
        "form": form,
        "access": {"roles": ["Ops"], "rules": rules},
        "roleIds": [4],
        "annotations": {"1639b8d7": hashes},
        "since": "2026-01-01T00:00:00Z",
        "serial": 1,
    }
    for (kind, namespace, name), body in list(host.site.cluster.objects.items()):
        if kind == "ConfigMap" and HOST in body.get("data", ()):
            data = body["data"] | {HOST: json.dumps(entry)}
            host.site.put(kind, namespace, name, body | {"data": data})
    # The state still has the rules of the deployment above.
    host.site.lose_state("prod")


@pytest.mark.parametrize(
    "rules",
    [
        "- deny path '/admin/*',\n- deny path /metrics,\n",
        pytest.param("deny path '/admin/*',\ndeny path /metrics,\n", marks=SLOW),
    ],
)
def test_a_denial_with_a_comma_or_quotes_refuses_its_path(host, rules):
    run = host.deploy(rules=rules)

    assert (run.code, "RuleDoubtful" in run.err) == (0, False)
    assert host.admits("stranger/shop")
    assert not host.admits("stranger/admin/users")
    assert not host.admits("stranger/metrics")


def test_a_path_with_a_separator_is_doubted_and_gets_the_rules_that_it_means(host):
    host.lab.server.version = V1_27  # Later ones cut the rule at its semicolon.
    run = host.deploy(rules="- deny path /admin/*,/metrics\n- deny path /*;/*\n")

    assert (run.code, run.err.count("RuleDoubtful")) == (0, 2)
    paths = [path for _, _, path in host.door.rules]
    assert paths == ["/admin/*,/metrics", "/admin/*", "/metrics", "/*;/*"]
    assert host.admits("stranger/shop")


def test_an_allow_below_the_final_deny_is_doubted_until_it_moves_up(host):
    host.deploy(rules=f"{OFFICE}, {NOBODY_ELSE}")

    run = host.deploy(rules=f"{OFFICE}, {NOBODY_ELSE}, {VPN}")
    assert ("RuleDoubtful" in run.err, host.admits("vpn")) == (True, False)

    run = host.deploy(rules=f"{OFFICE}, {VPN}, {NOBODY_ELSE}")
    assert ("RuleDoubtful" in run.err, host.admits("vpn")) == (False, True)


@pytest.mark.parametrize(
    ("rules", "visit"),
    [
        (COMMA, "stranger/api/x"),
        pytest.param(QUOTES, "stranger/api/x", marks=SLOW),
        pytest.param(PASS_ABOVE_DENY, "ops/api/x", marks=SLOW),
    ],
)
def test_a_new_reading_that_opens_a_path_is_held_until_the_owner_edits_it(host, rules, visit):
    deploy_as_released(host, rules)
    door = host.door

    runs = [host.lab.up(), host.lab.up("--full")]
    runs.append(host.deploy(**ROLE, rules=rules, sticky_session="true"))
    runs.append(host.deploy(**ROLE, rules=f"# the API\n{rules}"))

    assert len({digest(run, HOST) for run in runs}) == 1
    assert admitted(host.door) == admitted(door)
    assert not host.admits(visit)

    run = host.deploy(**ROLE, rules=rules.replace(",", "").replace("'", ""))

    assert (run.code, host.admits(visit)) == (0, True)


@SLOW
def test_an_edit_of_the_roles_does_not_approve_a_new_reading(host):
    deploy_as_released(host, COMMA)

    for roles in ("Ops, Devs", "Devs", "Ops"):
        host.deploy(sso_roles=roles, rules=COMMA)
        assert not host.admits("stranger/api/x")


@SLOW
def test_an_approval_deploys_a_new_reading(host):
    deploy_as_released(host, COMMA)

    host.lab.up("--acknowledge", digest(host.lab.up(), HOST))

    assert (host.lab.up().code, host.admits("stranger/api/x")) == (0, True)


@pytest.mark.parametrize(
    ("rules", "visit"),
    [
        (DENIALS, "ops/metrics"),
        pytest.param(QUOTED_DENIAL, "ops/admin/users", marks=SLOW),
        pytest.param(PASS_ABOVE_ALLOW, "stranger/admin/users", marks=SLOW),
    ],
)
def test_a_new_reading_that_keeps_visitors_out_is_deployed_at_once(host, rules, visit):
    host.lab.settings |= {"autoApprove": "none"}
    deploy_as_released(host, rules)
    assert host.admits(visit)

    assert (host.lab.up().code, host.admits(visit)) == (0, False)


@SLOW
def test_the_removal_of_a_denial_with_a_deliberate_comma_is_held(host):
    host.lab.settings |= {"autoApprove": "none"}
    host.deploy(rules="- deny path /a,/")

    assert digest(host.deploy(rules="- deny path /a"), HOST)
    assert not host.admits("stranger/a,")
