"""Checks the recipe of the page on moving to pic for a machine outside the cluster."""

import pytest
import yaml

from pic.planning.sources.annotations import PREFIX
from tests.support.api import ingress
from tests.support.published_manifests import apply
from tests.support.publishing import HOST, SITE, publishing

POLICY = {"demo": ("nas.lan:5000", "192.168.1.20:5000")}


def machine(address):
    metadata = {"name": "nas", "namespace": "demo"}
    spec = {"type": "ExternalName", "externalName": address}
    return yaml.safe_dump(
        {"apiVersion": "v1", "kind": "Service", "metadata": metadata, "spec": spec}
    )


@pytest.fixture
def publisher(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    with publishing(tmp_path, address_policy=POLICY) as publisher:
        publisher.server.store.site("home", "attic")
        yield publisher


def leading_to(service, port, site):
    body = ingress("web", HOST)
    body["metadata"] |= {"namespace": "demo", "annotations": {f"{PREFIX}tunnel-name": site}}
    backend = {"service": {"name": service, "port": {"number": port}}}
    body["spec"]["rules"][0]["http"]["paths"][0]["backend"] = backend
    return yaml.safe_dump({**body, "kind": "Ingress"})


def site_id(publisher, name):
    return next(it.id for it in publisher.client.reader.fetch_sites() if it.nice_id == name)


def targets(publisher):
    rows = publisher.server.store.targets_of(publisher.id_of())
    return [(it["siteId"], it["ip"], it["port"]) for it in rows]


@pytest.mark.parametrize("site", [SITE, "attic"])
@pytest.mark.parametrize("address", ["nas.lan", "192.168.1.20"])
def test_the_site_gets_the_address_as_it_is_written(publisher, site, address):
    apply(publisher, machine(address), leading_to("nas", 5000, site))

    assert list(publisher.deploy().plan.notices) == []
    assert targets(publisher) == [(site_id(publisher, site), address, 5000)]
