"""From the Ingress to the report: hosts whose access pic cannot set or read, and those it left."""

from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

import pytest
from grpc.aio import AioRpcError

from dev.pangolin_api import V1_22, Fault, Pangolin, Visitor, each_row
from pic.cluster.status import StatusRow
from pic.core.errors import PangolinError
from pic.model.access_control.access import Access, parse_rule
from pic.model.notices import Reason
from pic.run import published_status
from pic.run.context import RunContext
from pic.targets.pangolin_api.target import PangolinApi
from tests.support.api import ingress, serving
from tests.support.pangolin_client import raising
from tests.support.pangolin_provider import with_provider
from tests.support.pangolin_server import REAL
from tests.support.provider import Calls
from tests.support.publishing import HOST, Publisher, publishing
from tests.support.wording import says

OTHER = "other.example.com"


@pytest.fixture
def publisher(tmp_path: Path) -> Iterator[Publisher]:
    with publishing(tmp_path, None if REAL else V1_22) as publisher:
        yield publisher


def deployed(publisher: Publisher, **options: str) -> RunContext:
    publisher.ingresses(ingress("web", HOST, **options))
    return publisher.deploy()


def reasons(context: RunContext) -> list[Reason]:
    return [notice.reason for notice in context.plan.notices]


def status(publisher: Publisher) -> StatusRow:
    return published_status.Poller(publisher.read_context()).read().rows[0]


def as_released(publisher: Publisher, context: RunContext, **fields: object) -> None:
    """Write the register as 3025fc0 did, whose forms have no prefix."""
    register = context.plan.register
    assert register is not None
    entry = register.hosts[HOST]
    entry = replace(entry, spec_hash=entry.spec_hash.removeprefix("2-"), **fields)  # type: ignore[arg-type]
    publisher.remember(replace(register, hosts={HOST: entry}))


@pytest.mark.parametrize("remembered", [False, True], ids=["unseen", "held before"])
def test_a_login_that_a_release_left_on_heals_in_one_acknowledged_run(
    publisher: Publisher, *, remembered: bool
) -> None:
    as_released(publisher, deployed(publisher), sso=remembered)
    publisher.server.ask("POST", "/resource/1", {"sso": True})

    [first], [second] = publisher.deploy().plan.held, publisher.deploy().plan.held

    assert says(first.reason)
    assert (second, publisher.server.reach(HOST)) == (first, "login")
    publisher.deploy(acknowledge=first.digest)
    assert publisher.server.reach(HOST) == "open"
    assert not publisher.read_context().changes.needs_run


def test_a_login_that_an_ingress_drops_is_no_mistake_of_pic(publisher: Publisher) -> None:
    deployed(publisher, sso="true")

    [held] = deployed(publisher).plan.held

    assert says(held.reason)


@pytest.mark.parametrize("line", ["deny country XX", "deny path /a?b", "deny ip fe80::1%eth0"])
def test_a_rule_that_never_existed_is_corrected_without_a_hold(
    publisher: Publisher, line: str
) -> None:
    as_released(publisher, deployed(publisher), access=Access(rules=(parse_rule(line),)))

    assert deployed(publisher, rules="- deny country NL").plan.held == ()
    assert publisher.server.reach(HOST) == "denied"


def test_a_check_that_a_release_left_without_an_interval_heals(publisher: Publisher) -> None:
    as_released(publisher, deployed(publisher, health_check_path="/up"))
    [row] = publisher.server.store.targets_of(1)
    row["hcInterval"] = None

    assert publisher.deploy().changes.updated
    publisher.server.report_health("healthy")
    assert (row["hcInterval"], publisher.server.reach(HOST)) == (30, "open")


def test_an_interval_from_the_dashboard_stays(publisher: Publisher) -> None:
    deployed(publisher, health_check_path="/up")
    [row] = publisher.server.store.targets_of(1)
    row["hcInterval"] = 7

    deployed(publisher, health_check_path="/ready")

    assert (row["hcPath"], row["hcInterval"]) == ("/ready", 7)


def test_a_check_of_the_backends_own_port_settles(publisher: Publisher) -> None:
    deployed(publisher, health_check_port="80")

    assert not publisher.read_context(everything=True).changes


def test_a_rewrite_that_pangolin_would_drop_is_refused(publisher: Publisher) -> None:
    body = ingress("web", HOST, path_regex="true", rewrite_path="/app")
    [path] = body["spec"]["rules"][0]["http"]["paths"]
    path.update(path="/(?i)docs", pathType="ImplementationSpecific")
    publisher.ingresses(body)

    context = publisher.read_context()

    assert (reasons(context), context.plan.resources) == ([Reason.INVALID_PATH], ())


