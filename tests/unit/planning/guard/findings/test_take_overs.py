"""Tests that a take-over after which strangers reach more waits, and how it is approved."""

import pytest

from pic.model.notices import Reason, Verdict
from pic.planning.sources.annotations import PREFIX
from pic.report.plans.notice_blocks import describe_effect
from pic.settings.parse import Tenants
from tests.support.api import CORE, ingress, service
from tests.support.controllers import HOST as BEHIND_PROXY
from tests.support.controllers import stack_with_traefik
from tests.support.hand_made import ELSEWHERE, HOST, WEB, HandMade
from tests.support.publishing import SITE, publishing
from tests.support.wording import says

pytestmark = pytest.mark.slow

HOOK = {"path": "/hook", "pathMatchType": "prefix"}
TRAEFIK = {"ip": "traefik.edge.svc", "port": 443, "method": "https"}


@pytest.fixture
def publisher(tmp_path):
    with publishing(tmp_path, take_over=(HOST,)) as publisher:
        publisher.ingresses(ingress("web", HOST), ingress("other", "other.example.com"))
        yield publisher


@pytest.mark.parametrize("limit", [{}, {"tenants": Tenants.ONE}, {"max_weakened": 5}])
def test_the_resource_stays_foreign_until_its_new_paths_are_approved(publisher, limit):
    made = HandMade.of(publisher.server, targets=[WEB | HOOK])
    before = made.row()

    first, second = (publisher.deploy(**limit).plan for _ in range(2))

    [held] = first.held
    assert (held.verdict, held.new, second.held) == (Verdict.WEAKENED, "/ to web.prod:80", (held,))
    assert [it.reason for it in first.notices] == [Reason.HELD]
    assert says(first.notices[0].message, "web.prod:80")
    assert (made.row(), HOST in second.register.hosts) == (before, False)
    assert publisher.deploy(acknowledge=held.digest, **limit).plan.held == ()
    assert publisher.id_of() == made.id


def test_deleting_the_ingress_meanwhile_leaves_the_resource(publisher):
    made = HandMade.of(publisher.server)
    before = made.row()
    publisher.deploy()

    publisher.ingresses(ingress("other", "other.example.com"))

    assert (bool(publisher.deploy().changes), made.row()) == (False, before)


def test_a_digest_does_not_approve_another_backend(publisher):
    HandMade.of(publisher.server)
    [held] = publisher.read_context().plan.held
    publisher.ingresses(ingress("web", HOST, namespace="team"))

    [still] = publisher.read_context(acknowledge=held.digest).plan.held

    assert still.new == "/ to web.team:80"


@pytest.mark.parametrize(
    ("asked", "is_held"),
    [
        ({"sso": "true"}, False),
        ({"sso": "true", "rules": "- allow path /api/*"}, True),
        ({"block_access": "true"}, True),
    ],
)
def test_only_a_login_for_the_whole_host_needs_no_approval(publisher, asked, is_held):
    HandMade.of(publisher.server)
    publisher.ingresses(ingress("web", HOST, **asked))

    assert bool(publisher.read_context().plan.held) is is_held


def test_a_dropped_path_is_held_behind_a_login_too(publisher):
    login = {"path": "^/(login|logout)", "pathMatchType": "regex"}
    made = HandMade.of(publisher.server, targets=[WEB, ELSEWHERE | login], sso=True)
    publisher.ingresses(ingress("web", HOST, sso="true"))
    before = made.row()

    [held] = publisher.deploy().plan.held

    assert (held.verdict, made.row()) == (Verdict.WEAKENED, before)
    assert says(f"{describe_effect(held)}: {held.reason}", "^/(login|logout)")
    assert publisher.deploy(acknowledge=held.digest).plan.held == ()
    assert publisher.id_of() == made.id


def test_a_short_name_is_the_service_only_at_a_site_that_resolves_names(publisher):
    HandMade.of(publisher.server, targets=[WEB | {"ip": "web.prod"}])

    [held] = publisher.read_context().plan.held

    assert says(held.reason, "clusterSites")
    assert publisher.read_context(cluster_sites=(SITE,)).plan.held == ()


def test_a_bare_name_is_never_the_service(publisher):
    HandMade.of(publisher.server, targets=[WEB | {"ip": "web"}])

    [held] = publisher.read_context(cluster_sites=(SITE,)).plan.held

    assert held.new == "/ to web.prod:80"


def test_one_digest_approves_the_new_paths_and_the_lost_login(publisher):
    publisher.ingresses(ingress("web", HOST))
    made = HandMade.of(publisher.server, sso=True)

    [held] = publisher.deploy().plan.held

    assert says(held.reason, "web.prod:80", "login")
    assert (held.opens, made.row().nice_id) == (True, made.nice_id)
    assert publisher.deploy(acknowledge=held.digest).plan.held == ()
    assert (publisher.id_of(), publisher.server.reach(HOST)) == (made.id, "open")


