"""Tests that an annotation can say each rule of Pangolin, in whichever spelling Pangolin has it."""

import json
from random import Random

import pytest

from dev.pangolin_api import rule_values
from dev.pangolin_api.messages import Refusal
from dev.pangolin_api.profiles import V1_19, V1_22
from pic.model.access_control import access
from pic.model.access_control.meant_rules import select_written_rules
from pic.model.access_control.policy import AccessPolicy
from pic.model.access_control.widening import find_widenings
from pic.model.notices import Reason
from pic.planning.sources import access_values
from pic.targets.pangolin_api.client.model import PangolinRule
from tests.support.api import ingress
from tests.support.hand_made import HOST, WEB, HandMade
from tests.support.publishing import publishing
from tests.support.wording import says

PATH = (*"//////**aZ9-._~!$&'()+,;#=@:?% é", "%2F", "%c3", "share")
IPS = ("10.1.2.3", "0.0.0.0", "2001:DB8::1", "2001:0db8:0:0:0:0:0:1", "::", "::ffff:1.2.3.4")  # noqa: S104
COUNTRIES = ("DE", "NO", "ALL", "AP", "XX")
VALUES = {
    "PATH": lambda random: "".join(random.choices(PATH, k=random.randint(1, 6))),
    "IP": lambda random: random.choice(IPS),
    "CIDR": lambda random: f"{random.choice(IPS)}/{random.choice((0, 8, 32, 64, 128))}",
    "COUNTRY": lambda random: random.choice(COUNTRIES),
    "COUNTRY_IS_NOT": lambda random: random.choice(COUNTRIES),
    "REGION": lambda random: f"{random.randrange(160):03}",
    "ASN": lambda random: random.choice(("AS7", " as007 ", "AS0", "all", "ALL", f"AS{2**40}")),
}


def is_accepted(match, value):
    try:
        rule_values.check(match, value, V1_22)
    except Refusal:
        return False
    return True


def parsed(line):
    try:
        return access_values.parse_rules(json.dumps([line]))
    except access_values.UnusableError:
        return None


@pytest.mark.random
@pytest.mark.parametrize("match", VALUES)
def test_each_rule_that_pangolin_accepts_can_be_written_and_is_equal(match):
    random = Random(match)  # noqa: S311 - seeded examples
    values = {VALUES[match](random) for _ in range(1500)}
    accepted = [it for it in sorted(values) if is_accepted(match, it)]
    rules = [PangolinRule(1, "DROP", match, it).planned for it in accepted]

    assert rules
    assert [select_written_rules(parsed(it.for_annotation)) for it in rules] == [
        (it,) for it in rules
    ]
    assert [access.parse_rule(it.written) for it in rules] == rules


@pytest.mark.random
@pytest.mark.parametrize("match", ["PATH", "REGION"])
def test_an_annotation_accepts_exactly_what_pangolin_does(match):
    random = Random(match)  # noqa: S311 - seeded examples
    values = sorted({VALUES[match](random).strip() for _ in range(1500)})

    written = [it for it in values if parsed(f"deny {match} {it}")]

    assert written == [it for it in values if is_accepted(match, it)]


def test_digests_and_the_register_keep_the_spelling_of_earlier_releases():
    stored = {"rules": ["deny country_is_not DE", "deny path share/*", "deny path /admin/"]}
    remembered = access.from_json(stored)

    opened = find_widenings(AccessPolicy(rules=remembered.rules), AccessPolicy())

    assert access.as_stored(remembered) == stored
    assert [it.token for it in opened] == [f"{it} removed" for it in stored["rules"]]


@pytest.mark.parametrize(
    ("lines", "sso", "level"),
    [
        # A whole country is no allow list: it must not stand in for a proxy's list of addresses.
        ("deny country-is-not DE", False, "public"),
        ("deny country-is-not DE, allow path /api/*", False, "public"),
        ("allow path /api/*, deny country-is-not DE", False, "public"),
        ("deny country-is-not ALL", False, "public"),
        ("pass country-is-not RU, deny cidr 0.0.0.0/0, deny cidr ::/0", False, "public"),
        ("pass region 150, deny cidr 0.0.0.0/0, deny cidr ::/0", False, "public"),
        ("deny region 142", False, "public"),
        ("allow country-is-not RU", True, "public"),
        ("allow country-is-not ALL", True, "login-or-rule"),
        ("allow region 150", True, "login-or-rule"),
    ],
)
def test_the_level_knows_whom_a_rule_concerns(lines, sso, level):
    assert AccessPolicy(rules=access_values.parse_rules(lines), sso=sso).level == level


def by_hand(publisher, *rules):
    made = HandMade.of(publisher.server, targets=[WEB], sso=True, applyRules=True)
    for priority, (action, match, value) in enumerate(rules, 1):
        made.send("PUT", "/rule", action=action, match=match, value=value, priority=priority)


def rows(publisher):
    return {number: it["value"] for number, it in publisher.server.store.rules.items()}


def test_another_spelling_is_no_change_and_no_hold(tmp_path):
    with publishing(tmp_path, take_over=(HOST,)) as publisher:
        live = ("DROP", "PATH", "admin/"), ("ACCEPT", "PATH", "share/*")
        by_hand(publisher, *live, ("ACCEPT", "CIDR", "10.1.2.3/8"), ("DROP", "REGION", "142"))
        before = rows(publisher)

        for share in ("/share/*", "share/*", "/share/*/"):
            rules = f"deny path /admin, allow path {share}, allow cidr 10.0.0.0/8, deny region 142"
            publisher.ingresses(ingress("web", HOST, sso="true", rules=rules))

            assert publisher.deploy().plan.held == ()
            assert rows(publisher) == before
            assert not publisher.read_context(everything=True).changes


def test_a_denial_that_pangolin_never_matches_is_written_again(tmp_path):
    with publishing(tmp_path, take_over=(HOST,)) as publisher:
        by_hand(publisher, ("DROP", "IP", "2001:DB8::1"))
        publisher.ingresses(ingress("web", HOST, sso="true", rules="deny ip 2001:DB8::1"))

        assert publisher.deploy().plan.held == ()
        assert [*rows(publisher).values()] == ["2001:db8::1"]


def test_a_path_that_ends_in_a_slash_gets_a_suggestion(tmp_path):
    with publishing(tmp_path) as publisher:
        rules = "allow path /share/, allow path /, allow path /api/*/, deny country-is-not ALL"
        publisher.ingresses(ingress("web", HOST, sso="true", rules=rules))

        [notice] = publisher.read_context().plan.notices

    assert notice.reason is Reason.TARGET_CANNOT
    assert says(notice.message, "/share/*")


@pytest.mark.parametrize("match", ["country-is-not", "COUNTRY_IS_NOT"])
def test_a_pangolin_without_a_rule_gets_no_new_host_and_closes_a_public_one(tmp_path, match):
    asked = {"rules": f"deny {match} DE, allow path /api/*"}
    with publishing(tmp_path, V1_19) as publisher:
        publisher.ingresses(ingress("web", HOST))
        publisher.deploy()
        publisher.ingresses(
            ingress("web", HOST, **asked), ingress("new", "new.example.com", **asked)
        )

        notices = publisher.deploy().plan.notices

        assert [it.reason for it in notices] == [
            *[Reason.INVALID_ANNOTATION] * 2,
            Reason.PROTECTION_MISSING,
        ]
        assert says(notices[0].message, "country-is-not", "1.20")
        assert (len(publisher.server.store.resources), rows(publisher)) == (1, {})
        assert publisher.server.reach(HOST, "/api/x") == "blocked"
