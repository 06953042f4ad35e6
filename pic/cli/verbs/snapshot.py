"""Implements `pic snapshot`: saves the cluster's objects, for runs without credentials."""

import argparse
import sys
from collections.abc import Mapping
from dataclasses import replace
from pathlib import Path

from pic.cli import common
from pic.cluster import listing
from pic.core import wording
from pic.model.read_failures import require_read
from pic.planning import read_failures
from pic.planning.hosts import api_host
from pic.run import readers, servers
from pic.snapshot import snapshot_file

STDOUT = "-"


def add(verbs: common.Verbs) -> None:
    """Add the verb."""
    pic = wording.get_renderer().program
    verb = common.add_verb(
        verbs,
        "snapshot",
        f"Write everything that pic reads from the cluster to a file. {pic} plan and {pic} diff"
        " use the file with --snapshot, for example for a pull request from a fork, whose job must"
        " not have credentials of the cluster.\n\n"
        "The file contains no Secrets, and only the annotations that pic reads. If pic cannot read"
        " the whole cluster, it writes nothing. If pic cannot read a target, it notes that in the"
        " file and exits with code 5. So does every run that uses the file.",
        f"  {pic} snapshot --stack prod --out prod.json\n"
        f"  {pic} diff --stack prod --snapshot prod.json --manifests deploy/",
    )
    verb.add_argument(
        "--out",
        default=STDOUT,
        metavar="FILE",
        help="write the snapshot to a file (default: standard output)",
    )
    verb.set_defaults(run=run)


def run(options: argparse.Namespace, environment: Mapping[str, str]) -> int:
    """Write the snapshot."""
    _, config = common.load_stack(options, environment)
    common.print_progress(options, "reading the cluster")
    transport = listing.connect(config.settings, environment)
    raw = readers.read_raw_snapshot(transport, config.settings, environment)
    raw = readers.read_ingress_classes(raw, transport)
    snapshot = readers.assemble_snapshot(raw)
    secrets = readers.Reading(snapshot, transport).read_secrets(snapshot, config.settings).secrets
    warned = {key: secret for key, secret in secrets.items() if secret.warnings}
    raw = replace(raw, servers=servers.find_server_names(transport, environment), secrets=warned)
    text = snapshot_file.render(raw, config.settings)
    if options.out == STDOUT:
        sys.stdout.write(text)
    else:
        snapshot_file.write(text, Path(options.out))
    require_read(
        read_failures.list_read_failures(api_host.explain_api_failure(snapshot, config.settings))
    )
    return 0
