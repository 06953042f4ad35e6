"""Finds the keys in a stack file that are meant as settings, but that pic would miss. No I/O."""

import difflib
import re
from collections.abc import Iterator

from pic.core.json_values import Raw
from pic.core.yaml_text import KeyPath, describe_odd_space
from pic.settings.other_sources import PREFIX, PROJECT
from pic.settings.parse import describe_unknown_key, find_setting

_CONFIG = "config"
_OURS = re.compile(rf"\s*{PROJECT}(\W+|_|$)", re.IGNORECASE)
# Its provider has settings of the same names, such as `context`.
_KUBERNETES = "kubernetes:"
_IN_TEXT = re.compile(rf"(?<!\S){PREFIX}(\w+)[:=]")
# Without a colon before a space or the end, YAML sees no key in the line.
_NO_KEY = re.compile(rf"\s*{PREFIX}(\w+)(?!.*:(\s|$))")


def find_problems(content: Raw) -> Iterator[tuple[KeyPath, str]]:
    """Yield the place of each key that pic would not take as a setting, with its problem."""
    yield from find_lost_settings(content)
    if content.get("environment"):
        unread = "Pulumi takes settings from the ESC environments here, and pic cannot open them"
        cure = (
            "Remove this entry, and write the settings below config. To take credentials from ESC,"
            " list them in its environmentVariables, and put pulumi env run ENV -- before your"
            " command"
        )
        yield ("environment",), f"environment: {unread}. {cure}"
    for key, value in get_config(content).items():
        if problem := _diagnose_pulumi_only_key(key, value):
            yield (_CONFIG, key), problem


def find_lost_settings(content: Raw) -> Iterator[tuple[KeyPath, str]]:
    """Yield the problems for which a plain `pulumi up` does not get the setting either."""
    config = get_config(content)
    for key, value in content.items():
        # Such as the anchor of a merge key.
        is_merged = isinstance(value, dict) and value and value.items() <= config.items()
        if key != _CONFIG and not is_merged:
            if problem := _diagnose_top_level_key(str(key), value):
                yield (str(key),), problem
            else:
                yield from _find_nested_settings((str(key),), value)
    for key, value in config.items():
        if problem := _diagnose_config_key(key):
            yield (_CONFIG, key), problem
        else:
            yield from _find_nested_settings((_CONFIG, key), value)


def find_keyless_lines(text: str) -> Iterator[tuple[int, str]]:
    """Yield each line that begins like a setting and is no key, such as `pic:adopt:true`."""
    for number, line in enumerate(text.splitlines(), 1):
        if (match := _NO_KEY.match(line)) and not describe_odd_space(line):
            key = _suggest_spelling(match[1])
            yield number, f"{key} needs a colon and a space before its value: write {key}: VALUE"


def get_config(content: Raw) -> dict[str, object]:
    """Return the map below `config` in a stack file."""
    config = content.get(_CONFIG)
    return {str(key): value for key, value in config.items()} if isinstance(config, dict) else {}


def _find_nested_settings(top: KeyPath, value: object) -> Iterator[tuple[KeyPath, str]]:
    """Yield the settings that their indentation makes a part of another key's value."""
    for path, part in _walk_values(top, value):
        key = path[-1]
        # A key in lower case may be a namespace, and other programs have keys of their own.
        is_bare = top[-1].startswith(PREFIX) and not key.islower() and find_setting(key)
        found = [key] if path != top and (key.startswith(PREFIX) or is_bare) else []
        if isinstance(part, str):
            found += filter(find_setting, _IN_TEXT.findall(part))
        if found:
            yield (
                path,
                f"{_suggest_spelling(found[0])} is inside {top[-1]}. Put it directly below config:",
            )


def _diagnose_top_level_key(key: str, value: object) -> str:
    if space := describe_odd_space(key):
        return f"{space}. Replace it with a plain space"
    if key == "environment":
        return ""
    holds_ours = isinstance(value, dict) and any(_OURS.match(str(name)) for name in value)
    if holds_ours or difflib.get_close_matches(key.lower(), [_CONFIG], cutoff=0.8):
        return f"{key} is not read; did you mean config?"
    if _OURS.match(key) or find_setting(key):
        return f"{key} is outside of config. Indent it below config, as {_suggest_spelling(key)}"
    return ""


def _diagnose_pulumi_only_key(key: str, value: object) -> str:
    if _diagnose_config_key(key):
        return ""
    if ":" not in key:
        return f"{key} lacks its prefix. Write {PREFIX}{key}"
    # pic reads the file without Pulumi, so it cannot decrypt anything.
    if key.startswith(PREFIX) and any(_is_secret(part) for _, part in _walk_values((), value)):
        return f"{key} is encrypted, but pic settings cannot be secrets. Set it as plain text"
    return ""


def _diagnose_config_key(key: str) -> str:
    if space := describe_odd_space(key):
        return f"{space}. Replace it with a plain space"
    # Pulumi gives a key without a prefix to the project.
    if key.startswith(PREFIX) or (":" not in key and not _OURS.match(key)):
        return describe_unknown_key(key.removeprefix(PREFIX))
    name = key.rpartition(":")[2]
    if _OURS.match(key) or (find_setting(name) and not key.startswith(_KUBERNETES)):
        return f"{key} is not read. Write each setting as one key, {_suggest_spelling(key)}"
    return ""


def _suggest_spelling(key: str) -> str:
    name = _OURS.sub("", key, count=1).rpartition(":")[2]
    return f"{PREFIX}{find_setting(name) or 'NAME'}"


def _is_secret(value: object) -> bool:
    """Say whether `pulumi config set --secret` wrote a value."""
    return isinstance(value, dict) and len(value) == 1 and isinstance(value.get("secure"), str)


def _walk_values(top: KeyPath, value: object) -> Iterator[tuple[KeyPath, object]]:
    """Yield a value and all values nested in it, with their places. Aliases count once."""
    waiting = [(top, value)]
    seen = set()
    while waiting:
        path, part = waiting.pop()
        yield path, part
        if isinstance(part, dict | list) and id(part) not in seen:
            seen.add(id(part))
            items = list(part.items() if isinstance(part, dict) else enumerate(part))
            waiting.extend(((*path, str(key)), item) for key, item in reversed(items))
