"""Tests the lists of ports, as people write them."""

import pytest

from pic.planning.hosts import port_lists
from pic.planning.sources.annotations import PREFIX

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
    entries = [it[1:] for it in port_lists.read({TCP: value})]

    assert entries == [("tcp:15432", 5432, None), ("tcp:2222", "ssh", None), ("tcp:53", 53, None)]


@pytest.mark.parametrize("value", ["", " ", "[]", None])
def test_an_empty_list_has_no_port(value: str | None) -> None:
    assert port_lists.read({TCP: value}) == []


@pytest.mark.parametrize(
    ("value", "words"),
    [
        ("0", "must be from 1 to 65535"),
        ("65536:80", "must be from 1 to 65535"),
        ("53/udp", f"belongs in {PREFIX}udp-ports"),
        ("${PORT}:80", "not filled in"),
        ("1," * 3000, "over 4096 characters"),
        *(
            (value, "such as 15432:5432")
            for value in ("ssh", "15432 5432", "1:", ":1", "1:2:3", "-1", "1-9", "٥٣", "true")
        ),
    ],
    ids=lambda it: it[:20],
)
def test_a_broken_entry_says_what_is_wrong(value: str, words: str) -> None:
    (entry,) = port_lists.read({TCP: value})

    assert entry.backend is None
    assert words in entry.problem.message
