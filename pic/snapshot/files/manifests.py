"""Reads raw Kubernetes objects from manifest files and from standard input.

Files may come from a pull request of a stranger. So YAML is read without PyYAML's constructors
(`yaml_reader`), and no input makes pic run code, recurse without end or fill the memory.
"""

import hashlib
import json
import os
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from pathlib import PurePath
from typing import BinaryIO, TextIO

from pic.core import text_files
from pic.core.errors import ManifestError
from pic.core.json_values import Raw, as_str
from pic.model.access_control.secrets import LABEL
from pic.model.files import (
    FILE,
    EntryRole,
    FileEntry,
    FilesRead,
    Misspelt,
    OutputVisibility,
    Producer,
    Unrendered,
)
from pic.model.names import is_label_name
from pic.model.notices import Ref
from pic.model.unused import Unused
from pic.planning.sources.annotations import LEGACY_CLASS
from pic.settings.fields import SourceName
from pic.settings.kinds import BY_NAME, GATEWAY, HTTP_ROUTE, INGRESS, KINDS, RESOURCE, TRAEFIK, Kind
from pic.snapshot import unused
from pic.snapshot.files import listing, manifest_files, outputs, producers
from pic.snapshot.files.layout import OF_FLUX, Layout, Placement
from pic.snapshot.files.listing import Places
from pic.snapshot.files.manifest_files import FileFilter
from pic.snapshot.files.manifest_parser import (
    Document,
    is_object,
    parse_objects,
)
from pic.snapshot.files.rendering import Rendering, Tool
from pic.snapshot.files.substitution import Substitution
from pic.snapshot.files.yaml_reader import DocumentCache
from pic.snapshot.loose import find_listed_kind, get_api_group, get_map, get_str, make_ref

NAMESPACE_HINT = "write metadata.namespace, or pass --namespace NAME"

DEFAULT_NAMESPACE = "default"
# Kind, namespace and name.
type _Identity = tuple[str, str, str]
EVERY_KIND = tuple(kind.name for kind in KINDS)
_INGRESS = BY_NAME[INGRESS]
# kustomize renames a Namespace, so repositories give it a name that no cluster takes.
_PLACEHOLDER = "_"
_OF_KUSTOMIZE = "kustomize.config.k8s.io"
# The controllers of the last two make a Secret, of the same name unless they say another.
_SECRETS = ("Secret", "SealedSecret", "ExternalSecret")
# A listed Gateway exposes its routes without any annotation.
_OPEN_ALONE = (HTTP_ROUTE, GATEWAY)
_OF_ORIGIN = (
    f"{OF_FLUX}/name",
    f"{OF_FLUX}/namespace",
    "helm.sh/chart",
    "app.kubernetes.io/version",
)
# A review needs the namespace of these too, although pic does not plan them.
_NAMESPACED = (*_SECRETS, "HelmRelease", "ConfigMap", "Deployment", "DaemonSet", "StatefulSet")


@dataclass(frozen=True, slots=True, kw_only=True)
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
        listed: Whether to list all objects and files, for an account of what a branch changes.
        root: The folder that corresponds to one of the other side; empty if none is known.
        unread: git's digest in place of the content of some files and folders, by real path. An
            empty text means that git ignores the path.
        output_name: The name in messages of the one file that a tool has just written; else empty.
        is_input: Whether a tool renders the files, so that they need not have any manifest.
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
    listed: bool = False
    root: str = ""
    unread: Mapping[str, str] = frozendict()
    output_name: str = ""
    is_input: bool = False

    @property
    def knows_namespace(self) -> bool:
        """Whether `namespace` is more than a guess. The workflows of `pic init` pass `default`."""
        return self.namespace not in ("", DEFAULT_NAMESPACE)

    def make_filter(self) -> FileFilter:
        """Return a new filter for the files of folders."""
        return FileFilter(
            self.exclude,
            skip_broken=self.skip_broken,
            compared=self.compared,
            listed=self.listed,
            unread=self.unread,
            may_be_empty=self.is_input,
            root=self.root,
        )


