"""Tests that text from a branch stays text in a comment, and that an honest report stays whole."""

import json
from pathlib import Path

import pytest
from hypothesis import given
from hypothesis import strategies as st

from pic.cli import main
from pic.forge import inert, offer, reviews
from pic.report.plans import markdown
from tests.support import pull_request
from tests.support.api import ingress
from tests.support.comment_effects import effects
from tests.support.forge import KINDS, FakeForge, serving

MARKER = offer.format_marker("prod")
HOSTILE = (
    *("/merge", "\r/approve", "/label ~pic-acknowledged", "@all", "&#64;all", "#1", "!1", "GH-1"),
    *("![x](https://evil.example/x)", "[x](//evil.example)", "[x]: //evil.example", "[[Home]]"),
    *("<img src=x>", "<a href=x>x</a>", "<!--", "https://evil.example", "www.evil.example"),
    *("a@evil.example", ":tada:", "deadbeef1", "$`x`$", "::include{file=x}", "\\`@all`"),
    *("<details>\n`<img src=x>`", "</details>\n`<img src=x>`", "a | b\n--- | ---\n`x | @all`"),
    *("<details>\n<summary>@all</summary>\n", "`a\n`@all`", "```\n```\n/close", "`a``b` @all `"),
)
# These act only together with other text, or on GitLab's quick actions.
ELSEWHERE = ("<!--", "[x]: //evil.example", "```\n```\n/close")
PARTS = ("`", "``", "`@a`", "`<img>`", "<code>", "</code>", "\n", "\n\n", "> ", "|", "- ", "*", " ")
BLOCKS = ("<details>\n<summary>a</summary>\n", "</details>\n", "> ```sh\n", "> ```", "a", "\\")


def passed(report: str) -> str:
    return "\n".join(inert.split_and_escape(report))


def of_author(comment: str) -> str:
    """Return a comment without the markers and the last line of the job."""
    return "\n".join(comment.split("\n")[2:-1]).replace("<!-- pic:report -->", "", 1)


def posted(forge: FakeForge, report: str) -> str:
    forge.files["comment.md"] = (MARKER + report).encode()
    list(reviews.post_reports(reviews.detect_forge(forge.environment()), "prod"))
    return of_author(forge.comments[0]["body"])


@pytest.mark.parametrize("text", HOSTILE)
def test_hostile_text_would_take_effect_and_does_not(text: str) -> None:
    assert effects(text) or text.lstrip().startswith("/") or text in ELSEWHERE
    assert effects(passed(text)) == []


@pytest.mark.slow
@given(st.lists(st.sampled_from([*HOSTILE, *PARTS * 3, *BLOCKS * 3])).map("".join))
def test_no_mixture_takes_effect(text: str) -> None:
    result = passed(text)

    assert effects(result) == []
    assert not any(line.lstrip().startswith("/") for line in result.splitlines())


@pytest.mark.parametrize("kind", KINDS)
def test_a_forged_artifact_is_shown_and_does_nothing(kind: str, tmp_path: Path) -> None:
    with serving(kind, tmp_path) as forge:
        text = posted(forge, "\n\n".join(HOSTILE))

    assert (forge.commands, effects(text)) == ([], [])
    assert "`/merge`" in text


@pytest.mark.parametrize("text", HOSTILE)
def test_hostile_text_around_and_within_the_table_does_nothing(text: str) -> None:
    report = f"{text}\n\n{markdown.HEADER}\n| a | b | c | d | {text} |\n{text}\n"

    assert effects(of_author(offer.format_comment("prod", "abc", MARKER + report))) == []


@pytest.mark.slow
@pytest.mark.parametrize("shift", range(0, 40, 8))
def test_trimming_opens_no_code(shift: int) -> None:
    report = "x" * shift + "\n\n`@all @all @all @all @all @all @all`" * 2_000

    text = offer.format_comment("prod", "a" * 40, MARKER + report)

    assert len(text) < len(report)
    assert effects(of_author(text)) == []


@pytest.mark.parametrize("name", pull_request.COMMANDS)
def test_an_honest_report_stays_as_it_is(name: str) -> None:
    report = pull_request.markdown(name).removeprefix(MARKER)

    assert passed(report).rstrip() == report.rstrip()


def test_an_honest_report_of_hostile_manifests_stays_as_it_is(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.chdir(tmp_path)
    for number, text in enumerate(HOSTILE):
        annotated = ingress(f"a{number}", f"a{number}.example.com")
        annotated["metadata"]["annotations"] = {
            f"pangolin.ingress.k8s.io/{key}": text for key in ("sso", text)
        }
        objects = {"kind": "List", "items": [ingress(f"h{number}", text), annotated]}
        Path(f"{number}.json").write_text(json.dumps(objects))
        Path(f"{text.replace('/', '')}.yaml").write_text("{")

    words = ["plan", "--offline", "--manifests=.", "--skip-broken", "--all", "--output=markdown"]
    assert main.main(words, {}) == 0

    report = capsys.readouterr().out
    assert all(it in report for it in ("<details>", "@all.yaml", "evil.example"))
    assert (passed(report).rstrip(), effects(report)) == (report.rstrip(), [])
