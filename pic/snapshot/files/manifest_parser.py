"""Parses the text of one manifest file into Kubernetes objects, and unpacks lists of objects."""

import os
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import TypeGuard

from pic.core.errors import ManifestError
from pic.core.json_values import Raw
from pic.model.files import (
    Misspelt,
    format_helm_command,
)
from pic.snapshot.files import encodings
from pic.snapshot.files.manifest_files import CHART
from pic.snapshot.files.misspelt import find_near_misses
from pic.snapshot.files.yaml_reader import DocumentCache, ParsedDocument, TextError, parse_documents
from pic.snapshot.loose import get_str


@dataclass(frozen=True, slots=True)
class Document:
    """One Kubernetes object in a file.

    Attributes:
        where: The file and the line, such as `web.yaml:12`.
        body: The object as JSON.
        is_guessed: Whether pic has guessed its namespace.
    """

    where: str
    body: Raw
    is_guessed: bool = False


def parse_objects(
    text: str | bytes,
    source: str,
    misspelt: list[Misspelt] | None = None,
    values: list[object] | None = None,
    cache: DocumentCache | None = None,
) -> Iterator[Document]:
    """Yield the objects in a text, including the items of lists such as `kind: List`.

    Documents without kind and apiVersion are ignored, because folders of manifests often contain
    other YAML, such as Helm values. A list needs no apiVersion. A mistake inside such a document is
    ignored too, unless the parser cannot read past it.

    Args:
        text: The content, perhaps of several documents.
        source: The name of the file, for messages.
        misspelt: Gets the objects that are nearly of a kind that pic reads.
        values: Gets each document, whether it is an object or not.
        cache: Has the texts that were parsed before.

    Raises:
        ManifestError: The text cannot be read; the message names file and line.
    """
    decoded = encodings.decode_content(text, source)
    documents_of = cache.parse_documents if cache else parse_documents
    try:
        for document in documents_of(decoded):
            if values is not None:
                values.append(document.value)
            yield from _extract_objects(document, source, [] if misspelt is None else misspelt)
    except TextError as error:
        hint = f"; {_format_template_hint(source)}" if "{{" in decoded else ""
        raise ManifestError(f"{source}:{error.line}", f"{error}{hint}") from error


def _extract_objects(
    document: ParsedDocument, source: str, misspelt: list[Misspelt]
) -> Iterator[Document]:
    """Yield the object in a document, or the objects in a list, in their order."""
    if document.problem and is_object(document.value):
        raise document.problem
    lists: set[int] = set()
    # A stack instead of recursion: the depth of nested lists comes from the file.
    stack: list[tuple[object, int]] = [(document.value, document.line)]
    while stack:
        body, line = stack.pop()
        misspelt.extend(find_near_misses(body, f"{source}:{line}"))
        if not is_object(body):
            continue
        items = _get_list_items(body)
        if items is None:
            yield Document(f"{source}:{line}", body)
            continue
        # Aliases can nest lists so that a few lines stand for more objects than fit into memory.
        if items and id(items) in lists:
            raise TextError(line, "an alias repeats a list of objects")
        lists.add(id(items))
        stack.extend(
            (_with_kind_and_version(item, body), document.lines.get(id(item), line))
            for item in reversed(items)
            if isinstance(item, dict)
        )


def is_object(body: object) -> TypeGuard[Raw]:
    """Return whether kubectl may apply a body. Without validation, a list needs no version."""
    if not isinstance(body, dict) or not get_str(body, "kind"):
        return False
    return bool(get_str(body, "apiVersion")) or _get_list_items(body) is not None


def _get_list_items(body: Raw) -> Sequence[object] | None:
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


def _with_kind_and_version(item: Raw, inside: Raw) -> Raw:
    """Return an item with kind and apiVersion, which lists such as IngressList leave out."""
    kind = str(inside["kind"]).removesuffix("List")
    if not kind:
        return item
    defaults = {"apiVersion": inside.get("apiVersion"), "kind": kind}
    missing = {key: value for key, value in defaults.items() if item.get(key) is None}
    return {**item, **missing} if missing else item


def _format_template_hint(source: str) -> str:
    """Return how to render a file that contains templates.

    Args:
        source: The path of the file as the user named it, or the name of another source.
    """
    charts = (path for path in Path(source).parents if os.path.isfile(path / CHART))  # noqa: PTH113 - Path may raise
    chart = next(charts, None)
    if chart is None:
        command = format_helm_command(".")
        return f"if this is a Helm template, run this in the folder of its chart: {command}"
    command = format_helm_command(str(chart))
    return f"this is a template of a Helm chart, so render the chart: {command}"
