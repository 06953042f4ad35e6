"""Tests what the doctor finds in a Pi-hole, and in the provider that the engine starts for it."""

from collections.abc import Callable
from dataclasses import replace
from pathlib import Path

import pytest

from dev.pihole import Fault, PiHole
from pic.report.findings import Finding, make_failure
from pic.settings.parse import PiholeApi, Settings, TargetName
from pic.targets.pihole import doctor
from pic.targets.pihole.client import responses
from pic.targets.pihole.client.lock import hold_lock
from pic.targets.pihole.target import PiholeTarget
from tests.support.check_lines import Outcome, verdicts, words
from tests.support.doctor_contexts import FakeCheckout
from tests.support.pihole_fakes import CLUSTER, no_sleep, ours
from tests.support.wording import says

APP = "of an app"
CLI = "of the command line"
PLUGIN = "plugins/pihole/pulumi-resource-pihole"
TLS = "pihole TLS"
LOGIN, RIGHTS, SEATS, RECORDS = "pihole login", "pihole rights", "pihole seats", "pihole records"
MISSING = ("pihole plugin", "fail", 2)


def passing(*checks: str) -> list[Outcome]:
    return [(check, "pass", 0) for check in checks]


def skipping(*checks: str) -> list[Outcome]:
    return [(check, "skipped", 0) for check in checks]


HEALTHY = passing(LOGIN, RIGHTS, SEATS, RECORDS)
WITHOUT_LOGIN = skipping(RIGHTS, SEATS, RECORDS)
UNANSWERED = [*skipping(TLS, LOGIN), *WITHOUT_LOGIN]


@pytest.fixture
def checkout(tmp_path: Path) -> FakeCheckout:
    return FakeCheckout(tmp_path)


def settings(server: PiHole) -> Settings:
    return Settings(
        targets=(TargetName.PIHOLE,),
        cluster_id=CLUSTER,
        pihole_url=server.url,
        pihole_api=PiholeApi(server.api),
    )


def findings(
    checkout: FakeCheckout, selected: Settings, password: str | None, seconds: float = 10.0
) -> list[Finding]:
    """Return the findings on Pi-hole, without the finding on its provider."""
    environment = {} if password is None else {"PIHOLE_PASSWORD": password}
    context = checkout.context(environment, seconds=seconds)
    first, *others = doctor.check_pihole(context, selected, no_sleep)
    assert verdicts([first]) == [MISSING]
    return others


def findings_after_login(
    checkout: FakeCheckout, server: PiHole, password: str | None = None
) -> list[Finding]:
    """Return the findings after the first answer; the doctor must leave no session behind."""
    sessions = server.sessions
    results = findings(
        checkout, settings(server), server.password if password is None else password
    )
    assert verdicts(results[:2]) == passing("pihole", TLS)
    assert (server.sessions, server.deaths, server.writes) == (sessions, [], 0)
    return results[2:]


def test_a_healthy_pi_hole_passes_every_check(checkout: FakeCheckout) -> None:
    records = ["192.0.2.1 nas", ours("192.0.2.9", "web"), "192.0.2.9 old # k8s:another"]
    with PiHole(records=records) as server:
        results = findings_after_login(checkout, server)

        assert verdicts(results) == HEALTHY
        assert says(words(*results), 16, 1, 2)


def test_the_doctor_counts_the_records_of_the_stack_and_of_earlier_versions(
    checkout: FakeCheckout,
) -> None:
    cluster = f"k8s:{CLUSTER[:8]}"
    own = f"192.0.2.2 own # {cluster}.01234567"
    records = [own, ours("192.0.2.9", "web"), f"192.0.2.3 app # {cluster}.fedcba98"]
    with PiHole(records=records) as server:
        chosen = replace(settings(server), stack_id="0123456789abcdef")

        found = findings(checkout, chosen, server.password)[-1]

        assert verdicts([found]) == passing(RECORDS)
        assert says(words(found), 1)


def test_an_unreachable_pi_hole_fails_one_check_and_skips_the_others(
    checkout: FakeCheckout,
) -> None:
    with PiHole() as server:
        unreachable = settings(server)

    results = findings(checkout, unreachable, "x")

    assert verdicts(results) == [("pihole", "fail", 5), *UNANSWERED]
    assert says(words(*results), unreachable.pihole_url, "Connection refused", "pic:piholeUrl")


def test_a_missing_url_is_a_failure(checkout: FakeCheckout) -> None:

    results = findings(checkout, Settings(targets=(TargetName.PIHOLE,)), "x")

    assert verdicts(results) == [("pihole", "fail", 2), *UNANSWERED]
    assert says(words(results[0]), "pic:piholeUrl")


@pytest.mark.parametrize(
    ("fault", "status", "code"),
    [
        (Fault("answer", status=200, body={"hello": "world"}), 200, 2),
        (Fault("answer", status=404, body="Not here"), 404, 2),
        (Fault("answer", status=503), 503, 5),
    ],
)
def test_another_server_at_the_url_is_a_failure(
    checkout: FakeCheckout, fault: Fault, status: int, code: int
) -> None:
    with PiHole() as server:
        server.inject(fault)

        found = findings(checkout, settings(server), "x")[0]

        assert verdicts([found]) == [("pihole", "fail", code)]
        assert says(words(found), server.url, status, "pic:piholeUrl", "pic:piholeApi")