@dataclass(frozen=True, slots=True)
class Manifests:
    """The objects in files.

    Attributes:
        documents: In the order of the paths, and within a folder of the file names.
        files: The summary of the files that were read or left out.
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
    filter_ = options.make_filter()
    places = Places(paths, options.root)
    misspelt: list[Misspelt] = []
    files = list(_read_files(paths, stdin, filter_, options, misspelt))
    layout = Layout({file.path: file.values for file in files} if options.compared else {})
    if options.compared:
        files = [_apply_layout(file, layout, filter_, places) for file in files]
    if options.output_name and not options.knows_namespace:
        files = list(map(_place_releases, files))
    found = [document for file in files for document in file.objects]
    if options.compared and filter_.skipped and not (found or options.is_input):
        raise ManifestError(filter_.skipped[0].where, filter_.skipped[0].problem)
    if options.skip_broken and filter_.skipped and not files:
        first = filter_.skipped[0]
        problem = f"{first.problem} (--skip-broken skips every file: {len(filter_.skipped)})"
        raise ManifestError(first.where, problem)
    unquoted = tuple(_fill_variables(files, options))
    bodies = [document.body for document in found]
    made = tuple(outputs.find_producers(bodies, [file.path for file in files], options.namespace))
    if options.render is Tool.HELM:
        made = tuple(map(_without_its_values, made))
        manifest_files.record_unused_by_helm(paths, filter_)
    entries = tuple(_build_entries(files, filter_, places, options)) if options.listed else ()
    ambiguous = (
        Ref(FILE, "", places.compute_relative_paths(file.where)[0])
        for file in files
        if file.placement.is_ambiguous
    )
    wanted = [document for document in found if _is_wanted(document, options)]
    ingresses = [
        document
        for document in wanted
        if find_listed_kind(document.body) is _INGRESS and _has_source(_INGRESS, options)
    ]
    placed = [_with_default_namespace(document, options) for document in wanted]
    guessed = _find_guessed(placed)
    return Manifests(
        tuple(_deduplicate_objects(placed, filter_, options)),
        FilesRead(
            files=sum(not file.error for file in files),
            objects=len(found),
            excluded=filter_.excluded,
            skipped=tuple(filter_.skipped),
            assumed=0 if options.namespace else sum(map(_lacks_namespace, wanted)),
            guessed=guessed,
            namesakes=frozenset(about for about, forms in guessed.items() if len(forms) > 1),
            classes=Counter(get_class_name(document.body) for document in ingresses),
            routes=sum(
                find_listed_kind(document.body) is BY_NAME[HTTP_ROUTE] for document in found
            ),
            kustomizations=tuple(sorted(filter_.kustomizations)),
            namespaces=frozenset(
                filter(None, (_get_created_namespace(document.body) for document in found))
            ),
            misspelt=tuple(misspelt),
            producers=made,
            unrendered=tuple(
                map(
                    Unrendered, sorted({producer.about for producer in made if producer.is_missing})
                )
            ),
            entries=entries,
            is_rendered=bool(options.output_name),
            chooses_by_path=bool(layout or filter_.kustomizations),
            transformers=(*listing.find_transformers(entries), *ambiguous),
            unused=tuple(_find_unused(found, misspelt, options)),
            secrets=dict(_list_secrets(bodies, options.namespace or DEFAULT_NAMESPACE)),
            unquoted=unquoted,
            annotated=_group_annotated_objects(bodies) if options.compared else {},
        ),
    )


@dataclass(frozen=True, slots=True)
class _File:
    """A file that was read. With an `error`, it has no objects.

    Attributes:
        values: Its documents, whether they are objects or not.
        has_version: Whether the text has the word `apiVersion`, as every manifest does.
        is_template: Whether only Helm can tell what it contains.
    """

    where: str
    digest: str
    values: Sequence[object]
    objects: Sequence[Document] = ()
    error: ManifestError | None = None
    has_version: bool = True
    is_template: bool = False
    placement: Placement = field(default_factory=Placement)

    @property
    def path(self) -> str:
        return os.path.abspath(self.where)  # noqa: PTH100 - a link keeps its own name


def _read_files(
    paths: Sequence[str],
    stdin: TextIO | BinaryIO,
    filter_: FileFilter,
    options: FileOptions,
    misspelt: list[Misspelt],
) -> Iterator[_File]:
    tool = options.render
    renderer = Rendering(tool, options.namespace, release=options.release) if tool else None
    for path, content in manifest_files.read_contents(
        paths, stdin, files=filter_, renderer=renderer
    ):
        where = options.output_name or path
        values: list[object] = []
        data = content.encode(errors="replace") if isinstance(content, str) else content
        file = _File(where, hashlib.sha256(data).hexdigest(), values)
        # Variables are filled in within the documents, so those cannot be shared.
        cache = None if b"$" in data else options.cache
        try:
            # The whole file, so that a broken one leaves nothing behind.
            objects = list(parse_objects(content, where, misspelt, values, cache))
        except ManifestError as error:
            if options.compared:
                has_version = "apiVersion" in text_files.decode(data, "replace")
                yield replace(file, error=error, has_version=has_version)
            else:
                filter_.skip_or_raise(error)
            continue
        # Flux has a kind Kustomization too, which many repositories keep in a kustomization.yaml.
        if any(get_api_group(document.body) == OF_FLUX for document in objects):
            filter_.forget_kustomization(PurePath(where))
        yield replace(file, objects=objects)


def _apply_layout(file: _File, layout: Layout, filter_: FileFilter, places: Places) -> _File:
    """Return a file with the role and the namespace that other files give it."""
    file = replace(file, is_template=layout.is_template(file.path))
    # A patch of another kind, such as a Deployment, can stay: no plan reads it.
    matters = file.error or any(find_listed_kind(document.body) for document in file.objects)
    if (file.error and file.is_template) or (matters and layout.is_input(file.path)):
        return replace(file, objects=())
    if file.error:
        filter_.skip_or_raise(
            file.error,
            file.digest,
            "" if file.has_version else places.compute_relative_paths(file.where)[1],
        )
        return file
    placement = layout.compute_placement(file.path) if layout and file.objects else Placement()
    if placement.namespace:
        objects = [_with_placement(document, placement) for document in file.objects]
    else:
        objects = [
            document
            for document in file.objects
            if _get_created_namespace(document.body) != _PLACEHOLDER
        ]
    return replace(file, objects=objects, placement=placement)


def _place_releases(output: _File) -> _File:
    """Put each object of a Helm release where its Application or HelmRelease installs it.

    That is still a guess, because the same chart may be installed under another name too.
    """
    namespaces = outputs.find_release_namespaces(document.body for document in output.objects)
    objects = []
    for document in output.objects:
        namespace = next(filter(None, map(namespaces.get, producers.list_marks(document.body))), "")
        if is_label_name(namespace):
            placed = _with_placement(document, Placement(namespace))
            objects.append(replace(placed, is_guessed=_lacks_namespace(document)))
        else:
            objects.append(document)
    return replace(output, objects=objects)


def _find_guessed(placed: Sequence[Document]) -> dict[Ref, list[Raw]]:
    """Return the different objects that have each name in a guessed namespace."""
    guessed = {make_ref(document.body): list[Raw]() for document in placed if document.is_guessed}
    for document in placed if guessed else ():
        forms = guessed.get(make_ref(document.body))
        if forms is not None and (body := _without_origin(document.body)) not in forms:
            forms.append(body)
    return guessed


def _with_placement(document: Document, placement: Placement) -> Document:
    body = document.body
    metadata = get_map(document.body, "metadata")
    kind = find_listed_kind(body)
    namespace = placement.namespace
    is_namespaced = kind.namespaced if kind else body["kind"] in _NAMESPACED
    if metadata and is_namespaced and (placement.overrides or not metadata.get("namespace")):
        return replace(document, body={**body, "metadata": {**metadata, "namespace": namespace}})
    if _get_created_namespace(body) == _PLACEHOLDER:
        return replace(document, body={**body, "metadata": {**metadata, "name": namespace}})
    return document


def _fill_variables(files: Sequence[_File], options: FileOptions) -> Iterator[tuple[Ref, str]]:
    """Fill in the variables, and yield each annotation that is no text afterwards."""
    substitution = Substitution(options.variables)
    for file in files:
        if not (options.variables or file.placement.variables):
            continue
        substitution.set_inline_variables(dict(file.placement.variables), file.where)
        for document in file.objects:
            keys = substitution.fill_object(document.body, document.where)
            if keys and find_listed_kind(document.body):
                yield from ((_make_ref(document, options), key) for key in keys)


def _make_ref(document: Document, options: FileOptions) -> Ref:
    """Return the reference by which a plan names an object."""
    about = make_ref(document.body)
    if _lacks_namespace(document):
        return replace(about, namespace=options.namespace or DEFAULT_NAMESPACE)
    return about


def _without_its_values(producer: Producer) -> Producer:
    """Return a release whose chart pic has rendered itself, and so with other values."""
    if producer.output is OutputVisibility.SHOWN:
        return replace(producer, output=OutputVisibility.MISSING)
    return producer


def _build_entries(
    files: Sequence[_File], filter_: FileFilter, places: Places, options: FileOptions
) -> Iterator[FileEntry]:
    for file in files:
        place = places.compute_relative_paths(file.where)[1]
        objects = [
            document for document in file.objects if get_api_group(document.body) != _OF_KUSTOMIZE
        ]
        if any(_has_encrypted_name(document.body) for document in objects):
            yield places.make_file_entry(file.where, file.digest)
            objects = [document for document in objects if not _has_encrypted_name(document.body)]
            if not objects:
                continue
        for document in objects:
            yield FileEntry(
                _make_ref(document, options),
                place,
                _without_origin(document.body),
                _choose_role(document, options, place),
            )
        rest = [
            value
            for value in file.values
            if value is not None and not (objects and is_object(value))
        ]
        if file.error or file.is_template:
            yield places.make_file_entry(file.where, file.digest)
        elif rest and not options.output_name:
            yield places.make_file_entry(file.where, rest[0] if len(rest) == 1 else rest)
    yield from (places.make_file_entry(*other) for other in filter_.others)


def _has_encrypted_name(body: Raw) -> bool:
    """Say whether SOPS has encrypted an object's kind or name, so that only its file names it."""
    return "ENC[" in make_ref(body).title


