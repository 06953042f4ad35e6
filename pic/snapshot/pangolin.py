"""Parses live PangolinResources, and reads from the CRD which fields they can have.

pic writes version v1alpha1, of which two generations are in use: one with a list `targets`, and an
older one with a single `target`. The API server silently drops fields that the installed CRD does
not have, so pic reads the CRD instead of trusting the version. No I/O.
"""

from collections.abc import Iterator, Sequence
from itertools import chain
from typing import assert_never

from pic.core.errors import ClusterError
from pic.core.json_values import Raw, integer, mapping, string_map, text
from pic.model.backends import Backend
from pic.model.ingress import Owner
from pic.model.names import SOURCE_KINDS
from pic.model.operators import Schema
from pic.model.plan import (
    FIELD_MANAGER,
    KUBECTL,
    VERSION,
    HttpConfig,
    Spec,
    TunnelRef,
)
from pic.settings.parse import ResourceSchema, Settings
from pic.snapshot.loose import flag
from pic.snapshot.operator_object import OperatorObject, public_host
from pic.snapshot.parse import deletion, identity
from pic.snapshot.strict import list_field, map_field

SCHEMA_TARGETS = Schema()
SCHEMA_TARGET = Schema(single_target=True, tunnel_namespace=False, protection=False)


def fixed_schema(settings: Settings) -> Schema | None:
    """Return the schema of the target, or that of `pic:resourceSchema`; None if the CRD decides."""
    if schema := settings.capabilities.host_kind.schema:
        return schema
    match settings.resource_schema:
        case ResourceSchema.TARGETS:
            return SCHEMA_TARGETS
        case ResourceSchema.TARGET:
            return SCHEMA_TARGET
        case ResourceSchema.AUTO:
            return None
        case _:
            assert_never(settings.resource_schema)


def live_resource(body: Raw) -> OperatorObject:
    """Parse a PangolinResource.

    Raises:
        MalformedError: A field has the wrong type, or the name is not legal.
    """
    namespace, name = identity(body)
    metadata = map_field(body, "metadata")
    status = map_field(body, "status")
    spec = _spec(map_field(body, "spec"))
    managers = list_field(metadata, "metadata.managedFields")
    # One manager can have several entries: one for each operation and subresource.
    ours = [entry for entry in managers if _manager(entry) == FIELD_MANAGER]
    return OperatorObject(
        namespace=namespace,
        name=name,
        uid=text(metadata.get("uid")),
        host=public_host(spec, text(status.get("fullDomain"))),
        labels=string_map(metadata.get("labels"), "metadata.labels"),
        owners=tuple(_owners(metadata, namespace)),
        spec=spec,
        # Without managedFields nothing says which fields are ours, which differs from owning none.
        owned=frozenset(chain(*map(_owned, ours))) if managers else None,
        managed=bool(ours),
        edits=_edits(managers) if len(ours) < len(managers) else {},
        generation=integer(metadata.get("generation")) or 0,
        status=text(status.get("status")),
        going=deletion(metadata),
    )


def _spec(body: Raw) -> Spec:
    single = body.get("target")
    backends = [single] if single is not None else list_field(body, "spec.targets")
    tunnel = map_field(body, "spec.tunnelRef")
    http = map_field(body, "spec.httpConfig")
    return Spec(
        enabled=flag(body, "enabled"),
        name=_optional(body.get("name")),
        protocol=_optional(body.get("protocol")),
        tunnel=TunnelRef(text(tunnel.get("name")), _optional(tunnel.get("namespace")))
        if tunnel
        else None,
        http=HttpConfig(
            domain_name=_optional(http.get("domainName")),
            subdomain=_optional(http.get("subdomain")),
            sso=flag(http, "sso"),
            block_access=flag(http, "blockAccess"),
            domain_id=_optional(http.get("domainId")),
        ),
        targets=tuple(map(_target, backends)),
        single=single is not None,
    )


