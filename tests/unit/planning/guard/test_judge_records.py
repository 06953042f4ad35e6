"""Tests which changes of DNS records need an acknowledgement, and which never do."""

from dataclasses import replace

import pytest

from pic.model.ingress import Ingress, Rule
from pic.model.notices import Notice, Reason, Ref, Verdict
from pic.model.plan import Plan
from pic.model.register import GoneBy, RecordEntry, StateMemory
from pic.model.resources import LiveRecord
from pic.model.snapshot import Snapshot
from pic.planning.dns import records as dns_records
from pic.planning.dns.requests import REGISTER
from pic.planning.notice_log import NoticeLog
from pic.report import event_texts
from pic.run import plan_log
from pic.settings.parse import Settings, Tenants
from tests.support.memories import NOW, register
from tests.support.tenants import PIHOLE, RECENTLY, SINCE, cluster, held, plan, settled
from tests.support.unworded import sentences, unworded
from tests.support.wording import says

IP, OTHER = "192.0.2.1", "192.0.2.9"
HOSTS = [f"h{at:02}.lan" for at in range(12)]
A, B = HOSTS[:2]


def settings(**fields: object) -> Settings:
    return settled(targets=PIHOLE, pihole_target_ip=IP, **fields)


def requesting(*hosts: str, namespace: str = "lab", name: str = "nas") -> Ingress:
    rules = tuple(Rule(host) for host in hosts)
    annotations = {REGISTER: "true"}
    return Ingress(
        namespace, name, f"uid-{namespace}-{name}", created="", annotations=annotations, rules=rules
    )


def remembered(host: str, namespace: str = "lab", **fields: object) -> RecordEntry:
    entry = RecordEntry(f"{host}/A", IP, namespace, source="Ingress/nas", since=SINCE, serial=1)
    return replace(entry, **fields)  # type: ignore[arg-type]


def live(*hosts: str, ip: str = IP) -> list[LiveRecord]:
    return [LiveRecord(host, ip, ours=True) for host in hosts]


def world(
    ingresses: list[Ingress], records: list[LiveRecord] | None, entries: list[RecordEntry]
) -> Snapshot:
    return cluster(ingresses, (), register((), entries), records=records)


def shown(planned: Plan) -> list[tuple[str, str, bool]]:
    return [(it.host, it.ip, it.kept) for it in planned.records]


def removing(count: int, namespace: str = "lab") -> Snapshot:
    """Return a cluster whose Ingress has one record more than these, and requests only that."""
    hosts = HOSTS[: count + 1]
    entries = [remembered(host, namespace) for host in hosts]
    return world([requesting(hosts[-1])], live(*hosts), [*entries[:-1], remembered(hosts[-1])])


def test_more_removals_than_the_limit_are_held_as_they_are() -> None:
    planned = plan(removing(6), settings())

    assert unworded(planned.held) == tuple(
        held(Verdict.REMOVED, remembered(host), (IP, ""), "") for host in HOSTS[:6]
    )
    assert shown(planned) == [(host, IP, True) for host in HOSTS[:6]] + [(HOSTS[6], IP, False)]
    notice, [reason] = planned.notices[0], set(sentences(planned.held))
    assert notice == Notice(Reason.HELD, Ref("DNS record", "", f"{A}/A"), notice.message, f"{A}/A")
    assert says(notice.message, f"{A}/A", IP, "lab/nas", "pic:maxRemovals", reason)


def told(snapshot: Snapshot, **fields: object) -> set[str]:
    """Return the Ingresses that get an Event for a held change."""
    events = event_texts.build_warning_texts(
        plan(snapshot, settings(**fields)).notices, snapshot.ingresses
    )
    return {str(it.ingress.about) for it in events if it.reason == Reason.HELD}


def test_a_held_removal_is_an_event_at_the_ingress_that_had_the_record() -> None:
    snapshot = removing(6)
    successor = requesting(HOSTS[6], name="other")

    assert told(snapshot) == {"lab/nas"}
    assert told(replace(snapshot, ingresses=(successor,))) == set()


def test_a_held_address_is_an_event_at_each_ingress_that_asks_for_the_record() -> None:
    ingresses = [requesting(A), requesting(A, name="twin")]
    snapshot = world(ingresses, live(A, ip=OTHER), [remembered(A, ip=OTHER)])

    (notice,) = plan(snapshot, settings(max_retargeted=0)).notices

    assert told(snapshot, max_retargeted=0) == {"lab/nas", "lab/twin"}
    fields = plan_log.build_notice_line(notice, {}).fields
    assert (fields["object"], fields["ingress"]) == (f"{A}/A", "lab/nas,lab/twin")


