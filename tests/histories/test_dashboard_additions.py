"""No deletion, and no edit of a backend, silently loses what the dashboard has added."""

import json

import pytest

from dev.pangolin_api import V1_18, V1_22, V1_27
from dev.pangolin_api.messages import Refusal
from tests.histories import dashboard, objects
from tests.histories.luck import Luck
from tests.histories.steps import Kill
from tests.support.facts import mentions
from tests.support.rebuilding import digest, host, new_lab

HOST, PORT = host("a"), "tcp:15000"
CHECK = {"hcEnabled": True, "hcPath": "/ready", "hcPort": 80, "hcMode": "http", "hcMethod": "GET"}
TIMING = {"hcInterval": 30, "hcUnhealthyInterval": 30, "hcTimeout": 9}
slow = pytest.mark.slow


@pytest.fixture
def lab():
    with new_lab() as lab:
        lab.settings |= {"targets": ["pangolin-api"], "portPolicy": {"red": [PORT]}}
        lab.expose("c")
        yield lab


def ask(lab, method, path, body):
    return dashboard._ask(lab.server, method, path, body)  # noqa: SLF001


def list_backends(lab, name=HOST):
    return lab.server.store.targets_of(lab.ids[name])


def add_check(lab, timing=TIMING):
    (target,) = list_backends(lab)
    address = {name: target[name] for name in ("siteId", "ip", "port")}
    check = CHECK | timing | {"hcHostname": target["ip"], "hcScheme": "http"}
    ask(lab, "POST", f"/target/{target['targetId']}", address | check)


def add_spare(lab):
    spare = {"siteId": lab.server.site_id, "ip": "172.16.0.9", "port": 80, "method": "http"}
    ask(lab, "PUT", f"/resource/{lab.ids[HOST]}/target", spare | {"enabled": False})


def set_field(**fields):
    return lambda lab: ask(lab, "POST", f"/resource/{lab.ids[HOST]}", fields)


def add_redirect(lab, **fields):
    redirect = {"name": "old", "destinationHost": "https://new.example.org", **fields}
    ask(lab, "PUT", "/org/home/redirect", {"resourceId": lab.ids[HOST], **redirect})


ADDITIONS = {
    "redirect of /old": lambda lab: add_redirect(lab, matchPath="/old"),
    "disabled redirect": lambda lab: add_redirect(lab, enabled=False),
    "identity headers": set_field(forwardIdentityHeaders=False),
    "log of requests": set_field(requestLogging=False),
    "health check": add_check,
    "health check of": lambda lab: add_check(lab, timing={}),
    "disabled target": add_spare,
    "sticky": set_field(stickySession=True),
    "a.internal": set_field(tlsServerName="a.internal"),
    "share link": lambda lab: dashboard.edit(lab.server, "a", "link", value=True),
}


def deploy(lab, **annotations):
    lab.expose("a", **annotations)
    assert lab.up().code == 0


def describe_resource(lab):
    """Return all of the resource, but for what Pangolin observes by itself."""
    backends = [row | {"hcHealth": None} for row in list_backends(lab)]
    return dict(lab.server.store.resources[lab.ids[HOST]]), backends


def assert_quiet(lab):
    known = len(lab.server.writes)
    assert (lab.up("--full").code, lab.server.writes[known:]) == (0, [])


@pytest.mark.parametrize("is_switched_off", [False, pytest.param(True, marks=slow)])
@pytest.mark.parametrize("addition", ADDITIONS)
def test_a_host_with_an_addition_is_closed_and_returns_whole(lab, addition, is_switched_off):
    deploy(lab)
    ADDITIONS[addition](lab)
    before = describe_resource(lab)
    lab.expose("a", enabled="false") if is_switched_off else lab.delete("a")

    first, second = lab.up(), lab.up()

    assert (first.code, second.code, describe_resource(lab)[0]["blockAccess"]) == (8, 8, True)
    assert addition in second.report["held"][0]["reason"]
    deploy(lab)
    assert describe_resource(lab) == before
    assert_quiet(lab)


