"""Tests how the command line helps: version, typos, pages and completion."""

import subprocess

import pytest

from pic.cli import main
from pic.core.version import installed_version
from tests.support.deploying import Capture
from tests.support.fakes import run_pic
from tests.support.wording import says


def test_the_version_is_printed(capsys: Capture) -> None:
    with pytest.raises(SystemExit, match="0"):
        main.main(["--version"])

    assert capsys.readouterr() == (f"pic {installed_version()}\n", "")


@pytest.mark.parametrize(
    ("line", "facts"),
    [
        ("stauts", ["stauts", "status"]),
        ("fly", ["fly", "pic --help"]),
        ("up --stakc=prod", ["--stakc=prod", "--stack"]),
        ("help setings", ["setings", "settings"]),
        ("help up", ["pic up --help"]),
        ("help ../README", ["../README", "pic help"]),
    ],
)
def test_a_typo_names_the_nearest_word(capsys: Capture, line: str, facts: list[str]) -> None:
    code, out, err = run_pic(capsys, *line.split())

    assert (code, out) == (2, "")
    assert says(err.splitlines()[-1], *facts)


def test_each_listed_page_is_shown_with_its_title(capsys: Capture) -> None:
    listed = run_pic(capsys, "help")[1].partition("\n\n")[0]
    titles = dict(line.split(maxsplit=1) for line in listed.splitlines())

    pages = {name: run_pic(capsys, "help", name)[1] for name in titles}

    assert {name: page.strip().splitlines()[0][2:] for name, page in pages.items()} == titles
    assert titles["pipelines"] == "Pipelines"
    assert "safety (pic help safety)" in pages["concepts"]
    assert "locks (pic help state#locks)" in pages["safety"]
    assert [name for name, page in pages.items() if "](../" in page] == []


@pytest.mark.parametrize(
    ("topic", "start"),
    [
        ("safety#held-changes", "## Held changes"),
        ("troubleshooting#picabsent", "| `PicAbsent`"),
        ("pipelines#gone", "# Pipelines"),
    ],
)
def test_a_page_begins_at_the_named_place(capsys: Capture, topic: str, start: str) -> None:
    assert run_pic(capsys, "help", topic)[1].startswith(start)


@pytest.mark.parametrize(("typed", "offered"), [("sta", "status"), ("up --ack", "--acknowledge")])
def test_bash_completes_verbs_and_flags(capsys: Capture, typed: str, offered: str) -> None:
    script = run_pic(capsys, "completion", "bash")[1]
    asking = f"COMP_WORDS=(pic {typed}); COMP_CWORD={len(typed.split())}; _shtab_pic"

    answer = subprocess.check_output("bash", input=f"{script}{asking}; echo $COMPREPLY", text=True)

    assert answer == f"{offered}\n"


@pytest.mark.parametrize("shell", ["zsh", "fish"])
def test_other_shells_get_the_flags_of_all_verbs(capsys: Capture, shell: str) -> None:
    assert "allow-held" in run_pic(capsys, "completion", shell)[1]
