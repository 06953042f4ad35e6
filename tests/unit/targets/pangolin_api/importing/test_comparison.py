"""Tests what an import says that a move would change, and which changes it never proposes."""

import pytest

from tests.support.homelab import CONTROLLER, OFFICE, WEB
from tests.support.wording import says

CHECK = {"hcEnabled": True, "hcHostname": WEB["ip"], "hcPort": 80, "hcInterval": 30}
HTTP_CHECK = CHECK | {"hcMode": "http", "hcScheme": "http", "hcPath": "/up", "hcMethod": "GET"}
ROOT = {"path": "/", "pathMatchType": "prefix"}
SHADOWED = {"path": "/hook", "pathMatchType": "exact", "priority": 1}
API = {"port": 81, "path": "/api", "pathMatchType": "prefix"}


@pytest.mark.parametrize(
    ("targets", "parts", "fact"),
    [
        ([WEB, WEB | API], {}, "/apix"),
        ([WEB | HTTP_CHECK | {"ip": "web.red.svc", "hcHostname": "web.red.svc"}], {}, "timeout"),
        ([WEB | HTTP_CHECK | {"hcMethod": "HEAD"} | ROOT], {}, "method"),
        ([WEB, WEB | {"siteId": OFFICE}], {}, "health check"),
        ([CONTROLLER], {"columns": {"tlsServerName": "inner.example.org"}}, "inner.example.org"),
    ],
    ids=[
        "prefix",
        "check",
        "request",
        "two sites",
        "server name",
    ],
)
def test_a_difference_is_named(lab, targets, parts, fact):
    lab.ingress("red/a", "a")
    lab.resource("a", *targets, **parts)

    entry = lab.proposed()["a"]

    assert entry["outcome"] == "differs", entry["reason"]
    assert says(entry["differences"], fact)


@pytest.mark.parametrize(
    ("targets", "fact"),
    [
        ([CONTROLLER | {"path": "/hook", "pathMatchType": "prefix"}], "/ to web.red:80"),
        ([WEB, WEB | {"port": 81}], "several targets"),
        ([WEB | {"method": "h2c"}], "protocol"),
        ([WEB | {"method": "https"}, WEB | SHADOWED], "/hook to web.red:80"),
    ],
    ids=["a part of a proxy", "two backends", "h2c", "a shadowed scheme"],
)
def test_a_move_that_changes_where_requests_go_is_not_proposed(lab, targets, fact):
    lab.ingress("red/a", "a")
    lab.resource("a", *targets)

    report = lab.proposed()

    assert (report["a"]["outcome"], report.document["manifests"]) == ("stays", [])
    assert says(report["a"]["reason"], fact)


@pytest.mark.parametrize(
    ("dormant", "fact"),
    [({"rules": "- deny country DE"}, "keep out"), ({"sso_roles": "Devs"}, "Devs")],
    ids=["fewer", "more"],
)
def test_a_dormant_annotation_that_would_change_access_stops_the_move(lab, dormant, fact):
    lab.project(maxWeakened=10)
    lab.ingress("red/a", "a", **dormant)
    lab.resource("a", CONTROLLER, sso=True)

    assert says(lab.proposed()["a"]["reason"], fact)


def test_a_host_at_a_rarer_port_of_a_proxy_is_told_the_port_of_the_others(lab):
    for word in "abc":
        lab.ingress(f"red/{word}", word)
    lab.resource("a", CONTROLLER)
    lab.resource("b", CONTROLLER)
    lab.resource("c", CONTROLLER | {"method": "http", "port": 80})

    report = lab.proposed()

    assert [report[word]["outcome"] for word in "abc"] == ["equal", "equal", "stays"]
    assert says(report["c"]["reason"], "port 443")


def test_a_port_does_not_get_the_sites_of_another_port_of_its_service(lab):
    lab.resource("tcp:15432", WEB | {"port": 5432}, WEB | {"port": 5432, "siteId": OFFICE})
    lab.resource("tcp:15433", WEB | {"port": 5433})

    report = lab.proposed()

    assert report.outcomes == {"tcp:15432": "equal", "tcp:15433": "stays"}
    assert says(report["tcp:15433"]["reason"], "site")


