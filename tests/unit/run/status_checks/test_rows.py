"""Tests what a status says of paths, sites, namespaces, the guard and the register."""

import pytest

from tests.histories.steps import Apply, Delete, HideRegister, Remove, Up, UseOperator
from tests.support.wording import says


@pytest.mark.parametrize("target", [[], [UseOperator()]], ids=["api", "operator"])
def test_a_backend_that_is_not_deployed_is_pending(stack, target):
    stack.do(*target, Apply("red/a"), Up(), Apply("red/a", port=81))

    code, row = stack.row()

    assert (code, row["state"]) == (6, "pending")


def test_a_withdrawn_path_that_has_returned_is_an_error_until_its_remedy(stack):
    stack.do(Apply("red/a2"), Up())
    for target in stack.site.server.store.targets.values():
        target.update(path=None, pathMatchType=None)

    code, row = stack.row()
    assert (code, row["state"]) == (6, "error")
    assert says(row["message"], "--full")

    stack.do(Up(full=True))
    assert stack.row()[0] == 0


def test_a_deleted_site_is_an_error(stack):
    stack.do(Apply("red/a"), Up())
    stack.site.server.store.sites.clear()
    stack.site.server.store.targets.clear()

    _, row = stack.row()

    assert (row["state"], row["problems"][0]["link"]) == ("error", "site")
    assert says(row["message"], "home")


def test_a_deleted_tunnel_is_an_error(stack):
    stack.do(UseOperator(), Apply("red/a"), Up())
    for key in [it for it in stack.site.cluster.objects if it[0] == "PangolinTunnel"]:
        stack.site.cluster.delete(*key)

    _, row = stack.row()

    assert (row["state"], row["problems"][0]["link"]) == ("error", "site")


@pytest.mark.parametrize("target", [[], [UseOperator()]], ids=["api", "operator"])
def test_a_host_behind_a_gateway_is_in_the_namespace_of_its_routes(stack, target):
    stack.do(*target, Apply("red/a", route="hosted"), Up())

    [row] = stack.status("--namespace", "red")[1]["resources"]

    assert (row["namespace"], row["namespaces"]) == ("gates", ["red"])
    assert stack.status("--namespace", "blue")[1]["resources"] == []
    assert "red" in stack.text().splitlines()[1].split()


def test_a_refusal_of_the_next_run_is_shown(stack):
    stack.do(Apply("red/a"), Apply("red/b"), Up(), Delete("red/a"), Delete("red/b"))

    refusal = stack.status()[1]["nextRunRefused"]

    assert "a.example.com" in refusal
    assert refusal in stack.text()


def test_a_register_that_was_not_read_is_shown_under_every_filter(stack):
    stack.do(Apply("red/a"), Up(), HideRegister())

    [warning] = stack.status("--access", "login")[1]["registerWarnings"]

    assert warning in stack.text("--namespace", "red")


def test_a_host_whose_resource_was_deleted_fails_unlike_a_new_one(stack):
    stack.do(Apply("red/a"), Up(), Apply("red/b"))
    assert stack.status()[0] == 0

    stack.do(Up(), Remove("b"))

    code, document = stack.status()
    assert (code, [it["lost"] for it in document["asked"]]) == (6, [True])


def test_a_wait_for_a_site_does_not_read_its_hosts_again(stack, monkeypatch):
    def poll_once(read, *_):
        stack.site.server.forbid("listTargets")
        return read()

    monkeypatch.setattr("pic.cluster.wait.wait_until_ready", poll_once)
    stack.do(Apply("red/a"), Apply("red/b"), Up())
    for site in stack.site.server.store.sites.values():
        site["online"] = False

    code, document = stack.status("--wait", "5")

    assert code == 6
    assert [it["knowledge"]["paths"]["basis"] for it in document["resources"]] == ["read", "read"]
