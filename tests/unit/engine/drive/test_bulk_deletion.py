"""Tests how a destroy deletes many objects."""

from collections.abc import Collection
from dataclasses import replace
from pathlib import Path

from pic.backend.state import StackState
from pic.cluster.listing import StatusError
from pic.core.errors import ClusterError, EngineError
from pic.engine.drive import driver
from tests.support.deployed import make_live, make_state, wanted
from tests.support.driving import IdentityTransport, context_to_destroy, ignore
from tests.support.fakes import FakeEngine

HOSTS = [f"h{number}.example.com" for number in range(101)]
ERRORS = {
    "pic-h0": StatusError(403, "no"),
    "pic-h1": ClusterError("away"),
    "pic-h2": StatusError(404, "gone"),
    "pic-h3": StatusError(409, "adopted"),
}


def body_of(host: str) -> object:
    live = make_live(wanted(host))
    return {"metadata": {"uid": live.uid, "labels": live.labels, "resourceVersion": "7"}}


class Deleting(IdentityTransport):
    def __init__(self) -> None:
        self.options: dict[str, object] = {}

    def get(self, path: str) -> object:
        name = path.rpartition("/")[2]
        if name.startswith("pangolinresources"):
            return {
                "kind": "PangolinResourceList",
                "items": list(map(body_of, HOSTS)),
                "metadata": {},
            }
        if name == "pic-h3":
            return {"metadata": {"uid": "uid-of-pic-h3", "labels": {}}}
        if name in ERRORS:
            raise ERRORS[name]
        return super().get(path)

    def request(self, method: str, path: str, body: object) -> object:
        name = path.rpartition("/")[2]
        self.options[f"{method} {name}"] = body
        if name in ERRORS:
            raise ERRORS[name]
        return {}


class Forgetting(FakeEngine):
    def forget_resources(self, urns: Collection[str]) -> None:
        resources = self.stored_state.resources.items()
        self.stored_state = StackState({host: it for host, it in resources if it.urn not in urns})


class Locked(FakeEngine):
    def forget_resources(self, urns: Collection[str]) -> None:
        raise EngineError(f"cannot forget {len(urns)}")


def destroy(kind: type[FakeEngine], root: Path) -> tuple[list[object], dict[str, object]]:
    engine, transport = kind(root, {}, make_state(*map(wanted, HOSTS))), Deleting()
    driver.destroy(engine, replace(context_to_destroy(*HOSTS), transport=transport), ignore)
    return engine.log[4:-1], transport.options


def test_each_object_is_deleted_by_its_uid_and_the_engine_gets_the_rest(tmp_path: Path) -> None:
    assert destroy(Forgetting, tmp_path) == (
        [("up", {HOSTS[0]: "prod/pic-h0", HOSTS[1]: "prod/pic-h1"}), ("up", {}), ("destroy", {})],
        {
            f"DELETE {it.name}": {
                "preconditions": {"uid": f"uid-of-{it.name}", "resourceVersion": "7"},
                "propagationPolicy": "Background",
            }
            for it in map(wanted, HOSTS)
        },
    )


def test_a_locked_stack_is_left_to_the_engine(tmp_path: Path) -> None:
    assert destroy(Locked, tmp_path) == ([("up", {}), ("destroy", {})], {})
