"""Finds the `pic.Exposure` that a verb is about, in the state of a user's own Pulumi project."""

import argparse
import json
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

from pic.backend import components, location
from pic.backend.components import ComponentRecord, StoredComponent
from pic.cli.foreign import Project
from pic.cluster import listing
from pic.core import component_wording, logs, windows, wording
from pic.core.errors import ClusterError, EngineError, RefusedError, SettingsError
from pic.core.json_values import MalformedError, Raw, as_list, as_map, as_str
from pic.run import stack_config
from pic.run.stack_config import StackConfig
lazy from pic.backend.command import Command
lazy from pic.engine.drive.engine import Engine


class AbsentError(SettingsError):
    """It is not clear that the project has a component."""


@dataclass(frozen=True, slots=True)
class Chosen:
    """One component, with the settings of its last deployment and of the flags."""

    stack: str
    name: str
    config: StackConfig

    def check_cluster(self, cluster_id: str, remedy: str) -> None:
        """Refuse another cluster, where each host would seem to be gone.

        Raises:
            RefusedError: The component belongs to another cluster.
        """
        if (own := self.config.settings.cluster_id) != cluster_id:
            raise RefusedError(
                f"This is cluster {cluster_id or '(unknown)'}, and pic.Exposure {self.name} of"
                f" stack {self.stack} belongs to {own}. {remedy}"
            )

    def check_access(self, environment: Mapping[str, str]) -> None:
        """Check the cluster before anything else is read: another one may even lack the CRDs."""
        settings = self.config.settings
        remedy = "Choose the cluster with --config kubeconfig=FILE and --config context=NAME."
        try:
            access = listing.resolve_access(settings, environment)
        except ClusterError as error:
            # The deployment may have run on another machine.
            raise ClusterError(f"{error}\n{remedy}") from error
        place = f"The {access.pinned.place}. " if access.pinned.place else ""
        found = listing.read_cluster_id(listing.connect_to_cluster(access), settings)
        self.check_cluster(found, place + remedy)


def choose(project: Project, options: argparse.Namespace, environment: Mapping[str, str]) -> Chosen:
    """Return the component that the flags name. All further advice is worded for its user.

    Raises:
        SettingsError: There is none, or several, or it has no finished deployment.
        EngineError: The state cannot be read.
    """
    windows.refuse("reading the state of a stack")
    stack = options.stack or _read_selected_stack(project.root, environment)
    try:
        found = components.find(components.list_resources(_read_state(project, stack, environment)))
    except (MalformedError, EngineError) as error:
        raise EngineError(
            f"the state of stack {stack}, which has the settings of pic.Exposure, cannot be read:"
            f" {error}"
        ) from error
    component = _find_component(list(found.values()), options.exposure, stack)
    config = stack_config.build_for_component(_require_record(component, stack), options.config)
    # Not earlier, because a mistake in --config must be named as that flag spells it.
    wording.set_renderer(
        component_wording.ComponentRenderer(program=wording.get_renderer().program)
    )
    return Chosen(stack, component.name, config)


def choose_if_any(
    project: Project, options: argparse.Namespace, environment: Mapping[str, str]
) -> Chosen | None:
    """Return the component of a stack that has a file in `stacks/`; None if that file applies."""
    try:
        return choose(project, options, environment)
    except AbsentError:
        return None
    except EngineError as error:
        logs.log(logs.WARN, f"{error}\nThis report has pic's default settings instead.")
        return None


def _read_selected_stack(root: Path, environment: Mapping[str, str]) -> str:
    """Return the stack that the Pulumi CLI would take, or else the only one."""
    if named := environment.get("PULUMI_OPTION_STACK") or environment.get("PULUMI_STACK"):
        return named
    quiet = {"PULUMI_SKIP_UPDATE_CHECK": "true"}
    result = Command(environment).run(["stack", "ls", "--json"], str(root), quiet)
    problem = "Pulumi cannot list the stacks of this project"
    if result.code != 0:
        raise EngineError(f"{problem}: {result.reason}")
    try:
        listed = [as_map(stack, "stack") for stack in as_list(json.loads(result.stdout), "stacks")]
    except (ValueError, MalformedError) as error:
        raise EngineError(f"{problem}: {error}") from error
    names = [
        as_str(stack.get("name"))
        for stack in [stack for stack in listed if stack.get("current")] or listed
    ]
    if len(names) > 1:
        raise AbsentError([f"name the stack with --stack: {', '.join(names)}"])
    if not names:
        raise AbsentError([f"this Pulumi project has no stack yet. {_describe_first_steps()}"])
    return names[0]


def _read_state(project: Project, stack: str, environment: Mapping[str, str]) -> Raw:
    url = location.find_backend_url(project.root, environment)
    *qualifiers, short = stack.split("/")
    # In a folder or a bucket, the reader of checkpoints takes a short name for one of project pic.
    # A service has a default organization, which only the CLI knows.
    is_short = qualifiers in ([], ["organization"]) and not url.startswith(("http:", "https:"))
    name = f"organization/{project.name}/{short}" if url and is_short else stack
    exported = Engine(project.root, name, environment, command=Command(environment)).export_state()
    if exported is None:
        raise AbsentError(
            [f"project {project.name} has no stack {stack}. pulumi stack ls lists the stacks"]
        )
    return exported


def _find_component(found: Sequence[StoredComponent], name: str, stack: str) -> StoredComponent:
    if not found:
        raise AbsentError(
            [f"the state of stack {stack} has no pic.Exposure yet. {_describe_first_steps()}"]
        )
    matching = [component for component in found if name in ("", component.name, component.urn)]
    if len(matching) == 1:
        return matching[0]
    # Components below different parents can have one name.
    is_plain = len({component.name for component in found}) == len(found)
    names = ", ".join(sorted(component.name if is_plain else component.urn for component in found))
    problem = "more than one pic.Exposure" if matching else f"no pic.Exposure {name}"
    raise SettingsError([f"stack {stack} has {problem}. Name one with --exposure: {names}"])


def _require_record(component: StoredComponent, stack: str) -> ComponentRecord:
    if component.record is None:
        raise SettingsError(
            [
                f"no deployment of pic.Exposure {component.name} has finished, so the state"
                f" lacks its settings. Run pulumi up --stack {stack}"
            ]
        )
    return component.record


def _describe_first_steps() -> str:
    return (
        f"{wording.format_command('init')} shows how to add pic.Exposure to the program,"
        " and pulumi up deploys it"
    )
