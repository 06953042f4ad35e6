"""The job fails if it takes something away, and cannot deploy what the source asks for instead."""

import re

import pytest

from pic.engine.declare import plan_messages
from pic.model.notices import Level, Notice, Reason, Ref
from pic.model.troubles import Effect
from pic.report.plans import text
from tests.histories.luck import Luck
from tests.histories.pangolin import ANN, BOB, OPS
from tests.histories.site import LOST
from tests.histories.steps import Fail
from tests.support.narrowing import HOST, NO_REMOVALS, PASSWORD, new_host
from tests.support.wording import says

ROLE, DEVS_ONLY = {"sso_roles": "Ops"}, {"sso_roles": "Devs"}
TEAM, BOB_ONLY = {"sso_users": "ann@example.com, bob@example.com"}, {"sso_users": "bob@example.com"}
UNKNOWN_ROLE = "lacks a mistyped role"
INVITED = {"sso_users": "cy@example.com"}
NO_SECRET = {"password_secret_ref": "late"}
slow = pytest.mark.slow


@pytest.fixture
def host():
    with new_host() as host:
        host.lab.settings |= {"autoApprove": "explicit"}
        yield host


def run_edit(host, old, new, *flags):
    host.deploy(**old)
    host.apply(**new)
    return host.run_job(*flags)


def has_loss(run):
    return (HOST, LOST) in run.findings


def get_failure(run):
    return run.err.partition("pic: the check")[2]


def test_a_mistyped_role_is_removed_and_fails_each_job(host):
    run = run_edit(host, ROLE, {"sso_roles": "Opps"})

    assert (run.code, host.admitted) == (6, set())
    assert says(get_failure(run), HOST, "role Ops", "names Opps", "Use one of")
    assert [label for _, label in host.run_job().findings] == [UNKNOWN_ROLE]


def test_a_role_that_an_error_keeps_out_fails_the_job(host):
    run = run_edit(host, ROLE, DEVS_ONLY | NO_SECRET)

    assert (run.code, host.admitted) == (6, set())
    assert says(run.err, "role Ops", "role Devs", "red/late")


def test_a_mistyped_rename_removes_the_host_and_fails_that_one_job(host):
    host.deploy()
    host.rename("a.exmaple.com")
    host.apply()

    run = host.run_job()

    assert (run.code, HOST in host.lab.ids) == (6, False)
    assert says(get_failure(run), HOST, "a.exmaple.com", "Undo the edit")
    assert host.run_job().code == 0


@slow
@pytest.mark.parametrize("way", ["own", "controller", "gateway", "backends"])
@pytest.mark.parametrize(
    ("old", "new"),
    [
        (TEAM, {"sso_users": "ann@exmaple.com, bob@example.com"}),
        (TEAM, {"sso_users": "Ann Adams <ann@example.com>, bob@example.com"}),
        (ROLE, {"sso_users": "cy@example.com"}),
        (ROLE, {"sso": "true", "sso_user": "bob@example.com"}),
    ],
    ids=["address", "display name", "other list", "misspelt key"],
)
def test_each_slip_in_a_list_fails_the_job_of_each_kind_of_source(host, way, old, new):
    host.way = way

    run = run_edit(host, old, new)

    assert (run.code, has_loss(run)) == (6, True), run.err


@slow
def test_a_slip_in_one_of_two_ingresses_is_named(host):
    host.apply_sibling(sso_roles="Ops, Devs")

    run = run_edit(host, {"sso_roles": "Ops, Devs"}, {"sso_roles": "Opps, Devs"})

    assert (run.code, "role Opps" in get_failure(run), host.admitted) == (6, True, {"dev"})


@slow
@pytest.mark.parametrize(
    ("name", "annotations"),
    [
        ("b.example.com", NO_SECRET),
        ("b.example.com", {"sso_users": "cy@example.com"}),
        ("b.example.com", {"tunnel_name": "nowhere"}),
        ("b.example.com", {"backend_scheme": "htps"}),
        ("c.example.com", {}),
        ("*.example.com", {}),
        ("https://b.example.com", {}),
        ("", {}),
    ],
    ids=["Secret", "user", "site", "value", "other owner", "wildcard", "URL", "no name"],
)
def test_a_rename_fails_the_job_whatever_has_refused_it(host, name, annotations):
    host.deploy(**PASSWORD)
    host.rename(name)
    host.apply(**annotations)

    run = host.run_job()

    assert (run.code, has_loss(run), HOST in host.lab.ids) == (6, True, False), run.err


