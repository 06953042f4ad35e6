"""A refresh after the plan undoes no protection that the guard has not seen."""

import pytest

from pic.targets.pangolin_api.client.model import PangolinRule
from pic.targets.pangolin_api.provider import inputs, resource
from pic.targets.pangolin_api.provider.late_edits import has_unjudged_protection
from tests.support.pangolin_client import wanted

DENIAL = PangolinRule(1, "DROP", "IP", "192.0.2.1")


def encode(**fields):
    return resource.build_outputs(inputs.encode(wanted(**{"sso": False, "rules": ()} | fields)))


@pytest.mark.parametrize(
    "edit", [{"sso": True}, {"block": True}, {"enabled": False}, {"rules": (DENIAL,)}], ids=str
)
def test_a_protection_stays_unless_the_plan_has_seen_it(edit):
    public, edited = encode(), encode(**edit)
    mark = resource.ENDS_BLOCK if "block" in edit else resource.ENDS_BARRIER

    assert has_unjudged_protection(public, edited, public)
    assert not has_unjudged_protection(public, edited, public | {mark: True})


def test_neither_a_repair_nor_a_new_login_waits():
    login = encode(sso=True)

    assert not has_unjudged_protection(login, encode(rules=(DENIAL,)), login)
    assert not has_unjudged_protection(encode(), encode(rules=(DENIAL,)), login)