def test_an_approved_deletion_names_what_it_loses(lab):
    deploy(lab)
    add_check(lab)
    lab.delete("a")
    approval = digest(lab.up(), HOST)

    review = lab.pic("diff", "--output", "json", acknowledge=approval)

    (removal,) = json.loads(review.out)["removed"]
    assert removal["loses"] == ["the health check of web.red.svc.cluster.local:80"]
    assert (lab.up("--acknowledge", approval).code, HOST in lab.ids) == (0, False)


def test_what_the_key_may_not_list_holds_a_deletion(lab):
    deploy(lab, sso="true")
    lab.server.forbid("listAccessTokens")
    lab.delete("a")

    run = lab.up()

    assert (set(run.held), lab.server.reach(HOST)) == ({HOST}, "blocked")
    assert (lab.up("--acknowledge", digest(run, HOST)).code, HOST in lab.ids) == (0, False)


def test_a_further_redirect_needs_a_new_approval(lab):
    deploy(lab)
    add_redirect(lab)
    lab.delete("a")
    approval = digest(lab.up(), HOST)
    add_redirect(lab, matchPath="/new")

    run = lab.up("--acknowledge", approval)

    assert (run.code, len(lab.server.store.redirects)) == (8, 2)
    assert (lab.up("--acknowledge", digest(run, HOST)).code, HOST in lab.ids) == (0, False)


def test_redirects_that_outlive_a_resource_do_not_hold_it(lab):
    deploy(lab)
    add_redirect(lab, resourceId=None, domainId=lab.server.domain_id, subdomain="a")
    add_redirect(lab, resourceId=lab.ids[host("c")])
    lab.delete("a")

    run = lab.up()

    assert (run.code, run.reasons, HOST in lab.ids) == (0, [], False)


def test_a_key_that_may_not_list_redirects_only_makes_a_removal_say_so(lab):
    lab.server.forbid("listRedirects")
    deploy(lab, sso="true")
    assert (lab.up("--full").reasons, lab.pic("status").code) == ([], 0)
    lab.delete("a")

    run = lab.up()

    assert (run.code, HOST in lab.ids) == (0, False)
    assert mentions(run.out + run.err, "could not check", HOST, "List Redirects")


def test_a_removal_stays_held_if_the_key_loses_the_permission_to_list_redirects(lab):
    deploy(lab)
    add_redirect(lab)
    lab.delete("a")
    lab.up()
    lab.server.forbid("listRedirects")

    run = lab.up()

    assert (run.code, len(lab.server.store.redirects)) == (8, 1)
    assert (lab.up("--acknowledge", digest(run, HOST)).code, HOST in lab.ids) == (0, False)


def test_a_failed_list_of_redirects_holds_a_removal(lab):
    deploy(lab)
    lab.delete("a")
    failure = Refusal(500, "An error occurred").answer
    lab.server.alter = lambda request, answer: failure if "redirects" in request.path else answer

    assert (lab.up().code, lab.server.reach(HOST)) == (8, "blocked")

    lab.server.alter = None
    assert (lab.up().code, HOST in lab.ids) == (0, False)


@pytest.mark.parametrize("verb", [("status",), ("explain", HOST)], ids=lambda verb: verb[0])
def test_a_report_names_only_the_redirects_that_take_requests(lab, verb):
    deploy(lab, sso="true")
    add_redirect(lab, matchPath="/own")
    add_redirect(lab, matchPath="/off", enabled=False)
    of_domain = {"resourceId": None, "domainId": lab.server.domain_id}
    add_redirect(lab, matchPath="/wild", subdomain="*", **of_domain)
    add_redirect(lab, matchPath="/other", subdomain="b", **of_domain)

    result = lab.pic(*verb)

    paths = ("/own", "/off", "/wild", "/other")
    assert (result.code, [path for path in paths if path in result.out]) == (0, ["/own", "/wild"])


@slow
def test_a_check_stays_an_addition_after_its_host_was_kept(lab):
    deploy(lab)
    add_check(lab)
    lab.expose("a", tunnel_name="missing", sso="true")
    lab.up("--full")
    lab.delete("a")

    assert mentions(lab.up().report["held"][0]["reason"], "health check")


