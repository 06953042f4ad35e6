"""Times the steps from a snapshot file to the digest, once, with whichever pic is on the path.

    PYTHONPATH=TREE python bench/guard_round.py FILE KEY=VALUE...

It also runs on the commit of `bench.guard.YARDSTICK`.
"""

import gc
import json
import sys
import time
from collections.abc import Sequence
from importlib import import_module
from pathlib import Path

from pic.run import fingerprint, stack_config
from pic.snapshot import snapshot_file

STACK = "bench"

if Path(fingerprint.__file__).with_name("plan_steps.py").exists():
    from pic.core import lazy_imports
    from pic.run.fingerprint import compute_digest
    from pic.run.plan_steps import build_plan, compute_changes, with_ownership
    from pic.snapshot.assemble import build_snapshot

    # The yardstick has imported the guard before its clock starts.
    lazy_imports.resolve_names()
else:
    earlier = import_module("pic.run.planning")  # the names in the yardstick's commit
    compute_changes, build_plan, with_ownership = (
        earlier.changes_for,
        earlier.plan_for,
        earlier.decided,
    )
    compute_digest = import_module("pic.run.fingerprint").digest
    build_snapshot = import_module("pic.snapshot.assemble").snapshot


def measure(file: str, pairs: Sequence[str]) -> dict[str, float]:
    """Return the CPU seconds of each step of a run with nothing to do."""
    config = stack_config.load(Path(file).parent, STACK, pairs, {})
    raw = snapshot_file.read(file, config.settings, sys.stdin.buffer)
    start = time.process_time()
    snapshot = build_snapshot(raw)
    parsed = time.process_time()
    snapshot = with_ownership(config, snapshot)
    plan = build_plan(config, snapshot)
    planned = time.process_time()
    changes = compute_changes(config, snapshot, plan)
    compared = time.process_time()
    compute_digest(plan, config.settings)
    end = time.process_time()
    if changes.needs_run or len(plan.resources) != len(snapshot.ingresses):
        sys.exit(f"the hosts are not deployed and unchanged: {str(changes)[:500]}")
    return {
        "parse": parsed - start,
        "plan": planned - parsed,
        "compare": compared - planned,
        "digest": end - compared,
    }


if __name__ == "__main__":
    gc.disable()  # as pic does
    print(json.dumps(measure(sys.argv[1], sys.argv[2:])))
