"""Parses raw objects kind by kind, so that a malformed object affects no other. No I/O."""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import TypeVar

from pic.core.json_values import MalformedError, Raw, text
from pic.model import names
from pic.model.ingress import UNLISTED, Ingress
from pic.model.plan import Unreadable
from pic.settings.kinds import HTTP_ROUTE, INGRESS, INGRESS_ROUTE
from pic.snapshot import misplaced, parse
from pic.snapshot.loose import name_of, part, word

T = TypeVar("T")


@dataclass
class ObjectReader:
    """Parses the objects of a kind on request, and collects the objects that cannot be parsed.

    Attributes:
        objects: The objects as JSON, by kind. A kind that is not a key was not read.
        origins: The file and the line of objects that come from files, by `id`.
        unreadable: The objects that could not be parsed so far.
    """

    objects: Mapping[str, Sequence[Raw]]
    origins: Mapping[int, str]
    unreadable: list[Unreadable] = field(default_factory=list)

    def read(
        self, kind: str, parser: Callable[[Raw], T], bodies: Sequence[Raw] | None = None
    ) -> tuple[T, ...] | None:
        """Parse the objects of a kind, or only `bodies`; None if that kind was not read."""
        if kind not in self.objects:
            return None
        parsed: list[T] = []
        is_listed = True
        for body in self.objects[kind] if bodies is None else bodies:
            if name_of(body) == UNLISTED and "spec" not in body:
                is_listed = False
                self.unreadable.append(_unreadable(kind, body, word(body, "problem")))
                continue
            try:
                parsed.append(parser(body))
            except MalformedError as error:
                origin = self.origins.get(id(body))
                problem = f"{error} ({origin})" if origin else str(error)
                self.unreadable.append(_unreadable(kind, body, problem))
        return tuple(parsed) if parsed or is_listed else None

    def sources(
        self, kind: str, parser: Callable[[Raw], Ingress], bodies: Sequence[Raw] | None = None
    ) -> tuple[Ingress, ...]:
        """Parse objects that ask for hosts, and note the file that each comes from."""

        def with_origin(body: Raw) -> Ingress:
            origin = self.origins.get(id(body))
            source = misplaced.with_stray(parser(body), body)
            return replace(source, origin=origin) if origin else source

        return self.read(kind, with_origin, bodies) or ()


def _unreadable(kind: str, body: Raw, problem: str) -> Unreadable:
    metadata = part(body, "metadata")
    key = misplaced.key_of(kind, body)
    return Unreadable(
        *key,
        problem,
        # Uid and age count although the rest cannot be read: an Ingress keeps its live hosts.
        uid=text(metadata.get("uid")) or names.derived_uid(*key),
        created=parse.timestamp(metadata.get("creationTimestamp")),
        hosts=_legible_hosts(kind, part(body, "spec")),
    )


def _legible_hosts(kind: str, spec: Raw) -> tuple[str, ...]:
    """Return the hosts of a route that cannot be parsed. An empty one stands for any host."""
    if kind not in (INGRESS, HTTP_ROUTE, INGRESS_ROUTE):
        return ()
    written = spec.get("rules" if kind == INGRESS else "hostnames")
    has_default = spec.get("defaultBackend", spec.get("backend")) is not None
    if has_default or not isinstance(written, list):
        return ("",)
    hosts = [part(it).get("host") for it in written] if kind == INGRESS else written
    if not hosts or not all(isinstance(it, str) and it for it in hosts):
        return ("",)
    return tuple(dict.fromkeys(map(text, hosts)))
