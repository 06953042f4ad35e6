"""pic writes the list of rules that was asked for, or one that admits only whom both lists do."""

from random import Random

import pytest

from tests.histories import dashboard, objects
from tests.histories.asks import rule
from tests.histories.doors import OPEN, STRANGERS, admitted
from tests.support.gateway_stack import HOST, printed_digests, stack_with_gateway
from tests.support.wording import says

DENY_ALL = ("deny cidr 0.0.0.0/0", "deny cidr ::/0")
OFFICE, ONLY = ("allow cidr 10.0.0.0/8", *DENY_ALL), ("pass country DE", *DENY_ALL)
COUNTRIES, ADMIN = ("deny country AQ", "deny country BV"), ("deny path /admin/*",)
EVERYONE = ("deny country AQ", "allow path /*")


@pytest.fixture
def stack():
    with stack_with_gateway() as stack:
        yield stack


def text(lines):
    return lines and ", ".join(lines)


def admits_strangers(rules):
    # A visitor whom a rule names by address is no stranger.
    unnamed = tuple(line for line in rules if line[:2] != ("ACCEPT", "IP"))
    return bool(admitted(OPEN.but(rules=unnamed)) & STRANGERS)


def in_pangolin(lines):
    return tuple(map(rule, lines))


@pytest.mark.parametrize("author", ["dashboard", "route"])
def test_a_held_list_leaves_the_office_in_and_can_be_undone(stack, author):
    stack.route(rules=text(OFFICE) if author == "route" else None)
    stack.up()
    if author == "dashboard":
        stack.edit("rules", OFFICE)
        stack.up(full=True)
        stack.gateway(rules=text(COUNTRIES))
    else:
        stack.route(rules=text(COUNTRIES))

    assert [stack.up().code for _ in range(2)] == [6 if author == "dashboard" else 8] * 2
    assert (stack.gets_in(ip="10.1.2.3"), stack.gets_in()) == (True, False)
    # The list from the dashboard stays whole, so only then do the new denials wait.
    is_whole = author == "dashboard"
    assert stack.gets_in(ip="10.1.2.3", country="AQ") == is_whole
    assert ("waits too" in stack.held()[0]["reason"]) == is_whole

    stack.gateway()
    stack.route(rules=text(OFFICE) if author == "route" else None)
    # The denials that have arrived go only with an approval, as any others do.
    assert stack.up().code == (0 if is_whole else 8)
    assert (stack.gets_in(ip="10.1.2.3"), stack.gets_in()) == (True, False)


def test_the_closings_arrive_while_a_list_is_held(stack):
    login = {"sso": "true", "password_secret_ref": "door"}
    stack.route(rules=text(ADMIN), sso_users="ann@example.com, bob@example.com", **login)
    stack.up()
    stack.site.put("Secret", "red", "door", objects.secret("red", "second"))
    stack.route(rules=text(COUNTRIES), block_access="true", sso_users="ann@example.com", **login)

    assert stack.up().code == 8
    door = stack.live.door
    assert (door.blocked, len(door.users), door.password) == (True, 1, "red-second")
    assert door.rules == in_pangolin((*ADMIN, *COUNTRIES))


@pytest.mark.parametrize("way_out", ["approve", "undo"])
def test_a_held_list_loses_the_rule_that_skips_the_requested_login(stack, way_out):
    stack.route(rules=text(EVERYONE))
    stack.up()
    stack.route(sso="true")

    held = stack.up()
    assert (held.code, stack.up().code, stack.gets_in()) == (8, 8, False)
    assert stack.live.door == OPEN.but(sso=True, rules=in_pangolin(EVERYONE[:1]))

    if way_out == "approve":
        assert stack.up(acknowledge=printed_digests(held)[-1]).code == 0
        assert stack.live.door == OPEN.but(sso=True)
    else:
        stack.route(rules=text(EVERYONE), sso="true")
        assert (stack.up().code, stack.gets_in()) == (8, False)


def test_the_approved_end_of_a_block_does_not_open_a_host_with_such_a_list(stack):
    stack.route(rules=text(EVERYONE), block_access="true")
    stack.up()
    stack.route(sso="true")
    [digest] = [it["digest"] for it in stack.held() if it["stays"] == "access block"]

    assert (stack.up(acknowledge=digest).code, stack.gets_in()) == (8, False)
    assert stack.up(acknowledge=stack.held()[0]["digest"]).code == 0
    assert stack.live.door == OPEN.but(sso=True)


def test_a_held_login_that_everyone_skips_is_not_called_a_protection(stack):
    stack.route(rules=text(EVERYONE), sso="true")
    stack.up()
    stack.route(rules=text(EVERYONE))

    assert "a rule skips its login" in stack.up().out


def test_such_a_list_also_blocks_a_host_that_is_kept_for_an_error(stack):
    stack.route(rules=text(EVERYONE))
    stack.up()
    stack.route(sso="true", rules=text(ADMIN), tunnel_name="nowhere")

    assert (stack.up().code, stack.gets_in()) == (8, False)


