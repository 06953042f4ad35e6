"""`pic init` finds the ingress controllers of a cluster, and offers them."""

import pytest

from pic.cli.setup import controllers
from pic.cluster import listing
from pic.settings.parse import Settings, parse
from tests.support.api import serving
from tests.support.wording import says

NAME, RELEASE = "app.kubernetes.io/name", "app.kubernetes.io/instance"
FOUND = [
    {"class": "traefik", "service": "kube-system/traefik:443"},
    {"class": "nginx", "service": "kube-system/controller:443"},
]


def ingress_class(name, controller, **labels):
    return {"metadata": {"name": name, "labels": labels}, "spec": {"controller": controller}}


def service(name, port="https", **labels):
    metadata = {"namespace": "kube-system", "name": name, "labels": labels}
    return {"metadata": metadata, "spec": {"ports": [{"name": port, "port": 443}]}}


@pytest.fixture
def transport(tmp_path):
    nginx = {NAME: "ingress-nginx", RELEASE: "public"}
    with serving() as api:
        api.set_objects(
            f"{listing.NETWORKING}/ingressclasses",
            ingress_class("traefik", "traefik.io/ingress-controller"),
            ingress_class("nginx", "example.com/public", **nginx),
            ingress_class("pangolin", "traefik.io/ingress-controller"),
            ingress_class("cloud", "ingress.k8s.aws/alb"),
        )
        api.set_objects(
            f"{listing.CORE}/services",
            service("traefik", **{NAME: "traefik"}),
            service("controller", **nginx),
            service("admission", "https-webhook", **nginx),
            service("internal", **{**nginx, RELEASE: "internal"}),
            service("unlabelled"),
        )
        yield listing.connect(Settings(), {"KUBECONFIG": api.kubeconfig(tmp_path / "config")})


def test_each_controller_is_offered_with_the_warning_and_the_default_is_no(transport):
    asked, answers = [], iter(["y", ""])

    def ask(question):
        asked.append(question)
        return next(answers)

    chosen, lines = controllers.offer(transport, Settings(), ask)

    assert chosen == FOUND[:1]
    assert says(asked[0], "global configuration", "private addresses")
    assert says(lines, "nginx", "--config")
    assert parse({"controllers": lines[-1].split("=")[1].strip("'")}, {})[0].controllers


def test_a_stack_with_a_controller_is_told_what_it_still_needs():
    assert says(controllers.list_advice(parse({"controllers": FOUND}, {})[0]), "pic:hostPolicy")
    assert controllers.list_advice(Settings()) == ()
