"""Finds documents that are nearly of a kind that pic reads, or have a nearly right key. No I/O."""

import difflib
import unicodedata
from collections.abc import Iterator

from pic.core.json_values import Raw, as_str
from pic.model.files import Misspelt
from pic.planning.sources.look_alikes import is_one_edit
from pic.settings.kinds import BY_NAME, HTTP_ROUTE, INGRESS, KINDS, SERVICE
from pic.snapshot.loose import get_map, walk_maps
from pic.snapshot.unused import is_our_key

_SOURCES = (INGRESS, HTTP_ROUTE)
_METADATA = ("annotations", "namespace")
_CLOSE = 0.8
_LONGEST = 60


def find_near_misses(body: object, where: str) -> Iterator[Misspelt]:
    """Yield the mistakes that keep pic from reading a document as its author meant it."""
    if not isinstance(body, dict):
        return
    lowered = {key.lower(): value for key, value in body.items()}
    written = as_str(lowered.get("kind"))
    metadata = lowered.get("metadata")
    kind = written if written in _SOURCES else _guess_source_kind(written, get_map(lowered, "spec"))
    kind = kind or (_guess_other_kind(written, lowered) if isinstance(metadata, dict) else "")
    if not kind:
        return
    fields = get_map(metadata)
    for problem in _check_document(body, fields, kind):
        place = as_str(fields.get("namespace"))[:_LONGEST], as_str(fields.get("name"))[:_LONGEST]
        yield Misspelt(kind, *place, problem, where)


def _guess_source_kind(written: str, spec: Raw) -> str:
    # Without rules it is another kind, such as IngressClass or IngressRoute.
    rules = spec.get("rules")
    if not isinstance(rules, list) or written in BY_NAME:
        return ""
    if not written:
        has_paths = any("http" in get_map(rule) for rule in rules)
        return HTTP_ROUTE if "parentRefs" in spec else INGRESS if has_paths else ""
    names = {kind.lower(): kind for kind in _SOURCES}
    plain = unicodedata.normalize("NFKC", written[:_LONGEST]).lower()
    near = difflib.get_close_matches(plain, names, n=1, cutoff=0.85)
    return names[near[0]] if near else ""


def _guess_other_kind(written: str, body: Raw) -> str:
    """Return the kind that pic reads and that an object seems to mean, whatever its spec has."""
    spelling = written.strip().lower()
    near = [
        kind.name
        for kind in KINDS
        if is_one_edit(spelling, kind.name.lower()) or spelling == kind.plural
    ]
    if not written and isinstance(get_map(body, "spec").get("ports"), list):
        near = [SERVICE]
    if not near:
        return ""
    # Kinds begin with a capital. Any other slip may be a kind of another project.
    is_slip = spelling == near[0].lower() and written != near[0]
    speaks = (any(map(is_our_key, holder)) for holder in walk_maps(body))
    return near[0] if is_slip or any(speaks) else ""


def _check_document(body: Raw, metadata: Raw, kind: str) -> Iterator[str]:
    version = as_str(body.get("apiVersion"))
    group = version.rpartition("/")[0]
    if body.get("kind") != kind:
        yield f"pic does not read this object: write kind: {kind}"
    elif not (version and BY_NAME[kind].is_in_group(group)):
        # Other projects have kinds of these names, in groups of their own.
        if "." not in group or "k8s" in group.lower() or group.startswith("networking.k"):
            right = f"{BY_NAME[kind].group}/{BY_NAME[kind].version}".lstrip("/")
            yield f"pic does not read this object: write apiVersion: {right}"
        return
    yield from _check_keys(body, metadata)


def _check_keys(body: Raw, metadata: Raw) -> Iterator[str]:
    for key in sorted(metadata.keys() - {*_METADATA, "name", "labels"}):
        if near := difflib.get_close_matches(key[:_LONGEST].lower(), _METADATA, 1, _CLOSE):
            yield f"pic does not read metadata.{key[:_LONGEST]}: write {near[0]}"
        elif "/" in key:
            yield f"pic does not read {key[:_LONGEST]} here: indent it below annotations"
    for key in (*body, *get_map(body, "spec")):
        if key.lower().startswith("annotation"):
            yield f"pic does not read {key[:_LONGEST]} here: it belongs in metadata.annotations"
