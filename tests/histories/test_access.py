"""Examples in which two features meet on one host, each with its outcome for a visitor.

The referee watches them too, but it only knows what must not happen.
"""

import json

import pytest

from tests.histories import dashboard, doors
from tests.histories.pangolin import DEVS, OPS
from tests.histories.replaying import account, new_world
from tests.histories.steps import (
    Apply,
    Backend,
    Create,
    Delete,
    Edit,
    Fail,
    Forbid,
    Gateway,
    Lose,
    MoveRegister,
    Namespace,
    Pause,
    Ports,
    Remove,
    Rename,
    RenameRole,
    Secret,
    Set,
    Status,
    Up,
    full_name,
    gateway_of,
)
from tests.histories.test_writes import BLOCK, DENY, LOCK, PRIVATE, SSO, Stack, printed
from tests.support.wording import says

pytestmark = pytest.mark.slow

ALLOW = {"rules": "- allow path /*"}
PORT, TWO_PORTS = {"tcp-ports": "15432:5432"}, {"tcp-ports": "15432:5432, 15433:5433"}
NO_REMOVAL = Set({"maxRemovals": 0, "maxRemovalRatio": 0})
BY_HAND = [
    ("password", True),
    ("pincode", True),
    ("basic", True),
    ("whitelist", ("eve@example.org",)),
    ("rules", ("allow cidr 10.0.0.0/8", "deny path /*")),
    ("certificate", True),
    ("sso", True),
]


class Visited(Stack):
    def reach(self, host="a", who="anonymous", path="/"):
        return self.server.reach(full_name(host), path, doors.VISITORS[who])

    def lives(self, host="a"):
        return dashboard.lives(self.server.store, host)

    def ask(self, *words):
        return self.world.ask("prod", *words)

    def shown(self, *words):
        return json.loads(self.ask(*words, "--output", "json").out)

    def who_gets_in(self):
        [host] = self.shown("explain", full_name("a"))["hosts"]
        return host["whoGetsIn"]["sentence"]

    def is_as_planned(self):
        review = self.shown("diff")
        return not any(review[it] for it in ("created", "updated", "moved", "removed", "held"))

    def held(self):
        """Return what the last run says of the one change that it holds."""
        [held] = self.report["held"]
        return held["stays"], held["insteadOf"], held["reason"]


@pytest.fixture
def stack():
    with new_world() as world:
        yield Visited(world)
        assert not world.violations, account(world)


@pytest.mark.parametrize("asked", [ALLOW, {"sso-roles": "Devs"}, LOCK])
def test_another_way_in_beside_a_whitelist_from_the_dashboard_waits(stack, asked):
    stack.up(Create("a", {"whitelist": ("eve@example.org",)}), Apply("red/a"), take_over="a")

    # Beside named visitors, the whitelist is a finding.
    stack.up(Apply("red/a", asked), code=8 if asked is ALLOW else 6)

    visitors = "anonymous", "dev", "password red-first", "eve by mail"
    assert [stack.reach(who=it) for it in visitors] == ["login", "login", "login", "open"]


@pytest.mark.parametrize("settings", [{}, {"tenants": "one"}])
@pytest.mark.parametrize(("part", "value"), BY_HAND)
def test_a_host_that_had_protection_from_the_dashboard_does_not_return_public(
    stack, part, value, settings
):
    stack.up(Set(settings), Apply("red/a"), Apply("red/b"))
    stack.up(Edit("a", part, value), Delete("red/a"), code=8)
    stack.up(acknowledge="a")

    for hours in (29 * 24, 1):
        stack.up(Pause(hours), Apply("red/a"), code=8)
        assert stack.lives() == ()

    stack.up(acknowledge="a")
    assert stack.reach() == "open"


@pytest.mark.parametrize("asked", [SSO, PRIVATE, LOCK, DENY])
def test_the_protection_of_a_host_that_is_gone_is_remembered_for_years(stack, asked):
    stack.up(Apply("red/a", asked), Apply("red/b"))
    stack.up(Delete("red/a"))

    stack.up(Pause(1000 * 24), Apply("red/a"), code=8)

    assert stack.reach(path="/admin") != "open"


@pytest.mark.parametrize(("part", "value"), [("roles", ("Devs",)), ("link", True)])
def test_a_host_that_returns_with_fewer_ways_in_does_not_wait(stack, part, value):
    stack.up(Apply("red/a", SSO), Apply("red/b"))
    stack.up(Edit("a", part, value), Delete("red/a"), code=8)
    stack.up(acknowledge="a")
    stack.up(Apply("red/a", SSO))
    assert stack.reach() == "login"


