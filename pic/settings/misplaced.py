"""Finds what its author meant as a setting in a stack file, and pic would not take. No I/O."""

import difflib
import re
from collections.abc import Iterator, Mapping

from pic.core.yaml_text import KeyPath, odd_space
from pic.settings.other_sources import PREFIX, PROJECT
from pic.settings.parse import setting_named, unknown_key

_CONFIG = "config"
_OURS = re.compile(rf"\s*{PROJECT}(\W+|_|$)", re.IGNORECASE)
# Its provider has settings of the same names, such as `context`.
_KUBERNETES = "kubernetes:"


def problems(content: Mapping[str, object]) -> Iterator[tuple[KeyPath, str]]:
    """Yield the place of each such key, with what is wrong."""
    for key, value in content.items():
        if key == _CONFIG and isinstance(value, dict):
            for name, item in value.items():
                if problem := _inside(str(name), item):
                    yield (key, str(name)), problem
        elif problem := _outside(str(key), value):
            yield (str(key),), problem


def _outside(key: str, value: object) -> str:
    if key == _CONFIG:
        return ""
    if space := odd_space(key):
        return f"{space}: replace it by a plain space"
    if key == "environment":
        unread = "Pulumi takes settings from the ESC environments here, and pic cannot open them"
        return f"environment: {unread}: write the settings below config:" if value else ""
    holds_ours = isinstance(value, dict) and any(_OURS.match(str(name)) for name in value)
    if holds_ours or difflib.get_close_matches(key.lower(), [_CONFIG], cutoff=0.8):
        return f"{key} is not read; did you mean config?"
    if _OURS.match(key) or setting_named(key):
        return f"{key} is outside of config: indent it below config:, as {_spelling(key)}"
    return ""


def _inside(key: str, value: object) -> str:
    if space := odd_space(key):
        return f"{space}: replace it by a plain space"
    if key.startswith(PREFIX):
        # pic reads the file without Pulumi, so it cannot decrypt anything.
        secret = f"{key} is encrypted, but pic settings cannot be secrets: set it as plain text"
        return unknown_key(key.removeprefix(PREFIX)) or (secret if _has_secret(value) else "")
    if ":" not in key and not _OURS.match(key):
        # Pulumi gives such a key to the project.
        return unknown_key(key) or f"{key} lacks its prefix: write {PREFIX}{key}"
    name = key.rpartition(":")[2]
    if _OURS.match(key) or (setting_named(name) and not key.startswith(_KUBERNETES)):
        return f"{key} is not read: write each setting as one key, {_spelling(key)}"
    return ""


def _spelling(key: str) -> str:
    name = _OURS.sub("", key, count=1).rpartition(":")[2]
    return f"{PREFIX}{setting_named(name) or 'NAME'}"


def _has_secret(value: object) -> bool:
    """Say whether `pulumi config set --secret` wrote a value, or a part of it."""
    waiting, seen = [value], set()
    while waiting:
        part = waiting.pop()
        if isinstance(part, dict | list) and id(part) not in seen:
            seen.add(id(part))
            if isinstance(part, dict) and set(part) == {"secure"}:
                return True
            waiting.extend(part.values() if isinstance(part, dict) else part)
    return False
