"""A host whose sources ask for protection is blocked while pic cannot deploy that protection."""

import pytest

from dev.pangolin_api import Visitor
from dev.pangolin_api.store import ACTIONS
from tests.histories import dashboard, objects
from tests.histories.luck import Luck
from tests.histories.steps import Fail, Kill
from tests.support.facts import mentions
from tests.support.rebuilding import NEW_CLUSTER, WAYS, digest, host, new_lab

A = host("a")
OFFICE = "allow cidr 10.0.0.0/8, deny cidr 0.0.0.0/0, deny cidr ::/0"
COUNTRIES = "pass country NL, deny cidr 0.0.0.0/0, deny cidr ::/0"
LATE = {"password_secret_ref": "late"}
REQUIRED = {"require_login": "true"}
ADMIN_LOGIN = {"rules": "pass path /admin/*, allow path /*"}
NO_REMOVALS = {"maxRemovals": 0, "maxRemovalRatio": 0}


@pytest.fixture
def lab():
    with new_lab() as lab:
        lab.settings["hostPolicy"] = {name: ["*.example.com"] for name in ("red", "blue")}
        lab.settings["readSecrets"] = True
        lab.expose("c", namespace="blue")
        yield lab


def deploy(lab, way="own", **annotations):
    lab.expose("a", way, **annotations)
    return lab.up()


def create_secret(lab):
    lab.site.put("Secret", "red", "late", objects.secret("red", "first"))


def observe(lab, path="/"):
    """Return what a stranger meets at the host."""
    routes = [route for route in lab.server.routes if route.host == A]
    if any(route.reach(path, Visitor()) == "open" for route in routes):
        return "public"
    lives = dashboard.lives(lab.server.store, "a")
    if not lives:
        return "absent"
    return "blocked" if lives[0].door.blocked else "protected"


def deploy_with_dashboard_login(lab, way="own", *, part="password", value=True):
    deploy(lab, way)
    dashboard.edit(lab.server, "a", part, value)
    return deploy(lab, way, **REQUIRED)


@pytest.mark.parametrize("way", WAYS)
def test_a_late_secret_blocks_a_public_host_until_it_arrives(lab, way):
    deploy(lab, way)

    assert (deploy(lab, way, **LATE).code, observe(lab)) == (6, "blocked")
    status = lab.pic("status")
    assert status.code == 6
    assert mentions(status.out, "blocked", "red/late")

    create_secret(lab)
    assert (lab.up().code, observe(lab)) == (0, "protected")


@pytest.mark.parametrize(
    ("way", "annotations"),
    [
        *((way, LATE) for way in WAYS),
        ("own", {"bare": {"sso-roles": "Ops"}}),
        ("own", {"bare": {"rules": OFFICE}}),
        ("own", {"blok_acess": "true"}),
        ("gateway", {"login": "true"}),
        ("own", {"allowed_emails": "ann@example.com"}),
        ("own", {"bare": {"visibility": "private"}}),
        ("own", {**LATE, **ADMIN_LOGIN}),
        ("own", {**LATE, "sso": "false", "rules": "allow path /api/*"}),
    ],
)
def test_the_block_ends_when_the_source_no_longer_asks(lab, way, annotations):
    deploy(lab, way)
    deploy(lab, way, **annotations)

    assert (lab.up().code, observe(lab), lab.pic("status").code) == (6, "blocked", 6)
    assert (deploy(lab, way).code, observe(lab)) == (0, "public")


@pytest.mark.parametrize(
    "annotations",
    [
        {"rules": COUNTRIES, "backend_scheme": "wrong"},
        {**LATE, "rules": "allow path /*"},
        {**REQUIRED, "rules": "allow path /*"},
        {"colour": "blue"},
        {"tls_secret_ref": "door"},
        {"bare": {"visibility": "external", "rules": "team-a"}},
        {"bare": {"networking.knative.dev/visibility": "cluster-local", "a.example/auth": "true"}},
        {"require_login": "false"},
    ],
)
def test_a_request_that_admits_strangers_blocks_nothing(lab, annotations):
    lab.settings["foreignProtection"] = "hold"
    deploy(lab)

    deploy(lab, **annotations)

    assert observe(lab) == "public"


def test_another_namespace_cannot_block_a_host(lab):
    deploy(lab)
    lab.expose("a", namespace="blue", **LATE, **REQUIRED)

    lab.up()

    assert observe(lab) == "public"


def test_a_source_that_has_lost_its_host_can_still_block_it(lab):
    deploy(lab)
    lab.settings |= {"hostPolicy": {"blue": ["*.example.com"]}, **NO_REMOVALS}

    run = deploy(lab, **LATE)

    assert (run.held, observe(lab)) == ({A: {"removed"}}, "blocked")


