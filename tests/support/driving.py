"""Helps to test what the driver does with a fake engine."""

from collections.abc import Callable
from dataclasses import replace

import pytest

from pic.cluster.listing import IDENTITY
from pic.core.errors import ClusterError, RefusedError
from pic.engine.declare.engine_pass import EnginePass
from pic.engine.drive import driver
from pic.engine.outcome.events import Outcome
from pic.engine.prepare.final_plan import FinalPlan, RunMode
from pic.run.context import RunContext
from pic.run.stack_config import StackConfig
from pic.settings.parse import Settings
from tests.support.deployed import (
    CLUSTER,
    OURS,
    STACK,
    A,
    UnusedTransport,
    make_context,
    make_live,
    wanted,
)
from tests.support.events import failure_event

FAILED_OUTCOME = Outcome()
FAILED_OUTCOME.add_line(failure_event(A))


class IdentityTransport(UnusedTransport):
    """An API server that only returns the id of its cluster, and takes no record of writes."""

    def get(self, path: str) -> object:
        if "/configmaps" in path:
            raise ClusterError("no answer")
        return {"metadata": {"uid": CLUSTER}} if path == IDENTITY else super().get(path)


def ignore(_: str) -> None:
    """Ignore a message of the driver."""


def refusal(action: Callable[[], object]) -> RefusedError:
    """Return the refusal that an action raises."""
    with pytest.raises(RefusedError) as caught:
        action()
    return caught.value


def context_to_destroy(*hosts: str) -> RunContext:
    """Return a context in which the removal of everything is acknowledged."""
    resources = tuple(map(wanted, hosts))
    context = make_context(tuple(map(make_live, resources)), resources)
    settings = Settings(cluster_id=CLUSTER, acknowledge=driver.plan_full_removal(context).digest)
    config = StackConfig(settings, STACK, OURS, ())
    return replace(context, config=config, transport=IdentityTransport())


def final(context, state=None):
    """Return the final plan of `pic up`."""
    return FinalPlan(context, state, RunMode.PIC)


def whole_pass(context, state=None):
    """Return the pass that declares the whole final plan of `pic up`."""
    return EnginePass.for_deployment(final(context, state))


def up(engine, context, tell, **options):
    """Deploy as `pic up` does without a terminal."""
    with engine.hold_local_lock():
        return driver.deploy(engine, final(context, engine.find_state()), tell, **options)
