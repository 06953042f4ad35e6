"""Tests which errors of a finalizer fail the test that is running."""

import subprocess
import sys

from tests.support.packages import ROOT

EXAMPLES = """
class Garbage:
    def __del__(self):
        self.close()

    def close(self, calls=10):
        if calls:
            self.close(calls - 1)


class BrokenGarbage(Garbage):
    def close(self):
        raise ValueError("this is a real fault")


def drop_at_each_depth(garbage):
    garbage.pop()
    drop_at_each_depth(garbage)


def test_deep():
    garbage = [Garbage() for _ in range(5000)]
    try:
        drop_at_each_depth(garbage)
    except RecursionError:
        pass


def test_broken():
    BrokenGarbage()
"""


def run_examples(folder, *options):
    (folder / "test_examples.py").write_text(EXAMPLES)
    (folder / "pytest.ini").write_text(f"[pytest]\nfilterwarnings = error\npythonpath = '{ROOT}'\n")
    command = [sys.executable, "-m", "pytest", "-q", "--tb=no", "--disable-plugin-autoload"]
    done = subprocess.run(
        [*command, *options], cwd=folder, capture_output=True, text=True, check=False
    )
    return [line.split()[1] for line in done.stdout.splitlines() if line.startswith("FAILED")]


def test_a_broken_finalizer_fails_a_test_but_one_at_the_recursion_limit_does_not(tmp_path):
    failed = run_examples(tmp_path, "-p", "tests.support.finalizers")

    assert failed == ["test_examples.py::test_broken"]
