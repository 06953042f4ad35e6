"""Tests the move of a host to another namespace while both Ingresses exist."""

import re

import pytest

from pic.planning.hosts.precedence import FINISH
from tests.engine.stage import Stage

pytestmark = pytest.mark.weekly

LOGIN = {"pangolin.ingress.k8s.io/sso": "true"}


def test_a_claim_changes_nothing_until_its_digest_moves_the_host(stage: Stage) -> None:
    other = stage.add_namespace()
    stage.ingress("web", "www", annotations=LOGIN)
    assert stage.pic("up").code == 0
    before = stage.objects()
    stage.ingress("web", "www", namespace=other, annotations=LOGIN)

    waiting = stage.pic("up")
    assert (waiting.code, stage.objects(), stage.objects(other)) == (0, before, []), waiting
    shown = stage.pic("diff")
    [digest] = set(re.findall(r"--acknowledge\s+(\w{16})", shown.out + shown.err))
    moved = stage.pic("up", "--acknowledge", digest)

    [www] = stage.objects(other)
    assert (moved.code, stage.objects(), www["spec"]["httpConfig"]["sso"]) == (0, [], True), moved
    assert (stage.pic("up").code, stage.objects(other)) == (0, [www])
    after = stage.pic("diff")
    said = " ".join((after.out + after.err).split())
    assert (FINISH in said, "--acknowledge" in said) == (True, False), after