def test_the_block_stays_temporary_while_a_removal_is_held(lab):
    deploy(lab)
    deploy(lab, **LATE)
    lab.delete("a")

    runs = [lab.up(**NO_REMOVALS), lab.up(**NO_REMOVALS)]

    assert (digest(runs[0], A), observe(lab)) == (digest(runs[1], A), "blocked")
    assert (deploy(lab).code, observe(lab)) == (0, "public")


def test_the_block_stays_temporary_after_the_loss_of_the_state(lab):
    deploy(lab)
    deploy(lab, **LATE)
    lab.site.lose_state("prod")
    lab.up()
    create_secret(lab)

    assert (lab.up().code, observe(lab)) == (0, "protected")


def test_the_guard_compares_with_the_access_before_the_block(lab):
    deploy(lab, rules="deny path /admin/*")
    deploy(lab, **LATE)

    assert observe(lab) == "blocked"
    assert (deploy(lab).held, observe(lab)) == ({A: {"weakened"}}, "public")


def test_a_block_that_the_source_adds_meanwhile_needs_an_approval_to_end(lab):
    deploy(lab)
    deploy(lab, **LATE)
    deploy(lab, block_access="true", **LATE)

    assert (deploy(lab).held, observe(lab)) == ({A: {"weakened"}}, "blocked")


@pytest.mark.parametrize("writes", [0, 1])
def test_a_run_that_is_killed_while_it_lifts_the_block_costs_no_approval(lab, writes):
    deploy(lab)
    deploy(lab, **LATE)
    create_secret(lab)
    lab.server.luck = Luck(Kill(after=writes, of="write"))
    lab.site.up("prod", lab.settings, full=False)
    assert lab.server.luck.struck
    assert observe(lab) != "public"
    lab.server.luck = Luck()

    assert (lab.up().code, observe(lab)) == (0, "protected")


@pytest.mark.slow
@pytest.mark.parametrize("status", [403, 502])
@pytest.mark.parametrize("expected", ["protected", "blocked"])
def test_a_failed_read_neither_blocks_nor_lifts_a_block(lab, expected, status):
    deploy_with_dashboard_login(lab, value=expected == "protected")

    for requests in range(12):
        lab.server.luck = Luck(Fail(after=requests, of="request", status=status))
        lab.site.up("prod", lab.settings, full=True)
        assert observe(lab) == expected


def test_a_shared_policy_that_admits_everyone_gets_the_block(lab):
    deploy(lab, sso="true")
    dashboard.edit(lab.server, "a", "policy", "open")

    lab.up("--full")
    assert observe(lab) == "blocked"

    dashboard.edit(lab.server, "a", "policy", None)
    assert (lab.up().code, observe(lab)) == (0, "protected")


@pytest.mark.parametrize("way", WAYS)
def test_a_required_login_follows_the_dashboard(lab, way):
    assert (deploy_with_dashboard_login(lab, way).code, observe(lab)) == (0, "protected")

    dashboard.edit(lab.server, "a", "password", value=False)
    assert (lab.up().code, observe(lab), lab.pic("status").code) == (6, "blocked", 6)

    dashboard.edit(lab.server, "a", "pincode", value=True)
    assert (lab.up().code, observe(lab)) == (0, "protected")


@pytest.mark.parametrize(
    ("part", "value"), [("basic", True), ("whitelist", ("eve@example.org",)), ("policy", "login")]
)
def test_any_login_method_is_enough(lab, part, value):
    run = deploy_with_dashboard_login(lab, part=part, value=value)

    assert (run.code, observe(lab)) == (0, "protected")


@pytest.mark.parametrize(
    "annotations",
    [REQUIRED, {**REQUIRED, "sso": "false"}, {"require_login": "ture"}, {"require_logn": "true"}],
)
def test_a_new_host_without_its_required_login_is_refused(lab, annotations):
    # With hold, the misspelt key would be the only cause that pic names.
    lab.settings |= {"defaultLogin": True, "foreignProtection": "warn"}

    run = deploy(lab, **annotations)

    assert observe(lab) == "absent"
    assert mentions(run.out + run.err, "k8s.io/sso", "password-secret-ref")


def test_a_route_cannot_lift_the_requirement_of_its_gateway(lab):
    deploy(lab, "gateway")
    gateway = objects.gateway({"require-login": "true"}, admits=True)
    lab.site.put("Gateway", "edge", "public", gateway)

    deploy(lab, "gateway", require_login="false", rules="allow path /*")

    assert observe(lab) == "blocked"


