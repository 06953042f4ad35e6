"""Tests the deletion of the object that a moved host leaves, and the naming of its finalizers."""

import asyncio
from collections import deque

import pytest

from pic.cluster.listing import StatusError
from pic.core.errors import ClusterError
from pic.engine.declare import finalizers
from pic.engine.declare.hooks import Hooks
from pic.model.names import STACK_LABEL
from pic.planning.ownership.owner_kinds import Ownership
from pic.snapshot.pangolin import parse_live_resource
from pic.targets.base.hooks import HookContext
from tests.support import engine
from tests.support.hooks import OBJECT_PATH, STACK, hook_args, inputs
from tests.support.wording import says

HOST, FINALIZER = "app.example.com", "example.com/keep"
GONE = StatusError(404, "not found")


def body(stack=STACK, uid="old", **metadata):
    own = {"namespace": "prod", "name": "pic-web", "uid": uid, "labels": {STACK_LABEL: stack}}
    return {**inputs(), "metadata": own | metadata}


GOING = body(deletionTimestamp="2026-01-01T00:00:00Z", finalizers=[FINALIZER])
OLD = parse_live_resource(body())


class Cluster:
    """Gives one answer after another, and the last one for good."""

    def __init__(self, *answers, refusal=None):
        self.answers, self.refusal, self.requests = [*answers], refusal, []

    def get(self, path):
        assert path == OBJECT_PATH
        answer = self.answers.pop(0) if len(self.answers) > 1 else self.answers[0]
        if isinstance(answer, Exception):
            raise answer
        return answer

    def request(self, method, path, body):
        self.requests.append((method, path, body["preconditions"]))
        if self.refusal:
            raise self.refusal


def create_successor(cluster, replaced=OLD):
    """Call the hook before the create of the new object, and return its error as text."""

    async def program():
        hooks, moves = Hooks(), {("team", "pic-web"): replaced} if replaced else {}
        hooks.set_context(HookContext(cluster, Ownership(STACK), events=False, replaced=moves))
        await hooks.callbacks["pic:before-create"](hook_args(new_inputs=inputs(namespace="team")))

    return str(engine.run(program).error or "")


@pytest.mark.parametrize("then", [GONE, body(uid="a namesake")])
def test_the_new_object_is_created_once_the_old_one_is_gone(then):
    cluster = Cluster(body(), GOING, then)

    assert create_successor(cluster) == ""
    assert (cluster.requests, cluster.answers) == (
        [("DELETE", OBJECT_PATH, {"uid": "old"})],
        [then],
    )


def test_nothing_is_deleted_if_the_old_object_is_gone_or_there_is_none():
    for cluster, replaced in ((Cluster(GONE), OLD), (Cluster(body()), None)):
        assert (create_successor(cluster, replaced), cluster.requests) == ("", [])


def test_an_object_that_another_stack_has_taken_is_not_deleted():
    cluster = Cluster(body(stack="pic.other"))

    assert says(create_successor(cluster), "prod/pic-web")
    assert cluster.requests == []


def test_a_refused_delete_fails_the_create_with_the_reason():
    error = create_successor(Cluster(body(), refusal=StatusError(403, "denied by a policy")))

    assert "prod/pic-web" in error
    assert "denied by a policy" in error


def test_the_wait_for_a_finalizer_ends_and_names_it(monkeypatch):
    monkeypatch.setattr("pic.targets.operator.hooks.LONGEST_SECONDS", 0)

    error = create_successor(Cluster(body(), GOING))

    assert "HeldByFinalizer" in error
    assert FINALIZER in error


def looks(cluster, count):
    queue = deque([OLD])
    return [finalizers.poll_deletions(cluster, queue) for _ in range(count)], len(queue)


def test_an_object_is_named_once_at_the_second_look_that_finds_it_going():
    (first, failed, second, third, fourth), left = looks(
        Cluster(body(), ClusterError("away"), GOING), 5
    )

    assert (first, failed, second, fourth, left) == ([], [], [], [], 0)
    assert [HOST in it and FINALIZER in it for it in third] == [True]


def test_an_object_that_goes_soon_is_not_named():
    assert looks(Cluster(GOING, GONE), 2) == ([[], []], 0)


class InlineLoop(asyncio.SelectorEventLoop):
    """An event loop without threads, so that a test can count its turns and need not wait."""

    def run_in_executor(self, _executor, func, *args):
        done = self.create_future()
        done.set_result(func(*args))
        return done


def test_the_looks_go_on_by_themselves(monkeypatch):
    monkeypatch.setattr(finalizers, "PAUSE_SECONDS", 0)
    lines = []

    async def poll():
        finalizers.start_polling_deletions(Cluster(body(), GOING), [OLD], lines.append)
        # Three looks take two turns each.
        for _ in range(50):
            await asyncio.sleep(0)

    with asyncio.Runner(loop_factory=InlineLoop) as runner:
        runner.run(poll())

    assert [FINALIZER in line for line in lines] == [True]
