"""A missing Service or port fails the status, for each source and target."""

import pytest

from tests.histories.steps import Apply, Backend, Delete, Ports, Up, UseOperator
from tests.support.wording import says

WAYS = {
    "ingress": {},
    "route": {"route": "routes"},
    "controller": {"through": True},
    "gateway": {"route": "hosted"},
}
TARGETS = pytest.mark.parametrize("target", [[], [UseOperator()]], ids=["api", "operator"])


def broken(stack, host="a"):
    code, row = stack.row(host)
    return code, [it["link"] for it in row["problems"] if it["state"] == "error"]


@pytest.mark.slow
@TARGETS
@pytest.mark.parametrize("way", WAYS)
def test_a_missing_port_or_service_is_an_error(stack, target, way):
    stack.do(*target, Apply("red/a", **WAYS[way]), Up(), Up(acknowledge="a"))
    assert broken(stack) == (0, [])

    stack.site.put("Service", "red", "web", {"spec": {"ports": [{"port": 9}]}})
    assert broken(stack) == (6, ["service"])

    stack.do(Backend("red", exists=False))
    assert broken(stack) == (6, ["service"])


@TARGETS
@pytest.mark.parametrize("way", ["controller", "gateway"])
def test_a_missing_service_of_a_proxy_is_an_error(stack, target, way):
    stack.do(*target, Apply("red/a", **WAYS[way]), Up(), Up(acknowledge="a"))
    for kind, namespace, name in list(stack.site.cluster.objects):
        if kind == "Service" and name != "web":
            stack.site.cluster.delete(kind, namespace, name)

    assert broken(stack) == (6, ["proxy"])


def test_a_host_that_is_kept_for_another_reason_lacks_its_service_too(stack):
    stack.do(Apply("red/a"), Up(), Apply("red/a", {"backend-scheme": "?"}))
    assert broken(stack) == (0, [])

    stack.do(Backend("red", exists=False))

    assert broken(stack) == (6, ["service"])
    assert says(stack.row()[1]["message"], "web", "red")


def test_a_new_host_without_its_service_fails_the_status_of_its_namespace(stack):
    stack.do(Apply("red/a"), Backend("blue", exists=False), Apply("blue/b"), Up())

    assert (stack.status()[0], stack.status("--namespace", "red")[0]) == (6, 0)


@pytest.mark.parametrize("later", [None, {"tcp-ports": "15432:9"}])
def test_a_public_port_needs_its_service_and_port(stack, later):
    stack.do(Ports("red", {"tcp-ports": "15432:5432"}), Up(), Ports("red", later))

    assert broken(stack, "tcp:15432") == (6, ["service"])


def test_the_last_line_names_a_refused_host_that_fails_the_status(stack):
    stack.do(Apply("red/a"), Backend("blue", exists=False), Apply("blue/b"), Up())

    *_, counts, last = stack.text().splitlines()

    assert "0 in error" in counts
    assert says(last, "backend", "b.example.com")
    assert "fails" not in stack.text("--namespace", "red")


def test_a_host_that_has_lost_its_ingress_and_its_service_only_waits_for_its_removal(stack):
    stack.do(Apply("red/a"), Apply("blue/b"), Up(), Delete("red/a"), Backend("red", exists=False))

    _, row = stack.row()

    assert row["state"] == "pending"
    assert says(row["message"], "nothing asks")
