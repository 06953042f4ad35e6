"""Finds the variables of Flux without a value in the fields that pic reads. No I/O."""

from pic.core.json_values import Raw, as_str
from pic.core.text import find_variable
from pic.snapshot.files.substitution import find_variable_texts
from pic.snapshot.loose import get_map

# Annotations of others may hold the variables of a proxy.
_OUR_KEYS = ("pangolin", "pihole")
# No plan depends on these parts of a spec, which often have a variable for an address.
_UNREAD = ("tls", "loadBalancerIP", "externalIPs", "addresses", "infrastructure")


def find_unfilled_variable(body: Raw, live: Raw) -> str:
    """Return a variable in the fields that pic reads, unless the live object has the same text."""
    literal = {value for _, _, value, _ in find_variable_texts(live)}
    metadata = get_map(body, "metadata")
    annotations = get_map(metadata, "annotations")
    read = {
        "identity": [metadata.get("name"), metadata.get("namespace")],
        "spec": {key: value for key, value in get_map(body, "spec").items() if key not in _UNREAD},
        "annotations": [
            value for key, value in annotations.items() if any(name in key for name in _OUR_KEYS)
        ],
    }
    found = (
        value
        for _, _, value, _ in find_variable_texts(read)
        if "${" in value and value not in literal
    )
    return next((find_variable(value[value.index("${") :]) for value in found), "")


def is_nameless(body: Raw) -> bool:
    """Say whether the name or the namespace of an object has a variable."""
    return any("${" in as_str(get_map(body, "metadata").get(key)) for key in ("name", "namespace"))
