"""What visitors get from a real Pangolin after edits in its dashboard, and while changes are held.

tests/README.md says what these tests need.
"""

import json
from collections.abc import Iterator
from typing import Any

import pytest

from dev.gateway_api.objects import gateway, listener, route
from dev.pangolin_api.real import listing
from pic.planning.sources.annotations import PREFIX
from tests.engine.visited_site import (
    Site,
    by_hand,
    catch_up,
    gets,
    needs_proxy,
    open_site,
    pic,
    variable,
)
from tests.engine.visiting import LOGIN, NO_ROUTE, REFUSED, Member, echoing, unlocked
from tests.support.facts import mentions
from tests.support.waiting import until

pytestmark = needs_proxy

FINDING, HELD = 6, 8
BLOCK = {"block-access": "true"}
EVERYONE = {"rules": "- allow path /*"}
LOCK = {"password-secret-ref": "lock"}
FIRST, SECOND = "first-open-sesame", "second-open-sesame"


@pytest.fixture
def site(plane, tools, tmp_path) -> Iterator[Site]:
    with open_site(plane, tools, tmp_path) as site:
        yield site


def resources(site: Site) -> list[dict[str, Any]]:
    return list(site.api("GET", listing(site.real.org, "resources"))["resources"])


def with_password(site: Site, word: str, password: str) -> str:
    """Return what a visitor gets who enters a password."""
    token = unlocked(variable("DASHBOARD"), site.id_of(word), "password", password)
    cookie = token and site.proxy.session(site.host(word), token)
    return site.proxy.visit(site.host(word), cookie=cookie)


def signing_in(user: str, password: str) -> Member:
    return Member(*map(variable, (user, password, "DASHBOARD", "INTERNAL")))


def test_a_host_that_was_renamed_by_hand_moves_back(site):
    site.ingress("shop", {"sso": "true"})
    pic(site, 0, "up")
    (row,) = resources(site)
    renamed = {"subdomain": "store", "domainId": row["domainId"]}
    site.api("POST", f"/resource/{row['resourceId']}", renamed)
    gets(site, shop=NO_ROUTE, store=LOGIN)

    run = site.stage.pic("up")
    assert (run.code, "create" in run.changed) == (0, False), run

    gets(site, shop=LOGIN, store=NO_ROUTE)
    assert [it["resourceId"] for it in resources(site)] == [row["resourceId"]]
    assert not site.up().changed
    assert site.stage.pic("up").is_idle


def test_no_report_vouches_for_the_login_of_a_host_with_a_public_twin(site):
    if not (1, 22) <= site.real.version < (1, 27):
        pytest.skip("this Pangolin refuses a second resource of a host")
    site.ingress("twin", {"sso": "true"})
    pic(site, 0, "up")
    path = by_hand(site, "twin", "b")

    # What a visitor gets now depends on the row that Pangolin's database returns first.
    assert "AccessNotManaged" in pic(site, 0, "up")
    assert [it["state"] for it in site.stage.query("status", code=6)["resources"]] == ["error"]
    [told] = site.stage.query("explain", site.host("twin"))["hosts"]
    [notice] = (it for it in told["notices"] if it["reason"] == "AccessNotManaged")
    assert mentions(notice["message"], "By hand")
    assert mentions(told["whoGetsIn"]["sentence"], "By hand")

    site.api("DELETE", path)
    gets(site, twin=LOGIN)
    pic(site, 0, "status")


def test_the_next_run_restores_a_block_rules_and_a_password(site):
    site.stage.settings(readSecrets=True)
    site.secret("lock", {"password": FIRST})
    site.ingress("closed", BLOCK)
    site.ingress("listed", {"rules": "- allow ip 203.0.113.7\n- deny path /*"})
    site.ingress("locked", LOCK)
    pic(site, 0, "up")

    # The password comes alone, because a run for the other two would write it as well.
    site.api("POST", f"/resource/{site.id_of('locked')}/password", {"password": SECOND})
    gets(site, closed=REFUSED, listed=REFUSED, locked=LOGIN)
    assert with_password(site, "locked", SECOND) == "a /"
    assert site.host("locked") in pic(site, 7, "diff", "--expect-no-changes")
    assert site.host("locked") in pic(site, 0, "up")
    until(lambda: with_password(site, "locked", FIRST) == "a /", "the Secret's password passes")
    assert with_password(site, "locked", SECOND) == LOGIN

    site.api("POST", f"/resource/{site.id_of('closed')}", {"blockAccess": False})
    site.api("POST", f"/resource/{site.id_of('listed')}", {"applyRules": False})
    gets(site, closed="a /", listed="a /")
    shown = pic(site, 7, "diff", "--expect-no-changes")
    assert [site.host(it) in shown for it in ("closed", "listed")] == [True, True]
    pic(site, 0, "up")
    gets(site, closed=REFUSED, listed=REFUSED)
    assert not site.up().changed
    assert site.stage.pic("up").is_idle


