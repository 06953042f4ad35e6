"""Finds the Gateways of a cluster for `pic init`, and offers them."""

import json
from collections.abc import Sequence
from contextlib import suppress

from pic.cli.setup.controllers import WARNING
from pic.cli.setup.questions import confirm
from pic.cluster import listing
from pic.cluster.listing import Listing, Transport
from pic.core import wording
from pic.core.errors import ClusterError
from pic.core.json_values import Raw
from pic.model.gateways import Gateway
from pic.planning.hosts.gateway.services import GatewayServices
from pic.settings.kinds import BY_NAME, GATEWAY, GATEWAY_CLASS, SERVICE
from pic.settings.parse import Settings
from pic.snapshot import assemble
from pic.targets.base.setup import Ask

_QUESTION = (
    "Answer no for a Gateway that serves only your local network.",
    "May ALL its HTTPRoutes go out to the internet through Pangolin? [y/N] ",
)


def offer(
    transport: Transport, settings: Settings, ask: Ask
) -> tuple[dict[str, object], list[str]]:
    """Return the settings for the Gateways that the user wants, or else lines about them."""
    objects = {GATEWAY: _fetch_objects(transport, GATEWAY)}
    if not objects[GATEWAY]:
        return {}, []
    objects.update({kind: _fetch_objects(transport, kind) for kind in (GATEWAY_CLASS, SERVICE)})
    snapshot = assemble.build_snapshot(assemble.RawSnapshot(objects))
    services = GatewayServices(snapshot)
    gateways = [gateway for gateway in snapshot.gateways if _is_usable(gateway, settings)]
    chosen = []
    lines = []
    warning: Sequence[str] = WARNING
    for gateway in gateways:
        name = str(gateway.source.about)
        found = services.find_services(gateway)
        if not found and not gateway.has_status:
            lines.append(
                f"The Gateway {name} has no controller."
                f" Read {wording.format_command('help')} gateway-api."
            )
            continue
        place = f" at {found[0].namespace}/{found[0].name}" if len(found) == 1 else ""
        has = f"The cluster has the Gateway {name}{place}."
        question = "\n".join((has, *warning, *_QUESTION))
        warning = ()
        if not confirm(ask, question):
            lines.append(has)
            continue
        chosen.append(_make_gateway_entry(name))
        if not place:
            lines.append(
                f"pic cannot tell the Service of {name}. Add service to"
                f" {wording.name_setting('gateways')}."
            )
    sources = list(dict.fromkeys([*map(str, settings.sources), "httproute"]))
    if chosen:
        return {"sources": sources, "gateways": chosen}, lines
    if any(gateway.has_status or services.find_services(gateway) for gateway in gateways):
        # The command names no Gateway, because pic cannot tell which of them are internal.
        entries = json.dumps([_make_gateway_entry("NAMESPACE/NAME")])
        flags = f"--config sources={','.join(sources)} --config 'gateways={entries}'"
        lines += [
            "To expose all routes of a Gateway that is meant for the internet, read",
            f"{wording.format_command('help')} keep-your-ingress-controller, and run:",
            f"  {wording.format_stack_command('init')} {flags}",
        ]
    return {}, lines


def _make_gateway_entry(name: str) -> dict[str, str]:
    return {"gateway": name, "target": "gateway"}


def _is_usable(gateway: Gateway, settings: Settings) -> bool:
    if settings.namespaces and gateway.source.namespace not in settings.namespaces:
        return False
    return any(listener.protocol in ("HTTP", "HTTPS") for listener in gateway.listeners)


def _fetch_objects(transport: Transport, kind: str) -> Sequence[Raw]:
    # The offer is only a convenience, so an account without these permissions does without it.
    with suppress(ClusterError):
        return listing.list_objects(transport, Listing(BY_NAME[kind]))
    return ()
