"""Reads values in the form that the engine's protocol gives them."""

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from pulumi.resource import DependencyResource

# The engine's placeholder for a value that only a deployment will know.
UNKNOWN = "04da6b54-80e4-46f7-96ec-b56ff0331ba9"
# A map with this key is no plain map. The value of the key says what it is.
_SIGNATURE = "4dabf18193072939515e22adb298388d"
_SECRET = "1b47061264138c4ac30d75fd1eb44270"  # noqa: S105 - it only marks a secret
_RESOURCE = "5cf8f73096256a8f31e491e813e4eb8e"
_OUTPUT = "d0e6a833031e9bbcd3f4e8bde6ca49a4"
_GROUP = re.compile(r"kubernetes:(helm\.sh|yaml|kustomize)(/v\d)?:(Chart|Config\w+|Directory)")


@dataclass(frozen=True, slots=True)
class GroupMembers:
    """The output `resources` of charts or groups of files.

    Attributes:
        groups: Their URNs.
        items: Resources, and `UNKNOWN`. Of a member for which the SDK of the program has no class,
            it has only the id, or else the URN. YAML leaves an empty map of each member.
    """

    groups: Sequence[str]
    items: Sequence[object]


def unwrap_value(value: object) -> object:
    """Return a value of the engine as JSON would have it: without secrets' wrappers and floats."""
    if isinstance(value, Mapping):
        if value.get(_SIGNATURE) == _SECRET:
            return unwrap_value(value.get("value"))
        return {key: unwrap_value(item) for key, item in value.items()}
    if isinstance(value, list):
        return [unwrap_value(item) for item in value]
    return int(value) if isinstance(value, float) and value.is_integer() else value


def has_unknown(value: object) -> bool:
    """Say whether only a deployment will know some part of a value."""
    if isinstance(value, Mapping):
        value = list(value.values())
    return any(map(has_unknown, value)) if isinstance(value, list) else value == UNKNOWN


def is_group(token: str) -> bool:
    """Say whether a type is that of a chart, or of a group of files."""
    return bool(_GROUP.fullmatch(token))


def flatten_resources(value: object) -> list[object]:
    """Return the resources in lists, maps and Outputs as one list, with any other item as it is.

    The SDK would drop the URN of a resource for which it has no class, such as an HTTPRoute.
    """
    if isinstance(value, Mapping):
        if value.get(_SIGNATURE) == _RESOURCE:
            return [DependencyResource(value["urn"])]
        if value.get(_SIGNATURE) in (_SECRET, _OUTPUT):
            items = flatten_resources(value.get("value", UNKNOWN))
            groups = [
                urn for urn in value.get("dependencies", ()) if is_group(parse_type_token(urn))
            ]
            return [GroupMembers(groups, items)] if groups else items
        value = list(value.values())
    if not isinstance(value, list):
        return [value]
    return [
        resource
        for item in value
        for resource in ([item] if item == {} else flatten_resources(item))
    ]


def parse_type_token(urn: str) -> str:
    """Return the type of a resource."""
    return urn.split("::")[2].rpartition("$")[2]
