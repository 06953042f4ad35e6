"""Tests how the command line helps: version, typos, pages and completion."""

import re
import subprocess
from pathlib import Path

import pytest

from dev.harness.workspace import ROOT
from pic.cli import main
from pic.cli.manual import help_tables
from pic.cli.verbs import HIDDEN_FLAGS, SUMMARIES
from pic.core.version import installed_version
from tests.support.deploying import Capture
from tests.support.fakes import run_pic
from tests.support.wording import says


def test_the_version_is_printed(capsys: Capture) -> None:
    assert run_pic(capsys, "version") == (0, f"pic {installed_version()}\n", "")
    with pytest.raises(SystemExit, match="0"):
        main.main(["--version"])

    assert capsys.readouterr() == (f"pic {installed_version()}\n", "")


@pytest.mark.parametrize(
    ("line", "facts"),
    [
        ("stauts", ["stauts", "status"]),
        ("fly", ["fly", "pic --help"]),
        ("up --stakc=prod", ["--stakc=prod", "--stack"]),
        ("apply -f web.yaml", ["apply", "pic up", "pic diff"]),
        ("up --dry-run=client", ["--dry-run", "pic diff"]),
        ("up --take-over a.example.com", ["--take-over", "--config takeOver="]),
        ("diff --maxRemovals=9", ["--config maxRemovals="]),
        ("destroy --dry-run", ["--dry-run", "pic destroy"]),
        ("-s prod status -o json", ["pic status -s prod -o json"]),
        ("help setings", ["setings", "settings"]),
        ("help HostConflct", ["HostConflct", "HostConflict"]),
        ("help up", ["pic up --help"]),
        ("help ../README", ["../README", "pic help"]),
        ("refresh --yes", ["refresh", "pic drift"]),
        ("stack ls", ["pulumi stack"]),
    ],
)
def test_a_typo_names_the_nearest_word(capsys: Capture, line: str, facts: list[str]) -> None:
    code, out, err = run_pic(capsys, *line.split())

    assert (code, out) == (2, "")
    assert says(err.splitlines()[-1], *facts)


def test_each_listed_page_is_shown_with_its_title(capsys: Capture) -> None:
    listed = run_pic(capsys, "help")[1]
    titles = dict(re.findall(r"^  (\S+) +(.+)", listed, re.MULTILINE))

    pages = {name: run_pic(capsys, "help", name)[1] for name in titles}

    assert {name: page.strip().splitlines()[0][2:] for name, page in pages.items()} == titles
    assert titles["tutorial"] == "Tutorial"
    assert "(pic help state)" in pages["pulumi-up"]
    assert "(pic help state#a-lost-state)" in pages["run-on-a-schedule"]
    assert [name for name, page in pages.items() if re.search(r"\]\((\.\./|#)", page)] == []


@pytest.mark.parametrize(
    ("topic", "start"),
    [
        ("state#locks", "## Locks"),
        ("monitoring#picabsent", "`PicAbsent`"),
        ("tutorial#gone", "# Tutorial"),
    ],
)
def test_a_page_begins_at_the_named_place(capsys: Capture, topic: str, start: str) -> None:
    assert run_pic(capsys, "help", topic)[1].startswith(start)


@pytest.mark.parametrize("verb", SUMMARIES)
def test_a_verb_with_a_long_flag_has_the_short_one(verb: str) -> None:
    parser = main.build_parser([verb]).verb
    assert parser
    flags = re.findall(r"^  (?:(-\w)[^\n]*?, )?(--[\w-]+)", parser.format_help(), re.MULTILINE)

    short = {long: it for it, long in flags if long in main.SHORT_FLAGS}

    assert short == {long: main.SHORT_FLAGS[long] for long in short}


@pytest.mark.parametrize("line", ["-s prod -n shop -ojson", "--st prod --names shop --outp json"])
def test_short_flags_and_abbreviations_mean_the_long_ones(line: str) -> None:
    words = ["status", *line.split()]

    options = main.build_parser(words).parse_args(words)

    assert (options.stack, options.namespace, options.output) == ("prod", "shop", "json")


def test_the_settings_are_shown_without_the_bars_of_a_table(capsys: Capture) -> None:
    page = run_pic(capsys, "help", "settings")[1]

    assert "pic:targets" in page
    assert [line for line in page.splitlines() if line.startswith("|")] == []