@pytest.mark.parametrize(("has_password", "expected"), [(True, "protected"), (False, "blocked")])
def test_a_take_over_counts_the_login_of_the_resource(lab, has_password, expected):
    targets = ("/ web.red.svc.cluster.local:80",)
    dashboard.create(lab.server, "a", {"password": has_password}, private=False, targets=targets)
    number = lab.ids[A]
    lab.settings["takeOver"] = [A]

    run = deploy(lab, **REQUIRED)

    assert (run.code, lab.ids[A], observe(lab)) == (0 if has_password else 6, number, expected)
    assert lab.server.store.resources[number]["niceId"].startswith("pic-")


def test_sso_from_the_dashboard_is_held_and_its_approval_blocks(lab):
    run = deploy_with_dashboard_login(lab, part="sso")
    assert (run.held, observe(lab)) == ({A: {"weakened"}}, "protected")

    assert (lab.up("--acknowledge", digest(run, A)).code, observe(lab)) == (6, "blocked")


@pytest.mark.parametrize("meanwhile", ["blocked", "absent"])
def test_dropping_the_requirement_of_a_host_without_a_login_is_held(lab, meanwhile):
    deploy(lab)
    deploy(lab, **REQUIRED)
    if meanwhile == "absent":
        lab.delete("a")
        lab.up()
        lab.site.pause(days=2)

    runs = [deploy(lab), lab.up()]

    assert (digest(runs[0], A), observe(lab)) == (digest(runs[1], A), meanwhile)
    assert (lab.up("--acknowledge", digest(runs[0], A)).code, observe(lab)) == (0, "public")


def test_an_error_in_the_source_does_not_drop_the_requirement(lab):
    deploy(lab)
    deploy(lab, **REQUIRED)

    deploy(lab, backend_scheme="wrong")

    assert observe(lab) == "blocked"
    assert (deploy(lab).held, observe(lab)) == ({A: {"weakened"}}, "blocked")


def test_a_login_replaces_the_requirement_without_an_approval(lab):
    deploy(lab)
    deploy(lab, **REQUIRED)

    assert (deploy(lab, sso_roles="Ops").code, observe(lab)) == (0, "protected")


def test_a_host_with_a_login_may_drop_the_requirement(lab):
    deploy_with_dashboard_login(lab)

    assert (deploy(lab).code, observe(lab)) == (0, "protected")


def test_the_requirement_replaces_the_login_of_another_controller(lab):
    deploy_with_dashboard_login(lab)
    auth = {"nginx.ingress.kubernetes.io/auth-url": "https://auth.example.org/"}

    run = deploy(lab, bare=auth, **REQUIRED)

    assert (run.code, observe(lab)) == (0, "protected")
    assert "ForeignProtection" not in run.out + run.err


@pytest.mark.parametrize(
    "login",
    [
        {"nginx.ingress.kubernetes.io/auth-url": "https://auth.example.org/"},
        {"ingress.pomerium.io/allow_any_authenticated_user": "true"},
    ],
)
def test_a_list_of_countries_does_not_replace_such_a_login(lab, login):
    deploy(lab, bare=login, rules=COUNTRIES)

    assert observe(lab) == "absent"


def test_a_login_counts_although_its_ingress_loses_the_host_to_a_route(lab):
    deploy(lab, "gateway", sso="true", rules="allow path /*")

    run = deploy(lab, sso="true")

    assert observe(lab) == "blocked"
    assert mentions(run.out + run.err, "gets in   Ingress red/a", "asks for a protection")


@pytest.mark.parametrize("rules", [OFFICE, "allow path /*"])
def test_a_missing_login_that_causes_no_block_is_reported(lab, rules):
    run = deploy(lab, rules=rules, **REQUIRED)

    assert mentions(run.out + run.err, "there is no login", "password-secret-ref")
    assert lab.pic("status").code == 6


@pytest.mark.parametrize(
    ("action", "annotations"),
    [("setResourcePassword", LATE), ("createResourceRule", {"rules": OFFICE})],
)
def test_a_protection_that_pangolin_refuses_blocks_the_host(lab, action, annotations):
    deploy(lab)
    create_secret(lab)
    lab.server.allow(lab.server.key, "home", set(ACTIONS) - {action})

    runs = [deploy(lab, **annotations), lab.up()]

    assert ([run.code for run in runs], observe(lab)) == ([6, 6], "blocked")
    lab.server.allow(lab.server.key, "home", set(ACTIONS))
    assert (lab.up().code, observe(lab)) == (0, "protected")


