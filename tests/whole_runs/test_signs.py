"""A protection that requests bypass counts by its value and at its own paths, whatever has it."""

import pytest

from tests.histories import dashboard, filters, objects
from tests.support.signs import (
    BASIC,
    CARRIERS,
    HARMLESS,
    MIDDLEWARES,
    NGINX,
    OIDC,
    SURE,
    UNCLEAR,
    put_middleware,
    put_policy,
    with_filters,
)
from tests.support.visits import AUTH_URL, FAILED, HELD, HOST, OK, rule, visited_host

WEB, ADMIN = "web.red", "admin.red"
ROOT, AT_ADMIN = {"/": "web"}, {"/admin": "admin"}
DENY_LIST = {f"{NGINX}denylist-source-range": "192.0.2.0/24"}
EXTERNAL = {"type": "ExternalAuth", "externalAuth": {"backendRef": {"name": "auth", "port": 80}}}
slow = pytest.mark.slow


@pytest.fixture
def host():
    with visited_host() as host:
        yield host


def list_codes(host, count=2):
    return [host.job().code for _ in range(count)]


def answers(host):
    return host.answer("/"), host.answer("/admin/x")


def accept(host):
    (finding,) = host.job().report["findings"]
    assert host.up("--acknowledge", finding["digest"]).code == OK


def has_backend(host, service):
    return any(target["ip"].startswith(f"{service}.") for target in host.targets)


@slow
@pytest.mark.parametrize("login", [{}, {"sso": "true"}], ids=["public", "login"])
@pytest.mark.parametrize("is_live", [False, True], ids=["new", "live"])
@pytest.mark.parametrize("name", CARRIERS)
def test_each_class_acts_alike_through_each_carrier(host, name, is_live, login):
    strength, is_route, write = CARRIERS[name]
    if is_route:
        host.route(rule("/"), **login)
        host.route(rule("/admin", "admin"), name="admin") if is_live else None
    else:
        host.write(ROOT, **login)
        host.write(AT_ADMIN, "admin") if is_live else None
    host.deploy()

    write(host)

    is_served, codes = True, [OK, OK]
    if not login and strength != HARMLESS:
        is_served = is_live and strength == UNCLEAR
        codes = [FAILED if is_live else OK, FAILED if is_served else OK]
    assert list_codes(host) == codes
    assert (has_backend(host, "admin"), host.is_blocked) == (is_served, False)
    assert answers(host) == (("", "") if login else (WEB, ADMIN if is_served else ""))


def test_the_table_has_each_class():
    assert {strength for strength, _, _ in CARRIERS.values()} == {SURE, UNCLEAR, HARMLESS}


def deploy_two_sources(host, **annotations):
    host.write(ROOT, **annotations)
    host.write(AT_ADMIN, "admin")
    host.deploy()


def test_a_path_closes_and_reopens_with_its_middleware(host):
    deploy_two_sources(host)
    host.write(AT_ADMIN, "admin", bare={MIDDLEWARES: put_middleware(host, BASIC)})

    run = host.job()

    assert (run.code, answers(host)) == (FAILED, (WEB, ""))
    assert "loses /admin" in " ".join(run.err.split())
    assert host.is_settled()
    put_middleware(host, {"compress": {}})
    assert (host.job().code, answers(host)) == (OK, (WEB, ADMIN))


@pytest.mark.parametrize(
    ("annotations", "is_closed"),
    [
        ({"rules": "deny path /admin/*"}, False),
        ({"rules": "deny path /admin/secret/*"}, True),
        ({"rules": "pass path /admin/*"}, True),
        ({"sso": "true", "rules": "pass path /admin/*, allow path /*"}, False),
        ({"sso": "true", "rules": "allow path /hook/*"}, False),
        ({"sso": "true", "rules": "allow cidr 10.0.0.0/8"}, False),
        ({"sso": "true", "rules": "allow path /admin/hook"}, True),
        ({"sso": "true", "rules": "allow country DE"}, True),
        ({"sso": "false"}, True),
    ],
)
@slow
def test_a_sign_counts_exactly_if_a_stranger_reaches_its_path(host, annotations, is_closed):
    deploy_two_sources(host, **annotations)
    host.write(AT_ADMIN, "admin", bare=AUTH_URL)

    assert list_codes(host) == [FAILED if is_closed else OK, OK]
    assert (has_backend(host, "admin"), has_backend(host, "web")) == (not is_closed, True)


