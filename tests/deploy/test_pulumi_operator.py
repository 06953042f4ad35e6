"""Checks the chart's mode operator: private repositories, subfolders, restarts and alerts."""

import json
import subprocess
from pathlib import Path

import pytest

from dev.setup.programs import promtool
from tests.support.facts import mentions
from tests.support.helm import (
    CHART,
    DEPLOY,
    HelmError,
    Object,
    by_name,
    helm,
    needs_helm,
    pod_of,
    render,
)
from tests.support.installed import required

pytestmark = [pytest.mark.slow, needs_helm]
HTTPS, SSH = "https://git.example/a.git", "git@git.example:a.git"
REF = {"type": "Secret", "secret": {"name": "git", "key": "key"}}
KEY = {"sshAuth": {"sshPrivateKey": REF}}
ALERTS = {"monitoring": {"enabled": True}}


def values(**operator: object) -> Object:
    return {
        "mode": "operator",
        "operator": {"repository": HTTPS, **operator},
        "state": {"url": "s3://states"},
    }


@pytest.mark.parametrize(
    "auth",
    [
        {"accessToken": REF},
        {"basicAuth": {"userName": REF, "password": REF}},
        {"githubApp": {"appID": REF, "installationID": REF, "privateKey": REF}},
    ],
)
def test_each_stack_gets_the_folder_and_the_credentials(auth: Object) -> None:
    objects = render(values(gitAuth=auth, repoDir=".infra/pic") | {"stacks": ["a", "b"]})

    specs = [objects[f"Stack/pic/pic-{name}"]["spec"] for name in "ab"]
    assert [(it["gitAuth"], it["repoDir"]) for it in specs] == [(auth, ".infra/pic")] * 2
    assert "NetworkPolicy/pic/pic-git" not in objects


@pytest.mark.parametrize(
    ("repository", "port"),
    [
        (SSH, 22),
        ("git@git.example:2222/a.git", 22),
        ("ssh://git@git.example/a.git", 22),
        ("ssh://git@git.example:2222/a.git", 2222),
        ("ssh://git@[2001:db8::1]:2222/a.git", 2222),
    ],
)
def test_ssh_opens_the_port_of_the_repository(repository: str, port: int) -> None:
    policy = render(values(repository=repository, gitAuth=KEY))["NetworkPolicy/pic/pic-git"]

    assert policy["spec"]["egress"] == [{"ports": [{"protocol": "TCP", "port": port}]}]


@pytest.mark.parametrize(
    ("wrong", "message"),
    [
        (values(gitAuth={"accessToken": {"type": "Literal", "literal": {"value": "x"}}}), "Secret"),
        (values(gitAuth={"basicAuth": {"userName": REF, "password": "x"}}), "password"),
        (values(gitAuth={"basicAuth": {"userName": REF}}), "password"),
        (values(gitAuth={"token": REF}), "token.*not allowed"),
        (values(gitAuth={"accessToken": REF, **KEY}), "gitAuth.*maxProperties"),
        (values(gitAuth=KEY), "does not fit"),
        (values(gitAuth={"accessToken": REF}, repository=SSH), "does not fit"),
        (values(repository="https://me:x@git.example/a.git"), "operator.gitAuth"),
        (values(repoDir="/a"), "repoDir"),
        (values(repoDir="a/../.."), "repoDir"),
        (values() | {"monitoring": {"dashboard": True}}, "dashboard the mode watch"),
    ],
)
def test_wrong_values_are_refused(wrong: Object, message: str) -> None:
    with pytest.raises(HelmError, match=message):
        render(wrong)


def test_values_without_the_newer_keys_give_the_same_objects() -> None:
    assert render(values(gitAuth=None, repoDir=None)) == render(values())


def test_the_cronjob_has_every_stack_and_a_valid_name_for_the_longest_release() -> None:
    release = "x" * 36 + "-" + "y" * 6 + "-" + "z" * 9
    text = helm("template", release, CHART, "-n", "pic", values=values() | {"stacks": ["a/b"]})
    several = render(values() | {"stacks": ["shop", "acme/Office"]})

    assert f"CronJob/pic/{release[:43]}-restart" in by_name(text)
    (rule,) = several["Role/pic/pic-restart"]["rules"]
    (container,) = pod_of(several["CronJob/pic/pic-restart"])["containers"]
    assert rule["resourceNames"] == container["args"][1:] == ["pic-shop", "pic-office"]


def test_a_wrong_subfolder_stops_the_pod_and_is_named(tmp_path: Path) -> None:
    (tmp_path / "workspace").symlink_to(tmp_path / "source" / "typo")
    command = ["sh", DEPLOY / "image" / "workspace.sh", tmp_path / "workspace"]

    done = subprocess.run(command, capture_output=True, text=True, check=False)

    assert (done.returncode, mentions(done.stderr, "repoDir")) == (2, True)
    assert "source/typo/stacks" in done.stderr


JOB = '{namespace="edge",cronjob="web-restart"}'
CREATED = {f"kube_cronjob_created{JOB}": "0x30"}
SUCCESS = f"kube_cronjob_status_last_successful_time{JOB}"
SCRAPED = 'stacks_failing{namespace="operator",exported_namespace="%s",name="a"}'
CASES: list[tuple[dict[str, str], str]] = [
    ({SCRAPED % "edge": "1x30"}, "PicStackFailing"),
    ({'stacks_failing{namespace="edge",name="a"}': "1x30"}, "PicStackFailing"),
    ({SCRAPED % "edge": "1x10 0x5 1x14"}, ""),
    ({SCRAPED % "other": "1x30"}, ""),
    ({'stacks_failing{namespace="edge",exported_namespace="other",name="a"}': "1x30"}, ""),
    ({**CREATED, SUCCESS: "0+60x30"}, ""),
    ({**CREATED, SUCCESS: "60x30"}, "PicStackStalled"),
    (CREATED, "PicStackStalled"),
]


def test_prometheus_fires_the_alerts_only_for_lasting_faults_of_the_release(tmp_path: Path) -> None:
    objects = by_name(helm("template", "web", CHART, "-n", "edge", values=values() | ALERTS))
    (rules,) = (it for it in objects.values() if it["apiVersion"].startswith("monitoring"))
    tests = [
        {
            "interval": "1m",
            "input_series": [{"series": name, "values": it} for name, it in series.items()],
            "promql_expr_test": [
                {
                    "expr": 'count by (alertname, namespace) (ALERTS{alertstate="firing"})',
                    "eval_time": "25m",
                    "exp_samples": [
                        {"labels": f'{{alertname="{it}",namespace="edge"}}', "value": 1}
                        for it in alert.split()
                    ],
                }
            ],
        }
        for series, alert in CASES
    ]
    (tmp_path / "rules.json").write_text(json.dumps(rules["spec"]))
    (tmp_path / "test.json").write_text(json.dumps({"rule_files": ["rules.json"], "tests": tests}))

    command = [required(promtool), "test", "rules", "test.json"]
    done = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, check=False)

    assert done.returncode == 0, done.stdout + done.stderr
