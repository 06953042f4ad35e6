"""Finds the identity providers that a host of the organisation can send its visitors to.

On Pangolin Cloud, and on a server that is set up so, a provider serves only the organisations that
it is linked to. On any other server each provider serves all. No response says which kind a server
is, but the dashboard lets an organisation's key list its providers only on the first kind.
"""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass

from pic.core.json_values import Raw, as_str
from pic.targets.pangolin_api.client.errors import (
    NoRouteError,
    NotOfferedError,
    RejectedError,
    is_not_allowed,
)
from pic.targets.pangolin_api.client.reading import Reader


@dataclass(frozen=True, slots=True)
class Providers:
    """The providers that an annotation can name, as `Published` has them.

    Attributes:
        ids: The id of each by its name; an empty id if several have it.
        own: The names that certainly serve the organisation; None if Pangolin does not tell.
    """

    ids: Mapping[str, str]
    own: tuple[str, ...] | None


def fetch_providers(reader: Reader) -> Providers:
    """Return the organisation's providers, and the server's providers if they may serve it too.

    Raises:
        PangolinError: A list cannot be read.
    """
    # The dialect is what openapi.json says. One that pic remembers from an earlier run has no
    # fields (`update` is empty), so then only a request tells the edition.
    if reader.dialect.update and not reader.dialect.org_providers:
        return _fetch_free_edition_providers(reader)
    try:
        own = _index_ids_by_name(reader.fetch_org_providers())
    except NoRouteError:
        return _fetch_free_edition_providers(reader)
    except RejectedError as error:
        if not (is_not_allowed(error) or isinstance(error, NotOfferedError)):
            raise
        return Providers(ids=_index_ids_by_name(reader.fetch_server_providers()), own=None)
    # A root key can have the action on both kinds of server.
    others = _index_ids_by_name(reader.fetch_server_providers()) if reader.has_root_key() else {}
    return Providers(ids=others | own, own=tuple(sorted(own)))


def _fetch_free_edition_providers(reader: Reader) -> Providers:
    """Return all providers of the server: in the free edition, each serves every organisation."""
    ids = _index_ids_by_name(reader.fetch_server_providers())
    return Providers(ids=ids, own=tuple(sorted(ids)))


def _index_ids_by_name(rows: Iterable[Raw]) -> dict[str, str]:
    """Return the id of each provider by its name; an empty id if several have that name."""
    ids: dict[str, str] = {}
    for row in rows:
        # An annotation cannot begin or end with a space.
        name = as_str(row.get("name")).strip()
        ids[name] = "" if name in ids else as_str(row.get("idpId"))
    return ids