def test_an_exception_that_another_source_serves_does_not_count(host):
    host.write(ROOT, bare=AUTH_URL, sso="true", rules="allow path /hook/*")
    host.write({"/hook": "docs"}, "hook")

    assert (host.job().code, has_backend(host, "web"), host.answer("/hook")) == (
        OK,
        True,
        "docs.red",
    )


def test_the_own_exception_of_a_live_source_fails_and_locks_nobody_out(host):
    own = {"sso": "true", "rules": "allow path /hook/*"}

    run = host.change(own, own | {"bare": AUTH_URL})

    assert (run.code, host.is_blocked, host.answer("/hook/x")) == (FAILED, False, WEB)


def test_a_held_login_keeps_a_path_until_it_goes(host):
    deploy_two_sources(host, sso="true")
    host.write(ROOT)
    host.write(AT_ADMIN, "admin", bare=AUTH_URL)

    run = host.up()

    assert (run.code, has_backend(host, "admin")) == (HELD, True)
    assert (host.approve(host.up()).code, answers(host)) == (FAILED, (WEB, ""))


def test_a_password_from_the_dashboard_keeps_a_live_path(host):
    deploy_two_sources(host)
    host.edit("password", value=True)
    host.write(AT_ADMIN, "admin", bare=AUTH_URL)

    assert (list_codes(host), has_backend(host, "admin")) == ([OK, OK], True)


def test_a_required_certificate_concerns_every_path(host):
    deploy_two_sources(host)
    host.write(AT_ADMIN, "admin", bare={f"{NGINX}auth-tls-secret": "red/ca"})

    assert (list_codes(host), host.is_blocked) == ([FAILED, FAILED], True)


def test_a_sign_on_a_repeated_path_counts_too(host):
    host.write(ROOT | AT_ADMIN)
    host.site.pause(seconds=10)
    host.write(AT_ADMIN, "admin", bare=AUTH_URL)

    assert (host.job().code, answers(host)) == (OK, (WEB, ""))


@pytest.mark.parametrize(("sign", "served"), [(AUTH_URL, ""), (DENY_LIST, ADMIN)])
def test_a_deleted_host_returns_as_it_was(host, sign, served):
    deploy_two_sources(host)
    host.write(AT_ADMIN, "admin", bare=sign)
    code = list_codes(host)[-1]
    dashboard.remove(host.server, HOST)

    assert (host.job().code, answers(host)) == (code, (WEB, served))


def test_a_deleted_host_returns_with_its_accepted_finding(host):
    host.change({}, {"bare": DENY_LIST})
    accept(host)
    dashboard.remove(host.server, HOST)

    assert (list_codes(host), host.answer()) == ([OK, OK], WEB)


def test_a_live_path_with_an_unclear_sign_gets_no_other_backend(host):
    deploy_two_sources(host)
    host.write({"/admin": "docs", "/more": "docs"}, "admin", bare=DENY_LIST)

    assert (host.job().code, answers(host), host.answer("/more")) == (FAILED, (WEB, ADMIN), "")


def test_a_block_outlasts_the_middleware_that_pic_can_no_longer_read(host):
    host.change({}, {"bare": {MIDDLEWARES: put_middleware(host, BASIC)}})
    host.delete("Middleware", "door")

    assert (list_codes(host), host.is_blocked) == ([FAILED, FAILED], True)
    host.write(bare={MIDDLEWARES: "headers@file"})
    assert (host.job().code, host.answer()) == (FAILED, WEB)


def test_an_accepted_middleware_fails_again_once_it_does_something_else(host):
    named = {"bare": {MIDDLEWARES: put_middleware(host, {"stripPrefix": {"prefixes": ["/a"]}})}}
    host.change({}, named)
    accept(host)
    put_middleware(host, {"plugin": {"oidc": {"url": "https://id.example.org"}}})

    assert host.job().code == FAILED


@pytest.mark.parametrize(
    ("listener", "route", "is_exempt"),
    [
        ({"cors": {}}, None, True),
        (None, {"cors": {}}, True),
        (None, {"mergeType": "JSONMerge"}, False),
    ],
)
@slow
def test_the_most_specific_policy_replaces_the_others(host, listener, route, is_exempt):
    host.route(rule("/"))
    host.deploy()
    put_policy(host, OIDC, "Gateway", "direct")
    if listener:
        put_policy(host, listener, "Gateway", "direct", section="http")
    if route:
        put_policy(host, route, "HTTPRoute", "a")

    assert (host.job().code, host.answer()) == ((OK, WEB) if is_exempt else (FAILED, ""))


