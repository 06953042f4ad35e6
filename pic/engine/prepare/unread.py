"""Restricts deletions in a target that a run has not read: unread is not empty."""

from collections.abc import Collection, Mapping

from pic.backend.state import StackState
from pic.core import envelope, wording
from pic.core.errors import FailureClass, SettingsError, TargetError
from pic.engine.outcome.events import find_target_name
from pic.model.read_failures import ReadFailure
from pic.run import readers
from pic.run.context import RunContext
from pic.run.stack_config import StackConfig
from pic.settings.parse import Settings
from pic.snapshot.assemble import RawSnapshot
from pic.targets import registry as targets


def probe_targets(config: StackConfig, environment: Mapping[str, str]) -> dict[str, TargetError]:
    """Return the active targets that do not answer, without reading the cluster."""
    settings = config.settings
    raw = readers.read_targets(RawSnapshot(cluster_id=settings.cluster_id), settings, environment)
    return {str(name): why.error for name, why in raw.unread.items()}


def describe_reasons(settings: Settings, errors: Mapping[str, TargetError]) -> dict[str, str]:
    """Return why this run does not know a target's contents, by target, as the hooks report it."""
    inactive = {
        name: envelope.pack_error(SettingsError([describe_unlisted_target(name)]))
        for name in targets.list_inactive_names(settings)
    }
    return {**inactive, **{name: envelope.pack_error(error) for name, error in errors.items()}}


def check_private_hosts_read(context: RunContext) -> None:
    """Refuse a destroy that would leave private hosts, and delete the register that knows them.

    Raises:
        TargetError: There are some, and their list was not read.
    """
    entries = context.memory.register.hosts.values()
    why = context.snapshot.private_unread
    if why and any(entry.access.private and not entry.gone for entry in entries):
        raise TargetError(
            f"the private resources were not read: {why}\nNothing was deleted. Correct that, and"
            " run again",
            kind=FailureClass.AUTH,
        )


def find_unlisted_targets(settings: Settings, state: StackState) -> dict[str, TargetError]:
    """Return the targets of which the state has resources, and that `pic:targets` lacks."""
    message = (
        "the state has resources of this target,"
        f" but {wording.name_setting('targets')} does not list it"
    )
    error = TargetError(message, kind=FailureClass.INVALID)
    return {
        name: error
        for name in targets.list_inactive_names(settings)
        if list_target_urns(state, [name])
    }


def list_target_urns(state: StackState, names: Collection[str]) -> list[str]:
    """Return the hosts and records that the state has of some targets."""
    every = [resource.urn for resource in state.resources.values()] + [
        record.urn for record in state.records.values()
    ]
    return [urn for urn in every if find_target_name(urn) in names]


def list_rejecting_targets(context: RunContext) -> list[ReadFailure]:
    """Return the failures of the targets that have not accepted pic's credential at all."""
    return [
        failure
        for failure in context.plan.unread
        if not failure.partly and failure.error.kind is FailureClass.AUTH
    ]


def check_targets_read(errors: Mapping[str, TargetError], given_up: Collection[str] = ()) -> None:
    """Refuse a destroy that has not read a target, unless the user gives that target up.

    Raises:
        TargetError: There is such a target.
    """
    left = {name: error for name, error in errors.items() if name not in given_up}
    if not left:
        return
    causes = "".join(f"{name} was not read: {error}\n" for name, error in left.items())
    command = format_destroy_command([*given_up, *left])
    first = next(iter(left.values()))
    raise type(first)(
        f"{causes}Nothing was deleted. Correct that, and run again. If {' or '.join(left)} is gone"
        " for good, this command drops its resources from the state and deletes the rest:"
        f" {command}",
        kind=first.kind,
        retry_after=first.retry_after,
    )


def check_given_up(
    settings: Settings, errors: Mapping[str, TargetError], given_up: Collection[str]
) -> None:
    """Refuse to give up a target that answers.

    Raises:
        SettingsError: There is such a target.
    """
    if answering := sorted({*given_up} - {*errors, *targets.list_inactive_names(settings)}):
        raise SettingsError(
            [
                (
                    f"{name} answers, so pic can delete its resources there. Leave out --give-up"
                    f" {name}"
                )
                for name in answering
            ]
        )


def format_destroy_command(given_up: Collection[str], digest: str = "") -> str:
    """Return the command that gives these targets up, and approves a digest if there is one."""
    flags = [f"--give-up {name}" for name in sorted(set(given_up))]
    if digest:
        flags.append(f"--acknowledge {digest}")
    return wording.format_command("destroy", " ".join(flags))


def describe_unlisted_target(target: str) -> str:
    """Return the problem of a target that has resources in the state, and is not listed."""
    return (
        f"{wording.name_setting('targets')} no longer lists {target}. Add it again. To stop using"
        " that target, first deploy once while it is listed and no Ingress asks for it"
    )
