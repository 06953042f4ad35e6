"""Loads the settings of one run: the stack file, then the flags. Reports all problems at once."""

import hashlib
import os
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, replace
from pathlib import Path
from typing import TYPE_CHECKING

from pic.core import wording
from pic.core.errors import SettingsError
from pic.model.names import make_label_value
from pic.model.notices import Notice, Ref
from pic.model.plan import Plan
from pic.planning.ownership.owner_kinds import Ownership
from pic.run import projects
from pic.settings import other_sources
from pic.settings.parse import Settings, parse
from pic.settings.stack_file import PROJECT, StackFile, list_stacks, shorten_stack_name
from pic.settings.targets import TargetName
from pic.targets import registry as targets
lazy from pic.run import pulumi_keys

if TYPE_CHECKING:
    from pic.backend.components import ComponentRecord

OFFLINE_STACK = "offline"
# Whoever gives a setting that only the operator has, has named the operator.
_OPERATOR_SETTINGS = frozenset({"resourceSchema", "tunnelNamespace", "tunnelNamespaces"})


@dataclass(frozen=True, slots=True)
class StackConfig:
    """The settings of one run, and which live objects are ours.

    Attributes:
        label: The value of the stack label.
        remarks: Notices about the settings themselves.
        sources: The only Ingresses and HTTPRoutes that count; None for all.
        protects_only: Whether to plan only what keeps visitors out, as a refused run does.
        names_targets: False if a deployment has the operator only because `pic:targets` is unset.
    """

    settings: Settings
    label: str
    ownership: Ownership
    remarks: tuple[Notice, ...]
    sources: frozenset[Ref] | None = None
    protects_only: bool = False
    names_targets: bool = True

    @property
    def cluster_warnings(self) -> list[Notice]:
        """The remarks that the user may mean another cluster, which no kind of run leaves out."""
        return [remark for remark in self.remarks if remark.about.name in pulumi_keys.NAMES]


def format_stack_label(stack: str) -> str:
    """Return the label value that marks a stack's objects: the project and the stack's name."""
    return make_label_value(f"{PROJECT}.{shorten_stack_name(stack)}")


def derive_stack_id(cluster_id: str, namespace: str, stack: str) -> str:
    """Return a stack's id, computed from its cluster, namespace and name.

    It is for a stack that pic sets up by itself, as in the watcher's pod. The stack's hosts and
    records carry the id. It is stored nowhere, so a lost volume or an upgrade cannot change it.
    """
    return hashlib.sha256(
        f"{cluster_id}/{namespace}/{shorten_stack_name(stack)}".encode()
    ).hexdigest()[:16]


def find_only_stack(root: Path, environment: Mapping[str, str] = os.environ) -> str:
    """Return the name of a project's only stack.

    If PULUMI_OPTION_STACK or PULUMI_STACK is set, its value is returned, which may be `org/name`.

    Raises:
        SettingsError: The project has no stack, or more than one, or a variable names another.
    """
    names = list_stacks(root)
    if len(names) == 1:
        variables = "PULUMI_OPTION_STACK", "PULUMI_STACK"
        for variable in variables:
            if shorten_stack_name(environment.get(variable, "")) not in ("", names[0]):
                problem = f"{variable} selects another stack than {names[0]} for Pulumi"
                raise SettingsError([f"{problem}: name the stack with --stack"])
        return next(filter(None, map(environment.get, variables)), names[0])
    if names:
        raise SettingsError([f"name the stack with --stack: {', '.join(names)}"])
    if problem := projects.describe_wrong_folder(root):
        raise SettingsError([problem])
    # Messages about settings of pic that are in other files than a stack file.
    elsewhere = list(other_sources.check_other_files(root, "*"))
    raise SettingsError(
        elsewhere
        or [
            f"there is no stack file in {root / 'stacks'}. Run pic in the folder of your project."
            f" If you have no project yet, run {wording.format_command('init')} --stack NAME"
        ]
    )


def read_unparsed_settings(
    root: Path, stack: str | None, pairs: Sequence[str]
) -> dict[str, object]:
    """Return the settings of a stack file, overridden by `KEY=VALUE` flags, before they are parsed.

    Raises:
        SettingsError: The file or a flag cannot be read.
    """
    is_missing = stack and not StackFile(root, stack).path.exists()
    if is_missing and (problem := projects.describe_wrong_folder(root)):
        raise SettingsError([problem])
    settings = StackFile(root, stack).read_settings() if stack else {}
    return {**settings, **parse_overrides(pairs)}


def parse_overrides(pairs: Sequence[str]) -> dict[str, object]:
    """Parse `KEY=VALUE` flags. A key may have the prefix that it has in a stack file.

    Raises:
        SettingsError: A flag has another form.
    """
    malformed = [pair for pair in pairs if not pair.partition("=")[1] or pair.startswith("=")]
    if malformed:
        raise SettingsError([f"--config {pair!r} is not KEY=VALUE" for pair in malformed])
    split = (pair.partition("=") for pair in pairs)
    return {key.removeprefix(other_sources.PREFIX): value for key, _, value in split}


