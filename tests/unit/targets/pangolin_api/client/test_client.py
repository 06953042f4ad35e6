"""Creates, updates and deletes against the simulated server, with every moment watched."""

import json
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace

import pytest

from dev.pangolin_api import V1_22, V1_24, Fault, Pangolin, Version
from pic.core.errors import FailureClass
from pic.model.backends import Backend, HealthCheck
from pic.targets.pangolin_api.client.client import Client
from pic.targets.pangolin_api.client.errors import ConflictError, GoneError, UnfinishedError
from pic.targets.pangolin_api.client.model import PangolinRule, Wanted
from pic.targets.pangolin_api.client.targets import decode_health_check
from tests.support.pangolin_api import HOST, Caller, Witness
from tests.support.pangolin_client import (
    OTHER,
    TARGET,
    client_of,
    fails,
    pangolin,
    raising,
    wanted,
)
from tests.support.pangolin_server import on_each_profile
from tests.support.pass_through import passing

BOTH = (TARGET, replace(TARGET, port=81, path="/api", match="prefix"))


def bring(client: Client, resource: int, want: Wanted) -> None:
    live = client.reader.fetch_live(resource, want)
    assert live
    client.update_resource(live, want)


def rows(server: Pangolin) -> list[tuple[str, bool, int]]:
    """Return niceId, login and the number of targets of each resource."""
    return [
        (row["niceId"], row["sso"], len(server.store.targets_of(number)))
        for number, row in server.store.resources.items()
    ]


@on_each_profile
def test_a_host_gets_its_login_before_its_first_target(version: Version) -> None:
    with pangolin(version) as (server, client):
        resource = client.create_resource(wanted(targets=BOTH))
        assert server.writes == [
            "PUT /org/home/resource",
            f"POST /resource/{resource}",
            f"PUT /resource/{resource}/target",
            f"PUT /resource/{resource}/target",
        ]
        assert rows(server) == [(wanted().nice_id, True, 2)]
        assert server.reach(HOST, "/api") == "login"


def test_many_hosts_share_one_list_and_have_four_requests_in_flight() -> None:
    hosts = [f"app-{index}.example.com" for index in range(12)]
    with pangolin() as (server, client), ThreadPoolExecutor(8) as pool:
        list(pool.map(lambda host: client.create_resource(wanted(host)), hosts))
        reads = [str(entry) for entry in server.log if entry.method == "GET"]
        whole = "GET /org/home/resources?page=1&pageSize=1000"
        assert sorted(reads) == sorted([whole, *(f"{whole}&query={host}" for host in hosts)])
        assert (len(server.writes), server.most_at_once <= 4) == (36, True)


@on_each_profile
def test_nothing_is_sent_if_nothing_differs(version: Version) -> None:
    everything = wanted(
        targets=(
            replace(
                BOTH[1], rewrite="/", rewrite_type="stripPrefix", priority=7, health=HealthCheck()
            ),
        ),
        ssl=True,
        pass_through=passing(sticky_session=True, host_header="h.example.com", tls_server_name=""),
        rules=(PangolinRule(1, "DROP", "IP", "192.0.2.1"),),
        roles=frozenset([2]),
        users=frozenset(["user-1"]),
        emails=frozenset(["a@example.com"]),
    )
    with pangolin(version) as (server, client):
        server.store.user("home", "a@example.com")
        resource = client.create_resource(everything)
        server.log.clear()
        bring(client, resource, everything)
        assert server.writes == []


def test_a_new_target_comes_before_the_old_one_goes() -> None:
    with pangolin() as (server, client):
        resource = client.create_resource(wanted())
        server.watch = witness = Witness(reachable={HOST: "/"}, closed={HOST: "/"})
        server.log.clear()
        bring(client, resource, wanted(targets=(OTHER,)))
        assert server.writes == [f"PUT /resource/{resource}/target", "DELETE /target/1"]
        assert witness.violations == []


