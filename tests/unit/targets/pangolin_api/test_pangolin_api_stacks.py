"""Tests a stack beside another one that publishes in the same Pangolin."""

from dataclasses import replace

import pytest

from pic.model.notices import Reason, Verdict
from pic.planning.detail_levels import ReadOptions, choose_details_to_read
from tests.support import api
from tests.support.publishing import HOST, publishing
from tests.support.wording import says

OTHER_ID = "0b0b0b0b"
PORT = "tcp:15432"


@pytest.fixture
def publisher(tmp_path):
    with publishing(tmp_path, port_policy={"prod": (PORT,)}) as publisher:
        publisher.ingresses(api.ingress("web", HOST))
        yield publisher


def as_theirs(publisher, ours, host=HOST, org="home", **changes):
    """Store a copy of a register as that of the stack `shop`, whose namespace has a login."""
    entry = replace(ours.hosts[host], **{"namespace": "shop", "sso": True, **changes})
    buckets = {digit: replace(it, stack_id=OTHER_ID) for digit, it in ours.buckets.items()}
    known = replace(ours.known, stack_id=OTHER_ID, org=org)
    theirs = replace(ours, hosts={host: entry}, buckets=buckets, known=known)
    publisher.remember_earlier("shop", theirs)


def give_away(publisher):
    """Give our resource the marker of the other stack."""
    number = publisher.id_of()
    publisher.server.store.resources[number]["niceId"] = f"pic-shop-{OTHER_ID}-web"
    return number


def said(plan, reason):
    return " ".join(it.message for it in plan.notices if it.reason is reason)


@pytest.mark.parametrize("host", [HOST, PORT])
@pytest.mark.parametrize(("org", "verdicts"), [("home", [Verdict.MOVED]), ("other", [])])
def test_a_host_or_a_port_is_reserved_in_its_own_organisation(publisher, host, org, verdicts):
    service = api.service("prod")
    service["metadata"]["annotations"] = {"pangolin.ingress.k8s.io/tcp-ports": "15432:80"}
    publisher.api.set_objects(f"{api.CORE}/services", service)
    ours = publisher.read_context().plan.register
    as_theirs(publisher, ours, host, org, gone=ours.hosts[host].since, gone_by="kubernetes")
    publisher.remember(None)

    plan = publisher.read_context().plan

    assert [it.verdict for it in plan.held] == verdicts
    assert (host in {it.host for it in plan.resources}) == (not verdicts)


def test_a_conflict_names_the_stack_and_other_resources_of_it_are_not_converted(publisher):
    as_theirs(publisher, publisher.deploy().plan.register, namespace="prod")
    give_away(publisher)
    publisher.remember(None)

    plan = publisher.read_context().plan
    publisher.ingresses(api.ingress("web", "other.example.com"))

    assert plan.resources == ()
    assert says(said(plan, Reason.HOST_CONFLICT), "pic.shop", "pic:adoptFrom")
    assert publisher.read_context().snapshot.live == ()


def test_another_namespace_is_not_told_to_adopt_the_host_of_an_abandoned_stack(publisher):
    as_theirs(publisher, publisher.deploy().plan.register)
    give_away(publisher)
    publisher.remember(None)

    message = said(publisher.read_context().plan, Reason.HOST_CONFLICT)

    assert says(message, "pic.shop", "state#an-abandoned-stack")
    assert "pic:adoptFrom" not in message
    assert "pic:takeOver" not in message


@pytest.mark.parametrize(("year", "keeps"), [(2000, False), (3000, True)])
def test_of_two_resources_that_of_the_earlier_entry_stays(publisher, year, keeps):
    ours, number = publisher.deploy().plan.register, publisher.id_of()
    publisher.ingresses(api.ingress("web", HOST, "second.example.com"))
    publisher.deploy()
    second = publisher.server.store.resources[publisher.id_of("second.example.com")]
    second.update(fullDomain=HOST, subdomain="web", niceId=f"pic-shop-{OTHER_ID}-web")
    publisher.ingresses(api.ingress("web", HOST))
    as_theirs(publisher, ours, since=f"{year}-01-01T00:00:00Z")
    publisher.remember(ours)

    context = publisher.read_context()

    plan = context.plan
    assert [it.pangolin_id for it in context.changes.removed] == ([] if keeps else [number])
    assert (plan.held, plan.no_host_survives) == ((), False)
    assert says(said(plan, Reason.CREATED_TWICE if keeps else Reason.HOST_CONFLICT), "pic.shop")


def test_a_create_that_failed_since_another_stack_was_first_leaves_no_question_open(publisher):
    as_theirs(publisher, publisher.deploy().plan.register)
    give_away(publisher)
    publisher.remember(None)
    context = publisher.read_context()
    noted = {context.config.label: {HOST: "another resource has it"}}
    snapshot = replace(context.snapshot, failures=noted)

    assert [it.host for it in snapshot.live] == [HOST]
    assert choose_details_to_read(snapshot, context.plan, context.memory, ReadOptions()) == []
