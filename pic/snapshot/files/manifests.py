"""Reads raw Kubernetes objects from manifest files and from standard input.

Files may come from a pull request of a stranger. So YAML is read without PyYAML's constructors
(`yaml_reader`), and no input makes pic run code, recurse without end or fill the memory.
"""

import hashlib
import json
import os
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import field, replace
from pathlib import Path, PurePath
from typing import BinaryIO, TextIO, TypeGuard

from pic.core.errors import ManifestError
from pic.core.frozen import frozen
from pic.core.json_values import text as as_text
from pic.model.files import FilesRead, Misspelt, helm_command
from pic.model.notices import Ref
from pic.model.secrets import LABEL
from pic.model.unused import Unused
from pic.planning.sources.annotations import LEGACY_CLASS
from pic.settings.fields import SourceName
from pic.settings.kinds import HTTP_ROUTE, INGRESS, KINDS, RESOURCE, TRAEFIK, Kind
from pic.snapshot import unused
from pic.snapshot.files import encodings, feeds, manifest_files, unrendered, unused_values
from pic.snapshot.files.feeds import CHART, PlainFile
from pic.snapshot.files.layout import Layout
from pic.snapshot.files.manifest_files import FileFilter, Renderer
from pic.snapshot.files.misspelt import near_misses
from pic.snapshot.files.rendering import Rendering, Tool
from pic.snapshot.files.substitution import Substitution
from pic.snapshot.files.yaml_reader import DocumentCache, ParsedDocument, TextError, documents
from pic.snapshot.loose import part, word

NAMESPACE_HINT = "write metadata.namespace, or pass --namespace NAME"

DEFAULT_NAMESPACE = "default"
_Raw = Mapping[str, object]
_KINDS = {kind.name: kind for kind in KINDS}
_INGRESS = _KINDS[INGRESS]
# kustomize renames a Namespace, so repositories give it a name that no cluster takes.
_PLACEHOLDER = "_"
_OF_KUSTOMIZE = "kustomize.config.k8s.io"
# The controllers of the last two make a Secret, of the same name unless they say another.
_SECRETS = ("Secret", "SealedSecret", "ExternalSecret")


@frozen
class FileOptions:
    """How to read manifest files.

    Attributes:
        namespace: The namespace of objects that name none; empty if the user has not said it.
        guess: Whether such objects are in `default` then. Otherwise one of a kind that pic reads is
            an error, because a guess could hide a deletion.
        exclude: Patterns of files that do not count, relative to their folder.
        skip_broken: Whether to leave out files that cannot be read.
        render: The tool that renders folders; None reads their files as they are.
        release: The name of the release that Helm renders; empty if the user has not said it.
        sources: `pic:sources`. The kinds of other sources are like any kind that pic does not read.
        variables: The values for `${NAME}`. Without any, nothing is filled in, as in Flux.
        also: The kinds that the stack reads whatever its sources are, to judge a proxy.
        compared: Whether the files are one of two commits, with no cluster to place their objects.
            Their `Layout` then counts, and the caller must judge `FilesRead.skipped`.
        cache: Lets two commits share the work for the files that they have in common.
    """

    namespace: str = ""
    guess: bool = True
    exclude: Sequence[str] = ()
    skip_broken: bool = False
    render: Tool | None = None
    sources: Sequence[str] = (SourceName.INGRESS,)
    variables: Mapping[str, str] = field(default_factory=dict, repr=False)
    release: str = ""
    also: Sequence[str] = ()
    compared: bool = False
    cache: DocumentCache | None = None


@frozen
class Document:
    """One Kubernetes object in a file.

    Attributes:
        where: The file and the line, such as `web.yaml:12`.
        body: The object as JSON.
    """

    where: str
    body: Mapping[str, object]


@frozen
class Manifests:
    """The objects in files.

    Attributes:
        documents: In the order of the paths, and within a folder of the file names.
        files: What was read and left out.
    """

    documents: tuple[Document, ...]
    files: FilesRead


