"""Tests the sentence on who gets into a host."""

from dataclasses import replace

import pytest

from pic.model.access import Access, rule
from pic.model.notices import Ending, Stop
from pic.model.plan import HttpConfig, LiveResource, Spec, Target
from pic.model.policy import NOT_READ, OPEN, AccessPolicy
from pic.model.register import HostEntry
from pic.model.resource_id import ResourceId
from pic.planning.explain.explanation import Explanation
from pic.report import explanation, exposure
from pic.report.entrance import Ways

HOST, OTHERS = "web.example.com", "(not set by pic)"
SPEC = Spec(targets=(Target("web", 80),))
LIVE = LiveResource("apps", "web", "7", HOST, spec=SPEC, published=ResourceId(7))
STAMP = "apps/door 1 1"


def rules(*lines):
    return tuple(map(rule, lines))


def explained(policy, live=LIVE, *, is_read=True, **own):
    entry = HostEntry(live.host, "apps", "web", **own)
    http = HttpConfig(sso=policy.sso, block_access=policy.blocked)
    spec = replace(
        live.spec, enabled=policy.enabled, http=http, access=Access(private=policy.private)
    )
    live = replace(live, spec=spec, found=policy)
    return Explanation(live.host, Ending.EXPOSED, Stop(), live=live, entry=entry, is_read=is_read)


def sentence(*arguments, **own):
    return Ways.of(explained(*arguments, **own)).sentence


@pytest.mark.parametrize(
    ("entrance", "said"),
    [
        (AccessPolicy(), "Anyone gets in."),
        (AccessPolicy(links=2), "Anyone gets in."),
        (
            AccessPolicy(certificate=True),
            f"Of those who have a client certificate {OTHERS}, anyone gets in.",
        ),
        (AccessPolicy(enabled=False, sso=True), "Nobody gets in: it is disabled in Pangolin."),
        (
            AccessPolicy(blocked=True, rules=rules("allow path /*")),
            f"Nobody gets in: it is blocked {OTHERS}.",
        ),
        (
            AccessPolicy(password="", roles=("Devs",), links=1),
            f"Only whoever has the password {OTHERS} and whoever has the share link {OTHERS} can"
            " get in.",
        ),
        (
            AccessPolicy(sso=True, roles=("Devs",), shared=3),
            f"By shared policy 3 {OTHERS}, only administrators and role Devs can get in.",
        ),
        (
            AccessPolicy(rules=rules("pass country DE")),
            "The first rule that fits decides: requests from country DE get in"
            f" {OTHERS}, all others get in.",
        ),
    ],
)
def test_all_that_others_have_set_is_named_as_far_as_it_counts(entrance, said) -> None:
    assert sentence(entrance) == said


def test_only_what_pic_did_not_set_is_marked() -> None:
    has = Access(("Devs", "Ops"), ("ann@example.com",), ("*@example.org",))
    own = replace(has, roles=("Devs",), password=STAMP)
    entrance = AccessPolicy(
        sso=True, roles=has.roles, users=has.users, emails=has.emails, password=STAMP, pincode=""
    )

    assert sentence(entrance, sso=True, access=own) == (
        f"Only administrators, role Ops {OTHERS}, role Devs, user ann@example.com, whoever reads"
        f" the mail of *@example.org, whoever has the password and whoever has the PIN {OTHERS} can"
        " get in."
    )


@pytest.mark.parametrize(
    ("lines", "said"),
    [
        (
            ("deny path /admin/*", "allow cidr 10.0.0.0/8"),
            "requests for /admin/* are refused, requests from 10.0.0.0/8 get in without a login,"
            " all others must log in; only administrators can log in",
        ),
        (
            ("allow path /*", "deny ip 10.0.0.1"),
            "all remaining requests get in without a login",
        ),
        (
            ("pass asn AS1", "deny path /*"),
            "requests from asn AS1 must log in, all remaining requests are refused; only"
            " administrators can log in",
        ),
    ],
)
def test_rules_come_before_the_login_and_end_with_one_for_all(lines, said) -> None:
    own = Access(rules=rules(*lines))

    assert sentence(AccessPolicy(sso=True, rules=own.rules), sso=True, access=own) == (
        f"The first rule that fits decides: {said}."
    )


