"""Implements `pic doctor`: checks everything that a run needs."""

import argparse
import contextlib
import signal
import socket
from collections.abc import Iterator, Mapping
from datetime import UTC, datetime
from pathlib import Path

from pic.cli import common, doctor


def add(verbs: common.Verbs) -> None:
    """Add the verb."""
    verb = common.add(
        verbs,
        "doctor",
        "Check the Pulumi CLI, the project, the stack, the cluster, Pi-hole and the state backend."
        " This asks no questions, and changes nothing without --self-test. Each failed check comes"
        " with its remedy, and does not stop the others.\n\n"
        "Exit codes: 0 if nothing failed; 2 if you have to change settings or the environment;"
        " 5 for any other failure.",
        "  pic doctor --stack prod\n"
        "  pic doctor --stack prod --self-test    after an update of Pangolin\n"
        "  pic doctor --output json | jq '.checks[] | select(.verdict == \"fail\")'",
    )
    common.add_output(verb)
    verb.add_argument(
        "--self-test",
        action="store_true",
        help="with the target pangolin-api: create resources that lead nowhere, set and remove each"
        " kind of access, read each back, and delete the resources",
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
    )
    findings = []
    # The self-test cleans up after an interrupt, so SIGTERM has to be one too.
    with _terminable() if options.self_test else contextlib.nullcontext():
        for finding in doctor.examine(context):
            common.progress(options, f"checked {finding.name}")
            findings.append(finding)
    print(doctor.as_json(findings) if options.output == "json" else doctor.as_text(findings))
    return doctor.exit_code(findings)


@contextlib.contextmanager
def _terminable() -> Iterator[None]:
    before = signal.signal(signal.SIGTERM, signal.default_int_handler)
    try:
        yield
    finally:
        signal.signal(signal.SIGTERM, before)
