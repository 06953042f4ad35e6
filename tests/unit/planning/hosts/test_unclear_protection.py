"""Tests that a protection which pic cannot place publishes no new host, and blocks a public one."""

from dataclasses import replace

import pytest

from dev.gateway_api.objects import gateway, route
from pic.model.notices import Reason
from pic.planning.sources.annotations import PREFIX
from pic.settings.parse import ForeignProtection, TargetName
from tests.support import api, tenants
from tests.support.controllers import stack_with_traefik
from tests.support.memories import entry
from tests.support.publishing import publishing
from tests.support.routes import EXPOSED, THROUGH, World, with_metadata
from tests.support.tenants import cluster, live, places, settled
from tests.support.wording import says

OLD, NEW = "old.example.com", "new.example.com"
LOGIN, PUBLIC = {f"{PREFIX}login": "true"}, {f"{PREFIX}sso": "false"}
BARE = {
    "sso-roles": "Ops",
    "sso-users": "ann",
    "whitelist-emails": "ann@example.com",
    "rules": "- deny path /*",
    "password-secret-ref": "door",
    "pincode-secret-ref": "door",
    "basic-auth-secret-ref": "door",
    "visibility": "private",
}
GUESSED = ("allowed-emails", "allowed_ips", "auth-secret", "authSecretRef", "deny-access")
# pic applies none of these.
WEAK = [
    *({key: value} for key, value in BARE.items()),
    *({f"{PREFIX}{name}": "true"} for name in ("login", "auth", "password", "basic-auth")),
    *({f"{PREFIX}{name}": "door"} for name in GUESSED),
    {"rules": "allow cdir 10.0.0.0/8"},
    {"rules": "# office\n- [Allow, ip, 192.0.2.7]\n- deny path /*"},
]
SWITCHES = [{key: it} for key in ("sso", "block-access") for it in ("true", "", "maybe", None)]


def ingress(written, *hosts, name="web"):
    return replace(tenants.ingress(*hosts, name=name), annotations=written)


def plan(*sources, **settings):
    """Plan a cluster in which only OLD is live."""
    return tenants.plan(cluster(sources, [live(OLD)], [entry(OLD)]), settled(**settings))


def body(written, *hosts):
    return with_metadata(api.ingress("web", *hosts), annotations=written)


@pytest.mark.parametrize("mode", ForeignProtection)
@pytest.mark.parametrize("written", [*WEAK, *SWITCHES, {"sso-roles": ""}], ids=str)
def test_a_new_host_waits(written, mode):
    planned = plan(ingress(written, OLD, NEW), foreign_protection=mode, default_login=True)

    assert list(places(planned)) == [OLD]
    [notice] = [it for it in planned.notices if it.host == NEW]
    assert notice.reason is Reason.UNKNOWN_ANNOTATION
    assert next(iter(written)) in notice.message


@pytest.mark.parametrize("written", [{"sso": "true"}, {"sso-roles": "Ops"}, LOGIN], ids=str)
def test_the_warnings_name_a_full_key(written):
    planned = plan(ingress(written, OLD, NEW))

    assert says([it.message for it in planned.notices], f"{PREFIX}sso")


@pytest.mark.slow
@pytest.mark.parametrize("written", WEAK, ids=str)
def test_a_live_host_gets_a_new_path_only_behind_a_block(written, tmp_path):
    changed = body(written, OLD, NEW)
    changed["spec"]["rules"][0]["http"]["paths"][0]["path"] = "/app"
    with publishing(tmp_path) as publisher:
        publisher.ingresses(body({}, OLD))
        publisher.deploy()
        publisher.ingresses(changed)

        context = publisher.deploy()

        [update] = context.changes.updated
        # An unknown login adds no path, like the login of another controller.
        is_kept = next(iter(written)) not in BARE
        assert (update.resource.kept, update.resource.policy.label) == (is_kept, "blocked")
        assert publisher.server.reach(NEW) == "nothing"


