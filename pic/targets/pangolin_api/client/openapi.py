"""Reads from openapi.json which routes and fields this Pangolin has.

Pangolin serves the document since 1.17, and it names no version. Without `page` and `pageSize`, a
server would take each list for one page. Newer versions have every path a second time as
`public-resource`, and tag the old ones as legacy. pic sends only fields that the document lists,
because a Pangolin refuses a whole body for one field that it does not know.
"""

from collections.abc import Iterator

from pic.core import wording
from pic.core.errors import FailureClass, PangolinError
from pic.core.frozen import frozen
from pic.core.json_values import Raw

OLDEST = "1.17"
WORDS = ("public-resource", "resource")  # the newest first


@frozen
class Dialect:
    """What this Pangolin can do. A caller may keep it, because only an update changes it.

    Attributes:
        word: What a resource is called in paths: `resource` or `public-resource`.
        create: The fields of a create.
        update: The fields of an update.
        target: The fields of a target; as the other fields, only those need it that write.
        matches: What a rule can look at; empty if the document does not say it.
    """

    word: str
    create: frozenset[str] = frozenset()
    update: frozenset[str] = frozenset()
    target: frozenset[str] = frozenset()
    matches: frozenset[str] = frozenset()

    @property
    def response_headers(self) -> bool:
        """Whether it can set headers of responses."""
        return "responseHeaders" in self.update


def read(document: object, url: str) -> Dialect:
    """Return the dialect of a server.

    Args:
        document: Its openapi.json.
        url: Its URL, for messages.

    Raises:
        PangolinError: It is no Pangolin, or too old.
    """
    paths = _map(_map(document).get("paths"))
    for word in WORDS:
        listing = _map(_map(paths.get(f"/org/{{orgId}}/{word}s")).get("get"))
        if listing:
            if "pageSize" not in _query(listing):
                raise too_old(url, "its lists have no pages")
            one = f"/{word}/{{resourceId}}"
            return Dialect(
                word,
                _body(paths, f"/org/{{orgId}}/{word}", "put"),
                _body(paths, one, "post"),
                _body(paths, f"{one}/target", "put"),
                frozenset(_choices(_schema(paths, f"{one}/rule", "put"), "match")),
            )
    raise PangolinError(
        f"{url} is not the Integration API of Pangolin, because its openapi.json lists no"
        f" resources. Check {wording.setting('pangolinUrl')}",
        kind=FailureClass.INVALID,
    )


def too_old(url: str, sign: str) -> PangolinError:
    """Return the error for a Pangolin that shows a sign of being too old."""
    return PangolinError(
        f"pic needs Pangolin {OLDEST} or later, and the one at {url} seems older, because {sign}."
        " Update Pangolin, or list pangolin instead of pangolin-api in"
        f" {wording.setting('targets')}",
        kind=FailureClass.INVALID,
    )


def _map(value: object) -> Raw:
    return value if isinstance(value, dict) else {}


def _query(operation: Raw) -> set[object]:
    parameters = operation.get("parameters")
    rows = parameters if isinstance(parameters, list) else []
    return {_map(row).get("name") for row in rows}


def _body(paths: Raw, path: str, method: str) -> frozenset[str]:
    return frozenset(_properties(_schema(paths, path, method)))


def _schema(paths: Raw, path: str, method: str) -> Raw:
    operation = _map(_map(paths.get(path)).get(method))
    content = _map(_map(operation.get("requestBody")).get("content"))
    return _map(_map(content.get("application/json")).get("schema"))


def _choices(schema: Raw, name: str) -> Iterator[str]:
    choices = _map(_map(schema.get("properties")).get(name)).get("enum")
    yield from (str(choice) for choice in (choices if isinstance(choices, list) else ()))


def _properties(schema: Raw) -> Iterator[str]:
    yield from _map(schema.get("properties"))
    # A resource is one of several kinds, so its schema has alternatives.
    for word in ("allOf", "anyOf", "oneOf"):
        parts = schema.get(word)
        for part in parts if isinstance(parts, list) else ():
            yield from _properties(_map(part))
