"""Makes two clusters of files alone: one with the base applied, and one with the branch on top."""

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, replace

from pic.core.errors import ManifestError
from pic.core.json_values import Raw
from pic.model.files import Change, EntryRole, FilesRead, Misspelt, SkippedFile, Unrendered
from pic.model.notices import Ref
from pic.model.plan import OutsideExposure
from pic.planning.sources.files import DEFAULT_CLASS
from pic.settings.kinds import CONFIG_MAP, INGRESS_CLASS, RESOURCE, SERVICE
from pic.settings.parse import Settings
from pic.snapshot.assemble import RawSnapshot
from pic.snapshot.files import account, branch, default_class, outside, overlay
from pic.snapshot.files.unfilled import find_unfilled_variable

# The oldest source wins a contested host, so those of the base need an age. Any date will do.
_CREATED = "2000-01-01T00:00:00Z"


@dataclass(frozen=True, slots=True)
class Applied:
    """The objects without and with a branch.

    Attributes:
        touched: The objects that the branch adds, changes or deletes.
        outside: Its changes of PangolinResources.
        new_secrets: The Secrets that it adds, or gives pic's label.
        base_files: The whole summary of the base's files, of which `before` has only a part.
    """

    before: RawSnapshot
    after: RawSnapshot
    touched: frozenset[Ref]
    outside: tuple[OutsideExposure, ...]
    new_secrets: frozenset[tuple[str, str]]
    base_files: FilesRead


def simulate_apply(
    old: RawSnapshot, new: RawSnapshot, settings: Settings, *, complete: bool
) -> Applied:
    """Apply the files of the base to an empty cluster, and then those of the branch.

    Args:
        old: The files of the base.
        new: The files of the branch.
        settings: The settings of the branch.
        complete: Whether an object of a kind in the files does not exist unless they have it.

    Raises:
        ManifestError: An unreadable file or a variable without a value hides what the branch does.
    """
    old_files = old.files or FilesRead()
    new_files = new.files or FilesRead()
    skipped = _require_skipped_unchanged(new_files, old_files)
    _require_skipped_unchanged(old_files, new_files)
    olds = _index_by_ref(old)
    news = _index_by_ref(new)
    touched = frozenset(ref for ref in olds.keys() | news.keys() if olds.get(ref) != news.get(ref))
    gone = {ref: body for ref, body in olds.items() if ref in touched}
    unfilled = {
        *_check_unfilled_variables(new, news, touched, settings),
        *_check_unfilled_variables(old, gone, touched, settings),
    }
    empty = RawSnapshot({ref.kind: () for ref in (*olds, *news)}, schema=old.schema)
    # A notice names its file. With the branch's files, a notice of both sides is the same on both.
    origins = {ref: new.origins.get(id(body), "") for ref, body in news.items()}
    before = _with_creation_time(overlay.lay_over(empty, old), origins)
    after = overlay.lay_over(overlay.subtract_objects(before, old, new), new, old)

    accounted = account.account_for_changes(new_files, old_files, settings)
    made = {producer.about for producer in (*new_files.producers, *old_files.producers)}
    unshown = [unrendered for unrendered in accounted.unrendered if unrendered.about in made]
    files = replace(
        accounted,
        skipped=skipped,
        partial=not complete,
        compared=True,
        absent=_select_surely_absent(
            _list_existing_objects(olds) - _list_existing_objects(news),
            unshown,
            Change.ADDED,
            Change.CHANGED,
        ),
        namespaces=_select_complete_namespaces(new_files),
        unfilled=tuple(sorted(unfilled)),
    )
    old_mistakes = set(map(_without_place, old_files.misspelt))
    old_unused = set(old_files.unused)
    # A review always says what it could not read, so the base must not make that an old notice.
    base_files = FilesRead(
        partial=not complete,
        compared=True,
        absent=_select_surely_absent(
            _list_existing_objects(news) - _list_existing_objects(olds), unshown, Change.REMOVED
        ),
        namespaces=_select_complete_namespaces(old_files),
        misspelt=tuple(
            misspelt for misspelt in new_files.misspelt if _without_place(misspelt) in old_mistakes
        ),
        unused=tuple(unused for unused in new_files.unused if unused in old_unused),
        secrets=old_files.secrets,
        unquoted=old_files.unquoted,
    )
    return Applied(
        replace(before, files=base_files),
        replace(after, files=files, schema=new.schema),
        touched,
        outside.find_exposures(RawSnapshot(), new=new, old=old, removed=RawSnapshot()),
        new_files.usable_secrets - old_files.usable_secrets,
        old_files,
    )