def test_what_annotations_describe_is_not_said_to_stay_in_the_dashboard(lab):
    rewrite = {"pathMatchType": "exact", "rewritePathType": "exact", "rewritePath": "/new"}
    lab.resource("a", WEB | HTTP_CHECK, WEB | API | rewrite, columns={"stickySession": True})

    entry = lab.proposed()["a"]

    assert entry["outcome"] == "equal", entry
    assert says(entry["inDashboard"], "timeout")


VITAL = [
    *({"hcHostname": "other.lan"}, {"hcScheme": "https"}, {"hcMethod": "POST"}, {"hcTimeout": 20}),
]
INHERITED = [
    {"hcTlsServerName": "inner"},
    {"hcHeaders": [{"name": "Host", "value": "inner"}]},
    {"hcStatus": 302, "hcFollowRedirects": False},
]


@pytest.mark.parametrize("part", VITAL + INHERITED, ids=lambda it: next(iter(it)))
def test_a_check_that_no_annotation_can_say_stays_as_it_is(lab, part):
    row = lab.resource("a", WEB | HTTP_CHECK | part)
    (target,) = lab.server.store.targets_of(row["resourceId"])
    before = dict(target)

    assert lab.proposed()["a"]["outcome"] == "equal"
    assert lab.move().code == 0
    assert [*lab.server.store.targets_of(row["resourceId"])] == [before]


@pytest.mark.parametrize("part", VITAL, ids=lambda it: next(iter(it)))
def test_a_host_gets_no_proposal_if_such_a_check_would_go_with_its_target(lab, part):
    lab.resource("a", WEB | HTTP_CHECK | ROOT | part)

    assert says(lab.proposed()["a"]["reason"], "health check")


@pytest.mark.parametrize("part", INHERITED, ids=lambda part: next(iter(part)))
def test_the_request_of_a_check_outlasts_its_target(lab, part):
    row = lab.resource("a", WEB | HTTP_CHECK | ROOT | part)

    assert lab.move().code == 0

    (target,) = lab.server.store.targets_of(row["resourceId"])
    assert target.items() >= (part | {"path": None}).items()


def test_a_host_gets_no_proposal_if_its_check_would_lose_its_headers(lab):
    address = dict.fromkeys(("ip", "hcHostname"), "web.red.svc")
    lab.resource("a", WEB | HTTP_CHECK | address | {"hcHeaders": [{"name": "X", "value": "1"}]})

    assert says(lab.proposed()["a"]["reason"], "headers")


def test_the_names_that_a_host_gets_behind_a_proxy_are_named(lab):
    lab.ingress("red/a", "a")
    lab.resource("a", CONTROLLER)

    assert says(lab.proposed()["a"]["changes"], "Host header", "TLS server name")


def test_a_host_without_https_is_warned_of_its_status(lab):
    lab.resource("a", WEB, columns={"ssl": False})

    assert says(lab.proposed()["a"]["warnings"], "pic status")


@pytest.mark.parametrize("is_annotated", [True, False])
def test_a_check_from_the_dashboard_outlasts_a_hold_of_its_host(lab, is_annotated):
    own = {"hcScheme": "https", "hcMethod": "HEAD", "hcHostname": "other.lan"}
    row = lab.resource("a", WEB | HTTP_CHECK | own, password=True)
    (target,) = lab.server.store.targets_of(row["resourceId"])
    before = dict(target)
    check = {"health_check_path": "/up"} if is_annotated else {}
    lab.project(takeOver=["a.example.com"])
    lab.ingress("blue/other", "other", class_name="pangolin")
    lab.ingress("red/a", "a", class_name="pangolin", sso="false", **check)
    assert lab.deploy().code == 0

    del lab.cluster.objects["Ingress", "red", "a"]
    assert lab.deploy().held
    lab.ingress("red/a", "a", class_name="pangolin", sso="false", **check)

    assert [lab.deploy().code for _ in range(2)] == [0, 0]
    assert [*lab.server.store.targets_of(row["resourceId"])] == [before]
