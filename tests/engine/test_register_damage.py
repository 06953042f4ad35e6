"""Tests that no loss of what pic remembers loses or exposes a host."""

import json

import pytest

from pic.model.names import make_register_name
from pic.model.register import choose_bucket
from tests.engine.policies import without_config_maps
from tests.engine.stage import Object, Stage

pytestmark = pytest.mark.weekly

LOGIN = {"pangolin.ingress.k8s.io/sso": "true"}


def config_map(stage: Stage, word: str) -> str:
    """Return the name of the ConfigMap that remembers a host."""
    return make_register_name(stage.name, choose_bucket(stage.host(word)))


def buckets(stage: Stage) -> dict[str, dict[str, str]]:
    """Return the data of the register by ConfigMap, without those of the cluster itself."""
    return {
        item["metadata"]["name"]: item["data"]
        for item in stage.cluster.all("ConfigMap", stage.name)
        if item["metadata"]["name"].startswith("pic-")
    }


def remembered(stage: Stage, word: str) -> Object:
    """Return what the register remembers of a host."""
    entry: Object = json.loads(buckets(stage)[config_map(stage, word)][stage.host(word)])
    return entry


def lose_register(stage: Stage) -> None:
    for name in buckets(stage):
        stage.cluster.delete("ConfigMap", stage.name, name)


def edit(stage: Stage, word: str, **values: object) -> None:
    """Edit what the register remembers of a host, as with `kubectl edit`."""
    entry = {**remembered(stage, word), **values}
    data = {stage.host(word): json.dumps(entry)}
    stage.cluster.patch("ConfigMap", stage.name, config_map(stage, word), {"data": data})


def check_repaired(stage: Stage, warning: str = "") -> None:
    """Check that a run changes no host, and leaves a register that has both logins."""
    before = stage.objects()
    answer = stage.pic("up")
    assert (answer.code, stage.objects()) == (0, before), answer
    assert warning in answer.err
    entries = [remembered(stage, word) for word in ("www", "app")]
    assert [(it["namespace"], it["login"]) for it in entries] == [(stage.name, True)] * 2


def test_no_damage_to_register_or_state_gives_a_host_away_or_a_login_up(stage: Stage) -> None:
    other = stage.add_namespace()
    stage.ingress("web", "www", annotations=LOGIN)
    stage.ingress("app", "app")
    assert stage.pic("up").code == 0
    backup, www = buckets(stage), stage.object("www")

    # The register is lost, while a host gets a login.
    lose_register(stage)
    stage.ingress("app", "app", annotations=LOGIN)
    rewritten = stage.pic("up")
    assert (rewritten.code, "RegisterMissing" in rewritten.err) == (0, True), rewritten
    assert (stage.object("www"), remembered(stage, "www")["login"]) == (www, True)

    # A backup from before that login is restored.
    for name, data in backup.items():
        stage.cluster.patch("ConfigMap", stage.name, name, {"data": data})
    check_repaired(stage, "RegisterStale")

    # An edit gives a host to another namespace that claims it.
    stage.ingress("web", "www", namespace=other)
    edit(stage, "www", namespace=other, login=False)
    check_repaired(stage)
    assert stage.objects(other) == []
    stage.cluster.delete("Ingress", other, "web")

    # The state is lost, and the register has a line that is no JSON.
    stage.lose_state()
    data = {stage.host("www"): "{"}
    stage.cluster.patch("ConfigMap", stage.name, config_map(stage, "www"), {"data": data})
    check_repaired(stage, "RegisterStale")
    assert stage.pic("up").is_idle

    # Both are lost, and no Ingress asks for the login any more.
    stage.lose_state()
    lose_register(stage)
    stage.ingress("web", "www")
    held = stage.pic("up")
    assert (held.code, stage.object("www")) == (8, www), held
    assert remembered(stage, "www")["login"] is True


def test_a_namespace_that_forbids_the_register_gets_no_new_host(stage: Stage) -> None:
    stage.ingress("web", "www")

    with without_config_maps(stage, stage.name):
        answer = stage.pic("up")

    assert answer.code == 6, answer
    assert "register-" in answer.err
    assert stage.identities() == {}
