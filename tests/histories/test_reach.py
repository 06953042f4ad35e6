"""Short histories about what strangers reach: pic keeps each rule, and the referee would notice."""

import pytest

from pic.planning.hosts import reached
from pic.planning.hosts.signs.judge import SignJudge
from tests.histories import replaying
from tests.histories.steps import (
    CLUSTER_ADDRESS,
    Apply,
    Create,
    Delete,
    Edit,
    Filter,
    Neighbour,
    Plugin,
    RenameHost,
    RenameSource,
    Set,
    Trust,
    Up,
    UseNginx,
)

pytestmark = pytest.mark.slow

POLICY = Set({"hostPolicy": dict.fromkeys(("red", "blue"), ("*.example.com",))})
HOLD = Set({"foreignProtection": "hold"})
# The steps that install each proxy, and the way of a source through it.
PROXIES = {
    "Traefik": ([], {"through": True}),
    "nginx": ([UseNginx()], {"through": True}),
    "Envoy": ([], {"route": "gateway"}),
    "Traefik's Gateway": ([], {"route": "hosted"}),
}
each_proxy = pytest.mark.parametrize("proxy", PROXIES)


def answers(*parts, host="a", path="/"):
    """Return how far a stranger gets after each part of a history that breaks no invariant."""
    found = []
    with replaying.new_world() as world:
        for part in parts:
            for step in part:
                world.do(step)
            found.append(world.server.reach(f"{host}.example.com", path))
    assert not world.violations, replaying.account(world)
    return found


def behind(proxy):
    """Return the steps that begin a history at a proxy, and the source of `a` there."""
    installing, way = PROXIES[proxy]
    return [POLICY, *installing, Apply("red/c")], Apply("red/a", **way)


def symptoms(history, misled):
    """Return what the referee finds if pic gets other objects than the steps say."""
    with replaying.new_world() as world:
        for step in history:
            if isinstance(step, Up):
                misled(world.site.cluster)
            world.do(step)
    return [it.symptom for it in world.violations]


@pytest.mark.parametrize("way", [{}, {"route": "routes"}], ids=["Ingress", "HTTPRoute"])
def test_by_default_no_host_is_public_with_a_login_that_nothing_applies(way):
    protected = [Apply("red/c"), Filter("red/a", "login"), Apply("red/a", **way), Up()]
    warned = [Set({"foreignProtection": "warn"}), Up()]
    unset = [Set({"foreignProtection": None}), Up()]

    reached = answers(protected, warned, unset)

    assert [answer == "open" for answer in reached] == [False, True, False]


def test_the_referee_notices_a_new_host_without_its_login(monkeypatch):
    monkeypatch.setattr(SignJudge, "judge_host", lambda judge: judge.merged)
    history = [Filter("red/a", "login"), Apply("red/a"), Up()]

    assert symptoms(history, lambda _: None) == ["a new host is public without its filter"]


@pytest.mark.parametrize(
    "targets",
    [
        ("/hook web.red:80",),
        ("/ web.red:80 exact",),
        ("/ web.red:80 disabled", "/hook web.red:80"),
        ("/ web.red:80", "/admin api.red.svc:80 disabled", "/hook api.red.svc:80"),
    ],
)
def test_a_take_over_that_reaches_more_waits_for_its_approval(targets):
    assert not taken_over(
        Set({"clusterSites": ["home"]}), Create("a", targets=targets), Apply("red/a")
    )


def taken_over(*history):
    """Say whether `a` is taken over without an approval. With one, it must be."""
    with replaying.new_world() as world:
        for step in (*history, Up(take_over="a")):
            world.do(step)
        is_taken = bool(world.referee.sights["a"].lives[0].stack)
        replaying.play(world, [Up(take_over="a", acknowledge="a")])
    assert not world.violations, replaying.account(world)
    assert world.referee.sights["a"].lives[0].stack == "prod"
    return is_taken


# What may tell that the site `home` resolves the cluster's names, and whether it does.
EVIDENCE = {
    "nothing": ([], False),
    "the setting": ([Set({"clusterSites": ["home"]})], True),
    "the setting for another site": ([Set({"clusterSites": ["office"]})], False),
    "a host of pic": ([Apply("red/c"), Up()], False),
    "a full name": ([Create("b", targets=("/ web.red.svc:80",))], True),
    "a disabled target": ([Create("b", targets=("/ web.red.svc:80 disabled",))], False),
    "a Service that is gone": ([Create("b", targets=("/ api.red.svc:80",))], False),
}


@pytest.mark.parametrize("evidence", EVIDENCE)
@pytest.mark.parametrize("address", ["web.red", CLUSTER_ADDRESS])
def test_another_address_of_the_service_needs_no_approval_at_a_known_site(address, evidence):
    before, is_known = EVIDENCE[evidence]
    made = Create("a", targets=(f"/ {address}:80",))

    assert taken_over(*before, made, Apply("red/a")) == is_known


def test_a_host_that_pic_creates_at_a_site_does_not_end_the_hold_of_a_short_name_there():
    made = Create("a", targets=("/ web.red:80",))

    assert not taken_over(made, Apply("red/a"), Apply("red/c"))
    assert not taken_over(made, Apply("red/a"), Apply("red/c"), Up(take_over="a"))


@pytest.mark.parametrize(("address", "is_same"), [("web.red.svc", True), ("web", False)])
def test_a_full_name_is_the_service_and_a_bare_name_is_not(address, is_same):
    made = Create("a", targets=(f"/ {address}:80",))

    assert taken_over(Set({"clusterSites": ["home"]}), made, Apply("red/a")) == is_same


