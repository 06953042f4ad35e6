"""Tests that pic remembers who has a host after Kubernetes has deleted its object."""

import pytest

from tests.engine.stage import Stage

LOGIN = {"pangolin.ingress.k8s.io/sso": "true"}


def logins(stage: Stage, namespace: str = "") -> dict[str, bool]:
    """Return whether each host of a namespace asks for a login, by its first word."""
    configs = (live["spec"]["httpConfig"] for live in stage.objects(namespace))
    return {it["subdomain"]: it["sso"] for it in configs}


@pytest.mark.weekly
def test_a_host_keeps_its_namespace_and_its_login_until_an_acknowledgement(
    stage: Stage,
) -> None:
    other = stage.add_namespace()
    for word in ("www", "app"):
        stage.ingress(word, word, annotations=LOGIN)
    assert stage.pic("up").code == 0
    for word in ("www", "app"):
        stage.delete_ingress(word)
    stage.ingress("www", "www", namespace=other)
    stage.ingress("app", "app", "more")

    held = stage.pic("up")

    assert held.code == 8, held
    assert (logins(stage), logins(stage, other)) == ({"app": True, "more": False}, {})

    digest = held.out.rpartition("--acknowledge ")[2].split()[0]
    moved = stage.pic("up", "--acknowledge", digest)

    assert moved.code == 0, moved
    assert (logins(stage), logins(stage, other)) == ({"app": False, "more": False}, {"www": False})
