"""Finds the settings of the base and of the branch, and says how they differ."""

import os
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from enum import Enum
from pathlib import Path

from pic.core import repository, wording
from pic.core.errors import SettingsError
from pic.core.json_values import Raw
from pic.model.notices import Notice, Reason, Ref
from pic.run import stack_config
from pic.run.projects import list_exported_projects, list_projects
from pic.settings.fields import FIELDS
from pic.settings.parse import Settings, parse
from pic.settings.stack_file import StackFile, list_stacks, shorten_stack_name
from pic.settings.targets import TargetName
from pic.snapshot.files import settings_file
from pic.snapshot.files.sides import Sides
from pic.snapshot.loose import make_ref

# These choose servers, take over what others made, or let changes pass the guard. What they do to
# hosts depends on more than the files.
_BEYOND_FILES = frozenset(
    {
        *("targets", "clusterId", "context", "kubeconfig", "stackId", "registerNamespace"),
        *("pangolinUrl", "pangolinOrg", "piholeUrl", "piholeInsecure"),
        *("adopt", "adoptFrom", "takeOver", "clusterSites", "piholeTakeOver", "acknowledge"),
        *("tenants", "maxWeakened", "maxMoves", "moveAfter", "maxRetargeted", "ephemeral"),
        *("maxRemovals", "maxRemovalRatio", "removalWindow", "autoApprove"),
    }
)


@dataclass(frozen=True, slots=True)
class Choice:
    """The flags that say where the settings come from. An empty text means that none is given.

    Attributes:
        file: A stack file or the chart's values, on the branch.
        base_file: The same on the base.
        pairs: Settings as `KEY=VALUE`, for both sides.
        variables: The values of `${NAME}` in the file of the branch.
        base_variables: The same for the base.
        releases: Returns the releases of pic's chart in the branch's files, like `base_releases`.
    """

    stack: str = ""
    file: str = ""
    base_file: str = ""
    pairs: Sequence[str] = ()
    environment: Mapping[str, str] = field(default_factory=dict, repr=False)
    variables: Mapping[str, str] = field(default_factory=dict, repr=False)
    base_variables: Mapping[str, str] = field(default_factory=dict, repr=False)
    releases: Callable[[], Sequence[Raw]] = tuple
    base_releases: Callable[[], Sequence[Raw]] = tuple


@dataclass(frozen=True, slots=True)
class SideSettings:
    """The settings of the two sides of a review: the base commit and the branch.

    Attributes:
        assumption: A sentence on what pic assumes; empty if each side has its own file.
        has_file: Whether any side has a file with settings.
        is_unread: Whether the files have settings that pic could not use.
    """

    stack: str
    base: Settings
    branch: Settings
    notices: tuple[Notice, ...] = ()
    assumption: str = ""
    has_file: bool = True
    is_unread: bool = False

    @property
    def has_unknown_effect(self) -> bool:
        """Whether the two sides differ in a way whose effect files cannot show."""
        return any(notice.urgent for notice in self.notices)


def load(sides: Sides, choice: Choice) -> SideSettings:
    """Return the settings of the base and of the branch, with notices on how they differ.

    If only one side has a settings file, both sides use that file. If neither has one, pic's
    release in the files has the settings. Next comes the only stack in any subfolder of the
    repository. Without that, both get the Integration API's defaults.

    Raises:
        SettingsError: A file is wrong, or it is not clear which stack the user means.
    """
    stack, base_file, branch_file = _find_settings_files(sides, choice)
    if branch_file is None:
        return _load_from_releases(stack, choice) or _load_from_subfolder(stack, sides, choice)
    return _load_from_files(stack, base_file, branch_file, choice)


def _load_from_files(
    stack: str, base_file: Path | None, branch_file: Path, choice: Choice
) -> SideSettings:
    if base_file and os.path.lexists(base_file) and not os.path.lexists(branch_file):
        settings = _read_base_settings(base_file, choice)
        return SideSettings(stack, settings, settings, (_make_one_sided_notice("base", base_file),))
    branch = _parse_with_overrides(
        settings_file.read(branch_file, choice.variables or None), choice
    )
    if base_file is None or base_file.resolve() == branch_file.resolve():
        return SideSettings(
            stack, branch, branch, assumption=f"Both sides use one {branch_file.name}."
        )
    if not os.path.lexists(base_file) and not choice.base_file:
        return SideSettings(stack, branch, branch, (_make_one_sided_notice("branch", branch_file),))
    base = _read_base_settings(base_file, choice)
    return SideSettings(stack, base, branch, tuple(_make_change_notices(base, branch)))


