"""A cluster is rebuilt without register and state: sources adopt, and nothing goes on a guess."""

import pytest

from pic.core import pod_wording, wording
from pic.core.remedies import Set
from pic.planning.ownership import rebuild
from pic.settings.parse import Settings, TargetName
from tests.support.facts import mentions
from tests.support.rebuilding import IP, NEW_CLUSTER, WAYS, digest, host, new_lab

pytestmark = pytest.mark.slow

A, B, C = map(host, "abc")
ONE_TEAM = {"tenants": "one", "hostPolicy": None}


@pytest.fixture
def lab():
    with new_lab() as lab:
        yield lab


def deployed(lab, way="own", **annotations):
    """Deploy the hosts a and b with their records, and return their ids and lines."""
    for word in "ab":
        lab.expose(word, way, dns=True, **annotations)
    assert lab.up().code == 0
    assert (sorted(lab.ids), len(lab.lines)) == ([A, B], 2)
    return lab.ids, lab.lines


@pytest.mark.parametrize("way", WAYS)
def test_each_source_adopts_its_host_whenever_it_returns(lab, way):
    before = deployed(lab, way, sso="true")
    lab.rebuild()
    writes = len(lab.server.writes), lab.pihole.writes

    assert lab.up().held == {it: {"removed"} for it in (A, f"{A}/A", B, f"{B}/A")}
    lab.expose("a", way, dns=True, sso="true")
    assert lab.up().held == {B: {"removed"}, f"{B}/A": {"removed"}}
    lab.site.pause(days=40)
    lab.expose("b", way, dns=True, sso="true")

    assert lab.up().code == 0
    assert (lab.ids, lab.lines) == before
    assert (len(lab.server.writes), lab.pihole.writes) == writes
    # From now on pic knows the owner, so the limits decide again.
    lab.delete("b")
    assert (lab.up().code, list(lab.ids), len(lab.lines)) == (0, [A], 1)


@pytest.mark.parametrize("settings", [{}, ONE_TEAM, {"ephemeral": ["*"]}, {"maxRemovals": 99}])
@pytest.mark.parametrize("lost", ["", "state", "register"])
def test_a_removal_stays_held_under_one_digest_until_it_is_approved(lab, settings, lost):
    before = deployed(lab)
    lab.rebuild()
    lab.expose("a", dns=True)
    first = lab.up(**settings)
    if lost == "state":
        lab.site.lose_state("prod")
    if lost == "register":
        lab.site.lose_register("prod", "pic-1")
    lab.site.pause(days=2)

    later = lab.up(**settings)

    assert (first.code, later.code, later.report["held"]) == (8, 8, first.report["held"])
    assert (lab.ids, lab.lines) == before
    assert lab.up(**settings).report["changed"] == {}
    both = f"{digest(first, B)},{digest(first, f'{B}/A')}"
    assert lab.up("--acknowledge", both, **settings).code == 0
    assert (list(lab.ids), len(lab.lines)) == ([A], 1)


@pytest.mark.parametrize("way", WAYS)
def test_with_the_state_of_the_old_cluster_a_host_waits_for_its_own_namespace(lab, way):
    ids, _ = deployed(lab, way)
    state = lab.site.states["prod"]
    lab.rebuild(NEW_CLUSTER)
    lab.site.states["prod"], lab.settings["piholeTakeOver"] = state, "pic"
    lab.expose("a", way, "blue")

    first, second = lab.up(), lab.up()

    assert first.held == second.held
    assert (first.held[A], first.held[B], first.held[f"{B}/A"]) == ({"moved"}, *[{"removed"}] * 2)
    lab.delete("a", "blue")
    for word in "ab":
        lab.expose(word, way, dns=True)
    assert (lab.up().code, lab.ids, len(lab.lines)) == (0, ids, 2)
    lab.delete("b")
    assert (lab.up().code, list(lab.ids)) == (0, [A])


