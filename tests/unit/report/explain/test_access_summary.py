"""Tests the sentence on who gets into a host."""

from dataclasses import replace

import pytest

from pic.model.access_control.access import Access, parse_rule
from pic.model.access_control.policy import OPEN, AccessPolicy
from pic.model.backends import Backend
from pic.model.endpoints import NOT_LISTED
from pic.model.knowledge import Basis, Knowledge
from pic.model.notices import Ending, Stop
from pic.model.register import HostEntry
from pic.model.resource_id import ResourceId
from pic.model.snapshot import Snapshot
from pic.model.spec import HttpConfig, Spec
from pic.planning.explain.chain import Chains
from pic.planning.explain.explanation import Explanation
from pic.report.explain import explanation, exposure
from pic.report.explain.access_summary import FOREIGN, AccessMethods
from pic.settings.parse import Settings
from pic.snapshot.operator_object import OperatorObject
from pic.targets.pangolin_api.host import PangolinHost
from tests.support.wording import says

HOST = "web.example.com"
SPEC = Spec(targets=(Backend("web", 80),))
LIVE = PangolinHost("apps", "web", "7", host=HOST, spec=SPEC, pangolin_id=ResourceId(7))
NOW, EARLIER = "2026-01-01T12:00:00Z", "2026-01-01T10:20:00Z"
STAMP = "apps/door 1 1"


def rules(*lines):
    return tuple(map(parse_rule, lines))


def explained(policy, live=LIVE, **own):
    entry = HostEntry(live.host, "apps", "web", **own)
    http = HttpConfig(sso=policy.sso, block_access=policy.blocked)
    spec = replace(
        live.spec, enabled=policy.enabled, http=http, access=Access(private=policy.private)
    )
    live = replace(live, spec=spec, found=policy)
    return Explanation(
        live.host, ending=Ending.EXPOSED, stop=Stop(), live=live, entry=entry, now=NOW
    )


def sentence(*arguments, **own):
    return AccessMethods.of(explained(*arguments, **own)).sentence


# Each has a policy, how many of its parts are marked as set by others, and its facts.
POLICIES = {
    "open": (AccessPolicy(), 0, []),
    "links": (AccessPolicy(links=2), 0, []),
    "certificate": (AccessPolicy(certificate=True), 1, []),
    "disabled": (AccessPolicy(enabled=False, sso=True), 0, []),
    "blocked": (AccessPolicy(blocked=True, rules=rules("allow path /*")), 1, []),
    "password": (AccessPolicy(password="", roles=("Devs",), links=1), 2, []),
    "shared": (AccessPolicy(sso=True, roles=("Devs",), shared=3), 1, [3, "Devs"]),
    "rule": (AccessPolicy(rules=rules("pass country DE")), 1, ["DE"]),
}


@pytest.mark.parametrize(("entrance", "marks", "facts"), POLICIES.values(), ids=POLICIES)
def test_all_that_others_have_set_is_named_as_far_as_it_counts(entrance, marks, facts) -> None:
    assert says(sentence(entrance), *facts)
    assert sentence(entrance).count(FOREIGN) == marks


def test_only_what_pic_did_not_set_is_marked() -> None:
    has = Access(("Devs", "Ops"), ("ann@example.com",), ("*@example.org",))
    own = replace(has, roles=("Devs",), password=STAMP)
    entrance = AccessPolicy(
        sso=True, roles=has.roles, users=has.users, emails=has.emails, password=STAMP, pincode=""
    )

    said = sentence(entrance, sso=True, access=own)

    assert says(said, f"Ops{FOREIGN}", "Devs", "ann@example.com", "*@example.org")
    assert said.count(FOREIGN) == 2


@pytest.mark.parametrize(
    ("lines", "named", "hidden"),
    [
        (("deny path /admin/*", "allow cidr 10.0.0.0/8"), ["/admin/*", "10.0.0.0/8"], FOREIGN),
        (("allow path /*", "deny ip 10.0.0.1"), [], "10.0.0.1"),
        (("pass asn AS1", "deny path /*"), ["AS1"], FOREIGN),
    ],
    ids=["some", "allow all", "deny all"],
)
def test_rules_come_before_the_login_and_end_with_one_for_all(lines, named, hidden) -> None:
    own = Access(rules=rules(*lines))

    said = sentence(AccessPolicy(sso=True, rules=own.rules), sso=True, access=own)

    assert says(said, *named)
    assert hidden not in said


def test_a_long_list_hides_no_way_in() -> None:
    lines = [f"{'allow' if n == 12 else 'deny'} ip 10.0.0.{n}" for n in range(20)]
    own = tuple(f"a{n}" for n in range(11))
    has = AccessPolicy(sso=True, rules=rules(*lines), roles=(*own, "zed"))

    said = sentence(has, sso=True, access=Access(roles=own))

    assert says(said, 9, 1, 2, f"zed{FOREIGN}")


