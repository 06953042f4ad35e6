"""Proposes the annotations under which pic would keep a resource as it is. No I/O.

A proposal is only a guess until a plan has confirmed it, so this module refuses only what it cannot
write down. Requests keep their way: a host behind a proxy opts in there, and any other host gets a
new Ingress.
"""

import json
import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import NamedTuple

from pic.core import wording
from pic.core.frozen import frozen
from pic.core.json_values import Raw
from pic.model import names
from pic.model.backends import Backend
from pic.model.ingress import ParentRef, Service
from pic.model.notices import Ref
from pic.model.plan import LiveResource
from pic.model.policy import lets_everyone_in
from pic.model.published import BY_ID
from pic.planning.hosts.gateway.attachment import entry_for
from pic.planning.hosts.proxies.proxy_service import unreserved
from pic.planning.sources import selection
from pic.planning.sources.annotations import PREFIX
from pic.settings.field import Scheme
from pic.settings.fields import ControllerEntry, GatewayEntry, GatewayTarget
from pic.settings.parse import Settings
from pic.targets.pangolin_api.importing.destinations import Destination

# Annotations without their prefix. One whose value is empty or false is left out.
Values = Mapping[str, object]
_PATH_TYPES = {"exact": "Exact", "regex": "ImplementationSpecific"}
_SCHEMES: Mapping[str | None, Scheme] = {it.value: it for it in Scheme}
# The names of annotations whose value may be secret, such as a dashboard's key for an API.
SECRET_NAME = re.compile(r"header|snippet|token|passw|key$", re.IGNORECASE)
_PLAIN_ITEM = re.compile(r"[\w*][\w*@./ -]*[\w*]")


class CannotMoveError(Exception):
    """pic cannot take over a resource as it is. The message says why."""


class Edit(NamedTuple):
    """Annotations for one object.

    Attributes:
        spec: That of a new Ingress; None for an object that exists.
        hosts: The hosts that an existing object names.
    """

    about: Ref
    annotations: Mapping[str, str]
    spec: Raw | None = None
    hosts: Sequence[str] = ()


@frozen
class ProposedMove:
    """What pic needs in order to take over one resource.

    Attributes:
        entry: What `pic:controllers` or `pic:gateways` lacks; None if they lack nothing.
        is_external: Whether a backend is a Service of the type ExternalName.
    """

    host: str
    edits: Sequence[Edit]
    entry: ControllerEntry | GatewayEntry | None = None
    is_external: bool = False

    def check_shared(self, edits: Mapping[str, Sequence[Edit]]) -> None:
        """Raise a `CannotMoveError` unless all hosts of its objects have the same `edits` there."""
        for edit in self.edits:
            if others := [it for it in edit.hosts if edit not in edits.get(it, ())]:
                raise CannotMoveError(
                    f"{edit.about.title} also has {others[0]}, which cannot move with the same"
                    " annotations. Split that object"
                )


def propose(live: LiveResource, destination: Destination, settings: Settings) -> ProposedMove:
    """Return the proposal for a public resource that pic has read completely.

    Raises:
        CannotMoveError: No object of the cluster could describe it.
    """
    targets, tunnel = live.spec.targets, live.spec.tunnel
    if not targets:
        raise CannotMoveError("it has no enabled target")
    if tunnel is None:
        raise CannotMoveError("its sites have different targets, and pic gives each the same")
    if outside := [it.ip for it in targets if it.ip not in destination.services]:
        raise CannotMoveError(
            f"pic cannot match {outside[0]} to one Service. If it is one, name its site with"
            " --site. Otherwise see"
            f" {wording.command('help')} migrating#a-machine-outside-the-cluster"
        )
    services = [destination.services[it.ip] for it in targets]
    if len({it.namespace for it in services}) > 1:
        raise CannotMoveError("it leads to several namespaces, and an Ingress has only one")

    values: dict[str, object] = {}
    has_own_tunnel = any(it.tunnel for it in settings.controllers) or any(
        it.tunnel for it in settings.gateways
    )
    if has_own_tunnel or tunnel.name != settings.default_tunnel:
        values["tunnel-name"] = _listed(tunnel.sites)
    if port := live.port:
        values[f"{port.protocol}-ports"] = f"{port.number}:{targets[0].port}"
        about = Ref(names.SERVICE, services[0].namespace, services[0].name)
        edits = [Edit(about, _annotations(values))]
    elif destination.proxy:
        return _opting_in(live, destination, {**values, **_of_host(live)}, settings)
    else:
        edits = list(_new_ingresses(live, services, {**values, **_of_host(live)}, settings))
    return ProposedMove(live.host, edits, is_external=any(it.external for it in services))


def _of_host(live: LiveResource) -> Values:
    """Return the annotations of a whole host. A password gets none, since nobody can read it."""
    policy = live.policy
    values: dict[str, object] = {
        # Also for false, so that `pic:defaultLogin` adds no login.
        "sso": str(policy.sso).lower(),
        "sso-roles": policy.sso and _listed(policy.roles),
        "sso-users": policy.sso and _listed(policy.users),
        "whitelist-emails": _listed(policy.emails or ()),
        # pic enables what it has, so a block keeps a disabled host closed.
        "block-access": policy.blocked or not policy.enabled,
    }
    # In an annotation, a rule that lets everyone in would look intended.
    if not lets_everyone_in(policy.rules):
        values["rules"] = "".join(f"- {_item(str(it))}\n" for it in policy.rules)
    options = live.spec.access.pass_through
    values |= {it.annotation: value for it, value in options.items()}
    # The annotation would turn on the login, and it takes only a name.
    if not policy.sso or options.provider.startswith(BY_ID):
        values["sso-provider"] = None
    return values