def read(
    paths: Sequence[str], stdin: TextIO | BinaryIO, options: FileOptions | None = None
) -> Manifests:
    """Read all objects in files, in folders and, for `-`, in standard input.

    Args:
        paths: Files, folders, and `-`.
        stdin: Read for `-`.
        options: How to read; None takes the defaults.

    Raises:
        ManifestError: A file cannot be read, two objects are the same and differ, or a namespace is
            unclear.
    """
    options = options or FileOptions()
    filter_ = FileFilter(options.exclude, skip_broken=options.skip_broken, helpers=options.compared)
    misspelt: list[Misspelt] = []
    files = list(_files(paths, stdin, filter_, options, misspelt))
    if options.compared:
        files = list(_laid_out(files, filter_))
    found = [document for file in files for document in file.objects]
    if options.compared and filter_.skipped and not found:
        raise ManifestError(filter_.skipped[0].where, filter_.skipped[0].problem)
    if filter_.skipped and not files:
        first = filter_.skipped[0]
        problem = f"{first.problem} (--skip-broken skips every file: {len(filter_.skipped)})"
        raise ManifestError(first.where, problem)
    unquoted = tuple(_substituted(found, options)) if options.variables else ()
    plain = [file.content for file in files if file.is_plain]
    bodies, everything = [it.body for it in found], [file.content.path for file in files]
    producers = tuple(unrendered.survey(bodies, plain, everything, options.namespace))
    if options.render is Tool.HELM:
        producers = (*map(unrendered.with_default_values, producers), *unused_values.of(paths))
    wanted = [document for document in found if _is_wanted(document, options)]
    ingresses = [
        it for it in wanted if _kind(it.body) is _INGRESS and _has_source(_INGRESS, options)
    ]
    placed = [_placed(document, options) for document in wanted]
    return Manifests(
        tuple(_distinct(placed, filter_, options)),
        FilesRead(
            files=len(files),
            objects=len(found),
            excluded=filter_.excluded,
            skipped=tuple(filter_.skipped),
            assumed=0 if options.namespace else sum(map(_lacks_namespace, wanted)),
            classes=Counter(class_of(it.body) for it in ingresses),
            routes=sum(_kind(it.body) is _KINDS[HTTP_ROUTE] for it in found),
            kustomizations=tuple(sorted(filter_.kustomizations)),
            namespaces=frozenset(filter(None, (_created_namespace(it.body) for it in found))),
            misspelt=tuple(misspelt),
            producers=producers,
            unrendered=unrendered.uncompared(producers),
            unused=tuple(_unused(found, misspelt, options)),
            secrets=dict(_secrets(bodies, options.namespace or DEFAULT_NAMESPACE)),
            unquoted=unquoted,
            annotated=_annotated(bodies) if options.compared else {},
        ),
    )


@frozen
class _File:
    """A file that was read. With an `error`, it has no objects."""

    content: PlainFile
    objects: Sequence[Document]
    error: ManifestError | None = None

    @property
    def is_plain(self) -> bool:
        """Whether it has nothing that kubectl can apply."""
        return all(_group(it.body) == _OF_KUSTOMIZE for it in self.objects)


def _files(
    paths: Sequence[str],
    stdin: TextIO | BinaryIO,
    filter_: FileFilter,
    options: FileOptions,
    misspelt: list[Misspelt],
) -> Iterator[_File]:
    # Variables are filled in within the documents, so those cannot be shared.
    cache = None if options.variables else options.cache
    for where, content in manifest_files.contents(
        paths, stdin, files=filter_, renderer=_renderer(options)
    ):
        values: list[object] = []
        data = content.encode(errors="replace") if isinstance(content, str) else content
        path = os.path.abspath(where)  # noqa: PTH100 - a link keeps its own name
        plain = PlainFile(_name(where, paths), path, hashlib.sha256(data).hexdigest(), values)
        try:
            # The whole file, so that a broken one leaves nothing behind.
            objects = list(parse(content, where, misspelt, values, cache))
        except ManifestError as error:
            if options.compared:
                yield _File(plain, (), error)
            else:
                filter_.refuse(error)
            continue
        if any(map(_is_of_flux, objects)):
            filter_.forget(PurePath(where))
        yield _File(plain, objects)


