"""The API of the simulated Pangolin, where the recordings of real ones do not reach."""

from collections.abc import Iterator

import pytest

from dev.pangolin_api import V1_16, V1_17, V1_18, V1_22, V1_24, V1_27, Pangolin, Version, each_row
from tests.support.pangolin_api import HOST, Caller
from tests.support.pangolin_server import serve


@pytest.fixture
def server() -> Iterator[Pangolin]:
    with serve() as server:
        yield server


@pytest.fixture
def call(server: Pangolin) -> Caller:
    return Caller(server)


def test_every_route_needs_its_action_and_the_answer_names_none(call: Caller) -> None:
    call.server.forbid("listSites")
    assert call("GET", "/org/home/sites") == (
        403,
        "Key does not have permission perform this action",
    )


def test_a_root_key_needs_actions_too(server: Pangolin) -> None:
    server.allow("root.secret", None, {"listOrgs"})
    assert Caller(server)("GET", "/orgs") == (403, "Key does not have root access")
    assert Caller(server, "root.secret")("GET", "/orgs") == (200, {"orgs": ["home"]})
    assert Caller(server, "root.secret")("GET", "/org/home/sites")[0] == 403


def test_a_key_of_an_organisation_reaches_no_other_one(server: Pangolin) -> None:
    server.store.org("other")
    server.allow("other.secret", "other")
    resource = Caller(server).create()
    other = Caller(server, "other.secret")
    refusal = (403, "Key does not have access to this organization")
    assert other("GET", "/org/home/sites") == refusal
    assert other("GET", f"/resource/{resource}") == refusal


def test_an_unknown_organisation_is_empty_for_a_root_key(server: Pangolin) -> None:
    server.allow("root.secret", None)
    status, data = Caller(server, "root.secret")("GET", "/org/nowhere/resources")
    assert (status, data["resources"]) == (200, [])


@pytest.mark.parametrize("path", ["/nothing", "/resource/nice-id-of-1/x", "/resource/1/target/2"])
def test_an_unknown_route_is_html_on_a_host_of_its_own(path: str) -> None:
    with Pangolin() as server:
        call = Caller(server)
        call.create()
        status, kind, page = call.full("DELETE", path)
    assert (status, kind) == (404, "text/html")
    assert f"Cannot DELETE /v1{path}" in page


def test_a_host_exists_once_in_all_organisations(call: Caller) -> None:
    server = call.server
    server.store.org("other")
    server.allow("other.secret", "other")
    call.create()
    body = {"name": "steal", "http": True, "protocol": "tcp", "domainId": server.domain_id}
    taken = (409, "Resource with that domain already exists")
    other = Caller(server, "other.secret")
    assert other("PUT", "/org/other/resource", {**body, "subdomain": "APP"}) == taken
    # The domain is not of this organisation, and that is not checked.
    assert other("PUT", "/org/other/resource", {**body, "subdomain": "free"})[0] == 201


def test_the_host_of_the_dashboard_is_refused() -> None:
    with Pangolin(dashboard="pangolin.example.com") as server:
        body = {"name": "a", "http": True, "protocol": "tcp", "domainId": server.domain_id}
        answer = Caller(server)("PUT", "/org/home/resource", {**body, "subdomain": "pangolin"})
    assert answer[0] == 409


def test_lists_have_pages_of_20_and_rubbish_is_a_silent_default(call: Caller) -> None:
    for index in range(25):
        call.create(f"app-{index:02}")
    sizes = []
    for query in ("", "?pageSize=x&page=-1", "?pageSize=1000", "?page=2"):
        data = call("GET", f"/org/home/resources{query}")[1]
        sizes.append((len(data["resources"]), data["pagination"]["total"]))
    assert sizes == [(20, 25), (20, 25), (25, 25), (5, 25)]


@pytest.mark.parametrize(
    ("version", "statuses"), [(V1_16, [404, 400]), (V1_17, [200, 400]), (V1_18, [200, 201])]
)
def test_the_document_came_in_1_17_and_the_nice_id_of_a_site_in_1_18(
    version: Version, statuses: list[int]
) -> None:
    server, site = Pangolin(version=version), {"name": "a", "niceId": "a", "type": "newt"}
    answers = [server.ask("GET", "/openapi.json"), server.ask("PUT", "/org/home/site", site)]
    assert [it.status for it in answers] == statuses


def test_a_delete_removes_all_and_the_second_one_finds_nothing(call: Caller) -> None:
    resource = call.create()
    call.target(resource)
    assert call("DELETE", f"/resource/{resource}") == (200, None)
    assert (call.server.store.targets, call.server.routes) == ({}, ())
    assert call("DELETE", f"/resource/{resource}")[0] == 404


def test_an_id_is_never_used_again(call: Caller) -> None:
    first = call.create()
    call("DELETE", f"/resource/{first}")
    assert call.create() == first + 1


def test_a_health_check_that_is_not_sent_is_off_but_its_verdict_stays(call: Caller) -> None:
    target = call.target(call.create(), hcEnabled=True, hcHostname="a", hcPath="/up", priority=7)

    row = call("POST", f"/target/{target}", {"siteId": call.server.site_id, "ip": "10.0.0.1"})[1]

    names = ("hcEnabled", "hcHealth", "hcPath", "priority")
    assert [row[name] for name in names] == [False, "unhealthy", "/up", 7]
    assert call.server.reach(HOST) == "nothing"


