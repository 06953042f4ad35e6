"""Parses live PangolinResources, and reads from the CRD which fields they can have.

pic writes version v1alpha1, of which two generations are in use: one with a list `targets`, and an
older one with a single `target`. The API server silently drops fields that the installed CRD does
not have, so pic reads the CRD instead of trusting the version. No I/O.
"""

from collections.abc import Iterator, Sequence
from itertools import chain
from typing import assert_never

from pic.core.errors import ClusterError
from pic.core.json_values import Raw, as_int, as_map, as_str, as_str_map
from pic.model.backends import Backend
from pic.model.ingress import Owner
from pic.model.names import SOURCE_KINDS
from pic.model.operators import Schema
from pic.model.resource_types import FIELD_MANAGER, KUBECTL, VERSION
from pic.model.spec import HttpConfig, Spec, TunnelRef
from pic.settings.parse import ResourceSchema, Settings
from pic.snapshot.loose import get_bool
from pic.snapshot.operator_object import OperatorObject, compute_public_host
from pic.snapshot.parse import parse_deletion, parse_identity
from pic.snapshot.strict import parse_list, parse_map

SCHEMA_TARGETS = Schema()
SCHEMA_TARGET = Schema(single_target=True, tunnel_namespace=False, protection=False)


def choose_fixed_schema(settings: Settings) -> Schema | None:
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


def parse_live_resource(body: Raw) -> OperatorObject:
    """Parse a PangolinResource.

    Raises:
        MalformedError: A field has the wrong type, or the name is not legal.
    """
    namespace, name = parse_identity(body)
    metadata = parse_map(body, "metadata")
    status = parse_map(body, "status")
    spec = _parse_spec(parse_map(body, "spec"))
    managers = parse_list(metadata, "metadata.managedFields")
    # One manager can have several entries: one for each operation and subresource.
    ours = [entry for entry in managers if _get_manager_name(entry) == FIELD_MANAGER]
    return OperatorObject(
        namespace=namespace,
        name=name,
        uid=as_str(metadata.get("uid")),
        host=compute_public_host(spec, as_str(status.get("fullDomain"))),
        labels=as_str_map(metadata.get("labels"), "metadata.labels"),
        owners=tuple(_parse_owners(metadata, namespace)),
        spec=spec,
        # Without managedFields nothing says which fields are ours, which differs from owning none.
        owned=frozenset(chain(*map(_list_owned_fields, ours))) if managers else None,
        managed=bool(ours),
        edits=_find_kubectl_edits(managers) if len(ours) < len(managers) else {},
        generation=as_int(metadata.get("generation")) or 0,
        status=as_str(status.get("status")),
        going=parse_deletion(metadata),
    )


def _parse_spec(body: Raw) -> Spec:
    single = body.get("target")
    backends = [single] if single is not None else parse_list(body, "spec.targets")
    tunnel = parse_map(body, "spec.tunnelRef")
    http = parse_map(body, "spec.httpConfig")
    return Spec(
        enabled=get_bool(body, "enabled"),
        name=_parse_optional_text(body.get("name")),
        protocol=_parse_optional_text(body.get("protocol")),
        tunnel=TunnelRef(as_str(tunnel.get("name")), _parse_optional_text(tunnel.get("namespace")))
        if tunnel
        else None,
        http=HttpConfig(
            domain_name=_parse_optional_text(http.get("domainName")),
            subdomain=_parse_optional_text(http.get("subdomain")),
            sso=get_bool(http, "sso"),
            block_access=get_bool(http, "blockAccess"),
            domain_id=_parse_optional_text(http.get("domainId")),
        ),
        targets=tuple(map(_parse_backend, backends)),
        single=single is not None,
    )


def _parse_backend(value: object) -> Backend:
    body = as_map(value, "spec.targets[]")
    return Backend(
        as_str(body.get("ip")),
        as_int(body.get("port")) or 0,
        _parse_optional_text(body.get("method")),
        _parse_optional_text(body.get("path")),
        _parse_optional_text(body.get("pathMatchType")),
        as_int(body.get("priority")),
    )


