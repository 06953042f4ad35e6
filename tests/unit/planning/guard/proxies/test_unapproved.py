"""An approval lasts while nothing that it has covered changes."""

import re

import pytest

from pic.model.register import choose_bucket
from tests.support.controllers import ADDRESS, HOST, MIDDLEWARES, stack_with_traefik
from tests.support.wording import says

pytestmark = pytest.mark.slow

OPEN = ("open", ADDRESS)
PLUGIN = {MIDDLEWARES: "red-bouncer@kubernetescrd"}
DIGESTS = {"[0-9a-f]{16}": "DIGEST"}
HOSTS = [f"{it}.example.com" for it in "abc"]


def with_paths(*paths):
    backend = {"service": {"name": "web", "port": {"number": 80}}}
    listed = [{"path": it, "pathType": "Prefix", "backend": backend} for it in paths]
    return {"rules": [{"host": HOST, "http": {"paths": listed}}]}


def warnings(stack):
    return [it for it in stack.diff()["notices"] if it["level"] == "Warning"]


@pytest.fixture
def stack():
    with stack_with_traefik() as stack:
        stack.middleware("bouncer", plugin={"crowdsec": {"mode": "live"}})
        yield stack


@pytest.fixture
def approved(stack):
    """A host with an approved plugin at two paths, and a second host, so that the first can go."""
    stack.exposed(theirs=PLUGIN, spec=with_paths("/app", "/api"))
    stack.exposed("red/other", "b.example.com")
    stack.up(acknowledge=stack.held()["shared"]["digest"])
    return stack


@pytest.mark.parametrize("runs_between", [0, 1])
@pytest.mark.parametrize("paths", [("/app", "/api"), ("/api",)])
def test_it_survives_a_route_that_is_renamed_or_loses_a_path(approved, paths, runs_between):
    approved.site.delete("Ingress", "red", "web")
    for _ in range(runs_between):
        approved.up()
    approved.exposed("red/web-main", theirs=PLUGIN, spec=with_paths(*paths))

    assert (approved.up(), approved.route(), approved.notices()) == (0, OPEN, {})


@pytest.mark.parametrize(("days", "held"), [(10, []), (31, ["shared"])])
def test_it_outlasts_the_reservation_of_a_removed_host_for_a_while(approved, days, held):
    approved.site.delete("Ingress", "red", "web")
    approved.up()
    approved.site.pause(days=days)
    approved.up()
    approved.exposed(theirs=PLUGIN, spec=with_paths("/app"))

    assert [*approved.held()] == held


def test_it_survives_a_second_route_that_is_away_for_a_while(stack):
    stack.exposed()
    stack.ingress("red/web2", theirs=PLUGIN)
    stack.up(acknowledge=stack.held()["shared"]["digest"])
    stack.site.delete("Ingress", "red", "web2")
    stack.up()
    stack.ingress("red/admin2", theirs=PLUGIN)

    assert (stack.up(), stack.route(), warnings(stack)) == (0, OPEN, [])


def test_a_filter_that_only_has_a_warning_blocks_nothing_if_its_route_is_renamed(stack):
    stack.exposed()
    stack.up()
    stack.exposed(theirs=PLUGIN)
    stack.up()
    stack.site.delete("Ingress", "red", "web")
    stack.exposed("red/web-main", theirs=PLUGIN)

    assert (stack.up(), stack.route(), [*stack.notices()]) == (0, OPEN, ["UnknownFilter"])


def test_a_new_path_needs_a_new_one(approved):
    approved.exposed(theirs=PLUGIN, spec=with_paths("/app", "/api", "/admin"))

    assert [*approved.notices()] == ["UnknownFilter"]


def test_another_configuration_needs_a_new_one_and_a_new_digest(approved):
    approved.middleware("bouncer", plugin={"crowdsec": {"mode": "none"}})
    digest = approved.notices()["UnknownFilter"].split()[-1]
    approved.middleware("bouncer", plugin={"crowdsec": {"trustedIPs": ["10.0.0.0/8"]}})

    assert "UnknownFilter" in approved.notices(acknowledge=digest)


