"""Implements `pic doctor`: checks everything that a run needs."""

import argparse
import contextlib
import shutil
import signal
import socket
import sys
from collections.abc import Iterator, Mapping
from datetime import UTC, datetime
from pathlib import Path

from pic.cli import common, doctor
from pic.core import resolver, wording


def add(verbs: common.Verbs) -> None:
    """Add the verb."""
    pic = wording.get_renderer().program
    verb = common.add_verb(
        verbs,
        "doctor",
        "Check the Pulumi CLI, the project, the stack, the cluster, Pangolin, Pi-hole and the state"
        " backend. pic asks no questions, and changes nothing unless you pass --self-test.\n\n"
        "A check is marked fail if it found something that stops a run, and warn if it found a"
        " risk. An arrow points to what you can do about it.\n\n"
        "pic exits with code 0 if no check failed, even if there are warnings. It exits with code 2"
        " if you have to change a setting or the environment, and with code 5 after any other"
        " failure.",
        f"  {pic} doctor --stack prod\n"
        f"  {pic} doctor --stack prod --self-test    after an update of Pangolin\n"
        f"  {pic} doctor --output json | jq '.checks[] | select(.verdict == \"fail\")'",
    )
    common.add_output(verb)
    verb.add_argument(
        "--self-test",
        action="store_true",
        help="test the Integration API. pic creates temporary resources without a backend, tries"
        " each kind of protection on them, and deletes them",
    )
    verb.set_defaults(run=run)


def run(options: argparse.Namespace, environment: Mapping[str, str]) -> int:
    """Run the checks and print their findings."""
    context = doctor.DoctorContext(
        root=Path.cwd(),
        stack=options.stack,
        pairs=options.config,
        environment=environment,
        host=socket.gethostname(),
        now=datetime.now(UTC),
        self_test=options.self_test,
        resolve=resolver.resolve,
    )
    findings = []
    if not options.log_format:
        common.print_progress(options, "running the checks")
    # The self-test cleans up after an interrupt, so SIGTERM has to be one too.
    with _interrupt_on_sigterm() if options.self_test else contextlib.nullcontext():
        for finding in doctor.examine(context):
            if options.log_format:
                common.print_progress(options, f"checked {finding.name}")
            findings.append(finding)
    columns = shutil.get_terminal_size().columns if sys.stdout.isatty() else 0
    is_json = options.output == "json"
    print(doctor.as_json(findings) if is_json else doctor.as_text(findings, columns))
    return doctor.choose_exit_code(findings)


@contextlib.contextmanager
def _interrupt_on_sigterm() -> Iterator[None]:
    before = signal.signal(signal.SIGTERM, signal.default_int_handler)
    try:
        yield
    finally:
        signal.signal(signal.SIGTERM, before)
