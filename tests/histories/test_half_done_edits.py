"""A run between the halves of an edit destroys nothing, or says what it destroys."""

import json

import pytest

from tests.histories import dashboard, objects
from tests.support.facts import mentions
from tests.support.rebuilding import WAYS, digest, host, new_lab

A = host("a")
OLD, NEW = "192.168.1.20", "192.168.1.21"
CLOSED = "127.0.0.1"
WEB = "web.red.svc.cluster.local"
PORT = {"tcp-ports": "15432:80"}


@pytest.fixture
def lab():
    with new_lab() as lab:
        lab.settings["hostPolicy"] = {name: ["*.example.com"] for name in ("red", "blue")}
        lab.settings["portPolicy"] = {"red": ["tcp:15432"]}
        lab.expose("c", namespace="blue")
        yield lab


def put_machine(lab, address, name="web", annotations=()):
    spec = {"type": "ExternalName", "externalName": address, "ports": [{"port": 80}]}
    lab.site.put("Service", "red", name, objects.ports(annotations) | {"spec": spec})


def deploy_allowing(lab, *addresses):
    lab.settings["addressPolicy"] = {"red": [f"{address}:80" for address in addresses]}
    return lab.up()


def list_addresses(lab):
    """Return where the hosts and ports of the namespace red lead."""
    store = lab.server.store
    found = [target["ip"] for number in store.resources for target in store.targets_of(number)]
    found += [row["destination"] for row in store.private.values()]
    return sorted(address for address in found if ".blue." not in address)


def expose_paths(lab, **services):
    body = objects.ingress("a", {}, 80)
    body["spec"]["rules"][0]["http"]["paths"] = [
        {
            "path": f"/{path}",
            "pathType": "Prefix",
            "backend": {"service": {"name": name, "port": {"number": 80}}},
        }
        for path, name in services.items()
    ]
    lab.site.put("Ingress", "red", "a", body)


@pytest.mark.parametrize("kind", ["own", "backends", "private", "port"])
def test_a_new_address_keeps_the_host_while_the_old_one_is_allowed(lab, kind):
    annotations = PORT if kind == "port" else {}
    if kind == "private":
        lab.expose("a", visibility="private")
    elif kind != "port":
        lab.expose("a", kind)
    put_machine(lab, OLD, annotations=annotations)
    deploy_allowing(lab, OLD)
    ids = lab.ids

    put_machine(lab, NEW, annotations=annotations)
    assert (lab.up().code, list_addresses(lab)) == (0, [OLD])
    assert (deploy_allowing(lab, NEW).code, list_addresses(lab), lab.ids) == (0, [NEW], ids)

    put_machine(lab, OLD, annotations=annotations)
    assert (lab.up().code, list_addresses(lab)) == (0, [NEW])
    assert (deploy_allowing(lab, "other.lan").code, list_addresses(lab)) == (0, [])


def test_a_new_address_and_its_setting_may_come_together(lab):
    lab.expose("a")
    put_machine(lab, OLD)
    deploy_allowing(lab, OLD)
    ids = lab.ids

    put_machine(lab, NEW)

    assert (deploy_allowing(lab, NEW).code, list_addresses(lab), lab.ids) == (0, [NEW], ids)


def test_one_of_several_paths_stays_until_its_address_is_withdrawn(lab):
    expose_paths(lab, app="web", files="nas")
    put_machine(lab, OLD, "nas")
    deploy_allowing(lab, OLD)

    put_machine(lab, NEW, "nas")
    assert (lab.up().code, list_addresses(lab)) == (0, [OLD, WEB])
    assert (deploy_allowing(lab, "other.lan").code, list_addresses(lab)) == (0, [CLOSED, WEB])
    expose_paths(lab, app="web", more="web", files="nas")
    assert (lab.up().code, list_addresses(lab)) == (0, [CLOSED, WEB, WEB])


@pytest.mark.parametrize("allows_names", [False, True])
def test_an_ordinary_service_that_becomes_an_external_name_goes_offline(lab, allows_names):
    lab.settings["allowExternalName"] = allows_names
    lab.expose("a")
    deploy_allowing(lab, OLD)

    put_machine(lab, NEW)

    assert (lab.up().code, list_addresses(lab)) == (0, [])


@pytest.mark.parametrize("fault", ["service", "site", "annotation"])
def test_a_host_that_is_kept_for_another_fault_goes_with_its_address(lab, fault):
    lab.expose("a")
    put_machine(lab, OLD)
    deploy_allowing(lab, OLD)
    if fault == "service":
        lab.site.delete("Service", "red", "web")
    elif fault == "site":
        lab.expose("a", tunnel_name="nowhere")
    else:
        lab.expose("a", rules="nonsense")

    assert (lab.up().code, list_addresses(lab)) == (6 if fault == "annotation" else 0, [OLD])
    assert (deploy_allowing(lab, NEW).code, list_addresses(lab)) == (0, [])


def test_an_address_from_the_dashboard_does_not_delete_a_kept_host(lab):
    lab.expose("a")
    lab.up()
    lab.site.delete("Service", "red", "web")
    [target] = lab.server.store.targets_of(lab.ids[A])
    target["ip"] = OLD

    for _ in range(2):
        assert (lab.up().code, list_addresses(lab)) == (0, [OLD])


@pytest.mark.parametrize("way", WAYS)
def test_switching_a_host_off_names_only_what_the_dashboard_has_added(lab, way):
    own = {"sso": "true", "sticky_session": "true", "health_check_path": "/up"}
    lab.expose("a", way, **own)
    lab.up()
    for part in ("password", "link"):
        dashboard.edit(lab.server, "a", part, value=True)
    lab.expose("a", way, enabled="false", **own)

    approval = digest(lab.up(), A)
    review = lab.pic("diff", "--output", "json", acknowledge=approval)
    [removal] = json.loads(review.out)["removed"]
    result = lab.up("--acknowledge", approval)

    assert removal["loses"] == ["its password", "its share links (1)"]
    assert mentions(result.out, *removal["loses"])
    assert (result.code, A in lab.ids) == (0, False)


@pytest.mark.parametrize("visibility", ["public", "private"])
def test_a_host_with_nothing_from_the_dashboard_loses_nothing(lab, visibility):
    lab.expose("a", visibility=visibility)
    lab.up()
    lab.expose("a", visibility=visibility, enabled="false")

    [removal] = json.loads(lab.pic("diff", "--output", "json").out)["removed"]

    assert "loses" not in removal


def test_a_removed_port_names_its_proxy_protocol(lab):
    lab.site.put("Service", "red", "db", objects.ports({"tcp-ports": "15432:5432"}))
    lab.up()
    lab.server.store.resources[lab.ids[None]]["proxyProtocol"] = True
    lab.site.delete("Service", "red", "db")

    for output in ("text", "markdown"):
        assert mentions(lab.pic("diff", "--output", output).out, "PROXY protocol")
    result = lab.up("--log-format=json", "--acknowledge", digest(lab.up(), "tcp:15432"))

    [line] = (line for line in (result.out + result.err).splitlines() if "resource deleted" in line)
    assert mentions(json.loads(line)["loses"], "PROXY protocol")
    assert (result.code, list_addresses(lab)) == (0, [])
