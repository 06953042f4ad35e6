"""Measures one change in a stack: alone, and then among nine more stacks of its size."""

import secrets

from bench import commands, table
from bench.errors import BenchError
from bench.rounds import Rounds
from bench.stage import NAMESPACE, Stage, declared, ingress, tenant
from pic.model.resource_types import FIELD_MANAGER
from pic.run import stack_config
from pic.run.stack_config import StackConfig

OTHERS = tuple(f"team-{number}" for number in range(1, 10))


def measure(rounds: Rounds) -> None:
    """Measure on a stage on which nothing is deployed yet."""
    stage = rounds.stage
    stage.configure(namespaces=NAMESPACE)
    rounds.deploy()
    for _ in range(rounds.options.rounds):
        rounds.record(table.ALONE, stage.one_change(rounds.up))
    for name in OTHERS:
        config = _add(stage, name)
    # All nine are made in one way, and the last one has seen the eight others.
    if stage.read_context(config).changes.needs_run:
        raise BenchError(f"the stack {OTHERS[-1]} is not as pic would have deployed it")
    for _ in range(rounds.options.rounds):
        rounds.record(table.AMONG, stage.one_change(rounds.up))


def _add(stage: Stage, name: str) -> StackConfig:
    """Write the Ingresses of another stack, and all that pic declares for them, without engine."""
    namespace, web = tenant(name)
    stage.apply_all([namespace])
    stage.apply_all([web, *(ingress(it, name) for it in range(stage.hosts))])
    pairs = (f"namespaces={name}", f"stackId={secrets.token_hex(8)}")
    ours = stack_config.load(stage.project.path, commands.STACK, pairs, {})
    config = stack_config.build(name, ours.settings)
    context = stage.read_context(config)
    if (planned := len(context.plan.resources)) != stage.hosts:
        raise BenchError(f"the stack {name} plans {planned} hosts, but {stage.hosts} are expected")
    stage.apply_all(declared(context), FIELD_MANAGER)
    return config
