"""Makes the inputs of a comparison from the checkout, as jobs for `recorder.py`.

An input is a name with a function that returns the job, so that a small selection is quick.
"""

import hashlib
import json
import tempfile
from dataclasses import replace
from functools import partial
from itertools import cycle, islice
from pathlib import Path

import yaml

from dev.harness.workspace import ROOT
from pic.settings.parse import parse
from pic.snapshot import snapshot_file
from tests.compare import journeys
from tests.histories import adapter, machine, replaying, steps
from tests.histories.pairs import choosing
from tests.histories.pairs.commits import Commit
from tests.support import deployed_scenarios, scenarios

MOST_EXPLAINED = 3
# Every seventh history meets one of these. Before 1.22, a private host needs a licence.
OLDER = ({"version": "1.24"}, {"version": "1.22"}, {"version": "1.19", "licensed": True})
UP = ["up", "--yes", "--report", "report.json"]
NO_MANIFESTS = "{apiVersion: v1, kind: ConfigMap, metadata: {name: other, namespace: other}}"
# A history reads mostly JSON. One of these commands runs before every second deployment.
VIEWS = (
    "diff",
    "diff --output markdown",
    "status --all",
    "page --all",
    "explain HOST",
    "diff --verbose --all",
    "plan --output json",
    "drift",
    "explain HOST --output json",
    "diff --output html",
    "snapshot",
    "preview",
)