@on_each_profile
def test_a_changed_target_is_sent_whole_with_what_others_have_set(version: Version) -> None:
    with pangolin(version) as (server, client):
        resource = client.create_resource(wanted())
        check = {"hcEnabled": True, "hcHostname": "a", "hcPath": "/up", "hcTimeout": 9}
        server.ask("POST", "/target/1", {"siteId": 1, "ip": TARGET.ip, "hcHeaders": [], **check})
        bring(client, resource, wanted(targets=(replace(TARGET, priority=5),)))
        row = server.store.targets[1]
        names = ("priority", "hcEnabled", "hcPath", "hcTimeout")
        assert [row[name] for name in names] == [5, True, "/up", 9]


@on_each_profile
def test_an_old_target_stays_until_the_new_one_is_healthy(version: Version) -> None:
    checked = wanted(targets=(replace(OTHER, health=HealthCheck(path="/up")),))
    with pangolin(version) as (server, client):
        resource = client.create_resource(wanted())
        server.watch = witness = Witness(reachable={HOST: "/"})
        client.sleep = lambda _: server.report_health("healthy")
        bring(client, resource, checked)
        assert (witness.violations, list(server.store.targets)) == ([], [2])


def test_a_new_path_with_a_check_has_no_backend_until_its_first_verdict() -> None:
    """Its router exists at once, and outranks the one that served the path."""
    checked = wanted(targets=(replace(BOTH[1], health=HealthCheck(path="/up")),))
    with pangolin() as (server, client):
        resource = client.create_resource(wanted())
        server.watch = witness = Witness(reachable={HOST: "/api"})
        client.sleep = lambda _: server.report_health("healthy")
        bring(client, resource, checked)
        assert [reach for _, reach in witness.history] == ["login", "nothing", "login"]


def test_an_old_target_stays_if_the_new_one_never_is_healthy() -> None:
    checked = wanted(targets=(replace(OTHER, health=HealthCheck()),))
    with pangolin() as (server, client):
        resource = client.create_resource(wanted())
        for _ in range(2):
            with fails(FailureClass.INVALID, 2):
                bring(client, resource, checked)
        assert (list(server.store.targets), server.reach(HOST)) == ([1, 2], "login")


def test_a_resource_that_is_deleted_while_pic_waits_for_health_is_gone() -> None:
    with pangolin() as (server, client):
        resource = client.create_resource(wanted())
        live = client.reader.fetch_live(resource)
        assert live
        server.inject(Fault("answer", status=404, path=f"GET|/resource/{resource}$", body={}))
        client.update_resource(live, wanted(targets=(replace(OTHER, health=HealthCheck()),)))
        assert list(server.store.targets) == [2]


def test_a_deleted_host_is_not_public_and_a_second_delete_has_nothing_to_do() -> None:
    with pangolin() as (server, client):
        resource = client.create_resource(wanted())
        client.delete_resource(resource)
        client.delete_resource(resource)
        assert (server.reach(HOST), rows(server)) == ("nothing", [])
        assert client.reader.fetch_live(resource) is None


def test_a_route_that_does_not_exist_is_not_taken_for_a_deleted_resource() -> None:
    with pangolin() as (server, client):
        resource = client.create_resource(wanted())
        server.inject(Fault("answer", status=404, method="DELETE", body="<html>"))
        with fails(FailureClass.INVALID):
            client.delete_resource(resource)


def test_the_host_of_someone_else_is_refused() -> None:
    with pangolin() as (server, client):
        call = Caller(server)
        call.target(call.create())
        with fails(FailureClass.INVALID, "app"):
            client.create_resource(wanted())
        assert len(server.store.resources) == 1


def test_the_host_of_another_organisation_is_refused() -> None:
    with pangolin() as (server, client):
        server.store.org("other")
        server.store.resource("other", name="x", fullDomain=HOST)
        with fails(FailureClass.INVALID):
            client.create_resource(wanted())


