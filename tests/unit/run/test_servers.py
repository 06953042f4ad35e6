"""Tests that a run, and a review of its snapshot, know the API server and the backend by name."""

import json
from pathlib import Path

import pytest

from pic.model.servers import Server, make_key
from pic.run import servers
from pic.run.readers import NO_CLUSTER
from pic.settings.stack_file import StackFile
from tests.support import loopback_names
from tests.support.api import CLUSTER, fill_cluster, ingress, kubeconfig, serving
from tests.support.fakes import ENVIRONMENT, run_pic
from tests.support.wording import says

URL = "PULUMI_BACKEND_URL"
KUBERNETES, STATE = "k8s.example.org", "state.example.org"


@pytest.fixture(autouse=True)
def _in_a_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


@pytest.mark.parametrize(
    ("environment", "expected"),
    [
        ({URL: "https://Pulumi.lan.:8443/api"}, ["pulumi.lan"]),
        ({URL: "postgres://pic:secret@a.lan:5432,b.lan/state"}, ["a.lan", "b.lan"]),
        ({URL: "postgres:///state?host=a.lan"}, ["a.lan"]),
        ({URL: "postgres:///state", "PGHOST": "a.lan"}, ["a.lan"]),
        ({URL: "s3://state?endpoint=minio.lan:9000"}, ["minio.lan", "state.minio.lan"]),
        ({URL: "s3://state", "AWS_ENDPOINT_URL": "http://s3.lan"}, ["s3.lan", "state.s3.lan"]),
        ({"PULUMI_ACCESS_TOKEN": "a token"}, ["api.pulumi.com"]),
        ({URL: "s3://state.example.org"}, []),
        ({URL: "file://state.example.org"}, []),
        ({URL: "https://192.0.2.1"}, []),
        ({URL: "https://[broken"}, []),
        ({}, []),
    ],
)
def test_the_names_of_a_backend(tmp_path, environment, expected):
    found = servers.find_server_names(NO_CLUSTER, {"HOME": str(tmp_path), **environment})

    assert found == dict.fromkeys(map(make_key, expected), Server.BACKEND)


def test_a_program_finds_the_backend_of_the_project_above_it(tmp_path, monkeypatch):
    (tmp_path / "Pulumi.yaml").write_text(f"backend: {{url: 'https://{STATE}'}}")
    (tmp_path / "src").mkdir()
    monkeypatch.chdir("src")

    assert servers.find_server_names(NO_CLUSTER, {}) == {make_key(STATE): Server.BACKEND}


def test_a_review_of_a_snapshot_holds_what_the_run_holds(tmp_path, monkeypatch, capsys):
    loopback_names.resolve_all(monkeypatch)
    StackFile(tmp_path, "prod").write_settings({"clusterId": CLUSTER, "tunnelNamespaces": "."})

    def held(*flags):
        return json.loads(run_pic(capsys, "diff", "--output", "json", *flags)[1])["held"]

    with serving() as api:
        fill_cluster(api, [ingress("web", KUBERNETES, STATE, "web.example.org")])
        access = kubeconfig(loopback_names.named(api.server, KUBERNETES))
        Path(ENVIRONMENT["KUBECONFIG"]).write_text(json.dumps(access))
        assert run_pic(capsys, "snapshot", "--out", "snapshot.json")[0] == 0
        project = {"name": "pic", "backend": {"url": f"https://{STATE}"}}
        Path("Pulumi.yaml").write_text(json.dumps(project))
        live = held()

    assert [(it["host"], it["verdict"]) for it in live] == [
        (KUBERNETES, "shadowing"),
        (STATE, "shadowing"),
    ]
    assert held("--snapshot", "snapshot.json") == live
    content = json.loads(Path("snapshot.json").read_text())
    assert content["servers"] == {make_key(KUBERNETES): "kubernetes"}

    Path("snapshot.json").write_text(json.dumps({**content, "servers": {"a": []}}))
    code, _, error = run_pic(capsys, "diff", "--snapshot", "snapshot.json")
    assert code == 2
    assert says(error, "servers")
