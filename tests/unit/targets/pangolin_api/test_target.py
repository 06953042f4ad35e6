"""Tests the target for Pangolin itself: settings, reading, looking closer and declaring."""

from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from pic.core.errors import FailureClass, PangolinError
from pic.model.backends import Backend
from pic.model.plan import Plan
from pic.model.published import DetailLevel, PublicResource, Published, Question
from pic.model.register import Register
from pic.model.resource_id import ResourceId
from pic.model.resources import Resource
from pic.model.snapshot import Snapshot
from pic.model.spec import HttpConfig, Spec, TunnelRef
from pic.planning.ownership.owner_kinds import Ownership
from pic.run import plan_steps
from pic.run.readers import DetailReader, Reading
from pic.run.run_context import gather_context
from pic.settings.parse import Settings, TargetName
from pic.snapshot.assemble import RawSnapshot
from pic.targets.base.interface import DetailRequest, ReadTimeouts
from pic.targets.pangolin_api import host_reading, reading
from pic.targets.pangolin_api.client.connection import KEY
from pic.targets.pangolin_api.target import PangolinApi
from tests.support.api import ingress
from tests.support.memories import forgetful
from tests.support.publishing import HOST, Publisher, publishing, settings_for
from tests.support.wording import says

TARGET = PangolinApi()
LOOK = DetailRequest(forgetful(Ownership("pic.prod")))


@pytest.fixture
def publisher(tmp_path: Path) -> Iterator[Publisher]:
    with publishing(tmp_path) as publisher:
        publisher.ingresses(ingress("web", HOST))
        yield publisher


def test_every_missing_setting_is_named() -> None:
    problems = TARGET.check_settings(Settings(targets=(TargetName.PANGOLIN_API,)), {})

    missing = "pic:pangolinUrl", "pic:pangolinOrg", "pic:stackId", "pic:registerNamespace", KEY
    assert all(name in problem for name, problem in zip(missing, problems, strict=True))
    assert says(problems, "pic:targets", "pangolin-api")
    assert TARGET.check_settings(settings_for("http://127.0.0.1:9"), {KEY: "id.secret"}) == []


def test_a_key_without_a_dot_is_named_before_pangolin_would_answer_with_a_fault() -> None:
    [problem] = TARGET.check_settings(settings_for("http://127.0.0.1:9"), {KEY: "nodot"})

    assert says(problem, "<id>.<secret>")
    assert "nodot" not in problem


def test_without_a_url_nothing_is_read() -> None:
    raw = RawSnapshot()

    assert TARGET.read(raw, Settings(), {}) is raw
    assert TARGET.read_details(Snapshot(), Plan(), Settings(), LOOK) == Snapshot()


def test_the_conditions_name_server_and_organisation() -> None:
    assert TARGET.get_connection_settings(settings_for("http://127.0.0.1:9")) == {
        "pangolinUrl": "http://127.0.0.1:9",
        "pangolinOrg": "home",
    }


def test_a_probe_says_why_pangolin_does_not_answer(publisher: Publisher) -> None:
    settings = settings_for(publisher.server.url)
    timeouts = ReadTimeouts(1.0, 1.0, 1.0)

    assert TARGET.read(RawSnapshot(), settings, publisher.environment).unread == {}
    wrong = TARGET.read(RawSnapshot(), settings, {KEY: "id.secret"}, timeouts).unread.get(
        TARGET.name
    )
    assert wrong is not None
    assert wrong.error.kind is FailureClass.AUTH


def test_an_organisation_without_anything_does_not_exist(publisher: Publisher) -> None:
    publisher.server.allow("root.key", None)
    settings = settings_for(publisher.server.url, pangolin_org="elsewhere")

    error = TARGET.read(RawSnapshot(), settings, {KEY: "root.key"}).unread[TARGET.name].error

    assert says(error, "elsewhere", "pic:pangolinOrg")


def test_what_is_gone_when_pic_looks_closer_is_left_out(publisher: Publisher) -> None:
    publisher.deploy()
    settings = settings_for(publisher.server.url)
    published = reading.fetch_published(settings, publisher.environment)
    gone = PublicResource(ResourceId(999), "pic-x", "x", host="x.example.com")
    reader = host_reading.ApiHostReader(publisher.client.reader, None)

    more = replace(published, resources=(*published.resources, gone))
    questions = [Question(row, DetailLevel.SETTINGS) for row in more.resources]
    detailed = host_reading.fetch_readings(more, questions, {}, reader, "")

    assert detailed.resources == published.resources
    assert list(detailed.readings) == [publisher.id_of()]