def test_a_whitelist_is_a_login_also_if_it_is_empty_or_unread() -> None:
    unread = AccessPolicy(emails=(), unknown={"emails": "403"})

    assert says(sentence(AccessPolicy(emails=())), FOREIGN)
    assert says(sentence(unread), FOREIGN, 403)


def test_what_was_not_read_is_null_and_not_empty() -> None:
    entrance = AccessPolicy(sso=True, unknown={"rules": "a", "links": "b"})

    parts = explanation.as_json(explained(entrance))["whoGetsIn"]

    assert (parts["roles"], parts["rules"], parts["shareLinks"]) == ([], None, None)


def test_without_a_reading_the_sentence_says_what_it_rests_on() -> None:
    listed = AccessPolicy(password="", remembered=frozenset({"rules"}))

    assert says(sentence(listed), FOREIGN)
    assert says(sentence(OPEN, replace(LIVE, access=Knowledge(Basis.UNKNOWN, why="403"))), 403)


def test_a_port_a_private_host_and_one_without_a_target() -> None:
    members = Access(roles=("Devs",), private=True)
    private = AccessPolicy(sso=True, roles=("Devs",), private=True, clients=2)

    hidden = replace(LIVE, pangolin_id=ResourceId(-7))

    assert says(sentence(OPEN, replace(LIVE, host="udp:53")), "UDP", 53)
    assert says(sentence(private, hidden, sso=True, access=members), "Devs", 2, FOREIGN)
    assert says(sentence(OPEN, replace(LIVE, spec=Spec())))


@pytest.mark.parametrize("everything", ["/*", "*", "*/*/"])
def test_the_headline_and_the_page_agree_with_the_sentence(everything) -> None:
    live = replace(LIVE, spec=replace(SPEC, http=HttpConfig(sso=True)))
    opened = explained(
        AccessPolicy(sso=True, rules=rules(f"allow path {everything}")), live, sso=True
    )

    row = exposure.build_row(opened)

    assert says(explanation.render(opened).splitlines()[:2], HOST, "public", row.who)
    assert row.access == "public"


def test_an_object_of_an_operator_has_no_sentence() -> None:
    operated = replace(
        explained(OPEN), live=OperatorObject("apps", "web", "7", host=HOST, spec=SPEC)
    )

    assert "whoGetsIn" not in explanation.as_json(operated)
    assert exposure.build_row(operated).who == ""


def test_unread_rules_make_the_access_unknown_and_a_cause_is_given_once() -> None:
    unread = {"rules": "no action", "roles": "no action"}

    text = explanation.render(explained(AccessPolicy(sso=True, unknown=unread)))
    blocked = explanation.render(explained(AccessPolicy(blocked=True, unknown=unread)))

    assert says(text.splitlines()[0], HOST, "unknown")
    assert text.count("no action") == 1
    assert says(blocked.splitlines()[0], HOST, "blocked")


def test_nobody_is_left_after_rules_that_deny_every_address() -> None:
    own = Access(rules=rules("allow ip 192.0.2.1", "deny cidr 0.0.0.0/0", "deny cidr ::/0"))

    said = sentence(AccessPolicy(rules=own.rules), access=own)

    assert says(said, "192.0.2.1", "0.0.0.0/0", "::/0")


def text_of(host):
    return explanation.render(host, Chains(Snapshot(), Settings(), NOT_LISTED).trace_host(host, ()))


def test_an_old_reading_has_its_age() -> None:
    host = explained(AccessPolicy(sso=True), replace(LIVE, read_at=EARLIER), sso=True)

    assert text_of(host).count("100 minutes") == 2
    assert EARLIER in {it["at"] for it in explanation.as_json(host)["knowledge"]}


@pytest.mark.parametrize(
    ("policy", "fact"),
    [
        (AccessPolicy(sso=True, remembered=frozenset({"roles"})), "100 minutes"),
        (AccessPolicy(sso=True, unknown={"rules": "403"}), 403),
        (AccessPolicy(blocked=True, remembered=frozenset({"blocked"})), "blocked"),
    ],
    ids=["remembered", "unknown", "block"],
)
def test_nothing_is_promised_about_unread_access(policy, fact) -> None:
    text = text_of(explained(policy, replace(LIVE, remembered_at=EARLIER), sso=True))

    assert says(text, fact)
    assert not any(it in text.lower() for it in ("as planned", "only", "nobody"))


@pytest.mark.parametrize(("unread", "fact"), [("", "100 minutes"), ("403", 403)])
def test_unread_paths_are_not_as_planned(unread, fact) -> None:
    access = Knowledge(Basis.UNKNOWN, why=unread) if unread else Knowledge()
    routing = access if unread else Knowledge(Basis.REMEMBERED, EARLIER)
    host = explained(OPEN, replace(LIVE, routing=routing, access=access, remembered_at=EARLIER))

    assert says(text_of(host), fact)
    assert "as planned" not in text_of(host)
    assert explanation.as_json(host)["pathsInForce"] is None
