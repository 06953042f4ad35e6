"""Tests access as code from the annotation to what the server has, without an engine.

One test for each annotation holds the line of the promises: it is on the server as asked, and on
the target of an operator it is refused, or told.
"""

from collections.abc import Iterator, Mapping
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from dev.pangolin_api import Version, Visitor
from pic.model.notices import Reason, Verdict
from pic.model.pass_through import OPTIONS
from pic.model.published import Published
from pic.model.register import Register
from pic.model.snapshot import Snapshot
from pic.planning.sources import annotations
from pic.planning.sources.keys import SECRET_REFS
from pic.run.context import RunContext
from pic.run.readers import Reading
from pic.run.run_context import gather_context
from tests.support.api import ingress
from tests.support.pangolin_server import on_each_profile
from tests.support.publishing import HOST, Publisher, publishing
from tests.support.tenants import cluster, plan
from tests.support.tenants import ingress as small_ingress
from tests.support.wording import says

OFFICE, STRANGER = Visitor("10.1.2.3"), Visitor("203.0.113.7")
RULES = "- allow cidr 10.0.0.0/8\n- deny country AQ"
# What each annotation is on the server: a part of the resource, of a target, or of a list.
ON_THE_SERVER: Mapping[str, tuple[str, Mapping[str, object]]] = {
    "sso-roles": ("Member", {"roles": ["Member"], "sso": True}),
    "sso-users": ("ann@example.com", {"users": ["ann@example.com"], "sso": True}),
    "whitelist-emails": ("*@example.com", {"emails": ["*@example.com"], "sso": False}),
    "rules": (RULES, {"rules": ["ACCEPT CIDR 10.0.0.0/8", "DROP COUNTRY AQ"], "applyRules": True}),
    **{
        it.annotation: (it.type.example, {it.field: it.type.python(it.type.example)})
        for it in OPTIONS
    },
    "sso-provider": ("Keycloak", {"skipToIdpId": 1, "sso": True}),
    "health-check-path": ("/up", {"hcPath": "/up", "hcEnabled": True, "hcPort": 80}),
    "health-check-interval": ("30s", {"hcInterval": 30, "hcEnabled": True}),
    "health-check-port": ("8080", {"hcPort": 8080, "hcEnabled": True, "hcPath": "/"}),
    "health-check-mode": ("tcp", {"hcMode": "tcp", "hcEnabled": True}),
    "health-check-status": ("204", {"hcStatus": 204, "hcEnabled": True, "hcPath": "/"}),
    "rewrite-path": ("/app", {"rewritePath": "/app/", "rewritePathType": "prefix", "path": "/"}),
    "rewrite-type": ("stripPrefix", {"rewritePath": "/", "rewritePathType": "prefix"}),
}
NAMES = {key.name for key in annotations.KEYS} & ON_THE_SERVER.keys()


@pytest.fixture
def version() -> Version | None:
    return None


@pytest.fixture
def publisher(tmp_path: Path, version: Version | None) -> Iterator[Publisher]:
    with publishing(tmp_path, version) as publisher:
        server = publisher.server
        server.store.user("home", "ann@example.com")
        server.store.provider("Keycloak")
        for name in ("Devs", "Ops"):
            server.store.role("home", name)
        server.watch = lambda _: server.report_health("healthy")
        yield publisher


def asks(publisher: Publisher, **options: str) -> None:
    publisher.ingresses(ingress("web", HOST, **options))


def named(name: str, value: str) -> dict[str, str]:
    return {name.replace("-", "_"): value}


def on_the_server(publisher: Publisher) -> dict[str, Any]:
    """Return all that the server has of the host, the names of members included."""
    store, number = publisher.server.store, publisher.id_of()
    [target] = store.targets_of(number)
    rules = sorted(
        (it for it in store.rules.values() if it["resourceId"] == number),
        key=lambda it: it["priority"],
    )
    return {
        **target,
        **store.resources[number],
        "roles": [
            store.roles[role]["name"]
            for role, resource in store.role_resources
            if resource == number and not store.roles[role]["isAdmin"]
        ],
        "users": [store.users[it]["email"] for it, at in store.user_resources if at == number],
        "emails": [email for email, resource in store.whitelist if resource == number],
        "rules": [f"{it['action']} {it['match']} {it['value']}" for it in rules],
    }