@pytest.mark.parametrize("written", SWITCHES, ids=str)
def test_a_live_host_gets_a_bare_login_or_block(written):
    [resource] = plan(ingress(written | PUBLIC, OLD, NEW)).resources

    http = resource.spec.http
    assert (http.sso, http.block_access) == ("sso" in written, "block-access" in written)
    assert not resource.kept


@pytest.mark.parametrize(
    "written",
    [
        {"sso": "false"},
        {"block-access": "no"},
        {"visibility": "public"},
        {"enabled": "false"},
        {"subdomain": "other"},
        {"sso": "true", f"{PREFIX}sso": "true"},
    ],
    ids=str,
)
def test_a_key_that_loses_no_protection_is_only_a_warning(written):
    planned = plan(ingress(written, OLD, NEW))

    assert set(places(planned)) == {OLD, NEW}
    assert Reason.UNKNOWN_ANNOTATION in {it.reason for it in planned.notices}


def test_labels_without_the_prefix_do_not_count():
    source = ingress({}, OLD, NEW)

    planned = plan(replace(source, labels={"sso": "true", "visibility": "private"}))

    assert [it.policy.label for it in planned.resources] == ["public", "public"]
    assert not planned.notices


@pytest.mark.parametrize(
    "written",
    [
        {"rules": "- deny path /*"} | PUBLIC,
        {"block-access": "true", f"{PREFIX}block-access": "false"},
        LOGIN | {f"{PREFIX}sso": "true"},
        LOGIN | {"sso": "false"},
    ],
    ids=str,
)
def test_only_the_full_sso_false_releases_and_only_from_an_unknown_key(written):
    assert NEW not in places(plan(ingress(written, OLD, NEW)))


@pytest.mark.parametrize(
    ("written", "hosts"),
    [
        ({f"{PREFIX}colour": "red"}, [OLD]),
        ({f"{PREFIX}colour": "red"} | PUBLIC, [OLD]),
        (LOGIN | PUBLIC, [OLD]),
        ({f"{PREFIX}resource-id": "7"} | {f"{PREFIX}sso": "true"}, [OLD, NEW]),
        ({"example.com/colour": "red"}, [OLD, NEW]),
    ],
    ids=str,
)
def test_with_hold_a_new_host_waits_for_every_unknown_key(written, hosts):
    planned = plan(ingress(written, OLD, NEW), foreign_protection=ForeignProtection.HOLD)

    assert {it.host for it in planned.resources if not it.kept} == set(hosts)


@pytest.mark.parametrize(
    "written",
    [
        {"sso-roles": "Ops"},
        LOGIN,
        {f"{PREFIX}blok-acess": "true"},
        {f"{PREFIX}whitelist-email": "ann@example.com"},
        {f"{PREFIX}rules": "deny all"},
    ],
    ids=str,
)
def test_another_ingress_of_the_host_does_not_publish_it(written):
    planned = plan(ingress(PUBLIC, OLD, NEW), ingress(written, NEW, name="web2"))

    assert list(places(planned)) == [OLD]
    assert any(it.about.name == "web" and "prod/web2" in it.message for it in planned.notices)


@pytest.mark.parametrize("written", [{"sso-roles": "Ops"}, {f"{PREFIX}sso-role": "Ops"}], ids=str)
def test_a_host_that_waits_has_its_local_record(written):
    source = ingress(written | {"pihole.io/register": "true"}, NEW)
    targets = TargetName.PANGOLIN, TargetName.PIHOLE
    settings = settled(targets=targets, pihole_target_ip="192.168.1.5")

    planned = tenants.plan(cluster([source], [], [], records=[]), settings)

    assert (planned.resources, [it.host for it in planned.records]) == ((), [NEW])


def test_a_host_that_returns_waits_and_the_register_keeps_its_login():
    first = cluster([tenants.ingress(NEW, sso="true")], [], [])
    gone = replace(tenants.deployed(first, tenants.plan(first)), ingresses=())
    empty = tenants.deployed(gone, tenants.plan(gone))
    back = replace(empty, ingresses=(ingress({"sso-roles": "Ops"}, NEW),))

    planned = tenants.plan(back)

    assert not planned.resources
    assert planned.register.hosts[NEW].sso