@pytest.mark.parametrize("through", [False, True])
@pytest.mark.parametrize(
    ("targets", "ingress", "is_kept"),
    [
        (("/ web.red.svc:80", "/hook api.red.svc:80"), "red/a", False),
        (("/ web.red.svc:80", "/hook web.red.svc:80"), "red/a", True),
        (("/ web.red.svc:80", "/hook api.red.svc:80 disabled"), "red/a", True),
        (("/ web.red.svc:80",), "red/a2", False),
        (("/admin api.red.svc:80",), "red/a2", True),
    ],
)
def test_a_take_over_that_drops_a_path_waits_also_behind_a_login(
    targets, ingress, is_kept, through
):
    made = Create("a", {"sso": True}, targets=targets)
    asking = Apply(ingress, {"sso": "true"}, through=through)

    assert taken_over(POLICY, Filter(ingress, "harmless"), made, asking) == is_kept


def test_the_referee_notices_a_guard_that_lets_a_path_go(monkeypatch):
    monkeypatch.setattr(reached, "_find_dropped_routes", lambda *_: [])
    made = Create("a", targets=("/ web.red.svc:80",))

    world = replaying.replay([made, Apply("red/a2"), Up(take_over="a")])

    assert [it.symptom for it in world.violations] == ["a take-over drops a path"]


def test_a_renamed_host_waits_for_the_approval_that_it_loses_its_password():
    protected = [Apply("red/c"), Apply("red/a"), Up(), Edit("a", "password", value=True)]
    renamed = [*protected, RenameHost("red/a", "b"), Up(), Up()]

    assert answers(renamed, [Up(acknowledge="b")], host="b") == ["nothing", "open"]


@each_proxy
@pytest.mark.parametrize("kind", ["login", "check"])
def test_a_lost_login_blocks_a_host_until_it_returns_or_is_approved(proxy, kind):
    start, source = behind(proxy)
    login, none = Filter("red/a", kind), Filter("red/a", "")
    public = [*start, HOLD, login, source, Up(acknowledge="a")]

    found = answers(public, [none, Up()], [login, Up()], [none, Up()], [Up(acknowledge="a"), Up()])

    assert found == ["open", "blocked", "open", "blocked", "open"]


@each_proxy
def test_a_host_that_returns_without_its_login_waits_for_an_approval(proxy):
    start, source = behind(proxy)
    away = [*start, Filter("red/a", "login"), source, Up(), Delete("red/a"), Up()]

    found = answers([*away, Filter("red/a", ""), source, Up()], [Up(acknowledge="a")])

    assert found == ["nothing", "open"]


@each_proxy
def test_an_approved_filter_outlasts_its_route_but_not_its_content(proxy):
    start, source = behind(proxy)
    approved = [*start, Filter("red/a", "plugin"), source, Up(acknowledge="a")]
    renamed = [RenameSource("red/a"), Up()]

    found = answers(
        approved, renamed, [Delete("red/a"), Up(), source, Up()], [Plugin("red", "waf"), *renamed]
    )

    assert found == ["open", "open", "open", "blocked"]


def test_a_proxy_that_pic_cannot_read_waits_until_it_is_trusted():
    unread = [POLICY, HOLD, Apply("blue/a", through=True), Up()]

    assert answers(unread, [Trust(("proxy",)), Up()]) == ["nothing", "open"]


def _hide_siblings(cluster):
    cluster.delete("Ingress", "red", "beside-a")


def _hide_logins(cluster):
    cluster.put("Middleware", "red", "login", {"spec": {"compress": {}}})


def _add_login(cluster):
    if ("Middleware", "red", "harmless") in cluster.objects and cluster.all("ConfigMap") == []:
        cluster.put("Middleware", "red", "harmless", {"spec": {"basicAuth": {"secret": "users"}}})


def _change_plugin(cluster):
    if ("Ingress", "red", "a-v1") in cluster.objects:
        cluster.put("Middleware", "red", "plugin", {"spec": {"plugin": {"other": {}}}})


THROUGH = Apply("red/a", through=True)
LOGIN, NONE = Filter("red/a", "login"), Filter("red/a", "")


@pytest.mark.parametrize(
    ("symptom", "history", "misled"),
    [
        (
            "a host begins to expose a route that has not opted in",
            [Neighbour("red", "a", "sibling", path="/"), Apply("red/a2", through=True), Up()],
            _hide_siblings,
        ),
        (
            "a host that has lost the login of its proxy is not blocked",
            [LOGIN, THROUGH, Up(), NONE, Up()],
            _hide_logins,
        ),
        (
            "a host returns or moves without the login of its proxy",
            [Apply("red/c"), LOGIN, THROUGH, Up(), Delete("red/a"), Up(), NONE, THROUGH, Up()],
            _hide_logins,
        ),
        (
            "a host is blocked although no route of its owner has lost a login",
            [HOLD, Filter("red/a", "harmless"), THROUGH, Up(), NONE, Up()],
            _add_login,
        ),
        (
            "an approval does not last",
            [Filter("red/a", "plugin"), THROUGH, Up(acknowledge="a"), RenameSource("red/a"), Up()],
            _change_plugin,
        ),
    ],
    ids=["sibling", "lost login", "returning host", "block", "approval"],
)
def test_the_referee_notices_what_pic_does_if_it_is_misled(symptom, history, misled):
    replaying.check([POLICY, *history])

    assert symptoms([POLICY, *history], misled) == [symptom]