def fields(context: RunContext) -> list[str]:
    return [field.path for update in context.changes.updated for field in update.fields]


def held(context: RunContext) -> list[tuple[Verdict, str]]:
    return [(it.verdict, it.new) for it in context.plan.held]


@pytest.mark.slow
@on_each_profile
@pytest.mark.parametrize("name", ["sso-roles", "sso-users", "whitelist-emails", "rules"])
def test_the_access_of_a_new_host_is_as_asked_on_each_version(
    name: str, publisher: Publisher
) -> None:
    test_each_annotation_is_on_the_server_as_asked(name, publisher)


@pytest.mark.slow
@pytest.mark.parametrize("name", sorted(ON_THE_SERVER))
def test_each_annotation_is_on_the_server_as_asked(name: str, publisher: Publisher) -> None:
    value, expected = ON_THE_SERVER[name]
    asks(publisher, **named(name, value))

    publisher.deploy()

    found = on_the_server(publisher)
    assert {key: found[key] for key in expected} == expected
    assert not publisher.read_context().changes.needs_run
    assert publisher.read_context(everything=True).changes.updated == ()


@pytest.mark.slow
@on_each_profile
@pytest.mark.parametrize("name", sorted(ON_THE_SERVER))
def test_each_annotation_is_added_to_a_live_host_and_taken_away(
    name: str, publisher: Publisher
) -> None:
    value, expected = ON_THE_SERVER[name]
    asks(publisher)
    publisher.deploy()
    before = on_the_server(publisher)
    asks(publisher, **named(name, value))

    publisher.deploy()
    found = on_the_server(publisher)
    assert {key: found[key] for key in expected} == expected

    asks(publisher)
    waiting = publisher.read_context().plan.held
    publisher.deploy(acknowledge=",".join(it.digest for it in waiting))
    after = on_the_server(publisher)
    assert bool(waiting) == (name in annotations.WHO_PASSES)
    # Pangolin keeps the addresses of a whitelist that is off.
    changing = {"emails", "targetId", "internalPort", "hcPath", "hcPort", "hcHealth", "hcInterval"}
    ignored = changing | {"hcHostname", "hcScheme", "hcMode", "hcMethod", "hcStatus"}
    assert {k: it or None for k, it in after.items() if k not in ignored} == {
        k: it or None for k, it in before.items() if k not in ignored
    }
    assert not publisher.read_context().changes.needs_run


@pytest.mark.parametrize("name", sorted(ON_THE_SERVER))
def test_each_annotation_is_refused_or_told_where_an_operator_is_the_target(name: str) -> None:
    value, _ = ON_THE_SERVER[name]
    world: Snapshot = cluster([small_ingress(HOST, **named(name, value))])

    planned = plan(world)

    reasons = {notice.reason: notice.message for notice in planned.notices}
    if name in annotations.WHO_PASSES and name != "sso-provider":
        assert planned.resources == ()
        assert name in reasons[Reason.PROTECTION_UNSUPPORTED]
    else:
        [resource] = planned.resources
        assert resource.spec.access.in_force == type(resource.spec.access)()
        assert (resource.spec.targets[0].health, resource.spec.targets[0].rewrite) == (None, None)
        assert name in reasons[Reason.TARGET_CANNOT]
        assert resource.spec.http.sso == (name == "sso-provider")


def test_every_annotation_of_access_as_code_is_in_these_tests() -> None:
    older = {"enabled", "tunnel-name", "domain-name", "subdomain", "sso", "block-access"}
    older |= {"path-regex", "backend-scheme"}
    older.add("require-login")  # It sets nothing on the server.
    # These need a Secret, a Service or the private list: see test_features.py.
    older |= {*SECRET_REFS.values(), "visibility", *annotations.PORTS}

    assert {key.name for key in annotations.KEYS} - older == ON_THE_SERVER.keys()


