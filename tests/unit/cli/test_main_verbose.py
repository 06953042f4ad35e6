"""Tests that `--verbose` names the page on an exit code, and on each notice."""

import io
from pathlib import Path

import pytest

from pic.report.advice import pages
from tests.support.api import Api, deselected_ingress, fill_cluster, ingress, live_object
from tests.support.command_line import complains, lines_with
from tests.support.deploying import OLD, Capture, UseEngine
from tests.support.fakes import FakeEngine, run_pic
from tests.support.wording import says

DOCS = pages.format_address("")


def page_of(code: int) -> str:
    return pages.format_address(f"commands#exit-code-{code}")


@pytest.mark.usefixtures("api")
def test_a_refusal_leads_to_the_page_on_refusals(
    root: Path, capsys: Capture, engines: UseEngine, api: Api
) -> None:
    fill_cluster(api, [deselected_ingress(OLD)], live_object(OLD))
    engines(FakeEngine(root, None))

    code, _, err = run_pic(capsys, "up", "--verbose")

    assert code == 3
    refusals, exit_code = err.splitlines()[-2:]
    assert refusals.endswith(pages.format_address("approvals#refusals"))
    assert says(exit_code, 3, page_of(3))


def test_wrong_usage_and_wrong_settings_lead_to_their_page(
    capsys: Capture, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.chdir(tmp_path)

    for words in (["plan", "--nonsense"], ["plan", "--stack", "none"]):
        assert run_pic(capsys, *words, "--verbose")[2].endswith(f"{page_of(2)}\n")
        assert DOCS not in run_pic(capsys, *words)[2]


def test_ctrl_c_leads_to_its_page(capsys: Capture, monkeypatch: pytest.MonkeyPatch) -> None:
    class Interrupted(io.BytesIO):
        def read(self, _: int | None = -1, /) -> bytes:
            raise KeyboardInterrupt

    monkeypatch.setattr("sys.stdin", io.TextIOWrapper(Interrupted()))

    result = run_pic(capsys, "plan", "--offline", "--manifests", "-", "--verbose")

    assert complains(result, 130, page_of(130))


@pytest.mark.usefixtures("root")
def test_each_reason_leads_to_its_row_once(api: Api, capsys: Capture) -> None:
    fill_cluster(api, [ingress("a", "a.example.com", x="y"), ingress("b", "b.example.com", x="y")])

    _, out, _ = run_pic(capsys, "plan", "--verbose")

    (line,) = lines_with(out, "pic help UnknownAnnotation")
    assert "UnknownAnnotation" in line


@pytest.mark.usefixtures("root")
def test_an_explanation_leads_to_what_stopped_the_host_and_to_its_notices(
    api: Api, capsys: Capture
) -> None:
    other = ingress("a", "a.example.com", x="y")
    other["spec"]["ingressClassName"] = "pangolim"
    fill_cluster(api, [other, ingress("b", "b.example.com", tunnel_name="gone")])

    ignored = run_pic(capsys, "explain", "a.example.com", "--verbose")[1]
    refused = run_pic(capsys, "explain", "b.example.com", "--verbose")[1]

    for text, reason, page in (
        (ignored, "ObjectIgnored", "ObjectIgnored"),
        (refused, "TunnelNotFound", "TunnelNotFound"),
    ):
        assert reason in text.splitlines()[-1]
        assert text.endswith(f"{pages.format_address(page)}\n")
    assert DOCS not in run_pic(capsys, "explain", "b.example.com")[1]
    assert DOCS not in run_pic(capsys, "explain", "b.example.com", "--output", "json")[1]


@pytest.mark.usefixtures("root")
def test_the_last_line_of_a_log_for_programs_is_the_error_itself(api: Api, capsys: Capture) -> None:
    fill_cluster(api, [ingress("a", "a.example.com")])

    code, _, err = run_pic(
        capsys, "diff", "--expect-no-changes", "--verbose", "--log-format", "text"
    )

    assert code == 7
    assert err.splitlines()[-1].endswith("exit_code=7")
