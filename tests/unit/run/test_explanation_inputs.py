"""Tests what an explanation reads where pic changes Pangolin itself."""

from pathlib import Path

from pic.run import explanation_inputs
from pic.run.sources import Sources
from tests.support.api import ingress
from tests.support.publishing import HOST, publishing


def test_pangolin_says_what_becomes_of_a_host(tmp_path: Path) -> None:
    with publishing(tmp_path) as publisher:
        publisher.ingresses(ingress("web", HOST))
        publisher.deploy()

        world = explanation_inputs.read_status(publisher.config(), Sources(publisher.environment))
        explained = explanation_inputs.build_explainer(world.context).explain(HOST)

    row = world.get_row(explained)
    assert row
    assert (row.readiness.value, row.phase) == ("ready", "published")
