"""Asks the engine for the objects that a program has given a component, and for their clusters."""

import asyncio
from collections.abc import Awaitable, Callable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from itertools import product

import grpc
import pulumi
from google.protobuf.json_format import MessageToDict
from pulumi.resource import DependencyResource
from pulumi.runtime.proto import resource_pb2
from pulumi.runtime.settings import get_monitor

from pic.component import wire
from pic.component.wire import UNKNOWN, GroupMembers
from pic.core import component_wording, wording
from pic.core.errors import EngineError, SettingsError
from pic.core.json_values import Raw, as_list, as_str
from pic.engine.drive import private_kubeconfig
from pic.model.names import GATEWAY_API, SERVICE, SOURCE_KINDS
from pic.model.notices import Ref
from pic.settings.kinds import BY_NAME, RESOURCE
from pic.snapshot.loose import get_map
from pic.snapshot.parse import lists_ports

_RELEASE = "kubernetes:helm.sh/v3:Release"
_ROUTES = tuple(f"kubernetes:{GATEWAY_API}/{version}:HTTPRoute" for version in ("v1", "v1beta1"))
_SHAPING = "name", "namespace", "labels", "annotations"

type LookUp = Callable[[str], Awaitable[Raw]]


@dataclass(frozen=True, slots=True)
class ProviderCluster:
    """The settings of a Kubernetes provider that choose its cluster.

    Attributes:
        kubeconfig: A path or the content of one; empty for the usual places.
        is_secret: Whether the program has marked the kubeconfig as a secret.
    """

    kubeconfig: str = field(default="", repr=False)
    context: str = ""
    is_secret: bool = field(default=False, compare=False)

    @property
    def has_content(self) -> bool:
        """Whether `kubeconfig` is the file itself."""
        return private_kubeconfig.is_content(self.kubeconfig)


@dataclass(frozen=True, slots=True)
class Object:
    """One object of the program, of a kind that pic reads.

    Attributes:
        body: As the engine has it; empty where only the name is known, as for a Helm release.
        provider: The URN of its provider.
        is_alone: Whether the program names it by itself, and not as a part of a chart.
        has_secret: Whether the program has marked a part of it as a secret.
    """

    urn: str
    ref: Ref
    body: Raw
    provider: str
    is_alone: bool = False
    has_secret: bool = False


@dataclass
class Given:
    """The objects that a component has been given.

    Attributes:
        look_up: Returns a resource by its URN, as `fetch_resource` does.
        unknown: The names of the resources that only a deployment will know in full.
        is_complete: Whether the names of all sources are known.
        released: The Services of Helm releases.
        has_unnamed_service: Whether the name of a Service is unknown.
        memberless: The names of the groups that have no list of members.
    """

    look_up: LookUp
    objects: list[Object] = field(default_factory=list)
    unknown: list[str] = field(default_factory=list)
    is_complete: bool = True
    released: set[Ref] = field(default_factory=set)
    has_unnamed_service: bool = False
    memberless: list[str] = field(default_factory=list)

    def select_sources(self, *, every_service: bool) -> frozenset[Ref]:
        """Return its Ingresses, its HTTPRoutes and its Services that list ports.

        Args:
            every_service: Count all Services, since not all of their annotations are known.
        """
        sources = frozenset(
            given_object.ref
            for given_object in self.objects
            if given_object.ref.kind in SOURCE_KINDS
            or (
                given_object.ref.kind == SERVICE
                and (every_service or lists_ports(given_object.body))
            )
        )
        return sources | self.released if every_service else sources


async def resolve_input(value: object) -> object:
    """Return the value of an Input, or `UNKNOWN`."""
    if isinstance(value, pulumi.Resource | GroupMembers | str):
        return value
    output = pulumi.Output.from_input(value)
    return await output.future() if await output.is_known() else UNKNOWN


async def collect_objects(value: object, look_up: LookUp, *, is_strict: bool) -> Given:
    """Return the objects among resources, and within charts and groups of files.

    Args:
        value: An Input of a resource, or of a list of them.
        look_up: Returns a resource by its URN.
        is_strict: Whether a resource that is of no use to pic is an error.

    Raises:
        SettingsError: There is such a resource.
        EngineError: A resource has failed.
    """
    given = Given(look_up)
    await _add_input(given, value, is_strict=is_strict)
    given.objects.sort(key=lambda given_object: given_object.urn)
    return given