@pytest.mark.parametrize(
    "version", [V1_22, *(pytest.param(it, marks=slow) for it in (V1_18, V1_27))]
)
def test_settings_from_annotations_are_no_additions(lab, version):
    lab.server.version = version
    deploy(lab, sso_roles="Ops", sticky_session="true", health_check_path="/ready")
    expose_port(lab)
    assert lab.up().code == 0
    lab.expose("a", enabled="false")
    lab.site.delete("Service", "red", "db")

    assert (lab.up().code, set(lab.ids)) == (0, {host("c")})


def test_the_host_of_a_preview_goes_with_its_additions(lab):
    lab.settings["ephemeral"] = ["red"]
    deploy(lab)
    add_check(lab)
    lab.delete("a")

    assert (lab.up().code, HOST in lab.ids) == (0, False)


def expose_port(lab, **annotations):
    lab.site.put("Service", "red", "db", objects.ports({"tcp-ports": "15000:5432", **annotations}))


def close_port(lab, **annotations):
    """Deploy a port, give it a setting in the dashboard, and remove it."""
    expose_port(lab)
    assert lab.up().code == 0
    row = lab.server.store.resources[lab.ids[None]]
    row["proxyProtocol"] = True
    expose_port(lab, **annotations) if annotations else lab.site.delete("Service", "red", "db")
    return row


@pytest.mark.parametrize("annotations", [{}, {"enabled": "false"}, {"block-access": "true"}])
def test_a_port_with_an_addition_is_disabled_and_returns_whole(lab, annotations):
    row = close_port(lab, **annotations)

    first, second = lab.up(), lab.up()

    assert (first.code, second.code, row["enabled"]) == (8, 8, False)
    assert mentions(second.report["held"][0]["reason"], "PROXY protocol")
    expose_port(lab)
    assert (lab.up().code, row["enabled"], row["proxyProtocol"]) == (0, True, True)
    assert_quiet(lab)


def test_the_approved_deletion_of_a_port_goes_through(lab):
    close_port(lab)

    assert (lab.up("--acknowledge", digest(lab.up(), PORT)).code, None in lab.ids) == (0, False)


def test_a_port_opens_again_after_a_kill(lab):
    row = close_port(lab)
    lab.up()
    expose_port(lab)
    lab.server.luck = Luck(Kill(0, "write"))
    assert lab.up().code is None
    lab.server.luck = Luck()

    assert (lab.up().code, row["enabled"]) == (0, True)


def test_a_port_that_an_administrator_had_disabled_needs_an_approval_to_open(lab):
    row = close_port(lab)
    row["enabled"] = False
    lab.up()
    expose_port(lab)

    assert (lab.up().code, row["enabled"]) == (8, False)


def route(lab, path="/", service="web"):
    body = objects.ingress("a", {}, 80)
    (rule,) = body["spec"]["rules"][0]["http"]["paths"]
    rule["path"], rule["backend"]["service"]["name"] = path, service
    lab.site.put("Ingress", "red", "a", body)
    lab.site.put("Service", "red", service, {"spec": {"ports": [{"port": 80}]}})


def test_a_check_follows_its_service_to_a_new_path_and_a_disabled_backend_stays(lab):
    deploy(lab)
    add_check(lab)
    add_spare(lab)
    assert_quiet(lab)
    route(lab, "/app")

    run = lab.up()

    checked, spare = list_backends(lab)
    assert (run.code, "loses" in run.out) == (0, False)
    assert ("/app" in checked["path"], checked["hcPath"], checked["hcTimeout"]) == (
        True,
        "/ready",
        9,
    )
    assert (spare["ip"], spare["enabled"]) == ("172.16.0.9", False)
    assert_quiet(lab)


@pytest.mark.parametrize(("path", "is_lost"), [("/", False), ("/app", True)])
def test_a_check_is_lost_only_with_both_its_service_and_its_path(lab, path, is_lost):
    deploy(lab)
    add_check(lab)
    route(lab, path, "other")

    assert ("loses: the health check of web.red" in lab.pic("diff").out) == is_lost
    assert (lab.up().code, lab.server.reach(HOST, path)) == (0, "open")
    assert [backend["hcPath"] == "/ready" for backend in list_backends(lab)] == [not is_lost]
    assert_quiet(lab)