def test_a_policy_for_one_rule_closes_only_its_path(host):
    host.route(rule("/"), rule("/admin", "admin") | {"name": "admin"})
    put_policy(host, OIDC, "HTTPRoute", "a", section="admin")

    assert (host.job().code, answers(host)) == (OK, (WEB, ""))


@pytest.mark.parametrize(("added", "served", "code"), [(EXTERNAL, "", OK), ("plugin", WEB, FAILED)])
def test_a_sign_on_a_rule_with_a_condition_is_not_overlooked(host, added, served, code):
    host.route(rule("/"))
    host.deploy()
    posting = with_filters(
        rule("/admin"), added if added is EXTERNAL else filters.name_middleware(added)
    )
    posting["matches"][0]["method"] = "POST"
    host.route(rule("/"), posting)

    assert (list_codes(host)[-1], answers(host)) == (code, (WEB, served))


def test_a_live_port_that_gains_source_ranges_fails(host):
    host.settings["portPolicy"] = {"red": ["tcp:15432"]}
    body = objects.ports({"tcp-ports": "15432:5432"})
    host.site.put("Service", "red", "db", body)
    host.deploy()
    body["spec"] |= {"type": "LoadBalancer", "loadBalancerSourceRanges": ["10.0.0.0/8"]}
    host.site.put("Service", "red", "db", body)

    assert list_codes(host) == [FAILED, FAILED]
    accept(host)
    assert any(route.host == "tcp:15432" for route in host.server.routes)


@pytest.mark.parametrize("pattern", ["/admin(/|$)(.*)", "/admin*", "/admin/*", "/(admin|debug)/.*"])
@pytest.mark.parametrize("service", ["admin", "gone"])
@slow
def test_a_closed_pattern_closes_what_it_means(host, pattern, service):
    host.write(ROOT)
    host.deploy()
    host.write({pattern: service}, "admin", bare=AUTH_URL if service == "admin" else {})

    assert (list_codes(host), answers(host), host.answer("/shop")) == ([OK, OK], (WEB, ""), WEB)
    assert host.is_settled()


@pytest.mark.parametrize("pattern", ["/(?!public)admin", "/(.*)"])
@pytest.mark.parametrize("service", ["admin", "gone"])
@slow
def test_a_pattern_that_pic_cannot_close_refuses_a_new_host_and_fails_a_live_one(
    host, pattern, service
):
    def write_pattern():
        host.write({pattern: service}, "admin", bare=AUTH_URL if service == "admin" else {})

    host.write(ROOT)
    write_pattern()
    assert (host.job().code, host.id) == (OK, None)
    host.delete("Ingress", "admin")
    host.deploy()
    write_pattern()

    assert (list_codes(host), host.answer()) == ([FAILED, FAILED], WEB)
    assert [target["port"] for target in host.targets] == [80]


def test_sso_false_excuses_only_the_signs_of_its_first_deployment(host):
    host.write(bare=DENY_LIST, sso="false")
    assert (host.job().code, host.answer()) == (OK, WEB)
    host.write(ROOT | {"/more": "docs"}, bare=dict.fromkeys(DENY_LIST, "192.0.2.1"), sso="false")
    assert (host.job().code, host.answer("/more")) == (OK, "docs.red")

    host.write(ROOT | AT_ADMIN, bare=DENY_LIST | AUTH_URL, sso="false")

    assert (list_codes(host), answers(host)) == ([FAILED, FAILED], (WEB, ""))
    host.write(bare=DENY_LIST, sso="false")
    assert host.job().code == OK


def test_sso_false_does_not_excuse_a_middleware_that_becomes_a_login(host):
    host.write(bare={MIDDLEWARES: put_middleware(host, {"compress": {}})}, sso="false")
    host.deploy()
    put_middleware(host, BASIC)

    assert (list_codes(host), host.answer()) == ([FAILED, FAILED], WEB)


def test_sso_false_goes_on_excusing_a_middleware_that_was_unread(host):
    host.write(bare={MIDDLEWARES: "red-door@kubernetescrd"}, sso="false")
    host.deploy()
    put_middleware(host, {"addPrefix": {"prefix": "/public"}})
    assert list_codes(host) == [OK, OK]
    host.delete("Middleware", "door")
    assert host.job().code == OK

    put_middleware(host, BASIC)

    assert host.job().code == FAILED


def test_the_advice_names_the_paths_that_sso_false_makes_public(host):
    host.write(ROOT)
    host.write({"/admin": "admin", "/debug": "admin"}, "admin", bare=AUTH_URL)

    assert "to false to make /admin, /debug public" in " ".join(host.job().err.split())