def test_a_run_that_wrote_only_the_register_has_approved_nothing(publisher):
    made = HandMade.of(publisher.server)
    [held] = publisher.read_context().plan.held
    publisher.remember(publisher.read_context(acknowledge=held.digest).plan.register)

    [again] = publisher.deploy().plan.held

    assert (again.new, made.row().nice_id) == (held.new, made.nice_id)
    assert publisher.deploy(acknowledge=again.digest).plan.held == ()
    assert publisher.id_of() == made.id


def test_targets_that_pic_may_not_read_are_not_taken_for_the_planned_ones(publisher):
    HandMade.of(publisher.server, targets=[WEB])
    publisher.server.forbid("listTargets")

    [held] = publisher.read_context().plan.held

    assert says(held.reason, "web.prod:80")


@pytest.mark.parametrize(("target", "held"), [(WEB, []), (ELSEWHERE, ["tcp:15432 to web.prod:80"])])
def test_a_port_is_held_if_it_gets_another_backend(publisher, target, held):
    port, reader = "tcp:15432", publisher.client.reader
    body = {"name": "Mail", "mode": "tcp", "proxyPort": 15432}
    row = reader.send_request("PUT", f"{reader.org_path}/resource", "", body)
    HandMade(reader, row["resourceId"], "").send(
        "PUT", "/target", siteId=reader.fetch_sites()[0].id, **target
    )
    source = service()
    source["metadata"]["annotations"] = {f"{PREFIX}tcp-ports": "15432:80"}
    publisher.api.set_objects(f"{CORE}/services", source)

    plan = publisher.read_context(take_over=(port,), port_policy={"prod": (port,)}).plan

    assert ([it.new for it in plan.held], port in plan.hosts) == (held, not held)


@pytest.fixture
def stack():
    with stack_with_traefik() as stack:
        stack.settings["takeOver"] = [BEHIND_PROXY]
        stack.exposed()
        yield stack


def by_hand(stack, targets, **fields):
    """Make a public resource for the host behind the proxy, and return its row."""
    server = stack.server
    place = {"name": "Shop", "mode": "http", "domainId": server.domain_id, "subdomain": "a"}
    number = server.ask("PUT", "/org/home/resource", place).body["data"]["resourceId"]
    server.ask("POST", f"/resource/{number}", {"sso": False, **fields})
    for it in targets:
        server.ask("PUT", f"/resource/{number}/target", {"siteId": server.site_id, **it})
    return server.store.resources[number]


def rules(*paths):
    """Return the spec of an Ingress that sends each path to port 80 of a Service."""
    written = [
        {"path": path, "pathType": "Prefix", "backend": {"service": {"name": it, "port": PORT}}}
        for path, it in paths
    ]
    return {"rules": [{"host": BEHIND_PROXY, "http": {"paths": written}}]}


PORT, RED = {"number": 80}, {"ip": "web.red.svc", "port": 80}


@pytest.mark.parametrize(
    ("targets", "paths", "gained"),
    [
        ([TRAEFIK], [("/", "web"), ("/admin", "admin")], []),
        ([TRAEFIK | HOOK], [("/hook", "web")], []),
        ([TRAEFIK | HOOK], [("/", "web")], ["/ to web.red:80"]),
        ([RED], [("/", "web")], []),
        ([RED], [("/", "web"), ("/admin", "admin")], ["/admin to admin.red:80"]),
    ],
)
def test_the_routes_of_a_proxy_say_what_visitors_reach(stack, targets, paths, gained):
    by_hand(stack, targets)
    stack.exposed(spec=rules(*paths))

    assert [it["reason"].partition(" send ")[2] for it in stack.held().values()] == gained


@pytest.mark.parametrize(("paths", "is_held"), [(["/"], True), (["/", "/hook"], False)])
def test_a_path_counts_as_kept_if_the_proxy_has_it(stack, paths, is_held):
    by_hand(stack, [RED, {"ip": "hooks.red.svc", "port": 80} | HOOK], sso=True)
    stack.exposed(spec=rules(*zip(paths, ("web", "hooks"), strict=False)), sso="true")

    assert ["/hook" in it["reason"] for it in stack.held().values()] == [True] * is_held


@pytest.mark.parametrize(("header", "is_held"), [(BEHIND_PROXY, False), ("inner.lan", True)])
def test_another_host_header_led_to_other_routes_of_the_proxy(stack, header, is_held):
    by_hand(stack, [TRAEFIK], setHostHeader=header)

    assert bool(stack.held()) is is_held


def test_one_digest_approves_the_new_paths_and_a_shared_route(stack):
    made = by_hand(stack, [TRAEFIK | HOOK])
    stack.ingress("blue/web2")

    assert (stack.up(), made["name"]) == (8, "Shop")
    [held] = stack.held().values()

    assert says(held["reason"], "web.red:80", "blue/web2")
    assert held["digest"] in stack.approve_through_watcher(held["digest"])
    assert stack.pic("up", "--yes", "--acknowledge", held["digest"]).code == 0
    assert (stack.up(), stack.held(), list(stack.notices())) == (0, {}, ["HostShared"])
    assert made["niceId"].startswith("pic-")
