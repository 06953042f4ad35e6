"""An idle watcher keeps nothing of its last plan."""

import sys

from pic.model import names
from pic.watch import memory


def test_no_cache_keeps_a_host_after_trimming() -> None:
    host = "WEB.example.com".lower()
    references = sys.getrefcount(host)
    memory.trim()
    names.normalise_host(host)
    names.find_registrable_domain(host)
    assert sys.getrefcount(host) > references

    memory.trim()

    assert sys.getrefcount(host) == references
