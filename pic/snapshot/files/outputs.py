"""Finds the producers among some objects, and whether their output is there too. No I/O."""

from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Sequence
from itertools import chain
from pathlib import PurePosixPath

from pic.core.json_values import Raw
from pic.model.files import OutputVisibility, Producer
from pic.model.names import HTTP_ROUTE, INGRESS
from pic.snapshot.files import producers
from pic.snapshot.files.manifest_files import CHART
from pic.snapshot.files.producers import Mark, ProducerKind
from pic.snapshot.loose import make_ref

# Objects of other kinds often have a release's labels by hand, such as a volume that Helm adopts.
_TELLING = frozenset({INGRESS, HTTP_ROUTE, "Deployment", "StatefulSet", "DaemonSet"})


def find_producers(
    bodies: Sequence[Raw], paths: Iterable[str], namespace: str = ""
) -> Iterator[Producer]:
    """Yield the producers in some files.

    Args:
        bodies: The objects in the files.
        paths: The absolute paths of all files.
        namespace: The namespace of objects that name none; empty if the user has not said it.
    """
    found = [(body, row) for body in bodies if (row := producers.find_producer_kind(body))]
    if not found:
        return
    outputs = _Outputs(bodies, found, paths, namespace)
    for body, row in found:
        yield Producer(
            make_ref(body),
            body,
            outputs.compute_visibility(body, row),
            outputs.list_telling_objects(body, row),
        )


def find_release_namespaces(bodies: Iterable[Raw]) -> dict[Mark, str]:
    """Return where the producers install each Helm release, by its mark without a namespace.

    A name that several namespaces use is left out.
    """
    namespaces = defaultdict(set)
    for body in bodies:
        if row := producers.find_producer_kind(body):
            for mark in chain.from_iterable(row.marks(body)):
                if mark.tool == producers.HELM:
                    namespaces[mark._replace(namespace="")].add(mark.namespace)
    return {mark: min(found) for mark, found in namespaces.items() if len(found) == 1}


class _Outputs:
    """Tells whose output the files have."""

    def __init__(
        self,
        bodies: Sequence[Raw],
        found: Sequence[tuple[Raw, ProducerKind]],
        paths: Iterable[str],
        namespace: str,
    ) -> None:
        self._namespace = namespace
        self._places: dict[tuple[str, str], set[str]] = defaultdict(set)
        self._marked: dict[tuple[str, str], list[Raw]] = defaultdict(list)
        for body in bodies:
            row = producers.find_producer_kind(body)
            own = {own_mark for marks in row.marks(body) for own_mark in marks} if row else ()
            # A producer that has the labels of its own release is not its output.
            for mark in producers.list_marks(body):
                if all(
                    (own_mark.tool, own_mark.name) != (mark.tool, mark.name) for own_mark in own
                ):
                    self._places[mark.tool, mark.name].add(mark.namespace)
                    self._marked[mark.tool, mark.name].append(body)
        self._namesakes = Counter(
            (mark.tool, mark.name)
            for body, row in found
            for marks in row.marks(body)
            for mark in marks
        )
        files = list(map(PurePosixPath, paths))
        charts = {file.parent for file in files if file.name == CHART}
        self._folders = {
            folder.parts[start:]
            for folder in {parent for file in files for parent in file.parents} - charts
            for start in range(len(folder.parts))
        }

    def compute_visibility(self, body: Raw, row: ProducerKind) -> OutputVisibility:
        if any(marks and all(map(self._has_mark, marks)) for marks in row.marks(body)):
            return OutputVisibility.SHOWN
        folders = [PurePosixPath(folder.lstrip("/")).parts for folder in row.folders(body)]
        is_there = folders and self._folders.issuperset(folders)
        return OutputVisibility.IMPLIED if is_there else OutputVisibility.MISSING

    def list_telling_objects(self, body: Raw, row: ProducerKind) -> tuple[Raw, ...]:
        """Return the value of `Producer.telling`."""
        marks = [mark for marks in row.marks(body) for mark in marks if self._has_mark(mark)]
        return tuple(
            output
            for mark in marks
            for output in self._marked[mark.tool, mark.name]
            if output["kind"] in _TELLING and _may_be_in_namespace(output, mark.namespace)
        )

    def _has_mark(self, mark: Mark) -> bool:
        places = self._places.get((mark.tool, mark.name), set())
        # Most charts leave the namespace out, and all leave it out of some kinds.
        named = (places - {""}) or ({self._namespace} - {""} if places else set())
        wanted = mark.namespace or self._namespace
        if wanted and named and mark.tool != producers.ARGO:
            return wanted in named
        return bool(places) and self._namesakes[mark.tool, mark.name] == 1


def _may_be_in_namespace(body: Raw, namespace: str) -> bool:
    return not namespace or make_ref(body).namespace in ("", namespace)
