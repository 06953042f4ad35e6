"""Tests what stands for the addresses of a list."""

import pytest

from pic.model.proxies import ELSEWHERE, coarsen_ranges


@pytest.mark.parametrize(
    ("written", "expected"),
    [
        ("10.42.0.0/16 10.1.2.3", "10.0.0.0/8"),
        ("192.168.1.0/24 203.0.113.7 2001:db8::/32", ELSEWHERE),
        ("128.0.0.0/1", "172.16.0.0/12 192.168.0.0/16"),
        ("fd12::1%zone ::1", "::1/128 fc00::/7"),
        ("0.0.0.0/0 ::/0", "0.0.0.0/0 ::/0"),
        ("10.0.0.0/8 ${LAN}", ""),
    ],
)
def test_ranges_become_well_known_blocks_that_stand_for_themselves(written, expected):
    coarse = coarsen_ranges(written.split())

    assert coarse == coarsen_ranges(coarse) == tuple(expected.split())