def test_the_members_of_a_renamed_role_stay_in(site):
    member, admin = signing_in("USER", "PASSWORD"), signing_in("ADMIN", "ADMIN_PASSWORD")
    user = next(it for it in site.real.rows("users") if it["email"] == member.email)
    role = user["roles"][0]
    site.ingress("team", {"sso-roles": role["roleName"]})
    pic(site, 0, "up")
    gets(site, team=LOGIN)

    def visit() -> str:
        return member.visit(site.proxy, site.host("team"), site.id_of("team"))

    admin.post(f"/role/{role['roleId']}", {"name": "Renamed"})
    try:
        pic(site, 0, "up")
        assert visit() == "a /"
        site.ingress("team", {"sso-roles": "Renamed"})
        pic(site, 0, "up")
    finally:
        admin.post(f"/role/{role['roleId']}", {"name": role["roleName"]})
    site.ingress("team", {"sso-roles": role["roleName"]})
    pic(site, 0, "up")
    assert visit() == "a /"


def test_a_health_check_does_not_take_down_a_host_behind_a_gateway(site):
    stage, host = site.stage, site.host("behind")
    stage.plane.install_gateway_api()
    entry = {"gateway": f"{stage.name}/public", "status": "ignore", "target": "gateway"}
    stage.settings(sources=["httproute"], gateways=[{**entry, "service": "gateway:web"}])
    site.gateway_api(gateway(listener(port=site.port_of("gateway")), key=f"{stage.name}/public"))
    rule = {"backendRefs": [{"name": "a", "port": site.port_of("a")}]}
    place = {"hostnames": [host], "parentRefs": [{"name": "public"}]}
    body = route(rule, key=f"{stage.name}/behind", **place)
    body["metadata"]["annotations"] = {f"{PREFIX}health-check-path": "/up"}
    site.gateway_api(body)

    # The stack lists its namespaces, so the Gateway may have routes that pic does not read.
    assert mentions(pic(site, HELD, "up"), host, "pic:namespaces")
    run = site.up()

    assert mentions(run.out + run.err, "TargetCannot", host, f"{PREFIX}health-check-mode")
    targets = f"/resource/{site.id_of('behind')}/targets"
    until(lambda: site.api("GET", targets)["targets"][0]["hcHealth"] == "healthy", "newt agrees")
    gets(site, behind="gateway /")


def test_what_would_bypass_a_whitelist_from_the_dashboard_is_held(site):
    words = ("during", "after", "role")
    for word in words:
        path = by_hand(site, word, emailWhitelistEnabled=True)
        site.api("POST", f"{path}/whitelist", {"emails": ["ann@example.org"]})
        site.ingress(word, EVERYONE if word == "during" else {})
    site.stage.settings(takeOver=[site.host(word) for word in words])
    pic(site, HELD, "up")

    site.ingress("after", EVERYONE)
    site.ingress("role", {"sso-roles": "Devs"})
    run = site.stage.pic("up")
    held = {it["host"] for it in run.report["held"]}
    # The whitelist admits an address that the Ingress with the role does not name.
    assert (run.code, held) == (FINDING, set(map(site.host, words))), run
    catch_up(site)
    gets(site, **dict.fromkeys(words, LOGIN))
    roles = site.api("GET", f"/resource/{site.id_of('role')}/roles")["roles"]
    assert "Devs" not in [it["name"] for it in roles]
    site.up(code=FINDING)
    gets(site, during="a /", after="a /", role=LOGIN)


@pytest.mark.parametrize("max_weakened", [0, 5])
def test_a_take_over_opens_no_path_until_it_is_approved(site, max_weakened):
    host, path = site.host("ci"), by_hand(site, "ci", prefix="/hook")
    only_hook = {("ci", "/"): NO_ROUTE, ("ci", "/hook"): "a /hook", ("ci", "/admin"): NO_ROUTE}
    site.finds(only_hook)
    nice_id = site.api("GET", path)["niceId"]
    targets = site.api("GET", f"{path}/targets")["targets"]
    site.ingress("ci", {})
    site.stage.settings(takeOver=[host], maxWeakened=max_weakened)

    run = site.stage.pic("up")

    catch_up(site)
    site.finds(only_hook)
    assert run.code == HELD, run
    assert [(it["host"], it["verdict"]) for it in run.report["held"]] == [(host, "weakened")]
    assert site.api("GET", path)["niceId"] == nice_id
    assert site.api("GET", f"{path}/targets")["targets"] == targets

    site.up()

    site.finds({("ci", it): f"a {it}" for it in ("/", "/hook", "/admin")})
    assert path == f"/resource/{site.id_of('ci')}"
    assert site.stage.pic("up").is_idle


