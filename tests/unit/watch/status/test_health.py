"""Tests what a watcher answers about its health, from the reports that it got."""

from dataclasses import replace
from datetime import timedelta

import pytest

from pic.core.errors import TargetError
from pic.model.host_status import HostStatus, PlanState
from pic.model.notices import Held, Notice, Reason, Ref, Verdict
from pic.model.plan import Plan
from pic.model.read_failures import ReadFailure
from pic.model.resources import Family, Record, Resource
from pic.model.spec import Spec
from pic.watch.status.health import Health
from pic.watch.status.metrics import Histogram, MetricValues
from pic.watch.status.probes import MaxAges
from tests.support.wording import says

WEB = Ref("Ingress", "prod", "web")
CHANGED = {"version": 1, "exitCode": 0, "changed": {"create": 2}, "failures": [], "error": None}
UNCHANGED = {**CHANGED, "changed": {}}


class Clock:
    """A clock that a test moves."""

    def __init__(self) -> None:
        self.now = 1000.0

    def __call__(self) -> float:
        return self.now


def new_health(clock: Clock, *targets: str) -> Health:
    return Health(MaxAges(), targets or ("pangolin",), "1", clock=clock, wall=lambda: 5.0)


def leading_health(clock: Clock, *targets: str) -> Health:
    """Return the health of a leader whose checks all pass."""
    health = new_health(clock, *targets)
    health.record_leadership(yes=True)
    health.record_contact(clock.now)
    health.record_sync("Ingress", ok=True)
    health.record_run_end(clock.now, CHANGED)
    return health


def ready(health: Health) -> list[str]:
    return [str(it) for it in health.check_readiness()]


def check(health: Health, name: str) -> str:
    (line,) = (it for it in ready(health) if it[3:].partition(":")[0] == name)
    return line


def failure(target: str, failure_class: str) -> dict[str, object]:
    return {
        "target": target,
        "class": failure_class,
        "host": "a.example",
        "message": "secret words",
    }


def resource(host: str, *, kept: bool = False) -> Resource:
    return Resource(host, "prod", host, owners=(), labels={}, spec=Spec(), kept=kept)


# Alive.


def test_a_loop_with_a_recent_beat_is_alive() -> None:
    clock = Clock()
    health = new_health(clock)

    clock.now += 60
    assert [str(it) for it in health.check_liveness()] == ["[+]loop"]
    clock.now += 1
    assert says(map(str, health.check_liveness()), "[-]loop", 61, 60)
    health.record_beat(clock.now)
    assert [str(it) for it in health.check_liveness()] == ["[+]loop"]


# Ready.


def test_a_watcher_is_not_ready_before_the_first_election() -> None:
    assert says(ready(new_health(Clock())), "[-]leader")


def test_a_standby_is_ready_only_behind_a_leader_that_lives() -> None:
    health = new_health(Clock())
    health.record_leadership(yes=False)
    assert says(ready(health), "[-]leader")

    health.record_other_leader(is_live=True)
    assert ready(health) == ["[+]leader: standby"]


def test_a_new_leader_is_not_ready_before_its_caches_are_synced() -> None:
    health = new_health(Clock())
    health.record_leadership(yes=True)

    assert says(ready(health), "[+]leader", "[-]api", "[-]caches", "[-]run", "[-]target pangolin")


def failed(health: Health) -> list[str]:
    return [it.name for it in health.check_readiness() if not it.ok]


def test_a_leader_is_ready_only_once_its_first_run_has_ended() -> None:
    health = new_health(Clock())
    health.record_leadership(yes=True)
    health.record_contact(1000)
    health.record_sync("Ingress", ok=True)
    health.record_evaluation(Plan(), ())
    health.record_run_start(1000)
    assert failed(health) == ["run", "target pangolin"]

    health.record_run_end(1001, UNCHANGED)
    assert failed(health) == []


def test_a_leader_that_returns_needs_a_new_run() -> None:
    health = leading_health(Clock())
    health.record_leadership(yes=True)
    assert failed(health) == []

    health.record_leadership(yes=False)
    health.record_leadership(yes=True)
    assert failed(health) == ["run", "target pangolin"]


REFUSED = {"exitCode": 3, "error": "why", "acknowledge": "0" * 16}
WRONG_ADDRESS = {"target": "pihole", "class": "invalid", "host": "", "message": "why"}