@on_each_profile
def test_a_create_of_ours_that_was_killed_is_taken_over(version: Version) -> None:
    with pangolin(version) as (server, client):
        server.inject(Fault("die", effect=True, method="PUT"))
        server.watch = witness = Witness(closed={HOST: "/"})
        client.sleep = lambda _: None
        with fails(FailureClass.TEMPORARY, server.url):
            client.create_resource(wanted())
        server.restart()
        client_of(server).create_resource(wanted())
        assert rows(server) == [(wanted().nice_id, True, 1)]
        assert witness.violations == []


@on_each_profile
def test_a_create_whose_answer_is_lost_is_not_sent_again(version: Version) -> None:
    with pangolin(version) as (server, client):
        server.inject(Fault("drop", effect=True, method="PUT", path="resource$"))
        client.create_resource(wanted())
        assert rows(server) == [(wanted().nice_id, True, 1)]


def test_a_create_that_had_no_effect_is_sent_again_after_a_look() -> None:
    with pangolin() as (server, client):
        slept: list[float] = []
        client.sleep = slept.append
        server.inject(Fault("answer", method="PUT", status=429, headers={"Retry-After": "7"}))
        client.create_resource(wanted())
        assert [str(entry).partition("?")[0] for entry in server.log][:4] == [
            "GET /org/home/resources",
            "PUT /org/home/resource",
            "GET /org/home/resources",
            "PUT /org/home/resource",
        ]
        assert slept == [7.0]


def test_a_create_that_never_succeeds_ends() -> None:
    with pangolin() as (server, client):
        server.inject(Fault("answer", method="PUT", status=503, times=9))
        with fails(FailureClass.TEMPORARY, 503):
            client.create_resource(wanted())
        assert len(server.writes) == 3


@on_each_profile
def test_a_host_that_another_client_takes_meanwhile_is_looked_up(version: Version) -> None:
    with pangolin(version) as (server, client):
        client.catalogue.may_have(HOST)
        other = client_of(server)
        resource = other.create_resource(wanted())
        assert client.create_resource(wanted()) == resource
        assert len(server.store.resources) == 1


@on_each_profile
def test_a_second_create_of_one_client_looks_again(version: Version) -> None:
    with pangolin(version) as (_, client):
        resource = client.create_resource(wanted())
        assert client.create_resource(wanted()) == resource
        client.delete_resource(resource)
        assert client.create_resource(wanted()) == resource + 1


def test_of_two_resources_of_ours_one_stays() -> None:
    with pangolin(V1_22) as (server, client):
        unfinished = Caller(server).create(name=HOST)
        resource = Caller(server).create(name=HOST)
        Caller(server)("POST", f"/resource/{resource}", {"niceId": wanted().nice_id})
        assert client.create_resource(wanted()) == resource
        assert unfinished not in server.store.resources


def test_a_target_whose_answer_is_lost_exists_once() -> None:
    with pangolin() as (server, client):
        server.inject(Fault("drop", effect=True, method="PUT", path="target"))
        client.create_resource(wanted(targets=BOTH))
        assert rows(server) == [(wanted().nice_id, True, 2)]


def test_an_update_of_a_server_that_stays_busy_ends() -> None:
    with pangolin() as (server, client):
        resource = client.create_resource(wanted())
        server.inject(Fault("answer", method="POST", status=503, times=99))
        with fails(FailureClass.TEMPORARY, 503):
            bring(client, resource, wanted(block=True))


def test_a_resource_that_is_deleted_during_an_update_is_gone() -> None:
    with pangolin() as (server, client):
        resource = client.create_resource(wanted())
        live = client.reader.fetch_live(resource)
        assert live
        server.store.delete_resource(resource)
        with pytest.raises(GoneError):
            client.update_resource(live, wanted(block=True))
        server.inject(Fault("answer", method="POST", status=503, times=3))
        with raising(GoneError):
            client.update_resource(live, wanted(block=True))