def test_a_long_list_hides_no_way_in() -> None:
    lines = [f"{'allow' if n == 12 else 'deny'} ip 10.0.0.{n}" for n in range(20)]
    own = tuple(f"a{n}" for n in range(11))
    has = AccessPolicy(sso=True, rules=rules(*lines), roles=(*own, "zed"))

    said = sentence(has, sso=True, access=Access(roles=own))

    assert "9 more rules follow, of which 1 allow" in said
    assert f"role zed {OTHERS}" in said
    assert "2 more of its roles" in said


def test_a_whitelist_is_a_login_also_if_it_is_empty_or_unread() -> None:
    unread = AccessPolicy(emails=(), unknown={"emails": "403"})

    assert sentence(AccessPolicy(emails=())) == (
        f"Only whoever is on its empty whitelist {OTHERS} can get in."
    )
    assert sentence(unread) == (
        f"As far as pic has read, only whoever is on its whitelist {OTHERS} can get in; not read:"
        " whitelist (403)."
    )


def test_what_was_not_read_is_null_and_not_empty() -> None:
    entrance = AccessPolicy(sso=True, unknown={"rules": "a", "links": "b"})

    parts = explanation.as_json(explained(entrance))["whoGetsIn"]

    assert (parts["roles"], parts["rules"], parts["shareLinks"]) == ([], None, None)


def test_without_a_reading_the_sentence_says_what_it_rests_on() -> None:
    listed = AccessPolicy(password="", unknown={"rules": NOT_READ})

    assert sentence(listed, is_read=False) == (
        f"By Pangolin's list and what pic has set, only whoever has the password {OTHERS} can get"
        " in; not read: rules, members, share links and all else that others may have set."
    )
    assert (
        sentence(OPEN, replace(LIVE, unread="403"), is_read=False)
        == "pic does not know who gets in: 403."
    )


def test_a_port_a_private_host_and_one_without_a_target() -> None:
    members = Access(roles=("Devs",), private=True)
    private = AccessPolicy(sso=True, roles=("Devs",), private=True, clients=2)

    assert sentence(OPEN, replace(LIVE, host="udp:53")) == (
        "Anyone gets in: UDP port 53 has no login."
    )
    assert sentence(private, replace(LIVE, published=ResourceId(-7)), sso=True, access=members) == (
        "Only Pangolin's clients get in: those of administrators, role Devs and 2 machine clients"
        f" {OTHERS}."
    )
    assert sentence(OPEN, replace(LIVE, spec=Spec())) == "Nobody gets in: it has no target."


@pytest.mark.parametrize("everything", ["/*", "*", "*/*/"])
def test_the_headline_and_the_page_agree_with_the_sentence(everything) -> None:
    live = replace(LIVE, spec=replace(SPEC, http=HttpConfig(sso=True)))
    opened = explained(
        AccessPolicy(sso=True, rules=rules(f"allow path {everything}")), live, sso=True
    )

    row = exposure.row(opened)

    assert explanation.render(opened).splitlines()[:2] == [
        f"{HOST} is exposed: public",
        f"  who gets in  {row.who}",
    ]
    assert row.access == "public"


def test_an_object_of_an_operator_has_no_sentence() -> None:
    operated = explained(OPEN, replace(LIVE, published=ResourceId(0)))

    assert "whoGetsIn" not in explanation.as_json(operated)
    assert exposure.row(operated).who == ""


def test_unread_rules_make_the_access_unknown_and_a_cause_is_given_once() -> None:
    unread = {"rules": "no action", "roles": "no action"}

    text = explanation.render(explained(AccessPolicy(sso=True, unknown=unread)))
    blocked = explanation.render(explained(AccessPolicy(blocked=True, unknown=unread)))

    assert text.startswith(f"{HOST} is exposed: unknown\n")
    assert text.count("no action") == 1
    assert blocked.startswith(f"{HOST} is exposed: blocked\n")