def test_a_pangolin_that_stops_to_answer_in_between_changes_nothing(publisher: Publisher) -> None:
    publisher.deploy()
    publisher.remember(Register())
    context = publisher.read_context()
    publisher.server.die("a test")
    config, detail_reader = context.config, DetailReader(publisher.environment)
    published = replace(context.snapshot.published or Published(), readings={})
    shallow = plan_steps.with_ownership(config, replace(context.snapshot, published=published))

    after = gather_context(config, Reading(shallow, detail_reader=detail_reader))
    snapshot, plan = after.snapshot, after.plan

    assert (snapshot.published, plan.resources) == (None, ())
    assert snapshot.hosts_unread is not None
    assert publisher.server.key not in str(detail_reader)


def resource(**fields: Any) -> Resource:
    spec = Spec(
        tunnel=TunnelRef("home"),
        http=HttpConfig("example.com", "web", sso=True, block_access=False),
        targets=(Backend("web", 80),),
    )
    return replace(Resource(HOST, "prod", "pic-web", owners=(), labels={}, spec=spec), **fields)


def declare(publisher: Publisher, planned: Resource, **published: Any) -> object:
    settings = settings_for(publisher.server.url)
    read = replace(reading.fetch_published(settings, publisher.environment), **published)
    snapshot = plan_steps.with_ownership(publisher.config(), Snapshot(published=read))
    return TARGET.declare(Plan(resources=(planned,)), snapshot, settings).resources[0].inputs


@pytest.mark.parametrize("published", [{"domains": ()}, {"sites": ()}], ids=["domain", "site"])
def test_what_is_gone_in_the_organisation_is_not_declared(
    publisher: Publisher, published: dict[str, object]
) -> None:
    with pytest.raises(PangolinError) as caught:
        declare(publisher, resource(), **published)

    assert says(caught.value, HOST)


def test_a_host_without_a_site_is_not_declared(publisher: Publisher) -> None:
    with pytest.raises(PangolinError):
        declare(publisher, resource(spec=replace(resource().spec, tunnel=None)))


def test_what_is_held_is_declared_only_if_all_of_it_is_known(publisher: Publisher) -> None:
    publisher.deploy()
    context = publisher.read_context()
    [planned] = context.plan.resources
    settings = context.settings

    with pytest.raises(PangolinError) as caught:
        TARGET.declare(Plan(resources=(replace(planned, kept=True),)), context.snapshot, settings)

    assert says(caught.value, HOST)


def test_a_second_resource_of_a_host_keeps_its_own_marker(publisher: Publisher) -> None:
    publisher.deploy()
    context = publisher.read_context(everything=True)
    published = context.snapshot.published or Published()
    [row] = published.resources
    second = replace(row, id=ResourceId(999), nice_id=f"{row.nice_id}x")
    read = published.readings[row.id]
    both = replace(published, resources=(row, second), readings={row.id: read, second.id: read})
    snapshot = plan_steps.with_ownership(context.config, replace(context.snapshot, published=both))
    [planned] = context.plan.resources
    live = max(snapshot.live, key=lambda it: it.pangolin_id)
    stray = replace(planned, host="stray", name=live.name, kept=True)

    [declared] = TARGET.declare(Plan(resources=(stray,)), snapshot, context.settings).resources

    assert (declared.import_id, declared.inputs["niceId"]) == ("999", second.nice_id)


def test_hosts_of_an_earlier_stack_are_taken_over(publisher: Publisher) -> None:
    publisher.deploy()
    old = publisher.server.store.resources[publisher.id_of()]
    old["niceId"] = str(old["niceId"]).replace("-prod-0a0a0a0a-", "-old-11111111-")
    context = publisher.read_context()
    register = context.plan.register or Register()
    buckets = {digit: replace(it, stack_id="11111111") for digit, it in register.buckets.items()}
    publisher.remember_earlier("old", replace(register, buckets=buckets))
    publisher.remember(Register())

    adopted = publisher.read_context(adopt_from="old")

    assert [it.adopts for it in adopted.plan.resources] == [True]
    [declared] = publisher.declarations(adopted)
    assert declared.import_id == str(old["resourceId"])
    assert "-prod-0a0a0a0a-" in str(declared.inputs["niceId"])
