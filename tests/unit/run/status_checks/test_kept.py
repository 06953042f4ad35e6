"""Tests that a host which pic leaves as it is does not hide what has changed in Pangolin."""

import pytest

from tests.histories.steps import Apply, Delete, Edit, Set, Up
from tests.support.wording import says

TYPO = {"tunnel-name": "hoem"}
ROLES = {"sso": "true", "sso-roles": "Ops"}


def freeze(stack, way, annotations):
    if way == "held":
        stack.do(Set({"maxRemovals": 0}), Delete("red/a2"))
    else:
        mistake = TYPO if way == "site" else {"subdomain": "not valid"}
        stack.do(Apply("red/a2", annotations | mistake))


@pytest.mark.slow
@pytest.mark.parametrize("way", ["site", "annotation", "held"])
def test_an_edited_path_is_an_error_until_a_run_has_repaired_it(stack, way):
    stack.do(Apply("red/a2"), Apply("red/b"), Up())
    freeze(stack, way, {})
    stack.do(Up())
    assert stack.row()[1]["state"] == "ready"
    for target in stack.site.server.store.targets.values():
        target.update(path=None, pathMatchType=None)

    # A kept host gets the paths that its sources write, but a held one has a source too few.
    for state in ("error", *["error" if way == "held" else "ready"] * 2):
        assert stack.row()[1]["state"] == state
        stack.do(Up())

    stack.do(Apply("red/a2"), Up())
    assert stack.row()[0] == 0


@pytest.mark.parametrize(
    "annotations",
    [
        ROLES,
        {"rewrite-path": "/app"},
        {"visibility": "private"},
        {"health-check-path": "/up"},
        {"health-check-mode": "tcp", "health-check-interval": "10"},
    ],
    ids=str,
)
def test_a_kept_host_that_nobody_has_edited_is_ready(stack, annotations):
    stack.do(Apply("red/a", annotations), Up(), Apply("red/a", annotations | TYPO))

    assert stack.row()[1]["state"] == "ready"


def test_a_host_that_has_lost_one_of_its_sites_is_pending(stack):
    store = stack.site.server.store
    store.site("home", "spare")
    stack.do(Apply("red/a", {"tunnel-name": "home,spare"}), Up())
    spare, _ = store.sites.popitem()
    for key in [key for key, it in store.targets.items() if it["siteId"] == spare]:
        del store.targets[key]
    stack.do(Up())

    code, row = stack.row()

    assert (code, row["state"]) == (6, "pending")
    assert says(row["message"], "spare")


@pytest.mark.slow
@pytest.mark.parametrize("way", ["site", "annotation", "held"])
def test_edited_roles_are_noticed_until_a_run_removes_a_further_one(stack, way):
    stack.do(Apply("red/a2", ROLES), Apply("red/b"), Up())
    freeze(stack, way, ROLES)
    stack.do(Up(), Edit("a", "roles", ("Devs", "Ops")))
    assert stack.row()[1]["state"] == "error"

    stack.do(Up())
    assert stack.row()[1]["state"] == "ready"
    assert "Devs" not in stack.world.ask("prod", "explain", "a.example.com").out

    stack.do(Edit("a", "roles", ()))
    assert stack.row()[1]["state"] == "pending"
