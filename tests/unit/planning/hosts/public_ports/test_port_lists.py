"""Tests the lists of ports, as people write them."""

import pytest

from pic.planning.hosts.public_ports import port_lists
from pic.planning.sources.annotations import PREFIX
from tests.support.wording import says

TCP = f"{PREFIX}tcp-ports"


@pytest.mark.parametrize(
    "value",
    [
        "15432:5432, 2222:ssh, 53",
        " 15432 : 5432;2222:ssh;053:53, ",
        "15432:5432\r\n2222:ssh\r\n53\r\n",
        "- 15432:5432  # the database\n- '2222:ssh'\n- 53\n",
        '["15432:5432", "2222:ssh", 53]',
        "{15432: 5432, 2222: ssh, 53: 53}",
        "15432:5432/tcp, 2222:ssh, 53/TCP, 53",
    ],
)
def test_each_spelling_means_the_same(value: str) -> None:
    entries = [it[1:] for it in port_lists.parse({TCP: value})]

    assert entries == [("tcp:15432", 5432, None), ("tcp:2222", "ssh", None), ("tcp:53", 53, None)]


@pytest.mark.parametrize(
    ("value", "backend"),
    [
        ("2456-2458", 2456),
        ("- 2456 - 2458/tcp", 2456),
        ("2456-2457, 2457-2458, 2458-2458", 2456),
        ("2456-2458:80-82", 80),
    ],
)
def test_a_range_stands_for_each_of_its_ports(value: str, backend: int) -> None:
    entries = [it[1:] for it in port_lists.parse({TCP: value})]

    assert entries == [(f"tcp:{2456 + at}", backend + at, None) for at in range(3)]


def test_a_range_beyond_the_bound_of_its_list_costs_no_other_entry() -> None:
    *ports, broken = port_lists.parse({TCP: "1-998, 2001-2003, 3001-3002, 4000:my-port"})

    assert (len(ports), ports[-1].backend) == (1001, "my-port")
    assert "'2001-2003'" in broken.problem.message


def test_a_port_that_a_range_has_with_another_backend_is_unclear() -> None:
    entries = port_lists.parse({TCP: "1-3, 2:80"})

    assert [it.host for it in entries if it.problem] == ["tcp:2"]


@pytest.mark.parametrize("value", ["", " ", "[]", None])
def test_an_empty_list_has_no_port(value: str | None) -> None:
    assert port_lists.parse({TCP: value}) == []


@pytest.mark.parametrize(
    ("value", "facts"),
    [
        *((it, [65535]) for it in ("0", "65536:80", "0-3", "65535-65536", "1-999999999")),
        ("2458-2456", []),
        ("1-3:3-1", []),
        ("1-1001", [1000]),
        *((it, []) for it in ("1-3:80", "1-3:ssh", "1:1-3", "1-3:1-999999999")),
        ("1-3/udp", [f"{PREFIX}udp-ports"]),
        ("53/udp", [f"{PREFIX}udp-ports"]),
        ("${PORT}:80", ["${PORT}"]),
        ("1," * 3000, [4096]),
        *(
            (value, ["15432:5432"])
            for value in ("ssh", "15432 5432", "1:", ":1", "1:2:3", "-1", "1-", "٥٣", "true")
        ),
    ],
    ids=lambda it: it[:20] if isinstance(it, str) else "",
)
def test_a_broken_entry_says_what_is_wrong(value: str, facts: list[object]) -> None:
    (entry,) = port_lists.parse({TCP: value})

    assert entry.backend is None
    assert says(entry.problem.message, *facts)
