"""Checks the queries of the Grafana dashboard against a scrape of the watcher's metrics."""

import json
import re
from pathlib import Path
from typing import Any

import pytest
from prometheus_client.parser import text_string_to_metric_families

from pic.watch.status import metrics

DASHBOARD = json.loads((Path(__file__).parents[2] / "deploy/monitoring/dashboard.json").read_text())
PANELS = DASHBOARD["panels"]
SELECTOR = re.compile(r'(\w+)\{namespace="\$namespace"\}')
VALUES = metrics.MetricValues(
    "1",
    last_success=1.0,
    hosts={("pangolin", "declared"): 1},
    notices={"HostConflict": 1},
    held={"removed": 1},
    live=metrics.HostValues({"unverified": 0}, 0, 1.0, 0),
    sites={"home": True},
)


def scrape() -> dict[str, set[str]]:
    """Return the labels of each sample, with those that Prometheus adds."""
    text = metrics.render_exposition(metrics.build_registry(lambda: VALUES)).decode()
    samples = (it for family in text_string_to_metric_families(text) for it in family.samples)
    return {sample.name: {*sample.labels, "namespace", "pod"} for sample in samples}


@pytest.mark.parametrize("panel", PANELS, ids=[panel["title"] for panel in PANELS])
def test_a_panel_uses_only_samples_and_labels_of_a_scrape(panel: dict[str, Any]) -> None:
    (target,) = panel["targets"]
    query, samples = target["expr"], scrape()
    names = SELECTOR.findall(query)
    groups = " ".join(re.findall(r"\b(?:by|on) \((.*?)\)", query))
    labels = set(re.findall(r"\w+", groups))

    assert names == re.findall(r"\b(?:pic|process)_\w+", query), "each selects the namespace"
    assert set(names) <= set(samples)
    assert labels <= samples[names[0]]
    assert set(re.findall(r"{{(\w+)}}", target.get("legendFormat", ""))) <= labels


def test_every_metric_of_pic_has_a_panel() -> None:
    shown = {name for panel in PANELS for name in SELECTOR.findall(panel["targets"][0]["expr"])}
    families = metrics.build_families(VALUES)

    assert [it.name for it in families if not shown & {sample.name for sample in it.samples}] == []


def test_the_namespaces_come_from_a_label_of_a_scrape() -> None:
    (variable,) = (it for it in DASHBOARD["templating"]["list"] if it["name"] == "namespace")

    assert variable["query"] in {f"label_values({name}, namespace)" for name in scrape()}
