"""Makes the schema of the package from the table of settings. Pulumi generates each SDK from it."""

from collections.abc import Mapping
from datetime import timedelta
from types import NoneType, UnionType
from typing import get_args, get_origin, get_type_hints

from pic.component.arguments import describe_argument
from pic.component.exposure import Access
from pic.core.component_wording import Package
from pic.core.json_values import Raw
from pic.model.resource_types import COMPONENT_TYPE
from pic.settings.fields import FIELDS, Settings

HOST = "pic:index:Host"
GATEWAY = "pic:index:Gateway"
CONTROLLER = "pic:index:Controller"
_STRING = {"type": "string"}
_STRINGS = {"type": "array", "items": _STRING}
_ONE_OR_MORE = {"oneOf": [_STRING, _STRINGS]}
_TYPES: Mapping[object, Raw] = {
    bool: {"type": "boolean"},
    int: {"type": "integer"},
    float: {"type": "number"},
    timedelta: _STRING,
}
# The readers of these settings accept other types than they return.
_OWN_TYPES: Mapping[str, Raw] = {
    "acknowledge": _ONE_OR_MORE,
    "controllers": {"type": "array", "items": {"$ref": f"#/types/{CONTROLLER}"}},
    "defaultTunnel": _ONE_OR_MORE,
    "gateways": {"type": "array", "items": {"oneOf": [_STRING, {"$ref": f"#/types/{GATEWAY}"}]}},
}
# No type is true for all of them: a resource of one package cannot stand for those of another.
_INGRESSES = {
    "type": "array",
    "items": {"$ref": "pulumi.json#/Any"},
    "description": (
        "The Ingresses, HTTPRoutes and Services to expose. For a chart or a group of files, pass"
        " its output resources."
        " Without this argument, pic exposes all Ingresses of its classes in the cluster."
    ),
}
_HOSTS = {
    "type": "object",
    "additionalProperties": {"$ref": f"#/types/{HOST}"},
    "description": "The exposed hosts by name, and the public ports by names such as tcp:15432.",
}
_OF_HOST: Mapping[str, tuple[Raw, str]] = {
    "url": (_STRING, "Where visitors reach the host. It is empty for a port."),
    "access": (_STRING, f"Who may visit: one of {', '.join(get_args(Access))}."),
    "namespace": (_STRING, "The namespace that owns the host."),
    "sources": (_STRINGS, "The objects that ask for the host, each as Kind/namespace/name."),
    "protocol": (_STRING, "tcp or udp. Only a port has a protocol."),
    "port": (_TYPES[int], "The public number of a port."),
}
_TRUSTED: tuple[Raw, str] = (
    _STRINGS,
    "Middlewares, policies, annotations and classes that let nobody in for having a local address.",
)
_OF_GATEWAY = {
    "gateway": (_STRING, "A pattern for the namespace/name of Gateways."),
    "tunnel": (_STRING, "The site or PangolinTunnel of their hosts. The default is defaultTunnel."),
    "target": (_STRING, "Where Pangolin sends requests: routes or gateway."),
    "service": (_STRING, "The Gateway's Service as name:port. Only for the target gateway."),
    "scheme": (_STRING, "The protocol that Pangolin speaks to the backends: http or https."),
    "status": (_STRING, "Whether a controller must have accepted a route: require or ignore."),
    "trusted": _TRUSTED,
}
_OF_CONTROLLER = {
    "class": (_STRING, "The ingress class."),
    "service": (_STRING, "The controller's Service as namespace/name:port."),
    "tunnel": (_STRING, "The site or PangolinTunnel of its hosts. The default is defaultTunnel."),
    "scheme": (_STRING, "The protocol of that port, if its number and name do not tell."),
    "trusted": _TRUSTED,
}


def build_schema(version: str) -> Raw:
    """Return the schema. It has no enums, so that a wrong value gets pic's own message."""
    hints = get_type_hints(Settings)
    inputs = {
        field.key: {
            **(_OWN_TYPES.get(field.key) or _convert_type_hint(hints[field.attribute])),
            "description": describe_argument(field, Package()),
        }
        for field in FIELDS
        if not field.not_in_component
    }
    exposure = {
        "isComponent": True,
        "description": "Exposes Ingresses through Pangolin, and holds risky changes.",
        "inputProperties": {"ingresses": _INGRESSES, **inputs},
        "properties": {"hosts": _HOSTS},
        "required": ["hosts"],
    }
    return {
        "name": "pic",
        # Without it, programs would import the SDK under the name of the repository's owner.
        "namespace": "pangolin-ingress",
        "version": version,
        "description": "Exposes Kubernetes Ingresses through Pangolin.",
        "license": "Apache-2.0",
        "resources": {COMPONENT_TYPE: exposure},
        "types": {
            HOST: _build_object_type(_OF_HOST, ["url", "access", "namespace", "sources"]),
            GATEWAY: _build_object_type(_OF_GATEWAY, ["gateway"]),
            CONTROLLER: _build_object_type(_OF_CONTROLLER, ["class", "service"]),
        },
        "language": {
            name: {"respectSchemaVersion": True} for name in ("nodejs", "python", "go", "csharp")
        },
    }


def _build_object_type(properties: Mapping[str, tuple[Raw, str]], required: list[str]) -> Raw:
    typed = {name: {**kind, "description": text} for name, (kind, text) in properties.items()}
    return {"type": "object", "properties": typed, "required": required}


def _convert_type_hint(hint: object) -> Raw:
    """Return the type of the argument for the type of a setting."""
    parts = [part for part in get_args(hint) if part is not NoneType]
    if hint in _TYPES:
        return _TYPES[hint]
    if isinstance(hint, UnionType):
        return _convert_type_hint(parts[0])
    if isinstance(hint, type) and issubclass(hint, str):
        return _STRING
    if get_origin(hint) is tuple:
        return {"type": "array", "items": _convert_type_hint(parts[0])}
    if get_origin(hint) is Mapping:
        return {"type": "object", "additionalProperties": _convert_type_hint(parts[1])}
    raise TypeError(f"add the type of an argument for {hint} to pic/package/schema.py")
