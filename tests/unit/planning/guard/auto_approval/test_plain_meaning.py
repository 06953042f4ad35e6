"""`autoApprove: explicit` deploys only rules that do what they seem to do."""

import pytest

from pic.model.access_control.policy import AccessPolicy
from pic.model.access_control.widening import find_widenings
from pic.planning.guard.auto_approval.objections import describe_objection
from pic.planning.guard.auto_approval.plain_meaning import find_excess
from pic.planning.sources.access_values import parse_rules
from tests.support.wording import says

API, ADMIN, CLIMBING = "allow path /api/*", "deny path /api/admin/*", "allow path /share/../*"


def find_objection(old, new, *, sso):
    before, wanted = (AccessPolicy(sso=sso, rules=parse_rules(text)) for text in (old, new))
    return find_excess(find_widenings(before, wanted)[0], before, wanted)


@pytest.mark.parametrize(
    ("old", "new", "named"),
    [
        (ADMIN, f"{ADMIN}, allow path /%2A", "allow path /%2A"),
        (ADMIN, f"pass path /./*, {ADMIN}", "pass path /./*"),
        (f"{ADMIN}, {CLIMBING}", f"{CLIMBING}, {ADMIN}", CLIMBING),
        (ADMIN, f"{API}, {ADMIN}", ADMIN),
        (f"{ADMIN}, {API}", f"{API}, {ADMIN}", ADMIN),
        (f"allow path /api/up, {ADMIN}", f"{API}, {ADMIN}", ADMIN),
        ("deny path /api/admin", f"{API}, {ADMIN}", ADMIN),
        ("pass ip 10.1.2.3", "allow cidr 10.0.0.0/8, pass ip 10.1.2.3", "pass ip 10.1.2.3"),
    ],
)
def test_an_ambiguous_exception_or_a_rule_that_loses_its_effect_is_held(old, new, named):
    objection = find_objection(old, new, sso=True)

    assert says(describe_objection(objection), named)
    assert find_objection(old, new, sso=False) == objection


@pytest.mark.parametrize(
    ("old", "new"),
    [
        (ADMIN, f"allow path /api/admin/health, {ADMIN}"),
        (ADMIN, f"{ADMIN}, {API}"),
        (ADMIN, API),
        (f"{API}, {ADMIN}", f"{API}, {ADMIN}, allow path /hook"),
        ("[]", "allow path /.well-known/*, allow path /my%20files/*"),
        (CLIMBING, f"{API}, {CLIMBING}"),
        (CLIMBING, "allow path /share/*"),
        ("deny path /a%2Fb", "deny path /a/b"),
    ],
)
def test_a_plain_edit_beside_those_is_deployed(old, new):
    assert find_objection(old, new, sso=True) is None