def test_a_run_that_may_not_list_the_register_leaves_the_doubt_to_the_next(lab):
    before = deployed(lab)
    lab.rebuild()
    lab.expose("a", dns=True)
    lab.site.cluster.unlisted.add("ConfigMap")
    assert lab.up().code == 8
    lab.site.cluster.unlisted.clear()

    assert lab.up().held == {B: {"removed"}, f"{B}/A": {"removed"}}
    assert (lab.ids, lab.lines) == before


def test_a_refused_run_that_closes_a_host_makes_no_guess_a_fact(lab):
    before = deployed(lab)
    lab.rebuild()
    lab.expose("a", dns=True)
    assert lab.up().code == 8
    lab.site.lose_state("prod")
    lab.expose("a", dns=True, block_access="true")

    assert lab.up(ingressClasses=["typo"]).code == 3
    assert lab.up().held == {B: {"removed"}, f"{B}/A": {"removed"}}
    assert (lab.ids, lab.lines) == before


@pytest.mark.parametrize("settings", [{}, {"hostPolicy": None}, ONE_TEAM])
@pytest.mark.parametrize(
    ("old", "new", "namespace"),
    [("own", "own", "blue"), ("own", "gateway", "blue"), ("gateway", "own", "red")],
)
def test_a_host_with_backends_elsewhere_stays_and_is_held_as_moved(
    lab, settings, old, new, namespace
):
    ids, _ = deployed(lab, old)
    lab.rebuild()
    writes = len(lab.server.writes)
    lab.expose("a", new, namespace)

    first, second = lab.up(**settings), lab.up(**settings)

    assert first.held[A] == second.held[A] == {"moved"}
    assert len(lab.server.writes) == writes
    lab.up("--acknowledge", digest(first, A), **settings)
    assert A not in lab.up(**settings).held
    assert (lab.ids, len(lab.server.writes) > writes) == (ids, True)


def test_a_route_does_not_get_a_host_of_its_gateways_own_namespace(lab):
    lab.settings["hostPolicy"] = None
    lab.site.put("Service", "edge", "web", {"spec": {"ports": [{"port": 80}]}})
    lab.expose("a", "own", "edge")
    lab.up()
    lab.rebuild()
    lab.expose("a", "gateway")

    first, second = lab.up(), lab.up()

    assert first.held == {A: {"moved"}}
    assert (second.report["held"], second.report.get("bookkeeping")) == (first.report["held"], None)


def test_the_namespace_of_the_backends_wins_over_an_older_claim(lab):
    ids, _ = deployed(lab)
    lab.rebuild()
    writes = len(lab.server.writes)
    lab.expose("a", namespace="blue")
    lab.up()
    lab.site.pause(minutes=1)
    lab.expose("a")

    assert A not in lab.up().held
    assert (lab.ids, len(lab.server.writes)) == (ids, writes)


@pytest.mark.parametrize("way", WAYS)
def test_a_source_that_returns_without_its_login_is_held_as_weakened(lab, way):
    deployed(lab, way, sso="true")
    lab.rebuild()
    lab.expose("a", way)

    assert (lab.up().held[A], lab.server.reach(A)) == ({"weakened"}, "login")


@pytest.mark.parametrize("way", ["own", "backends"])
def test_a_source_that_is_switched_off_removes_its_host(lab, way):
    deployed(lab, way)
    lab.rebuild()
    lab.expose("a", way, enabled="false")

    assert (A in lab.up().held, list(lab.ids)) == (False, [B])


@pytest.mark.parametrize("way", WAYS)
def test_another_namespace_cannot_switch_a_host_off(lab, way):
    ids, _ = deployed(lab, way)
    lab.rebuild()
    lab.expose("a", way, "blue", enabled="false")

    assert (lab.up().held[A], lab.ids) == ({"removed"}, ids)


@pytest.mark.parametrize(
    ("old", "new", "access"),
    [
        ("gateway", "gateway", "blocked"),
        ("controller", "controller", "blocked"),
        ("gateway", "own", "open"),
        ("own", "gateway", "open"),
    ],
)
def test_a_source_that_cannot_adopt_a_host_closes_it_only_at_the_same_proxy(lab, old, new, access):
    deployed(lab, old)
    lab.rebuild()
    lab.expose("a", new, "blue", block_access="true")

    held = lab.up(hostPolicy={"red": [B]}).held

    assert (held[A], lab.server.reach(A)) == ({"removed"}, access)


