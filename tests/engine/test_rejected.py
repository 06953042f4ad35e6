"""Tests that no verb shows a plan as a fact, where a server rejects the change."""

import json

from dev.pangolin_api import Fault, Pangolin
from dev.pihole import Fault as PiHoleFault
from pic.planning.sources.annotations import PREFIX
from tests.engine.destroying import destroy, register
from tests.engine.policies import denied
from tests.engine.published import public_stage
from tests.support.waiting import until

REJECTION = {"kind": "answer", "status": 400, "times": 99}


def explained(stage, word):
    return stage.pic("explain", stage.host(word)).out


def warned(stage):
    return [text for *kind, text in stage.events() if kind == ["Warning", "HostFailed"]]


def has_note(stage):
    return stage.cluster.has("ConfigMap", stage.name, f"pic-{stage.name}-failed")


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
    (told,) = json.loads(stage.pic("explain", host, "--output", "json").out)["hosts"]
    assert (told["access"], told["plannedAccess"]) == ("public", "login")
    assert ("Warning", "HostFailed") in [it[:2] for it in stage.events()]

    assert stage.pic("up").code == 0
    assert stage.pic("explain", host).out.startswith(f"{host} is exposed: login\n  source")

    stage.delete_ingress("web")
    for verb in ("diff", "up"):
        out = stage.pic(verb).out
        assert f"- {host} (" in out
        assert "Pangolin may still serve" in out


def test_a_new_host_whose_target_pangolin_rejects_is_not_exposed(plane, tools):
    with Pangolin() as pangolin, public_stage(plane, tools, pangolin) as public:
        stage = public.stage
        stage.ingress("web", "www")
        body = {"success": False, "error": True, "message": "not today", "status": 400}
        pangolin.inject(Fault(method="PUT", path="/target", body=body, **REJECTION))

        assert stage.pic("up").code == 6
        assert " is not exposed: its deployment failed" in explained(stage, "www")
        assert "1 host: 1 failed" in stage.pic("status").out


def test_what_pangolin_rejects_is_failed_until_it_succeeds(plane, tools):
    wishes = {"www": "sso", "shop": "block-access"}
    with Pangolin() as pangolin, public_stage(plane, tools, pangolin) as public:
        stage = public.stage
        for word in wishes:
            stage.ingress(word, word)
        assert stage.pic("up").code == 0
        for word, key in wishes.items():
            stage.ingress(word, word, annotations={f"{PREFIX}{key}": "true"})
        body = {"success": False, "error": True, "message": "not today", "status": 400}
        pangolin.inject(Fault(method="POST", path="/resource/", body=body, **REJECTION))
        up, status = stage.pic("up"), stage.pic("status")

        assert (up.code, up.err.count("not today")) == (6, 2), up.err
        assert (status.code, status.out.count("HostFailed")) == (6, 2), status.out
        head = " is exposed: public\n  who gets in  Anyone gets in."
        for word in wishes:
            assert f"{stage.host(word)}{head}\n  failed" in explained(stage, word)
        assert ["not today" in it for it in warned(stage)] == [True, True]

        # The engine ends this program at the failure, and the register has the block.
        assert stage.up().code != 0
        assert f"{head}\n  plan" in explained(stage, "shop")

        pangolin.heal()
        assert stage.up().code == 0
        assert (stage.pic("status").code, has_note(stage)) == (0, False)
        assert " is exposed: blocked\n" in explained(stage, "shop")


def test_a_record_that_pihole_rejects_is_failed_until_the_stack_is_destroyed(registry):
    stage = registry.stage
    registry.register("web", "www")
    body = {"error": {"key": "bad_request", "message": "not today", "hint": None}}
    for method in ("PUT", "PATCH"):
        registry.pihole.inject(PiHoleFault(method=method, body=body, **REJECTION))

    for words, code in ((("up",), 6), (("status",), 6), (("explain", stage.host("www")), 0)):
        run = stage.pic(*words)
        assert (run.code, "400 (not today)" in run.out + run.err) == (code, True), run
    assert ["not today" in it for it in warned(stage)] == [True]

    assert destroy(stage).code == 0
    assert register(stage) == {}


def test_a_plain_pulumi_up_leaves_no_old_reason_for_the_next_change(stage):
    stage.ingress("web", "www")
    with denied(stage, "www"):
        assert stage.pic("up").code == 6
    assert stage.preview().code == 0
    assert "no www hosts here" in explained(stage, "www")

    assert stage.up().code == 0
    stage.ingress("web", "www", annotations={f"{PREFIX}sso": "true"})

    assert "failed" not in explained(stage, "www")
    assert not has_note(stage)


def test_a_plain_pulumi_notes_what_it_outlives_and_destroys_the_note(stage):
    stage.ingress("web", "www")
    with denied(stage, "www"):
        assert stage.pulumi("up", "--yes", "--skip-preview", "--continue-on-error").code != 0
    assert "failed       see the output of pulumi up" in explained(stage, "www")
    assert len(warned(stage)) == 1

    # The state has no host, and so no hook: this destroy runs no program.
    assert stage.pulumi("destroy", "--yes", "--skip-preview").code == 0
    until(lambda: not has_note(stage), "Kubernetes has collected the note")
