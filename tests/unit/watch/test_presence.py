"""Tests the note by which `pic destroy` notices a watcher."""

import json
import time
from dataclasses import replace

import pytest

from pic.cluster import listing
from pic.cluster.listing import CORE
from pic.core.errors import RefusedError
from pic.watch.presence import VALID, Presence
from tests.support.api import REGISTER_NAMESPACE, SHORT_TIMEOUTS, Answer
from tests.support.fakes import (
    ENVIRONMENT,
    FakeEngine,
    project,
    run_pic,
    unchanged_context,
    use_engine,
)
from tests.support.wording import says

NOTE = f"{CORE}/namespaces/{REGISTER_NAMESPACE}/configmaps/pic-prod-watcher"


@pytest.fixture
def api(tmp_path, monkeypatch):
    with project(tmp_path, monkeypatch) as server:
        yield server


def presence_of(lines, namespace=REGISTER_NAMESPACE):
    config = unchanged_context().config
    settings = replace(config.settings, register_namespace=namespace, tunnel_namespace="")
    transport = listing.connect(settings, ENVIRONMENT, SHORT_TIMEOUTS)
    return Presence(transport, replace(config, settings=settings), lambda _, it: lines.append(it))


def announce(api):
    """Let a watcher write its note, and serve that."""
    api.set_answers(NOTE, Answer({}))
    presence_of([]).announce("pid 7 on pod")
    api.set_answers(NOTE, Answer(json.loads(api.requests[-1].body)))


def test_a_destroy_is_refused_until_the_note_has_expired(api):
    announce(api)

    with pytest.raises(RefusedError, match="pid 7 on pod") as caught:
        presence_of([]).require_no_watcher()
    api.time = time.time() + VALID.total_seconds() + 5
    presence_of([]).require_no_watcher()

    assert caught.value.digest == ""


def test_the_verb_ends_with_3_before_it_offers_a_digest(api, capsys, monkeypatch, tmp_path):
    use_engine(monkeypatch, FakeEngine(tmp_path, None))
    announce(api)

    code, _, err = run_pic(capsys, "destroy")

    assert (code, "--acknowledge" in err) == (3, False)
    assert says(err, "pid 7 on pod", "pic destroy", varying={r"\d{4}-\d\d-\d\dT[\d:]+Z": "<time>"})


@pytest.mark.parametrize(("status", "warnings"), [(404, 0), (403, 1)])
def test_a_note_that_is_unread_is_not_taken_for_absent_in_silence(api, status, warnings):
    api.refuse(NOTE, status, "no")
    lines = []

    presence_of(lines).require_no_watcher()

    assert len(lines) == warnings


def test_a_watcher_that_cannot_write_it_warns_once_and_goes_on(api):
    api.refuse(NOTE, 403, "you may not")
    presence = presence_of(lines := [])

    presence.announce("here")
    presence.announce("here")
    presence.withdraw()

    assert [it.method for it in api.requests] == ["PATCH", "PATCH", "DELETE"]
    assert ["you may not" in it for it in lines] == [True]


def test_a_stack_without_a_register_has_none(api):
    presence = presence_of(lines := [], namespace="")

    presence.announce("here")
    presence.require_no_watcher()

    assert (api.requests, lines) == ([], [])
