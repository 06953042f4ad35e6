"""A hold locks nobody out because of an allow list of a proxy, or of rules from the dashboard."""

import pytest

from tests.histories.pangolin import OPS
from tests.support.controllers import MIDDLEWARES
from tests.support.narrowing import HOST, NOBODY_ELSE, OFFICE, UNRELATED_MISTAKE, VPN, new_host
from tests.support.rebuilding import digest

ROLE = {"sso_roles": "Ops"}
HOOK, NO_ADMIN = "allow path /hook/*", "deny path /admin/*"
DENIALS = tuple(NOBODY_ELSE.split(", "))
ONLY_NL = ("pass country NL", *DENIALS)


@pytest.fixture
def host():
    with new_host() as host:
        yield host


@pytest.fixture
def listed(host):
    """The host behind Traefik, with a list of local addresses there."""
    spec = {"ipAllowList": {"sourceRange": ["10.0.0.0/8"]}}
    host.site.put("Middleware", "red", "lan", {"spec": spec})
    host.way, host.extra = "controller", {"bare": {MIDDLEWARES: "red-lan@kubernetescrd"}}
    return host


def test_a_host_behind_a_list_is_blocked_only_once_it_loses_its_login(listed):
    listed.deploy(**ROLE)
    held = listed.deploy()
    assert listed.admitted == {"ops"}
    assert "allow list" in held.out
    assert "AllowListBypassed" not in listed.ask("diff", "--output", "json").out

    run = listed.lab.up("--acknowledge", digest(held, HOST))

    assert (run.code, listed.lab.up().code, listed.admitted) == (6, 6, set())


@pytest.mark.slow
@pytest.mark.parametrize(
    ("annotations", "slip"),
    [
        (ROLE, {}),
        (ROLE, {"rules": HOOK}),
        (ROLE, ROLE | {"rules": HOOK}),
        (ROLE, UNRELATED_MISTAKE),
        ({"password_secret_ref": "door"}, {}),
        ({"rules": f"{OFFICE}, {NOBODY_ELSE}"}, {}),
    ],
    ids=str,
)
def test_a_held_slip_behind_a_list_changes_nothing(listed, annotations, slip):
    listed.deploy(**annotations)
    door = listed.door
    for _ in range(2):
        listed.deploy(**slip)
        assert listed.door == door

    assert (listed.deploy(**annotations).code, listed.door) == (0, door)


@pytest.mark.slow
@pytest.mark.parametrize("cause", ["dashboard", "approval", "annotation", "broken", "refused"])
def test_a_held_login_that_strangers_skip_or_an_annotation_blocks_is_blocked(listed, cause):
    listed.deploy(**ROLE)
    flags, settings = ["--full"], {}
    if cause == "approval":
        held = listed.deploy(rules=HOOK).report["held"]
        [rules] = (change for change in held if "/hook" in change["reason"])
        flags += ["--acknowledge", rules["digest"]]
    elif cause == "annotation":
        listed.apply(block_access="true")
    else:
        listed.edit_in_dashboard("rule", HOOK)
        listed.apply(**(UNRELATED_MISTAKE if cause == "broken" else {}))
    if cause == "refused":
        settings = {"hostPolicy": {"red": ["z.example.com"]}}

    listed.lab.up(*flags, **settings)

    assert listed.door.blocked


def edit_rules(host, annotations, lines):
    """Deploy the host, replace its rules in the dashboard, and return its door."""
    host.deploy(**annotations)
    host.edit_in_dashboard("rules", lines)
    return host.door


