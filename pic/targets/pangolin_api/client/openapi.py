"""Reads from openapi.json which routes and fields this Pangolin has.

Pangolin serves the document since 1.17, and it names no version. Without `page` and `pageSize`, a
server would take each list for one page. Newer versions have every path a second time as
`public-resource`, and tag the old ones as legacy. pic sends only fields that the document lists,
because a Pangolin refuses a whole body for one field that it does not know.
"""

from collections.abc import Iterator
from dataclasses import dataclass

from pic.core import wording
from pic.core.errors import PangolinError
from pic.core.json_values import Raw
from pic.snapshot.loose import get_map
from pic.targets.pangolin_api.client.errors import make_invalid_error

OLDEST = "1.17"
RESOURCE_SEGMENTS = ("public-resource", "resource")  # the newest first


@dataclass(frozen=True, slots=True)
class Dialect:
    """The routes and fields of this Pangolin. A caller may keep it: only an update changes it.

    Attributes:
        resource_segment: The name of a resource in paths: `resource` or `public-resource`.
        create: The fields of a create.
        update: The fields of an update.
        backend: The fields of a backend. Like the other fields, only callers that write need them.
        matches: The kinds of match that a rule can have; empty if the document does not list them.
        org_providers: Whether it has a list of an organisation's identity providers, which the free
            edition lacks.
    """

    resource_segment: str
    create: frozenset[str] = frozenset()
    update: frozenset[str] = frozenset()
    backend: frozenset[str] = frozenset()
    matches: frozenset[str] = frozenset()
    org_providers: bool = False

    @property
    def response_headers(self) -> bool:
        """Whether this Pangolin can set headers of responses."""
        return "responseHeaders" in self.update


def parse_dialect(document: object, url: str) -> Dialect:
    """Return the dialect of a server.

    Args:
        document: Its openapi.json.
        url: Its URL, for messages.

    Raises:
        PangolinError: It is no Pangolin, or too old.
    """
    paths = get_map(document, "paths")
    for segment in RESOURCE_SEGMENTS:
        listing = get_map(paths, f"/org/{{orgId}}/{segment}s", "get")
        if listing:
            if not _has_parameter(listing, "pageSize"):
                raise make_too_old_error(url, "its lists have no pages")
            resource_path = f"/{segment}/{{resourceId}}"
            return Dialect(
                resource_segment=segment,
                create=_list_body_fields(paths, f"/org/{{orgId}}/{segment}", "put"),
                update=_list_body_fields(paths, resource_path, "post"),
                backend=_list_body_fields(paths, f"{resource_path}/target", "put"),
                matches=_list_enum_values(
                    _get_body_schema(paths, f"{resource_path}/rule", "put"), "match"
                ),
                org_providers="/org/{orgId}/idp" in paths,
            )
    raise make_invalid_error(
        f"{url} is not the Integration API of Pangolin, because its openapi.json lists no"
        f" resources. Check {wording.name_setting('pangolinUrl')}"
    )


def make_too_old_error(url: str, sign: str) -> PangolinError:
    """Return the error for a Pangolin that shows a sign of being too old."""
    return make_invalid_error(
        f"pic needs Pangolin {OLDEST} or later, and the one at {url} seems older, because {sign}."
        " Update Pangolin, or list pangolin instead of pangolin-api in"
        f" {wording.name_setting('targets')}"
    )


def _get_list(holder: Raw, name: str) -> list[object]:
    value = holder.get(name)
    return value if isinstance(value, list) else []


def _has_parameter(operation: Raw, name: str) -> bool:
    return any(get_map(row).get("name") == name for row in _get_list(operation, "parameters"))


def _list_enum_values(schema: Raw, name: str) -> frozenset[str]:
    """Return the values that a schema allows for a field; empty if it does not list them."""
    return frozenset(map(str, _get_list(get_map(schema, "properties", name), "enum")))


def _list_body_fields(paths: Raw, path: str, method: str) -> frozenset[str]:
    """Return the names of all fields that the JSON body of a request may have."""
    return frozenset(_list_property_names(_get_body_schema(paths, path, method)))


def _get_body_schema(paths: Raw, path: str, method: str) -> Raw:
    return get_map(paths, path, method, "requestBody", "content", "application/json", "schema")


def _list_property_names(schema: Raw) -> Iterator[str]:
    """Yield the names of the fields of a schema, and of all its alternatives."""
    yield from get_map(schema, "properties")
    # A resource is one of several kinds, so its schema has alternatives.
    for keyword in ("allOf", "anyOf", "oneOf"):
        for alternative in _get_list(schema, keyword):
            yield from _list_property_names(get_map(alternative))
