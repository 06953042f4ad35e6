"""A list of rules gets the rules that it plainly means, or counts as a mistake."""

import pytest

from tests.histories import dashboard
from tests.support.visits import FAILED, HOST, OK, SHUT, visited_host

NET = "allow cidr 10.0.0.0/8"
pytestmark = pytest.mark.slow


@pytest.fixture
def host():
    with visited_host() as host:
        yield host


@pytest.mark.parametrize(
    "rules",
    [
        f"deny ip 10.0.0.9, {NET}",
        f"{NET}, deny path /",
        f"{NET}, deny ip 0.0.0.0",
        "allow country DE",
        "allow path /api/*, deny path /",
        "allow path /api/*, deny path /api/admin/*",
    ],
)
def test_a_list_that_misses_its_aim_refuses_a_new_host_and_fails_a_live_one(host, rules):
    host.write(rules=rules)
    assert (host.job().code, host.id) == (OK, None)

    run = host.change({}, {"rules": rules})

    assert (run.code, host.is_blocked, host.admits("/x", ip="10.1.1.1")) == (FAILED, False, True)


@pytest.mark.parametrize(
    "annotations",
    [
        {"rules": "[]"},
        {"rules": f"{NET}, deny path /admin/*"},
        {"rules": f"{NET}, {SHUT}"},
        {"rules": f"deny ip 10.0.0.9, {NET}", "sso": "true"},
        {"rules": "allow path /hook/*", "sso": "true"},
        {"rules": "deny path /config.*/*"},
        {"rules": "deny path /config.*, deny path /config/*"},
    ],
)
def test_a_sound_list_stays_quiet(host, annotations):
    host.write(**annotations)

    assert (host.job().code, host.admits("/hook/x", ip="10.1.1.1")) == (OK, True)


@pytest.mark.parametrize(
    ("annotations", "stopped"),
    [
        ({"rules": "deny path /backup*"}, ["/backups", "/backups/db.sql", "/backup/x"]),
        ({"rules": "pass path /backup*, allow path /*", "sso": "true"}, ["/backups/db.sql"]),
        ({"rules": "- deny path /admin/*,/metrics"}, ["/admin/x", "/metrics"]),
    ],
)
def test_the_meant_rules_are_added(host, annotations, stopped):
    host.write(**annotations)

    assert (host.job().code, host.admits("/shop")) == (OK, True)
    assert [path for path in stopped if host.admits(path)] == []
    assert host.is_settled()


def test_a_denial_of_every_path_gets_the_denial_of_every_address(host):
    host.write(rules=f"{NET}, deny path /*")

    assert (host.job().code, host.admits(ip="10.1.1.1"), host.admits()) == (OK, True, False)
    assert ("DROP", "CIDR", "::/0") in dashboard.lives(host.server.store, HOST)[0].door.rules


def test_a_pattern_with_two_readings_keeps_both_out_and_fails(host):
    host.write(rules="deny path /config.*")

    run = host.job()

    assert (run.code, host.admits("/config.json"), host.admits("/config/x")) == (
        FAILED,
        False,
        False,
    )
    assert all(
        f"deny path {it}" in " ".join(run.err.split()) for it in ("/config/*", "/config.*/*")
    )
