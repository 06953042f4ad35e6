"""Finds the variables of Flux that have no value in what pic reads of an object. No I/O."""

from pic.core.json_values import Raw, text
from pic.core.text import variable_in
from pic.snapshot.files.substitution import texts
from pic.snapshot.loose import part

# Annotations of others may hold the variables of a proxy.
_OUR_KEYS = ("pangolin", "pihole")
# No plan depends on these parts of a spec, which often have a variable for an address.
_UNREAD = ("tls", "loadBalancerIP", "externalIPs", "addresses", "infrastructure")


def variable_of(body: Raw, live: Raw) -> str:
    """Return a variable in what pic reads of an object, unless the live one has the same text."""
    literal = {value for _, _, value, _ in texts(live)}
    metadata = part(body, "metadata")
    annotations = part(metadata, "annotations")
    read = {
        "identity": [metadata.get("name"), metadata.get("namespace")],
        "spec": {key: value for key, value in part(body, "spec").items() if key not in _UNREAD},
        "annotations": [
            value for key, value in annotations.items() if any(name in key for name in _OUR_KEYS)
        ],
    }
    found = (value for _, _, value, _ in texts(read) if "${" in value and value not in literal)
    return next((variable_in(value[value.index("${") :]) for value in found), "")


def is_nameless(body: Raw) -> bool:
    """Say whether the name or the namespace of an object has a variable."""
    return any("${" in text(part(body, "metadata").get(key)) for key in ("name", "namespace"))