async def _add_input(given: Given, value: object, *, is_strict: bool) -> None:
    # A list is not resolved as a whole, since one unknown item would hide all others.
    value = value if isinstance(value, list | tuple | Mapping) else await resolve_input(value)
    if isinstance(value, list | tuple | Mapping):
        items = value.values() if isinstance(value, Mapping) else value
        await asyncio.gather(*(_add_input(given, member, is_strict=is_strict) for member in items))
    elif isinstance(value, pulumi.Resource):
        await _add_resource(given, value, is_strict=is_strict)
    elif isinstance(value, GroupMembers):
        await _add_members(given, value, is_strict=is_strict)
    elif value == UNKNOWN:
        given.is_complete = False
        given.unknown.append("a part of ingresses")
    elif is_strict:
        raise SettingsError([f"ingresses takes resources, not {type(value).__name__}"])


async def _add_resource(given: Given, resource: pulumi.Resource, *, is_strict: bool) -> None:
    urn = await resource.urn.future() or ""
    *_, types, name = urn.split("::", 3)
    *parents, token = types.split("$")
    is_strict = is_strict and not any(map(wire.is_group, parents))
    package, _, kind = token.rpartition(":")
    kind = kind.removesuffix("Patch")
    group = package.partition(":")[2].partition("/")[0].replace("core", "")
    if isinstance(resource, pulumi.ComponentResource) and hasattr(resource, "resources"):
        await _add_group(given, urn, resource, is_strict=is_strict)
    elif token == _RELEASE:
        _add_release(given, name, await given.look_up(urn))
    elif kind in BY_NAME and kind != RESOURCE and BY_NAME[kind].is_in_group(group):
        _add_object(given, kind, await given.look_up(urn), is_alone=is_strict)
    elif is_strict and wire.is_group(token):
        # Only the program's own SDK knows the members: the plugin does not tell the engine.
        raise SettingsError(
            [f"ingresses has {name}, which is a {token}: pass its output resources in its place"]
        )
    elif is_strict:
        raise SettingsError(
            [
                f"ingresses has {name}, which is a {token}: pass Ingresses and HTTPRoutes, their"
                " Services, or the Chart, ConfigFile or ConfigGroup that has them"
            ]
        )


async def _add_group(given: Given, urn: str, group: pulumi.Resource, *, is_strict: bool) -> None:
    """Add the objects of a chart or of a group of files."""
    listed = pulumi.Output.from_input(getattr(group, "resources", ()))
    members = await listed.future(with_unknowns=True)
    if members is None:
        given.memberless.append(_parse_urn_name(urn))
    if isinstance(members, list):
        items = [
            UNKNOWN if isinstance(member, pulumi.output.Unknown) else member for member in members
        ]
        await _add_members(given, GroupMembers([urn], items), is_strict=is_strict)
    else:
        await _add_input(given, listed, is_strict=False)


async def _add_members(given: Given, members: GroupMembers, *, is_strict: bool) -> None:
    name = _parse_urn_name(members.groups[0])
    if any(isinstance(member, Mapping) for member in members.items):
        raise SettingsError(
            [
                f"in YAML, Pulumi does not tell pic which objects {name} has."
                f" Pass {name} in {component_wording.format_argument('dependsOn')}, leave out"
                f" ingresses, and choose the Ingresses with {wording.name_setting('namespaces')}"
                f" and {wording.name_setting('ingressClasses')}"
            ]
        )
    known = [
        DependencyResource(member)
        if isinstance(member, str) and member.startswith("urn:pulumi:")
        else member
        for member in members.items
        if member != UNKNOWN
    ]
    await _add_input(given, known, is_strict=False)
    urns = [
        as_str(await member.urn.future()) for member in known if isinstance(member, pulumi.Resource)
    ]
    ids = [member for member in known if isinstance(member, str)]
    routes = await _fetch_member_routes(given.look_up, members.groups, urns, ids)
    for route in routes:
        _add_object(given, "HTTPRoute", route, is_alone=False)
    if len(known) < len(members.items):
        given.is_complete = False
        given.unknown.append(f"a part of {name}")
    elif is_strict and ids and not urns and not routes:
        raise SettingsError(
            [
                f"ingresses has {name}, in which pic finds no Ingress,"
                " HTTPRoute or Service. If it has only routes,"
                f" remove its {component_wording.format_argument('resourcePrefix')},"
                f" or else pass it in {component_wording.format_argument('dependsOn')}"
            ]
        )


async def _fetch_member_routes(
    look_up: LookUp, groups: Sequence[str], members: Sequence[str], ids: Sequence[str]
) -> list[Raw]:
    """Return the HTTPRoutes among the members of groups that have only an id.

    For a kind without a class, an SDK has only the id of a member, which is unknown while the
    member is new. So the id is looked up under each URN that a route could have.
    """
    # No SDK keeps `resource_prefix`, but the name of each other member begins with it.
    prefixes = {
        *map(_parse_urn_name, groups),
        *(_parse_urn_name(urn).partition(":")[0] for urn in members),
    }
    parents = {"::".join(urn.split("::", 3)[:3]) for urn in groups}
    routes = []
    for parent, token, prefix, member in product(parents, _ROUTES, prefixes, ids):
        with suppress(EngineError):
            routes.append(await look_up(f"{parent}${token}::{prefix}:{member}"))
    return routes