def test_it_does_not_pass_to_another_namespace(approved):
    approved.site.delete("Ingress", "red", "web")
    approved.up()
    approved.exposed("blue/web", theirs=PLUGIN, spec=with_paths("/app"))

    assert (approved.up(), approved.route()) == (8, None)


def test_that_of_a_route_survives_its_new_name(stack):
    stack.exposed()
    stack.ingress("blue/web2")
    stack.up(acknowledge=stack.held()["shared"]["digest"])
    stack.site.delete("Ingress", "blue", "web2")
    stack.ingress("blue/main2")

    assert warnings(stack) == []


def test_a_host_keeps_only_the_approvals_that_it_needs_once_it_has_many(stack):
    stack.exposed(theirs=PLUGIN, spec=with_paths(*(f"/{it}" for it in range(120))))
    stack.up(acknowledge=stack.held()["shared"]["digest"])
    assert warnings(stack) == []

    stack.exposed(theirs=PLUGIN, spec=with_paths("/0"))
    stack.up()
    stack.exposed(theirs=PLUGIN, spec=with_paths("/0", "/1"))
    assert [*stack.notices()] == ["UnknownFilter"]


@pytest.fixture
def with_error_page(stack):
    """Three live hosts, and then a route for every host. The last host has a further cause."""
    for host in (*HOSTS, "d.example.com"):
        stack.exposed(f"red/{host[0]}2", host)
    stack.up()
    stack.ingress("blue/errors", "")
    stack.ingress("blue/admin2", "d.example.com")
    return stack


@pytest.mark.parametrize("way", ["flag", "watcher"])
def test_one_cause_on_many_hosts_has_one_digest(with_error_page, way):
    stack = with_error_page
    message = warnings(stack)[0]["message"]
    for_all, _ = re.findall(r"--acknowledge (\w+)", message)
    assert says(message, "blue/errors", "all 3 hosts", varying=DIGESTS)
    assert for_all in stack.pic("status").out

    stack.up(acknowledge=stack.approve_through_watcher(for_all) if way == "watcher" else for_all)
    assert [it["host"] for it in warnings(stack)] == ["d.example.com"]


def test_a_run_that_approves_one_host_prints_a_digest_for_the_others(with_error_page):
    stack = with_error_page
    _, for_one = re.findall(r"--acknowledge (\w+)", warnings(stack)[0]["message"])

    printed = stack.diff(acknowledge=for_one)["notices"]
    message = next(it["message"] for it in printed if "all 2 hosts" in it["message"])
    stack.up(acknowledge=for_one)
    stack.up(acknowledge=re.findall(r"--acknowledge (\w+)", message)[0])

    assert [it["host"] for it in warnings(stack)] == ["d.example.com"]


def test_the_digest_of_a_returning_host_outlasts_the_run_that_prints_it(stack):
    # A new host makes the run rewrite the bucket that has the expired entry.
    names = (f"{it}.example.com" for it in range(100))
    neighbour = next(it for it in names if choose_bucket(it) == choose_bucket(HOST))
    stack.exposed()
    stack.exposed("red/other", "b.example.com")
    stack.up()
    stack.site.delete("Ingress", "red", "web")
    stack.up()
    stack.site.pause(days=2)
    stack.exposed(theirs=PLUGIN)
    stack.exposed("red/new", neighbour)

    digest = stack.held()["shared"]["digest"]
    stack.up()

    assert (stack.up(acknowledge=digest), stack.route()) == (0, OPEN)


def test_a_host_that_waits_for_its_new_namespace_stays_at_the_proxy(stack):
    stack.settings |= {"tenants": "one", "hostPolicy": None}
    stack.exposed()
    stack.up()
    stack.site.delete("Ingress", "red", "web")
    stack.exposed("blue/web", theirs=PLUGIN)

    printed = stack.pic("up", "--yes").out

    assert stack.route() == OPEN
    assert says(printed, "stays with its present owners", varying=DIGESTS)
