"""A block or a `deny` under a wrong key is missing, unless the host has it anyway."""

import pytest

from pic.model.access_control.policy import AccessPolicy
from pic.planning.sources import annotations
from pic.planning.sources.keys import PREFIX
from pic.run.status_checks.wrong_keys import find_unmet_keys
from pic.snapshot.assemble import RawSnapshot, build_snapshot
from tests.histories import objects
from tests.support.narrowing import new_host
from tests.support.proxy_objects import projections
from tests.support.wording import says

DENY = "deny path /admin/*"
PUBLIC = AccessPolicy()
LOGIN = AccessPolicy(sso=True)
DENYING = AccessPolicy(sso=True, rules=annotations.read_rules(f"allow path /hook/*, {DENY}"))
BLOCKED = {f"{PREFIX}blocked": "true"}


@pytest.fixture(params=[dict, projections], ids=["as-read", "as-the-watcher-stores-it"])
def list_unmet(request):
    def list_causes(written, actual):
        body = objects.ingress("a", {}, 80, "pangolin")
        body["metadata"] = {"name": "a", "namespace": "red", "uid": "1", "annotations": written}
        (source,) = build_snapshot(RawSnapshot(request.param({"Ingress": [body]}))).ingresses
        return list(find_unmet_keys(source, annotations.read(source.annotations), actual))

    return list_causes


@pytest.mark.parametrize(
    ("written", "actual"),
    [
        (BLOCKED, LOGIN),
        (BLOCKED | {f"{PREFIX}sso": "false"}, PUBLIC),
        ({f"{PREFIX}blok-acess": "true"}, LOGIN),
        ({f"{PREFIX}deny-access": "yes"}, DENYING),
        ({f"{PREFIX}denylist": "192.0.2.0/24"}, LOGIN),
        ({f"{PREFIX}access-rules": DENY}, LOGIN),
        ({f"{PREFIX}login": "true"}, PUBLIC),
        ({"rules": DENY}, PUBLIC),
        ({"rules": f"allow path /hook, {DENY}"}, LOGIN),
        ({"rules": "deny country AQ"}, DENYING),
        ({"rules": "deny country UK"}, LOGIN),
    ],
)
def test_a_protection_under_a_wrong_key_is_missing(list_unmet, written, actual):
    (cause,) = list_unmet(written, actual)

    assert next(iter(written)) in cause.text


@pytest.mark.parametrize(
    ("written", "actual"),
    [
        (BLOCKED, AccessPolicy(blocked=True)),
        ({f"{PREFIX}blocked": "false"}, LOGIN),
        ({f"{PREFIX}blok-acess": "false"}, LOGIN),
        ({f"{PREFIX}login": "true"}, LOGIN),
        ({f"{PREFIX}allow-access": "true"}, LOGIN),
        ({f"{PREFIX}enable-access-log": "true"}, PUBLIC),
        ({f"{PREFIX}access-rules": "allow path /hook"}, LOGIN),
        ({f"{PREFIX}deny-rules": DENY}, DENYING),
        ({"rules": "team-a"}, PUBLIC),
        ({"rules": "allow path /hook"}, LOGIN),
        ({"rules": DENY}, DENYING),
    ],
)
def test_a_key_that_asks_for_no_more_than_the_host_has_is_met(list_unmet, written, actual):
    assert list_unmet(written, actual) == []


@pytest.mark.slow
@pytest.mark.parametrize("way", ["own", "controller", "gateway", "backends"])
def test_a_guessed_block_fails_the_job_and_locks_nobody_out(way):
    with new_host() as host:
        host.way = way
        host.deploy(sso_roles="Ops")
        host.apply(sso_roles="Ops", blocked="true")

        assert (host.lab.up("--check-protection").code, host.admitted) == (6, {"ops"})
        assert says(host.read_status()[1]["message"], f"{PREFIX}blocked", f"{PREFIX}block-access")


@pytest.mark.slow
def test_a_guessed_block_on_a_gateway_is_missing_at_its_routes():
    with new_host() as host:
        host.way = "gateway"
        host.deploy(sso="true")

        host.annotate_gateways(blocked="true")

        assert host.check_status() == (6, {"not-in-force"})
