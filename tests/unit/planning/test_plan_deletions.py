"""Tests what is planned for sources and objects that Kubernetes is deleting."""

from dataclasses import replace

import pytest

from pic.model.ingress import Deletion, Ingress, Owner, Rule
from pic.model.names import STACK_LABEL
from pic.model.notices import Notice, Reason, Ref
from pic.model.plan import Plan
from pic.model.resources import LiveResource, Record, Resource
from pic.model.snapshot import Snapshot
from pic.model.spec import HttpConfig, Spec
from pic.planning.changes import Changes, DelayedCreation, Weakening, compute_changes
from pic.planning.decision_log import DecisionLog
from pic.planning.dns import records as dns_records
from pic.planning.dns import requests as dns_requests
from pic.planning.notice_log import NoticeLog
from pic.planning.ownership.inventory import Inventory
from pic.planning.ownership.owner_kinds import Ownership
from pic.planning.sources import deletions
from pic.settings.parse import Settings, TargetName
from pic.snapshot.operator_object import OperatorObject
from tests.support.memories import forgetful
from tests.support.unworded import sentences, unworded
from tests.support.wording import says

STACK = "pic.prod"
OURS = Ownership(STACK)
SINCE = "2025-01-01T00:00:00+00:00"
GOING = Deletion(SINCE, ("tunnel.pangolin.io/finalizer",))
A, B = "a.example.com", "b.example.com"


def live(host: str, namespace: str = "prod", *, going: Deletion | None = GOING) -> LiveResource:
    labels = {STACK_LABEL: STACK}
    owners = (Owner(namespace, "web", "uid-1"),)
    return OperatorObject(
        namespace,
        f"pic-{host}",
        f"uid-of-{host}",
        host=host,
        labels=labels,
        owners=owners,
        going=going,
    )


def wanted(host: str, namespace: str = "prod") -> Resource:
    owners = (Owner(namespace, "web", "uid-1"),)
    return Resource(
        host, namespace, f"pic-{host}", owners=owners, labels={STACK_LABEL: STACK}, spec=Spec()
    )


def compared(objects: tuple[LiveResource, ...], *resources: Resource) -> Changes:
    return compute_changes(
        Snapshot("cluster-1", live=objects), Plan(resources=resources), STACK, forgetful(OURS)
    )


def test_an_object_that_is_going_does_not_count_as_live() -> None:
    going = live(A)

    assert compared((going,), wanted(A)) == Changes(
        STACK,
        "cluster-1",
        planned_count=1,
        created=(wanted(A),),
        going=(going,),
        waiting=(DelayedCreation(wanted(A), going),),
    )


def test_an_object_that_is_going_is_not_removed_again() -> None:
    going = live(A)

    changes = compared((going,))

    assert changes == Changes(STACK, "cluster-1", going=(going,))
    assert not changes


def test_a_host_waits_for_its_object_in_another_namespace_to_go() -> None:
    old = live(A, "old")

    assert compared((old,), wanted(A)).waiting == (DelayedCreation(wanted(A), old),)


def test_a_host_with_a_live_object_does_not_wait_for_another_one() -> None:
    objects = (live(A, going=None), live(A, "old"))

    assert compared(objects, wanted(A)).waiting == ()


def test_a_name_waits_for_the_object_that_has_it() -> None:
    renamed = replace(wanted(B), name=f"pic-{A}")

    assert compared((live(A),), renamed).waiting == (DelayedCreation(renamed, live(A)),)


def test_a_host_does_not_lose_its_login_with_its_object() -> None:
    protected = replace(live(A), spec=Spec(http=HttpConfig(sso=True)))

    assert compared((protected,), wanted(A)).weakened == (Weakening(wanted(A), "sso"),)


def test_only_what_is_or_becomes_ours_counts_as_going() -> None:
    ours, foreign = live(A), replace(live(B), labels={})
    earlier = replace(live("c.example.com"), labels={STACK_LABEL: "pic.test"})
    old = replace(
        live("d.example.com"),
        labels={f"pic.ingress.k8s.io/{key}": "x" for key in ("uid", "name", "namespace")},
    )

    def going(ownership: Ownership) -> tuple[LiveResource, ...]:
        return Inventory([ours, foreign, earlier, old], forgetful(ownership)).going

    assert going(OURS) == (ours,)
    assert going(Ownership(STACK, adopt=True, earlier="pic.test")) == (ours, earlier, old)


@pytest.mark.parametrize(
    ("since", "now", "overdue"),
    [
        (SINCE, "2025-01-01T00:10:00+00:00", False),
        (SINCE, "2025-01-01T00:10:01+00:00", True),
        (SINCE, "", False),
        ("", "2025-01-01T00:10:01+00:00", False),
    ],
)
def test_a_deletion_is_overdue_after_ten_minutes(since: str, now: str, *, overdue: bool) -> None:
    assert deletions.is_overdue(Deletion(since), now) is overdue


def test_a_deletion_is_described_as_far_as_it_is_known() -> None:
    assert deletions.describe_deletion(Deletion()) == ""
    assert says(deletions.describe_deletion(Deletion(SINCE)), SINCE)
    assert says(deletions.describe_deletion(Deletion("", ("first", "second"))), "first", "second")
    assert says(deletions.describe_deletion(GOING), SINCE, *GOING.finalizers)


def test_only_an_object_that_finalizers_keep_is_reported() -> None:
    kept, passing = replace(live(A), host=""), live(B, going=Deletion(SINCE))

    notices = list(deletions.make_finalizer_notices([kept, passing], [], ""))

    assert unworded(notices) == (
        Notice(Reason.HELD_BY_FINALIZER, Ref("PangolinResource", "prod", f"pic-{A}"), ""),
    )
    assert says(sentences(notices), SINCE, *GOING.finalizers)


PIHOLE = Settings(targets=(TargetName.PIHOLE,), pihole_target_ip="192.0.2.1")
NAS = Ingress(
    "lab",
    "nas",
    "uid-nas",
    annotations={dns_requests.REGISTER: "true"},
    rules=(Rule("nas.lan"),),
    going=GOING,
)


def test_no_record_is_dropped_while_pihole_does_not_answer() -> None:
    notices = DecisionLog()

    records = dns_records.plan_records(Snapshot(ingresses=(NAS,)), PIHOLE, notices).records

    assert records == (Record("nas.lan", "192.0.2.1", (Owner("lab", "nas", "uid-nas"),)),)
    assert notices.list_notices() == ()


def test_a_record_is_made_for_the_other_ingress_of_a_host_that_stays() -> None:
    staying = replace(NAS, name="tv", uid="uid-tv", going=None)
    snapshot = Snapshot(ingresses=(NAS, staying), records=())

    assert dns_records.plan_records(snapshot, PIHOLE, NoticeLog()).records == (
        Record("nas.lan", "192.0.2.1", (Owner("lab", "tv", "uid-tv"),)),
    )