def test_a_host_does_not_return_with_such_a_list(stack):
    stack.route(rules=text(EVERYONE))
    stack.up()
    stack.site.delete("HTTPRoute", "red", "a")
    stack.up()
    stack.route(sso="true")

    held = stack.up()
    assert (held.code, stack.up().code, stack.gets_in()) == (8, 8, False)
    assert stack.up(acknowledge=printed_digests(held)[-1]).code == 0
    assert stack.live.door == OPEN.but(sso=True)


def test_a_route_denies_a_path_before_the_countries_of_its_gateway(stack):
    stack.route(rules=text(ADMIN))
    stack.up()
    stack.gateway(rules=text(ONLY))

    assert (stack.up().code, stack.pic("status").code) == (0, 0)
    assert [stack.gets_in(it, country="DE") for it in ("/", "/admin")] == [True, False]
    assert not stack.gets_in(country="NL")


def test_lists_that_refuse_everyone_together_close_the_host_until_one_is_undone(stack):
    stack.route(rules=text(OFFICE))
    stack.up()
    stack.gateway(rules=text(ONLY))

    run = stack.up()
    assert says(run.err, "blocked: nobody", "RuleConflict", "every visitor")
    assert (stack.up().code, stack.pic("status").code) == (6, 6)
    assert stack.live.door == OPEN.but(rules=in_pangolin(OFFICE), blocked=True)

    stack.gateway()
    assert (stack.up().code, stack.pic("status").code) == (0, 0)
    assert stack.gets_in(ip="10.1.2.3")


def test_such_lists_publish_no_new_host_and_fail_the_status(stack):
    stack.gateway(rules=text(ONLY))
    stack.route(rules=text(OFFICE))

    assert (stack.up().code, stack.live, stack.pic("status").code) == (0, None, 6)


def test_a_denial_that_leaves_the_dashboard_again_is_not_written_back(stack):
    stack.route(rules=text(ADMIN))
    stack.up()
    stack.edit("rule", "deny ip 198.51.100.7")
    assert stack.up().code == 8

    stack.edit("rules", ADMIN)

    assert (stack.up().code, stack.live.door.rules) == (0, in_pangolin(ADMIN))


# Stricter lists


def test_a_route_becomes_office_only_at_once_below_the_denials_of_its_gateway(stack):
    stack.gateway(rules=text(COUNTRIES))
    stack.route()
    stack.up()
    stack.route(rules=text(OFFICE))
    assert stack.pic("status").code == 6

    assert (stack.up().code, stack.pic("status").code) == (0, 0)
    assert (stack.gets_in(ip="10.1.2.3"), stack.gets_in()) == (True, False)


@pytest.mark.parametrize("login", ["password", "sso"])
def test_such_a_list_waits_if_the_office_would_skip_a_login_from_the_dashboard(stack, login):
    stack.ingress(rules=text(COUNTRIES))
    stack.up()
    stack.edit(login, value=True)
    stack.ingress(rules=text((*COUNTRIES, *OFFICE)))

    assert (stack.up().code, stack.gets_in(ip="10.1.2.3")) == (8, False)


def test_a_denial_grows_at_once_and_no_write_opens_the_old_path(stack):
    stack.ingress(rules="deny path /admin")
    stack.up()
    stack.ingress(rules=text(ADMIN))
    answers = set()
    stack.server.watch = lambda *_: answers.add(stack.gets_in("/admin"))

    assert (stack.up().code, stack.gets_in("/admin/users"), answers) == (0, False, {False})


# Lists that keep no strangers out


@pytest.mark.parametrize("wider", [None, ("pass country NL", *ONLY)])
def test_a_list_of_countries_neither_ends_nor_grows_without_an_approval(stack, wider):
    stack.route(rules=text(ONLY))
    stack.up()
    stack.route(rules=text(wider))

    assert (stack.up().code, stack.gets_in(country="NL")) == (8, False)


def test_a_list_of_countries_does_not_make_up_for_a_lost_login_at_the_gateway(stack):
    stack.route(rules=text(ONLY))
    stack.policy(basicAuth={"users": {"name": "users"}})
    stack.up()
    assert stack.gets_in(country="DE")
    stack.site.delete("SecurityPolicy", "red", "a")

    assert (stack.up().code, stack.gets_in(country="DE")) == (8, False)


@pytest.mark.parametrize(
    ("before", "namespace", "digest"),
    [
        ({"sso": "true"}, "red", "4ff640cd8715d2f0"),
        ({"visibility": "private"}, "red", "c92feb176691f5f4"),
        ({"rules": text(ONLY)}, "blue", "65ae4294be259579"),
    ],
)
def test_a_list_of_countries_keeps_the_digests_of_0_5(stack, before, namespace, digest):
    stack.ingress(**before)
    stack.up()
    stack.ingress(namespace, rules=text(ONLY))

    run = stack.up()

    assert digest in printed_digests(run)
    assert "rules-only" not in run.out + run.err


def test_a_kept_list_that_lets_a_country_skip_the_requested_login_blocks_the_host(stack):
    stack.route(rules=text(("allow country DE", *DENY_ALL)))
    stack.up()
    stack.route(sso="true")

    assert (stack.up().code, stack.gets_in(country="DE")) == (8, False)


