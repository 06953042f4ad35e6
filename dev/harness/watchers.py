"""Asks a running `pic watch` what it has done, for the tests and the benchmarks."""

import re
from collections.abc import Iterable
from contextlib import closing
from http.client import HTTPConnection

# How many runs have ended. A check that finds nothing to do starts none.
RUNS = "pic_run_duration_seconds_count"

_SECONDS = 60
_PORT = re.compile(r"/metrics\D+(\d+)")


def port_in(log: Iterable[str]) -> int | None:
    """Return the port of the metrics, which a watcher logs each time that it starts."""
    ports = [int(port) for line in log for port in _PORT.findall(line)]
    return ports[-1] if ports else None


def get(port: int, path: str) -> tuple[int, str]:
    """Return the status and the text of a page."""
    with closing(HTTPConnection("127.0.0.1", port, timeout=_SECONDS)) as connection:
        connection.request("GET", path)
        answer = connection.getresponse()
        return answer.status, answer.read().decode()


def samples(port: int) -> dict[str, float]:
    """Return what Prometheus would read, by the name and the labels of each sample."""
    lines = (line for line in get(port, "/metrics")[1].splitlines() if not line.startswith("#"))
    return {name: float(value) for name, _, value in (line.rpartition(" ") for line in lines)}
