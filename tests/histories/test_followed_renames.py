"""A resource that is renamed in the dashboard and in its source becomes the new host."""

import pytest

from dev.pangolin_api import Visitor
from tests.histories import dashboard, objects
from tests.histories.luck import Luck
from tests.histories.steps import Fail, Kill
from tests.histories.watching import Watcher
from tests.support.facts import mentions
from tests.support.rebuilding import WAYS, digest, host, new_lab

A, B = host("a"), host("b")
REQUIRED = {"require_login": "true"}
FROM_SECRET = {"password_secret_ref": "door"}
NO_REMOVALS = {"maxRemovals": 0, "maxRemovalRatio": 0}
ADVICE = "To rename it"


@pytest.fixture
def lab():
    with new_lab() as lab:
        lab.settings["hostPolicy"] = {name: ["*.example.com"] for name in ("red", "blue")}
        lab.settings["readSecrets"] = True
        lab.expose("c", namespace="blue")
        yield lab


def deploy_with_password(lab, way="own", **annotations):
    """Return the id of a host that has a password and a share link from the dashboard."""
    lab.expose("a", way)
    lab.up()
    for part in ("password", "link"):
        dashboard.edit(lab.server, "a", part, value=True)
    lab.expose("a", way, **annotations)
    assert lab.up().code == 0
    return lab.ids[A]


def rename_resource(lab, old="a", new="b"):
    store = lab.server.store
    for row in (*store.resources.values(), *store.private.values()):
        if row["fullDomain"] == host(old):
            row.update(subdomain=new, fullDomain=host(new))


def rename_source(lab, old="a", new="b", way="own", **annotations):
    lab.delete(old)
    lab.expose(new, way, **annotations)


def rename_both(lab, old="a", new="b", **annotations):
    rename_source(lab, old, new, **annotations)
    rename_resource(lab, old, new)


def read_door(lab, word):
    return dashboard.lives(lab.server.store, word)[0].door


def is_public(lab, name):
    routes = (route for route in lab.server.routes if route.host == name)
    return any(route.reach("/", Visitor()) == "open" for route in routes)


def assert_followed(lab, number, word="b"):
    """Deploy, and check that the host has lost nothing, and that nothing is left to do."""
    run = lab.up(**NO_REMOVALS)
    assert (run.code, lab.ids.get(host(word))) == (0, number), run.out + run.err
    door = read_door(lab, word)
    assert (bool(door.password), door.link, door.blocked) == (True, True, False)
    drift = lab.pic("drift")
    assert drift.code == 0, drift.out
    assert mentions((again := lab.up()).out + again.err, "Nothing to do")


def spoil_run(lab, fault):
    lab.server.luck = Luck(fault)
    lab.site.up("prod", lab.settings, full=False)
    has_struck = lab.server.luck.struck
    lab.server.luck = Luck()
    return has_struck


@pytest.mark.parametrize("way", WAYS)
@pytest.mark.parametrize("annotations", [{}, REQUIRED], ids=["plain", "require-login"])
@pytest.mark.parametrize("runs_between", [False, True], ids=["at once", "closed"])
def test_a_host_that_is_renamed_in_both_places_loses_nothing(lab, way, annotations, runs_between):
    number = deploy_with_password(lab, way, **annotations)
    rename_source(lab, way=way, **annotations)
    if runs_between:
        [hold] = (held for held in lab.up().report["held"] if held["host"] == A)
        assert mentions(hold["reason"], ADVICE, B)
    rename_resource(lab)
    lab.expose("c", namespace="blue", block_access="true")

    assert_followed(lab, number)
    assert read_door(lab, "c").blocked


def test_a_rename_only_in_the_dashboard_is_undone(lab):
    number = deploy_with_password(lab)
    rename_resource(lab)

    assert_followed(lab, number, "a")


def test_a_rename_is_undone_while_the_namespace_asks_for_both_names(lab):
    number = deploy_with_password(lab)
    rename_resource(lab)
    lab.expose("b", sso="true")

    assert (lab.up().code, lab.ids[A]) == (0, number)


def test_all_plain_hosts_and_their_records_are_renamed_without_a_removal(lab):
    lab.delete("c", "blue")
    for word in "ade":
        lab.expose(word, dns=True)
    lab.up()
    expected = {f"new-{name}": number for name, number in lab.ids.items()}
    for word in "ade":
        rename_both(lab, word, f"new-{word}", dns=True)

    assert (lab.up(**NO_REMOVALS).code, lab.ids) == (0, expected)
    assert all(is_public(lab, name) for name in expected)
    assert [line.split()[1] for line in lab.lines] == sorted(expected)

    lab.delete("new-a")
    assert lab.up(maxRemovals=1, maxRemovalRatio=0).code == 0


def test_a_rename_does_not_release_the_held_removal_of_a_record(lab):
    lab.expose("c", namespace="blue", dns=True)
    lab.expose("a", dns=True)
    lab.up()
    lab.expose("a")
    lab.up(**NO_REMOVALS)
    rename_both(lab)

    assert lab.up(**NO_REMOVALS).held == {f"{A}/A": {"removed"}}


def test_the_hold_of_the_new_name_advises_against_its_approval(lab):
    deploy_with_password(lab)
    rename_source(lab)

    reasons = {change["host"]: change["reason"] for change in lab.up().report["held"]}

    assert mentions(reasons[B], "do not approve", "dashboard")


