"""A list of rules passes without an approval only if no request gets further."""

from dataclasses import replace
from functools import cache
from itertools import product, takewhile
from random import Random

import pytest

from dev.pangolin_api.visitors import Visitor
from pic.model.access_control.access import OPENNESS
from pic.model.access_control.policy import AccessPolicy, Part
from pic.model.access_control.rule_lists import find_openings
from pic.model.access_control.rule_proof import admits_no_more
from pic.model.access_control.widening import find_widenings, find_widenings_to_approve
from tests.support.policies import gate, rules
from tests.support.wording import says

DENY_ALL = "deny cidr 0.0.0.0/0, deny cidr ::/0"
OFFICE = "allow cidr 10.0.0.0/8"
NO_LOGIN, LOGIN = AccessPolicy(was_read_without_login=True), AccessPolicy(sso=True)


def with_rules(host, text):
    return replace(host, rules=rules(*text.split(", ")))


@pytest.mark.parametrize(
    ("old", "new"),
    [
        ("deny path /admin", "deny path /admin/*"),
        ("deny path /admin/*", "deny path /admin*/*"),
        ("deny path /index.php", "deny path /*.php"),
        ("deny cidr 10.1.2.0/24", "deny cidr 10.1.0.0/16"),
        ("deny ip 2001:db8::1", "deny cidr 2001:db8::/32"),
        ("deny method POST", "deny method POST,DELETE"),
        ("deny country AQ", "deny country-is-not NL"),
        (f"{OFFICE}, deny path /admin", f"{OFFICE}, deny path /admin/*"),
        (f"{OFFICE}, deny path /*", f"{OFFICE}, {DENY_ALL}"),
        (f"pass cidr 10.0.0.0/8, {DENY_ALL}", f"pass ip 10.0.0.1, {DENY_ALL}"),
    ],
)
def test_a_stricter_list_passes_and_the_way_back_does_not(old, new):
    for host in (NO_LOGIN, LOGIN, AccessPolicy()):
        assert not find_widenings(with_rules(host, old), with_rules(host, new))
        assert find_widenings(with_rules(host, new), with_rules(host, old))


@pytest.mark.parametrize(
    ("old", "new"),
    [
        ("deny path /admin", f"{OFFICE}, deny path /admin/*"),
        ("deny path /admin", f"pass country NL, {DENY_ALL}"),
        ("deny path /admin/*", "deny path /admin*"),
        ("deny ip 10.0.0.1", "deny path /*"),
        ("deny ip 10.0.0.1", "deny country ALL"),
        ("deny country AQ", "deny cidr 0.0.0.0/0"),
    ],
)
def test_a_denial_that_some_request_gets_around_replaces_no_other(old, new):
    found = find_widenings(with_rules(NO_LOGIN, old), with_rules(NO_LOGIN, new))

    assert f"{old} removed" in [widening.token for widening in found]


def test_allow_equals_pass_only_if_pic_has_read_that_there_was_no_login():
    def compare(host):
        new = with_rules(host, f"deny country AQ, {OFFICE}, {DENY_ALL}")
        return find_widenings(with_rules(host, "deny country AQ"), new)

    [unread], [skipped] = compare(AccessPolicy()), compare(replace(NO_LOGIN, password=""))

    assert not compare(NO_LOGIN)
    assert (unread.token, str(skipped)) == (f"{OFFICE} added",) * 2
    assert says(unread.remark, "dashboard", "not read")


def test_nothing_is_proved_about_unread_rules():
    assert find_widenings(
        NO_LOGIN.with_unknown_parts({Part.RULES: "403"}), with_rules(NO_LOGIN, DENY_ALL)
    )


def test_a_host_does_not_lose_its_list_of_countries_by_becoming_private():
    before = with_rules(NO_LOGIN, f"pass country NL, {DENY_ALL}")

    assert find_widenings_to_approve(before, AccessPolicy(private=True, sso=True))


# The property

