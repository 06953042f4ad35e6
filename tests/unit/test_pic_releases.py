"""Opens with today's code what each release offered and wrote: the folders of tests/releases."""

import inspect
import json
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest

import pic.program
from dev.harness.workspace import ROOT
from pic.cli import abbreviations, main
from pic.engine import program
from pic.model.notices import Reason
from pic.planning.sources.annotations import NAMES
from pic.settings.fields import FIELDS
from tests.support.json_keys import keys
from tests.support.offered import pipeline_inputs

RELEASES = sorted(path.parent for path in ROOT.glob("tests/releases/*/interface.json"))
each_release = pytest.mark.parametrize("release", RELEASES, ids=lambda path: path.name)


@each_release
def test_no_verb_flag_setting_annotation_or_reason_is_gone(release: Path) -> None:
    old = json.loads((release / "interface.json").read_text())
    variables = {field.key: set(field.environment) for field in FIELDS}

    for verb, flags in old["verbs"].items():
        parser = main.build_parser([verb]).verb
        assert parser is not None, verb
        accepted = set(parser._option_string_actions)  # noqa: SLF001 - the help lacks hidden flags
        assert set(flags.split()) <= accepted, verb
    for key, names in old["settings"].items():
        assert set(names.split()) <= variables[key], key
    assert set(old["annotations"].split()) <= set(NAMES)
    assert set(old["reasons"].split()) <= set(Reason)
    arguments = inspect.signature(pic.Exposure.__init__).parameters
    assert set(old.get("component", "").split()) <= set(arguments)
    assert set(old.get("pipelines", "").split()) <= set(pipeline_inputs(ROOT))


def meanings(word: str, flags: set[str]) -> set[str]:
    """Return the flags that argparse takes a word for."""
    return {word} & flags or {flag for flag in flags if flag.startswith(word)}


@each_release
def test_each_abbreviation_of_a_flag_keeps_its_meaning(release: Path) -> None:
    """A new flag that fails here needs a line in `pic/cli/abbreviations.py`."""
    for verb, written in json.loads((release / "interface.json").read_text())["verbs"].items():
        old, parser = set(written.split()), main.build_parser([verb]).verb
        assert parser is not None
        new = set(parser._option_string_actions)  # noqa: SLF001 - the help lacks hidden flags
        for word in {flag[:end] for flag in old for end in range(3, len(flag))}:
            if len(meant := meanings(word, old)) == 1:
                assert meanings(abbreviations.expand_flags([verb, word])[1], new) == meant, verb


def test_the_command_takes_an_old_abbreviation(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(ROOT / "tests/releases/3025fc0")

    assert main.main(["diff", "--snapshot", "snapshot.json", "--exp"], {}) == 7
    assert main.main(["plan", "--snapshot", "snapshot.json", "--co=maxRemovals=1"], {}) == 0
    assert abbreviations.expand_flags(["explain", "--", "--e"]) == ["explain", "--", "--e"]


@each_release
@pytest.mark.parametrize("verb", ["plan", "diff"])
def test_a_stack_file_and_a_snapshot_open_and_no_key_of_a_report_is_gone(
    release: Path, verb: str, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.chdir(release)
    old: dict[str, Any] = json.loads((release / f"{verb}.json").read_text())

    code = main.main([verb, "--snapshot", "snapshot.json", "--output", "json"], {})

    new = json.loads(capsys.readouterr().out)
    assert (code, set(keys(old)) - set(keys(new))) == (0, set())
    for name in ("resources", "created", "updated", "removed"):
        assert [it["host"] for it in new.get(name, ())] == [it["host"] for it in old.get(name, ())]


def test_the_program_of_the_first_release_is_the_one_of_today() -> None:
    assert pic.program.run is program.run


def test_the_installed_command_of_the_first_release_runs() -> None:
    script = "import sys; from pic.cli import main; sys.exit(main())"

    done = subprocess.run(
        [sys.executable, "-c", script, "help"], capture_output=True, text=True, check=False
    )

    assert (done.returncode, "upgrading" in done.stdout) == (0, True)
