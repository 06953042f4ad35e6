"""Has Prometheus's own tool check the alerts and the queries of the dashboard."""

import json
import subprocess
from pathlib import Path

import yaml

from dev.programs import promtool
from dev.workspace import ROOT
from tests.support.installed import required

FOLDER = ROOT / "deploy/monitoring"
ALERTS = yaml.safe_load((FOLDER / "rules.yaml").read_text())["spec"]


def run(verb: str, folder: Path, content: object) -> str:
    (folder / "input.json").write_text(json.dumps(content))
    command = [required(promtool), verb, "rules", "input.json"]
    done = subprocess.run(command, cwd=folder, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


def test_each_alert_is_valid(tmp_path: Path) -> None:
    count = sum(len(group["rules"]) for group in ALERTS["groups"])

    assert f"SUCCESS: {count} rules found" in run("check", tmp_path, ALERTS)


def test_each_query_of_the_dashboard_is_valid(tmp_path: Path) -> None:
    panels = json.loads((FOLDER / "dashboard.json").read_text())["panels"]
    # Grafana fills in these intervals.
    queries = [
        target["expr"].replace("$__rate_interval", "5m").replace("$__range", "1h")
        for panel in panels
        for target in panel["targets"]
    ]
    rules = [{"record": f"query_{number}", "expr": it} for number, it in enumerate(queries)]

    said = run("check", tmp_path, {"groups": [{"name": "dashboard", "rules": rules}]})

    assert f"SUCCESS: {len(panels)} rules found" in said


def test_only_watchers_without_a_leader_fire_the_alert_for_it(tmp_path: Path) -> None:
    (tmp_path / "alerts.json").write_text(json.dumps(ALERTS))
    leaders = {("led", "a"): 1, ("led", "b"): 0, ("idle", "a"): 0, ("idle", "b"): 0}
    series = [
        {"series": f'pic_leader{{namespace="{namespace}",pod="{pod}"}}', "values": f"{it}+0x10"}
        for (namespace, pod), it in leaders.items()
    ]
    firing = {
        "expr": 'count by (alertname, namespace) (ALERTS{alertstate="firing"})',
        "eval_time": "6m",
        "exp_samples": [{"labels": '{alertname="PicNoLeader",namespace="idle"}', "value": 1}],
    }
    case = {"interval": "1m", "input_series": series, "promql_expr_test": [firing]}

    assert "SUCCESS" in run("test", tmp_path, {"rule_files": ["alerts.json"], "tests": [case]})
