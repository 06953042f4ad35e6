"""Searches random set-ups for one in which a real Traefik contradicts pic's plan."""

import argparse
import sys
from collections import Counter

from dev.setup import programs
from dev.toolchain.context import Context
from tests.traefik import failures, setups
from tests.traefik.checks import Check, Result, judge
from tests.traefik.stage import new_stage


def _options():
    parser = argparse.ArgumentParser(prog="python -m tests.traefik", description=__doc__)
    add = parser.add_argument
    add("--count", type=int, default=500, help="the number of set-ups (default: 500)")
    add("--seed", type=int, default=1, help="each seed makes other set-ups (default: 1)")
    add("--first", type=int, default=0, help="the number of the first set-up (default: 0)")
    add("--survey", action="store_true", help="go on after a violation, and print no YAML")
    return parser.parse_args()


def _say(line):
    sys.stdout.write(f"{line}\n")
    sys.stdout.flush()


def _search(stage, options):
    total = Result()
    for number in range(options.first, options.first + options.count):
        setup = setups.draw(options.seed, number)
        result, _ = judge(stage, setup)
        total.add(result)
        for check, text in result.violations:
            _say(f"# Set-up {number} breaks {check.name}: {text}")
        if result.violations and not options.survey:
            check, _ = result.violations[0]
            _say(failures.as_yaml(stage, failures.shortened(stage, setup, check)))
            break
    return total


def _main():
    options = _options()
    traefik = programs.traefik.find(Context())
    if traefik is None:
        sys.exit(f"no {programs.traefik.package}: run `make servers` with micromamba")
    with new_stage(traefik) as stage:
        total = _search(stage, options)
    _say(f"# Hosts: {', '.join(f'{count} {fate}' for fate, count in total.hosts.most_common())}")
    broken = Counter(check for check, _ in total.violations)
    for check in Check:
        _say(f"# {broken[check]} of {total.applied[check]} hosts break {check.name}: {check}")
    return int(bool(broken))


if __name__ == "__main__":
    sys.exit(_main())
