"""A closed host can move to another namespace with its resource."""

import pytest

from tests.histories import dashboard
from tests.histories.luck import Luck
from tests.histories.replaying import check
from tests.histories.steps import Apply, Kill, Ports, Rebuild, Up
from tests.support.rebuilding import WAYS, host, new_lab

A = host("a")
POLICY = {"hostPolicy": {name: ["*.example.com"] for name in ("red", "blue")}}


@pytest.fixture
def lab():
    with new_lab() as lab:
        lab.settings |= POLICY
        lab.expose("c", namespace="blue")
        yield lab


def move_ingress(lab, way="own", *, has_gap=True, **annotations):
    """Move the source of a host with a password from red to blue, and return the ids before."""
    lab.expose("a", way)
    lab.up()
    dashboard.edit(lab.server, "a", "password", value=True)
    lab.delete("a")
    if has_gap:
        lab.up()
    lab.expose("a", way, "blue", **annotations)
    return lab.ids


def read_live(lab):
    return dashboard.lives(lab.server.store, "a")[0]


def list_holds(run):
    return {change["verdict"]: change for change in run.report["held"]}


@pytest.mark.parametrize("way", WAYS)
def test_one_team_needs_no_approval(lab, way):
    lab.settings |= {"tenants": "one", "maxWeakened": 0}
    ids = move_ingress(lab, way, require_login="true")

    assert (lab.up().code, lab.ids) == (0, ids)
    assert read_live(lab).door.password
    assert not read_live(lab).door.blocked


@pytest.mark.parametrize(
    ("way", "settings", "has_gap"),
    [
        *((way, {}, True) for way in WAYS),
        ("own", {"hostPolicy": None, "controllers": None, "maxMoves": 9, "moveAfter": "0s"}, True),
        ("own", {"hostPolicy": None, "controllers": None}, False),
    ],
)
def test_another_team_needs_the_digest_of_the_move(lab, way, settings, has_gap):
    lab.settings |= settings
    ids = move_ingress(lab, way, has_gap=has_gap)

    move = list_holds(lab.up())["moved"]

    assert "its password" in move["reason"]
    assert read_live(lab).door.blocked
    assert "blue" not in read_live(lab).backends
    assert (lab.up(acknowledge=move["digest"]).code, lab.ids) == (0, ids)
    assert read_live(lab).door.password
    assert not read_live(lab).door.blocked


@pytest.mark.parametrize("loses_state", [True, False])
@pytest.mark.parametrize("writes", [0, 1, 2])
def test_a_killed_move_is_finished_with_the_resource(lab, writes, loses_state):
    ids = move_ingress(lab)
    digest = list_holds(lab.up())["moved"]["digest"]
    lab.server.luck = Luck(Kill(after=writes, of="write"))
    lab.site.up("prod", lab.settings | {"acknowledge": digest}, full=False)
    assert lab.server.luck.struck
    assert read_live(lab).door.password
    lab.server.luck = Luck()
    if loses_state:
        lab.site.lose_state("prod")

    assert (lab.up().code, lab.ids) == (0, ids)
    live = read_live(lab)
    assert (live.backends, bool(live.door.password), live.door.blocked) == ({"blue"}, True, False)


def test_the_digest_for_all_moves_the_host_and_deletes_nothing(lab):
    ids = move_ingress(lab)
    lab.up()
    command = lab.pic("diff").out.rpartition("--acknowledge ")[2]

    assert (lab.up(acknowledge=command.split()[0]).code, lab.ids) == (0, ids)
    assert read_live(lab).backends == {"blue"}


def test_the_digest_of_the_removal_still_deletes_the_host(lab):
    lab.settings |= {"hostPolicy": None, "controllers": None}
    move_ingress(lab, sso="true")
    lab.delete("a", "blue")
    removal = list_holds(lab.up())["removed"]
    lab.expose("a", namespace="blue")

    run = lab.up(acknowledge=removal["digest"])

    assert A not in lab.ids
    assert list_holds(run)["moved"]["digest"] == list_holds(lab.up())["moved"]["digest"]


def test_a_new_share_link_voids_the_digest_of_the_move(lab):
    move_ingress(lab)
    move = list_holds(lab.up())["moved"]
    dashboard.edit(lab.server, "a", "link", value=True)

    assert lab.up(acknowledge=move["digest"]).held == {A: {"moved", "removed"}}


def test_the_held_move_of_a_port_in_a_rebuilt_cluster_does_not_keep_it_open():
    port = {"tcp-ports": "15432:5432"}
    rebuilt = [Apply("red/c"), Ports("red", port), Up(), Rebuild(restored="both"), Apply("red/c")]

    check([*rebuilt, Ports("blue", port), Ports("red", port | {"block-access": "true"}), Up()])