def test_a_refresh_does_not_store_what_is_unread_as_absent(publisher: Publisher) -> None:
    [state] = publisher.declarations(deployed(publisher, rules="- deny path /*"))
    publisher.server.alter = each_row("sso", lambda row: row.pop("sso"))

    async def refresh(calls: Calls) -> tuple[object, object]:
        found = await calls.read("1", state.inputs, state.inputs)
        return found["inputs"], (await calls.diff("1", found["properties"], state.inputs))[
            "changes"
        ]

    assert with_provider(publisher.server, refresh) == (state.inputs, "DIFF_SOME")


def test_all_countries_are_not_everyone(publisher: Publisher) -> None:
    assert reasons(deployed(publisher, rules="- deny country ALL")) == [Reason.TARGET_CANNOT]
    assert publisher.server.reach(HOST, visitor=Visitor("172.18.0.1")) == "open"

    assert reasons(deployed(publisher, rules="- deny country ALL\n- deny cidr 0.0.0.0/0")) == []
    assert publisher.server.reach(HOST, visitor=Visitor("172.18.0.1")) == "denied"


def test_an_open_shared_policy_is_reported_and_gets_no_access_written(publisher: Publisher) -> None:
    deployed(publisher, sso="true")
    server = publisher.server
    server.store.attach(1, server.store.policy())
    server.log.clear()
    # A run writes the register before the host.
    publisher.remember(publisher.read_context().plan.register)

    with raising(PangolinError):
        publisher.deploy()

    row = status(publisher)
    assert (row.access, row.readiness) == ("blocked", "error")
    assert set(server.writes) == {"POST /resource/1"}
    assert not publisher.read_context().snapshot.live[0].policy.has_login
    assert set(reasons(publisher.read_context())) == {
        Reason.ACCESS_NOT_MANAGED,
        Reason.PROTECTION_MISSING,
    }


def test_a_block_arrives_under_a_shared_policy(publisher: Publisher) -> None:
    deployed(publisher)
    publisher.server.store.attach(1, publisher.server.store.policy())

    with raising(PangolinError):
        deployed(publisher, sso="true", block_access="true")

    assert publisher.server.reach(HOST) == "blocked"


def test_the_login_of_a_shared_policy_is_not_held_and_outlasts_it(publisher: Publisher) -> None:
    deployed(publisher)
    store = publisher.server.store
    store.attach(1, store.policy(sso=True))

    for context in (publisher.deploy(), publisher.deploy()):
        assert (reasons(context), bool(context.changes)) == ([Reason.ACCESS_NOT_MANAGED], False)
    assert (status(publisher).access, status(publisher).readiness) == ("login", "ready")

    store.attach(1, None)
    assert publisher.deploy().plan.held
    assert publisher.server.reach(HOST) == "login"


@pytest.mark.slow
@pytest.mark.parametrize("options", [{}, {"sso": "true"}], ids=["public", "login"])
def test_a_renamed_login_changes_no_host_and_is_not_called_public(
    publisher: Publisher, options: dict[str, str]
) -> None:
    deployed(publisher, **options)
    before = publisher.server.reach(HOST)
    publisher.server.alter = each_row("sso", lambda row: row.update(login=row.pop("sso")))

    with raising(PangolinError, "sso"):
        publisher.deploy()

    assert (status(publisher).access, status(publisher).readiness) == ("", "error")
    assert publisher.server.reach(HOST) == before


@pytest.mark.parametrize(
    "trouble",
    [{"sso_roles": "Unknown"}, {"sso": "true", "rules": "- deny country XX"}],
    ids=["unknown role", "refused rule"],
)
def test_a_login_and_a_block_arrive_beside_trouble(
    publisher: Publisher, trouble: dict[str, str]
) -> None:
    publisher.ingresses(ingress("web", HOST), ingress("other", OTHER))
    publisher.deploy()

    publisher.ingresses(ingress("web", HOST, **trouble), ingress("other", OTHER, block_access="1"))
    publisher.deploy()

    assert (publisher.server.reach(HOST), publisher.server.reach(OTHER)) == ("login", "blocked")


def test_a_whitelist_arrives_beside_a_refused_rule(publisher: Publisher) -> None:
    deployed(publisher)

    deployed(publisher, whitelist_emails="ann@example.com", rules="- deny country XX")

    assert publisher.server.reach(HOST) == "login"


def test_roles_that_cannot_be_listed_stay_and_stop_no_block(publisher: Publisher) -> None:
    server = publisher.server
    member = Visitor(roles=(server.store.role("home", "Devs"),))
    web = ingress("web", HOST, sso_roles="Devs")
    publisher.ingresses(web, ingress("other", OTHER))
    publisher.deploy()
    server.forbid("listRoles")

    publisher.ingresses(web, ingress("other", OTHER, block_access="true"))
    context = publisher.deploy()

    assert (server.reach(HOST, visitor=member), server.reach(OTHER)) == ("open", "blocked")
    assert Reason.ACCESS_NOT_MANAGED in reasons(context)
    server.allow(server.key, "home")
    assert not publisher.deploy().plan.held
    assert server.reach(HOST, visitor=member) == "open"


