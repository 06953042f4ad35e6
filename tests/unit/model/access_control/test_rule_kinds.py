"""Takes each row of the table of rule kinds from an annotation to the simulated Pangolin."""

import re
from dataclasses import replace
from pathlib import Path

import pytest

from dev.pangolin_api import Visitor
from dev.pangolin_api.profiles import V1_19, V1_27
from pic.model.access_control.policy import AccessLevel, AccessPolicy, lets_everyone_in
from pic.model.access_control.rule_kinds import NEWER_KINDS, RULE_KINDS
from pic.model.access_control.widening import find_widenings
from pic.model.notices import Reason
from pic.planning.hosts.proxies import strangers
from pic.planning.sources import access_values
from pic.targets.pangolin_api.access import build_pangolin_rules
from pic.targets.pangolin_api.provider import access_inputs
from tests.support.api import ingress
from tests.support.hand_made import HOST
from tests.support.policies import rules
from tests.support.publishing import publishing

DOCS = Path(__file__).parents[4] / "docs"
DENY_ALL = ("deny cidr 0.0.0.0/0", "deny cidr ::/0")
# For each kind: a value, a request that it fits, and one that it does not.
EXAMPLES = {
    "cidr": ("10.0.0.0/8", ("/", Visitor("10.1.2.3")), ("/", Visitor())),
    "ip": ("10.1.2.3", ("/", Visitor("10.1.2.3")), ("/", Visitor())),
    "path": ("/admin/*", ("/admin/x", Visitor()), ("/", Visitor())),
    "country": ("DE", ("/", Visitor(country="DE")), ("/", Visitor())),
    "country-is-not": ("NL", ("/", Visitor(country="DE")), ("/", Visitor())),
    "region": ("150", ("/", Visitor(regions=("150", "155"))), ("/", Visitor())),
    "asn": ("AS64501", ("/", Visitor(asn="AS64501")), ("/", Visitor())),
    "method": ("put,post", ("/", Visitor(method="POST")), ("/", Visitor())),
}


@pytest.mark.parametrize("name", RULE_KINDS)
def test_a_denial_refuses_the_requests_that_it_fits(tmp_path, name):
    value, fitting, other = EXAMPLES[name]
    with publishing(tmp_path, V1_27) as publisher:
        publisher.ingresses(ingress("web", HOST, rules=f"- deny {name} {value}"))
        publisher.deploy()

        assert publisher.server.reach(HOST, *fitting) == "denied"
        assert publisher.server.reach(HOST, *other) == "open"
        assert not publisher.read_context(everything=True).changes


@pytest.mark.parametrize("name", RULE_KINDS)
@pytest.mark.parametrize(("action", "sso"), [("allow", False), ("pass", False), ("allow", True)])
def test_only_a_list_of_addresses_keeps_strangers_out(name, action, sso):
    policy = AccessPolicy(sso=sso, rules=rules(f"{action} {name} {EXAMPLES[name][0]}", *DENY_ALL))

    assert strangers.can_enter(policy) == (name not in ("ip", "cidr"))


@pytest.mark.parametrize("kind", NEWER_KINDS, ids=lambda it: it.name)
def test_an_older_pangolin_gets_no_host_with_a_newer_kind(tmp_path, kind):
    with publishing(tmp_path, V1_19) as publisher:
        asked = f"- deny {kind.name} {EXAMPLES[kind.name][0]}"
        publisher.ingresses(ingress("web", HOST, rules=asked))

        [notice] = publisher.deploy().plan.notices

        assert notice.reason is Reason.INVALID_ANNOTATION
        assert f"{kind.name} needs Pangolin {kind.first_version}" in notice.message
        assert not publisher.server.store.resources


@pytest.mark.parametrize("kind", RULE_KINDS.values(), ids=lambda it: it.name)
def test_the_manual_has_each_kind_and_its_first_version(kind):
    versions = (DOCS / "pangolin-api.md").read_text()

    assert f"\n| `{kind.name}` |" in (DOCS / "access-reference.md").read_text()
    assert re.findall(rf"the rule `{kind.name}` \| ([\d.]+)", versions) == [
        *filter(None, [kind.first_version])
    ]


@pytest.mark.parametrize("action", ["allow", "pass"])
def test_an_unknown_kind_protects_nothing(action):
    policy = AccessPolicy(rules=rules(f"{action} header X-Team=ops", *DENY_ALL))

    assert policy.level is AccessLevel.PUBLIC
    assert strangers.can_enter(policy)
    assert AccessPolicy(rules=rules("deny header X-Team=ops")).level is AccessLevel.PUBLIC


def test_an_unknown_allow_counts_as_letting_everyone_past_the_login():
    policy = AccessPolicy(rules=rules("allow header X-Team=ops"), sso=True)

    assert policy.level is AccessLevel.PUBLIC
    assert lets_everyone_in(policy.rules)


def test_an_unknown_denial_goes_only_with_approval_and_is_kept_as_it_is():
    before = AccessPolicy(rules=rules("deny user-agent Bot%"))
    [kept] = build_pangolin_rules(before.rules)
    inputs = [{"action": kept.action, "match": kept.match, "value": kept.value}]

    assert before.rules[0].is_possible
    assert [it.token for it in find_widenings(before, replace(before, rules=()))] == [
        "deny user-agent Bot% removed"
    ]
    assert (kept.match, kept.value) == ("USER_AGENT", "Bot%")
    assert not list(access_inputs.check_list(access_inputs.RULES, inputs))


@pytest.mark.parametrize(
    ("methods", "level"),
    [("GET", "public"), ("post, get", "public"), ("OPTIONS", "login-or-rule")],
)
def test_an_allowed_get_lets_everyone_past_the_login(methods, level):
    assert AccessPolicy(rules=rules(f"allow method {methods}"), sso=True).level == level


def test_every_spelling_of_a_list_of_methods_is_one_rule():
    assert access_values.parse_rules("- deny method put,POST") == rules(
        "deny method  POST, put,,PUT"
    )


@pytest.mark.parametrize("text", ["- deny method PSOT", "- deny method ALL", "- deny method ,"])
def test_a_method_that_would_match_nothing_is_refused(text):
    with pytest.raises(access_values.UnusableError, match="not a list of HTTP methods"):
        access_values.parse_rules(text)


def test_methods_in_a_list_on_one_line_get_a_hint():
    with pytest.raises(access_values.UnusableError, match="give each rule a line"):
        access_values.parse_rules("deny method POST,PUT")
