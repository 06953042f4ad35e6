"""Reads each access annotation of one Ingress, route or Gateway alone, whatever else is wrong."""

from collections.abc import Mapping
from types import MappingProxyType
from typing import NamedTuple

from tests.histories import strange_keys
from tests.histories.asks import MISSPELT_KEYS, SECRET_REFS, UNKNOWN_COUNTRY, UNREADABLE, is_invalid
from tests.histories.doors import LOCKS

METHODS = frozenset({"sso", "whitelist", *LOCKS})
_PARTS = SECRET_REFS | {
    "sso-provider": "sso",
    "sso-roles": "roles",
    "sso-users": "users",
    "whitelist-emails": "whitelist",
    "rules": "rules",
}
_ACCESS_KEYS = {*_PARTS, "sso", "block-access", "visibility", "require-login"}
_OF_SSO = {"sso", "roles", "users"}


class Statement(NamedTuple):
    """What one object says about the parts of a door.

    Attributes:
        values: The parts that have a valid annotation.
        invalid: Those whose annotation is invalid or misspelt, or whose Secret is unusable.
        doubted: Those for which pic may or may not take an unknown or misplaced key.
        unsure: The members that it lists only by a former, shared or mistyped name.
        salvaged: The valid items of each `invalid` list.
    """

    values: dict
    invalid: frozenset
    doubted: frozenset
    unsure: frozenset
    salvaged: Mapping = MappingProxyType({})

    @property
    def parts(self):
        """The parts that it names, validly or not."""
        named = self.invalid.union(self.values)
        return named | {"sso"} if named & _OF_SSO else named

    @property
    def methods(self):
        return self.parts & METHODS


def has_access_key(annotations):
    return not _ACCESS_KEYS.isdisjoint(annotations)


def read_statement(tenants, namespace, annotations, settings):
    valid, invalid = {}, set()
    for key, value in annotations.items():
        lacks_secret = key in SECRET_REFS and not tenants.has_secret(namespace, settings)
        if key in MISSPELT_KEYS:
            invalid.add(_PARTS[MISSPELT_KEYS[key]])
        elif key in _PARTS and (lacks_secret or is_invalid(value)):
            invalid.add(_PARTS[key])
        else:
            valid[key] = value
    values = dict(tenants.read_parts(namespace, valid))
    if valid.get("sso", "false") != "false" or "sso-provider" in valid or values.keys() & _OF_SSO:
        values["sso"] = True
    if valid.get("block-access", "false") != "false":
        values["blocked"] = True
    if valid.get("visibility") == "private":
        values["private"] = True
    doubted = frozenset(_find_doubted(annotations, tenants.namespaces[namespace]))
    items = dict(list_valid_items(annotations))
    salvaged = dict(tenants.read_parts(namespace, items))
    unsure = tenants.find_unsure(valid | items)
    return Statement(values, frozenset(invalid), doubted, unsure, salvaged)


def list_valid_items(annotations):
    """Yield each invalid or misspelt list under its right key, without its invalid items."""
    for written, value in annotations.items():
        key = MISSPELT_KEYS.get(written, written)
        if (written, value) == ("/rules", strange_keys.UNPREFIXED["/rules"]):
            key, value = "rules", value.replace(", ", "\n")  # noqa: PLW2901 - as a valid list
        is_list = key in ("sso-roles", "sso-users", "whitelist-emails", "rules")
        if is_list and (is_invalid(value) if key == written else key not in annotations):
            lines = (
                line for line in value.splitlines() if line not in (UNKNOWN_COUNTRY, UNREADABLE)
            )
            yield key, "\n".join(lines)


def _find_doubted(annotations, on_namespace):
    if "sso" in on_namespace or annotations.get("visibility") == "private":
        yield "sso"
    if strange_keys.has_any(annotations, strange_keys.GUESSED | strange_keys.LOOK_ALIKE):
        yield from METHODS
    if annotations.get("/rules") == strange_keys.UNPREFIXED["/rules"]:
        yield "rules"
