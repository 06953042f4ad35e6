"""Tests that a protecting key with a slip, or in a wrong place, neither exposes nor removes."""

from dataclasses import replace

import pytest

from dev.gateway_api.objects import gateway, route
from pic.model.notices import Reason
from pic.planning.sources.annotations import KEPT, PREFIX
from pic.run import plan_steps
from pic.settings.parse import ForeignProtection
from pic.snapshot import assemble, projection
from pic.snapshot.assemble import RawSnapshot
from tests.support import api
from tests.support.memories import entry
from tests.support.publishing import publishing
from tests.support.routes import World, with_metadata
from tests.support.tenants import cluster, ingress, live, places, plan, settled

OLD, NEW = "old.example.com", "new.example.com"
SSO, OFF = {f"{PREFIX}sso": "true"}, {f"{PREFIX}enabled": "false"}
LENIENT = settled(foreign_protection=ForeignProtection.WARN)


def assert_holds(source):
    planned = plan(cluster([source], [live(OLD)], [entry(OLD)]))

    assert [(it.host, it.kept) for it in planned.resources] == [(OLD, True)]
    [notice] = [it for it in planned.notices if it.reason is Reason.UNKNOWN_ANNOTATION]
    assert notice.message.endswith(KEPT)
    return notice.message


@pytest.mark.parametrize("value", ["false", "flase", None])
@pytest.mark.parametrize(
    "key", [f"{PREFIX}enabld", f"{PREFIX}enable", f"{PREFIX}Enabled", "pangolin.io/enabled"]
)
def test_a_slip_of_enabled_leaves_the_hosts_as_they_are(key, value):
    assert_holds(replace(ingress(OLD, NEW), annotations={key: value}))


def test_a_slip_of_enabled_that_says_true_asks_for_what_happens_anyway():
    assert places(plan(cluster([ingress(NEW, enable="true")]), LENIENT)) == {NEW: "prod"}


@pytest.mark.parametrize("name", ["sso-rol", "blok-acess", "whitelist-mail", "pasword-secret-rf"])
def test_two_slips_in_a_protection_leave_the_hosts_as_they_are(name):
    assert_holds(replace(ingress(OLD, NEW), annotations={f"{PREFIX}{name}": "true"}))


@pytest.mark.parametrize(
    ("name", "value", "sso"),
    [
        ("blok-acess", "false", "false"),
        ("results", "x", "true"),
        ("host-hedr", "a.example", "true"),
    ],
)
def test_with_warn_an_unknown_name_that_leaves_no_protection_out_holds_nothing(name, value, sso):
    source = replace(ingress(NEW), annotations={f"{PREFIX}{name}": value, f"{PREFIX}sso": sso})

    assert places(plan(cluster([source]), LENIENT)) == {NEW: "prod"}


def parsed(part, fields):
    body = api.ingress("web", NEW)
    (body[part] if part else body).update(fields)
    [source] = assemble.build_snapshot(RawSnapshot({"Ingress": [body]})).ingresses
    return replace(ingress(OLD, NEW, sso="false"), mistakes=source.mistakes)


@pytest.mark.parametrize(
    ("part", "fields", "said"),
    [
        ("metadata", {"annotation": SSO}, "sso in metadata.annotation. "),
        ("metadata", {"Annotations": [OFF]}, "enabled in metadata.Annotations. "),
        ("metadata", SSO, "sso in metadata. "),
        ("spec", {"annotations": SSO}, "sso in spec.annotations. "),
        ("", {"annotations": SSO}, "sso in annotations. "),
    ],
)
def test_a_key_beside_the_annotations_leaves_the_hosts_as_they_are(part, fields, said):
    assert said in assert_holds(parsed(part, fields))


def test_a_stray_key_that_asks_for_no_protection_holds_nothing():
    source = parsed("metadata", {"annotation": {f"{PREFIX}sso": "false", "a.org/b": "true"}})

    assert set(places(plan(cluster([source])))) == {OLD, NEW}


@pytest.mark.parametrize(
    "fields", [{"annotation": SSO}, {"annotations": {f"{PREFIX}enable": "no"}}, {"labels": OFF}]
)
def test_a_slip_on_a_route_or_its_gateway_gives_no_host(fields):
    def hosts(*objects):
        world = World()
        return places(
            plan_steps.build_plan(world.config, assemble.build_snapshot(world.raw(*objects)))
        )

    assert hosts(gateway(), route())
    assert not hosts(gateway(), with_metadata(route(), **fields))
    assert not hosts(with_metadata(gateway(), **fields), route())


@pytest.mark.parametrize(("value", "held"), [("false", True), ("true", False)])
def test_enabled_on_a_namespace_holds_unless_it_is_true(value, held):
    body = api.ingress("web", NEW)
    metadata = {"name": body["metadata"]["namespace"], "annotations": {f"{PREFIX}enabled": value}}
    namespace = projection.PROJECTIONS["Namespace"]({"metadata": metadata})
    raw = RawSnapshot({"Ingress": [body], "Namespace": [namespace]})

    assert bool(assemble.build_snapshot(raw).ingresses[0].misplaced) is held


@pytest.mark.slow
@pytest.mark.parametrize(
    "options",
    [
        *({key: "door"} for key in ("password_secretref", "pincode_secret", "basic_auth_ref")),
        {"whitelist_email": "a@example.com"},
        {"rule": "- deny path /*"},
        {"visibilty": "private"},
        {"password_secret_ref": "not a name"},
        {"whitelist_emails": "nobody"},
        {"rules": "deny all"},
        {"visibility": "secret"},
    ],
    ids=str,
)
def test_a_public_host_is_closed_for_a_protection_that_cannot_be_read(tmp_path, options):
    with publishing(tmp_path) as publisher:
        publisher.ingresses(api.ingress("web", OLD))
        publisher.deploy()
        publisher.ingresses(api.ingress("web", OLD, NEW, **options))

        publisher.deploy()

        assert [publisher.server.reach(it) for it in (OLD, NEW)] == ["blocked", "nothing"]
        assert not publisher.read_context().changes
    by_operator = plan(cluster([ingress(OLD, **options)], [live(OLD)], [entry(OLD)]))
    assert [it.spec.http.sso for it in by_operator.resources] == [True]


@pytest.mark.parametrize(
    ("key", "login"), [("sso", True), ("block-access", True), ("rules", True), ("enabled", False)]
)
def test_so_does_one_whose_protection_is_in_the_wrong_place(key, login):
    source = parsed("metadata", {f"{PREFIX}{key}": "false" if key == "enabled" else "true"})

    [resource] = plan(cluster([source], [live(OLD)], [entry(OLD)])).resources

    assert resource.spec.http.sso is login


@pytest.mark.parametrize(
    "before",
    [{"whitelist_emails": "a@example.com"}, {"rules": "- allow ip 192.0.2.1\n- deny path /*"}],
)
def test_a_host_that_is_not_public_gets_no_further_way_in(tmp_path, before):
    with publishing(tmp_path) as publisher:
        publisher.ingresses(api.ingress("web", OLD, **before))
        publisher.deploy()
        publisher.ingresses(api.ingress("web", OLD, password_secretref="door", **before))  # noqa: S106 - a name

        context = publisher.read_context()

        assert (context.changes.updated, context.plan.held) == ((), ())