def _load_from_releases(stack: str, choice: Choice) -> SideSettings | None:
    """Return the settings of pic's one release in the files; None if they have no release.

    Raises:
        SettingsError: The branch changes that release so that its settings are wrong.
    """
    olds = choice.base_releases()
    news = choice.releases()
    if not (olds or news):
        return None
    if (count := max(len(olds), len(news))) > 1:
        return _build_defaults(
            stack, choice, f"the files have {count} releases of pic. Pass --settings"
        )
    old, new = (olds or news)[0], (news or olds)[0]
    title = make_ref(new).title
    try:
        base = _parse_with_overrides(
            settings_file.extract_chart_settings([old], choice.base_variables or None, title),
            choice,
        )
    except SettingsError as error:
        return _build_defaults(stack, choice, error.problems[0])
    branch = _parse_with_overrides(
        settings_file.extract_chart_settings([new], choice.variables or None, title), choice
    )
    assumption = f"It uses the settings of {title}."
    return SideSettings(stack, base, branch, tuple(_make_change_notices(base, branch)), assumption)


def _load_from_subfolder(stack: str, sides: Sides, choice: Choice) -> SideSettings:
    """Return the settings of the repository's only matching stack, or else the defaults."""
    top = repository.find_top(sides.branch_root) or repository.find_top(Path.cwd())
    if top is None:
        return _build_defaults(stack, choice)
    files = _list_stack_files(top, sides)
    if not files:
        return _build_defaults(stack, choice)
    matching = [file for file in files if not choice.stack or file.stack == stack]
    if len(matching) != 1:
        paths = " or ".join(os.path.relpath(file.path) for file in matching or files)
        problem = f"the stack is unclear. Pass --settings with {paths}"
        # This is only a hint, so that a review which has always used the defaults still passes.
        return replace(_build_defaults(stack, choice, problem), is_unread=False)
    (file,) = matching
    file.refuse_other_sources()
    # A base that is only a copy of the manifests does not show that the stack is new.
    base_file = sides.find_base_path(file.path)
    if base_file and not base_file.exists() and not _has_whole_base(sides):
        base_file = None
    settings = _load_from_files(file.stack, base_file, Path(os.path.relpath(file.path)), choice)
    source = f"It uses the settings of {file.path.relative_to(top).as_posix()}."
    return replace(settings, assumption=f"{source} {settings.assumption}".strip())


def _list_stack_files(top: Path, sides: Sides) -> list[StackFile]:
    """Return the stack files in the branch's subfolders, or else those that it has deleted."""
    files = [
        StackFile(project, stack)
        for project in list_projects(top)
        for stack in list_stacks(project)
    ]
    if files or not sides.commit:
        return files
    return [
        StackFile(top / project.relative_to(sides.base_root), stack)
        for project in list_exported_projects(sides.base_root)
        for stack in list_stacks(project)
    ]


def _has_whole_base(sides: Sides) -> bool:
    """Say whether the base is a commit or a checkout."""
    return bool(sides.commit) or (sides.base_root / ".git").exists()


def _build_defaults(stack: str, choice: Choice, problem: str = "") -> SideSettings:
    """Return the default settings. `problem` says why pic cannot use the files' settings."""
    settings = _parse_with_overrides({"targets": TargetName.PANGOLIN_API}, choice)
    assumed = settings.capabilities.host_kind.target
    assumption = f"It has no file with settings, and assumes {assumed}."
    if problem:
        assumption = f"It cannot use your settings, and assumes {assumed}: {problem}."
    return SideSettings(
        stack, settings, settings, assumption=assumption, has_file=False, is_unread=bool(problem)
    )