@pytest.mark.parametrize("way", WAYS)
def test_a_login_for_some_paths_blocks_the_host_until_it_arrives(lab, way):
    deploy(lab, way)

    deploy(lab, way, **LATE, **ADMIN_LOGIN)
    assert observe(lab, "/admin/users") == "blocked"

    create_secret(lab)
    assert (lab.up().code, observe(lab), observe(lab, "/admin/users")) == (0, "public", "protected")


def test_a_login_for_some_paths_counts_without_its_prefix(lab):
    deploy(lab)

    deploy(lab, bare={"sso-roles": "Ops"}, **ADMIN_LOGIN)

    assert observe(lab, "/admin/users") == "blocked"


def test_a_new_host_that_requires_a_login_for_some_paths_is_refused(lab):
    deploy(lab, **REQUIRED, **ADMIN_LOGIN)

    assert observe(lab) == "absent"


def test_a_login_for_some_paths_may_come_from_the_dashboard(lab):
    deploy(lab, **ADMIN_LOGIN)
    lab.expose("a", **REQUIRED, **ADMIN_LOGIN)

    for has_password in (True, False, True):
        dashboard.edit(lab.server, "a", "password", has_password)
        assert (lab.up().code, observe(lab)) == ((0, "public") if has_password else (6, "blocked"))
        assert observe(lab, "/admin/users") != "public"


@pytest.mark.slow
@pytest.mark.parametrize("status", [403, 502])
def test_a_failed_read_does_not_block_a_login_for_some_paths(lab, status):
    deploy(lab, **ADMIN_LOGIN)
    dashboard.edit(lab.server, "a", "password", value=True)
    deploy(lab, **REQUIRED, **ADMIN_LOGIN)

    for requests in range(12):
        lab.server.luck = Luck(Fail(after=requests, of="request", status=status))
        lab.site.up("prod", lab.settings, full=True)
        assert (observe(lab), observe(lab, "/admin/users")) == ("public", "protected")


def test_a_refused_password_for_some_paths_blocks_the_host(lab):
    deploy(lab)
    create_secret(lab)
    lab.server.forbid("setResourcePassword")

    deploy(lab, **LATE, **ADMIN_LOGIN)

    assert observe(lab, "/admin/users") == "blocked"


def test_a_login_for_some_paths_covers_all_paths_while_the_new_allow_waits(lab):
    deploy(lab, sso="true", **ADMIN_LOGIN)

    run = deploy(lab, sso="true", rules="allow cidr 10.0.0.0/8")

    assert (run.held, observe(lab)) == ({A: {"weakened"}}, "protected")


@pytest.mark.parametrize("trouble", ["kill", "lost state", "new cluster"])
def test_the_job_fails_for_a_mistaken_block_after_trouble_too(lab, trouble):
    deploy(lab)
    lab.expose("a", sso_role="Ops")
    if trouble == "kill":
        lab.server.luck = Luck(Kill(0, of="write"))
    assert lab.up("--check-protection").code == (None if trouble == "kill" else 6)
    lab.server.luck = Luck()
    if trouble == "lost state":
        lab.site.lose_state("prod")
    elif trouble == "new cluster":
        lab.rebuild(NEW_CLUSTER)
        lab.expose("c", namespace="blue")
        lab.expose("a", sso_role="Ops")

    run = lab.up("--check-protection")

    assert (run.code, observe(lab)) == (6, "blocked")
    assert mentions(run.err.partition("the check of protections")[2], A, "blocked", "sso-role ")
    assert "no protection missing" not in run.out


def test_a_hold_does_not_promise_to_end_the_block_for_an_invalid_value(lab):
    deploy(lab, sso_roles="Ops")

    (held,) = deploy(lab, sso_roles="Ops, Member", block_access="flase").report["held"]

    assert "until you approve" not in held["reason"]


def test_the_status_blames_no_hold_for_the_block_of_an_unfinished_move(lab):
    deploy(lab)
    lab.delete("a")
    lab.expose("a", namespace="blue")
    lab.settings["maxMoves"] = 5
    lab.server.luck = Luck(Kill(after=0, of="write"))
    lab.site.up("prod", lab.settings, full=False)
    lab.server.luck = Luck()
    lab.expose("a", namespace="blue", backend_scheme="ftp")

    before = lab.pic("status")
    assert (lab.up().held, observe(lab)) == ({}, "blocked")
    after = lab.pic("status")

    for status, state in (before, "the next deployment takes it down"), (after, "1 host is down"):
        assert mentions(status.out, state, "its move to namespace blue", "The status fails")
        assert "hold" not in status.out
