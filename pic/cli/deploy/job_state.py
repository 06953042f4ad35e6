"""Reads the state that a stack's scheduled job keeps in the cluster. It never writes."""

import argparse
from contextlib import suppress
from pathlib import Path

from pic.backend import checkpoint, state
from pic.backend.state import StackState
from pic.cli import common
from pic.cluster.stored_state import StoredState, make_state_name
from pic.core import logs
from pic.core.errors import ClusterError, SettingsError
from pic.core.json_values import MalformedError
from pic.run.context import RunContext
from pic.settings import project_file, workflows
from pic.settings.stack_file import shorten_stack_name

_NOT_COMPARED = "pic compared nothing, because only that state has the scheduled job's deployments"


def read_job_state(
    options: argparse.Namespace, stack: str, context: RunContext
) -> StackState | None:
    """Return the state of a stack's scheduled job; None if the project's state counts instead.

    Raises:
        SettingsError: The workflow does not say where the state is.
        ClusterError: The state cannot be read.
    """
    path, text = project_file.read_schedule_with_own_state(Path(), shorten_stack_name(stack))
    if not path:
        return None
    namespace = workflows.find_state_namespace(text)
    if not namespace:
        problem = f"cannot tell where {path} keeps its state. {_NOT_COMPARED}"
        raise SettingsError([f"{problem}. Write the namespace itself after --state-namespace"])
    stored = StoredState(
        context.transport,
        namespace,
        make_state_name(stack, context.settings.stack_id),
        advice=f"{_NOT_COMPARED}. Check that you may get that ConfigMap",
    )
    content = stored.read()
    if content is None:
        # The job starts from the project's state too, and saves none until it has a change.
        logs.log(
            logs.WARN,
            f"the scheduled job has no state in {stored}, so pic compares with the project's"
            " state. If the job has deployed a change, that state is out of date",
        )
        return None
    deployed = _parse_state(content, stored)
    common.print_message(options, f"comparing with the scheduled job's state in {stored}")
    return deployed


def _parse_state(content: bytes, stored: StoredState) -> StackState:
    if exported := checkpoint.parse_export(content):
        with suppress(MalformedError):
            return state.parse(exported)
    raise ClusterError(
        f"the state in {stored} has an unknown format. {_NOT_COMPARED}. Check the job's log"
    )