def test_a_resource_that_is_deleted_before_it_is_taken_over_is_reported() -> None:
    with pangolin() as (server, client):
        Caller(server).create(name=HOST)
        server.inject(Fault("answer", status=404, path="/resource/1$", body={"message": "gone"}))
        with fails(FailureClass.TEMPORARY):
            client.create_resource(wanted())


def test_a_target_that_someone_else_deletes_first_is_no_failure() -> None:
    with pangolin() as (server, client):
        resource = client.create_resource(wanted())
        live = client.reader.fetch_live(resource)
        assert live
        server.ask("DELETE", "/target/1")
        client.update_resource(live, wanted(targets=(OTHER,)))
        assert list(server.store.targets) == [2]


def test_a_base_domain_that_makes_another_host_leaves_nothing() -> None:
    with pangolin() as (server, client):
        server.store.domains["domain1"]["baseDomain"] = "example.org"
        with fails(FailureClass.INVALID, "app.example.org"):
            client.create_resource(wanted())
        assert server.store.resources == {}


def test_a_create_with_an_answer_of_another_form_is_reported() -> None:
    with pangolin() as (server, client):
        server.inject(Fault("answer", status=201, method="PUT", body={"data": {}}))
        with fails(FailureClass.INVALID, "resourceId"):
            client.create_resource(wanted())


def test_what_pangolin_would_serve_wrongly_is_refused_before_sending() -> None:
    bad = (Backend("2001:db8::1", 80, "http", "/x`", "prefix", site=1),)
    with pangolin() as (server, client):
        with fails(FailureClass.INVALID, "/x`", "2001:db8::1"):
            client.create_resource(wanted(targets=bad))
        resource = client.create_resource(wanted())
        live = client.reader.fetch_live(resource)
        assert live
        with fails(FailureClass.INVALID, "/x`"):
            client.update_resource(live, wanted(targets=bad))
        assert len(server.store.targets) == 1


def test_a_missing_action_names_itself_and_where_to_tick_it() -> None:
    with pangolin() as (server, client):
        server.forbid("createTarget")
        with fails(FailureClass.AUTH, "Create Target", "Organization > API Keys"):
            client.create_resource(wanted(sso=False))
        assert server.reach(HOST) == "nothing"


@on_each_profile
def test_a_resource_that_was_edited_in_the_dashboard_is_repaired(version: Version) -> None:
    with pangolin(version) as (server, client):
        resource = client.create_resource(wanted())
        edited = {"sso": False, "name": "mine", "subdomain": "x", "domainId": server.domain_id}
        server.ask("POST", f"/resource/{resource}", {**edited, "postAuthPath": "/start"})
        bring(client, resource, wanted())
        row = server.store.resources[resource]
        names = ("sso", "name", "postAuthPath", "fullDomain")
        assert [row[name] for name in names] == [True, "mine", "/start", HOST]


def test_a_conflict_of_the_marker_is_reported() -> None:
    with pangolin() as (server, client):
        other = Caller(server).create("other")
        Caller(server)("POST", f"/resource/{other}", {"niceId": wanted().nice_id})
        with pytest.raises(UnfinishedError, match="already exists") as caught:
            client.create_resource(wanted())
        assert isinstance(caught.value.__cause__, ConflictError)


def test_a_create_whose_resource_is_deleted_meanwhile_leaves_none() -> None:
    with pangolin() as (server, client):
        server.inject(Fault("answer", method="POST", status=404, body={"message": "not found"}))
        with pytest.raises(GoneError, match="not found"):
            client.create_resource(wanted())