def test_a_take_over_waits_if_a_country_would_reach_more_paths(stack):
    hook = "/hook web.red.svc.cluster.local:80"
    dashboard.create(stack.server, "a", {"rules": ONLY}, private=False, targets=[hook])
    stack.ingress(rules=text(ONLY))
    stack.settings["takeOver"] = [HOST]

    assert [change["stays"] for change in stack.held()] == ["backends"]


def test_a_list_from_the_dashboard_that_only_allows_gets_a_warning_until_there_is_a_login(stack):
    stack.route()
    stack.up()
    stack.edit("rules", OFFICE[:1])

    run = stack.up(full=True)

    assert run.code == 0
    assert says(run.warnings(HOST, "RulesOnlyAllow")[0], "keep nobody out", *DENY_ALL)
    stack.edit("password", value=True)
    assert not stack.up().warnings(HOST, "RulesOnlyAllow")


def test_the_denials_that_the_warning_names_end_it(stack):
    stack.ingress(rules=OFFICE[0])
    stack.up()
    stack.ingress(rules=text(OFFICE))

    assert not stack.up().warnings(HOST, "RulesOnlyAllow")
    assert not stack.gets_in()


# The property

OF_SOURCES = (None, None, OFFICE, ONLY, COUNTRIES, ADMIN, EVERYONE, (*ADMIN, *OFFICE))
OF_DASHBOARD = ("deny ip 198.51.100.7", "deny path /secret/*", "allow ip 203.0.113.7")


def is_denial(line):
    return line[0] == "DROP"


def merged(route, gateway):
    """Return the list that the manual promises; None if it would refuse everyone unasked."""
    lists = [in_pangolin(it) for it in (gateway, route) if it]
    if route and all(map(is_denial, lists[-1])) and not all(map(is_denial, lists[0])):
        lists.reverse()
    first = []
    for listed in lists:
        first += listed[: next((at for at, it in enumerate(listed) if not is_denial(it)), None)]
    rests = {tuple(it for it in listed if it not in first) for listed in lists} - {()}
    if len(rests) <= 1:
        return tuple(dict.fromkeys((*first, *next(iter(rests), ()))))
    # Of the lists above, any two with different exceptions share none, and one denies everyone.
    return None


def edit(random, stack, sources):
    """Make one edit of the route, the Gateway or the dashboard."""
    place = random.choice(("route", "route", "gateway", "dashboard", "dashboard"))
    if place == "dashboard" and stack.live and random.random() < 0.3:
        stack.edit("rules", random.choice((OFFICE, ())))
    elif place == "dashboard" and stack.live:
        line = random.choice(OF_DASHBOARD)
        if rule(line) not in stack.live.door.rules:
            stack.edit("rule", line)
    elif place != "dashboard":
        sources[place] = random.choice(OF_SOURCES)
        getattr(stack, place)(rules=text(sources[place]))


@pytest.mark.random
@pytest.mark.parametrize(
    "seed", [pytest.param(it, marks=pytest.mark.slow if it else ()) for it in range(12)]
)
def test_a_host_has_the_asked_list_or_admits_no_more_than_that_and_the_approved_one(stack, seed):
    random, sources = Random(seed), {"route": None, "gateway": None}  # noqa: S311 - seeded edits
    stack.route()
    run, approved = stack.up(), ()
    for _ in range(12):
        digests = printed_digests(run)[-1:] if random.random() < 0.3 else []
        if not digests:
            edit(random, stack, sources)
        had, asked = stack.live.door.rules, merged(**sources)

        run = stack.up(full=True, acknowledge=",".join(digests))

        door = stack.live.door
        by_asked, by_approved, by_had, by_live = (
            admitted(OPEN.but(rules=rules or ())) for rules in (asked, approved, had, door.rules)
        )
        is_narrowed = by_live <= by_approved and (by_live <= by_asked or not asked)
        assert door.rules in (asked, had) or is_narrowed, (sources, had, approved)
        # A list from the dashboard loses its exceptions if they get past a deployed denial.
        if asked is not None and had == approved:
            assert by_live >= by_asked & by_had, (sources, had, approved)
        # A held list of addresses must not leave the host open either.
        stays_open = asked and admits_strangers(door.rules) and not admits_strangers(asked)
        assert door.blocked == bool(asked is None or stays_open)
        if door.rules == asked and run.code == 0:
            approved = asked
            assert admitted(door) <= admitted(OPEN.but(rules=in_pangolin(sources["gateway"] or ())))


@pytest.mark.parametrize("rules", [ONLY, ("deny country-is-not DE",)])
def test_the_countries_of_a_gateway_do_not_publish_a_route_for_the_lan(stack, rules):
    lan = {"action": "Allow", "principal": {"clientCIDRs": ["10.0.0.0/8"]}}
    stack.route()
    stack.policy(authorization={"defaultAction": "Deny", "rules": [lan]})
    stack.gateway(rules=text(rules))

    assert stack.up().warnings(HOST, "AllowListBypassed")
    assert not stack.gets_in(country="DE")