FAMILIES = (
    ("ip 10.1.2.3", "cidr 10.1.0.0/16", "cidr 10.0.0.0/8", "cidr 203.0.113.0/24", "cidr 0.0.0.0/0"),
    ("ip 2001:db8::1", "cidr 2001:db8::/32", "cidr ::/0"),
    ("path /admin", "path /admin/*", "path /admin*", "path /admin/x", "path /*/x", "path /*"),
    ("method POST", "method DELETE,POST", "method GET"),
    ("country NL", "country DE", "country ALL", "country-is-not NL", "region 150", "asn AS64500"),
)
PRIVATE = ("10.1.2.3", "10.1.9.9", "10.9.9.9", "192.168.0.1", "fd00::1")
PUBLIC = ("203.0.113.7", "198.51.100.7", "2001:db8::1", "2001:db8::2", "3fff::1")
LONG_PATH = "/admin" + "/y" * 101
PATHS = ("/", "/admin", "/admins", "/admin/x", "//%61dmin/y", "/admin/..%2Fx", LONG_PATH)
REGIONS = {"NL": ("150",), "DE": ("150",), "FR": ("150",), "US": ("019",)}
VISITORS = [
    # Pangolin knows no origin of a private address, and none at all without a MaxMind database.
    *(Visitor(ip, country="", asn="") for ip in (*PRIVATE, *PUBLIC)),
    *(
        Visitor(ip, country, asn, regions=REGIONS[country])
        for ip, country, asn in product(PUBLIC, REGIONS, ("AS64500", "AS64501"))
    ),
]
REQUESTS = [
    (path, replace(visitor, method=method))
    for path, visitor, method in product(PATHS, VISITORS, ("GET", "POST", "DELETE", "PUT"))
]
LONG_REQUESTS = {number for number, (path, _) in enumerate(REQUESTS) if path == LONG_PATH}


@cache
def find_fitting(match, value):
    """Return the numbers of the requests that a rule fits in the simulated Pangolin."""
    judge = gate(with_rules(NO_LOGIN, f"deny {match} {value}"))
    fitting = {number for number, request in enumerate(REQUESTS) if judge.reach(*request) != "open"}
    # Unlike the simulated Pangolin, a real one gives up on a very long path.
    return fitting - LONG_REQUESTS if match == "path" else fitting


def find_admitted(policy):
    """Return the requests that get in without credentials, and those that get in with them."""
    undecided = set(range(len(REQUESTS)))
    decided = {action: set() for action in OPENNESS}
    for rule in policy.rules:
        fitting = undecided & find_fitting(rule.match, rule.value)
        decided[rule.action] |= fitting
        undecided -= fitting
    not_denied = decided["allow"] | decided["pass"] | undecided
    return decided["allow"] if policy.has_login else not_denied, not_denied


def draw_line(random):
    return f"{random.choice(('deny', *OPENNESS))} {random.choice(random.choice(FAMILIES))}"


def draw_pair(random):
    """Return a list, and the same list after a few edits."""
    old = [draw_line(random) for _ in range(random.randint(1, 4))]
    if random.random() < 0.3:
        old += DENY_ALL.split(", ")
    new = list(old)
    for _ in range(random.randint(1, min(3, len(old)))):
        position = random.randrange(len(new))
        action, subject = new[position].split(" ", 1)
        family = next(family for family in FAMILIES if subject in family)
        replacements = (
            [],
            [f"{action} {random.choice(family)}"],
            [f"{random.choice(OPENNESS)} {subject}"],
            [draw_line(random), new[position]],
            [new[-1], new[position]],
            [new[position], draw_line(random), *DENY_ALL.split(", ")],
        )
        new[position : position + 1] = random.choice(replacements)
    return rules(*dict.fromkeys(old)), rules(*dict.fromkeys(new))


@pytest.mark.random
@pytest.mark.slow
@pytest.mark.parametrize("host", [NO_LOGIN, LOGIN], ids=["no login", "login"])
def test_no_list_passes_that_lets_a_request_further(host):
    random = Random(9101)  # noqa: S311 - seeded lists
    stricter = held = held_without_proof = 0
    for _ in range(3000):
        old, new = draw_pair(random)
        before, after = replace(host, rules=old), replace(host, rules=new)
        had, has = find_admitted(before), find_admitted(after)
        further = (has[0] - had[0]) | (has[1] - had[1])
        if further:
            assert not admits_no_more(old, new, may_have_login=host.has_login), (old, new)
            # To hold the end of `allow path /*` for the sake of very long paths would leave every
            # other path open to everyone.
            leading_allows = takewhile(lambda rule: rule.action == "allow", old)
            if any(rule.is_total for rule in leading_allows):
                further -= LONG_REQUESTS
            assert find_widenings(before, after) or not further, (old, new)
        elif has != had:
            stricter += 1
            held += bool(find_widenings(before, after))
            held_without_proof += any(find_openings(old, new, has_login=host.has_login))

    print(f"{held} of {stricter} stricter lists are held, {held_without_proof} without the proof")  # noqa: T201
    assert held < stricter / 10
