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


def with_missed_changes(applied: Applied, settings: Settings) -> Applied:
    """Return the objects of a review, with a list of the changes that the settings ignore.

    Without a settings file, a review ignores HTTPRoutes, for example. Such changed objects are
    added to `unrendered`, the list of objects whose effect the review cannot show.
    """
    old, new = applied.before.files or FilesRead(), applied.after.files or FilesRead()
    files = replace(new, unrendered=(*new.unrendered, *_missed(old, new, settings)))
    return replace(applied, after=replace(applied.after, files=files))


def _missed(old: FilesRead, new: FilesRead, settings: Settings) -> Iterator[Unrendered]:
    """Yield each changed object whose annotations need a setting that is not turned on.

    `annotated` has the objects with annotations of pic, in the base (`old`) and the branch (`new`).
    """
    for about in sorted({*old.annotated, *new.annotated}):
        before, after = old.annotated.get(about), new.annotated.get(about)
        if before == after:
            continue
        key = _missing_setting(before or {}, settings) or _missing_setting(after or {}, settings)
        if key:
            yield Unrendered(about, ProducerChange.CHANGED, setting=key)


def _missing_setting(body: Raw, settings: Settings) -> str:
    """Return the setting that must be on for an object's annotations to work; empty for none."""
    kind, keys = text(body.get("kind")), unused.our_keys(body)
    dns_keys = [it for it in keys if it.startswith(names.DNS_PREFIX)]
    if dns_keys and not settings.capabilities.records:
        return "targets"
    # The object has only DNS annotations, which need none of the settings below.
    if len(dns_keys) == len(keys):
        return ""
    if kind in (names.HTTP_ROUTE, names.GATEWAY) and not settings.gateways:
        return "gateways"
    if kind == names.SERVICE and not settings.port_policy:
        return "portPolicy"
    # An Ingress of another class is exposed only through its own controller.
    if branch.is_foreign(kind, body, settings) and not settings.controllers:
        return "controllers"
    return ""
