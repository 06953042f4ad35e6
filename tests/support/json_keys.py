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


def values(document: object, path: tuple[object, ...] = ()) -> Iterator[tuple[object, object]]:
    """Yield each plain value with the keys and positions that lead to it."""
    if isinstance(document, list):
        document = dict(enumerate(document))
    if not isinstance(document, dict):
        yield path, document
        return
    for key, value in document.items():
        yield from values(value, (*path, key))