@pytest.mark.parametrize(
    ("old", "new"),
    [
        (TEAM, BOB_ONLY),
        pytest.param(BOB_ONLY, {"sso_users": "bob@example.com, cy@example.com"}, marks=slow),
        pytest.param(ROLE, ROLE | NO_SECRET, marks=slow),
        pytest.param(TEAM, BOB_ONLY | NO_SECRET, marks=slow),
    ],
    ids=["removal", "invitation", "error", "removal beside an error"],
)
def test_an_edit_that_loses_nothing_else_passes(host, old, new):
    assert run_edit(host, old, new).code == 0


@slow
def test_a_plain_rename_passes(host):
    host.deploy(**ROLE)
    host.rename("b.example.com")
    host.apply(**ROLE)

    assert (host.run_job().code, host.lets_in("b.example.com", roles=(OPS,))) == (0, True)


@slow
@pytest.mark.parametrize("names", [TEAM, {"sso_users": "cy@example.com, bob@example.com"}])
def test_dropping_a_user_who_has_left_passes(host, names):
    host.deploy(**TEAM)
    host.server.remove_user(ANN)
    host.apply(**names)

    assert (host.run_job().code, host.admitted) == (0, {"bob"})


@slow
@pytest.mark.parametrize("older", ["invitation", "leaver", "leaver since the last run"])
def test_a_removal_beside_an_older_unknown_name_passes(host, older):
    cy = "cy@example.com"
    user = None if older == "invitation" else host.add_account(cy)
    host.deploy(sso_users=f"{TEAM['sso_users']}, {cy}")
    if user:
        host.server.remove_user(user)
    if older == "leaver":
        host.run_job()
    host.apply(sso_users=f"bob@example.com, {cy}")

    assert (host.run_job().code, host.admitted) == (0, {"bob"})


@slow
def test_a_removal_beside_another_list_with_only_an_invitation_passes(host):
    assert run_edit(host, {"sso_roles": "Devs, Ops"} | INVITED, ROLE | INVITED).code == 0


@pytest.mark.parametrize(
    ("old", "new", "admitted"),
    [
        (ROLE, ROLE | INVITED, {"ops"}),
        pytest.param(ROLE | INVITED, ROLE | {"sso_users": "di@example.com"}, {"ops"}, marks=slow),
        pytest.param(PASSWORD, PASSWORD | ROLE | INVITED, {"ops", "password"}, marks=slow),
    ],
    ids=["first user", "another user", "beside a password"],
)
def test_an_invitation_beside_a_member_of_the_other_list_only_warns(host, old, new, admitted):
    run = run_edit(host, old, new)

    assert (run.code, "warning" in run.out + run.err, host.admitted) == (0, True, admitted)


@slow
@pytest.mark.parametrize("way", ["controller", "gateway", "backends"])
def test_such_an_invitation_passes_for_each_kind_of_source(host, way):
    host.way = way

    assert (run_edit(host, ROLE, ROLE | INVITED).code, host.admitted) == (0, {"ops"})


@pytest.mark.parametrize("old", [ROLE | BOB_ONLY, ROLE | PASSWORD, {}], ids=str)
def test_only_unknown_users_beside_a_role_fail_the_job_if_someone_loses_access(host, old):
    run = run_edit(host, old, ROLE | {"sso_users": "bob@exmaple.com"})

    assert (run.code, host.admitted) == (6, {"ops"})


def test_a_first_list_without_any_known_name_fails_the_job_although_nobody_loses_access(host):
    assert run_edit(host, {"sso": "true"}, {"sso_roles": "Opps"}).code == 6


def test_the_former_name_of_a_role_is_no_unknown_name(host):
    host.deploy(sso_roles="Devs, Ops")
    host.server.store.roles[OPS]["name"] = "SRE"
    host.apply(**ROLE)

    assert (host.run_job().code, host.admitted) == (0, {"ops"})


@slow
def test_a_typo_beside_an_invitation_fails_the_job_and_only_the_typo_is_named(host):
    old = f"{TEAM['sso_users']}, cy@example.com"

    run = run_edit(host, {"sso_users": old}, {"sso_users": old.replace("ann@ex", "ann@xe")})

    assert (run.code, "ann@xeample.com" in get_failure(run), "cy@" in get_failure(run)) == (
        6,
        True,
        False,
    )


