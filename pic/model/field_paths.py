"""Names the fields that can differ between two versions of a host. No I/O.

A `FieldChange` names its field by a path into the JSON of a PangolinResource, whatever the target
is. `spec.targets[1].port`, for example, is the port of the second backend. These paths also stand
in pic's JSON output, so they must not change.
"""

import re
from typing import NamedTuple

from pic.model.access_control.access import NAMES

SPEC = "spec"
BACKENDS = "spec.targets"
DOMAIN = "spec.httpConfig.domainName"
SSO = "spec.httpConfig.sso"
BLOCK_ACCESS = "spec.httpConfig.blockAccess"
SITE_NAME = "spec.tunnelRef.name"
SITE_NAMESPACE = "spec.tunnelRef.namespace"
ACCESS = "spec.access"
OWNER_REFERENCES = "metadata.ownerReferences"
# These are no fields of the JSON. They stand for a renamed host, for a take-over, and for the
# backends that someone has added and disabled.
HOST = "host"
MADE_BY = "madeBy"

# The oldest operator has one `target` in place of the list `targets`.
_BACKEND = re.compile(r"spec\.targets?(?:\[(?P<index>\d+)\])?(?:\.(?P<key>.+))?")
_SECTION = re.compile(r"^spec\.(httpConfig\.|access\.)?")


class BackendField(NamedTuple):
    """The backend and the key that a path names.

    Attributes:
        position: The place of the backend in the list, from 0. It is 0 if the path names none.
        key: The JSON key in that backend, such as `port`. None for a whole backend, or the list.
    """

    position: int
    key: str | None


def parse_backend_field(path: str) -> BackendField | None:
    """Return the backend and the key that a path names; None if it is not about backends."""
    found = _BACKEND.fullmatch(path)
    if found is None:
        return None
    return BackendField(position=int(found["index"] or 0), key=found["key"])


def make_access_path(key: str) -> str:
    """Return the path of a part of the access settings, from its JSON key, such as `emails`."""
    return f"{ACCESS}.{key}"


def make_credential_path(credential: str) -> str:
    """Return the path of a password, a PIN or basic authentication; see `access.CREDENTIALS`."""
    return make_access_path(NAMES[credential])


def make_label_path(label: str) -> str:
    """Return the path of a label."""
    return f"metadata.labels.{label}"


def is_backend(path: str) -> bool:
    """Say whether a path names the list of backends, one of them, or a field of one."""
    return parse_backend_field(path) is not None


def is_site(path: str) -> bool:
    """Say whether a path names the site through which the backends are reached."""
    return path.startswith("spec.tunnelRef")


def is_routing(path: str) -> bool:
    """Say whether a field decides where the requests for a host go."""
    return is_backend(path) or is_site(path)


def is_access(path: str) -> bool:
    """Say whether a path names the login, the block, or one of the access settings."""
    return path in (SSO, BLOCK_ACCESS) or path.startswith(ACCESS)


def is_metadata(path: str) -> bool:
    """Say whether a path names a label or the owner references, which visitors never notice."""
    return path.startswith("metadata.")


def strip_section(path: str) -> str:
    """Return a path without its section: `sso` for `spec.httpConfig.sso`."""
    return _SECTION.sub("", path)
