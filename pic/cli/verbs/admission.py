"""Implements `pic admission`: prints policies that make the API server refuse invalid sources."""

import argparse
from collections.abc import Mapping

import yaml

from pic.cli import common
from pic.core import wording
from pic.report.policies.admission import ValidationAction, build_policies

WIDTH = 100


def add(verbs: common.Verbs) -> None:
    """Add the verb."""
    pic = wording.get_renderer().program
    verb = common.add_verb(
        verbs,
        "admission",
        "Print a ValidatingAdmissionPolicy and its binding. With them, kubectl apply rejects an"
        " Ingress that has an invalid annotation of pic, or a host that pic:hostPolicy does not"
        " allow in its namespace. It also rejects a Service with a port that pic:portPolicy does"
        " not allow.\n\n"
        "The policy gives early feedback to the people who write Ingresses. pic checks every"
        " Ingress itself, with or without the policy. Apply the policy again after you change the"
        " settings. The cluster needs Kubernetes 1.30 or later.\n\n"
        "The policy lets some mistakes pass, such as an unknown annotation, a faulty access rule,"
        " an unknown role or user, and some invalid names, addresses and ports. It does not check"
        " the host of an Ingress that has the annotation subdomain or domain-name. It skips an"
        " Ingress without a class that is older than the default IngressClass.",
        f"  {pic} admission --stack prod --action warn | kubectl apply -f -   # at first\n"
        f"  {pic} admission --stack prod | kubectl apply -f -",
    )
    verb.add_argument(
        "--action",
        type=ValidationAction,
        choices=tuple(ValidationAction),
        default=ValidationAction.DENY,
        metavar="ACTION",
        help="deny (the default) refuses the Ingress; warn accepts it and warns its author;"
        " audit accepts it and writes to the audit log",
    )
    verb.set_defaults(run=run)


def run(options: argparse.Namespace, environment: Mapping[str, str]) -> int:
    """Print the policies."""
    stack, config = common.load_stack(options, environment)
    made = build_policies(config.settings, stack, options.action)
    print(yaml.safe_dump_all(made, sort_keys=False, width=WIDTH), end="")
    return 0
