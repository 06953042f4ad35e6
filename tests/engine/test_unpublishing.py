"""Tests that `pic:unpublish: block` has the operator block a host before its object goes."""

import threading
from collections.abc import Iterator
from contextlib import contextmanager

import pytest

from dev.controlplane.api import RefusedError
from tests.engine.stage import Object, Stage

pytestmark = pytest.mark.weekly


class Operator:
    """Confirms each change of all hosts but one, and records what the specs asked for."""

    def __init__(self, stage: Stage, ignored: str) -> None:
        self.stage = stage
        self.ignored = ignored
        self.blocks: dict[str, list[bool]] = {}
        self._end = threading.Event()

    @contextmanager
    def running(self) -> Iterator[None]:
        thread = threading.Thread(target=self._run, daemon=True)
        thread.start()
        try:
            yield
        finally:
            self._end.set()
            thread.join()

    def _run(self) -> None:
        while not self._end.wait(0.05):
            for live in self.stage.objects():
                generation = live["metadata"]["generation"]
                is_new = live.get("status", {}).get("observedGeneration") != generation
                if is_new and live["spec"]["name"] != self.ignored:
                    self._confirm(live, generation)

    def _confirm(self, live: Object, generation: int) -> None:
        blocks = self.blocks.setdefault(live["spec"]["name"], [])
        blocks.append(live["spec"]["httpConfig"]["blockAccess"])
        status = {"status": {"status": "Ready", "observedGeneration": generation}}
        name = live["metadata"]["name"]
        try:
            self.stage.cluster.patch("PangolinResource", self.stage.name, name, status, "/status")
        except RefusedError as error:
            if error.status != 404:  # 404: the object was deleted meanwhile
                raise


def test_a_deletion_waits_until_the_operator_blocks_the_host_and_a_change_does_not_wait(
    stage: Stage,
) -> None:
    stage.settings(unpublish="block", ownerReferences=False)
    stage.ingress("stays", "stays")
    stage.ingress("goes", "goes")
    stage.ingress("web", "web")
    operator = Operator(stage, ignored=stage.host("web"))
    with operator.running():
        assert stage.pic("up").code == 0
        stage.cluster.delete("Ingress", stage.name, "goes")
        stage.ingress("web", "web", paths=("/shop",))

        answer = stage.pic("up")

    assert (answer.code, answer.err) == (0, "")
    assert operator.blocks == {stage.host("stays"): [False], stage.host("goes"): [False, True]}
    assert set(stage.identities()) == {stage.host("stays"), stage.host("web")}
    [message] = [message for _, reason, message in stage.events() if reason == "Deleted"]
    assert stage.host("goes") in message
    assert [target["path"] for target in stage.object("web")["spec"]["targets"]] == ["^/shop(/|$)"]
