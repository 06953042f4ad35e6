"""Lists the keys of JSON, to show that none has gone."""

from collections.abc import Iterator


def keys(value: object, path: str = "") -> Iterator[str]:
    """Yield the path of every key of a JSON value."""
    if isinstance(value, dict):
        for name, part in value.items():
            yield f"{path}.{name}"
            yield from keys(part, f"{path}.{name}")
    for item in value if isinstance(value, list) else ():
        yield from keys(item, f"{path}[]")
