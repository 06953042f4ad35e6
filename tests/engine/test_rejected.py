"""Tests that no verb shows a plan as a fact, where a server rejects the change."""

import pytest

from dev.pangolin_api import Fault, Pangolin
from dev.pihole import Fault as PiHoleFault
from pic.planning.sources.annotations import PREFIX
from pic.report.plans.text import STILL_SERVED
from pic.run.write_record import describe_unexplained_failure
from tests.engine.destroying import destroy, register
from tests.engine.policies import denied
from tests.engine.published import public_stage
from tests.support.facts import mentions
from tests.support.waiting import until

pytestmark = pytest.mark.weekly

REJECTION = {"kind": "answer", "status": 400, "times": 99}


def access(stage, word):
    """Return who can open a host now, and who could after a deployment."""
    told = stage.explained(word)
    return told["access"], told["plannedAccess"]


def failure(stage, word):
    return stage.explained(word)["failure"]


def not_as_asked(status):
    return sorted((it["host"].partition(".")[0], it["reason"]) for it in status["asked"])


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

    assert access(stage, "www") == ("public", "login")
    assert "no www hosts here" in failure(stage, "www")
    status = stage.query("status", code=6)
    assert [it["access"] for it in stage.own_rows(status)] == ["public"]
    assert not_as_asked(status) == [("www", "HostFailed")]
    page = stage.pic("page")
    assert page.code == 0
    assert mentions(page.out, 'public</span> → <span class="next login">', 'class="pill failed"')
    assert ("Warning", "HostFailed") in [it[:2] for it in stage.events()]

    assert stage.pic("up").code == 0
    assert (access(stage, "www"), failure(stage, "www")) == (("login", "login"), None)

    stage.delete_ingress("web")
    for verb in ("diff", "up"):
        assert mentions(stage.pic(verb).out, host, STILL_SERVED)


def test_a_new_host_whose_target_pangolin_rejects_is_not_exposed(plane, tools):
    with Pangolin() as pangolin, public_stage(plane, tools, pangolin) as public:
        stage = public.stage
        stage.ingress("web", "www")
        body = {"success": False, "error": True, "message": "not today", "status": 400}
        pangolin.inject(Fault(method="PUT", path="/target", body=body, **REJECTION))

        assert stage.pic("up").code == 6
        assert access(stage, "www") == (None, "public")
        assert "not today" in failure(stage, "www")
        assert not_as_asked(stage.query("status", code=6)) == [("www", "HostFailed")]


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
        up, status = stage.pic("up"), stage.query("status", code=6)

        assert (up.code, up.err.count("not today")) == (6, 2), up.err
        assert not_as_asked(status) == [("shop", "HostFailed"), ("www", "HostFailed")]
        for told in map(stage.explained, wishes):
            assert (told["access"], "not today" in told["failure"]) == ("public", True)
            assert [told["whoGetsIn"][key] for key in ("sso", "block")] == [False, False]
        assert ["not today" in it for it in warned(stage)] == [True, True]

        # The engine ends this program at the failure, and the register has the block.
        assert stage.up().code != 0
        assert (access(stage, "shop"), failure(stage, "shop")) == (("public", "blocked"), None)

        pangolin.heal()
        assert stage.up().code == 0
        assert (stage.pic("status").code, has_note(stage)) == (0, False)
        assert access(stage, "shop") == ("blocked", "blocked")


def test_a_record_that_pihole_rejects_is_failed_until_the_stack_is_destroyed(registry):
    stage = registry.stage
    registry.register("web", "www")
    body = {"error": {"key": "bad_request", "message": "not today", "hint": None}}
    for method in ("PUT", "PATCH"):
        registry.pihole.inject(PiHoleFault(method=method, body=body, **REJECTION))

    for words, code in ((("up",), 6), (("status",), 6), (("explain", stage.host("www")), 0)):
        run = stage.pic(*words)
        assert run.code == code, run
        assert mentions(" ".join((run.out + run.err).split()), 400, "not today")
    assert ["not today" in it for it in warned(stage)] == [True]

    assert destroy(stage).code == 0
    assert register(stage) == {}


def test_a_plain_pulumi_up_leaves_no_old_reason_for_the_next_change(stage):
    stage.ingress("web", "www")
    with denied(stage, "www"):
        assert stage.pic("up").code == 6
    assert stage.preview().code == 0
    assert "no www hosts here" in failure(stage, "www")

    assert stage.up().code == 0
    stage.ingress("web", "www", annotations={f"{PREFIX}sso": "true"})

    assert failure(stage, "www") is None
    assert not has_note(stage)


def test_a_plain_pulumi_notes_what_it_outlives_and_destroys_the_note(stage):
    stage.ingress("web", "www")
    with denied(stage, "www"):
        assert stage.pulumi("up", "--yes", "--skip-preview", "--continue-on-error").code != 0
    assert failure(stage, "www") == describe_unexplained_failure()
    assert len(warned(stage)) == 1

    # The state has no host, and so no hook: this destroy runs no program.
    assert stage.pulumi("destroy", "--yes", "--skip-preview").code == 0
    until(lambda: not has_note(stage), "Kubernetes has collected the note")