def test_a_certificate_is_accepted_or_rejected_or_ignored(checkout: FakeCheckout) -> None:
    with PiHole(tls=True) as server:
        named = replace(settings(server), pihole_server_name="pi.hole")
        trusted = findings(checkout, replace(named, pihole_ca=str(server.ca)), server.password)
        refused = findings(checkout, named, server.password)
        insecure = findings(checkout, replace(named, pihole_insecure=True), server.password)

        assert verdicts([trusted[1], insecure[1]]) == passing(TLS, TLS)
        assert says(words(trusted[1]))
        assert says(
            words(insecure[1]), "pic:piholeInsecure", "pic:piholeCa", "pic:piholeServerName"
        )
        assert verdicts(refused) == [*skipping("pihole"), (TLS, "fail", 2), *UNANSWERED[1:]]
        assert "pic:piholeCa" in refused[1].message


@pytest.mark.parametrize(
    ("server", "password", "problem"),
    [
        (PiHole, "wrong", responses.describe_wrong_password()),
        (lambda: PiHole(totp="123456"), None, responses.describe_second_factor()),
    ],
    ids=["wrong", "second factor"],
)
def test_a_rejected_password_is_a_failure(
    checkout: FakeCheckout, server: Callable[[], PiHole], password: str | None, problem: str
) -> None:
    with server() as pihole:
        login, *others = findings_after_login(checkout, pihole, password)

        assert login == make_failure(LOGIN, problem, exit_code=2)
        assert verdicts(others) == WITHOUT_LOGIN


def test_a_missing_password_is_a_failure(checkout: FakeCheckout) -> None:
    with PiHole() as server:
        results = findings(checkout, settings(server), None)[2:]

        assert verdicts(results) == [(LOGIN, "fail", 2), *WITHOUT_LOGIN]
        assert says(words(*results), "PIHOLE_PASSWORD", "PIHOLE_API_TOKEN")


@pytest.mark.parametrize(
    ("server", "password", "problem"),
    [
        (lambda: PiHole(app_password=APP), APP, responses.describe_read_only_app_password()),
        (lambda: PiHole(app_password=APP, app_sudo=True), APP, ""),
        (lambda: PiHole(cli_password=CLI), CLI, responses.describe_read_only_cli_password()),
        (lambda: PiHole(read_only=True), None, responses.READ_ONLY),
        (
            lambda: PiHole(read_only=True, environment=["misc.readOnly"]),
            None,
            responses.READ_ONLY_BY_VARIABLE,
        ),
        (
            lambda: PiHole(app_password=APP, environment=["webserver.api.app_sudo"]),
            APP,
            responses.describe_app_sudo_variable(),
        ),
        (lambda: PiHole(env_hosts=True), None, responses.ENVIRONMENT),
    ],
    ids=[
        *("app", "app with sudo", "cli", "read-only", "read-only by a variable"),
        *("app_sudo by a variable", "environment"),
    ],
)
def test_the_rights_of_a_password_are_known_before_a_write(
    checkout: FakeCheckout,
    server: Callable[[], PiHole],
    password: str | None,
    problem: str,
) -> None:
    with server() as pihole:
        login, rights, *_ = findings_after_login(checkout, pihole, password)

        assert verdicts([login]) == passing(LOGIN)
        assert says(words(login))
        if problem:
            assert rights == make_failure(RIGHTS, problem, exit_code=2)
        else:
            assert verdicts([rights]) == passing(RIGHTS)


def test_a_pi_hole_without_a_password_accepts_any_password(checkout: FakeCheckout) -> None:
    with PiHole(password="") as server:
        results = findings_after_login(checkout, server, "any text")

        assert verdicts(results) == HEALTHY
        assert says(words(*results), 0, 16)


def test_the_last_free_session_is_advice_and_none_is_a_failure(checkout: FakeCheckout) -> None:
    with PiHole(max_sessions=2) as server:
        server.occupy(1)
        last = findings_after_login(checkout, server)
        server.occupy(1)
        none = findings_after_login(checkout, server)

        assert verdicts(last) == HEALTHY
        assert says(words(last[2]), 1, 2)
        assert last[2].remedy
        assert none[0] == make_failure(LOGIN, responses.SEATS)
        assert verdicts(none[1:]) == WITHOUT_LOGIN


def test_a_pi_hole_with_one_session_is_advice_about_the_setting(checkout: FakeCheckout) -> None:
    with PiHole(max_sessions=1) as server:
        found = findings_after_login(checkout, server)[2]

        assert verdicts([found]) == passing(SEATS)
        assert says(words(found), 0, 1, "webserver.api.max_sessions")


