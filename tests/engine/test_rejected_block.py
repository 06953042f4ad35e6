"""Tests that no verb shows a block as set whose update was rejected."""

import pytest

from dev.pangolin_api import Fault, Pangolin
from pic.planning.sources.annotations import PREFIX
from tests.engine.published import public_stage

pytestmark = pytest.mark.weekly

BLOCK = {f"{PREFIX}block-access": "true"}


def assert_still_public(stage):
    [update] = stage.query("diff", "--expect-no-changes", code=7)["updated"]
    assert any("blockAccess" in it["path"] for it in update["fields"])
    assert stage.explained("www")["access"] == "public"
    assert [it["access"] for it in stage.own_rows(stage.query("status", code=6))] == ["public"]
    page = stage.pic("page")
    assert page.code == 0, page
    assert 'public</span> → <span class="next blocked">' in page.out


def test_a_block_that_pangolin_rejects_is_not_set(plane, tools):
    with Pangolin() as pangolin, public_stage(plane, tools, pangolin) as public:
        stage = public.stage
        stage.ingress("web", "www")
        assert stage.pic("up").code == 0
        stage.ingress("web", "www", annotations=BLOCK)
        pangolin.inject(Fault("answer", method="POST", path="/resource/", status=400, times=99))

        assert (stage.pic("up").code, public.reach("www")) == (6, "open")
        assert_still_public(stage)

        assert stage.up().code != 0
        assert_still_public(stage)
