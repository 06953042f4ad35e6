from dataclasses import dataclass
from typing import cast

import pytest

from dev import demo_pangolin
from dev.controlplane import ControlPlane
from dev.demo_pangolin import Demo
from dev.demo_steps import DemoError
from dev.pangolin_api import Pangolin
from dev.workspace import Workspace
from tests.support.pangolin_api import Caller


@dataclass
class Nothing:
    """No cluster and no project: the demo starts neither here."""


def demo(pangolin: Pangolin) -> Demo:
    return Demo(cast(ControlPlane, Nothing()), cast(Workspace, Nothing()), pangolin)


def test_the_demo_refuses_to_run_with_a_kubeconfig(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setenv("KUBECONFIG", "/home/me/.kube/production")

    code = demo_pangolin.main()

    assert (code, capsys.readouterr()) == (
        2,
        (
            "",
            "demo: KUBECONFIG is set, but the demo only uses a cluster that it starts itself;"
            " unset KUBECONFIG and run it again\n",
        ),
    )


def test_a_claim_about_a_host_is_checked_at_the_server(capsys: pytest.CaptureFixture[str]) -> None:
    with Pangolin() as pangolin:
        call = Caller(pangolin)
        call.target(call.create("login"))
        steps = demo(pangolin)

        steps.expect({"login.example.com": "login"}, "it asks for a login")
        with pytest.raises(DemoError, match="this is not true: it is open"):
            steps.expect({"login.example.com": "open"}, "it is open")

    printed = capsys.readouterr().out
    assert "✓ it asks for a login\n" in printed
    assert "  login.example.com       who logs in\n" in printed


def test_every_request_of_a_step_is_seen() -> None:
    with Pangolin() as pangolin:
        call, steps = Caller(pangolin), demo(pangolin)
        with steps.seen("app.example.com") as seen:
            resource = call.create("app")
            call("POST", f"/resource/{resource}", {"sso": False})
            call.target(resource)
            call("POST", f"/resource/{resource}", {"sso": True})
        with pytest.raises(DemoError, match="Pangolin got no request"), steps.seen("other"):
            pass

    assert seen == {"nothing", "open", "login"}
