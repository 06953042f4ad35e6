"""A month of ordinary edits to 30 hosts takes at most five approvals."""

import pytest

from tests.histories.site import Site
from tests.support.month import App, FiveTeams, HomeLab, host

pytestmark = pytest.mark.slow


def make_home_lab_behind_traefik(tmp_path):
    lab = HomeLab(Site(tmp_path))
    new = App("tools", "new", "traefik", filter="authelia", sibling="/api")
    rules = lab.apps["tools4"].annotations["rules"].replace("113.7", "113.8")
    days = {
        "30 hosts": (lambda: None, 0),
        "a new host": (lambda: lab.apps.update(new=new), 0),
        "a host with a password is renamed": (lambda: lab.rename("home4", "notes"), 0),
        "a chart upgrade": (lambda: lab.upgrade_chart("home0", "home2", "tools2", "tools3"), 0),
        "hosts are removed": (lambda: lab.remove("games0", "games1", "games3"), 0),
        "they return": (lab.add_again, 0),
        "hosts move": (lambda: lab.change("games1", "games2", "games3", namespace="home"), 0),
        "more people": (lambda: lab.annotate("tools3", "sso-roles", "Devs,Ops"), 1),
        "another address": (lambda: lab.annotate("tools4", "rules", rules), 1),
        "Traefik moves": (lambda: lab.move_proxy("traefik"), 1),
        "a namespace of eight hosts is deleted": (lambda: lab.delete_namespace("media"), 1),
        "an Ingress becomes a route": (lambda: lab.change("tools5", way="IngressRoute"), 0),
        "an error page": (lab.add_error_page, 1),
        "a new cluster": (lab.rebuild, 0),
    }
    return lab, days


def make_five_teams_with_gateway(tmp_path):
    teams = FiveTeams(Site(tmp_path))
    new = App("shop", "new", "HTTPRoute", filter="login")
    # A host that its owner has given up is offline until someone approves its next owner.
    moved = "wiki0", "wiki4"
    days = {
        "30 hosts": (lambda: None, 0),
        "a new host": (lambda: teams.apps.update(new=new), 0),
        "a host with a password is renamed": (lambda: teams.rename("shop4", "notes"), 0),
        "a chart upgrade": (lambda: teams.upgrade_chart("blog0", "blog3", "blog4"), 0),
        "hosts are removed": (lambda: teams.remove("data0", "data3", "data4"), 0),
        "they return": (teams.add_again, 0),
        "hosts move": (lambda: teams.change(*moved, namespace="blog"), 1, *map(host, moved)),
        "more people": (lambda: teams.annotate("data3", "sso-roles", "Devs,Ops"), 1),
        "Envoy moves": (lambda: teams.move_proxy("envoy"), 1),
        "a namespace of eight hosts is deleted": (lambda: teams.delete_namespace("labs"), 1),
        "an Ingress becomes a route": (lambda: teams.change("data0", way="HTTPRoute"), 1),
        "an error page": (teams.add_error_page, 0),
        "a new cluster": (teams.rebuild, 0),
    }
    return teams, days


@pytest.mark.parametrize("make_month", [make_five_teams_with_gateway, make_home_lab_behind_traefik])
def test_each_day_takes_the_expected_approvals_and_closes_the_expected_hosts(make_month, tmp_path):
    month, days = make_month(tmp_path)

    for name, (edit, *expected) in days.items():
        assert list(month.day(edit)) == expected, "\n".join([name, *month.printed])
    assert sum(approvals for _, approvals, *_ in days.values()) <= 5
