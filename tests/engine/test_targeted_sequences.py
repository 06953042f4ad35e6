"""Tests that targeted passes end in the same state and the same objects as full ones.

Two stacks get the same random changes. A start of the engine takes seconds, so many sequences share
a stack, each with hosts of its own, and each pass deploys the next change of all of them.
"""

import json
import os
import random
import re
from collections.abc import Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field

import pytest

from pic.backend import obstacles
from pic.engine.declare import scope
from pic.engine.prepare import last_run
from tests.engine.stage import Object, Stage, open_stage
from tests.support.waiting import until

# `make sequences` sets 5 and 20.
STACKS, CHANGES = int(os.environ.get("PIC_STACKS", "1")), int(os.environ.get("PIC_CHANGES", "1"))
FIRST = int(os.environ.get("PIC_SEED", "0"))
SEQUENCES = 40 if CHANGES > 1 else 20
# Uids, and the digests in the names of objects.
IDS = re.compile(r"[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}|(?<=-)[0-9a-f]{8}\b")


@dataclass
class Tenant:
    """Makes one sequence of changes, each to one of two hosts, on all stages."""

    name: str
    stages: Sequence[Stage]
    rng: random.Random
    hosts: dict[str, str] = field(default_factory=dict)
    count: int = 0

    def change(self, objects: Sequence[dict[str, Object]]) -> None:
        if not self.hosts or self.rng.random() < 0.25:
            self.create(f"{self.name}-{self.rng.choice('ab')}")
            return
        name = self.rng.choice(sorted(self.hosts))
        word = self.hosts[name]
        match self.rng.choice(["edit", "edit", "leave", "delete", "replace", "tamper"]):
            case "edit":
                self.apply(name)
            case "leave":
                self.apply(name, "nginx")
                del self.hosts[name]
            case "tamper":
                self.tamper([it[word]["metadata"]["name"] for it in objects])
            case how:
                self.delete(name)
                if how == "replace":
                    self.create(word)

    def create(self, word: str) -> None:
        # Names in the order of age give both stages the same precedence, whatever the clock says.
        self.count += 1
        self.hosts[name := f"{self.name}-{self.count:02}"] = word
        self.apply(name)

    def apply(self, name: str, class_name: str = "pangolin") -> None:
        paths = [f"/{name}/{self.rng.randrange(1000)}"]
        login = {"pangolin.ingress.k8s.io/sso": self.rng.choice(["true", "false"])}
        for stage in self.stages:
            stage.ingress(
                name, self.hosts[name], paths=paths, annotations=login, class_name=class_name
            )

    def delete(self, name: str) -> None:
        del self.hosts[name]
        for stage in self.stages:
            stage.cluster.delete("Ingress", stage.name, name)

    def tamper(self, names: Sequence[str]) -> None:
        deletes = self.rng.random() < 0.5
        for stage, name in zip(self.stages, names, strict=True):
            if deletes:
                stage.cluster.delete("PangolinResource", stage.name, name)
            else:
                edit = {"spec": {"enabled": False}}
                stage.cluster.patch("PangolinResource", stage.name, name, edit)


def by_word(stage: Stage) -> dict[str, Object]:
    return {live["spec"]["name"].partition(".")[0]: live for live in stage.objects()}


def is_collected(stage: Stage) -> bool:
    uids = {it["metadata"]["uid"] for it in stage.cluster.all("Ingress", stage.name)}
    owners = (owner for it in stage.objects() for owner in it["metadata"]["ownerReferences"])
    return all(owner["uid"] in uids for owner in owners)


def declared(live: Object) -> Object:
    metadata = live["metadata"]
    owners = sorted((it["name"], it.get("controller")) for it in metadata["ownerReferences"])
    named = {key: metadata[key] for key in ("name", "labels", "annotations")}
    return {**named, "owners": owners, "spec": live["spec"]}


def deploy(stage: Stage, *flags: str) -> tuple[bool, Object]:
    """Return whether the pass was targeted, and all that it left, without the stack's own ids."""
    until(lambda: is_collected(stage), "Kubernetes has collected the garbage")
    answer = stage.pic("up", *flags)
    assert (answer.code, answer.report.get("unexpected", [])) == (0, []), answer.err
    stack, *resources = json.loads(stage.state_file.read_text())["checkpoint"]["latest"][
        "resources"
    ]
    state = {
        it["urn"]: [it["id"], declared(it["inputs"]), declared(it["outputs"])]
        for it in resources
        if it["type"].endswith("PangolinResource")
    }
    live = {word: declared(it) for word, it in by_word(stage).items()}
    text = json.dumps({"state": state, "live": live, "changed": answer.changed})
    text = text.replace(stage.name, "stack").replace(stage.stack_id, "id")
    return last_run.SINCE in obstacles.flatten_outputs(stack), json.loads(IDS.sub("id", text))


@pytest.fixture
def twin(stage: Stage) -> Iterator[Stage]:
    with open_stage(stage.plane, stage.workspace.tools) as other:
        yield other


@pytest.mark.parametrize("seed", range(FIRST, FIRST + STACKS))
@pytest.mark.weekly
def test_targeted_passes_end_as_full_ones(stage: Stage, twin: Stage, seed: int) -> None:
    stages, rng = (stage, twin), random.Random(seed)  # noqa: S311 - nothing secret
    tenants = [Tenant(f"s{number}", stages, rng) for number in range(SEQUENCES)]
    for it in stages:
        it.settings(maxRemovals=10_000, maxWeakened=10_000, events=False)
        it.ingress("standing", *(f"standing-{number}" for number in range(scope.FEW)))

    for turn in range(1 + CHANGES):
        objects = list(map(by_word, stages))
        for tenant in tenants:
            tenant.change(objects)
        with ThreadPoolExecutor() as pool:
            passes = pool.submit(deploy, stage), pool.submit(deploy, twin, "--full")
        (is_targeted, left), (is_twin_targeted, expected) = (it.result() for it in passes)

        assert (is_targeted, is_twin_targeted) == (turn > 0, False)
        assert left == expected
    assert stage.pic("up").is_idle
    assert deploy(stage, "--full")[1]["live"] == left["live"]