def every(seed, histories, base=ROOT):
    """Yield all inputs. There is one pair of commits for every four histories.

    Each tree runs a history with its own harness, so they have only steps that `base` knows.
    """
    topics = [
        topic
        for topic in machine.TOPICS
        if (base / f"tests/histories/choosing_{topic}.py").exists()
    ]
    steps_of_base = base / "tests/histories/steps.py"
    second_filters = steps_of_base.exists() and "beside: str" in steps_of_base.read_text()
    yield from _scenarios()
    for path in sorted(ROOT.glob("tests/cases/*.yaml")):
        yield f"cases/{path.stem}", partial(_case, path)
    for path in sorted(ROOT.glob("tests/compare/reviews/*.yaml")):
        yield f"reviews/{path.stem}", partial(_written_review, path)
    for number in range(histories // 4):
        yield f"reviews/{seed}-{number}", partial(_random_review, seed, number)
    for path in sorted(ROOT.glob("tests/releases/*/snapshot.json")):
        yield f"releases/{path.parent.name}", partial(_released_snapshot, path.parent)
    for path in sorted(ROOT.glob("tests/releases/*/*/world.json")):
        name = path.parent.relative_to(ROOT / "tests")
        yield str(name), partial(_released_stack, path.parent)
    yield from journeys.every()
    for number in range(histories):
        make = partial(_history, seed, number, topics=topics, second_filters=second_filters)
        yield f"histories/{seed}-{number}", make


def _scenarios():
    for path in scenarios.SCENARIOS:
        yield f"scenarios/{path.stem}", partial(_scenario, path)
        if "registerNamespace" in path.read_text(encoding="utf-8"):
            yield f"scenarios/{path.stem}/deployed", partial(_deployed_scenario, path)


def _load(path):
    return yaml.load(path.read_text(encoding="utf-8"), yaml.CSafeLoader)


def _stack_file(settings):
    return json.dumps({"config": {f"pic:{key}": it for key, it in settings.items()}})


def _diffs(*flags):
    outputs = ("text", "json", "markdown", "html")
    commands = [["diff", *flags, "--output", it] for it in outputs]
    return [*commands, ["diff", *flags, "--verbose", "--all"]]


def _plans(hosts, *flags):
    commands = [["plan", *flags], ["plan", *flags, "--output", "json"], ["page", *flags, "--all"]]
    return commands + [["explain", host, *flags] for host in sorted(hosts)[:MOST_EXPLAINED]]


def _hosts(plan):
    rows = [*plan["resources"], *plan.get("records", ()), *plan["notices"]]
    return {it["host"] for it in rows if it.get("host")}


def _scenario(path):
    """Return a job that reads the objects of a scenario from a snapshot file."""
    scenario = dict(scenarios.load(path))
    hosts, settings = _hosts(scenario["plan"]), scenario.get("settings", {})
    snapshot = snapshot_file.render(scenarios.raw_snapshot(scenario), parse(settings, {})[0])
    files = {
        "Pulumi.yaml": adapter.PROJECT,
        f"stacks/Pulumi.{scenario.get('stack', 'prod')}.yaml": _stack_file(settings),
        "snapshot.json": snapshot,
    }
    flags = "--snapshot", "snapshot.json"
    commands = [*_diffs(*flags), *_plans(hosts, *flags)]
    return {"kind": "files", "scenario": scenario, "files": files, "commands": commands}


def _deployed_scenario(path):
    """Return a job that deploys a scenario, which shows its register and its status."""
    scenario = scenarios.load(path)
    before, after = deployed_scenarios.objects(scenario)
    first = [*before, UP] if before else []
    commands = [["status"], ["preview"], UP, ["status", "--output", "json"], ["destroy", "--yes"]]
    return {
        "kind": "cluster",
        "stack": scenario.get("stack", "prod"),
        "settings": deployed_scenarios.settings(scenario),
        "now": scenario.get("now", "2026-01-01T00:00:00Z"),
        "steps": [*first, *after, *commands],
    }


def _case(path):
    case = _load(path)
    files = case.get("files") or {"manifests.yaml": case["manifests"]}
    flags = ["--offline", "--manifests", "case" if "files" in case else "case/manifests.yaml"]
    for key, value in (case.get("settings") or {}).items():
        flags += ["--config", f"{key}={value if isinstance(value, str) else json.dumps(value)}"]
    flags += case.get("args", ["--complete"])
    review = ["diff", *flags, "--base", "base.yaml"]
    commands = _plans(case["expect"].get("resources") or (), *flags)
    return {
        "kind": "files",
        "files": {"base.yaml": NO_MANIFESTS, **{f"case/{name}": it for name, it in files.items()}},
        "commands": [*commands, review, [*review, "--output", "markdown"]],
    }


def _review(files, base_settings, branch_settings):
    files["base.yaml"] = _stack_file(base_settings)
    files["branch.yaml"] = _stack_file(branch_settings)
    flags = ["--offline", "--stack", "prod", "--base", "base", "--manifests", "branch"]
    flags += ["--base-settings", "base.yaml", "--settings", "branch.yaml"]
    return {"kind": "files", "files": files, "commands": _diffs(*flags)}


def _written_review(path):
    review = _load(path)
    files = {f"{side}/manifests.yaml": review[side] for side in ("base", "branch")}
    return _review(files, review["settings"], review["settings"])


def _random_review(seed, number):
    pair = choosing.pair(seed, number)
    base, branch = Commit(pair.base), Commit(pair.base + pair.branch)
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        base.write(folder / "base", only_routes=pair.only_routes)
        branch.write(folder / "branch", only_routes=pair.only_routes)
        files = _contents(folder, "*/*")
    return _review(files, base.settings, branch.settings)


def _contents(folder, pattern):
    return {str(it.relative_to(folder)): it.read_text() for it in sorted(folder.glob(pattern))}


def _released_snapshot(folder):
    files = {"Pulumi.yaml": adapter.PROJECT} | _contents(folder, "stacks/*")
    files |= _contents(folder, "snapshot.json")
    hosts, flags = _hosts(_load(folder / "plan.json")), ("--snapshot", "snapshot.json")
    return {"kind": "files", "files": files, "commands": [*_diffs(*flags), *_plans(hosts, *flags)]}


def _released_stack(folder):
    held = _load(folder / "diff.json")["held"]
    approval = f"acknowledge={','.join(it['digest'] for it in held)}"
    # A command that asks the servers takes five times as long as one that reads the snapshot.
    flags = "--snapshot", "snapshot.json"
    commands = [
        *_diffs(*flags),
        *_plans({it["host"] for it in held}, *flags),
        ["diff", *flags, "--config", approval, "--output", "markdown"],
        ["diff", "--config", approval],
        ["diff", "--output", "json"],
        ["status", "--all"],
        ["drift"],
        ["up", "--yes", "--full"],
    ]
    content = hashlib.sha256(json.dumps(_contents(folder, "*")).encode()).hexdigest()
    name = str(folder.relative_to(ROOT))
    return {"kind": "release", "folder": name, "content": content, "commands": commands}


def _history(seed, number, *, topics, second_filters):
    gateways, watcher = number % 10 == 3, number % 20 == 7
    history = machine.history(seed, number, gateways=gateways, watcher=watcher, topics=topics)
    if not second_filters:
        history = [replace(it, beside="") if isinstance(it, steps.Filter) else it for it in history]
    views = islice(cycle(VIEWS), number % len(VIEWS), None)
    woven, host, deployments = [], "a", 0
    for step in history:
        if isinstance(step, steps.Apply):
            host = step.ingress.partition("/")[2][0]
        if isinstance(step, steps.Up):
            deployments += 1
            if deployments % 2 == 0:
                woven.append(next(views).replace("HOST", steps.full_name(host)).split())
        woven.append(step)
    if number % 5 == 0:
        woven.append(["destroy", "--yes"])
    pangolin = OLDER[number // 7 % len(OLDER)] if number % 7 == 2 else {}
    return {"kind": "history", "pangolin": pangolin, "steps": replaying.as_text(woven)}
