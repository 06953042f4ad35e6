"""Parses raw objects kind by kind, so that a malformed object affects no other. No I/O."""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field, replace

from pic.core.json_values import MalformedError, Raw, as_str
from pic.model import names
from pic.model.ingress import UNLISTED, Ingress
from pic.model.snapshot import Unreadable
from pic.settings.kinds import HTTP_ROUTE, INGRESS, INGRESS_ROUTE
from pic.snapshot import misplaced, parse
from pic.snapshot.loose import get_map, get_name, get_str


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

    def read[T](
        self, kind: str, parser: Callable[[Raw], T], bodies: Sequence[Raw] | None = None
    ) -> tuple[T, ...] | None:
        """Parse the objects of a kind, or only `bodies`; None if that kind was not read."""
        if kind not in self.objects:
            return None
        parsed: list[T] = []
        is_listed = True
        for body in self.objects[kind] if bodies is None else bodies:
            if get_name(body) == UNLISTED and "spec" not in body:
                is_listed = False
                self.unreadable.append(_make_unreadable(kind, body, get_str(body, "problem")))
                continue
            try:
                parsed.append(parser(body))
            except MalformedError as error:
                origin = self.origins.get(id(body))
                problem = f"{error} ({origin})" if origin else str(error)
                self.unreadable.append(_make_unreadable(kind, body, problem))
        return tuple(parsed) if parsed or is_listed else None

    def read_sources(
        self, kind: str, parser: Callable[[Raw], Ingress], bodies: Sequence[Raw] | None = None
    ) -> tuple[Ingress, ...]:
        """Parse objects that ask for hosts, and note the file that each comes from."""

        def parse_with_origin(body: Raw) -> Ingress:
            origin = self.origins.get(id(body))
            source = misplaced.with_stray_keys(parser(body), body)
            return replace(source, origin=origin) if origin else source

        return self.read(kind, parse_with_origin, bodies) or ()


def _make_unreadable(kind: str, body: Raw, problem: str) -> Unreadable:
    metadata = get_map(body, "metadata")
    key = misplaced.make_object_key(kind, body)
    return Unreadable(
        *key,
        problem,
        # Uid and age count although the rest cannot be read: an Ingress keeps its live hosts.
        uid=as_str(metadata.get("uid")) or names.derive_uid(*key),
        created=parse.parse_timestamp(metadata.get("creationTimestamp")),
        hosts=_find_legible_hosts(kind, get_map(body, "spec")),
    )


def _find_legible_hosts(kind: str, spec: Raw) -> tuple[str, ...]:
    """Return the hosts of a route that cannot be parsed. An empty one stands for any host."""
    if kind not in (INGRESS, HTTP_ROUTE, INGRESS_ROUTE):
        return ()
    written = spec.get("rules" if kind == INGRESS else "hostnames")
    has_default = spec.get("defaultBackend", spec.get("backend")) is not None
    if has_default or not isinstance(written, list):
        return ("",)
    hosts = [get_map(rule).get("host") for rule in written] if kind == INGRESS else written
    if not hosts or not all(isinstance(host, str) and host for host in hosts):
        return ("",)
    return tuple(dict.fromkeys(map(as_str, hosts)))
