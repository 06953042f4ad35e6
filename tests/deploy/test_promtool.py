"""Has Prometheus's own tool check the alerts and the queries of the dashboard."""

import json
import subprocess
from pathlib import Path

import yaml

from dev.harness.workspace import ROOT
from dev.setup.programs import promtool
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


def test_only_a_site_that_stays_offline_fires_its_alert(tmp_path: Path) -> None:
    (tmp_path / "alerts.json").write_text(json.dumps(ALERTS))
    minutes = {"down": "0x10", "up": "1x10", "restarted": "1 1 0x4 1x4", "unknown": "0 0 stale"}
    series = [
        {"series": f'pic_site_online{{namespace="pic",site="{site}"}}', "values": values}
        for site, values in minutes.items()
    ]
    firing = {
        "expr": 'count by (site) (max_over_time(ALERTS{alertname="PicSiteOffline",'
        'alertstate="firing"}[10m]))',
        "eval_time": "10m",
        "exp_samples": [{"labels": '{site="down"}', "value": 1}],
    }
    case = {"interval": "1m", "input_series": series, "promql_expr_test": [firing]}

    assert "SUCCESS" in run("test", tmp_path, {"rule_files": ["alerts.json"], "tests": [case]})


def test_an_open_host_fires_at_once_and_one_failed_reading_does_not(tmp_path: Path) -> None:
    (tmp_path / "alerts.json").write_text(json.dumps(ALERTS))
    minutes = {
        'pic_protection_alarms{namespace="open",risk="not-in-force"}': "0x17 1 1 1",
        'pic_protection_alarms{namespace="well",risk="not-in-force"}': "0x20",
        'pic_protection_alarms{namespace="blind",risk="unverified"}': "1x20",
        'pic_protection_alarms{namespace="once",risk="unverified"}': "0x14 1x5",
        'pic_hosts_in_error{namespace="down"}': "2x20",
    }
    expected = {
        "open": "PicProtectionNotInForce",
        "blind": "PicProtectionUnverified",
        "down": "PicHostsInError",
    }
    firing = {
        "expr": 'count by (alertname, namespace) (ALERTS{alertstate="firing",namespace!=""})',
        "eval_time": "20m",
        "exp_samples": [
            {"labels": f'{{alertname="{alert}",namespace="{namespace}"}}', "value": 1}
            for namespace, alert in expected.items()
        ],
    }
    series = [{"series": name, "values": values} for name, values in minutes.items()]
    case = {"interval": "1m", "input_series": series, "promql_expr_test": [firing]}

    assert "SUCCESS" in run("test", tmp_path, {"rule_files": ["alerts.json"], "tests": [case]})
