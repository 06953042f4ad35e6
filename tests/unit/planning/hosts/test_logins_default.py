"""With `pic:defaultLogin`, a host gets its login back once `sso: "false"` is gone."""

import pytest

from tests.histories import objects
from tests.histories.luck import Luck
from tests.histories.steps import Fail, Kill
from tests.support.narrowing import HOST, UNRELATED_MISTAKE, new_host
from tests.support.rebuilding import WAYS

pytestmark = pytest.mark.slow

DENY = "deny path /admin/*"
FAILS = (6, {"not-in-force"})
PASSES = (0, set())


@pytest.fixture
def host():
    with new_host() as edited:
        edited.lab.settings |= {
            "defaultLogin": True,
            "hostPolicy": {name: ["*.example.com"] for name in ("red", "blue")},
        }
        yield edited


@pytest.mark.parametrize("way", WAYS)
def test_the_login_returns_and_the_status_fails_until_then(host, way):
    host.way = way
    host.deploy(sso="false")
    assert (host.admits("stranger"), host.check_status()) == (True, PASSES)

    host.apply()

    assert host.check_status() == FAILS
    assert [host.lab.up().code, host.lab.up().code] == [0, 0]
    assert (host.door.sso, host.door.blocked, host.check_status()) == (True, False, PASSES)


@pytest.mark.parametrize(("auto_approve", "opens"), [("explicit", True), ("none", False)])
def test_opening_the_host_again_is_a_widening(host, auto_approve, opens):
    host.lab.settings["autoApprove"] = auto_approve
    host.deploy(sso="false")
    host.deploy()

    run = host.deploy(sso="false")

    assert (HOST not in run.held, host.admits("stranger")) == (opens, opens)


def test_a_host_stays_public_if_the_annotation_went_before_the_setting_came(host):
    host.lab.settings["defaultLogin"] = False
    host.deploy(sso="false")
    host.deploy()

    host.lab.settings["defaultLogin"] = True

    assert (host.check_status(), host.lab.up().code, host.admits("stranger")) == (PASSES, 0, True)


@pytest.mark.parametrize("cause", ["mistake", "backend", "refusal"])
def test_a_kept_host_gets_the_login_at_once(host, cause):
    host.deploy(sso="false", rules=DENY)
    if cause == "mistake":
        host.extra |= UNRELATED_MISTAKE
    elif cause == "backend":
        host.site.delete("Service", "red", "web")
    else:
        host.lab.settings["ingressClasses"] = ["other"]
    host.deploy(sso="false", rules=DENY)
    assert host.admits("stranger")

    host.apply(rules=DENY)

    assert host.check_status() == FAILS
    host.lab.up()
    assert (host.door.sso, host.door.blocked) == (True, False)
    host.extra.clear()
    host.site.put("Service", "red", "web", objects.backend())
    host.lab.settings.pop("ingressClasses", None)
    assert (host.deploy(rules=DENY).code, host.door.sso) == (0, True)


def test_a_refused_run_does_not_forget_the_annotation(host):
    host.deploy(sso="false")
    host.apply()
    host.lab.up(ingressClasses=["other"])

    assert (host.lab.up().code, host.door.sso) == (0, True)


@pytest.mark.parametrize("trouble", [Kill(after=0, of="write"), Fail(0, of="write", status=403)])
def test_the_next_run_finishes_what_has_failed(host, trouble):
    host.deploy(sso="false")
    host.apply()
    host.server.luck = Luck(trouble)
    host.site.up("prod", host.lab.settings, full=False)
    assert host.server.luck.struck
    host.server.luck = Luck()

    assert (host.lab.up().code, host.door.sso) == (0, True)


def test_the_host_is_public_until_the_last_source_with_the_annotation_is_gone(host):
    host.apply_sibling(sso="false")
    host.deploy(sso="false")
    assert (host.deploy().code, host.admits("stranger")) == (0, True)

    host.site.delete("Ingress", "red", "a2")

    assert (host.check_status(), host.lab.up().code, host.door.sso) == (FAILS, 0, True)


@pytest.mark.parametrize("way", ["gateway", "backends"])
def test_the_annotation_of_a_gateway_counts_until_it_is_seen_to_be_deleted(host, way):
    host.way = way
    host.annotate_gateways(sso="false")
    host.deploy()
    host.delete_gateways()
    host.lab.up(maxRemovals=0, maxRemovalRatio=0)
    assert host.admits("stranger")

    host.annotate_gateways()

    assert (host.lab.up().code, host.door.sso) == (0, True)


def test_a_password_from_the_dashboard_gets_no_further_way_in(host):
    host.deploy(sso="false")
    host.edit_in_dashboard("password", value=True)

    host.apply()

    assert (host.check_status(), host.lab.up().code, host.door.sso) == (PASSES, 0, False)


def test_the_login_returns_if_its_loss_was_approved_beside_another_held_change(host):
    host.deploy(rules=DENY)
    held = host.deploy(sso="false").report["held"]
    [digest] = (change["digest"] for change in held if change["stays"] == "login")
    host.lab.up(acknowledge=digest)
    assert host.admits("stranger")

    assert (host.deploy(rules=DENY).code, host.door.sso) == (0, True)


def test_the_login_returns_once_a_password_from_the_dashboard_is_gone(host):
    host.deploy(sso="false")
    host.edit_in_dashboard("password", value=True)
    assert (host.deploy().code, host.lab.up().code, host.door.sso) == (0, 0, False)
    assert "Nothing to do" in host.lab.up().out

    host.edit_in_dashboard("password", value=False)

    assert host.check_status() == (6, {"not-in-force"})
    assert (host.lab.up().code, host.door.sso, host.admitted) == (0, True, set())