def test_removals_up_to_the_limit_leave_tombstones() -> None:
    planned = plan(removing(5), settings())

    assert (planned.held, shown(planned)) == ((), [(HOSTS[5], IP, False)])
    assert planned.register is not None
    assert [(it.gone != "", it.gone_by) for it in planned.register.records.values()].count(
        (True, GoneBy.PIC)
    ) == 5


def test_removals_of_records_count_over_the_window() -> None:
    snapshot = removing(1)
    gone = [remembered(f"g{at}.lan", gone=RECENTLY, gone_by=GoneBy.PIC) for at in range(5)]
    entries = [*gone, *(remembered(host) for host in HOSTS[:2])]

    planned = plan(replace(snapshot, registers={"pic.prod": register((), entries)}), settings())

    assert [(it.host, it.verdict) for it in planned.held] == [(f"{A}/A", Verdict.REMOVED)]
    assert planned.next_change == "2026-01-02T12:00:00Z"


def test_a_preview_environment_removes_its_records_freely() -> None:
    assert plan(removing(6, "pr-1"), settings(ephemeral=("pr-*",))).held == ()


def test_the_last_records_go_with_their_preview_environment() -> None:
    preview = settings(ephemeral=("pr-*",))
    entries = [remembered(A, "pr-1"), remembered(B, source="")]

    planned = plan(world([], live(A), entries[:1]), preview)

    assert (planned.no_record_survives, planned.held, planned.records) == (False, (), ())
    assert plan(world([], live(A, B), entries), preview).no_record_survives


def test_before_the_first_register_all_records_count_together() -> None:
    entries = tuple(RecordEntry(f"{host}/A", IP, "") for host in HOSTS)
    snapshot = replace(removing(6), registers={}, state=StateMemory(records=entries))

    assert len(plan(snapshot, settings()).held) == 6
    assert {it.namespace for it in plan(snapshot, settings()).held} == {""}
    assert plan(snapshot, settings(max_removals=6)).held == ()


def test_without_an_answer_of_pihole_nothing_is_held_and_nothing_lost() -> None:
    snapshot = replace(removing(6), records=None)

    planned = plan(snapshot, settings())

    assert (planned.held, planned.no_record_survives) == ((), False)


def test_records_of_a_namespace_that_is_not_listed_stay() -> None:
    entries = [remembered(A, "old"), remembered(HOSTS[1])]
    snapshot = world([requesting(HOSTS[1])], live(A, HOSTS[1]), entries)

    planned = plan(snapshot, settings(namespaces=("lab",)))

    assert unworded(planned.held) == (held(Verdict.OUTSIDE, entries[0], (IP, ""), ""),)
    assert says(planned.held[0].reason, "pic:namespaces", "old")
    assert shown(planned) == [(A, IP, True), (HOSTS[1], IP, False)]
    assert [notice.reason for notice in planned.notices] == [Reason.LEFT_OUTSIDE]


def test_a_plan_in_which_no_record_survives_is_marked_and_holds_nothing() -> None:
    entries = [remembered(host, source=f"Ingress/{host}") for host in HOSTS]
    others = [requesting("new.lan", name="other")]

    planned = plan(world(others, live(*HOSTS), entries), settings())

    assert (planned.no_record_survives, planned.held) == (True, ())
    assert not plan(world(others, [], entries), settings()).no_record_survives
    assert not plan(world(others, live("new.lan"), entries), settings()).no_record_survives


def test_an_ingress_that_is_given_another_host_survives() -> None:
    snapshot = world([requesting("new.lan")], live(A), [remembered(A)])

    assert not plan(snapshot, settings()).no_record_survives


def test_a_record_that_moves_without_a_policy_is_held() -> None:
    attacker = requesting(A, namespace="evil")
    snapshot = world([attacker], live(A, ip=OTHER), [remembered(A, ip=OTHER)])

    planned = plan(snapshot, settings())

    move = held(Verdict.MOVED, remembered(A), (f"lab ({OTHER})", f"evil ({IP})"), "")
    assert (unworded(planned.held), shown(planned)) == ((move,), [])
    [notice] = planned.notices
    assert says(notice.message, f"{A}/A", "lab", OTHER, "evil/nas", planned.held[0].reason)
    for free in (
        settings(host_policy={"evil": (A,)}),
        settings(acknowledge=planned.held[0].digest),
        settings(max_moves=1),
        settings(tenants=Tenants.ONE),
    ):
        assert shown(plan(snapshot, free)) == [(A, IP, False)]


def given_up(*others: Ingress) -> Snapshot:
    """Return a cluster in which lab keeps one of its two records."""
    return world([requesting(B), *others], live(A, B), [remembered(A), remembered(B)])