def test_a_list_from_the_dashboard_stays_whole_until_its_loss_is_approved(host):
    door = edit_rules(host, {"rules": NO_ADMIN}, (NO_ADMIN, OFFICE, *DENIALS))
    held = host.lab.up()
    assert (host.lab.up().code, host.door, host.admitted) == (8, door, {"office"})

    run = host.lab.up("--acknowledge", digest(held, HOST))

    assert (run.code, host.admits("stranger"), host.admits("stranger/admin/x")) == (0, True, False)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("own", "lines"),
    [
        (HOOK, (HOOK, *ONLY_NL)),
        (HOOK, ONLY_NL),
        ("[]", ONLY_NL),
        (HOOK, (HOOK, *(f"pass ip 192.0.2.{number}" for number in range(25)), *DENIALS)),
    ],
    ids=["appended", "replaced", "empty", "long"],
)
def test_the_list_outlasts_other_trouble_and_never_becomes_pics_own(host, own, lines):
    annotations = ROLE | {"rules": own}
    door = edit_rules(host, annotations, lines)
    first = digest(host.lab.up("--full"), HOST)
    assert digest(host.lab.up(), HOST) == first
    slips = (UNRELATED_MISTAKE, {"sso_roles": "Ops, Devs"})
    for slip in ({"rules": own}, *(annotations | slip for slip in slips)):
        host.deploy(**slip)
        assert host.door == door
    assert (host.lab.up(ingressClasses=["other"]).code, host.door) == (3, door)
    assert (host.deploy(**annotations).code, host.door) == (8, door)

    host.edit_in_dashboard("rules", (HOOK,) * (own == HOOK))
    assert (host.lab.up().code, len(host.door.rules)) == (0, int(own == HOOK))


def test_an_allow_that_is_deleted_and_restored_locks_out_nobody_whom_the_dashboard_admits(host):
    edit_rules(host, ROLE | {"rules": HOOK}, (HOOK, *ONLY_NL))

    for annotations in (ROLE, ROLE | {"rules": HOOK}):
        assert host.deploy(**annotations).code == 8
        assert host.lets_in(roles=(OPS,), country="NL")
        assert not host.admits("stranger/hook/x")


@pytest.mark.slow
@pytest.mark.parametrize(
    ("edit", "code", "admitted"),
    [
        ({"rules": f"{NO_ADMIN}, {OFFICE}, {VPN}, {NOBODY_ELSE}"}, 0, {"office", "vpn"}),
        ({"rules": f"{NO_ADMIN}, {OFFICE}, {NOBODY_ELSE}"}, 0, {"office"}),
        ({"rules": NO_ADMIN, "block_access": "true"}, 8, set()),
        ({"rules": NO_ADMIN} | ROLE, 8, set()),
    ],
    ids=["copied", "copied in part", "block", "first login"],
)
@pytest.mark.parametrize("is_refused", [False, True])
def test_an_annotation_may_copy_or_narrow_the_list(host, edit, code, admitted, is_refused):
    edit_rules(host, {"rules": NO_ADMIN}, (NO_ADMIN, OFFICE, VPN, *DENIALS))
    host.lab.up()
    host.apply(**edit)
    if is_refused:
        assert (host.lab.up(ingressClasses=["other"]).code, host.admitted) == (3, admitted)

    assert (host.lab.up().code, host.admitted) == (code, admitted)


@pytest.mark.parametrize("allow", ["allow path /*", OFFICE])
def test_an_allow_from_the_dashboard_that_skips_the_login_goes(host, allow):
    edit_rules(host, ROLE | {"rules": HOOK}, (HOOK, "deny country AQ", allow))

    assert (host.lab.up().code, host.admitted, len(host.door.rules)) == (8, {"ops"}, 2)


def test_a_hold_says_if_the_remaining_denials_admit_nobody_and_its_advice_works(host):
    edit_rules(host, ROLE | {"rules": NO_ADMIN}, (NO_ADMIN, OFFICE, *DENIALS))
    for _ in range(2):
        [held] = host.lab.up().report["held"]
        assert (host.admitted, "refuse every visitor" in held["reason"]) == (set(), True)

    host.edit_in_dashboard("rules", (NO_ADMIN, *ONLY_NL))

    [held] = host.lab.up().report["held"]
    assert (len(host.door.rules), "refuse every visitor" in held["reason"]) == (4, False)