def _laid_out(files: Sequence[_File], filter_: FileFilter) -> Iterator[_File]:
    """Yield the readable files, with the roles and namespaces that other files give them."""
    layout = Layout({it.content.path: it.content.values for it in files})
    for file in files:
        is_helper = file.content.path.endswith(manifest_files.HELPERS)
        if (file.error or is_helper) and layout.is_template(file.content.path):
            yield _File(replace(file.content, is_template=True), ())
            continue
        if is_helper:
            continue
        # A patch of another kind, such as a Deployment, can stay: no plan reads it.
        matters = file.error or any(_kind(it.body) for it in file.objects)
        if matters and layout.is_input(file.content.path):
            yield _File(file.content, ())
        elif file.error:
            filter_.refuse(file.error, file.content.digest)
        elif layout and (namespace := layout.namespace_of(file.content.path)):
            yield replace(file, objects=[_in_namespace(it, namespace) for it in file.objects])
        else:
            named = [it for it in file.objects if _created_namespace(it.body) != _PLACEHOLDER]
            yield replace(file, objects=named)


def _in_namespace(document: Document, namespace: str) -> Document:
    body, metadata = document.body, part(document.body, "metadata")
    is_bare_secret = body["kind"] in _SECRETS and not metadata.get("namespace")
    if _lacks_namespace(document) or is_bare_secret:
        return replace(document, body={**body, "metadata": {**metadata, "namespace": namespace}})
    if _created_namespace(body) == _PLACEHOLDER:
        return replace(document, body={**body, "metadata": {**metadata, "name": namespace}})
    return document


def _name(where: str, paths: Sequence[str]) -> str:
    """Return the path of a file below the folder that the user has named, or else its name."""
    file = PurePath(where)
    folder = next((it for it in map(PurePath, paths) if it in file.parents), file.parent)
    return file.relative_to(folder).as_posix()


def _substituted(found: Sequence[Document], options: FileOptions) -> Iterator[tuple[Ref, str]]:
    """Fill in the variables, and yield each annotation that is no text afterwards."""
    substitution = Substitution(options.variables)
    for document in found:
        keys = substitution.fill(document.body, document.where)
        if keys and _kind(document.body):
            about = feeds.about(_placed(document, replace(options, guess=True)).body)
            yield from ((about, key) for key in keys)


def _unused(
    found: Sequence[Document], misspelt: Sequence[Misspelt], options: FileOptions
) -> Iterator[Unused]:
    told = {it.where for it in misspelt}
    for document in found:
        kind = _kind(document.body)
        is_source = kind and kind.name in (INGRESS, HTTP_ROUTE) and _has_source(kind, options)
        if is_source or kind is _KINDS[RESOURCE] or document.where in told:
            continue
        namespace = options.namespace or (
            DEFAULT_NAMESPACE if kind and kind.group != TRAEFIK else ""
        )
        if said := unused.of(document.body, namespace, document.where):
            yield said


def _annotated(bodies: Iterable[_Raw]) -> dict[Ref, _Raw]:
    return {feeds.about(it): it for it in bodies if _kind(it) and unused.our_keys(it)}


def _secrets(bodies: Iterable[_Raw], default: str) -> Iterator[tuple[tuple[str, str], bool | None]]:
    """Yield the name of each Secret, and whether it has pic's label. No value is looked at."""
    for body in bodies:
        if body["kind"] in _SECRETS:
            about = feeds.about(body)
            name = word(body, "spec", "target", "name") or about.name
            is_labelled = as_text(part(body, "metadata", "labels").get(LABEL)) == "true"
            is_plain = body["kind"] == "Secret"
            yield (about.namespace or default, name), is_labelled if is_plain else None


def _created_namespace(body: Mapping[str, object]) -> str:
    metadata = body.get("metadata")
    is_namespace = (body.get("apiVersion"), body.get("kind")) == ("v1", "Namespace")
    return str(metadata.get("name") or "") if is_namespace and isinstance(metadata, Mapping) else ""


def _is_wanted(document: Document, options: FileOptions) -> bool:
    kind = _kind(document.body)
    if kind is None or kind.name in options.also:
        return True
    return kind.group != TRAEFIK and _has_source(kind, options)


def _has_source(kind: Kind, options: FileOptions) -> bool:
    return not kind.source or kind.source.lower() in options.sources