def _choose_role(document: Document, options: FileOptions, place: str) -> EntryRole:
    body = document.body
    if find_listed_kind(body) or _get_created_namespace(body):
        return EntryRole.PLANNED if _is_wanted(document, options) else EntryRole.IGNORED
    # An object in a folder may have the labels of a release by hand.
    is_marked = not place and any(producers.list_marks(body))
    return (
        EntryRole.OUTPUT if options.output_name or options.render or is_marked else EntryRole.INPUT
    )


def _find_unused(
    found: Sequence[Document], misspelt: Sequence[Misspelt], options: FileOptions
) -> Iterator[Unused]:
    told = {mistake.where for mistake in misspelt}
    for document in found:
        kind = find_listed_kind(document.body)
        is_source = kind and kind.name in (INGRESS, HTTP_ROUTE) and _has_source(kind, options)
        if is_source or kind is BY_NAME[RESOURCE] or document.where in told:
            continue
        namespace = options.namespace or (
            DEFAULT_NAMESPACE if kind and kind.group != TRAEFIK else ""
        )
        if said := unused.parse_unused_object(document.body, namespace, document.where):
            yield said


def _group_annotated_objects(bodies: Iterable[Raw]) -> dict[Ref, list[Raw]]:
    # Without their namespaces, the objects of two charts may have the same name.
    found: dict[Ref, list[Raw]] = {}
    for body in filter(find_listed_kind, bodies):
        if body["kind"] in _OPEN_ALONE or unused.list_pic_keys(body):
            found.setdefault(make_ref(body), []).append(body)
    return found