def test_a_host_that_was_protected_by_hand_does_not_come_back_public(site):
    site.api("POST", f"{by_hand(site, 'locked')}/password", {"password": FIRST})
    path = by_hand(site, "office", applyRules=True)
    allowed = {"action": "ACCEPT", "match": "IP", "value": "203.0.113.7", "priority": 1}
    for rule in (allowed, {"action": "DROP", "match": "PATH", "value": "/*", "priority": 2}):
        site.api("PUT", f"{path}/rule", rule)
    words = ("locked", "office")
    for word in words:
        site.ingress(word, {})
    # With the Service of the protected hosts, this one would be held as their public second name.
    site.ingress("stays", {}, (("/", "Prefix", "b"),))
    site.stage.settings(takeOver=[site.host(word) for word in words])
    pic(site, 0, "up")
    gets(site, locked=LOGIN, office=REFUSED)
    hosts = json.loads(site.stage.workspace.pulumi("stack", "output", "hosts", "--json"))
    assert [hosts[site.host(it)]["access"] for it in words] == ["login", "rules-only"]
    for word in words:
        site.stage.cluster.delete("Ingress", site.stage.name, word)
    pic(site, HELD, "up")
    gets(site, locked=REFUSED, office=REFUSED)
    site.up()

    for word in words:
        site.ingress(word, {})
    pic(site, HELD, "up")

    catch_up(site)
    gets(site, locked=NO_ROUTE, office=NO_ROUTE)
    site.up()
    gets(site, locked="a /", office="a /")


def test_what_closes_arrives_while_a_change_of_the_tunnel_is_held(site):
    site.stage.settings(readSecrets=True, maxRetargeted=1)
    site.secret("lock", {"password": FIRST})
    private = {"visibility": "private", "sso-roles": "Ops"}
    closing = {"block": BLOCK, "sso": {"sso": "true"}, "password": LOCK, "private": private}
    for word in (*closing, "same"):
        site.ingress(word, {})
    site.ingress("rotated", LOCK)
    pic(site, 0, "up")
    gets(site, **dict.fromkeys(closing, "a /"), rotated=LOGIN)
    old, new = site.real.rows("sites")[:2]
    site.stage.settings(defaultTunnel=new["niceId"])
    pic(site, HELD, "up")

    for word, options in closing.items():
        site.ingress(word, options)
    site.secret("lock", {"password": SECOND})
    rows = {it["host"]: it for it in site.stage.query("status", code=6)["resources"]}
    assert [rows[site.host("block")][key] for key in ("state", "access")] == ["error", "public"]
    pic(site, HELD, "up")

    gets(site, block=REFUSED, sso=LOGIN, password=LOGIN, private=NO_ROUTE, same="a /")
    until(lambda: with_password(site, "rotated", SECOND) == "a /", "the new password passes")
    assert with_password(site, "rotated", FIRST) == LOGIN
    assert {it["siteId"] for row in resources(site) for it in row["sites"]} == {old["siteId"]}


def test_a_block_closes_more_ports_than_may_be_removed_and_lets_none_open(site):
    ports, stage = variable("PORTS").split(","), site.stage
    stage.settings(portPolicy={stage.name: ports}, maxRemovals=len(ports) - 1)
    options: dict[str, str] = {}
    for protocol, _, public in (it.partition(":") for it in ports):
        key = f"{PREFIX}{protocol}-ports"
        options[key] = ", ".join(filter(None, (options.get(key), f"{public}:{protocol}")))
    block = {f"{PREFIX}block-access": "true"}
    with echoing("tcp") as tcp, echoing("udp") as udp:
        rows = [{"name": "tcp", "port": tcp}, {"name": "udp", "port": udp, "protocol": "UDP"}]
        spec = {"type": "ExternalName", "externalName": "localhost", "ports": rows}
        stage.cluster.apply("Service", stage.name, "echo", spec, options)
        pic(site, 0, "up")
        until(lambda: all(map(site.proxy.echoes, ports)), "each port echoes")

        stage.cluster.apply("Service", stage.name, "echo", spec, options | block)
        pic(site, 0, "up")
        until(lambda: not any(map(site.proxy.echoes, ports)), "no port echoes")

        stage.cluster.apply("Namespace", "", stage.name, annotations=block)
        stage.cluster.apply("Service", stage.name, "echo", spec, options)
        pic(site, 0, "up")
        assert resources(site) == []