def _target(value: object) -> Backend:
    body = mapping(value, "spec.targets[]")
    return Backend(
        text(body.get("ip")),
        integer(body.get("port")) or 0,
        _optional(body.get("method")),
        _optional(body.get("path")),
        _optional(body.get("pathMatchType")),
        integer(body.get("priority")),
    )


def _owners(metadata: Raw, namespace: str) -> Iterator[Owner]:
    """Yield the Ingresses that own an object, the controller first."""
    items = list_field(metadata, "metadata.ownerReferences")
    refs = [mapping(item, "metadata.ownerReferences[]") for item in items]
    for ref in sorted(refs, key=lambda ref: ref.get("controller") is not True):
        if ref.get("kind") in SOURCE_KINDS:
            yield Owner(namespace, text(ref.get("name")), text(ref.get("uid")), text(ref["kind"]))


def _manager(entry: object) -> str:
    return text(mapping(entry, "metadata.managedFields[]").get("manager"))


def _edits(entries: Sequence[object]) -> dict[str, tuple[str, ...]]:
    """Return the spec fields that the managers of kubectl own, without maps of such fields."""
    edits: dict[str, tuple[str, ...]] = {}
    for entry in entries:
        if (manager := _manager(entry)).startswith(KUBECTL):
            owned = sorted(path for path in _owned(entry) if not path.endswith("."))
            paths = [it for it in owned if not any(other.startswith(f"{it}.") for other in owned)]
            edits[manager] = tuple(sorted({*edits.get(manager, ()), *paths}))
    return {manager: paths for manager, paths in sorted(edits.items()) if paths}


def _owned(entry: object) -> Iterator[str]:
    """Yield the spec fields that an entry of managedFields owns, such as `httpConfig.sso`.

    Two levels are enough: pic owns the fields of `httpConfig` one by one, and lists as a whole.
    """
    fields = map_field(mapping(entry, "entry"), "fieldsV1")
    spec = map_field(fields, "fieldsV1.f:spec")
    for key, value in spec.items():
        name = key.removeprefix("f:")
        yield name
        for field in mapping(value, f"fieldsV1.f:spec.{key}"):
            yield f"{name}.{field.removeprefix('f:')}"


def _optional(value: object) -> str | None:
    return None if value is None else text(value)


def crd_schema(crd: Raw) -> Schema:
    """Return what the installed CRD of PangolinResource can hold.

    Raises:
        ClusterError: The CRD does not serve the version that pic writes.
    """
    spec = map_field(crd, "spec")
    # A CRD can list a version that it no longer serves.
    for item in list_field(spec, "spec.versions"):
        version = mapping(item, "spec.versions[]")
        if version.get("name") == VERSION and version.get("served") is True:
            return _schema(version)
    raise ClusterError(
        f"the installed CRD of PangolinResource does not serve {VERSION}. Install the CRDs of a"
        " Pangolin operator that does"
    )


def is_terminating(crd: Raw) -> bool:
    """Say whether Kubernetes is deleting the CRD, and with it every object."""
    if deletion(map_field(crd, "metadata")):
        return True
    status = map_field(crd, "status")
    conditions = list_field(status, "status.conditions")
    parsed = [mapping(condition, "status.conditions[]") for condition in conditions]
    return any(it.get("type") == "Terminating" and it.get("status") == "True" for it in parsed)


def _schema(version: Raw) -> Schema:
    schema = map_field(map_field(version, "schema"), "openAPIV3Schema")
    fields = _properties(map_field(_properties(schema), "spec"))
    http = map_field(fields, "httpConfig")
    tunnel = _properties(map_field(fields, "tunnelRef"))
    http_fields = _properties(http)
    return Schema(
        single_target="targets" not in fields and "target" in fields,
        subdomain_optional="subdomain" not in list_field(http, "required"),
        tunnel_namespace="namespace" in tunnel,
        protection={"sso", "blockAccess"} <= http_fields.keys(),
        domain_id="domainId" in http_fields,
    )


def _properties(schema: Raw) -> Raw:
    return map_field(schema, "properties")