@pytest.mark.parametrize(
    ("report", "checks"),
    [
        ({"exitCode": 0, "held": [{"host": "a.example"}]}, []),
        ({"exitCode": 6, "error": "why", "failures": [failure("pangolin", "invalid")]}, []),
        (REFUSED, []),
        ({"exitCode": 3, "error": "why"}, ["run"]),
        ({"exitCode": 1, "error": "why"}, ["run"]),
        ({"exitCode": 2, "error": "why"}, ["run"]),
        ({"exitCode": 4, "error": "why"}, ["run"]),
        ({"exitCode": 6, "error": "why"}, ["run"]),
        ({"exitCode": 5, "error": "why"}, ["run", "target pangolin", "target pihole"]),
        ({"exitCode": 5, "failures": [WRONG_ADDRESS]}, ["target pihole"]),
    ],
)
def test_only_what_keeps_the_whole_watcher_from_working_fails_a_check(report, checks) -> None:
    health = leading_health(Clock(), "pangolin", "pihole")

    health.record_run_end(1001, report)

    assert failed(health) == checks
    assert health.causes == ({"why"} if checks else set())
    assert "why" not in "".join(ready(health))


def test_a_refused_run_does_not_hide_a_target_that_cannot_be_read() -> None:
    health = leading_health(Clock(), "pangolin", "pihole")
    health.record_unread_targets({"pihole": TargetError("wrong password")})

    health.record_run_end(1001, REFUSED)
    assert (failed(health), health.causes) == (["target pihole"], {"wrong password"})
    health.record_unread_targets({})
    assert failed(health) == []


def test_each_check_that_is_too_old_shows_its_age() -> None:
    clock = Clock()
    health = leading_health(clock)

    health.record_sync("Ingress", ok=False)
    clock.now += 1501

    assert says(ready(health), "[-]api", "[-]cache Ingress", "[-]run", 1501, 90, 1500)


def test_an_evaluation_counts_for_the_age_of_the_last_run() -> None:
    clock = Clock()
    health = leading_health(clock)

    clock.now += 1501
    health.record_evaluation(Plan(), ())

    assert "[+]run" in ready(health)


@pytest.mark.parametrize(
    ("report", "pangolin", "pihole"),
    [
        (CHANGED, "[+]target pangolin", "[+]target pihole"),
        ({"exitCode": 3}, "[+]target pangolin", "[+]target pihole"),
        (
            {"exitCode": 5, "error": "no answer from https://secret"},
            "[-]target pangolin",
            "[-]target pihole",
        ),
        (
            {
                "exitCode": 6,
                "failures": [
                    failure("pihole", "temporary"),
                    failure("pihole", "auth"),
                    failure("pihole", "temporary"),
                    failure("pangolin", "invalid"),
                ],
            },
            "[+]target pangolin",
            "[-]target pihole",
        ),
        ({"exitCode": 6, "failures": 3}, "[+]target pangolin", "[+]target pihole"),
        ({"exitCode": 6, "failures": [3]}, "[+]target pangolin", "[+]target pihole"),
    ],
    ids=["changed", "refused", "unreachable", "failed", "no list", "no failure"],
)
def test_a_target_has_the_state_of_the_last_run(
    report: dict[str, object], pangolin: str, pihole: str
) -> None:
    clock = Clock()
    health = leading_health(clock, "pihole", "pangolin")

    health.record_run_end(clock.now, report)

    assert says(ready(health)[-2:], pangolin, pihole)
    assert "secret" not in "".join(ready(health))


def test_a_target_that_does_not_answer_leaves_the_other_ready() -> None:
    clock = Clock()
    health = leading_health(clock, "pihole", "pangolin")

    health.record_run_end(clock.now, {"exitCode": 5, "failures": [failure("pihole", "temporary")]})

    assert [it.name for it in health.check_readiness() if not it.ok] == ["target pihole"]


def test_a_target_is_ready_again_after_a_successful_run() -> None:
    clock = Clock()
    health = leading_health(clock)
    health.record_run_end(clock.now, {"exitCode": 5})

    health.record_run_end(clock.now, CHANGED)

    assert all(it.ok for it in health.check_readiness())


@pytest.mark.parametrize(("minutes", "seconds"), [(1, 1500), (5, 1500), (60, 8100)])
def test_the_allowed_age_of_a_run_follows_the_resync_period(minutes: int, seconds: float) -> None:
    assert MaxAges.for_resync(timedelta(minutes=minutes), 900) == MaxAges(run=seconds)


# Metrics.


def test_without_reports_all_metrics_are_empty() -> None:
    assert new_health(Clock()).values == MetricValues("1")


def test_runs_are_counted_and_timed() -> None:
    clock = Clock()
    health = new_health(clock)

    health.record_run_start(1000)
    health.record_run_end(1003, CHANGED)
    health.record_run_end(1010, UNCHANGED)
    health.record_run_end(1020, UNCHANGED)

    assert health.values == MetricValues(
        "1",
        runs={"changed": 1, "unchanged": 2},
        durations=Histogram().with_duration(3),
        last_success=5.0,
    )