def test_a_record_that_its_namespace_gives_up_goes_as_if_no_other_claimed_it() -> None:
    claim = requesting(A, namespace="evil")

    planned, unclaimed = plan(given_up(claim), settings()), plan(given_up(), settings())

    assert (shown(planned), planned.register) == ([(B, IP, False)], unclaimed.register)
    assert planned.register is not None
    reserved = planned.register.records[f"{A}/A"]
    assert (reserved.namespace, reserved.gone) == ("lab", NOW)
    later = plan(cluster([requesting(B), claim], (), planned.register, records=live(B)), settings())
    assert shown(later) == [(B, IP, False)]
    assert [it.digest for it in later.held] == [it.digest for it in planned.held] != []


def test_a_claimed_record_counts_as_a_removal_until_it_may_move() -> None:
    snapshot = given_up(requesting(A, namespace="evil"))
    strict = settings(max_removals=0, max_removal_ratio=0.0)

    planned = plan(snapshot, strict)

    assert [it.verdict for it in planned.held] == [Verdict.MOVED, Verdict.REMOVED]
    assert shown(planned) == [(A, IP, True), (B, IP, False)]
    moved = plan(snapshot, replace(strict, acknowledge=planned.held[0].digest))
    assert (moved.held, shown(moved)) == ((), [(A, IP, False), (B, IP, False)])


def test_a_claim_is_no_new_address_of_a_record_and_does_not_get_its_entry() -> None:
    entries = [remembered(host, ip=OTHER) for host in (A, B)]
    ingresses = [requesting(B), requesting(A, namespace="evil")]

    planned = plan(world(ingresses, live(A, B, ip=OTHER), entries), settings(max_retargeted=0))

    assert [it.verdict for it in planned.held] == [Verdict.MOVED, Verdict.RETARGETED]
    assert planned.register is not None
    assert planned.register.records[f"{A}/A"].namespace == "lab"


def test_a_claim_removes_no_record_that_would_stay_without_it() -> None:
    claim = requesting(A, namespace="evil")
    typo = replace(requesting(name="typo"), annotations={REGISTER: "true", "pihole.io/host": A})
    doubted = (LiveRecord(A, IP, ours=True, doubt="a twin may have made it"), *live(B))

    for snapshot in (given_up(claim, typo), replace(given_up(claim), records=doubted)):
        planned = plan(snapshot, settings())

        assert shown(planned) == [(A, IP, True), (B, IP, False)]
        assert [it.verdict for it in planned.held] == [Verdict.MOVED]


@pytest.mark.parametrize("gone", ["", RECENTLY])
def test_a_record_that_is_gone_is_not_made_for_another_namespace(gone: str) -> None:
    entry = remembered(A, gone=gone, gone_by=GoneBy.PIC if gone else None)

    planned = plan(world([requesting(A, namespace="evil")], [], [entry]), settings())

    assert (shown(planned), [it.verdict for it in planned.held]) == ([], [Verdict.MOVED])
    # The record may move once its reservation of a day has ended.
    assert planned.next_change == ("2026-01-02T12:00:00Z" if gone else "")


def test_a_record_whose_namespace_is_unknown_may_get_one() -> None:
    planned = plan(world([requesting(A)], live(A), [remembered(A, "")]), settings())

    assert (planned.held, shown(planned)) == ((), [(A, IP, False)])


def test_more_records_than_the_limit_led_elsewhere_are_held_with_their_owners() -> None:
    entries = [remembered(host, ip=OTHER) for host in HOSTS]
    snapshot = world([requesting(*HOSTS)], live(*HOSTS, ip=OTHER), entries)

    planned = plan(snapshot, settings())

    assert {(it.verdict, it.old, it.new) for it in planned.held} == {
        (Verdict.RETARGETED, OTHER, IP)
    }
    assert shown(planned) == [(host, OTHER, True) for host in HOSTS]
    assert {record.owners[0].name for record in planned.records} == {"nas"}
    assert plan(snapshot, settings(max_retargeted=12)).held == ()


def test_records_of_an_ingress_whose_hosts_are_misspelt_are_held() -> None:
    entries = [remembered(A), remembered(HOSTS[1], "other"), remembered(HOSTS[2])]
    typo = {REGISTER: "true", "pihole.io/host": "nas.lan"}
    ingresses = [replace(requesting(A), annotations=typo), requesting(HOSTS[3], name="web")]

    planned = plan(world(ingresses, live(*HOSTS[:3]), entries), settings(tenants=Tenants.ONE))

    # The record of another namespace cannot be one of its own.
    assert shown(planned) == [(A, IP, True), (HOSTS[2], IP, True), (HOSTS[3], IP, False)]


def test_without_a_register_any_record_may_belong_to_a_misspelt_ingress() -> None:
    typo = replace(requesting("b.lan"), annotations={REGISTER: "true", "pihole.io/host": "nas.lan"})
    snapshot = Snapshot(ingresses=(typo,), records=(LiveRecord(A, IP, ours=True),))

    assert [
        (it.host, it.kept)
        for it in dns_records.plan_records(snapshot, settings(), NoticeLog()).records
    ] == [(A, True)]
