"""Implements `pic site`: creates a site in Pangolin, and prints the manifest of its newt."""

import argparse
import sys
from collections.abc import Mapping
from dataclasses import replace
from pathlib import Path
from urllib.parse import urlsplit

import yaml

from pic.cli import common
from pic.cli.setup import newt
from pic.cluster import listing, newt_secrets
from pic.core import wording
from pic.core.errors import SettingsError
from pic.core.pangolin_proxy import choose_proxy
from pic.model import api_urls
from pic.model.names import is_label_name
from pic.planning.guard import refusals as guard
from pic.run import stack_config
from pic.settings.parse import Settings
from pic.settings.stack_file import list_stacks
from pic.targets.pangolin_api import provisioning

# The name is also part of the names of a Secret, a Deployment and its pods.
LONGEST_NAME = 40
_DASHBOARD = "the URL of Pangolin's dashboard"


def add(verbs: common.Verbs) -> None:
    """Add the verb."""
    pic = wording.get_renderer().program
    verb = common.add_verb(
        verbs,
        "site",
        "Create a site in Pangolin for the current cluster, and print the Deployment of newt, the"
        " program that connects the site. Pass the output to kubectl apply.\n\n"
        "pic first stores new credentials for newt in the Secret newt-NAME, and then creates the"
        " site. Back that Secret up, because Pangolin cannot show the credentials again. The"
        " output contains no secret. You can repeat the command safely, and pic never deletes a"
        " site.\n\n"
        "pic reads the API key from PANGOLIN_API_KEY, and the key needs the permission Create"
        " Site. In a project, pic takes the URL of the API and the organisation from the stack.",
        f"  {pic} site home | kubectl apply -f -\n"
        f"  {pic} site home --pangolin-url https://pangolin.example.com --pangolin-org acme",
    )
    verb.add_argument("name", metavar="NAME", help="the name of the site")
    verb.add_argument(
        "--endpoint",
        metavar="URL",
        help=f"{_DASHBOARD}, if the API has a host of its own",
    )
    verb.add_argument(
        "--namespace",
        type=common.parse_namespace,
        default="pic",
        metavar="NAME",
        help="the existing namespace for the Secret and for newt (default: pic)",
    )
    verb.add_argument(
        "--pangolin-url",
        metavar="URL",
        help="the URL of Pangolin's dashboard or its Integration API",
    )
    verb.add_argument("--pangolin-org", metavar="ID", help="the id of the organisation in Pangolin")
    verb.set_defaults(run=run)


def run(options: argparse.Namespace, environment: Mapping[str, str]) -> int:
    """Create the site and its Secret if they are missing, and print the manifest."""
    settings = _load_settings(options, environment)
    if problems := _find_flag_problems(options, settings):
        raise SettingsError(problems)
    transport = listing.connect(settings, environment)
    guard.check_cluster(listing.read_cluster_id(transport, settings), settings)
    settings = replace(settings, pangolin_url=provisioning.find_api_url(settings, environment))
    reader = provisioning.connect_to_pangolin(settings, environment)
    endpoint = options.endpoint or api_urls.find_dashboard_url(settings.pangolin_url)
    if not endpoint:
        raise SettingsError([f"the API has a host of its own, so add --endpoint, {_DASHBOARD}"])
    provisioning.check_endpoint(
        endpoint, settings.pangolin_ca, "--endpoint", choose_proxy(environment)
    )
    name = options.name
    secret = newt_secrets.NewtSecret(
        transport, options.namespace, newt_secrets.format_secret_name(name)
    )
    is_new = provisioning.ensure_site(reader, name, secret)
    done = f"created the site {name}" if is_new else f"the site {name} exists already"
    common.print_message(
        options, f"{done}. Back up the {secret}, which has the credentials of its newt"
    )
    if settings.default_tunnel != name:
        common.print_message(
            options,
            f"to expose hosts through the site, run {wording.format_command('init')} --site {name}",
        )
    manifest = newt.build_deployment(name, options.namespace, endpoint.rstrip("/"))
    yaml.safe_dump(manifest, sys.stdout, sort_keys=False)
    return 0


def _load_settings(options: argparse.Namespace, environment: Mapping[str, str]) -> Settings:
    """Return the settings of the stack, if there is one, overridden by the flags."""
    root = Path.cwd()
    stack = options.stack or (
        stack_config.find_only_stack(root, environment) if list_stacks(root) else None
    )
    flags = {"pangolinUrl": options.pangolin_url, "pangolinOrg": options.pangolin_org}
    pairs = [*options.config, *(f"{key}={value}" for key, value in flags.items() if value)]
    return stack_config.load(root, stack, pairs, environment).settings


def _find_flag_problems(options: argparse.Namespace, settings: Settings) -> list[str]:
    endpoint = urlsplit(options.endpoint or "")
    is_url = endpoint.scheme in ("http", "https") and endpoint.netloc and "@" not in endpoint.netloc
    checks = (
        (
            is_label_name(options.name) and len(options.name) <= LONGEST_NAME,
            f"the name of a site may have up to {LONGEST_NAME} small letters, digits and hyphens",
        ),
        (
            is_url or options.endpoint is None,
            "--endpoint must be an http or https URL without user and password",
        ),
        (
            options.namespace not in ("", "default"),
            "newt's secret can change the whole organisation, so it must not be in the namespace"
            " default. Name a namespace of the platform team with --namespace",
        ),
        (settings.pangolin_url, "name Pangolin with --pangolin-url URL"),
        (settings.pangolin_org, "name the organisation with --pangolin-org ID"),
    )
    return [problem for is_met, problem in checks if not is_met]
