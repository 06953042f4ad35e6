"""Reduces the annotations that decide who may visit a host to a short form for storage.

pic stores that form in its register, the ConfigMaps that remember each host between runs. A later
run compares it with the present annotations to see which of them someone has edited.

An on/off annotation such as `sso` keeps its value, and any other annotation becomes a hash of its
parsed value. So another spelling of the same value does not count as an edit.
"""

from collections.abc import Iterable
from dataclasses import replace

from pic.model.access_control.access import Access
from pic.model.access_control.policy import Part
from pic.model.formats import SWITCH_IMPLIED, SWITCH_OFF, SWITCH_ON
from pic.model.ingress import Ingress
from pic.model.notices import make_digest
from pic.model.register import AccessAnnotations, hash_source
from pic.planning.sources import annotations
from pic.planning.sources.annotations import IngressOptions, Switch
from pic.planning.sources.keys import PASSING, PREFIX, REQUIRE_LOGIN, VISIBILITY
lazy from pic.planning.sources import access_values

SSO = "sso"
BLOCK = "block-access"
PROVIDER = "sso-provider"


def summarise(sources: Iterable[Ingress]) -> AccessAnnotations:
    """Return the short form of the annotations of each object, by a hash that names the object."""
    return {hash_source(source.about): _summarise_source(source) for source in sources}


def hash_empty_list() -> str:
    """Return the short form of an annotation whose value is `[]`."""
    return _make_short_hash()


def hash_names(names: Iterable[str]) -> str:
    """Return the short form of a list of roles or users."""
    return _make_short_hash(*sorted(names))


def _summarise_source(source: Ingress) -> dict[str, str]:
    options = annotations.read(source.annotations, source.labels, source.namespace)
    if options is annotations.NO_OPTIONS:
        return {}
    access = _with_literal_rules(options.access, source)
    return _summarise_switches(source, options) | _hash_values(access)


def _with_literal_rules(access: Access, source: Ingress) -> Access:
    """Return an object's access settings, with commas and quotes left in the paths of its rules.

    Releases up to 0.8.0 read the comma in `allow path /api/*,` as part of the path, and stored a
    hash of that path. pic's parser drops the comma, so the rule opens `/api/*`. If the hash dropped
    the comma too, the unchanged annotation would look like an edit by its owner, and
    `pic:autoApprove` could open that path without anyone having asked.
    """
    if not access.rules:
        return access
    text = source.annotations[f"{PREFIX}{PASSING[Part.RULES]}"] or ""
    return replace(access, rules=access_values.parse_literal_rules(text.strip()))


def _summarise_switches(source: Ingress, options: IngressOptions) -> dict[str, str]:
    values = {}
    switches = {SSO: options.sso, BLOCK: options.block_access, REQUIRE_LOGIN: options.require_login}
    for name, is_applied in switches.items():
        written = annotations.parse_switch(source.annotations, f"{PREFIX}{name}")
        if written is Switch.OFF:
            values[name] = SWITCH_OFF
        elif is_applied:
            values[name] = SWITCH_ON if written is Switch.ON else SWITCH_IMPLIED
    if f"{PREFIX}{VISIBILITY}" in source.annotations:
        values[VISIBILITY] = SWITCH_ON if options.access.private else SWITCH_OFF
    return values


def _hash_values(access: Access) -> dict[str, str]:
    values = {}
    for part, name in PASSING.items():
        value = getattr(access, part)
        if isinstance(value, tuple):
            values[name] = _make_short_hash(*value)
        elif isinstance(value, str):
            values[name] = _make_short_hash(value)
    if provider := access.pass_through.provider:
        values[PROVIDER] = _make_short_hash(provider)
    return values


def _make_short_hash(*values: object) -> str:
    return make_digest(*map(str, values))[:8]
