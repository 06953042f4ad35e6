"""Tests which tests a call of pytest runs."""

import os
import re
import shutil
import subprocess
import sys

import pytest

from tests.support.parts import LEFT_OUT_FOLDERS, QUICK_FILES, QUICK_FOLDERS, TESTS, is_quick_folder

FILES = {
    "unit/model/test_one.py": "def test_quick(): ...\n@pytest.mark.slow\ndef test_marked(): ...",
    "engine/test_two.py": "def test_elsewhere(): ...",
    "whole_runs/test_promises.py": "def test_listed(): ...",
    "whole_runs/test_three.py": "def test_beside(): ...",
}


@pytest.mark.parametrize(
    ("name", "is_quick"),
    [
        ("scenarios", True),
        ("unit/planning/guard/rules", True),
        ("unit/planning/guard/proxies", False),
        ("unit/targets/pangolin_api/client", True),
        ("unit/targets/pangolin_api/importing", False),
        ("engine", False),
    ],
)
def test_the_nearest_listed_folder_decides(name, is_quick):
    assert is_quick_folder(TESTS / name) == is_quick


def test_each_listed_folder_has_tests():
    for name in (*QUICK_FOLDERS, *LEFT_OUT_FOLDERS):
        assert list((TESTS / name).glob("test_*.py")), name
    assert [name for name in QUICK_FILES if not (TESTS / name).exists()] == []


@pytest.mark.parametrize(
    ("arguments", "expected"),
    [
        ([], {"quick", "listed"}),
        (["--part=rest"], {"marked", "elsewhere", "beside"}),
        (["--part=all"], {"quick", "listed", "marked", "elsewhere", "beside"}),
        (["tests/unit/model/test_one.py"], {"quick", "marked"}),
        (["tests/engine"], {"elsewhere"}),
    ],
)
def test_a_bare_call_runs_the_quick_tests_and_a_path_all_its_tests(tmp_path, arguments, expected):
    for name, text in FILES.items():
        (tmp_path / "tests" / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / "tests" / name).write_text(f"import pytest\n{text}\n")
    support = tmp_path / "tests/support"
    support.mkdir()
    shutil.copy(TESTS / "support/parts.py", support)
    environment = os.environ | {"PYTHONPATH": str(support), "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"}
    environment["PYTEST_ADDOPTS"] = "-p parts --collect-only -q"

    command = [sys.executable, "-m", "pytest", *arguments]
    printed = subprocess.check_output(command, cwd=tmp_path, env=environment, text=True)

    assert set(re.findall(r"::test_(\w+)", printed)) == expected
