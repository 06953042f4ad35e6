"""The relay that lets tests run against a real Pangolin: here that is a second simulated one."""

from collections.abc import Iterator

import pytest

from dev.pangolin_api import PROFILES, V1_18, V1_22, Fault, Pangolin, Version
from dev.pangolin_api.real import KEY, ORG, URL, Real, UnfitError
from tests.support.pangolin_api import HOST, Caller, Witness
from tests.support.pangolin_client import client_of, wanted
from tests.support.pangolin_server import serve
from tests.support.wording import says


@pytest.fixture
def real() -> Iterator[Pangolin]:
    """A Pangolin in which nothing has the name or the id that tests expect."""
    with Pangolin() as real:
        store = real.store
        store.resource("home", name="Theirs", fullDomain="theirs.example.com", niceId="theirs")
        store.org("acme")
        store.site("other", "Not ours")
        store.domain("acme", "later.test", verified=False)
        store.domain("acme", "corp.test")
        store.site("acme", "Basement")
        real.allow("acme.secret", "acme")
        yield real


@pytest.fixture
def acme(real: Pangolin) -> Real | None:
    return Real.of({URL: f"{real.url}/v1/", ORG: "acme", KEY: "acme.secret"})


def test_without_a_url_the_server_is_simulated() -> None:
    assert type(serve(Real.of({}), version=V1_22)) is Pangolin


def test_a_host_is_published_in_the_real_one_and_goes_with_the_test(
    real: Pangolin, acme: Real
) -> None:
    with serve(acme) as server:
        server.watch = witness = Witness(closed={HOST: "/"})
        resource = client_of(server).create_resource(wanted())

        assert (resource, server.reach(HOST), server.writes[0]) == (
            1,
            "login",
            "PUT /org/home/resource",
        )
        assert list(server.store.resources) == list(server.store.targets) == [1]
        assert server.store.targets[1]["siteId"] == server.site_id
        assert (witness.violations, witness.history[-1]) == ([], (f"{HOST}/", "login"))
        assert real.reach("app.corp.test") == "login"

    assert [row["niceId"] for row in real.store.resources.values()] == ["theirs"]


def test_tests_see_the_names_that_the_simulated_one_has(acme: Real) -> None:
    with serve(acme) as server, Pangolin() as simulated:
        for path in ("domains?limit=10", "sites?page=1&pageSize=10"):
            real, expected = (Caller(it)("GET", f"/org/home/{path}") for it in (server, simulated))
            hidden = {"pagination": None}
            assert {**real[1], **hidden} == {**expected[1], **hidden}
        assert Caller(server)("GET", "/nonsense")[0] == 404
        assert server.store.rules == {}


@pytest.mark.parametrize("is_real", [False, True])
def test_an_expected_text_has_no_nice_id_that_the_server_has_picked(acme, is_real):
    with serve(acme if is_real else None) as server:
        picked = server.store.resource("home", fullDomain="a.example.com")
        chosen = server.store.resource("home", fullDomain="b.example.com", niceId="by-hand")

        assert says([picked["niceId"], chosen["niceId"]], "by-hand")


def test_an_id_that_no_test_has_seen_is_the_id_of_nothing(real: Pangolin, acme: Real) -> None:
    with serve(acme) as server:
        assert Caller(server)("DELETE", "/resource/1")[0] == 404

    assert list(real.store.resources) == [1]


def test_faults_happen_between_client_and_relay(acme: Real) -> None:
    with serve(acme) as server:
        server.inject(Fault("answer", status=500, body="no"))
        assert Caller(server)("GET", "/org/home/sites")[0] == 500
        assert Caller(server)("GET", "/org/home/sites")[0] == 200


def test_an_organisation_that_is_in_use_is_refused(real: Pangolin, acme: Real) -> None:
    real.store.resource("acme", name="mine", fullDomain="mine.corp.test", niceId="mine")

    with pytest.raises(UnfitError, match="acme must have no resources"), serve(acme):
        pass


def test_what_an_earlier_test_left_behind_is_deleted(real: Pangolin, acme: Real) -> None:
    with serve(acme):
        pass
    real.store.resource("acme", name="late", fullDomain="late.corp.test")

    with serve(acme) as server:
        assert server.store.resources == {}


@pytest.mark.parametrize("version", PROFILES)
def test_tests_run_at_the_version_of_the_real_one(version: Version) -> None:
    with Pangolin(version=version) as real:
        assert serve(Real(real.url, "home", real.key)).version == version


def test_a_watcher_asks_only_for_what_a_request_has_changed(real: Pangolin, acme: Real) -> None:
    with serve(acme) as server:
        call = Caller(server)
        for name in "abc":
            call.target(call.create(name))
        assert len(server.routes) == 3
        server.watch = witness = Witness(reachable={"b.example.com": "/"})
        real.log.clear()

        call("DELETE", "/target/2")

        assert witness.violations == ["b.example.com/ is not reachable after DELETE /target/2"]
        assert [str(it).partition("?")[0] for it in real.log] == [
            "DELETE /target/2",
            "GET /resource/3/targets",
        ]


def test_the_members_of_an_organisation_have_the_names_that_tests_give_them(
    real: Pangolin, acme: Real
) -> None:
    owner = real.store.user("acme", "owner@corp.test")
    real.store.role("acme", "Devs")
    want = wanted(users=frozenset(["user-1"]), roles=frozenset([3]), emails=frozenset(["b@x.test"]))

    with serve(acme) as server:
        assert server.store.user("home", "ann@example.com") == "user-1"
        assert server.store.role("home", "Devs") == 3
        client_of(server).create_resource(want)

        assert server.store.user_resources == [("user-1", 1)]
        assert server.store.users["user-1"]["email"] == "ann@example.com"
        assert (3, 1) in server.store.role_resources
        assert server.store.whitelist == [("b@x.test", 1)]
        assert real.store.user_resources == [(owner, 2)]
        with pytest.raises(pytest.skip.Exception, match="for tests has no role Ops"):
            server.store.role("home", "Ops")
        with pytest.raises(pytest.skip.Exception, match="for tests has no other user"):
            server.store.user("home", "b@x.test")


def test_health_is_what_a_test_reports(acme: Real) -> None:
    with serve(acme) as server:
        call = Caller(server)
        call.target(
            call.create(), hcEnabled=True, hcMode="tcp", hcHostname="a", hcPort=1, hcInterval=9
        )
        assert server.reach(HOST) == "nothing"
        server.report_health("healthy")
        assert server.reach(HOST) == "login"


def test_what_only_a_simulated_one_can_do_is_skipped(acme: Real) -> None:
    with pytest.raises(pytest.skip.Exception, match=r"about Pangolin 1\.18, not 1\.29"):
        serve(acme, version=V1_18)
    with serve(acme) as server:
        client_of(server).create_resource(wanted())
        for act in (
            lambda: server.store.user("other", "a@example.com"),
            lambda: server.forbid("createTarget"),
            lambda: server.store.resources[1].update(sso=False),
            lambda: server.store.targets[1].__setitem__("port", 1),
            lambda: server.store.targets.__delitem__(1),
        ):
            with pytest.raises(pytest.skip.Exception, match="only the simulated Pangolin"):
                act()