def test_a_malformed_line_by_hand_blocks_every_write(checkout: FakeCheckout) -> None:
    with PiHole() as server:
        server.lines = [ours("192.0.2.9", "web"), "10.0.0.2 nas ."]

        found = findings_after_login(checkout, server)[-1]

        assert verdicts([found]) == [(RECORDS, "fail", 2)]
        assert says(words(found), "dns.hosts[1]", "'10.0.0.2 nas .'", "pihole.toml")


@pytest.mark.parametrize(
    ("lines", "facts"),
    [
        (["192.0.2.1 büro.lan"], ["dns.hosts[0]", "ASCII"]),
        ([ours("192.0.2.9", "web mine")], ["dns.hosts[0]", "web"]),
        ([f"192.0.2.1 h{n} # {'x' * 900}" for n in range(67)], ['"All settings"']),
    ],
    ids=["umlaut", "added name", "long"],
)
def test_lines_that_may_cause_trouble_are_advice(
    checkout: FakeCheckout, lines: list[str], facts: list[str]
) -> None:
    with PiHole() as server:
        server.lines = lines
        last = findings_after_login(checkout, server)[-1]

    assert verdicts([last]) == passing(RECORDS)
    assert says(last.remedy, *facts)


def test_what_answers_in_place_of_a_record_and_a_full_list_are_advice(
    checkout: FakeCheckout,
) -> None:
    long = [f"192.0.2.1 {'x' * 60}.host-{number}.lan" for number in range(700)]
    with PiHole(records=[ours("192.0.2.9", "web"), *long], cname_records=["web,nas"]) as server:
        found = findings_after_login(checkout, server)[-1]

        assert verdicts([found]) == passing(RECORDS)
        assert says(words(found), 1, 700, "web", "nas", "dns.cnameRecords", 93)


def test_a_failed_request_stops_no_other_check_and_leaves_no_session(
    checkout: FakeCheckout,
) -> None:
    with PiHole() as server:
        server.inject(Fault("answer", path="max_sessions", status=404, body={}))

        results = findings_after_login(checkout, server)[2:]

        assert verdicts(results) == [(SEATS, "fail", 5), *passing(RECORDS)]
        assert says(words(*results), 404)


def test_without_a_cluster_id_the_records_are_only_counted(checkout: FakeCheckout) -> None:
    with PiHole(records=["192.0.2.1 nas"]) as server:
        selected = replace(settings(server), cluster_id="")

        found = findings(checkout, selected, server.password)[-1]

        assert verdicts([found]) == skipping(RECORDS)
        assert says(words(found), 1, "pic:clusterId")


def test_the_doctor_waits_for_another_run_and_does_not_disturb_it(checkout: FakeCheckout) -> None:
    with PiHole() as server, hold_lock(server.url):
        results = findings(checkout, settings(server), server.password, seconds=0.1)

        assert [finding.result for finding in results[2:]] == [
            "fail",
            "skipped",
            "skipped",
            "skipped",
        ]
        assert says(results[2].message, server.url, "0.1")
        assert [entry.path for entry in server.log] == ["/api/auth"]


def test_the_interface_dns_local_checks_the_token_only(checkout: FakeCheckout) -> None:
    with PiHole(api="dns-local", records=["192.0.2.1 nas"]) as server:
        results = findings_after_login(checkout, server)

        assert verdicts(results) == [*passing(LOGIN), *skipping(RIGHTS, SEATS), *passing(RECORDS)]
        assert says(words(*results), 1)
        found = findings_after_login(checkout, server, "wrong")[0]

        assert verdicts([found]) == [(LOGIN, "fail", 2)]
        assert says(words(found), 401, "PIHOLE_API_TOKEN")


def test_no_finding_contains_the_password(checkout: FakeCheckout) -> None:
    with PiHole(app_password=APP) as server:
        for password in (server.password, APP, "something wrong"):
            assert password not in repr(findings(checkout, settings(server), password))


@pytest.mark.parametrize(
    ("app_sudo", "password", "rights"),
    [(False, APP, (RIGHTS, "fail", 2)), (True, CLI, (RIGHTS, "skipped", 0))],
)
def test_a_refused_list_of_sessions_is_no_failed_login(checkout, app_sudo, password, rights):
    with PiHole(app_password=APP, cli_password=CLI, app_sudo=app_sudo) as server:
        server.inject(Fault("answer", path="/auth/sessions", status=403, body={"error": {}}))

        results = findings_after_login(checkout, server, password)

    assert verdicts(results) == [*passing(LOGIN), rights, *skipping(SEATS), *passing(RECORDS)]
    assert ("app_sudo" in results[1].message) is not app_sudo
    assert says(words(*results))


def test_the_target_examines_its_plugin_and_its_pi_hole(checkout: FakeCheckout) -> None:
    with PiHole() as server:
        context = checkout.context({"PIHOLE_PASSWORD": server.password})
        examined = list(PiholeTarget().examine(context, settings(server)))

    assert verdicts(examined[:3]) == [MISSING, *passing("pihole", TLS)]
    assert says(words(*examined[:3]), PLUGIN, server.url, "v6")