@pytest.mark.parametrize(
    ("asked", "reach"), [(BLOCK, "blocked"), (SSO, "login"), (LOCK, "login"), (PRIVATE, "nothing")]
)
def test_what_closes_arrives_while_the_address_is_held(stack, asked, reach):
    stack.up(Set({"maxRetargeted": 0}), Apply("red/a"))
    (before,) = stack.lives()

    stack.up(Set({"defaultTunnel": "office"}), Apply("red/a", asked), code=8)

    assert (stack.reach(), [it.targets for it in stack.lives()]) == (reach, [before.targets])


def test_a_role_goes_while_another_waits(stack):
    stack.up(Apply("red/a", {"sso-roles": "Devs"}))
    stack.up(Apply("red/a", {"sso-roles": "Ops"}), code=8)
    assert (stack.reach(who="dev"), stack.reach(who="ops")) == ("login", "login")


def test_a_host_that_only_the_state_remembers_returns_with_its_roles(stack):
    stack.up(Apply("red/a", {"sso-roles": "Ops"}), Apply("red/b"))
    stack.up(Delete("red/a"))
    stack.up(Apply("red/a"), MoveRegister(), code=8)
    assert stack.door().roles == {OPS}


def test_a_host_that_is_kept_loses_the_roles_that_a_failed_write_was_to_end(stack):
    stack.up(Apply("red/a", {"sso-roles": "Devs"} | LOCK))
    stack.up(Backend("red", exists=False), Apply("red/a", LOCK), Fail(0, 400), code=6)
    stack.up()
    assert (stack.door().sso, stack.door().roles) == (False, set())


def test_a_host_that_is_kept_loses_the_roles_of_a_last_login_whose_end_has_failed(stack):
    stack.up(Apply("red/a", {"sso-roles": "Devs"}))
    stack.up(Apply("red/a"), code=8)
    stack.do(Fail(0, 400), Up(acknowledge="a"))
    stack.up(Backend("red", exists=False))
    assert (stack.door().sso, stack.door().roles) == (False, set())


def test_a_renamed_role_keeps_its_members_and_its_new_name_does_not_wait(stack):
    stack.up(Apply("red/a", {"sso-roles": "Devs, Ops"}))

    stack.do(RenameRole(), Up(full=True))
    assert stack.door().roles == {DEVS, OPS}

    stack.up(Apply("red/a", {"sso-roles": "Devs, Operations"}))
    assert stack.door().roles == {DEVS, OPS}


@pytest.mark.parametrize("lost", [[], [Lose("state")], [Lose("both")]])
def test_a_renamed_resource_is_moved_back_with_its_protection(stack, lost):
    stack.up(Apply("red/a"))
    (before,) = stack.lives()

    stack.up(Edit("a", "password", value=True), Rename("a"), *lost)

    assert ([it.key for it in stack.lives()], stack.reach()) == ([before.key], "login")


@pytest.mark.parametrize(
    ("asked", "edit"), [(BLOCK, ("blocked", False)), (DENY, ("applyRules", False))]
)
def test_the_next_run_restores_a_block_or_rules(stack, asked, edit):
    stack.up(Apply("red/a", asked))
    stack.up(Edit("a", *edit))
    assert stack.reach(path="/admin") in ("blocked", "denied")


def test_a_run_with_nothing_to_do_reads_each_protected_host_once(stack):
    stack.up(Apply("red/a", BLOCK), Apply("red/b", DENY), Apply("red/c", SSO), Apply("red/d", LOCK))
    requests = [it.split()[2] for it in stack.up().splitlines() if " GET /" in it]
    assert len(requests) == 4 + 3 + 2, requests


@pytest.mark.parametrize(("part", "value"), [("enabled", False), ("blocked", True), ("sso", True)])
def test_what_an_administrator_has_closed_stays_closed(stack, part, value):
    stack.up(Apply("red/a"))

    stack.up(Edit("a", part, value), code=8, full=True)
    assert stack.reach() != "open"

    stack.up(acknowledge="a", full=True)
    assert stack.reach() == "open"


def test_a_secret_does_not_replace_a_password_from_the_dashboard_unasked(stack):
    stack.up(Apply("red/a"))
    stack.up(Edit("a", "password", value=True), Apply("red/a", LOCK), code=6)
    assert stack.door().password == doors.HAND


