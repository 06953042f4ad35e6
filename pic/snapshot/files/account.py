"""Accounts for each change that a branch makes in files. No I/O.

A review covers a change if pic plans the object, or if both sides have a tool's output for it. It
skips a change that `irrelevant.py` lists, unless `gatekeepers.py` has it, and a change that
`configuration.py` finds harmless. It reports every other change as not reviewed.
"""

import re
from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from pathlib import PurePosixPath

from pic.model.files import (
    FILE,
    Change,
    EntryRole,
    FileEntry,
    FilesRead,
    OutputVisibility,
    Producer,
    Unrendered,
    Urgency,
)
from pic.model.names import SOURCE_KINDS
from pic.model.notices import Ref
from pic.settings.kinds import CONFIG_MAP
from pic.settings.parse import Settings
from pic.snapshot import parse
from pic.snapshot.files import configuration, irrelevant, producers, values
from pic.snapshot.files.configuration import Configuration
from pic.snapshot.files.gatekeepers import Gatekeepers
from pic.snapshot.files.manifest_files import KUSTOMIZATIONS
from pic.snapshot.loose import get_map, get_maps, get_str, walk_maps, walk_strings

_MOVED = "the branch moves it to another file, which may decide whether it is applied"
_OF_GATEKEEPER = "it belongs to pic or to a listed proxy, so it may decide what is exposed"
OF_ARGO = "no output shows what Argo CD makes of that"
_UNKNOWN = "pic cannot tell whether that affects a host. If it does not, use --exclude"
_ANY_KIND = ""
# Files that only a renderer can make sense of.
_TO_RENDER = re.compile(r"(.*/)?(Chart\.yaml|[^/]*values[^/]*\.ya?ml|[^/]*\.(j|lib)sonnet)")


def account_for_changes(new: FilesRead, old: FilesRead, settings: Settings) -> FilesRead:
    """Return the branch's files with the account of their changes in `unrendered`."""
    account = _Account(new, old, settings)
    found = [
        unrendered
        for pair in _find_differing_entries(new, old)
        if (unrendered := account.judge_change(*pair))
    ]
    listed = {unrendered.about for unrendered in found}
    unchanged = (replace(unrendered, change=Change.UNCHANGED) for unrendered in new.unrendered)
    return replace(
        merge_guesses(new, old),
        has_base=True,
        unrendered=(
            *found,
            *(unrendered for unrendered in unchanged if unrendered.about not in listed),
        ),
        changed=account.planned,
    )


def merge_guesses(new: FilesRead, old: FilesRead) -> FilesRead:
    """Return the branch's files with the guessed namespaces of other files too."""
    guessed = dict(new.guessed)
    for about, bodies in old.guessed.items():
        guessed[about] = (*guessed.get(about, ()), *bodies)
    return replace(new, guessed=guessed, namesakes=new.namesakes | old.namesakes)


def find_changed_objects(new: FilesRead, old: FilesRead) -> set[Ref]:
    """Return the objects and files that differ between two sides."""
    return {(news or olds)[0].about for news, olds in _find_differing_entries(new, old)}


def find_changed_entries(new: FilesRead, old: FilesRead) -> list[FileEntry]:
    """Return the entries of each side that the other side does not have in that place."""
    found = []
    for news, olds in _find_differing_entries(new, old):
        found += [entry for entry in news if entry not in olds]
        found += [entry for entry in olds if entry not in news]
    return found


def collect_producer_texts(*sides: FilesRead) -> set[str]:
    """Return each text in the producers whose output is missing. Some name their inputs."""
    missing = (producer for side in sides for producer in side.producers if producer.is_missing)
    return set(walk_strings([producer.body for producer in missing]))


def _find_differing_entries(
    new: FilesRead, old: FilesRead
) -> Iterator[tuple[list[FileEntry], list[FileEntry]]]:
    """Yield the entries of each object and file that differs. Overlays have several of one name."""
    news = _group_by_key(new.entries)
    olds = _group_by_key(old.entries)
    for key in sorted(news.keys() | olds.keys()):
        if news[key] != olds[key]:
            yield news[key], olds[key]


def _group_by_key(entries: Iterable[FileEntry]) -> dict[Ref, list[FileEntry]]:
    found = defaultdict(list)
    for entry in entries:
        found[Ref(FILE, "", entry.place) if entry.role is EntryRole.FILE else entry.about].append(
            entry
        )
    return found