def _parse_owners(metadata: Raw, namespace: str) -> Iterator[Owner]:
    """Yield the Ingresses that own an object, the controller first."""
    items = parse_list(metadata, "metadata.ownerReferences")
    refs = [as_map(item, "metadata.ownerReferences[]") for item in items]
    for ref in sorted(refs, key=lambda ref: ref.get("controller") is not True):
        if ref.get("kind") in SOURCE_KINDS:
            yield Owner(
                namespace, as_str(ref.get("name")), as_str(ref.get("uid")), as_str(ref["kind"])
            )


def _get_manager_name(entry: object) -> str:
    return as_str(as_map(entry, "metadata.managedFields[]").get("manager"))


def _find_kubectl_edits(entries: Sequence[object]) -> dict[str, tuple[str, ...]]:
    """Return the spec fields that the managers of kubectl own, without maps of such fields."""
    edits: dict[str, tuple[str, ...]] = {}
    for entry in entries:
        if (manager := _get_manager_name(entry)).startswith(KUBECTL):
            owned = sorted(path for path in _list_owned_fields(entry) if not path.endswith("."))
            paths = [
                path for path in owned if not any(other.startswith(f"{path}.") for other in owned)
            ]
            edits[manager] = tuple(sorted({*edits.get(manager, ()), *paths}))
    return {manager: paths for manager, paths in sorted(edits.items()) if paths}


def _list_owned_fields(entry: object) -> Iterator[str]:
    """Yield the spec fields that an entry of managedFields owns, such as `httpConfig.sso`.

    Two levels are enough: pic owns the fields of `httpConfig` one by one, and lists as a whole.
    """
    fields = parse_map(as_map(entry, "entry"), "fieldsV1")
    spec = parse_map(fields, "fieldsV1.f:spec")
    for key, value in spec.items():
        name = key.removeprefix("f:")
        yield name
        for field in as_map(value, f"fieldsV1.f:spec.{key}"):
            yield f"{name}.{field.removeprefix('f:')}"


def _parse_optional_text(value: object) -> str | None:
    return None if value is None else as_str(value)


def parse_crd_schema(crd: Raw) -> Schema:
    """Return the schema that says which fields the installed CRD of PangolinResource has.

    Raises:
        ClusterError: The CRD does not serve the version that pic writes.
    """
    spec = parse_map(crd, "spec")
    # A CRD can list a version that it no longer serves.
    for item in parse_list(spec, "spec.versions"):
        version = as_map(item, "spec.versions[]")
        if version.get("name") == VERSION and version.get("served") is True:
            return _parse_version_schema(version)
    raise ClusterError(
        f"the installed CRD of PangolinResource does not serve {VERSION}. Install the CRDs of a"
        " Pangolin operator that does"
    )


def is_terminating(crd: Raw) -> bool:
    """Say whether Kubernetes is deleting the CRD, and with it every object."""
    if parse_deletion(parse_map(crd, "metadata")):
        return True
    status = parse_map(crd, "status")
    conditions = parse_list(status, "status.conditions")
    parsed = [as_map(condition, "status.conditions[]") for condition in conditions]
    return any(
        condition.get("type") == "Terminating" and condition.get("status") == "True"
        for condition in parsed
    )


def _parse_version_schema(version: Raw) -> Schema:
    schema = parse_map(parse_map(version, "schema"), "openAPIV3Schema")
    fields = _get_properties(parse_map(_get_properties(schema), "spec"))
    http = parse_map(fields, "httpConfig")
    tunnel = _get_properties(parse_map(fields, "tunnelRef"))
    http_fields = _get_properties(http)
    return Schema(
        single_target="targets" not in fields and "target" in fields,
        subdomain_optional="subdomain" not in parse_list(http, "required"),
        tunnel_namespace="namespace" in tunnel,
        protection={"sso", "blockAccess"} <= http_fields.keys(),
        domain_id="domainId" in http_fields,
    )


def _get_properties(schema: Raw) -> Raw:
    return parse_map(schema, "properties")