@pytest.mark.slow
@pytest.mark.parametrize(
    ("before", "after", "phrases"),
    [
        ({"sso_roles": "Devs"}, {"sso_roles": "Devs,Ops"}, "role Ops added"),
        ({"sso": "true"}, {"sso_users": "ann@example.com"}, "user ann@example.com added"),
        (
            {"whitelist_emails": "a@example.com"},
            {"whitelist_emails": "a@example.com, *@example.org"},
            "email *@example.org added",
        ),
        (
            {"sso": "true"},
            {"sso": "true", "rules": "- allow ip 10.0.0.1"},
            "allow ip 10.0.0.1 added",
        ),
        (
            {"rules": "- deny ip 10.0.0.1\n- deny country AQ"},
            {"rules": "- deny country AQ"},
            "deny ip 10.0.0.1 removed",
        ),
        (
            {"rules": "- deny ip 10.0.0.1\n- allow cidr 10.0.0.0/8\n- deny path /a"},
            {"rules": "- allow cidr 10.0.0.0/8\n- deny ip 10.0.0.1\n- deny path /a"},
            "allow cidr 10.0.0.0/8 before deny ip 10.0.0.1",
        ),
    ],
)
def test_whatever_lets_more_visitors_pass_is_held_and_named(
    before: dict[str, str], after: dict[str, str], phrases: str, publisher: Publisher
) -> None:
    asks(publisher, **before)
    publisher.deploy()
    kept = on_the_server(publisher)
    asks(publisher, **after)

    waiting = publisher.deploy()

    assert held(waiting) == [(Verdict.WEAKENED, phrases)]
    assert on_the_server(publisher) == kept
    again = publisher.read_context()
    assert held(again) == held(waiting)
    assert [it.digest for it in again.plan.held] == [it.digest for it in waiting.plan.held]

    let_through = publisher.deploy(acknowledge=waiting.plan.held[0].digest)
    assert [it.field for it in let_through.changes.weakened] == [phrases]
    assert held(publisher.read_context()) == []
    assert not publisher.read_context().changes.needs_run


def test_what_the_dashboard_changed_is_found_and_repaired(publisher: Publisher) -> None:
    asks(publisher, sso_roles="Devs", rules=RULES, whitelist_emails="a@example.com")
    publisher.deploy()
    before, number, ask = on_the_server(publisher), publisher.id_of(), publisher.server.ask
    [first, *_] = publisher.server.store.rules
    ask("DELETE", f"/resource/{number}/rule/{first}")
    ask("POST", f"/resource/{number}/roles", {"roleIds": [3, 4]})
    ask("POST", f"/resource/{number}/whitelist", {"emails": ["a@example.com", "b@example.com"]})

    found = publisher.read_context(everything=True)

    assert fields(found) == ["spec.access.roles", "spec.access.emails", "spec.access.rules"]
    for declaration in publisher.declarations(found):
        publisher.apply(declaration, number)
    after = on_the_server(publisher)
    assert {it: after[it] for it in ("roles", "emails", "rules")} == {
        it: before[it] for it in ("roles", "emails", "rules")
    }


def test_a_review_of_a_snapshot_file_shows_other_rules(publisher: Publisher) -> None:
    asks(publisher, rules=RULES)
    publisher.deploy()
    asks(publisher, rules="- deny country AQ")
    seen = publisher.read_context()
    # A file has no single resources, and nothing looks closer.
    published = replace(seen.snapshot.published or Published(), readings={})
    shallow = Reading(replace(seen.snapshot, published=published))

    changes = gather_context(seen.config, shallow).changes

    [update] = changes.updated
    assert [field.path for field in update.fields] == ["spec.access.rules"]


def test_a_whitelist_that_the_dashboard_switched_off_needs_no_closer_look(
    publisher: Publisher,
) -> None:
    asks(publisher, whitelist_emails="a@example.com")
    publisher.deploy()
    path = f"/resource/{publisher.id_of()}"
    publisher.server.ask("POST", path, {"emailWhitelistEnabled": False})
    assert publisher.server.reach(HOST) == "open"

    publisher.deploy()

    assert publisher.server.reach(HOST) == "login"