def test_a_destroy_takes_the_held_hosts_and_leaves_records_that_a_twin_may_own(lab):
    _, lines = deployed(lab)
    lab.rebuild()
    lab.up()
    approval = lab.pic("destroy").err.split()[-1]

    assert lab.pic("destroy", "--acknowledge", approval).code == 0
    assert (lab.ids, lab.lines) == ({}, lines)


def test_the_refusal_of_a_new_cluster_names_every_setting(lab):
    deployed(lab)
    old = lab.site.settings["clusterId"]
    lab.rebuild(NEW_CLUSTER)

    refused = lab.up(clusterId=old)

    assert refused.code == 3
    assert mentions(refused.err, f"pic:clusterId to {NEW_CLUSTER}", "pic:piholeTakeOver to pic")


@pytest.mark.parametrize("keeps_state", [False, True])
def test_only_the_take_over_claims_the_records_of_another_cluster(lab, keeps_state):
    _, lines = deployed(lab)
    state = lab.site.states["prod"]
    lab.rebuild(NEW_CLUSTER)
    if keeps_state:
        lab.site.states["prod"] = state
    for word in "ab":
        lab.expose(word, dns=word == "a")

    alone = lab.up()
    assert (alone.code, "deleted" in alone.out, lab.lines) == (0, False, lines)
    assert mentions(alone.err, "StackRebuilt", "pic:piholeTakeOver to pic")

    assert lab.up(piholeTakeOver="pic").held == {f"{B}/A": {"removed"}}
    assert lab.lines == [f"{IP} {it} # k8s:99999999.0a0a0a0a" for it in (A, B)]
    # The lines have the new marker, so the setting can go.
    again = lab.up()
    assert (again.held, again.report["changed"]) == ({f"{B}/A": {"removed"}}, {})


@pytest.mark.parametrize("has_new_host", [False, True])
def test_the_settings_of_the_warning_get_everything_back_from_a_new_id(lab, has_new_host):
    deployed(lab)
    lab.rebuild(NEW_CLUSTER)
    for word in "abc" if has_new_host else "ab":
        lab.expose(word, dns=True)
    settings = {"stackId": "0a0a0a0a", "piholeTakeOver": "pic"}
    settings |= {"adoptFrom": "prod"} if has_new_host else {}

    warned = " ".join(lab.up(stackId="0b0b0b0b").err.replace('"', "").split())
    ids = lab.ids

    assert mentions(warned, *(f"pic:{key} to {it}" for key, it in settings.items()))
    assert ("adoptFrom" in warned) is has_new_host
    assert lab.up(**settings).code == 0
    settled = lab.up()
    assert (settled.code, settled.report["changed"], settled.err, lab.ids) == (0, {}, "", ids)
    assert lab.lines == [f"{IP} {it} # k8s:99999999.0a0a0a0a" for it in sorted(ids)]
    assert all("-0a0a0a0a-" in it["niceId"] for it in lab.server.store.resources.values())


def test_a_private_host_is_found_when_the_old_id_comes_back(lab):
    lab.expose("a", visibility="private")
    lab.expose("b")
    assert lab.up().code == 0
    lab.rebuild()
    lab.expose("b")
    lab.up(stackId="0b0b0b0b")

    held = lab.up().report["held"]

    assert [(it["host"], it["verdict"]) for it in held] == [(A, "removed")]


def test_a_watcher_from_variables_gets_flags_that_work_as_printed():
    with wording.use_renderer(pod_wording.FromVariables()):
        text = rebuild.format_advice(
            Settings(targets=(TargetName.PIHOLE,)), [Set("stackId", '"0a0a0a0a"')]
        )

    assert mentions(text, " --config=stackId=0a0a0a0a ", " --config=piholeTakeOver=pic ")
