"""Finds the ingress controllers of a cluster for `pic init`, and offers them."""

import json
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress

from pic.cli.setup.questions import confirm
from pic.cluster import listing
from pic.cluster.listing import Listing, Transport
from pic.core import wording
from pic.core.errors import ClusterError
from pic.core.json_values import Raw
from pic.planning.sources import selection
from pic.settings.field import Tenants
from pic.settings.kinds import BY_NAME, INGRESS_CLASS, SERVICE
from pic.settings.parse import Settings
from pic.snapshot.loose import get_maps, get_str
from pic.targets.base.setup import Ask

_NAME = "app.kubernetes.io/name"
_HTTPS = 443
WARNING = (
    "The controller sees every visitor with the address of newt, which is inside the",
    "cluster. pic cannot see an address allow list in the controller's global configuration. Such",
    "a list, and any application that trusts private addresses, will trust every visitor.",
    "pic reads the policies only of Traefik, ingress-nginx and Envoy Gateway.",
)

type Entry = Mapping[str, str]


def offer(transport: Transport, settings: Settings, ask: Ask) -> tuple[list[Entry], list[str]]:
    """Return the entries for `pic:controllers` that the user wants, and lines about the others."""
    chosen = []
    lines = []
    for at, entry in enumerate(find_controllers(transport, settings)):
        warning = () if at else WARNING
        has = f"The cluster has the ingress controller {entry['class']} at {entry['service']}."
        question = "May its Ingresses go out through Pangolin if they opt in with an annotation?"
        if confirm(ask, "\n".join((has, *warning, f"{question} [y/N] "))):
            chosen.append(entry)
            continue
        lines += [
            f"{has} To expose",
            f"some of its Ingresses, read {wording.format_command('help')}"
            " keep-your-ingress-controller, and run:",
            f"  {wording.format_stack_command('init')} --config"
            f" 'controllers={json.dumps([entry])}'",
        ]
    return chosen, lines


def list_advice(settings: Settings) -> Sequence[str]:
    """Return the lines that warn the user of a stack with controllers."""
    if not settings.controllers:
        return ()
    needs_policy = settings.tenants is Tenants.MANY and settings.host_policy is None
    policy = (
        "pic exposes no host of an ingress controller until you set"
        f" {wording.name_setting('hostPolicy')}."
    )
    return ("", *WARNING, *[policy] * needs_policy)


def find_controllers(transport: Transport, settings: Settings) -> Iterator[Entry]:
    """Yield each class of another controller that has exactly one Service for HTTPS."""
    # The offer is only a convenience, so an account without these permissions does without it.
    with suppress(ClusterError):
        classes = listing.list_objects(transport, Listing(BY_NAME[INGRESS_CLASS]))
        others = [
            ingress_class
            for ingress_class in classes
            if not selection.is_ours(_get_name(ingress_class), settings)
        ]
        labelled = Listing(BY_NAME[SERVICE], label=_NAME)
        services = listing.list_objects(transport, labelled) if others else []
        for ingress_class in others:
            serving = [service for service in services if _serves_class(service, ingress_class)]
            if len(serving) == 1:
                place = f"{get_str(serving[0], 'metadata', 'namespace')}/{_get_name(serving[0])}"
                yield {"class": _get_name(ingress_class), "service": f"{place}:{_HTTPS}"}


def _serves_class(service: Raw, ingress_class: Raw) -> bool:
    """Say whether a Service has the labels that the controller's chart gives to its class too."""
    name = get_str(service, "metadata", "labels", _NAME)
    releases = [
        get_str(body, "metadata", "labels", "app.kubernetes.io/instance")
        for body in (service, ingress_class)
    ]
    is_named = name in get_str(ingress_class, "spec", "controller") or (
        name == get_str(ingress_class, "metadata", "labels", _NAME)
    )
    # The webhook of ingress-nginx has the same labels and the same port.
    ports = (
        port
        for port in get_maps(service, "spec", "ports")
        if "webhook" not in get_str(port, "name")
    )
    is_same = releases[1] in ("", releases[0])
    return bool(name) and is_named and is_same and any(port.get("port") == _HTTPS for port in ports)


def _get_name(body: Raw) -> str:
    return get_str(body, "metadata", "name")
