"""Tests how a planned spec is compared with a resource in Pangolin."""

from pic.model.backends import Backend
from pic.model.resources import FieldChange
from pic.model.spec import Spec
from pic.targets.pangolin_api import spec_changes


def target(path: str, priority: int) -> Backend:
    return Backend("web", 80, "http", path, "prefix", priority)


def test_a_priority_that_changes_the_order_changes_no_path() -> None:
    live = Spec(targets=(target("/a", 200), target("/bb", 108)))
    planned = Spec(targets=(target("/bb", 108), target("/a", 106)))

    assert list(spec_changes.compare_specs(planned, live, listed_only=False)) == [
        FieldChange("spec.targets[1].priority", 200, 106)
    ]