@pytest.mark.parametrize(
    ("page", "shown"),
    [
        ("| a | b |\n|---|---|\n| one | x \\| y |\n", "a    b\n---  -----\none  x | y\n"),
        (
            f"| a | b | c |\n| - | - | - |\n| one | | {'x' * 70} y z |\n| two | 2 | |\n",
            f"one\n    c: {'x' * 70} y\n      z\n\ntwo\n    b: 2\n",
        ),
        ("```\n| a |\n|---|\n```\n", "```\n| a |\n|---|\n```\n"),
    ],
    ids=["narrow", "wide", "code"],
)
def test_a_table_becomes_columns_or_paragraphs(page: str, shown: str) -> None:
    assert "".join(help_tables.lay_out_tables(page.splitlines(keepends=True))) == shown


@pytest.mark.parametrize(
    ("typed", "offered"),
    [
        ("sta", "status"),
        ("up --ack", "--acknowledge"),
        ("up --log", "--log-format"),
        ("status --p", "--probe"),
        ("comment --r", ""),
        ("up --stack p", "prod"),
        ("up -s ''", "prod"),
        ("help annot", "annotations"),
        ("diff --manifests sta", "stacks"),
        ("diff --manifests stacks --sna", "--snapshot"),
    ],
)
def test_bash_completes_verbs_flags_stacks_pages_and_files(
    capsys: Capture, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, typed: str, offered: str
) -> None:
    monkeypatch.chdir(tmp_path)
    (tmp_path / "stacks").mkdir()
    for name in ("prod", "example", "$(echo odd)"):
        (tmp_path / "stacks" / f"Pulumi.{name}.yaml").touch()
    script = run_pic(capsys, "completion", "bash")[1]
    asking = f"COMP_WORDS=(pic {typed}); COMP_CWORD={len(typed.split())}; _shtab_pic"

    answer = subprocess.check_output(
        "bash", input=f"{script}{asking}; echo ${{COMPREPLY[*]}}", text=True
    )

    assert answer == f"{offered}\n"


@pytest.mark.parametrize("shell", ["zsh", "fish"])
def test_other_shells_get_the_flags_of_all_verbs(capsys: Capture, shell: str) -> None:
    assert "allow-held" in run_pic(capsys, "completion", shell)[1]


@pytest.mark.parametrize("shell", ["zsh", "fish"])
def test_other_shells_get_no_hidden_flag(capsys: Capture, shell: str) -> None:
    script = run_pic(capsys, "completion", shell)[1]

    assert re.findall(r"from-chart|log-only|quick|page-listen", script) == []


@pytest.mark.parametrize(
    ("line", "value"),
    [
        ("init --from-chart setup.json", "setup.json"),
        ("up --log-only", "True"),
        ("status --publish", "True"),
        ("page --quick", "True"),
        ("watch --page-listen 127.0.0.1:8081", "('127.0.0.1', 8081)"),
        ("comment --report comment.md", "comment.md"),
    ],
)
def test_a_flag_of_pics_own_files_is_hidden_and_accepted(line: str, value: str) -> None:
    words = line.split()
    flag = words[1]
    parser = main.build_parser(words)
    assert parser.verb

    options = parser.parse_args(words)

    assert flag not in parser.verb.format_help()
    assert str(getattr(options, flag[2:].replace("-", "_"))) == value


def test_no_command_in_the_manual_has_a_hidden_flag() -> None:
    manual = "".join(page.read_text(encoding="utf-8") for page in ROOT.glob("docs/*.md"))

    for verb, flags in HIDDEN_FLAGS.items():
        assert re.findall(rf"pic {verb} [^`\n]*(?:{'|'.join(flags)})", manual) == []


def test_the_bare_command_prints_the_help_and_fails(capsys):
    assert run_pic(capsys) == (2, "", main.build_parser([]).format_help())


@pytest.mark.parametrize(
    ("topic", "headings"),
    [
        ("MisspeltClass", ["## Nothing is exposed at all"]),
        ("state#backends", ["## Backends", "### The passphrase", "### History"]),
        ("access#add-a-login", ["## Add a login", "# wiki.yaml"]),
        ("commands#exit-code-8", []),
    ],
)
def test_the_help_for_a_section_ends_with_that_section(capsys, topic, headings):
    lines = run_pic(capsys, "help", topic)[1].splitlines()

    assert lines
    assert [it for it in lines if it.startswith("#")] == headings


def test_a_watcher_logs_times_and_levels_by_default():
    assert main.build_parser(["watch"]).parse_args(["watch"]).log_format == "text"
