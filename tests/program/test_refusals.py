"""Tests when the program declares nothing, and what it logs."""

import re
from pathlib import Path

import pulumi
import pytest

from pic.backend import processes
from pic.cluster.listing import CRD, IDENTITY, NETWORKING
from pic.engine import program
from pic.report.plans.text import SHOWN_NOTICES
from tests.support import engine
from tests.support.api import (
    CLUSTER,
    Api,
    deselected_ingress,
    fill_cluster,
    ingress,
    live_object,
    mistyped,
)
from tests.support.engine import HOOKS
from tests.support.facts import mentions
from tests.support.programs import BOUND, RunProgram, StateEngine
from tests.support.wording import says

A, B = "a.example.com", "b.example.com"


# The guard.


def test_a_refused_run_registers_nothing(api: Api, run: RunProgram) -> None:
    fill_cluster(api, [deselected_ingress(A)], live_object(A))

    registered = run()

    assert isinstance(registered.error, pulumi.RunError)
    assert says(registered.error, A, "PIC_ACKNOWLEDGE=")
    assert (registered.resources, registered.outputs, registered.hooks) == ([], {}, HOOKS)


def test_a_refused_run_blocks_a_host_before_it_fails_and_its_preview_only_warns(api, run):
    blocked = mistyped(ingress("web", A, block_access="true"))
    fill_cluster(api, [blocked, ingress("new", B)], live_object(A))

    previewed, registered = run(preview=True), run()

    assert (previewed.error, previewed.names, registered.names) == (None, *[["cluster", A]] * 2)
    assert registered.resources[1]["object"]["spec"]["httpConfig"]["blockAccess"]
    assert says(registered.error, f"protection of {A}", "PIC_ACKNOWLEDGE=")
    assert registered.outputs["digest"] == ""


def test_a_preview_of_a_refused_run_declares_everything_and_warns(
    api: Api, run: RunProgram, state_engine: StateEngine
) -> None:
    hosts = [f"h{number}.example.com" for number in range(6)]
    ingresses = [ingress("other", A), deselected_ingress(*hosts)]
    fill_cluster(api, ingresses, *(live_object(host) for host in hosts))
    state_engine.keys = [("prod", f"pic-{host}") for host in hosts]

    registered = run(preview=True)

    assert registered.names == ["cluster", A]
    [(level, text)] = registered.log
    assert level == "WARNING"
    assert says(text, "pulumi up", 6, *hosts)
    assert registered.error is None


def test_what_is_held_is_one_warning_and_the_rest_is_declared(api: Api, run: RunProgram) -> None:
    protected = live_object(A)
    protected["spec"]["httpConfig"]["sso"] = True
    fill_cluster(api, [ingress("web", A, B)], protected)

    registered = run()

    assert (registered.error, registered.names) == (None, ["cluster", A, B])
    [last] = registered.log
    assert says(last[1], "Held", "prod/web", A)
    assert last[0] == "WARNING"
    assert re.search(r"PIC_ACKNOWLEDGE=\w+ pulumi up", last[1])


def test_an_acknowledged_run_goes_through(api: Api, run: RunProgram) -> None:
    fill_cluster(api, [deselected_ingress(A)], live_object(A))
    digest = str(run().error).rpartition("PIC_ACKNOWLEDGE=")[2].split()[0]

    registered = run(PIC_ACKNOWLEDGE=digest)

    # The state lacks the host, so this run only imports it.
    assert ("UntrackedOrphan" in str(registered.error), registered.names) == (True, ["cluster", A])


def test_a_run_against_another_cluster_is_refused(run: RunProgram) -> None:
    registered = run({"pic:clusterId": "22222222-2222-3333-4444-555555555555"})

    assert says(registered.error, CLUSTER, "22222222-2222-3333-4444-555555555555")
    assert registered.resources == []


@pytest.mark.parametrize("preview", [False, True])
@pytest.mark.parametrize("words", [("up",), ("refresh",), ("destroy",), None])
def test_another_cluster_is_refused_before_anything_else(api, run, monkeypatch, words, preview):
    monkeypatch.setattr(processes, "read_cli_arguments", lambda: words)

    registered = run({"pic:clusterId": "another"}, preview=preview)

    assert mentions(str(registered.error), CLUSTER, "another", "pic:clusterId")
    assert (registered.log, registered.plans, registered.resources) == ([], [], [])
    assert [request.path for request in api.requests] == [IDENTITY]