def test_a_site_that_never_reports_does_not_keep_the_old_target() -> None:
    with Pangolin() as server:
        client = client_of(server)
        sites = (server.site_id, server.store.site("home", "Away", online=False))
        resource = client.create_resource(wanted())

        def report(_: float) -> None:
            for row in server.store.targets.values():
                row["hcHealth"] = "healthy" if row["siteId"] == sites[0] else "unhealthy"

        client.sleep = report
        checked = (replace(TARGET, site=it, health=HealthCheck(mode="tcp")) for it in sites)
        bring(client, resource, wanted(targets=tuple(checked)))

        found = [(it["siteId"], it["hcMode"]) for it in server.store.targets_of(resource)]
        assert found == [(sites[0], "tcp"), (sites[1], "tcp")]


@pytest.mark.parametrize("method", ["http", "h2c"])
def test_each_check_is_read_as_it_was_asked_for(method: str) -> None:
    checks = (
        HealthCheck(path="/up", interval=5),
        HealthCheck(mode="tcp", interval=5),
        HealthCheck(interval=5),
    )
    with pangolin() as (_, client):
        resource = client.create_resource(
            wanted(targets=(replace(TARGET, method=method, health=HealthCheck()),))
        )
        for check in checks:
            bring(client, resource, wanted(targets=(replace(TARGET, method=method, health=check),)))

            assert (
                decode_health_check(client.reader.fetch_live(resource).targets[0].fields) == check
            )


def test_the_healthy_status_stays_until_it_is_removed() -> None:
    with pangolin() as (server, client):
        resource = client.create_resource(
            wanted(targets=(replace(TARGET, health=HealthCheck(status=401)),))
        )
        statuses = [it["hcStatus"] for it in server.store.targets_of(resource)]
        for check in (HealthCheck(path="/up"), HealthCheck(status=0)):
            bring(client, resource, wanted(targets=(replace(TARGET, health=check),)))
            statuses += [it["hcStatus"] for it in server.store.targets_of(resource)]

        assert statuses == [401, 401, None]


@pytest.mark.slow
@on_each_profile
def test_headers_are_removed_and_those_of_responses_need_a_pangolin_that_has_them(
    version: Version,
) -> None:
    with pangolin(version) as (server, client):
        resource = client.create_resource(wanted(headers=("X-Gone: ",), response_headers=()))
        want = wanted(headers=("X-Gone: ",), response_headers=("X-Frame-Options: DENY",))
        assert client.reader.fetch_bare_resource(resource).fields["headers"] == [
            {"name": "X-Gone", "value": ""}
        ]
        assert client.reader.dialect.response_headers == (version >= V1_24)
        if version < V1_24:
            with fails(FailureClass.INVALID, "responseHeaders"):
                bring(client, resource, want)
            return
        server.log.clear()
        bring(client, resource, want)
        bring(client, resource, want)

        assert [json.loads(it.body) for it in server.log if it.method != "GET"] == [
            {"responseHeaders": [{"name": "X-Frame-Options", "value": "DENY"}]}
        ]


@on_each_profile
def test_a_resource_made_by_hand_keeps_all_that_is_not_asked_for(version: Version) -> None:
    witness = Witness(closed={HOST: "/"}, reachable={HOST: "/"})
    theirs = {"ssl": False, "stickySession": True, "headers": [{"name": "A", "value": "b"}]}
    with pangolin(version) as (server, client):
        call = Caller(server)
        resource = call.create(name="By hand")
        call("POST", f"/resource/{resource}", {**theirs, "sso": False})
        call("POST", f"/resource/{resource}/password", {"password": "theirs"})
        call.target(resource, ip=OTHER.ip)
        locks, server.watch = client.reader.fetch_credential_ids(resource, HOST), witness

        bring(client, resource, wanted(sso=False))

        ours = {**theirs, "name": "By hand", "niceId": wanted().nice_id}
        fields = client.reader.fetch_bare_resource(resource).fields
        assert {name: fields[name] for name in ours} == ours
        assert (client.reader.fetch_credential_ids(resource, HOST), witness.violations) == (
            locks,
            [],
        )
        assert [it["ip"] for it in server.store.targets_of(resource)] == [TARGET.ip]
