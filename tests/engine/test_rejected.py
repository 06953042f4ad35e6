"""Tests that no verb shows a plan as a fact, where the API server rejects the change."""

import json

from pic.planning.annotations import PREFIX
from tests.engine.policies import denied


def test_a_host_whose_login_is_rejected_is_public_and_failed_until_it_succeeds(stage):
    host = stage.host("www")
    stage.ingress("web", "www")
    assert stage.pic("up").code == 0
    stage.ingress("web", "www", annotations={f"{PREFIX}sso": "true"})
    with denied(stage, "www", "UPDATE"):
        assert stage.pic("up").code == 6

    for words, code, texts in (
        (("explain", host), 0, (f"{host} is exposed: public\n  failed", "no www hosts here")),
        (("status",), 6, (" public ", "HostFailed")),
        (("page",), 0, ("1 host, 1 public, 1 failed", "public</span> → login")),
    ):
        run = stage.pic(*words)
        assert (run.code, [it for it in texts if it not in run.out]) == (code, []), run.out
    (explained,) = json.loads(stage.pic("explain", host, "--output", "json").out)["hosts"]
    assert (explained["access"], explained["plannedAccess"]) == ("public", "login")
    assert ("Warning", "HostFailed") in [it[:2] for it in stage.events()]

    assert stage.pic("up").code == 0
    assert stage.pic("explain", host).out.startswith(f"{host} is exposed: login\n  source")

    stage.delete_ingress("web")
    for verb in ("diff", "up"):
        out = stage.pic(verb).out
        assert f"- {host} (" in out
        assert "Pangolin may still serve" in out
