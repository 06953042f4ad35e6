"""Implements `pic history`: says who exposed, changed and removed a host, and when."""

import argparse
import sys
from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace
from datetime import date
from difflib import get_close_matches
from pathlib import Path

from pic.backend import location
from pic.cli import common, screen
from pic.cluster import listing
from pic.core import windows, wording
from pic.core.errors import ClusterError, SettingsError
from pic.core.text import format_json, make_visible
from pic.model.host_kinds import HostKind
from pic.model.register import Register
from pic.planning.explain import past
from pic.planning.explain.past import HostHistory
from pic.report.explain import history as report
from pic.run.stack_config import StackConfig
from pic.settings.kinds import CONFIG_MAP
from pic.settings.stack_file import PROJECT
from pic.snapshot.register import read as read_registers
lazy from pic.engine.outcome import history as backend

FORMATS: Mapping[str, Callable[[HostHistory, HostKind], str]] = {
    "text": lambda known, kind: f"{report.render(known, screen.read_width(sys.stdout), kind)}\n",
    "json": lambda known, _: format_json(report.as_json(known)) + "\n",
    "csv": lambda known, _: report.as_csv(known),
}
MOST = 1000
USUAL = 50
MOST_NEAR = 3
LONGEST_SHOWN = 100


def add(verbs: common.Verbs) -> None:
    """Add the verb."""
    pic = wording.get_renderer().program
    verb = common.add_verb(
        verbs,
        "history",
        "Show when each host and DNS record was exposed, changed, moved or removed. Each line"
        " says who deployed the change, from which commit and job, and which held changes they"
        " approved. pic reads this from the state backend and from its register in the cluster."
        " This command changes nothing.",
        f"  {pic} history --stack prod\n"
        f"  {pic} history --stack prod shop.example.com\n"
        f"  {pic} history --stack prod --since 2026-01-31\n"
        f"  {pic} history --stack prod --output csv > history.csv",
    )
    verb.add_argument("host", nargs="?", default="", metavar="HOST", help="show only this host")
    verb.add_argument(
        "--last",
        type=count,
        default=USUAL,
        metavar="N",
        help=f"read the newest N deployments, at most {MOST} (default: {USUAL})",
    )
    verb.add_argument(
        "--since",
        type=_parse_day,
        default="",
        metavar="DAY",
        help="show only what happened on this day (UTC) or later, such as 2026-01-31",
    )
    verb.add_argument(
        "--output", choices=tuple(FORMATS), default="text", help="output format (default: text)"
    )
    verb.set_defaults(run=run)


def _parse_day(value: str) -> str:
    """Parse a day.

    Raises:
        argparse.ArgumentTypeError: It is no day.
    """
    try:
        return value and date.fromisoformat(value).isoformat()
    except ValueError as error:
        raise argparse.ArgumentTypeError(f"{value!r} is not a date such as 2026-01-31") from error


def count(value: str) -> int:
    """Parse how many deployments to show. argparse shows this function's name in its error message.

    Raises:
        argparse.ArgumentTypeError: It is out of range.
        ValueError: It is no number.
    """
    number = int(value)
    if not 1 <= number <= MOST:
        raise argparse.ArgumentTypeError(f"{value!r} is not a number from 1 to {MOST}")
    return number


def run(options: argparse.Namespace, environment: Mapping[str, str]) -> int:
    """Print the history."""
    stack, config = common.load_stack(options, environment)
    common.print_progress(options, "reading the history")
    remarks: list[str] = []
    register = _read_stack_register(config, environment, remarks)
    known = read_history(stack, register, environment, options.last, remarks)
    if options.host:
        known = _select_host_history(known, options.host)
    recent = tuple(happening for happening in known.happenings if happening.time >= options.since)
    kind = config.settings.capabilities.host_kind
    if options.output == "text" and not kind.object_kind:
        recent = tuple(map(report.without_object, recent))
    sys.stdout.write(FORMATS[options.output](replace(known, happenings=recent), kind))
    return 0


def read_history(
    stack: str,
    register: Register,
    environment: Mapping[str, str],
    last: int,
    remarks: Sequence[str] = (),
) -> HostHistory:
    """Return the history of the hosts, from the state backend and the register.

    Args:
        stack: The stack.
        register: Its register.
        environment: Holds the credentials of the backend.
        last: How many deployments to read.
        remarks: A line for each thing that could not be read so far.
    """
    windows.refuse("reading the history of a stack")
    url = location.find_backend_url(Path.cwd(), environment)
    reading = backend.read(url, PROJECT, stack.rpartition("/")[2], last)
    said = [*reading.remarks, *remarks]
    if wording.get_renderer().is_scheduled:
        said.append(
            "the runs of the scheduled job are missing here, because that job keeps a state of its"
            " own. Its logs say what it has changed"
        )
    known = past.build_history(
        reading.deployments, reading.happenings, register, said, reading.unmade
    )
    return replace(known, older=reading.older)


def _read_stack_register(
    config: StackConfig, environment: Mapping[str, str], remarks: list[str]
) -> Register:
    """Return the register; without a cluster the history of the stack is all there is."""
    try:
        objects = listing.read_register(
            listing.connect(config.settings, environment), config.settings
        )
    except ClusterError as error:
        remarks.append(f"the register cannot be read: {error}")
        return Register()
    return read_registers(objects.get(CONFIG_MAP, ())).get(config.label, Register())


def _select_host_history(known: HostHistory, host: str) -> HostHistory:
    """Return the past of one host.

    Raises:
        SettingsError: Nothing is known about it.
    """
    name = host.lower().rstrip(".")
    found = past.select_host_history(known, name)
    if found.happenings or name in known.never_created:
        return found
    shown = make_visible(host[:LONGEST_SHOWN])
    near = get_close_matches(host[:LONGEST_SHOWN], sorted(known.hosts), n=MOST_NEAR)
    hint = f" (did you mean {' or '.join(map(make_visible, near))}?)" if near else ""
    unknown = f"the history has no entry for {shown}{hint}. {report.describe_horizon(known)}"
    raise SettingsError([unknown, *map(make_visible, known.remarks)])
