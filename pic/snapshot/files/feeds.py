"""Finds the objects and the values files that feed producers. No I/O.

An input that no producer in the files names may feed one that is elsewhere. So it counts by itself
if it looks like the values of a chart.
"""

import base64
import hashlib
import json
import re
from collections import defaultdict
from collections.abc import Iterator, Sequence
from fnmatch import fnmatchcase
from pathlib import PurePosixPath

from pic.core.frozen import frozen
from pic.core.json_values import Raw, text
from pic.model.files import OutputVisibility, Producer
from pic.model.notices import Ref
from pic.snapshot.files import embedded, producers
from pic.snapshot.files.manifest_files import KUSTOMIZATIONS
from pic.snapshot.loose import group_of, maps_in, part, word

CHART, FILE = "Chart.yaml", "File"
_HOLDERS = frozenset({"ConfigMap", "Secret", "SealedSecret", "ExternalSecret"})
_BINDING = "MutatingAdmissionPolicyBinding"
_OF_FLUX = ("source.toolkit.fluxcd.io", "fluxcd.controlplane.io")
# The files that tell a tool what to render. They may name further files.
_STEERING = re.compile(r"(?i)(kustomization|fleet|helmfile|chart|\.argocd-source.*)\.ya?ml")
_VALUES = re.compile(r"(?i)(^|[^a-z])values([^a-z]|$)")


@frozen
class PlainFile:
    """A file without Kubernetes objects, or a kustomization.

    Attributes:
        name: Its path below the folder of its flag, which is the same on both branches.
        path: Its absolute path.
        values: Its documents.
        is_template: Whether only Helm can tell what it contains.
    """

    name: str
    path: str
    digest: str
    values: Sequence[object] = ()
    is_template: bool = False


def about(body: Raw) -> Ref:
    """Return the name of an object."""
    place = word(body, "metadata", "namespace"), word(body, "metadata", "name")
    return Ref(text(body.get("kind")), *place)


def digest(body: Raw) -> str:
    """Return what tells whether a branch changes an object."""
    declared = {key: value for key, value in body.items() if key != "status"}
    return hashlib.sha256(json.dumps(declared, sort_keys=True).encode()).hexdigest()


class Feeds:
    """Hands out the inputs among some files, and remembers which were asked for."""

    def __init__(self, bodies: Sequence[Raw], plain: Sequence[PlainFile]) -> None:
        self._plain = plain
        self._taken: set[int] = set()
        self._objects: dict[str, list[Raw]] = defaultdict(list)
        for body in bodies:
            if body["kind"] in _HOLDERS or group_of(body) in _OF_FLUX:
                self._objects[word(body, "spec", "target", "name") or about(body).name].append(body)
            elif body["kind"] == _BINDING:
                self._objects[word(body, "spec", "policyName")].append(body)
        self._digests: dict[int, str] = {}

    def take(self, producer: Raw, patterns: Sequence[str]) -> tuple[tuple[str, str], ...]:
        """Return title and digest of each object and file that a producer names.

        Args:
            producer: It names an object by any map in its spec that has a `name`.
            patterns: The ends of the paths of its values files.
        """
        objects = [it for it in self._named(producer) if it is not producer]
        files = [it for it in self._plain if any(fnmatchcase(it.path, f"*/{p}") for p in patterns)]
        self._taken.update(map(id, (*objects, *files)))
        inputs = {(about(it).title, self._digest(it)) for it in objects}
        return tuple(sorted(inputs | {(f"file {it.name}", it.digest) for it in files}))

    def _named(self, producer: Raw) -> Iterator[Raw]:
        for reference in _references(producer):
            namespace = word(reference, "namespace") or about(producer).namespace
            for body in self._objects.get(word(reference, "name"), ()):
                place, kind = about(body).namespace, text(body["kind"])
                # kustomize may yet give either a namespace, and a controller makes the Secret.
                is_there = place == namespace or not (place and namespace)
                if is_there and kind.endswith(word(reference, "kind")):
                    yield body

    def _digest(self, body: Raw) -> str:
        return self._digests.get(id(body)) or self._digests.setdefault(id(body), digest(body))

    def rest(self) -> Iterator[Producer]:
        """Yield every input as a producer of its own, which counts if none has asked for it."""
        steering = (it for it in self._plain if _STEERING.fullmatch(PurePosixPath(it.path).name))
        named = {name for it in steering for name in _file_names(it.values)}
        for file in self._plain:
            name = PurePosixPath(file.path).name
            is_values = _VALUES.search(f"{PurePosixPath(file.path).parent.name}/{file.name}")
            is_input = name in named or _STEERING.fullmatch(name) or is_values
            counts = is_input or file.is_template or producers.describes_ingress(file.values)
            output = self._output(file, counts=bool(counts))
            yield Producer(Ref(FILE, "", file.name), _file_digest(file), output)
        for body in (it for bodies in self._objects.values() for it in bodies):
            if _has_values(body):
                yield Producer(about(body), self._digest(body), self._output(body, counts=True))
            elif body["kind"] in _HOLDERS:
                yield Producer(about(body), "", OutputVisibility.SHOWN)

    def _output(self, source: object, *, counts: bool) -> OutputVisibility:
        return (
            OutputVisibility.IMPLIED
            if counts and id(source) not in self._taken
            else OutputVisibility.SHOWN
        )


def _file_digest(file: PlainFile) -> str:
    """Return a digest without the comments and images of a kustomization, which change no host."""
    if PurePosixPath(file.path).name not in KUSTOMIZATIONS or len(file.values) != 1:
        return file.digest
    content = part(file.values[0])
    # These can copy the tag of an image into any field.
    if not content or "replacements" in content or "vars" in content:
        return file.digest
    return digest({key: value for key, value in content.items() if key != "images"})


def _references(producer: Raw) -> Iterator[Raw]:
    """Yield the maps that may name an input. The values of a chart name those of its pods."""
    spec = {key: it for key, it in part(producer, "spec").items() if key != "values"}
    if producer["kind"] == "Application":
        return iter(())
    if producer["kind"] == "MutatingAdmissionPolicy":
        # Its bindings switch it on. They are kept under the name of the policy.
        return iter([{"kind": _BINDING, "name": about(producer).name}])
    return (it for it in maps_in(spec) if word(it, "name"))


def _has_values(body: Raw) -> bool:
    """Say whether a ConfigMap or a Secret seems to hold the values of a chart."""
    data = {**part(body, "data"), **part(body, "stringData")}
    if "values.yaml" in data or "values.yml" in data:
        return True
    encoded = part(body, "data" if body["kind"] == "Secret" else "binaryData")
    return embedded.has_annotation([data, *map(_decoded, encoded.values())])


def _decoded(value: object) -> str:
    try:
        return base64.b64decode(text(value)).decode(errors="replace")
    except ValueError:
        return ""


def _file_names(values: object) -> Iterator[str]:
    for holder in maps_in(values):
        for value in holder.values():
            items = value if isinstance(value, list) else [value]
            yield from (re.split("[/=]", it)[-1] for it in items if isinstance(it, str))