@pytest.mark.parametrize("secret", ["first", "second", "gone"])
def test_a_gone_host_whose_password_no_ingress_names_stays_unpublished(stack, secret):
    stack.up(Apply("red/a", LOCK), Apply("red/b"))
    stack.up(Delete("red/a"))

    for _ in range(2):
        stack.up(Secret("red", secret), Apply("red/a"), code=8)
        assert stack.lives() == ()

    stack.up(Secret("red", "second"), Apply("red/a", LOCK))
    assert stack.reach(who="password red-second") == "open"


def test_a_host_whose_held_password_is_removed_by_hand_is_blocked(stack):
    stack.up(Apply("red/a", LOCK))
    stack.up(Apply("red/a"), code=8)

    for _ in range(2):
        stack.up(Edit("a", "password", value=False), code=8)
        assert stack.reach() == "blocked"

    stack.up(acknowledge="a")
    assert stack.reach() == "open"


def test_a_host_that_loses_its_secret_and_its_password_waits_with_one_digest(stack):
    stack.up(Apply("red/a", LOCK))
    stack.do(Secret("red", "gone"), Edit("a", "password", value=False))

    said = [stack.up(code=8) for _ in range(2)]

    assert len({it.partition("--acknowledge ")[2][:16] for it in said}) == 1
    assert stack.reach() == "blocked"
    assert says((it for it in map(printed, said[0].splitlines()) if "red/door" in it), "door")
    assert says(stack.held())
    stack.up(Secret("red", "first"))
    assert (stack.reach(), stack.reach(who="password red-first")) == ("login", "open")


def test_a_moved_host_takes_no_password_along(stack):
    stack.up(Apply("red/a", LOCK))
    stack.do(Apply("blue/a", SSO), Delete("red/a"), Up(acknowledge="a"))
    assert stack.reach(who="password red-first") != "open"

    stack.do(Remove("a"), Up())
    assert stack.reach(who="password red-first") != "open"


@pytest.mark.parametrize(
    "closing",
    [
        Ports("red", TWO_PORTS | BLOCK),
        Ports("red", TWO_PORTS | {"enabled": "false"}),
        Set({"portPolicy": {"blue": ["tcp:15432"]}}),
    ],
)
def test_no_limit_holds_a_port_that_is_closed(stack, closing):
    stack.up(NO_REMOVAL, Ports("red", TWO_PORTS))
    stack.up(closing)
    assert (stack.reach("tcp:15432"), stack.reach("tcp:15433")) == ("nothing", "nothing")


def test_status_fails_while_a_port_is_open_that_should_be_closed(stack):
    stack.up(Ports("red", PORT))
    stack.do(Ports("red", PORT | BLOCK))
    assert stack.ask("status").code != 0


def test_a_block_on_a_namespace_stops_a_new_port(stack):
    stack.up(Namespace("red", BLOCK), Ports("red", PORT), Apply("blue/b"))
    assert stack.reach("tcp:15432") == "nothing"


def test_a_held_change_of_visibility_names_the_block_that_would_end_with_it(stack):
    stack.up(Apply("red/a", PRIVATE | BLOCK))
    stack.up(Apply("red/a", {"sso-roles": "Devs"}), code=8)
    assert says(stack.held(), "block")


def test_without_memory_a_private_host_gets_no_public_twin(stack):
    stack.up(Apply("red/a", PRIVATE))
    stack.up(Apply("red/a"), code=8)

    stack.up(Lose("both"), code=8)

    assert [it.door.private for it in stack.lives()] == [True]


def test_without_memory_a_contested_host_stays_with_the_namespace_of_its_backend(stack):
    stack.up(Apply("blue/a", {"enabled": "false"}), Ports("blue", {}), Apply("red/b"))
    stack.up(Apply("red/a", LOCK), Ports("red", PORT))
    stack.do(Apply("blue/a"), Ports("blue", PORT), Up())

    stack.do(Lose("both"), Up())

    assert [stack.lives(it)[0].backends for it in ("a", "tcp:15432")] == [{"red"}, {"red"}]


def test_a_private_resource_from_the_dashboard_keeps_its_name(stack):
    said = stack.up(Create("a", private=True), Apply("red/a"))
    assert ("HostConflict" in said, stack.reach()) == (True, "nothing")


def test_a_key_that_may_not_list_private_resources_publishes_as_before(stack):
    stack.up(Forbid("listSiteResources"), Apply("red/a"))
    assert stack.reach() == "open"


