"""Stacks that reach one Pangolin at its two addresses honour each other, and no others do."""

import pytest

from tests.histories.site import DASHBOARD_URL, PANGOLIN_URL
from tests.support.rebuilding import host, new_lab

AT_DASHBOARD = f"{DASHBOARD_URL}/api/v1/integration"
ORDERS = pytest.mark.parametrize(
    ("first", "second"),
    [
        (PANGOLIN_URL, AT_DASHBOARD),
        (AT_DASHBOARD, PANGOLIN_URL),
        (PANGOLIN_URL, f"{PANGOLIN_URL}/v1"),
    ],
    ids=["second at the dashboard", "first at the dashboard", "second with v1"],
)


@pytest.fixture
def lab():
    with new_lab() as lab:
        lab.settings |= {"targets": ["pangolin-api"], "namespaces": ["red"]}
        for name in ("hostPolicy", "controllers", "gateways", "sources"):
            lab.settings.pop(name, None)
        yield lab


def deploy_blue(lab, url):
    """Deploy a second stack, which has the namespace blue."""
    lab.expose("own", namespace="blue")
    own = {"stackId": "0b0b0b0b", "namespaces": ["blue"], "pangolinUrl": url}
    result = lab.site.up("other", lab.settings | own, full=False)
    assert lab.server.reach(host("own")) == "open", result.out + result.err
    return result


def test_a_live_stack_changes_to_the_address_of_the_dashboard_without_a_write(lab):
    lab.expose("a", sso_roles="Ops")
    lab.up()
    writes = lab.server.writes

    assert (lab.up(pangolinUrl=AT_DASHBOARD).code, lab.server.writes) == (0, writes)


@ORDERS
@pytest.mark.parametrize("has_other_host", [True, False])
def test_a_removed_host_stays_reserved(lab, first, second, has_other_host):
    lab.settings["pangolinUrl"] = first
    lab.expose("a", sso="true")
    if has_other_host:
        lab.expose("b")
    lab.up()
    lab.delete("a")
    if approval := lab.up().report.get("acknowledge"):
        lab.up("--acknowledge", approval)
    assert host("a") not in lab.ids

    lab.expose("a", namespace="blue")
    deploy_blue(lab, second)

    assert host("a") not in lab.ids


@ORDERS
def test_a_host_that_the_dashboard_has_deleted_stays_with_its_stack(lab, first, second):
    lab.settings["pangolinUrl"] = first
    lab.expose("a", sso="true")
    lab.expose("b")
    lab.up()
    lab.server.store.delete_resource(lab.ids[host("a")])

    lab.expose("a", namespace="blue")
    deploy_blue(lab, second)

    assert host("a") not in lab.ids
    assert (lab.up().code, lab.server.reach(host("a"))) == (0, "login")


def test_a_host_in_another_pangolin_keeps_no_stack_from_having_it_too(lab):
    lab.expose("a", sso="true")
    lab.up()
    # Without the first stack's resources, the same server stands for another one.
    lab.server.store.delete_resource(lab.ids[host("a")])

    lab.expose("a", namespace="blue")

    assert (deploy_blue(lab, AT_DASHBOARD).code, lab.server.reach(host("a"))) == (0, "open")


def test_no_stack_publishes_the_host_to_which_another_sends_its_key(lab, monkeypatch):
    send, api_url = lab.site.send, f"http://{host('api')}"

    def send_to_api_host(method, url, body, headers):
        return send(method, url.replace(api_url, PANGOLIN_URL), body, headers)

    monkeypatch.setattr(lab.site, "send", send_to_api_host)
    lab.expose("a")
    assert lab.up(pangolinUrl=api_url).code == 0

    lab.expose("api", namespace="blue")
    result = deploy_blue(lab, AT_DASHBOARD)

    assert (host("api") in lab.ids, "HostNotAllowed" in result.out + result.err) == (False, True)