def test_a_closed_host_is_not_told_to_take_the_new_name_of_another(lab):
    lab.expose("d")
    deploy_with_password(lab)
    dashboard.edit(lab.server, "d", "link", value=True)
    lab.delete("d")
    lab.site.put("Ingress", "red", "a", objects.ingress("b", {}, 80))

    reasons = {change["host"]: change["reason"] for change in lab.up().report["held"]}

    assert (ADVICE in reasons[A], ADVICE in reasons[host("d")]) == (True, False)


def test_a_widening_of_the_renamed_host_is_held(lab):
    lab.settings["autoApprove"] = "explicit"
    lab.expose("a", sso="true")
    lab.up()
    number = lab.ids[A]
    rename_both(lab, sso="false")

    held = lab.up()
    assert (held.code, lab.ids[B], is_public(lab, B)) == (8, number, False)
    assert digest(lab.up(), B) == digest(held, B)
    assert (lab.up(acknowledge=digest(held, B)).code, is_public(lab, B)) == (0, True)


def test_the_password_of_an_annotation_stays_that_of_pic(lab):
    lab.site.put("Secret", "red", "door", objects.secret("red", "first"))
    lab.expose("a", **FROM_SECRET)
    lab.up()
    before = lab.ids[A], read_door(lab, "a")
    rename_both(lab, **FROM_SECRET)

    assert (lab.up().code, lab.ids[B], read_door(lab, "b")) == (0, *before)
    lab.delete("b")
    assert (lab.up().code, B in lab.ids) == (0, False)


def test_a_private_host_is_followed(lab):
    private = {"visibility": "private", "sso_roles": "Devs"}
    lab.expose("a", **private)
    lab.up()
    [before] = dashboard.lives(lab.server.store, "a")
    rename_both(lab, **private)

    assert (lab.up().code, *dashboard.lives(lab.server.store, "b")) == (0, before)


@pytest.mark.parametrize("cause", ["another namespace", "host policy", "no source"])
def test_a_rename_that_pic_may_not_follow_leaves_the_host_closed(lab, cause):
    number = deploy_with_password(lab)
    rename_both(lab, namespace="blue" if cause == "another namespace" else "red")
    if cause == "host policy":
        lab.settings["hostPolicy"]["red"] = [A]
    if cause == "no source":
        lab.delete("b")

    run = lab.up()
    assert (run.code, lab.ids[B], read_door(lab, "b").blocked) == (8, number, True)
    assert ADVICE not in run.report["held"][0]["reason"]

    lab.delete("b", "blue")
    lab.settings["hostPolicy"]["red"] = [B]
    lab.expose("b")
    assert_followed(lab, number)


def test_a_name_that_is_reserved_for_another_namespace_is_not_followed(lab):
    lab.settings["hostPolicy"] = None
    lab.expose("b", namespace="blue")
    deploy_with_password(lab)
    lab.delete("b", "blue")
    lab.up()
    rename_both(lab)

    assert (lab.up().code, read_door(lab, "b").blocked) == (8, True)


def test_a_new_host_that_exists_already_is_neither_advised_nor_merged(lab):
    lab.expose("a")
    lab.up()
    dashboard.edit(lab.server, "a", "link", value=True)
    rename_source(lab)
    assert ADVICE not in lab.up().report["held"][0]["reason"]
    numbers = set(lab.server.store.resources)
    rename_resource(lab)

    assert digest(lab.up(), A)
    assert set(lab.server.store.resources) == numbers


def test_another_namespace_gets_the_old_name_only_as_a_new_resource(lab):
    number = deploy_with_password(lab)
    rename_both(lab)
    lab.expose("a", namespace="blue", sso="true")
    assert spoil_run(lab, Kill(0))
    lab.up()
    lab.up(acknowledge=",".join(held["digest"] for held in lab.up().report["held"]))

    assert_followed(lab, number)
    assert not read_door(lab, "a").password


def test_a_host_can_be_renamed_back(lab):
    number = deploy_with_password(lab)
    rename_both(lab)
    lab.up()
    assert mentions(lab.pic("explain", A).out, "renamed")
    rename_both(lab, "b", "a")

    assert_followed(lab, number, "a")


@pytest.mark.parametrize("lost", ["state", "register", "state and register"])
def test_a_rename_is_followed_after_a_loss(lab, lost):
    number = deploy_with_password(lab, **REQUIRED)
    rename_both(lab, **REQUIRED)
    if "state" in lost:
        lab.site.lose_state("prod")
    if "register" in lost:
        lab.site.lose_register("prod", lab.settings["registerNamespace"])

    assert_followed(lab, number)


@pytest.mark.slow
@pytest.mark.parametrize(
    "fault",
    [
        Kill(0),
        Fail(0, 502, effect=True),
        Fail(0, 403),
        *(Kill(count, "register") for count in range(4)),
    ],
    ids=repr,
)
def test_the_next_run_finishes_the_rename_of_a_closed_host(lab, fault):
    number = deploy_with_password(lab)
    rename_source(lab)
    lab.up()
    rename_resource(lab)

    assert spoil_run(lab, fault)
    assert not is_public(lab, B)
    assert_followed(lab, number)


@pytest.mark.slow
def test_the_watcher_follows_a_rename_with_its_next_resync(lab):
    number = deploy_with_password(lab)
    site = lab.site
    watcher = Watcher(site, "prod", lab.settings, lambda: site.up("prod", lab.settings, full=False))
    rename_source(lab)
    watcher.work("none")
    assert read_door(lab, "a").blocked
    rename_resource(lab)

    watcher.work("whole")

    assert (lab.ids[B], read_door(lab, "b").blocked) == (number, False)
    assert not list(watcher.restless())