@slow
@pytest.mark.parametrize(
    ("deployed", "new"),
    [
        ([{}], {"sso_roles": "Opps"}),
        ([PASSWORD], {"sso_roles": "Opps"}),
        ([{"sso": "true"}], {"sso_roles": "Opps"}),
        ([{"sso_roles": "Ops, Opps"}], {"sso_roles": "Opps"}),
        ([PASSWORD, PASSWORD | {"sso_roles": "Opps"}], {"sso_roles": "Opps"}),
    ],
    ids=["public", "password", "administrators", "older typo", "last other login"],
)
def test_an_edit_that_leaves_only_unknown_names_is_a_loss_in_that_one_job(host, deployed, new):
    for annotations in deployed:
        host.deploy(**annotations)
    host.apply(**new)

    run = host.run_job()

    assert (run.code, "names Opps" in get_failure(run), host.admitted) == (6, True, set())
    assert [label for _, label in host.run_job().findings] == [UNKNOWN_ROLE]


@slow
def test_a_first_list_with_a_known_and_an_invited_user_passes(host):
    run = run_edit(host, {}, {"sso_users": "bob@example.com, cy@example.com"})

    assert (run.code, host.admitted) == (0, {"bob"})


@slow
def test_the_only_user_may_leave_without_failing_a_job(host):
    host.deploy(sso_users="ann@example.com")
    host.server.remove_user(ANN)

    assert host.run_job().code == 0
    assert (
        run_edit(
            host,
            {"sso_users": "ann@example.com"},
            {"sso_users": "ann@example.com", "rules": "deny path /admin/*"},
        ).code
        == 0
    )


@slow
@pytest.mark.parametrize("way", ["own", "controller", "gateway", "backends"])
@pytest.mark.parametrize(
    ("names", "code"),
    [
        ("ann@exmaple.com, bob@example.com, cy@example.com", 6),
        ("bob@example.com, cy@example.com", 0),
    ],
    ids=["typo", "older invitation"],
)
def test_a_removal_in_a_rename_counts_like_any_other(host, way, names, code):
    host.way = way
    host.deploy(sso_users=f"{TEAM['sso_users']}, cy@example.com")
    host.rename("b.example.com")
    host.apply(sso_users=names)

    assert (host.run_job().code, host.lets_in("b.example.com", user=BOB)) == (code, True)


@slow
def test_a_mistyped_class_fails_the_job_that_removes_the_host(host):
    host.deploy(**ROLE)
    host.spec = {"ingressClassName": "pangloin"}
    host.apply(**ROLE)

    run = host.run_job()

    assert (run.code, HOST in host.lab.ids) == (6, False)
    assert says(get_failure(run), HOST, "pangloin", "did you mean pangolin")
    assert host.run_job().code == 0


@slow
def test_the_class_of_another_controller_passes(host):
    host.deploy(**ROLE)
    host.spec = {"ingressClassName": "nginx"}
    host.apply(**ROLE)

    assert (host.run_job().code, HOST in host.lab.ids) == (0, False)


@slow
def test_a_name_that_waits_for_an_approval_is_no_loss(host):
    host.lab.settings |= {"autoApprove": "none"}

    assert (run_edit(host, ROLE, DEVS_ONLY, "--allow-held").code, host.admitted) == (0, set())


@slow
def test_a_held_removal_is_no_loss(host):
    host.lab.settings |= NO_REMOVALS
    host.deploy()
    host.rename("a.exmaple.com")
    host.apply()

    run = host.run_job()

    assert (run.code, "goes offline" in run.err) == (8, False)


@slow
def test_a_failed_removal_is_reported_by_the_run_that_makes_it(host):
    host.deploy(**ROLE)
    host.apply(sso_roles="Opps")
    host.server.luck = Luck(Fail(0, 500))
    failed = host.run_job()
    host.server.luck = Luck()

    assert (has_loss(failed), has_loss(host.run_job())) == (False, True)


@slow
def test_a_plain_run_fails_and_each_report_has_the_text(host):
    host.deploy(**ROLE)
    host.apply(sso_roles="Opps")

    reports = [host.ask("diff", "--output", form).out for form in ("text", "markdown")]
    run = host.lab.up("--log-only")

    assert run.code == 6
    plain = (re.sub(r"[\\`]", "", report) for report in (*reports, run.err))
    assert ["loses role Ops" in report for report in plain] == [True] * 3


def test_no_report_folds_a_loss_into_a_count():
    notices = [
        Notice(
            Reason.INVALID_ANNOTATION,
            Ref("Ingress", "red", f"app-{number:02}"),
            f"h{number}.example.com has one of many alike notices",
            f"h{number}.example.com",
            effect=Effect.LOSS if number >= 58 else None,
        )
        for number in range(60)
    ]

    logged = plan_messages._list_notices(notices, Level.WARNING)  # noqa: SLF001 - needs no plan

    for report in (text.render_warnings(notices), "\n".join(line for _, line in logged)):
        assert [notice.message in report for notice in notices[57:]] == [False, True, True]
