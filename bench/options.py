"""Reads from the environment what `make bench` measures. No I/O."""

from collections.abc import Mapping
from dataclasses import dataclass

from bench.errors import BenchError

ROWS = ("plan", "first", "nothing", "change", "watcher", "stacks", "rejected")


@dataclass(frozen=True, slots=True)
class Options:
    """Says how much to measure.

    Attributes:
        hosts: The sizes, in the order in which they are measured.
        rounds: The number of rounds; a figure is the median of them.
        naive_rounds: The rounds of the naive program; 0 skips it.
        watch_rounds: The Ingresses that the watcher gets at the largest size.
        plan_hosts: The size at which plan and guard are measured.
        plain: Whether to use plain `pulumi up` instead of `pic up`.
    """

    rows: tuple[str, ...] = ROWS
    hosts: tuple[int, ...] = (50, 500)
    rounds: int = 3
    naive_rounds: int = 3
    watch_rounds: int = 9
    plan_hosts: int = 5_000
    plain: bool = False


def read_options(environment: Mapping[str, str]) -> Options:
    """Read the variables that bench/README.md lists.

    Raises:
        BenchError: One of them has a value that is not allowed.
    """

    def number(name: str, default: int, least: int = 1) -> int:
        return _number(name, environment.get(name) or str(default), least)

    def words(name: str, default: tuple[object, ...]) -> list[str]:
        text = environment.get(name) or ",".join(map(str, default))
        return [*dict.fromkeys(word.strip() for word in text.split(","))]

    for name in ("BENCH_GROWTH", "BENCH_LARGE"):
        if environment.get(name, "") not in ("", "0"):
            raise BenchError(f"{name} is not read: add its sizes to BENCH_HOSTS, with commas")
    driver = environment.get("BENCH_PIC") or "pic"
    if driver not in ("pic", "pulumi"):
        raise BenchError(f"BENCH_PIC is {driver}; allowed: pic, pulumi")
    rows, usual = words("BENCH_ROWS", ROWS), Options()
    if not set(rows) <= set(ROWS):
        raise BenchError(f"BENCH_ROWS is {environment['BENCH_ROWS']}; allowed: {', '.join(ROWS)}")
    rounds = number("BENCH_ROUNDS", usual.rounds)
    return Options(
        rows=tuple(row for row in ROWS if row in rows),
        hosts=tuple(_number("BENCH_HOSTS", it, 1) for it in words("BENCH_HOSTS", usual.hosts)),
        rounds=rounds,
        naive_rounds=min(rounds, number("BENCH_NAIVE_ROUNDS", rounds, 0)),
        watch_rounds=number("BENCH_WATCH_ROUNDS", usual.watch_rounds),
        plan_hosts=number("BENCH_GUARD_HOSTS", usual.plan_hosts),
        plain=driver == "pulumi",
    )


def _number(name: str, text: str, least: int) -> int:
    if not text.strip().isdecimal() or int(text) < least:
        raise BenchError(f"{name} is {text}; allowed: whole numbers from {least}")
    return int(text)