def _find_settings_files(sides: Sides, choice: Choice) -> tuple[str, Path | None, Path | None]:
    """Return the stack's name, and the paths of the base's and the branch's settings, if known.

    A file that the flags name comes first. Otherwise the stack file is looked up in the project
    folders, and both paths are None if there are no such folders.
    """
    stack = shorten_stack_name(choice.stack) or stack_config.OFFLINE_STACK
    if choice.file:
        new = Path(choice.file)
        return stack, Path(choice.base_file) if choice.base_file else sides.find_base_path(new), new
    projects = _find_project_folders(sides)
    if projects is None:
        return stack, None, None
    base, branch = projects
    with_stacks = branch if list_stacks(branch) else base
    stack = choice.stack or stack_config.find_only_stack(with_stacks, choice.environment)
    base_file = StackFile(base, stack)
    branch_file = StackFile(branch, stack)
    if not base_file.path.exists() and not branch_file.path.exists():
        names = ", ".join(list_stacks(with_stacks))
        raise SettingsError([f"neither side has {branch_file.display_path}. Use one of: {names}"])
    branch_file.refuse_other_sources()
    return shorten_stack_name(stack), base_file.path, Path(os.path.relpath(branch_file.path))


def _find_project_folders(sides: Sides) -> tuple[Path, Path] | None:
    """Return the project folders of the base and the branch; None if neither has stack files.

    The search goes upwards from the branch's manifests, and then tries the working directory.
    """
    start = Path(sides.branch[0]).resolve() if sides.branch else sides.branch_root
    for folder in (*_walk_up_checkout(start), Path.cwd()):
        # The folder of the base that corresponds to this folder of the branch.
        on_base = sides.find_base_path(folder)
        if on_base and list_stacks(on_base):
            return on_base, folder
        if not list_stacks(folder):
            continue
        # Only the branch has stack files here. The base's folder still counts if the base has the
        # same layout: it is a commit or a checkout, or this is the folder of the manifests.
        has_same_layout = _has_whole_base(sides) or folder == start
        if on_base and has_same_layout:
            return on_base, folder
        # The base may be a copy of the manifests alone, or a renamed folder. So look for stack
        # files above it, and fall back to the branch's folder.
        return next(filter(list_stacks, _walk_up_checkout(sides.base_root)), folder), folder
    return None


def _walk_up_checkout(path: Path) -> Iterator[Path]:
    """Yield a path and its parents, up to the top of its checkout."""
    top = repository.find_top(path)
    for folder in (path, *path.parents):
        yield folder
        if folder == top:
            return


def _read_base_settings(path: Path, choice: Choice) -> Settings:
    """Return the settings in the base's file. An error says that the problem is in the base."""
    try:
        values = settings_file.read(path, choice.base_variables or None, path.name)
        return _parse_with_overrides(values, choice)
    except SettingsError as error:
        problems = [f"in the base: {problem}" for problem in error.problems]
        advice = f"To review a repair of {path.name}, pass it as --settings and as --base-settings"
        raise SettingsError([*problems, advice]) from error


def _parse_with_overrides(values: Mapping[str, object], choice: Choice) -> Settings:
    """Parse the settings of a file, overridden by the `KEY=VALUE` flags."""
    return parse({**values, **stack_config.parse_overrides(choice.pairs)}, choice.environment)[0]


def _make_one_sided_notice(side: str, path: Path) -> Notice:
    """Return the notice that only the base, or only the branch, has the file with settings."""
    message = (
        f"only the {side} has this file, so pic uses its settings for both sides, and cannot show"
        " what they change"
    )
    return Notice(Reason.SETTING_CHANGED, Ref("File", "", path.name), message, urgent=True)


def _make_change_notices(base: Settings, branch: Settings) -> Iterator[Notice]:
    """Yield a notice for each setting that the branch changes.

    The notice is a warning if a review of files cannot show the full effect of the change, as with
    `targets` or a limit of the guard.
    """
    for row in FIELDS:
        old, new = getattr(base, row.attribute), getattr(branch, row.attribute)
        if old == new:
            continue
        reaches_beyond_files = row.key in _BEYOND_FILES
        message = f"the branch changes {wording.name_setting(row.key)}"
        # Other values may be long, or not meant for a comment.
        if isinstance(new, int | float | Enum):
            message += f" to {str(new).lower()}"
        if reaches_beyond_files:
            message += ", and files do not show all that follows from that"
        yield Notice(
            Reason.SETTING_CHANGED,
            Ref("Setting", "", row.key),
            message,
            urgent=reaches_beyond_files,
        )