class _Account:
    """Judges one change after another.

    Attributes:
        planned: The branch's change of each object that pic plans.
    """

    def __init__(self, new: FilesRead, old: FilesRead, settings: Settings) -> None:
        self._sides = new, old
        self._gatekeepers = Gatekeepers(self._sides, settings)
        self._configuration = Configuration(self._sides, self._gatekeepers)
        self._can_render = any(map(_can_be_rendered, self._sides))
        self._copied = {*_find_copied_kinds(new), *_find_copied_kinds(old)}
        # Argo CD takes no values from objects, and an Application often has a ConfigMap's name.
        self._mentioned = collect_producer_texts(*map(_without_argo, self._sides))
        self._named_files = {*_find_named_files(new), *_find_named_files(old)}
        self._producers = [_group_producers_by_name(side) for side in self._sides]
        self.planned: dict[Ref, Change] = {}

    def judge_change(
        self, news: Sequence[FileEntry], olds: Sequence[FileEntry]
    ) -> Unrendered | None:
        """Return the change of an object or a file; None if it is reviewed or irrelevant."""
        first = (*news, *olds)[0]
        change = _classify_change(news, olds)
        if all(map(self._is_irrelevant, (*news, *olds))):
            return None
        come = _subtract_entries(news, olds)
        gone = _subtract_entries(olds, news)
        differing = [*come, *gone]
        # With a variable in its name, pic cannot tell which object it is.
        is_named = "${" not in str(first.about)
        if differing and is_named and all(entry.role is EntryRole.PLANNED for entry in differing):
            self.planned[first.about] = change
        elif differing and not self._is_shown(first.about, differing):
            found = self._with_changed_values(Unrendered(first.about, change), come, gone)
            if found:
                return replace(found, cause=self._describe_cause(differing))
        if news and olds and self._move_matters(news, olds):
            return Unrendered(first.about, change, why=_MOVED)
        return None

    def _move_matters(self, news: Sequence[FileEntry], olds: Sequence[FileEntry]) -> bool:
        """Say whether an object is now in a file that may be applied where the old one was not."""
        if any(side.chooses_by_path for side in self._sides):
            return {entry.place for entry in news} != {entry.place for entry in olds}
        # Without any tool, a folder such as `archive` may be one that nobody applies.
        is_source = any(map(_is_source, (*news, *olds)))
        return is_source and set(map(_get_top_folder, news)) != set(map(_get_top_folder, olds))

    def _describe_cause(self, entries: Sequence[FileEntry]) -> str:
        """Return why a change is not reviewed, unless that is for want of a tool's output."""
        if any(map(self._belongs_to_gatekeeper, entries)):
            return _OF_GATEKEEPER
        if self._sides[0].is_rendered and producers.is_argo_application(
            get_map(entries[0].content)
        ):
            return OF_ARGO
        return "" if self._can_render else _UNKNOWN

    def _belongs_to_gatekeeper(self, entry: FileEntry) -> bool:
        """Say whether an entry runs pic or a listed proxy, or is a ConfigMap that one reads."""
        if entry.about.kind == CONFIG_MAP and self._gatekeepers.use_object(entry.about.name):
            namespace = entry.about.namespace
            return not namespace or self._gatekeepers.are_in_namespace(namespace)
        return self._gatekeepers.has_workload(entry)

    def _is_copied(self, kind: str) -> bool:
        return not self._copied.isdisjoint((kind, _ANY_KIND))

    def _is_irrelevant(self, entry: FileEntry) -> bool:
        if entry.role is EntryRole.FILE:
            is_input = PurePosixPath(entry.about.name).name in self._named_files
            return not is_input and irrelevant.is_file(entry.place or entry.about.name)
        if self._is_copied(entry.about.kind) or self._belongs_to_gatekeeper(entry):
            return False
        if configuration.is_config_map_or_secret(entry):
            return self._configuration.is_harmless(entry)
        return entry.role is EntryRole.IGNORED or irrelevant.is_workload(get_map(entry.content))

    def _is_shown(self, about: Ref, entries: Sequence[FileEntry]) -> bool:
        """Say whether both sides have the whole output that follows from a changed object."""
        # A command may print an Application's chart with other values than Argo CD would use.
        if any(
            self._belongs_to_gatekeeper(entry)
            or producers.is_argo_application(get_map(entry.content))
            for entry in entries
        ):
            return False
        after, before = (by_name[about] for by_name in self._producers)
        if not (after or before):
            # A tool's output is final, unless it feeds a release that is not rendered.
            is_output = all(entry.role is EntryRole.OUTPUT for entry in entries)
            return is_output and about.name not in self._mentioned
        if any(producer.output is not OutputVisibility.SHOWN for producer in (*after, *before)):
            return False
        # Labels alone do not prove that the output in a file has followed the change.
        is_fresh = all(side.is_rendered for side in self._sides)
        return is_fresh or [producer.telling for producer in after if producer.telling] != [
            producer.telling for producer in before if producer.telling
        ]

    def _with_changed_values(
        self, found: Unrendered, come: Sequence[FileEntry], gone: Sequence[FileEntry]
    ) -> Unrendered | None:
        """Return a change with the values that it is about; None if all of them are harmless."""
        if len(come) != 1 or len(gone) != 1:
            return found
        old = gone[0].content
        new = come[0].content
        is_file = come[0].role is EntryRole.FILE
        is_release = not is_file and producers.is_release(get_map(new))
        is_workload = self._gatekeepers.has_workload(come[0])
        if not (is_release or is_workload or (is_file and get_map(old) and get_map(new))):
            return found
        if is_file and PurePosixPath(found.about.name).name in KUSTOMIZATIONS:
            old, new = map(self._without_images, (old, new))
            return None if old == new else found
        is_plain = not self._is_copied(found.about.kind)
        keys = values.find_changed_keys(
            old, new, passes_harmless=is_plain, all_values=not is_release
        )
        if not keys:
            return None
        if is_release and all(map(values.is_version, keys)) and producers.has_chart(get_map(new)):
            return replace(found, urgency=Urgency.CHART_VERSION)
        urgency = Urgency.ROUTING if any(map(values.is_routing, keys)) else Urgency.UNKNOWN
        return replace(found, through=values.describe_keys(keys), urgency=urgency)

    def _without_images(self, kustomization: object) -> object:
        content = get_map(kustomization)
        # These can copy the tag of an image into any field.
        if "replacements" in content or "vars" in content or self._is_copied("Deployment"):
            return content
        return {key: value for key, value in content.items() if key != "images"}


