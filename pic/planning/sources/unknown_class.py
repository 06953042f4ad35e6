"""Finds the Ingresses of files whose class is a default that pic has not read. No I/O.

A plan leaves such an Ingress out, although the cluster may give it a class that pic exposes.
"""

from pic.model.ingress import Ingress
from pic.model.names import INGRESS
from pic.model.notices import Ref
from pic.model.snapshot import Snapshot
from pic.planning.sources import selection
from pic.planning.sources.annotations import LEGACY_CLASS, PREFIX
from pic.settings.kinds import INGRESS_CLASS
from pic.settings.parse import Settings

_UNREVIEWED = (
    "the branch changes it, and the effect depends on the cluster's default class, which pic has"
    " not read"
)


def list_sources(snapshot: Snapshot) -> list[Ingress]:
    """Return the Ingresses that get the cluster's default class, if that class is unknown."""
    files = snapshot.files
    if files is None or any(ingress_class.default for ingress_class in snapshot.classes or ()):
        return []
    is_unknown = files.partial
    if snapshot.cluster_id:
        is_denied = any(unreadable.kind == INGRESS_CLASS for unreadable in snapshot.all_unreadable)
        is_unknown = snapshot.classes is None or is_denied
    if not is_unknown:
        return []
    return [
        source
        for source in snapshot.ingresses
        if _takes_default_class(source) and snapshot.is_only_in_files(source)
    ]


def explain_changes(before: Snapshot, after: Snapshot, settings: Settings) -> dict[Ref, str]:
    """Return why a review cannot judge each such Ingress with pic's annotations that changes."""
    # With the empty class among its own, a stack plans these Ingresses.
    if not settings.capabilities.hosts or "" in settings.ingress_classes:
        return {}
    olds = before.index_sources()
    news = after.index_sources()
    found = {}
    for source in (*list_sources(before), *list_sources(after)):
        old, new = olds.get(source.key), news.get(source.key)
        if _select_requests(old) == _select_requests(new) or not _may_be_selected(source, settings):
            continue
        forms = [form for form in (old, new) if form]
        if any(selection.is_ours(selection.get_class_name(form), settings) for form in forms):
            continue  # The review shows its hosts as added or removed.
        if any(key.startswith(PREFIX) for form in forms for key in form.annotations):
            found[source.about] = _UNREVIEWED
    return found


def _takes_default_class(source: Ingress) -> bool:
    # Even an empty annotation keeps the default away.
    return source.kind == INGRESS and not (source.class_name or LEGACY_CLASS in source.annotations)


def _may_be_selected(source: Ingress, settings: Settings) -> bool:
    if selection.opts_out(source) or selection.find_reason_to_ignore(source):
        return False
    if settings.controllers and selection.opts_in(source):
        return True
    return bool(settings.ingress_classes)


def _select_requests(source: Ingress | None) -> object:
    """Return the parts of an Ingress that decide what pic exposes, and to whom."""
    if source is None:
        return None
    return source.class_name, source.annotations, source.rules, source.default_backend