def _is_of_flux(document: Document) -> bool:
    # Flux has a kind of the same name, and many repositories keep it in a file of the same name.
    return _group(document.body) == "kustomize.toolkit.fluxcd.io"


def _renderer(options: FileOptions) -> Renderer | None:
    if options.render is None:
        return None
    return Rendering(options.render, options.namespace, release=options.release)


def parse(
    text: str | bytes,
    source: str,
    misspelt: list[Misspelt] | None = None,
    values: list[object] | None = None,
    cache: DocumentCache | None = None,
) -> Iterator[Document]:
    """Yield the objects in a text, and those in lists such as `kind: List`.

    Documents without kind and apiVersion are ignored, because folders of manifests often contain
    other YAML, such as Helm values. A list needs no apiVersion. A mistake inside such a document is
    ignored too, unless the parser cannot read past it.

    Args:
        text: The content, perhaps of several documents.
        source: The name of the file, for messages.
        misspelt: Gets what is nearly of a kind that pic reads.
        values: Gets each document, whether it is an object or not.
        cache: Has the texts that were parsed before.

    Raises:
        ManifestError: The text cannot be read; the message names file and line.
    """
    decoded = encodings.decoded(text, source)
    documents_of = cache.documents if cache else documents
    try:
        for document in documents_of(decoded):
            if values is not None:
                values.append(document.value)
            yield from _objects(document, source, [] if misspelt is None else misspelt)
    except TextError as error:
        hint = f"; {_template_hint(source)}" if "{{" in decoded else ""
        raise ManifestError(f"{source}:{error.line}", f"{error}{hint}") from error


def _objects(document: ParsedDocument, source: str, misspelt: list[Misspelt]) -> Iterator[Document]:
    """Yield the object in a document, or the objects in a list, in their order."""
    if document.problem and _is_object(document.value):
        raise document.problem
    lists: set[int] = set()
    # A stack instead of recursion: the depth of nested lists comes from the file.
    stack: list[tuple[object, int]] = [(document.value, document.line)]
    while stack:
        body, line = stack.pop()
        misspelt.extend(near_misses(body, f"{source}:{line}"))
        if not _is_object(body):
            continue
        items = _items(body)
        if items is None:
            yield Document(f"{source}:{line}", body)
            continue
        # Aliases can nest lists so that a few lines stand for more objects than fit into memory.
        if items and id(items) in lists:
            raise TextError(line, "an alias repeats a list of objects")
        lists.add(id(items))
        stack.extend(
            (_completed(item, body), document.lines.get(id(item), line))
            for item in reversed(items)
            if isinstance(item, dict)
        )


def _is_object(body: object) -> TypeGuard[_Raw]:
    """Return whether kubectl may apply a body. Without validation, a list needs no version."""
    if not isinstance(body, dict) or not _has_text(body, "kind"):
        return False
    return _has_text(body, "apiVersion") or _items(body) is not None


def _has_text(body: _Raw, key: str) -> bool:
    return isinstance(body.get(key), str) and bool(body[key])


def _items(body: _Raw) -> Sequence[object] | None:
    """Return the items of a list of objects, or None if the body is not a list.

    kubectl applies the items of every object that has some, such as a ConfigMap, and not the object
    itself.
    """
    if "items" not in body:
        return None
    items = body["items"]
    if items is None:
        return ()
    return items if isinstance(items, list) else None


def _completed(item: _Raw, inside: _Raw) -> _Raw:
    """Return an item with kind and apiVersion, which lists such as IngressList leave out."""
    kind = str(inside["kind"]).removesuffix("List")
    if not kind:
        return item
    defaults = {"apiVersion": inside.get("apiVersion"), "kind": kind}
    missing = {key: value for key, value in defaults.items() if item.get(key) is None}
    return {**item, **missing} if missing else item


def _lacks_namespace(document: Document) -> bool:
    """Say whether an object of a kind that pic reads should name a namespace, and does not."""
    kind, metadata = _kind(document.body), document.body.get("metadata")
    if kind is None or not kind.namespaced or not isinstance(metadata, dict):
        return False
    return metadata.get("namespace") in (None, "")