def _opting_in(
    live: LiveResource, destination: Destination, values: Values, settings: Settings
) -> ProposedMove:
    """Return the proposal for a host whose backend is a proxy."""
    host, target = live.host, live.spec.targets[0]
    service, scheme = destination.services[target.ip], _SCHEMES.get(target.method)
    address = f"{service.namespace}/{service.name}:{target.port}"
    routes = [it for it in destination.routes if it.host == host]
    if not routes:
        raise CannotMoveError(f"its requests reach no route for {host} that pic can see")
    annotations = _annotations({"enabled": True, **values})
    annotations = {key: annotations[key] for key in unreserved(annotations)}
    sources = {it.about: it.source for it in routes}
    edits = [Edit(at, annotations, hosts=it.hosts) for at, it in sources.items() if it]

    classes = destination.proxy.classes if destination.proxy else ()
    listeners = [it.listener for it in routes if it.listener]
    if listeners and (len(listeners) == len(routes) or not classes):
        gateway = listeners[0].gateway.source.about
        if entry_for(ParentRef(gateway.kind, gateway.namespace, gateway.name), settings.gateways):
            return ProposedMove(host, edits)
        # Without this, pic would expose every route of the Gateway.
        edits.append(Edit(gateway, _annotations({"enabled": "false"})))
        entry = GatewayEntry(str(gateway), "", GatewayTarget.GATEWAY, address, scheme)
        return ProposedMove(host, edits, entry)
    if not classes:
        raise CannotMoveError(f"pic knows no ingress class of the proxy at {address}")

    name = next((it.class_name for it in routes if it.class_name in classes), classes[0])
    ingress = routes[0].source
    is_alone = ingress and ingress.hosts == (host,) and len(sources) == 1
    is_printable = ingress and not any(map(SECRET_NAME.search, ingress.annotations))
    if not (ingress and is_alone and is_printable and selection.class_of(ingress) == name):
        # An Ingress without `http` opts in the whole host, and no other host of those objects.
        about = Ref(names.INGRESS, routes[0].about.namespace, f"pangolin-{host}")
        edits = [Edit(about, annotations, {"ingressClassName": name, "rules": [{"host": host}]})]
    if any(it.class_name == name for it in settings.controllers):
        return ProposedMove(host, edits)
    return ProposedMove(host, edits, ControllerEntry(name, address, scheme=scheme))


def _new_ingresses(
    live: LiveResource, services: Sequence[Service], values: Values, settings: Settings
) -> Iterator[Edit]:
    """Yield one Ingress, or several if the targets differ in what an annotation sets."""
    groups: dict[tuple[tuple[str, str], ...], list[Raw]] = {}
    for target, service in zip(live.spec.targets, services, strict=True):
        annotations = _annotations({**values, **_of_target(target, service, settings)})
        path = target.path or "/"
        groups.setdefault(tuple(annotations.items()), []).append(
            {
                "path": path if target.match == "regex" else f"/{path.removeprefix('/')}",
                "pathType": _PATH_TYPES.get(target.match or "", "Prefix"),
                "backend": {"service": {"name": service.name, "port": {"number": target.port}}},
            }
        )
    for number, (pairs, paths) in enumerate(groups.items(), start=1):
        name = f"pangolin{number if number > 1 else ''}-{live.host}"
        rules = [{"host": live.host, "http": {"paths": paths}}]
        spec = {"ingressClassName": settings.ingress_classes[0].rstrip("*"), "rules": rules}
        yield Edit(Ref(names.INGRESS, services[0].namespace, name), dict(pairs), spec)


def _of_target(target: Backend, service: Service, settings: Settings) -> Values:
    """Return the annotations that apply only to the paths of their own Ingress."""
    has_other_scheme = target.method != settings.backend_scheme or any(
        it.app_protocol for it in service.ports
    )
    values: dict[str, object] = {
        "backend-scheme": has_other_scheme and _SCHEMES.get(target.method),
        "path-regex": target.match == "regex",
        "rewrite-type": target.rewrite_type,
        "rewrite-path": target.rewrite_type and target.rewrite,
    }
    # pic leaves a check alone that it cannot describe, which has no path.
    if (check := target.health) and check.path:
        is_tcp = check.mode == "tcp"
        values |= {
            "health-check-mode": is_tcp and check.mode,
            "health-check-path": not is_tcp and check.path,
            "health-check-interval": check.interval,
            "health-check-port": check.port,
            "health-check-status": check.status,
        }
    return values


def _annotations(values: Values) -> dict[str, str]:
    return {PREFIX + key: "true" if it is True else str(it) for key, it in values.items() if it}


def _listed(items: Iterable[str]) -> str:
    return ", ".join(map(_item, items))


def _item(text: str) -> str:
    """Return an item of a list, in quotes if it could be taken for several or for a comment."""
    return text if _PLAIN_ITEM.fullmatch(text) else json.dumps(text, ensure_ascii=False)
