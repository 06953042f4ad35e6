"""Goes from an Ingress to each simulated target: a creation, a change, a hold and a removal."""

import pytest

from tests.histories import objects
from tests.support.rebuilding import IP, digest, host, new_lab

DONE, HELD = 0, 8
A, B = host("a"), host("b")


@pytest.fixture(params=["pangolin-api", "pangolin"])
def lab(request):
    """Provide a stack that has deployed the host A with a login, and B without."""
    with new_lab() as lab:
        lab.settings["targets"] = [request.param]
        if request.param == "pangolin":
            lab.settings |= {"resourceSchema": "targets", "tunnelNamespace": "edge"}
            lab.site.put("PangolinOrganization", "edge", "home", objects.organization())
            lab.site.put("PangolinTunnel", "edge", "home", objects.tunnel("home"))
        lab.expose("a", sso="true")
        lab.expose("b", sso="false")
        assert lab.up().code == DONE
        yield lab


@pytest.fixture
def dns_lab():
    """Provide a stack that has deployed records for A and B, and a host without one."""
    with new_lab() as lab:
        lab.expose("a", dns=True)
        lab.expose("b", dns=True)
        lab.expose("c")
        assert lab.up().code == DONE
        yield lab


def read_hosts(lab):
    """Return what a stranger gets from each host, or would get through the operator."""
    if lab.settings["targets"] == ["pangolin-api"]:
        return {name: lab.server.reach(name) for name in lab.ids}
    configs = [body["spec"]["httpConfig"] for body in lab.site.cluster.all("PangolinResource")]
    return {
        host(config["subdomain"]): "login" if config.get("sso") else "open" for config in configs
    }


def read_records(lab):
    return {name: address for address, name, *_ in map(str.split, lab.lines)}


def test_an_ingress_becomes_a_host(lab):
    assert read_hosts(lab) == {A: "login", B: "open"}


def test_a_host_gains_a_login(lab):
    lab.expose("b", sso="true")

    assert (lab.up().code, read_hosts(lab)) == (DONE, {A: "login", B: "login"})


def test_a_dropped_login_is_held_until_it_is_approved(lab):
    lab.expose("a", sso="false")

    held = lab.up()
    assert (held.code, read_hosts(lab)) == (HELD, {A: "login", B: "open"})

    approved = lab.up(acknowledge=digest(held, A))
    assert (approved.code, read_hosts(lab)) == (DONE, {A: "open", B: "open"})


def test_a_host_goes_with_its_ingress(lab):
    lab.delete("b")

    assert (lab.up().code, read_hosts(lab)) == (DONE, {A: "login"})


def test_an_ingress_becomes_a_record(dns_lab):
    assert read_records(dns_lab) == {A: IP, B: IP}


def test_a_record_gets_a_new_address(dns_lab):
    dns_lab.expose("b", dns=True, bare={"pihole.io/target-ip": "192.168.0.10"})

    assert (dns_lab.up().code, read_records(dns_lab)) == (DONE, {A: IP, B: "192.168.0.10"})


def test_the_removal_of_all_records_is_held_until_it_is_approved(dns_lab):
    dns_lab.expose("a")
    dns_lab.expose("b")

    held = dns_lab.up()
    assert (held.code, read_records(dns_lab)) == (HELD, {A: IP, B: IP})

    approved = dns_lab.up(acknowledge=",".join(digest(held, f"{name}/A") for name in (A, B)))
    assert (approved.code, read_records(dns_lab)) == (DONE, {})


def test_a_record_goes_with_its_ingress(dns_lab):
    dns_lab.delete("b")

    assert (dns_lab.up().code, read_records(dns_lab)) == (DONE, {A: IP})
