"""Finds the changes that a review misses because it has no settings. No I/O."""

from collections.abc import Iterator
from dataclasses import replace

from pic.core.json_values import Raw, text
from pic.model import names
from pic.model.files import FilesRead, ProducerChange, Unrendered
from pic.settings.parse import Settings
from pic.snapshot import unused
from pic.snapshot.files import branch
from pic.snapshot.files.applied import Applied


def counted(applied: Applied, settings: Settings) -> Applied:
    """Count each changed object that asks pic for something that the settings do not turn on."""
    old, new = applied.before.files or FilesRead(), applied.after.files or FilesRead()
    files = replace(new, unrendered=(*new.unrendered, *_missed(old, new, settings)))
    return replace(applied, after=replace(applied.after, files=files))


def _missed(old: FilesRead, new: FilesRead, settings: Settings) -> Iterator[Unrendered]:
    for about in sorted({*old.annotated, *new.annotated}):
        before, after = old.annotated.get(about), new.annotated.get(about)
        if before == after:
            continue
        if key := _needed(before or {}, settings) or _needed(after or {}, settings):
            yield Unrendered(about, ProducerChange.CHANGED, setting=key)


def _needed(body: Raw, settings: Settings) -> str:
    """Return the setting without which an object's annotations do nothing; empty for none."""
    kind, keys = text(body.get("kind")), unused.our_keys(body)
    of_records = [it for it in keys if it.startswith(names.DNS_PREFIX)]
    if of_records and not settings.capabilities.records:
        return "targets"
    if len(of_records) == len(keys):
        return ""
    if kind in (names.HTTP_ROUTE, names.GATEWAY) and not settings.gateways:
        return "gateways"
    if kind == names.SERVICE and not settings.port_policy:
        return "portPolicy"
    if branch.is_foreign(kind, body, settings) and not settings.controllers:
        return "controllers"
    return ""
