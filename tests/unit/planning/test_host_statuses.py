import pytest

from pic.model.host_status import PlanState
from pic.model.notices import Held, Stop, Verdict
from pic.model.plan import Plan
from pic.model.resources import Record, Resource
from pic.model.spec import Spec
from pic.planning.desired import Desired
from pic.planning.host_statuses import decide_statuses
from tests.support.statuses import with_decisions, with_statuses

HOST = "a.example.com"
PLANNED = Resource(HOST, "red", "a", owners=(), labels={}, spec=Spec())
UNCHANGED = Resource(HOST, "red", "a", owners=(), labels={}, spec=Spec(), kept=True)
RECORD = Record(HOST, "192.0.2.1", ())


def hold(name):
    return (Held(name, Verdict.MOVED, "red", old="red", new="blue", reason="why", digest="0" * 16),)


@pytest.mark.parametrize(
    ("plan", "exposure", "dns"),
    [
        (Plan(resources=(PLANNED,)), "exposed", None),
        (Plan(resources=(UNCHANGED,)), "kept", None),
        (Plan(resources=(UNCHANGED,), held=hold(HOST)), "held", None),
        (Plan(resources=(PLANNED,), held=hold(HOST)), "held", None),
        (Plan(held=hold(HOST)), "held", None),
        (Plan(records=(RECORD,)), "refused", "exposed"),
        (Plan(resources=(PLANNED,), held=hold(f"{HOST}/A")), "exposed", "held"),
    ],
)
def test_a_requested_host_has_one_state_in_each_target(plan, exposure, dns):
    status = decide_statuses(Desired(obstacles={HOST: Stop()}), with_decisions(plan))[HOST]

    assert (status.state, status.exposure, status.dns) == (exposure, exposure, dns)


def test_a_name_is_kept_if_one_of_its_records_is():
    kept = Record(HOST, "2001:db8::1", (), kept=True)

    plan = with_statuses(Plan(records=(RECORD, kept)))

    assert list(map(plan.get_state, plan.records)) == [PlanState.EXPOSED, PlanState.KEPT]
    assert plan.statuses[HOST].state is PlanState.KEPT
