"""Finds the producers in files, and those whose output a report does not show. No I/O."""

from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from pathlib import PurePosixPath

from pic.core.json_values import Raw
from pic.model.files import OutputVisibility, Producer, ProducerChange, Unrendered
from pic.model.names import HTTP_ROUTE, INGRESS
from pic.model.notices import Ref
from pic.snapshot.files import feeds, producers
from pic.snapshot.files.feeds import Feeds, PlainFile
from pic.snapshot.files.producers import Mark, ProducerKind

# Objects of other kinds often have a release's labels by hand, such as a volume that Helm adopts.
_TELLING = frozenset({INGRESS, HTTP_ROUTE, "Deployment", "StatefulSet", "DaemonSet"})


def survey(
    bodies: Sequence[Raw], plain: Sequence[PlainFile], paths: Iterable[str], namespace: str = ""
) -> Iterator[Producer]:
    """Yield the producers in some files, and then the inputs that none of these names.

    Args:
        bodies: The objects in the files.
        plain: The files without objects.
        paths: The absolute paths of all files.
        namespace: The namespace of objects that name none; empty if the user has not said it.
    """
    found = [(body, row) for body in bodies if (row := producers.row_of(body))]
    outputs, inputs = _Outputs(bodies, found, paths, namespace), Feeds(bodies, plain)
    for body, row in found:
        if row.applies(body):
            fed = inputs.take(body, row.files(body))
            output, shown = outputs.of(body, row), outputs.digest(body, row)
            yield Producer(feeds.about(body), feeds.digest(body), output, fed, shown)
        else:
            # It may be a producer on the other branch.
            yield Producer(feeds.about(body), "", OutputVisibility.SHOWN)
    yield from inputs.rest()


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
            row = producers.row_of(body)
            own = {it for marks in row.marks(body) for it in marks} if row else ()
            # A producer that has the labels of its own release is not its output.
            for mark in producers.marks_of(body):
                if all((it.tool, it.name) != (mark.tool, mark.name) for it in own):
                    self._places[mark.tool, mark.name].add(mark.namespace)
                    self._marked[mark.tool, mark.name].append(body)
        self._namesakes = Counter(
            (it.tool, it.name) for body, row in found for marks in row.marks(body) for it in marks
        )
        files = list(map(PurePosixPath, paths))
        charts = {it.parent for it in files if it.name == feeds.CHART}
        self._folders = {
            folder.parts[start:]
            for folder in {parent for it in files for parent in it.parents} - charts
            for start in range(len(folder.parts))
        }

    def of(self, body: Raw, row: ProducerKind) -> OutputVisibility:
        if any(marks and all(map(self._has, marks)) for marks in row.marks(body)):
            return OutputVisibility.SHOWN
        folders = [PurePosixPath(it.lstrip("/")).parts for it in row.folders(body)]
        is_there = folders and self._folders.issuperset(folders)
        return OutputVisibility.IMPLIED if is_there else OutputVisibility.MISSING

    def digest(self, body: Raw, row: ProducerKind) -> str | None:
        """Return the value of `Producer.shown`."""
        marks = [it for marks in row.marks(body) for it in marks if self._has(it)]
        objects = [
            it
            for mark in marks
            for it in self._marked[mark.tool, mark.name]
            if mark.namespace in ("", place := feeds.about(it).namespace) or not place
        ]
        if not marks:
            return None
        is_telling = any(it["kind"] in _TELLING for it in objects)
        return feeds.digest({"all": sorted(map(feeds.digest, objects))}) if is_telling else ""

    def _has(self, mark: Mark) -> bool:
        places = self._places.get((mark.tool, mark.name), set())
        # Most charts leave the namespace out, and all leave it out of some kinds.
        named = (places - {""}) or ({self._namespace} - {""} if places else set())
        wanted = mark.namespace or self._namespace
        if wanted and named and mark.tool != producers.ARGO:
            return wanted in named
        return bool(places) and self._namesakes[mark.tool, mark.name] == 1


def with_default_values(producer: Producer) -> Producer:
    """Return a producer whose chart pic has rendered itself, and so without its values."""
    return (
        producer if producer.shown is None else replace(producer, output=OutputVisibility.MISSING)
    )


def uncompared(found: Iterable[Producer]) -> tuple[Unrendered, ...]:
    """Return the producers whose output the files lack, where no target branch is known."""
    return tuple(
        map(Unrendered, sorted({it.about for it in found if it.output is OutputVisibility.MISSING}))
    )


def compared(new: Sequence[Producer], old: Sequence[Producer]) -> tuple[Unrendered, ...]:
    """Return the producers whose output a review lacks, each with what the branch does to it."""
    after, before = _by_name(new), _by_name(old)
    pairs = ((it, after.get(it, ()), before.get(it, ())) for it in sorted({*after, *before}))
    return tuple(filter(None, (_compared(*pair) for pair in pairs)))


def _by_name(found: Iterable[Producer]) -> Mapping[Ref, Sequence[Producer]]:
    # Overlays have objects of one name, and folders of several flags have files of one name.
    by_name: dict[Ref, list[Producer]] = defaultdict(list)
    for producer in found:
        by_name[producer.about].append(producer)
    return by_name


def _compared(about: Ref, new: Sequence[Producer], old: Sequence[Producer]) -> Unrendered | None:
    if [(it.digest, it.inputs) for it in new] == [(it.digest, it.inputs) for it in old]:
        is_missing = any(it.output is OutputVisibility.MISSING for it in new)
        return Unrendered(about, ProducerChange.UNCHANGED) if is_missing else None
    # Without the output of the target branch, a review would miss the Ingresses that go.
    if all(it.output is OutputVisibility.SHOWN for it in (*new, *old)) and _shows_the_change(
        new, old
    ):
        return None
    if not (new and old):
        return Unrendered(about, ProducerChange.ADDED if new else ProducerChange.REMOVED)
    after, before = ({fed for it in side for fed in it.inputs} for side in (new, old))
    return Unrendered(
        about, ProducerChange.CHANGED, tuple(sorted({title for title, _ in after ^ before}))
    )


def _shows_the_change(new: Sequence[Producer], old: Sequence[Producer]) -> bool:
    """Say whether the output has followed a change. Labels alone do not prove that it is fresh."""
    after, before = ([it.shown for it in side if it.shown is not None] for side in (new, old))
    return not (after or before) or (after != before and any((*after, *before)))