def test_rules_that_the_key_may_not_read_are_not_taken_for_none(stack):
    stack.up(Apply("red/a"), Apply("red/b"))
    stack.up(Edit("a", "rules", ("deny path /*",)), Forbid("listResourceRules"))
    stack.up(Delete("red/a"), code=8)
    stack.do(Up(acknowledge="a"))

    stack.up(Apply("red/a"), code=8)

    assert stack.lives() == ()
    assert says(stack.held(), "rules")


def test_status_and_drift_fail_if_a_rule_from_the_dashboard_lets_everyone_in(stack):
    stack.up(Apply("red/a", SSO))
    assert [stack.ask(verb).code for verb in ("status", "drift")] == [0, 0]

    stack.do(Edit("a", "rule", "allow path /*"), Status())

    status = stack.ask("status", "--output", "json")
    (host,) = json.loads(status.out)["resources"]
    assert (host["access"], status.code != 0, stack.ask("drift").code) == ("public", True, 7)


@pytest.mark.parametrize("part", ["password", "certificate"])
def test_reports_show_protection_from_the_dashboard(stack, part):
    stack.up(Apply("red/a"))
    stack.do(Edit("a", part, value=True))

    (host,) = json.loads(stack.ask("status", "--output", "json").out)["resources"]

    assert host["access"] == "login"
    assert says(stack.who_gets_in(), part)


def test_a_second_resource_of_a_host_makes_its_access_unknown(stack):
    stack.up(Apply("red/a", SSO))
    stack.do(Create("b"))
    rows = stack.server.store.resources.values()
    next(it for it in rows if it["subdomain"] == "b").update(fullDomain=full_name("a"))

    assert stack.ask("status").code != 0
    assert says(stack.who_gets_in())


def with_clients(stack):
    return [it for it in ("admin", "dev") if stack.reach(who=f"{it} with a client") == "open"]


@pytest.mark.parametrize("only", [{}, {"sso-roles": "Admin"}])
def test_a_private_host_may_be_for_administrators_alone(stack, only):
    alone = {"visibility": "private", **only}

    stack.up(Apply("red/a", alone))
    assert (with_clients(stack), stack.reach(who="admin")) == (["admin"], "nothing")
    assert stack.is_as_planned()

    stack.up(Apply("red/a", {**PRIVATE, "sso-roles": "Admin, Devs"}), code=8)
    assert with_clients(stack) == ["admin"]


@pytest.mark.parametrize("only", [{}, {"sso-roles": "Admin"}])
def test_a_private_host_loses_its_last_role_at_once(stack, only):
    stack.up(Apply("red/a", PRIVATE))
    assert with_clients(stack) == ["admin", "dev"]

    stack.up(Apply("red/a", {"visibility": "private", **only}))

    assert with_clients(stack) == ["admin"]
    assert stack.is_as_planned()


def test_admin_alone_lets_no_user_of_another_ingress_pass(stack):
    stack.up(
        Apply("red/a", {"sso-roles": "Admin"}), Apply("red/a2", {"sso-users": "ann@example.com"})
    )

    passing = [it for it in ("anonymous", "admin", "dev", "ann") if stack.reach(who=it) == "open"]
    assert passing == ["admin"]


def test_a_role_from_the_dashboard_does_not_stay_beside_admin(stack):
    stack.up(Apply("red/a", {"sso-roles": "Admin"}))

    stack.up(Edit("a", "roles", ("Devs",)), Set({"deepReadHours": 0}))

    assert (stack.reach(who="admin"), stack.reach(who="dev") == "open") == ("open", False)


@pytest.mark.parametrize("route", ["routes", "gateway"])
def test_the_denials_of_a_gateway_keep_the_rules_of_a_route_and_wake_no_others(stack, route):
    stack.up(Set({"hostPolicy": {"red": ["*.example.com"]}}), Apply("red/a", SSO, route=route))
    dormant = Edit("a", "rule", "allow path /*"), Edit("a", "applyRules", False)  # noqa: FBT003
    stack.up(*dormant, Gateway(gateway_of("red/a", route), {"rules": "- deny country DE"}))
    assert stack.reach(path="/admin") == "login"

    stack.up(Apply("red/a", SSO | {"rules": "- allow path /admin/*"}, route=route), code=8)
    stack.up(acknowledge="a")

    abroad = doors.VISITS[doors.Visit("anonymous", "abroad", "/admin")]
    assert [stack.reach(path=it) for it in doors.PATHS] == ["login", "open"]
    assert stack.server.reach(full_name("a"), "/admin", abroad) == "denied"
