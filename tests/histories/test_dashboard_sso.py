"""pic restores only the SSO that it has set itself."""

import pytest

from tests.histories import dashboard
from tests.support.rebuilding import new_lab


@pytest.fixture
def lab():
    with new_lab() as lab:
        yield lab


def switch_sso(lab, *, is_on):
    """Switch SSO in the dashboard and deploy. Return the exit code, and whether SSO is then on."""
    dashboard.edit(lab.server, "a", "sso", is_on)
    return lab.up().code, dashboard.lives(lab.server.store, "a")[0].door.sso


@pytest.mark.parametrize("annotations", [{}, {"sso": "false"}], ids=str)
def test_sso_from_the_dashboard_can_be_switched_off_there(lab, annotations):
    lab.expose("a", **annotations)
    lab.up()

    assert switch_sso(lab, is_on=True) == (8, True)
    assert switch_sso(lab, is_on=True) == (8, True)
    assert switch_sso(lab, is_on=False) == (0, False)
    assert lab.up("--full").code == 0


def test_sso_of_a_resource_that_pic_has_taken_over_is_the_dashboards(lab):
    targets = ["/ web.red.svc.cluster.local:80"]
    dashboard.create(lab.server, "a", {"sso": True}, private=False, targets=targets)
    lab.expose("a")
    lab.up(takeOver=["a.example.com"])

    assert "no longer" not in lab.up().report["held"][0]["reason"]
    assert switch_sso(lab, is_on=False) == (0, False)


def test_sso_is_restored_once_an_annotation_has_asked_for_it(lab):
    lab.expose("a")
    lab.up()
    switch_sso(lab, is_on=True)
    lab.expose("a", sso="true")
    lab.up()
    lab.expose("a")
    lab.up()

    assert switch_sso(lab, is_on=False) == (8, True)


def test_the_default_login_is_restored(lab):
    lab.expose("a")
    lab.up(defaultLogin=True)
    lab.up()

    assert switch_sso(lab, is_on=False) == (8, True)


def test_sso_is_restored_if_the_register_cannot_tell(lab):
    lab.expose("a", sso="true")
    lab.up()
    lab.rebuild()
    lab.expose("a")
    lab.up()

    assert switch_sso(lab, is_on=False) == (8, True)
