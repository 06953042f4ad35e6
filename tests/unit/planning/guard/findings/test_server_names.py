"""Tests that new hosts and records wait if they have the name of a server that pic depends on."""

from dataclasses import replace

import pytest

from pic.model.notices import Reason, Verdict
from pic.model.register import GoneBy, RecordEntry
from pic.model.resources import LiveRecord
from pic.model.servers import Server, make_key
from pic.planning.dns.requests import REGISTER
from pic.report.plans.text import render_held
from tests.support.memories import entry, register
from tests.support.tenants import PIHOLE, RECENTLY, cluster, ingress, live, places, plan, settled
from tests.support.wording import says

API, DNS, CLUSTER, STATE, WEB = (f"{it}.example.com" for it in ("api", "dns", "k8s", "s3", "web"))
IP = "192.0.2.1"
SERVERS = {make_key(CLUSTER): Server.KUBERNETES, make_key(STATE): Server.BACKEND}
URLS = {"pangolin_url": f"https://{API}", "pihole_url": "https://DNS.example.com.:8443"}


def planned(snapshot, **settings):
    return plan(replace(snapshot, servers=SERVERS), settled(**URLS, **settings))


def with_records(*hosts, records=(), entries=(), **settings):
    asking = replace(ingress(*hosts), annotations={REGISTER: "true"})
    snapshot = cluster([asking], remembered=register(records=entries), records=records)
    return planned(snapshot, targets=PIHOLE, pihole_target_ip=IP, **settings)


@pytest.mark.parametrize("host", [DNS, CLUSTER, STATE])
def test_a_new_host_waits_until_it_is_acknowledged(host):
    snapshot = cluster([ingress(host, WEB)], remembered=())

    waiting = planned(snapshot)
    [held] = waiting.held
    assert (held.host, held.verdict, places(waiting)) == (host, Verdict.SHADOWING, {WEB: "prod"})
    assert host not in waiting.register.hosts

    later = cluster([ingress(host, WEB)], [live(WEB)], waiting.register)
    done = planned(later, acknowledge=held.digest)
    assert (done.held, done.notices, sorted(places(done))) == ((), (), sorted([host, WEB]))


def test_the_report_names_the_server_and_who_asks():
    waiting = planned(cluster([ingress(DNS)], remembered=()))

    assert says(render_held(waiting.held, str), DNS, "prod/web", "Pi-hole", waiting.held[0].digest)


@pytest.mark.parametrize("other", [ingress(DNS, namespace="team", sso="true"), ingress(DNS)])
def test_a_digest_is_for_one_namespace_and_one_protection(other):
    [held] = planned(cluster([ingress(DNS, sso="true")], remembered=())).held

    result = planned(cluster([other], remembered=()), acknowledge=held.digest)

    assert result.resources == ()
    assert Reason.ACKNOWLEDGEMENT_UNUSED in {it.reason for it in result.notices}


@pytest.mark.parametrize(
    ("objects", "entries"),
    [([live(DNS)], [entry(DNS)]), ([live(DNS, stack_id="")], None), ([], [entry(DNS)])],
    ids=["deployed", "before the first register", "deleted by hand"],
)
def test_an_existing_host_stays(objects, entries):
    result = planned(cluster([ingress(DNS)], objects, entries))

    assert (result.held, places(result)) == ((), {DNS: "prod"})


@pytest.mark.parametrize(
    ("policy", "verdict"), [(None, Verdict.MOVED), ({"team": ("*",)}, Verdict.SHADOWING)]
)
def test_a_departed_host_waits_once_for_another_namespace(policy, verdict):
    gone = entry(DNS, gone=RECENTLY, gone_by=GoneBy.OWNER)

    result = planned(cluster([ingress(DNS, namespace="team")], [], [gone]), host_policy=policy)

    assert ([it.verdict for it in result.held], result.resources) == ([verdict], ())


def test_files_alone_hold_nothing():
    assert planned(replace(cluster([ingress(DNS)]), cluster_id="")).held == ()


@pytest.mark.parametrize("records", [(), None], ids=["read", "unread"])
@pytest.mark.parametrize("host", [API, CLUSTER, STATE])
def test_a_new_record_waits_until_it_is_acknowledged(host, records):
    waiting = with_records(host, WEB, records=records)
    [held] = waiting.held
    assert (held.host, [it.host for it in waiting.records]) == (f"{host}/A", [WEB])

    done = with_records(host, WEB, records=records, acknowledge=held.digest)
    assert (done.held, [it.host for it in done.records]) == ((), [host, WEB])


@pytest.mark.parametrize(
    ("records", "entries"),
    [([LiveRecord(API, IP, ours=True)], []), (None, [RecordEntry(f"{API}/A", IP, "prod")])],
    ids=["live", "remembered"],
)
def test_an_existing_record_stays(records, entries):
    result = with_records(API, records=records, entries=entries)

    assert (result.held, [it.host for it in result.records]) == ((), [API])


def test_the_pihole_gets_no_record_however_its_url_is_spelt():
    result = with_records(DNS)

    assert (result.records, result.held) == ((), ())
    assert Reason.INVALID_HOST in {it.reason for it in result.notices}
