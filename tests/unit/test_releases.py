"""Opens with today's code what each release offered and wrote: the folders of tests/releases."""

import json
import re
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest

import pic.program
from dev.workspace import ROOT
from pic.cli import main
from pic.engine import program
from pic.model.notices import Reason
from pic.planning.sources.annotations import NAMES
from pic.settings.fields import FIELDS
from tests.support.json_keys import keys

RELEASES = sorted(path.parent for path in ROOT.glob("tests/releases/*/interface.json"))
each_release = pytest.mark.parametrize("release", RELEASES, ids=lambda path: path.name)


@each_release
def test_no_verb_flag_setting_annotation_or_reason_is_gone(release: Path) -> None:
    old = json.loads((release / "interface.json").read_text())
    variables = {field.key: set(field.environment) for field in FIELDS}

    for verb, flags in old["verbs"].items():
        parser = main.parser([verb]).verb
        assert parser is not None, verb
        assert set(flags.split()) <= set(re.findall(r"--?[\w-]+", parser.format_help())), verb
    for key, names in old["settings"].items():
        assert set(names.split()) <= variables[key], key
    assert set(old["annotations"].split()) <= set(NAMES)
    assert set(old["reasons"].split()) <= set(Reason)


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

    assert (done.returncode, "compatibility" in done.stdout) == (0, True)
