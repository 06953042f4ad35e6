"""Writes sites and base domains of a Pangolin organisation as JSON, and reads them back. No I/O."""

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from typing import TypeVar

from pic.core.json_values import MalformedError, Raw, integer, sequence, text
from pic.model.published import BaseDomain, Known, Site

T = TypeVar("T")


def sites(rows: Iterable[Site]) -> list[list[object]]:
    """Return the rows of sites."""
    # Other sites keep the row that earlier releases wrote, so an upgrade does not rewrite it.
    return [
        [it.id, it.nice_id, it.name, it.online, it.checks, *[True] * it.wireguard] for it in rows
    ]


def domains(rows: Iterable[BaseDomain]) -> list[list[object]]:
    """Return the rows of base domains."""
    return [[it.id, it.base, it.verified, it.exact] for it in rows]


def read_sites(body: Raw) -> tuple[Site, ...]:
    """Return the sites in `body`.

    Raises:
        MalformedError: They have another shape.
    """
    return tuple(rows_of(body, "sites", _site))


def read_domains(body: Raw) -> tuple[BaseDomain, ...]:
    """Return the base domains in `body`; raises as `read_sites` does."""
    return tuple(rows_of(body, "domains", _domain))


def known(organisation: Known) -> dict[str, object]:
    """Return what the register says of an organisation."""
    return {
        "url": organisation.url,
        "org": organisation.org,
        "stack": organisation.stack_id,
        "word": organisation.word,
        "read": organisation.read,
    }


def read_known(body: Raw) -> Known:
    """Return what the register says of an organisation. Sites and domains in it are ignored."""
    url, org, stack_id, word, read = (
        text(body.get(name)) for name in ("url", "org", "stack", "word", "read")
    )
    return Known(url, org, stack_id, word, read)


def rows_of(body: Raw, name: str, make: Callable[[Sequence[object]], T]) -> Iterator[T]:
    """Yield what each row of a list is made into; raises as `read_sites` does."""
    for item in list_of(body, name):
        row = sequence(item, name)
        try:
            yield make(row)
        except IndexError as error:
            raise MalformedError(f"{name} has a row that is too short") from error


def list_of(body: Mapping[str, object], name: str) -> Sequence[object]:
    """Return a list; raises as `read_sites` does."""
    return sequence(body.get(name), name)


def number(value: object) -> int:
    """Return a whole number; raises as `read_sites` does."""
    found = integer(value)
    if found is None:
        raise MalformedError("an id is not a number")
    return found


def flag(value: object) -> bool:
    """Return whether a value is true."""
    return value is True


def _site(row: Sequence[object]) -> Site:
    # A file of an earlier version does not say whether the site checks health.
    checks = len(row) < 5 or flag(row[4])
    wireguard = len(row) > 5 and flag(row[5])
    return Site(number(row[0]), text(row[1]), text(row[2]), flag(row[3]), checks, wireguard)


def _domain(row: Sequence[object]) -> BaseDomain:
    return BaseDomain(text(row[0]), text(row[1]), flag(row[2]), exact=flag(row[3]))