def test_no_match_type_clears_the_rewrite_and_no_path_only_the_path(call: Caller) -> None:
    target = call.target(
        call.create(), path="/x", pathMatchType="prefix", rewritePath="/", priority=None
    )
    assert call.server.store.targets[target]["priority"] == 100
    body = {"siteId": call.server.site_id, "ip": "10.0.0.1"}
    call("POST", f"/target/{target}", {**body, "path": None})
    row = call.server.store.targets[target]
    assert (row["path"], row["rewritePath"]) == (None, "/")
    call("POST", f"/target/{target}", {**body, "pathMatchType": None})
    assert call.server.store.targets[target]["rewritePath"] is None


def test_two_equal_targets_are_accepted(call: Caller) -> None:
    resource = call.create()
    assert call.target(resource) != call.target(resource)


@pytest.mark.parametrize(("version", "status"), [(V1_24, 201), (V1_27, 400)])
def test_before_1_27_a_target_may_name_a_site_of_another_organisation(
    version: Version, status: int
) -> None:
    with Pangolin(version=version) as server:
        call, site = Caller(server), server.store.site("other", "Theirs")
        body = {"siteId": site, "ip": "10.0.0.1", "port": 1}
        assert call("PUT", f"/resource/{call.create()}/target", body)[0] == status


@pytest.mark.parametrize(("version", "status"), [(V1_22, 201), (V1_24, 201), (V1_27, 409)])
def test_from_1_22_until_1_27_a_host_can_exist_twice(version: Version, status: int) -> None:
    with Pangolin(version=version) as server:
        call = Caller(server)
        call.create()
        body = {"name": "a", "mode": "http", "subdomain": "app", "domainId": server.domain_id}
        assert call("PUT", "/org/home/public-resource", body)[0] == status


@pytest.mark.parametrize(("version", "statuses"), [(V1_17, [200, 400]), (V1_18, [400, 200])])
def test_before_1_18_users_page_by_limit_and_offset(version: Version, statuses: list[int]) -> None:
    with Pangolin(version=version) as server:
        queries = ("limit=5&offset=0", "page=1&pageSize=5")
        assert [Caller(server)("GET", f"/org/home/users?{it}")[0] for it in queries] == statuses


def test_from_1_24_headers_are_written_under_two_names_and_read_under_the_new_one() -> None:
    old, new = ({"name": name, "value": "1"} for name in "AB")
    with Pangolin(version=V1_24) as server:
        call = Caller(server)
        path = f"/resource/{call.create()}"
        written = call("POST", path, {"headers": [old], "requestHeaders": [new]})[1]
        read = call("GET", path)[1]

    assert written["requestHeaders"] == '[{"name":"A","value":"1"},{"name":"B","value":"1"}]'
    assert {name: value for name, value in read.items() if name.lower().endswith("headers")} == {
        "requestHeaders": [old, new],
        "responseHeaders": None,
    }


@pytest.mark.parametrize(("postgres", "kind"), [(False, int), (True, bool)])
def test_the_flags_of_the_list_are_numbers_on_sqlite(postgres: bool, kind: type) -> None:  # noqa: FBT001
    with Pangolin(postgres=postgres) as server:
        Caller(server).create()
        [row] = Caller(server)("GET", "/org/home/resources")[1]["resources"]
    assert [(type(row[it]), row[it]) for it in ("sso", "whitelist")] == [(kind, 1), (kind, 0)]


def test_an_ignored_field_is_answered_as_set_and_the_rest_of_its_body_counts() -> None:
    with Pangolin() as server:
        call = Caller(server)
        path = f"/resource/{call.create()}"
        server.ignore("sso")
        rows = [call("POST", path, {"sso": False, "name": "new"})[1], call("GET", path)[1]]
        assert call("POST", path, {"sso": False})[0] == 200
    assert [(row["sso"], row["name"]) for row in rows] == [(False, "new"), (True, "new")]


def test_an_ignored_action_succeeds_and_does_nothing() -> None:
    with Pangolin() as server:
        call = Caller(server)
        path = f"/resource/{call.create()}/roles"
        server.ignore("setResourceRoles")
        assert [call("POST", path, {"roleIds": [it]})[0] for it in (2, 9)] == [201, 404]
        assert server.store.role_resources == [(1, 1)]


def test_a_hook_changes_the_answers_that_it_names_and_not_the_database(call: Caller) -> None:
    path = f"/resource/{call.create()}"
    call.server.alter = each_row("sso", lambda row: row.update(sso="yes"), "GET .*/resources")

    [listed] = call("GET", "/org/home/resources")[1]["resources"]

    assert (listed["sso"], call("GET", path)[1]["sso"]) == ("yes", True)


def test_an_organisation_lists_its_own_domains_roles_and_users(call: Caller) -> None:
    call.server.store.org("other")
    call.server.store.domain("other", "example.org")
    call.server.store.user("home", "a@example.com")
    domains = call("GET", "/org/home/domains")[1]["domains"]
    roles = call("GET", "/org/home/roles")[1]["roles"]
    users = call("GET", "/org/home/users")[1]["users"]
    assert [row["baseDomain"] for row in domains] == ["example.com"]
    assert [row["name"] for row in roles] == ["Admin", "Member"]
    assert [row["email"] for row in users] == ["a@example.com"]
