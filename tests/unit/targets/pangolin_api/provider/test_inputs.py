"""Tests that a resource means the same on both sides of the engine."""

import json

import pytest
from hypothesis import given
from hypothesis import strategies as st

from pic.core.json_values import Raw
from pic.model.backends import Backend, HealthCheck
from pic.targets.pangolin_api.client.model import PangolinRule, Wanted
from pic.targets.pangolin_api.provider import inputs, resource
from tests.support.pangolin_client import raising
from tests.support.pass_through import passing
from tests.support.wording import says

paths = st.sampled_from([(None, None), ("/shop", "prefix"), ("^/a$", "regex")])
checks = st.builds(
    HealthCheck,
    path=st.sampled_from(["/", "/up"]),
    port=st.none() | st.integers(1, 65535),
    interval=st.none() | st.integers(1, 60),
) | st.just(HealthCheck(enabled=False))
targets = st.builds(
    lambda site, port, method, enabled, path, priority, rewrite, health: Backend(
        *("app.prod.svc", port, method, *path, priority, *rewrite, health, site, enabled)
    ),
    st.integers(1, 9),
    st.integers(1, 65535),
    st.sampled_from(["http", "https", "h2c"]),
    st.booleans(),
    paths,
    st.none() | st.integers(1, 1000),
    st.sampled_from([(None, None), ("/", "stripPrefix")]),
    st.none() | checks,
)
kinds = st.tuples(
    st.sampled_from(["ACCEPT", "DROP", "PASS"]), st.just("IP"), st.sampled_from(["10.0.0.1", "::1"])
)
names = st.sampled_from(["", "inner.example.com"])
resources = st.builds(
    Wanted,
    host=st.just("app.example.com"),
    nice_id=st.just("pic-dev-0-1"),
    domain_id=st.just("d1"),
    subdomain=st.sampled_from([None, "app"]),
    targets=st.lists(targets, max_size=3).map(tuple),
    sso=st.booleans(),
    block=st.booleans(),
    enabled=st.booleans(),
    rules=st.none()
    | st.lists(kinds, max_size=3).map(
        lambda found: tuple(PangolinRule(at, *kind) for at, kind in enumerate(found, 1))
    ),
    roles=st.none() | st.frozensets(st.integers(2, 9), max_size=2),
    users=st.none() | st.frozensets(st.sampled_from("ab"), max_size=2),
    emails=st.none() | st.frozensets(st.sampled_from(["a@example.com", "*@b.org"]), max_size=2),
    pass_through=st.builds(
        passing,
        host_header=st.none() | names,
        tls_server_name=st.none() | names,
        sticky_session=st.none() | st.booleans(),
    ),
)


@given(resources)
def test_what_is_asked_for_passes_the_engine_unchanged(wanted: Wanted) -> None:
    # The engine stores every number as a float.
    carried = json.loads(json.dumps(inputs.encode(wanted)), parse_int=float)

    assert inputs.decode(carried) == wanted


@pytest.mark.parametrize(
    "more",
    [
        {"rules": (PangolinRule(1, "DROP", "COUNTRY", "XX", enabled=False),)},
        {"rules": (PangolinRule(7, "DROP", "COUNTRY", "XX"),)},
        {"ssl": True},
    ],
)
def test_nothing_that_is_asked_for_is_lost_in_silence(more: Raw) -> None:
    values: dict[str, object] = {
        "host": "app.example.com",
        "nice_id": "n",
        "domain_id": "d1",
        "subdomain": "app",
        "targets": (),
        **more,
    }
    with raising(ValueError, "app.example.com"):
        inputs.encode(Wanted(**values))  # type: ignore[arg-type]


def test_a_flag_that_is_no_boolean_closes_the_host() -> None:
    row = {"siteId": 1, "ip": "app", "port": 80, "enabled": "yes"}
    odd = {"sso": "no", "blockAccess": "false", "enabled": "true", "targets": [row]}

    wanted = inputs.decode(odd)

    assert (wanted.sso, wanted.block, wanted.enabled) == (True, True, False)
    assert [target.enabled for target in wanted.targets] == [False]


def test_every_property_of_a_target_has_its_type() -> None:
    row = {"siteId": 1, "ip": 5, "port": 80, "enabled": "no", "priority": "3", "path": 5}
    given = {"host": "app.example.com", "niceId": "n", "domainId": "d1", "targets": [row]}

    names, problems = zip(*resource.check_inputs(given), strict=True)
    assert names == ("targets",) * 5
    assert says(problems, "5:80", "enabled", "ip", "path", "priority")


@pytest.mark.parametrize(
    ("name", "value", "facts"),
    [
        ("rules", "deny", ["rules"]),
        ("rules", ["deny"], []),
        (
            "rules",
            [
                {"action": "DROP", "match": "IP", "value": "x"},
                {"action": "OPEN", "match": "IP", "value": "x"},
            ],
            ["OPEN IP x"],
        ),
        ("roleIds", ["3"], []),
        ("setHostHeader", 5, []),
        ("stickySession", "yes", []),
    ],
)
def test_every_part_of_access_as_code_has_its_form(
    name: str, value: object, facts: list[str]
) -> None:
    given = {"host": "app.example.com", "niceId": "n", "domainId": "d1", "targets": [], name: value}

    [(found, problem)] = resource.check_inputs(given)
    assert found == name
    assert says(problem, *facts)


def test_a_health_check_is_a_map() -> None:
    row = {"siteId": 1, "ip": "app", "port": 80, "healthCheck": "/up"}
    given = {"host": "app.example.com", "niceId": "n", "domainId": "d1", "targets": [row]}

    [(name, problem)] = resource.check_inputs(given)
    assert name == "targets"
    assert says(problem, "app:80", "healthCheck")