def test_a_known_preview_warns_of_another_cluster_first(api, run, monkeypatch):
    fill_cluster(api, [ingress("web", "a.example.com")])
    monkeypatch.setattr(processes, "read_cli_arguments", lambda: ("preview",))

    registered = run({"pic:clusterId": "another"}, preview=True)

    level, first = registered.log[0]
    assert (registered.error, level) == (None, "WARNING")
    assert says(first, CLUSTER, "another", "pic:context", "KUBECONFIG")
    assert run(preview=True).log == []


# Wrong settings and unreadable clusters.


@pytest.mark.parametrize("preview", [False, True])
def test_every_wrong_setting_is_reported_in_one_error(run: RunProgram, preview: bool) -> None:  # noqa: FBT001
    registered = run(
        {"pic:clusterId": "", "pic:maxRemovals": "many", "pic:events": "maybe", "pic:tunel": "x"},
        preview=preview,
    )

    assert isinstance(registered.error, pulumi.RunError)
    keys = "pic:tunel", "pic:maxRemovals", "pic:events", "pic:clusterId"
    for line, key in zip(str(registered.error).splitlines(), keys, strict=True):
        assert says(line, key)
    assert (registered.resources, registered.hooks) == ([], HOOKS)


def test_every_setting_that_prevents_a_deployment_is_reported_in_one_error(run: RunProgram) -> None:
    registered = run(
        {
            "pic:clusterId": "",
            "pic:kubeconfig": "/elsewhere",
            "pic:targets": "pangolin,pihole",
            "pic:piholeTargetIp": "192.0.2.1",
        }
    )

    keys = "pic:clusterId", "KUBECONFIG=/elsewhere", "pic:piholeUrl", "PIHOLE_PASSWORD"
    for line, key in zip(str(registered.error).splitlines(), keys, strict=True):
        assert says(line, key)
    assert registered.resources == []


def test_a_kubeconfig_setting_is_allowed_if_the_environment_has_the_same(
    api: Api, tmp_path: Path
) -> None:
    path = api.kubeconfig(tmp_path / "config")
    config = {**BOUND, "pic:kubeconfig": path}

    registered = engine.run(lambda: program.run({"KUBECONFIG": path}), config)

    assert (registered.error, registered.names) == (None, ["cluster"])


def test_settings_of_other_projects_are_ignored(run: RunProgram) -> None:
    assert run({"aws:region": "eu"}).error is None


@pytest.mark.parametrize("path", [IDENTITY, CRD, f"{NETWORKING}/ingresses"])
@pytest.mark.parametrize("preview", [False, True])
def test_nothing_is_registered_if_part_of_the_cluster_cannot_be_read(
    api: Api,
    run: RunProgram,
    path: str,
    preview: bool,  # noqa: FBT001
) -> None:
    api.refuse(path, 401, "who are you")

    registered = run(preview=preview)

    assert isinstance(registered.error, pulumi.RunError)
    assert says(registered.error, "who are you", 401)
    assert (registered.resources, registered.hooks) == ([], HOOKS)


# Log messages.


def test_warnings_are_logged_before_remarks(api: Api, run: RunProgram) -> None:
    fill_cluster(api, [ingress("blocks", A, block_access="true"), ingress("odd", "", B)])

    registered = run({"pic:domains": "example.com"}, PIC_LOG_LEVEL="debug")

    assert registered.log == [
        ("WARNING", registered.log[0][1]),
        ("INFO", registered.log[1][1]),
    ]
    assert [text.partition(": ")[0] for _, text in registered.log] == ["EmptyHost", "BlockAccess"]


def test_notices_above_the_limit_are_only_counted(api: Api, run: RunProgram) -> None:
    fill_cluster(api, [ingress(f"odd-{number:02}", "") for number in range(SHOWN_NOTICES + 3)])

    log = run().log

    assert len(log) == SHOWN_NOTICES + 1
    assert log[-1][0] == "WARNING"
    assert says(log[-1][1], 3, "pic plan")
