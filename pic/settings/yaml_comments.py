"""Copies the comments of a YAML text into a new version of it, since PyYAML drops them. No I/O.

A comment belongs to the key or list item in its line, or else to the next one. It goes where
that entry goes, and disappears with it.

ruamel.yaml does not do this job. It attaches a comment to the entry above, and writes a stack id
such as `1234567890e12345` back as `.inf`.
"""

from collections import defaultdict
from collections.abc import Iterator
from typing import cast

import yaml

from pic.core import yaml_text
from pic.core.yaml_text import KeyPath, YamlError


def copy_comments(old: str, new: str) -> str:
    """Return `new` with the comments and empty lines of `old`. Both must be valid YAML."""
    lines = new.splitlines()
    moved_to, removed = _match_lines(old, new)
    above: dict[int, list[str]] = defaultdict(list)
    waiting: list[str] = []
    for number, (content, comment) in enumerate(_split_lines(old)):
        if number in moved_to:
            above[moved_to[number]] += waiting
            lines[moved_to[number]] += comment
            waiting = []
        elif number in removed:
            waiting = []
        elif not content:
            waiting.append(comment)

    merged = []
    for number, line in enumerate(lines):
        merged += [*above[number], line]
    text = "\n".join([*merged, *waiting]) + "\n"
    # A comment must not become a part of a value that has several lines.
    try:
        return text if yaml_text.parse(text) == yaml_text.parse(new) else new
    except YamlError:
        return new


def _match_lines(old: str, new: str) -> tuple[dict[int, int], set[int]]:
    """Return the new line of each old line with an entry, and the lines of removed entries."""
    new_numbers = dict(_locate_entries(new))
    moved_to: dict[int, int] = {}
    removed: set[int] = set()
    for path, number in _locate_entries(old):
        if path in new_numbers:
            moved_to.setdefault(number, new_numbers[path])
        else:
            removed.add(number)
    return moved_to, removed


def _split_lines(text: str) -> Iterator[tuple[str, str]]:
    """Yield the content of each line, and its comment with the space before it."""
    lines = text.splitlines()
    ends: dict[int, int] = {}
    for token in yaml.scan(text):
        # Only a token that a program has made lacks its marks.
        first, last = cast("tuple[yaml.Mark, yaml.Mark]", (token.start_mark, token.end_mark))
        for number in range(first.line, last.line):
            ends[number] = len(lines[number])
        if last.index > first.index:
            ends[last.line] = last.column
    for number, line in enumerate(lines):
        end = ends.get(number, 0)
        yield line[:end], line[end:].rstrip()


def _locate_entries(text: str) -> Iterator[tuple[KeyPath, int]]:
    """Yield the path and the line of each key and list item, the outer ones first."""
    waiting: list[tuple[KeyPath, object]] = [((), yaml.compose(text, yaml.SafeLoader))]
    seen: set[int] = set()
    while waiting:
        path, node = waiting.pop(0)
        if id(node) in seen:
            continue
        seen.add(id(node))
        if isinstance(node, yaml.MappingNode):
            for key, value in node.value:
                yield (*path, str(key.value)), key.start_mark.line
                waiting.append(((*path, str(key.value)), value))
        elif isinstance(node, yaml.SequenceNode):
            for position, item in enumerate(node.value):
                name = _name_item(item) or str(position)
                yield (*path, name), item.start_mark.line
                waiting.append(((*path, name), item))


def _name_item(item: yaml.Node) -> str:
    """Return what tells a list item from its siblings at any position; empty if nothing does.

    For a map, that is its first value, such as the class of a controller.
    """
    if isinstance(item, yaml.MappingNode) and item.value:
        _, item = item.value[0]
    return str(item.value) if isinstance(item, yaml.ScalarNode) else ""