def _placed(document: Document, options: FileOptions) -> Document:
    """Return an object of a kind that pic reads with its namespace."""
    if not _lacks_namespace(document):
        return document
    metadata = document.body["metadata"]
    fields: _Raw = metadata if isinstance(metadata, dict) else {}
    if not (options.namespace or options.guess):
        problem = f"{document.body['kind']} {as_text(fields.get('name'))} has no namespace"
        raise ManifestError(document.where, f"{problem}; {NAMESPACE_HINT}")
    placed = {**fields, "namespace": options.namespace or DEFAULT_NAMESPACE}
    return replace(document, body={**document.body, "metadata": placed})


def _kind(body: _Raw) -> Kind | None:
    """Return the kind that pic reads, whatever the version, or None for another kind."""
    kind = _KINDS.get(str(body["kind"]))
    return kind if kind and kind.is_in(_group(body)) else None


def _group(body: _Raw) -> str:
    return str(body["apiVersion"]).rpartition("/")[0]


def class_of(body: _Raw) -> str:
    """Return the class of an Ingress, which may be malformed; an empty string if it has none."""
    spec, metadata = _map(body.get("spec")), _map(body.get("metadata"))
    legacy = _map(metadata.get("annotations")).get(LEGACY_CLASS)
    return as_text(spec.get("ingressClassName")) or as_text(legacy)


def _map(value: object) -> _Raw:
    return value if isinstance(value, dict) else {}


def _distinct(
    objects: Iterable[Document], files: FileFilter, options: FileOptions
) -> Iterator[Document]:
    """Yield the objects, and those that are equal only once.

    Raises:
        ManifestError: An object of a kind that pic reads occurs twice and differs, and the filter
            does not skip the second one.
    """
    by_identity: dict[tuple[str, str, str], Document] = {}
    for document in objects:
        identity = _identity(document.body)
        first = by_identity.setdefault(identity, document) if identity else document
        if first is document:
            yield document
        elif _as_json(first.body) != _as_json(document.body):
            digest = feeds.digest({"both": [first.body, document.body]}) if options.compared else ""
            files.refuse(ManifestError(document.where, _twice(identity, document, first)), digest)


def _as_json(body: _Raw) -> str:
    # In Python, True equals 1.
    return json.dumps(body, sort_keys=True)


def _twice(identity: tuple[str, str, str] | None, document: Document, first: Document) -> str:
    kind, namespace, name = identity or ("", "", "")
    version, other = document.body["apiVersion"], first.body["apiVersion"]
    # Which of two versions kubectl applies depends on the versions that the API server serves.
    difference = "" if version == other else f", as {version} and as {other}"
    object_ = f"{namespace}/{name}" if namespace else name
    return (
        f"{kind} {object_} occurs twice and differs{difference}; the first is at {first.where}."
        " Read only one of the two"
    )


def _identity(body: _Raw) -> tuple[str, str, str] | None:
    """Return kind, namespace and name; None if pic does not read the kind, or if it has no name.

    The version does not count, and the API groups of a kind that pic reads count as one: an Ingress
    is the same object in extensions/v1beta1 and in networking.k8s.io/v1.
    """
    metadata, kind = body.get("metadata"), _kind(body)
    if kind is None or not isinstance(metadata, dict):
        return None
    name, namespace = metadata.get("name"), metadata.get("namespace") or DEFAULT_NAMESPACE
    if not isinstance(name, str) or not name or not isinstance(namespace, str):
        return None
    if _group(body) in kind.groups[1:]:
        return f"{kind.name}.{kind.twin_group}", namespace, name
    return kind.name, namespace if kind.namespaced else "", name


def _template_hint(source: str) -> str:
    """Return how to render a file that contains templates.

    Args:
        source: The path of the file as the user named it, or the name of another source.
    """
    chart = next(filter(_is_chart, Path(source).parents), None)
    if chart is None:
        command = helm_command(".")
        return f"if this is a Helm template, run this in the folder of its chart: {command}"
    command = helm_command(str(chart))
    return f"this is a template of a Helm chart, so render the chart: {command}"


def _is_chart(folder: Path) -> bool:
    try:
        return (folder / CHART).is_file()
    except OSError:
        return False