def test_what_pic_did_not_set_stays(publisher: Publisher) -> None:
    asks(publisher)
    publisher.deploy()
    number, ask = publisher.id_of(), publisher.server.ask
    ask("POST", f"/resource/{number}", {"setHostHeader": "by.hand.example", "stickySession": True})
    rule = {"action": "DROP", "match": "IP", "value": "10.0.0.1", "priority": 1}
    ask("PUT", f"/resource/{number}/rule", rule)
    asks(publisher, sso="true")

    publisher.deploy()

    found = on_the_server(publisher)
    kept = found["setHostHeader"], found["stickySession"], found["rules"]
    assert kept == ("by.hand.example", True, ["DROP IP 10.0.0.1"])


def test_a_role_that_does_not_exist_publishes_nothing_and_keeps_no_removed_role(
    publisher: Publisher,
) -> None:
    asks(publisher, sso_roles="Nobody")
    refused = publisher.deploy()
    assert refused.plan.resources == ()

    asks(publisher, sso_roles="Devs")
    publisher.deploy()
    asks(publisher, sso_roles="Nobody")
    publisher.deploy()

    assert on_the_server(publisher)["roles"] == []
    for context in (refused, publisher.read_context()):
        assert [it.reason for it in context.plan.notices] == [Reason.MISTYPED_ROLES]


def test_a_key_that_may_not_list_roles_changes_nothing_and_names_the_action(
    publisher: Publisher,
) -> None:
    asks(publisher, sso_roles="Devs")
    publisher.server.forbid("listRoles")

    planned = publisher.read_context().plan

    assert (planned.resources, ["listRoles" in it.message for it in planned.notices]) == (
        (),
        [True],
    )


def test_a_site_that_checks_nothing_is_told(publisher: Publisher) -> None:
    publisher.server.store.site("home", "Near", "local")
    asks(publisher, health_check_path="/up", tunnel_name="near")

    told = publisher.deploy()

    [notice] = told.plan.notices
    assert notice.reason is Reason.TARGET_CANNOT
    assert says(notice.message, "newt", "health-check-path")
    assert on_the_server(publisher)["hcEnabled"] is False


def test_rules_are_only_compared_where_they_are_asked_for(publisher: Publisher) -> None:
    asks(publisher, rules=RULES)
    publisher.deploy()
    publisher.server.log.clear()

    publisher.read_context(everything=True)

    paths = {entry.path.rpartition("/")[2].partition("?")[0] for entry in publisher.server.log}
    assert {"policies", "targets"} <= paths
    assert not {"roles", "users", "whitelist"} & paths


def test_a_host_that_comes_back_keeps_its_restrictions(publisher: Publisher) -> None:
    other = ingress("other", "other.example.com")
    publisher.ingresses(ingress("web", HOST, rules="- deny ip 10.0.0.1"), other)
    publisher.deploy()
    publisher.ingresses(other)
    publisher.deploy()
    publisher.ingresses(ingress("web", HOST), other)

    back = publisher.deploy()

    assert held(back) == [(Verdict.WEAKENED, "deny ip 10.0.0.1 removed")]
    assert on_the_server(publisher)["rules"] == ["DROP IP 10.0.0.1"]


def test_two_whitelists_without_an_address_in_common_open_nothing(publisher: Publisher) -> None:
    publisher.ingresses(
        ingress("one", HOST, whitelist_emails="a@example.com"),
        ingress("two", HOST, whitelist_emails="b@example.com"),
    )

    publisher.deploy()

    assert publisher.server.reach(HOST) == "nothing"


def test_a_rule_counts_before_the_login(publisher: Publisher) -> None:
    asks(publisher, sso="true", rules=RULES)

    publisher.deploy()

    reach = publisher.server.reach
    assert reach(HOST, visitor=OFFICE) == "open"
    assert reach(HOST, visitor=STRANGER) == "login"
    assert reach(HOST, visitor=Visitor("203.0.113.9", country="AQ")) == "denied"


def test_a_lost_register_is_written_again_with_access_as_code(publisher: Publisher) -> None:
    asks(publisher, sso_roles="Devs", rules=RULES)
    known = publisher.deploy().plan.register
    publisher.remember(Register())

    again = publisher.read_context()

    assert known
    assert again.plan.register
    assert again.plan.register.hosts[HOST].access == known.hosts[HOST].access
    assert (again.changes.updated, again.plan.held) == ((), ())
