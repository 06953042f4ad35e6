"""Deploys objects with the least that the engine needs: `python -m bench.floor OBJECTS`.

It reads no cluster, makes no plan, and runs no guard and no hooks. The working directory must be a
project with an empty stack `dev`.
"""

import gc
import json
import os
import sys
from dataclasses import replace
from pathlib import Path
from typing import Any

import pulumi

from pic.engine.declare import registration
from pic.engine.declare.batches import Batch
from pic.engine.declare.hooks import Bindings
from pic.engine.drive.engine import Engine
from pic.model.plan import Plan
from pic.settings.parse import Settings
from pic.targets.base.interface import Declaration
from pic.targets.operator import declaration

# It imports nothing of the bench, since that would add to the time of the yardstick.
STACK = "dev"
type Object = dict[str, Any]


def declare(objects: list[Object]) -> None:
    """Register the objects as they are."""
    no_hooks = pulumi.ResourceHookBinding()
    empty = declaration.build_declarations(Plan(), "bench", Settings())
    resources = [Declaration(body["spec"]["name"], body) for body in objects]
    batch = Batch(
        replace(empty, resources=resources),
        registration.declare_provider(empty.provider),
        dict.fromkeys((True, False), Bindings(no_hooks, no_hooks, no_hooks)),
    )

    async def register() -> None:
        await registration.register(batch)

    pulumi.run(register)


def main(file: str) -> int:
    """Create the objects of a file, and return the exit code."""
    objects: list[Object] = json.loads(Path(file).read_text())["items"]
    engine = Engine(Path.cwd(), STACK, os.environ, hosts=len(objects))
    outcome = engine.up(lambda: declare(objects))
    print(f"{outcome.changed.get('create', 0)} created, {len(outcome.failures)} failed")
    return 1 if outcome.failures else 0


if __name__ == "__main__":
    gc.disable()
    code = main(sys.argv[1])
    gc.freeze()
    sys.exit(code)
