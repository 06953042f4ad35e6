"""Tests what a deployment tells the engine before it starts."""

import argparse
from types import SimpleNamespace

from pic.cli.deploy import deployment
from tests.support.deployed import A, B, make_context, wanted


def test_the_engine_counts_up_to_the_planned_changes_and_records_who_deploys():
    engine = SimpleNamespace(on_progress=None, message="")
    context = make_context((), (wanted(A), wanted(B)))

    deployment.prepare_engine(engine, context, argparse.Namespace(), {"GITHUB_ACTOR": "robot"})

    assert "Actor: robot" in engine.message
    assert engine.on_progress.__self__.total == 2