@pytest.mark.parametrize("entries", ["edge/public", [THROUGH]], ids=["routes", "gateway"])
@pytest.mark.parametrize("written", [{"sso": "true"}, {"sso-roles": "Ops"}, LOGIN], ids=str)
def test_a_key_on_a_route_or_its_gateway_gives_no_host(written, entries):
    world = World(gateways=entries)

    assert world.see(gateway(), route()) == EXPOSED
    assert world.see(gateway(), with_metadata(route(), annotations=written)) == {}
    assert world.see(with_metadata(gateway(), annotations=written), route()) == {}


def test_a_live_host_that_turns_to_its_gateway_is_not_new():
    objects = gateway(), with_metadata(route(), annotations={"sso-roles": "Ops"})
    world = World().deploy(gateway(), route())
    world.values["gateways"] = [THROUGH]

    assert world.see(*objects) == {"app.example.com": "blocked (held)"}


def test_a_host_behind_a_controller_waits():
    with stack_with_traefik() as stack:
        stack.exposed(theirs={"sso-roles": "Ops"})

        assert (stack.up(), stack.route()) == (0, None)
        assert f"{PREFIX}sso-roles" in stack.notices()["UnknownAnnotation"]


def test_a_bare_opt_in_is_told():
    with stack_with_traefik() as stack:
        stack.ingress("red/web", theirs={"enabled": "true"})

        assert f"{PREFIX}enabled" in stack.notices()["UnknownAnnotation"]


@pytest.mark.parametrize("written", [*WEAK, {f"{PREFIX}blok-acess": "true"}], ids=str)
def test_a_live_host_that_would_stay_open_is_blocked(written):
    planned = plan(ingress(written, OLD, NEW))

    [notice] = [notice for notice in planned.notices if notice.reason is Reason.PROTECTION_MISSING]
    assert [resource.policy.level for resource in planned.resources] == ["blocked"]
    assert notice.host == OLD
    assert next(iter(written)) in notice.message


def test_a_host_with_a_login_is_not_blocked():
    planned = plan(ingress({"sso-roles": "Ops", f"{PREFIX}sso": "true"}, OLD))

    assert [resource.policy.level for resource in planned.resources] == ["login"]


@pytest.mark.parametrize(
    "written",
    [
        {"visibility": "external"},
        {"rules": "team-a"},
        {"rules": "passthrough"},
        {"rules": ""},
    ],
    ids=str,
)
def test_a_key_that_is_about_something_else_only_warns(written):
    planned = plan(ingress(written, OLD, NEW))

    assert [resource.policy.level for resource in planned.resources] == ["public", "public"]
    assert Reason.UNKNOWN_ANNOTATION in {notice.reason for notice in planned.notices}


@pytest.mark.parametrize(
    "written",
    [
        {f"{PREFIX}tls-secret-ref": "door"},
        {f"{PREFIX}enable-access-log": "true"},
        {f"{PREFIX}allowed-origins": "*"},
        {f"{PREFIX}colour": "red", **PUBLIC},
        {"login": "true"},
    ],
    ids=str,
)
def test_an_unsure_sign_refuses_only_the_new_host(written):
    planned = plan(ingress(written, OLD, NEW))

    assert [(it.host, it.policy.level) for it in planned.resources] == [(OLD, "public")]


@pytest.mark.parametrize("has_sso", [True, False])
def test_the_refusal_for_an_unknown_key_advises_sso_only_if_that_is_not_set(has_sso):
    written = {f"{PREFIX}one-odd-word": "x"} | ({f"{PREFIX}sso": "true"} if has_sso else {})

    result = plan(ingress(written, OLD, NEW), foreign_protection=ForeignProtection.HOLD)

    [refusal] = (it.message for it in result.notices if "is not exposed" in it.message)
    assert (f"{PREFIX}sso" in refusal) is not has_sso