def _without_argo(files: FilesRead) -> FilesRead:
    others = tuple(
        producer for producer in files.producers if not producers.is_argo_application(producer.body)
    )
    return replace(files, producers=others)


def _can_be_rendered(files: FilesRead) -> bool:
    """Say whether some files have a chart, a kustomization or a release."""
    if files.chooses_by_path or files.transformers or files.is_rendered:
        return True
    if any(
        producers.is_release(producer.body) or producers.list_input_paths(producer.body)
        for producer in files.producers
    ):
        return True
    return any(
        entry.role is EntryRole.FILE and _TO_RENDER.fullmatch(entry.about.name)
        for entry in files.entries
    )


def _is_source(entry: FileEntry) -> bool:
    return entry.about.kind in SOURCE_KINDS or parse.lists_ports(entry.content)


def _get_top_folder(entry: FileEntry) -> str:
    """Return the first folder in the path of a file; an empty text if it is in none."""
    folder, slash, _ = entry.place.partition("/")
    return folder if slash else ""


def _group_producers_by_name(files: FilesRead) -> dict[Ref, list[Producer]]:
    found = defaultdict(list)
    for producer in files.producers:
        found[producer.about].append(producer)
    return found


def _subtract_entries(entries: Sequence[FileEntry], others: Sequence[FileEntry]) -> list[FileEntry]:
    """Return an entry for each content that the other side does not have."""
    contents = [other.content for other in others]
    found = []
    for entry in entries:
        if entry.content not in contents:
            contents.append(entry.content)
            found.append(entry)
    return found


def _classify_change(news: Sequence[FileEntry], olds: Sequence[FileEntry]) -> Change:
    if news and olds:
        return Change.CHANGED
    return Change.ADDED if news else Change.REMOVED


def _find_named_files(files: FilesRead) -> Iterator[str]:
    """Yield the last part of each path that a kustomization or a producer may name."""
    kustomizations = (
        entry for entry in files.entries if entry.about.name.endswith(tuple(KUSTOMIZATIONS))
    )
    contents = [
        *(entry.content for entry in kustomizations),
        *(producer.body for producer in files.producers),
    ]
    return (re.split("[/=]", text)[-1] for text in walk_strings(contents))


def _find_copied_kinds(files: FilesRead) -> Iterator[str]:
    """Yield the kinds from which a replacement or a variable of kustomize copies a field."""
    for holder in walk_maps(
        [entry.content for entry in files.entries if entry.role is EntryRole.FILE]
    ):
        sources = get_maps(holder, "source" if "targets" in holder else "objref")
        yield from (get_str(source, "kind") for source in sources)