def load(
    root: Path, stack: str | None, pairs: Sequence[str], environment: Mapping[str, str]
) -> StackConfig:
    """Load the settings of a run that only reads.

    Args:
        root: The folder of Pulumi.yaml.
        stack: The name of the stack. None is a run on files only, for which the objects of every
            stack are ours.
        pairs: Settings given as `KEY=VALUE`. They override those of the stack file.
        environment: Supplies settings that the stack file does not have.

    Raises:
        SettingsError: The settings are wrong. The message lists every problem.
    """
    values = read_unparsed_settings(root, stack, pairs)
    if not stack and _OPERATOR_SETTINGS.isdisjoint(values):
        values.setdefault("targets", TargetName.PANGOLIN_API)
    settings, remarks = parse(values, environment)
    if stack:
        keys = pulumi_keys.read_keys(root, stack)
        remarks += pulumi_keys.compare_keys(keys, settings, environment)
    return build(stack, settings, remarks)


def build(stack: str | None, settings: Settings, remarks: tuple[Notice, ...] = ()) -> StackConfig:
    """Return the configuration of a stack.

    If `stack` is None, the objects of every stack count as ours.
    """
    label = format_stack_label(stack or OFFLINE_STACK)
    # The label of the stack in `pic:adoptFrom`, whose objects this stack takes over.
    earlier = format_stack_label(settings.adopt_from) if settings.adopt_from else ""
    ownership = Ownership(
        label if stack else "", adopt=settings.adopt, earlier=earlier, stack_id=settings.stack_id
    )
    return StackConfig(settings, label, ownership, remarks)


def build_for_component(record: ComponentRecord, pairs: Sequence[str] = ()) -> StackConfig:
    """Return the configuration of a `pic.Exposure`. Environment variables do not add to it.

    `record` is what Pulumi's state has of the component. `pairs` are `KEY=VALUE` flags that
    override its settings.

    Raises:
        SettingsError: The settings are wrong.
    """
    settings, remarks = parse({**record.settings, **parse_overrides(pairs)}, {})
    config = build(record.identity, settings, remarks)
    return replace(config, sources=record.sources, names_targets="targets" in record.settings)


def load_for_deployment(
    values: Mapping[str, object],
    stack: str,
    environment: Mapping[str, str],
    find_problems: Callable[[Settings], Sequence[str]] = lambda _: (),
    of_engine: Mapping[str, object] | None = None,
) -> StackConfig:
    """Return the settings of a run that writes.

    Args:
        values: The settings of the stack, without their prefix `pic:`.
        stack: The name of the stack.
        environment: Supplies settings that the stack does not have, and holds credentials.
        find_problems: Returns further problems of the settings.
        of_engine: The whole configuration that Pulumi has handed to the program.

    Raises:
        SettingsError: The settings are wrong, or are enough for a plan but not for a deployment.
    """
    # A plain `pulumi up` runs in the folder of the project, and passes on only the key `config` of
    # the stack file. A setting anywhere else in that file would be lost, so it is refused.
    if shorten_stack_name(stack) in list_stacks(Path.cwd()):
        StackFile(Path.cwd(), stack).refuse_lost_settings()
    cluster_problems = [] if values.get("clusterId") else [_describe_missing_cluster_id(stack)]
    try:
        settings, remarks = parse(values, environment)
    except SettingsError as error:
        raise SettingsError([*error.problems, *cluster_problems]) from error
    if problems := [
        *cluster_problems,
        *find_problems(settings),
        *find_target_problems(settings, environment),
    ]:
        raise SettingsError(problems)
    keys = pulumi_keys.read_keys(Path.cwd(), stack, of_engine)
    remarks += pulumi_keys.compare_keys(keys, settings, environment)
    return replace(build(stack, settings, remarks), names_targets="targets" in values)


def _describe_missing_cluster_id(stack: str) -> str:
    """Return the problem of a stack that is bound to no cluster."""
    return (
        f"{wording.name_setting('clusterId')} is not set, so a wrong kubeconfig could remove every"
        f" host: run {wording.format_command('init')} --stack {stack}"
    )


def find_target_problems(settings: Settings, environment: Mapping[str, str]) -> Sequence[str]:
    """Return the settings and credentials that the targets lack for a deployment."""
    return [
        problem
        for target in targets.load_active_targets(settings)
        for problem in target.check_settings(settings, environment)
    ]


def with_remarks(plan: Plan, remarks: Sequence[Notice]) -> Plan:
    """Return the plan with the notices about the settings sorted in among its own."""
    notices = sorted({*plan.notices, *remarks}, key=lambda notice: notice.order)
    return replace(plan, notices=tuple(notices))
