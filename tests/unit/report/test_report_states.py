"""Reports only display the state of a host, so none may read or make what decides that state."""

import ast

import pytest

from dev.harness.workspace import ROOT

REPORTS = ("report", "cli", "watch/status", "run")
INPUTS = {"kept", "refused_hosts", "refused_records", "desired"}
MAKERS = {"HostStatus", "HostView", "HostOutcome", "decide_statuses"}
# What these modules of `run` read for other ends than the state of a host.
OTHER_USES = {
    # The fingerprint leaves the flag out.
    "run/fingerprint.py": {"resource.kept"},
    # They need what the sources ask for, to compare it with what is planned or live.
    "run/importing.py": {"context.log.desired", "self._before.log.desired"},
    "run/status_checks/troubles.py": {"self._context.log.desired"},
    "run/context.py": {"self.log.desired"},
    "run/status_checks/host.py": {"context.log.desired", "desired.refused_hosts"},
    "run/status_checks/uncontrolled.py": {
        "context.log.desired",
        "context.log.desired.refused_hosts",
    },
    # They ask whether the plan repeats the live form, which the state HELD leaves open.
    "run/status_checks/written.py": {"context.log.desired", "desired.kept"},
    "run/status_checks/kept.py": {"planned.kept"},
    "run/status_checks/records.py": {"record.kept"},
    "run/status_checks/rows.py": {"host.planned.kept"},
}


def get_last_name(node):
    return getattr(node, "attr", None) or getattr(node, "id", "")


def is_derivation(node):
    match node:
        case ast.Attribute():
            return node.attr in INPUTS
        case ast.Call():
            return get_last_name(node.func) in MAKERS
        case ast.Return(value=ast.IfExp(body=result)) | ast.Return(value=result):
            return get_last_name(getattr(result, "value", None)) in ("PlanState", "HostState")
    return False


def find_derivations(source):
    return [ast.unparse(node) for node in ast.walk(ast.parse(source)) if is_derivation(node)]


@pytest.mark.parametrize(
    ("source", "derives"),
    [
        ("'kept' if resource.kept else ''", True),
        ("explained.resource.kept", True),
        ("context.log.desired.obstacles", True),
        ("HostView(PlanState.KEPT)", True),
        ("return HostState.LIVE if explained.live else HostState.PLANNED", True),
        ("render_held(review.changes.held)", False),
        ("return plan.get_state(record) is PlanState.KEPT", False),
    ],
)
def test_a_derivation_is_recognised(source, derives):
    assert bool(find_derivations(source)) is derives


@pytest.mark.parametrize("folder", REPORTS)
def test_no_report_derives_a_state(folder):
    paths = sorted((ROOT / "pic" / folder).rglob("*.py"))

    assert paths
    for path in paths:
        name = path.relative_to(ROOT / "pic").as_posix()
        assert set(find_derivations(path.read_text())) == OTHER_USES.get(name, set()), name
