"""Tests how the fields of an earlier version of Ingress are parsed in the current one."""

import pytest

from pic.core.json_values import MalformedError
from pic.model.ingress import ServiceBackend
from pic.snapshot import parse
from tests.support.wording import says

NAMED = {"metadata": {"name": "web", "namespace": "prod"}}
V1 = "networking.k8s.io/v1"
PLACE = "spec.rules[0].http.paths[0].backend"
NEW_FIELDS = ("service.name", "service.port.number")


@pytest.mark.parametrize(
    ("spec", "facts"),
    [
        (
            {"rules": [{"http": {"paths": [{"backend": {"serviceName": "a"}}]}}]},
            [PLACE, "serviceName", *NEW_FIELDS],
        ),
        (
            {"rules": [{"http": {"paths": [{"backend": {"servicePort": 80}}]}}]},
            [PLACE, "servicePort", *NEW_FIELDS],
        ),
        ({"backend": {"serviceName": "a", "servicePort": 80}}, ["backend", "spec.defaultBackend"]),
        (
            {"defaultBackend": {"serviceName": "a", "servicePort": 80}},
            ["spec.defaultBackend", "serviceName", *NEW_FIELDS],
        ),
    ],
)
def test_v1_with_fields_of_v1beta1_is_malformed(spec: object, facts: list[str]) -> None:
    with pytest.raises(MalformedError) as caught:
        parse.parse_ingress({"apiVersion": V1, **NAMED, "spec": spec})

    assert says(caught.value, V1, *facts)


def test_v1_prefers_its_own_fields() -> None:
    service = {"name": "new", "port": {"number": 80}}
    spec = {
        "backend": {"serviceName": "old"},
        "defaultBackend": {"service": service, "serviceName": "old"},
    }

    ingress = parse.parse_ingress({"apiVersion": V1, **NAMED, "spec": spec})

    assert ingress.default_backend == ServiceBackend("new", 80)