def _list_secrets(
    bodies: Iterable[Raw], default: str
) -> Iterator[tuple[tuple[str, str], bool | None]]:
    """Yield the name of each Secret, and whether it has pic's label. No value is looked at."""
    for body in bodies:
        if body["kind"] in _SECRETS:
            about = make_ref(body)
            name = get_str(body, "spec", "target", "name") or about.name
            is_labelled = as_str(get_map(body, "metadata", "labels").get(LABEL)) == "true"
            is_plain = body["kind"] == "Secret"
            yield (about.namespace or default, name), is_labelled if is_plain else None


def _get_created_namespace(body: Raw) -> str:
    is_namespace = (body.get("apiVersion"), body.get("kind")) == ("v1", "Namespace")
    return str(get_map(body, "metadata").get("name") or "") if is_namespace else ""


def _is_wanted(document: Document, options: FileOptions) -> bool:
    kind = find_listed_kind(document.body)
    if kind is None or kind.name in options.also:
        return True
    return kind.group != TRAEFIK and _has_source(kind, options)


def _has_source(kind: Kind, options: FileOptions) -> bool:
    return not kind.source or kind.source.lower() in options.sources


def _lacks_namespace(document: Document) -> bool:
    """Say whether an object of a kind that pic reads should name a namespace, and does not."""
    kind = find_listed_kind(document.body)
    metadata = document.body.get("metadata")
    if kind is None or not kind.namespaced or not isinstance(metadata, dict):
        return False
    return metadata.get("namespace") in (None, "")