def _select_complete_namespaces(files: FilesRead) -> frozenset[str]:
    """Return the namespaces whose Services are all in the files. A chart may add one to any."""
    return frozenset() if files.unrendered else files.namespaces


def _list_existing_objects(bodies: Mapping[Ref, Raw]) -> set[Ref]:
    """Return the objects of a side. Planning asks for the default class without its name."""
    if default_class.choose_default(
        body for ref, body in bodies.items() if ref.kind == INGRESS_CLASS
    ):
        return {*bodies, Ref(INGRESS_CLASS, "", DEFAULT_CLASS)}
    return set(bodies)


def _select_surely_absent(
    missing: set[Ref], unshown: Iterable[Unrendered], *changes: Change
) -> frozenset[Ref]:
    """Return the objects that a side surely lacks. A chart with such a change may have Services."""
    if any(unrendered.change in changes for unrendered in unshown):
        return frozenset(ref for ref in missing if ref.kind != SERVICE)
    return frozenset(missing)


def _without_place(misspelt: Misspelt) -> Misspelt:
    """Return a finding without its place, which differs between the sides."""
    return replace(misspelt, where="")


def _require_skipped_unchanged(side: FilesRead, other: FilesRead) -> tuple[SkippedFile, ...]:
    """Return the unreadable files of one side that the other side has with the same content.

    Raises:
        ManifestError: The branch changes such a file, and it is a manifest on either side.
    """
    digests = [Counter(skipped.digest for skipped in files.skipped) for files in (side, other)]
    changed = digests[0] - digests[1]
    with_objects = {entry.place for entry in other.entries if entry.role is not EntryRole.FILE}
    for skipped in side.skipped:
        if skipped.digest in changed and (not skipped.place or skipped.place in with_objects):
            advice = "If the file is not applied to this cluster, leave it out with --exclude"
            raise ManifestError(skipped.where, f"{skipped.problem}\n{advice}")
    return tuple(skipped for skipped in side.skipped if skipped.digest not in changed)


def _index_by_ref(raw: RawSnapshot) -> dict[Ref, Raw]:
    # pic writes these two kinds itself, so a file must not pass for what is deployed.
    kinds = sorted(raw.objects.keys() - {RESOURCE, CONFIG_MAP})
    return {_make_ref(kind, body): body for kind in kinds for body in raw.objects[kind]}


def _make_ref(kind: str, body: Raw) -> Ref:
    return Ref(kind, *overlay.compute_key(kind, body))


def _with_creation_time(raw: RawSnapshot, origins: Mapping[Ref, str]) -> RawSnapshot:
    objects: dict[str, list[Raw]] = {kind: [] for kind in raw.objects}
    places = {}
    for ref, body in _index_by_ref(raw).items():
        aged = dict(body)
        metadata = body.get("metadata")
        if isinstance(metadata, Mapping):
            aged["metadata"] = {**metadata, "creationTimestamp": _CREATED}
        objects[ref.kind].append(aged)
        places[id(aged)] = origins.get(ref, "")
    return replace(raw, objects=objects, origins=places)


def _check_unfilled_variables(
    raw: RawSnapshot, bodies: Mapping[Ref, Raw], touched: frozenset[Ref], settings: Settings
) -> Iterator[str]:
    """Yield the variables without a value, and refuse one in an object that the branch touches."""
    for ref, body in bodies.items():
        variable = find_unfilled_variable(body, {})
        if not variable or branch.is_foreign(ref.kind, body, settings):
            continue
        if ref in touched:
            raise ManifestError(
                raw.origins.get(id(body), ref.kind),
                branch.describe_unfilled_variable(variable, ref.kind),
            )
        yield variable
