"""Tests what a plain `pulumi up` leaves in the record of writes."""

import json

from pic.engine import program
from pic.snapshot import failures
from tests.support import engine
from tests.support.api import fill_cluster, ingress
from tests.support.engine import Faults
from tests.support.programs import BOUND
from tests.support.wording import says

A, B = "a.example.com", "b.example.com"


def test_a_run_that_writes_every_host_leaves_none_unconfirmed(api, run):
    fill_cluster(api, [ingress("web", A, B)])

    assert run().error is None
    assert api.notes == {}


def test_a_failed_host_stays_unconfirmed_and_its_ingress_gets_an_event(
    api, state_engine, tmp_path, monkeypatch
):
    monkeypatch.setattr("pic.backend.processes.read_cli_arguments", lambda: ("up", "--yes"))
    fill_cluster(api, [ingress("web", A), ingress("shop", B)])
    environment = {"KUBECONFIG": api.kubeconfig(tmp_path / "config")}

    engine.run(
        lambda: program.run(environment, lambda *_: state_engine), BOUND, faults=Faults(fails=B)
    )

    assert list(failures.read_writes(api.notes.values())["pic.prod"].unconfirmed) == [B]
    assert list(failures.read(api.notes.values())["pic.prod"]) == [B]
    [event] = (json.loads(request.body) for request in api.requests if request.method == "POST")
    assert (event["reason"], event["involvedObject"]["name"]) == ("HostFailed", "shop")
    assert says(event["message"], B, "pulumi up")
