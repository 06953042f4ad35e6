"""One short history for each rule about proxies: pic keeps it, and the referee would notice."""

import pytest

from tests.histories import replaying
from tests.histories.steps import Apply, Filter, Neighbour, Set, Share, Target, Up

pytestmark = pytest.mark.slow

WAYS = {
    "controller": {"through": True},
    "Envoy": {"route": "gateway"},
    "Traefik": {"route": "hosted"},
}
POLICY = Set({"hostPolicy": dict.fromkeys(("red", "blue"), ("*.example.com",))})


def cases(way):
    """Yield the start of a symptom, and a history in which pic has to prevent it."""
    first, second = Apply("red/a", **WAYS[way]), Apply("red/a2", **WAYS[way])
    listed, login = Filter("red/a", "list", on_service=True), Filter("red/a", "login")
    yield "an allow list", [first, Up(), listed]
    yield "a host begins to expose", [Filter("red/a", "plugin"), first]
    yield "nothing warns", [first, Up(), Filter("red/a", "plugin")]
    yield "a new route", [first, Up(), Filter("red/a2", "plugin"), second]
    around = Target("routes") if way == "Envoy" else Apply("red/a")
    yield "strangers are led around", [login, first, Up(), around]
    for form in ("second class", "IngressRoute") if way == "controller" else ("HTTPRoute",):
        yield "an allow list", [first, Up(), Neighbour("blue", "a", form, "list")]
        yield "a host begins to expose", [Neighbour("blue", "a", form), first]
        yield "nothing warns", [first, Up(), Neighbour("blue", "a", form, "plugin")]


each_case = pytest.mark.parametrize(
    ("symptom", "history"),
    [pytest.param(*it, id=f"{way}: {it[0]}") for way in WAYS for it in cases(way)],
)


@each_case
def test_a_rule_is_broken_only_if_pic_cannot_see_its_cause(symptom, history):
    replaying.check([POLICY, *history])

    with replaying.new_world() as world:
        # With hold, pic would not expose the host at a proxy that it cannot read.
        for step in [POLICY, Set({"foreignProtection": "warn"}), *history, Up()]:
            if isinstance(step, Up):
                _make_harmless(world.site.cluster)
            world.do(step)

    assert [it for it in world.violations if it.symptom.startswith(symptom)]


def _make_harmless(cluster):
    """Take away the filters and the neighbours, and do not tell the referee."""
    for (kind, namespace, name), body in list(cluster.objects.items()):
        if kind == "SecurityPolicy" or name.startswith("beside"):
            cluster.delete(kind, namespace, name)
        elif kind == "Middleware":
            body["spec"] = {"compress": {}}
        elif kind == "HTTPRoute":
            body["spec"]["rules"][0].pop("filters", None)


@pytest.mark.parametrize(
    "steps",
    [
        [Share("red", None), Up(), Share("blue", {})],
        [Share("blue", {}), Up(), Share("red", None)],
        [Share("blue", {"password-secret-ref": "door"})],
    ],
)
def test_the_referee_notices_a_namespace_that_takes_the_common_host(steps):
    history = [Apply("red/c"), Share("red", {}), Up(), *steps]
    replaying.check(history)

    with replaying.new_world() as world:
        # Only pic learns that every move is allowed.
        world.site.settings["tenants"] = "one"
        replaying.play(world, history)

    assert [it.invariant for it in world.violations] == [3]
