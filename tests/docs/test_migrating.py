"""Checks the recipes of the page on moving to pic for a machine outside the cluster."""

import json

import pytest
import yaml

from pic.planning.sources.annotations import PREFIX
from tests.support.api import REGISTER_NAMESPACE, ingress
from tests.support.fakes import run_pic
from tests.support.hand_made import HandMade
from tests.support.published_manifests import apply
from tests.support.publishing import HOST, SITE, publishing
from tests.support.typed_pages import File, steps

(PRINTER,) = (it.text for it in steps("migrating") if isinstance(it, File))
NAS = """
apiVersion: v1
kind: Service
metadata: {name: nas, namespace: demo}
spec: {type: ExternalName, externalName: nas.lan}
"""


@pytest.fixture
def publisher(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    with publishing(tmp_path, allow_external_name=True) as publisher:
        publisher.server.store.site("home", "attic")
        yield publisher


def leading_to(service, port, site):
    body = ingress("web", HOST)
    body["metadata"] |= {"namespace": "demo", "annotations": {f"{PREFIX}tunnel-name": site}}
    backend = {"service": {"name": service, "port": {"number": port}}}
    body["spec"]["rules"][0]["http"]["paths"][0]["backend"] = backend
    return yaml.safe_dump({**body, "kind": "Ingress"})


def site_id(publisher, name):
    return next(it.id for it in publisher.client.reader.sites() if it.nice_id == name)


def targets(publisher):
    rows = publisher.server.store.targets_of(publisher.id_of())
    return [(it["siteId"], it["ip"], it["port"]) for it in rows]


@pytest.mark.parametrize(
    ("service", "port", "site", "address"),
    [
        ("nas", 5000, SITE, "nas.lan"),
        ("nas", 5000, "attic", "nas.lan"),
        ("printer", 80, SITE, "printer.demo.svc.cluster.local"),
    ],
)
def test_the_site_gets_an_address_that_it_can_resolve(publisher, service, port, site, address):
    apply(publisher, NAS, PRINTER, leading_to(service, port, site))

    assert list(publisher.deploy().plan.notices) == []
    assert targets(publisher) == [(site_id(publisher, site), address, port)]


def test_the_import_moves_a_host_of_another_site_once_it_has_a_service(publisher, capsys):
    attic = site_id(publisher, "attic")
    made = HandMade.of(publisher.server, targets=[{"siteId": attic, "ip": "nas.lan", "port": 5000}])
    apply(publisher, NAS)
    place = ("--pangolin-url", publisher.server.url, "--pangolin-org", "home", "--site", SITE)
    place += ("--config", f"registerNamespace={REGISTER_NAMESPACE}")

    _, out, _ = run_pic(capsys, "import", *place, "--output", "json", **publisher.environment)
    apply(publisher, NAS, yaml.safe_dump_all(json.loads(out)["manifests"]))
    publisher.deploy(take_over=(HOST,))

    assert (publisher.id_of(), targets(publisher)) == (made.id, [(attic, "nas.lan", 5000)])