def _parse_urn_name(urn: str) -> str:
    return urn.split("::", 3)[3]


def _add_object(given: Given, kind: str, found: Raw, *, is_alone: bool) -> None:
    urn = as_str(found.get("urn"))
    body = get_map(wire.unwrap_value(found.get("state")))
    metadata = get_map(body, "metadata")
    names = as_str(metadata.get("namespace")), as_str(metadata.get("name"))
    is_named = bool(names[1]) and UNKNOWN not in names
    is_known = is_named and not wire.has_unknown(select_declared_fields(body))
    if not is_known:
        given.unknown.append(urn.rpartition("::")[2])
    if is_named:
        ref = Ref(kind, *names)
        has_secret = body != found.get("state")
        known = body if is_known else {}
        given.objects.append(
            Object(urn, ref, known, _get_provider_urn(found), is_alone, has_secret)
        )
    elif kind in SOURCE_KINDS:
        given.is_complete = False
    elif kind == SERVICE:
        given.has_unnamed_service = True


def _add_release(given: Given, name: str, found: Raw) -> None:
    """Add the sources of a Helm release, of which the engine knows only the names."""
    listed = get_map(wire.unwrap_value(found.get("state"))).get("resourceNames")
    if not isinstance(listed, Mapping) or wire.has_unknown(listed):
        given.is_complete = False
        given.unknown.append(name)
        return
    for type_name, names in listed.items():
        kind, _, rest = type_name.partition(".")
        if type_name == f"{SERVICE}/v1":
            given.released.update(_parse_release_refs(SERVICE, names, found))
        elif kind in SOURCE_KINDS and BY_NAME[kind].is_in_group(rest.partition("/")[0]):
            refs = _parse_release_refs(kind, names, found)
            given.objects += [
                Object(as_str(found["urn"]), ref, {}, _get_provider_urn(found)) for ref in refs
            ]


def _parse_release_refs(kind: str, names: object, release: Raw) -> list[Ref]:
    default = as_str(get_map(release, "state").get("namespace"))
    parts = (as_str(name).rpartition("/") for name in as_list(names, "resourceNames"))
    return [Ref(kind, namespace or default, short) for namespace, _, short in parts]


def select_declared_fields(body: Raw) -> Sequence[object]:
    """Return the fields of an object that a program decides."""
    return [*map(get_map(body, "metadata").get, _SHAPING), body.get("spec")]


async def fetch_provider_cluster(provider: str) -> ProviderCluster:
    """Return the cluster of a Kubernetes provider by its URN; that of the default one without.

    Raises:
        SettingsError: The provider has a setting that pic cannot follow.
    """
    keys = "kubeconfig", "context", "cluster", "renderYamlToDirectory"
    if provider:
        stored = get_map(await fetch_resource(provider), "state")
    else:
        stored = {key: pulumi.runtime.get_config(f"kubernetes:{key}") for key in keys}
    kubeconfig, context, *others = (as_str(wire.unwrap_value(stored.get(key))) for key in keys)
    if named := [key for key, value in zip(keys[2:], others, strict=True) if value]:
        raise SettingsError(
            [
                f"the Kubernetes provider has {named[0]}, which pic does not support. Give the"
                " component a provider with only kubeconfig and context"
            ]
        )
    return ProviderCluster(
        kubeconfig, context, is_secret=isinstance(stored.get("kubeconfig"), Mapping)
    )


async def fetch_resource(urn: str) -> Raw:
    """Return `urn`, `id`, `provider` and `state` of a resource that this run has registered.

    The outputs of the SDK would have other keys than the object, and in a preview they show a
    value that is not set as unknown.

    Raises:
        EngineError: The engine does not have it, since it has failed.
    """
    request = resource_pb2.ResourceInvokeRequest(tok="pulumi:pulumi:getResource")
    request.args.update({"urn": urn})
    monitor = get_monitor()
    try:
        response = await asyncio.to_thread(monitor.Invoke, request) if monitor else None
    except grpc.RpcError:
        response = None
    if response is None or response.failures:
        name = urn.rpartition("::")[2]
        raise EngineError(
            f"{name} has failed, so pic changes no host. Fix that resource, and run again"
        )
    return MessageToDict(getattr(response, "return"))


def _get_provider_urn(found: Raw) -> str:
    # A reference ends with the id of the provider.
    return as_str(found.get("provider")).rpartition("::")[0]