def test_a_held_login_whose_role_is_deleted_stops_nothing(publisher: Publisher) -> None:
    store = publisher.server.store
    role = store.role("home", "Devs")
    deployed(publisher, sso_roles="Devs")
    store.inline[1].roles.remove(role)
    del store.roles[role]

    assert deployed(publisher).plan.held
    assert publisher.server.reach(HOST) == "login"


def test_a_resource_that_cannot_be_read_stops_no_other(publisher: Publisher) -> None:
    publisher.ingresses(ingress("web", HOST), ingress("other", OTHER))
    publisher.deploy()
    path = f"resource/{publisher.id_of()}$"
    publisher.server.inject(Fault("answer", method="GET", path=path, times=9, status=400))
    publisher.ingresses(ingress("web", HOST), ingress("other", OTHER, block_access="true"))

    context = publisher.read_context(everything=True)

    assert context.unread_targets == {}
    assert Reason.ACCESS_NOT_MANAGED in reasons(context)
    assert [it.inputs["blockAccess"] for it in publisher.declarations(context)] == [True, False]


def test_a_held_host_that_cannot_be_read_keeps_its_targets_and_gets_its_block(
    publisher: Publisher,
) -> None:
    [state] = publisher.declarations(deployed(publisher))
    server = publisher.server
    server.inject(Fault("answer", method="GET", path="/1/targets", times=9, status=400))
    publisher.ingresses(ingress("web", HOST, sso_provider="Unknown", block_access="true"))
    [declared] = publisher.declarations(publisher.read_context())
    server.heal()
    before = server.store.targets_of(1)

    with pytest.raises(AioRpcError) as caught:
        with_provider(server, lambda calls: calls.update("1", state.inputs, declared.inputs))
    assert says(caught.value.details() or "")

    assert (server.reach(HOST), server.store.targets_of(1)) == ("blocked", before)


def test_a_user_stays_whose_email_a_second_user_gets(tmp_path: Path) -> None:
    with serving() as api, Pangolin() as server:
        api.kubeconfig(tmp_path / "config")
        publisher = Publisher(api, server, tmp_path, {})
        ann = Visitor(user=server.store.user("home", "ann@example.com"))
        deployed(publisher, sso_users="ann@example.com")
        server.store.user("home", "ann@example.com")

        assert reasons(publisher.deploy()) == [Reason.INVALID_ANNOTATION]
        assert server.reach(HOST, visitor=ann) == "open"


def test_a_resource_of_another_mode_is_no_unfinished_create(publisher: Publisher) -> None:
    deployed(publisher)
    publisher.client.delete_resource(1)
    publisher.server.store.resource("home", name=HOST, fullDomain=HOST, mode="ssh")

    assert reasons(publisher.read_context()) == [Reason.HOST_CONFLICT]


def test_a_status_shows_a_password_and_tls_from_the_dashboard(publisher: Publisher) -> None:
    deployed(publisher)
    publisher.server.store.resources[1]["passwordId"] = 1
    assert (status(publisher).access, status(publisher).readiness) == ("login", "ready")

    publisher.server.ask("POST", "/resource/1", {"ssl": False})
    assert (status(publisher).url, status(publisher).readiness) == (f"http://{HOST}", "error")


@pytest.mark.slow
@pytest.mark.parametrize(
    ("options", "field"),
    [
        ({"block_access": "true"}, "blockAccess"),
        ({"sso": "true"}, "sso"),
        ({"rules": "- deny path /*"}, "applyRules"),
    ],
)
def test_a_status_fails_for_protection_that_the_dashboard_has_lifted(
    publisher: Publisher, options: dict[str, str], field: str
) -> None:
    deployed(publisher, **options)
    assert status(publisher).readiness == "ready"

    publisher.server.ask("POST", "/resource/1", {field: False})

    row = status(publisher)
    assert (row.access, row.readiness) == ("public", "error")
    assert says(row.message)


def test_a_probe_asks_for_a_path_that_the_list_does_not_show(publisher: Publisher) -> None:
    body = ingress("web", HOST)
    body["spec"]["rules"][0]["http"]["paths"][0]["path"] = "/docs"
    publisher.ingresses(body)
    publisher.deploy()

    assert status(publisher).path == "/docs"


def test_hosts_that_pause_do_not_wait_for_each_other(publisher: Publisher) -> None:
    hosts = [f"h{number}.example.com" for number in range(3)]
    publisher.ingresses(ingress("web", *hosts))
    publisher.deploy()

    def at_once(**options: str) -> int:
        publisher.ingresses(ingress("web", *hosts, **options))
        now = publisher.read_context()
        return PangolinApi().declare(now.plan, now.snapshot, now.settings).at_once

    assert at_once(sso="true", backend_scheme="https") == at_once(sso="true") + len(hosts)