def _with_default_namespace(document: Document, options: FileOptions) -> Document:
    """Return an object of a kind that pic reads with its namespace."""
    if not _lacks_namespace(document):
        return document
    fields = get_map(document.body, "metadata")
    if not (options.namespace or options.guess):
        problem = f"{document.body['kind']} {as_str(fields.get('name'))} has no namespace"
        raise ManifestError(document.where, f"{problem}; {NAMESPACE_HINT}")
    placed = {**fields, "namespace": options.namespace or DEFAULT_NAMESPACE}
    body = {**document.body, "metadata": placed}
    return replace(document, body=body, is_guessed=not options.knows_namespace)


def get_class_name(body: Raw) -> str:
    """Return the class of an Ingress, which may be malformed; an empty string if it has none."""
    legacy = get_map(body, "metadata", "annotations").get(LEGACY_CLASS)
    return as_str(get_map(body, "spec").get("ingressClassName")) or as_str(legacy)


def _deduplicate_objects(
    objects: Iterable[Document], files: FileFilter, options: FileOptions
) -> Iterator[Document]:
    """Yield the objects, and equal ones only once.

    Raises:
        ManifestError: An object of a kind that pic reads occurs twice and differs, and the filter
            does not skip the second one.
    """
    by_identity: dict[_Identity, Document] = {}
    for document in objects:
        identity = _compute_identity(document.body)
        if identity is None or (first := by_identity.setdefault(identity, document)) is document:
            yield document
        elif options.output_name and (first.is_guessed or document.is_guessed):
            continue  # Two charts may use one name. A change of such `namesakes` is not reviewed.
        elif _serialise_body(_without_origin(first.body)) != _serialise_body(
            _without_origin(document.body)
        ):
            both = _serialise_body({"both": [first.body, document.body]}).encode()
            digest = hashlib.sha256(both).hexdigest() if options.compared else ""
            files.skip_or_raise(
                ManifestError(document.where, _describe_duplicate(identity, document, first)),
                digest,
            )


def _without_origin(body: Raw) -> Raw:
    """Return an object without the labels that name its Flux Kustomization or its version."""
    metadata = get_map(body, "metadata")
    labels = {
        key: value for key, value in get_map(metadata, "labels").items() if key not in _OF_ORIGIN
    }
    if labels == get_map(metadata, "labels"):
        return body
    return {**body, "metadata": {**metadata, "labels": labels}}


def _serialise_body(body: Raw) -> str:
    # In Python, True equals 1.
    return json.dumps(body, sort_keys=True)


def _describe_duplicate(identity: _Identity, document: Document, first: Document) -> str:
    kind, namespace, name = identity
    version = document.body["apiVersion"]
    other = first.body["apiVersion"]
    # Which of two versions kubectl applies depends on the versions that the API server serves.
    difference = "" if version == other else f", as {version} and as {other}"
    object_ = f"{namespace}/{name}" if namespace else name
    return (
        f"{kind} {object_} occurs twice and differs{difference}; the first is at {first.where}."
        " Read only one of the two"
    )


def _compute_identity(body: Raw) -> _Identity | None:
    """Return kind, namespace and name; None if pic does not read the kind, or if it has no name.

    The version does not count, and the API groups of a kind that pic reads count as one: an Ingress
    is the same object in extensions/v1beta1 and in networking.k8s.io/v1.
    """
    kind = find_listed_kind(body)
    name = get_str(body, "metadata", "name")
    namespace = get_map(body, "metadata").get("namespace") or DEFAULT_NAMESPACE
    if kind is None or not name or not isinstance(namespace, str):
        return None
    if get_api_group(body) in kind.groups[1:]:
        return f"{kind.name}.{kind.twin_group}", namespace, name
    return kind.name, namespace if kind.namespaced else "", name