def test_a_failed_run_does_not_count_as_a_success() -> None:
    health = new_health(Clock())

    health.record_run_end(1003, {"exitCode": 6})
    health.record_run_end(1003, {})

    assert health.values == MetricValues("1", runs={"failed": 1, "error": 1})


def test_a_leader_exposes_that_it_leads() -> None:
    health = new_health(Clock())
    health.record_leadership(yes=True)

    assert health.values == MetricValues("1", leader=True)


@pytest.mark.parametrize("unread", ["pangolin-api", "pihole"])
def test_no_count_is_zero_while_a_target_is_unread(unread):
    health = leading_health(Clock(), "pangolin-api", "pihole")
    held = Held("a.example", Verdict.MOVED, "prod", old="", new="", reason="", digest="")

    health.record_evaluation(
        Plan(held=(held,), unread=(ReadFailure(unread, TargetError("no answer")),)), ()
    )

    values = health.values
    assert (values.held, values.notices, values.removals_refused) == ({"moved": 1}, {}, None)
    assert {target for target, _ in values.hosts} == {"pangolin-api", "pihole"} - {unread}


def test_a_former_leader_exposes_only_the_runs_that_it_did() -> None:
    clock = Clock()
    health = leading_health(clock)
    health.record_oldest_change(900)
    health.record_evaluation(Plan(resources=(resource("a.example"),)), (), refused=1)
    health.record_site_states({"home": True})

    health.record_leadership(yes=False)

    assert health.values == MetricValues("1", runs={"changed": 1})


def test_the_state_of_a_site_is_dropped_once_it_is_old() -> None:
    clock = Clock()
    health = new_health(clock)
    clock.now += 60
    health.record_site_states({"home": True})

    clock.now += MaxAges().run
    assert health.values.sites == {"home": True}
    clock.now += 1
    assert health.values.sites == {}


def test_the_queue_age_grows_until_the_change_is_deployed() -> None:
    clock = Clock()
    health = new_health(clock)

    health.record_oldest_change(999)
    clock.now += 4
    assert health.values == MetricValues("1", queue_age=5.0)
    health.record_oldest_change(None)
    assert health.values == MetricValues("1")


def test_hosts_and_notices_are_those_of_the_last_plan() -> None:
    health = new_health(Clock(), "pangolin", "pihole")
    notices = (
        Notice(Reason.TUNNEL_NOT_FOUND, WEB, "held", "b.example"),
        Notice(Reason.HOST_CONFLICT, WEB, "belongs to another Ingress", "c.example"),
        Notice(Reason.HOST_CONFLICT, WEB, "belongs to another Ingress", "d.example"),
        Notice(Reason.TUNNEL_NOT_FOUND, WEB, "about a record", "c.example/A"),
        Notice(Reason.SOLVER_IGNORED, WEB, "only normal", "e.example"),
        Notice(Reason.NO_RULES, WEB, "about no host"),
    )
    record = Record("c.example", "192.0.2.1", ())
    ipv6 = replace(record, ip="2001:db8::1")
    resources = (resource("a.example"), resource("b.example", kept=True))
    assert (record.key[1], ipv6.key[1]) == (Family.A, Family.AAAA)
    health.record_evaluation(Plan(resources=(resource("old.example"),)), ())

    held = Held(
        "a.example", Verdict.MOVED, "prod", old="prod", new="team", reason="why", digest="0" * 16
    )
    statuses = {
        "a.example": HostStatus(PlanState.HELD),
        "b.example": HostStatus(PlanState.KEPT),
        "c.example": HostStatus(PlanState.REFUSED, PlanState.EXPOSED),
        "d.example": HostStatus(PlanState.REFUSED),
    }
    plan = Plan(resources=resources, records=(record, ipv6), held=(held, held), statuses=statuses)
    health.record_evaluation(plan, notices, refused=4)

    counts = {"TunnelNotFound": 2, "HostConflict": 2, "SolverIgnored": 1, "NoRules": 1}
    assert health.values == MetricValues(
        "1",
        hosts={
            ("pangolin", "declared"): 1,
            ("pangolin", "held"): 1,
            ("pangolin", "refused"): 2,
            ("pihole", "declared"): 1,
            ("pihole", "held"): 0,
            ("pihole", "refused"): 0,
        },
        notices={reason.value: counts.get(reason.value, 0) for reason in Reason},
        held={verdict: 2 if verdict == "moved" else 0 for verdict in Verdict},
        removals_refused=4,
    )


def test_changes_that_only_a_full_pass_found_are_counted() -> None:
    health = leading_health(Clock())

    health.record_run_end(1001.0, {**CHANGED, "unexpected": ["a.example", "b.example"]})

    assert health.values.unexpected == 2
