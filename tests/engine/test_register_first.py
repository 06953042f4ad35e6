"""Tests that no host changes unless the register has been written."""

from pic.engine.outcome.events import UNREGISTERED
from tests.engine.policies import without_config_maps
from tests.support.facts import mentions


def test_no_host_comes_or_goes_while_the_register_cannot_be_written(stage):
    stage.ingress("web", "www", "old")
    assert stage.pic("up").code == 0
    before, remembered = stage.identities(), stage.remembered
    # So many hosts need a bucket that is new.
    words = [f"new{number}" for number in range(8)]
    stage.ingress("web", "www", *words)

    with without_config_maps(stage, stage.name):
        run = stage.pic("up")

    assert run.code == 6, run
    assert mentions(run.err, UNREGISTERED, "register-")
    assert "no register here" in run.err
    assert "new0" not in run.out
    assert (stage.identities(), stage.remembered) == (before, remembered)
    assert stage.pic("up").code == 0
    assert set(stage.identities()) == set(map(stage.host, ["www", *words]))


def test_a_missing_namespace_of_the_register_is_refused_with_its_remedy(stage):
    stage.ingress("web", "www")
    stage.settings(registerNamespace="nosuch")

    for verb in ("diff", "up"):
        run = stage.pic(verb)
        assert (run.code, "kubectl create namespace nosuch" in run.err) == (3, True), run
    assert stage.objects() == []
