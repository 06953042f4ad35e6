"""Reads the cluster for a preview, as it will be once the program has made its objects."""

from collections.abc import Callable, Collection, Iterator, Sequence
from dataclasses import dataclass, replace

from pic.cluster.listing import CORE, StatusError, Transport
from pic.component.given import Object, select_declared_fields
from pic.core.json_values import Raw, as_map
from pic.model.ingress import Ingress, Service, ServiceBackend, ServicePort
from pic.model.snapshot import Snapshot
from pic.planning.sources import credentials
from pic.run import readers
from pic.run.readers import DetailReader, Reading
from pic.settings.kinds import INGRESS, NAMESPACE
from pic.settings.parse import Settings
from pic.snapshot.assemble import RawSnapshot
from pic.snapshot.files import branch, overlay
from pic.snapshot.loose import get_map


def select_changing_objects(objects: Sequence[Object], entries: Sequence[Raw]) -> list[Object]:
    """Return the objects that the engine will write. The others stay as they are live.

    Args:
        objects: The objects of the program.
        entries: The resources of the state.
    """
    stored = {
        resource.get("urn"): as_map(resource.get("outputs"), "outputs") for resource in entries
    }
    return [
        given_object
        for given_object in objects
        if given_object.body
        and _select_compared_fields(given_object.body)
        != _select_compared_fields(stored.get(given_object.urn, {}))
    ]


def _select_compared_fields(body: Raw) -> Sequence[object]:
    return [select_declared_fields(body), get_map(body, "metadata").get("uid")]


@dataclass(frozen=True, slots=True)
class PreviewReader:
    """The cluster with objects of the program laid over it, as a `Source`."""

    transport: Transport
    detail_reader: DetailReader
    objects: Sequence[Object]
    tell: Callable[[str], None]

    def read(self, settings: Settings) -> Reading:
        """Read the cluster and the targets; raises as `readers.read_raw_snapshot` does."""
        coming = {
            given_object.ref.name
            for given_object in self.objects
            if given_object.ref.kind == NAMESPACE
        }
        transport = _WithNamespaces(self.transport, {*coming, *settings.namespaces})
        raw = readers.read_raw_snapshot(transport, settings, self.detail_reader.environment or {})
        bodies: dict[str, list[Raw]] = {}
        for given_object in self.objects:
            bodies.setdefault(given_object.ref.kind, []).append(given_object.body)
        if INGRESS in bodies:
            raw = readers.read_ingress_classes(raw, transport)
        files = branch.restrict_to_stack(RawSnapshot(bodies), settings)
        snapshot = readers.assemble_snapshot(overlay.lay_over(raw, files))
        refs = {given_object.ref for given_object in self.objects}
        changed = tuple(ingress for ingress in snapshot.ingresses if ingress.about in refs)
        # The program may also make the Secrets that new or changed sources name.
        secrets = frozenset(
            credentials.list_needed_secrets(replace(snapshot, ingresses=changed), settings)
            if settings.reads_secrets
            else ()
        )
        detail_reader = replace(self.detail_reader, future_secrets=secrets)
        return Reading(
            self._assume_missing_services(snapshot, changed), self.transport, detail_reader
        )

    def _assume_missing_services(self, snapshot: Snapshot, changed: Sequence[Ingress]) -> Snapshot:
        """Add the Services that new backends name: the program need not have given them."""
        if snapshot.services is None:
            return snapshot
        ports: dict[tuple[str, str], set[int]] = {}
        live = snapshot.index_services()
        for source in changed:
            for backend in _list_service_backends(source):
                key = backend.namespace or source.namespace, backend.service
                if key not in live and isinstance(backend.port, int):
                    ports.setdefault(key, set()).add(backend.port)
        if ports:
            self.tell(
                f"Service {', '.join(map('/'.join, sorted(ports)))} does not exist yet, and this"
                " preview assumes that it will. If the program makes it, add it to ingresses, so"
                " that pic waits for it"
            )
        coming = (
            Service(*key, tuple(ServicePort("", number) for number in sorted(numbers)))
            for key, numbers in sorted(ports.items())
        )
        return replace(snapshot, services=(*snapshot.services, *coming))


def _list_service_backends(source: Ingress) -> Iterator[ServiceBackend]:
    paths = [path for rule in (source.route or source).rules for path in rule.paths]
    backends = [
        source.default_backend,
        *(backend for path in paths for backend in (path.backend, *path.others)),
    ]
    return (backend for backend in backends if isinstance(backend, ServiceBackend))


@dataclass(frozen=True, slots=True)
class _WithNamespaces:
    """A transport for which some namespaces are empty if they do not exist."""

    transport: Transport
    names: Collection[str]

    def get(self, path: str) -> object:
        try:
            return self.transport.get(path)
        except StatusError as error:
            name = path.removeprefix(f"{CORE}/namespaces/")
            if error.status == 404 and name in self.names:
                return {"metadata": {"name": name}}
            raise

    def now(self) -> str:
        return self.transport.now()

    def request(self, method: str, path: str, body: object) -> object:
        return self.transport.request(method, path, body)
