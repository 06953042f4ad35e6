"""Writes JSON with one object on each line, so that a recording is short and a diff readable."""

import json


def format_json(document: object) -> str:
    """Return a document with a line for each of its keys, and for each object in a list."""
    return _spread(document, indent="") + "\n"


def _spread(value: object, indent: str) -> str:
    inner = indent + " "
    if value and isinstance(value, dict):
        lines = [f"{json.dumps(key)}: {_format_member(it, inner)}" for key, it in value.items()]
        opening, closing = "{}"
    elif value and isinstance(value, list | tuple):
        lines = [json.dumps(item) for item in value]
        opening, closing = "[]"
    else:
        return json.dumps(value)
    body = ",\n".join(inner + line for line in lines)
    return f"{opening}\n{body}\n{indent}{closing}"


def _format_member(value: object, indent: str) -> str:
    return _spread(value, indent) if _has_listed_objects(value) else json.dumps(value)


def _has_listed_objects(value: object) -> bool:
    if isinstance(value, dict):
        return any(map(_has_listed_objects, value.values()))
    if isinstance(value, list | tuple):
        return any(isinstance(item, dict | list | tuple) for item in value)
    return False
