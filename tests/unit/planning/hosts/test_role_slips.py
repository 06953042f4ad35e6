import pytest

from pic.planning.hosts.role_slips import split_into_roles

ROLES = ("Ops", "Devs", "Team Leads", "Ops Team", "R;D")


@pytest.mark.parametrize(
    ("item", "likely"),
    [
        ("ops", ("Ops",)),
        ("Ops;", ("Ops",)),
        ("Ops Devs", ("Ops", "Devs")),
        ("OPS;devs", ("Ops", "Devs")),
        ("Ops\tDevs", ("Ops", "Devs")),
        ("Ops, Devs", ("Ops", "Devs")),
        ('"Ops" "Devs"', ("Ops", "Devs")),
        ("Ops team  leads", ("Ops", "Team Leads")),
        ("Ops Team Devs", ("Ops Team", "Devs")),
        ("r;d;ops", ("R;D", "Ops")),
        ("Ops Leads", ()),
        ("Team;Leads", ()),
        ("OpsDevs", ()),
        ("Ops-Devs", ()),
        (";", ()),
    ],
)
def test_an_item_splits_wholly_or_not_at_all(item, likely):
    assert split_into_roles(item, ROLES) == (likely, set(likely))


def test_every_split_is_possible_and_the_shortest_is_likely():
    roles = {"Ops", "Leads", "Ops Leads"}

    assert split_into_roles("ops leads", roles) == (("Ops Leads",), roles)


def test_a_long_item_with_countless_splits_is_read():
    assert split_into_roles("a " * 2000, ("A", "A A")).possible == {"A", "A A"}
