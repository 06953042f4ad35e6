"""The whole demo of the target pangolin-api, as `make demo-pangolin` runs it."""

import os
import subprocess
import sys
from pathlib import Path

from dev.workspace import ROOT


def test_the_demo_shows_what_it_says_and_leaves_nothing(tmp_path: Path) -> None:
    environment = {key: value for key, value in os.environ.items() if key != "KUBECONFIG"}
    done = subprocess.run(
        [sys.executable, "-m", "dev.demo_pangolin"],
        cwd=ROOT,
        env={**environment, "TMPDIR": str(tmp_path)},
        capture_output=True,
        text=True,
        timeout=240,
        check=False,
    )

    assert done.returncode == 0, done.stdout + done.stderr
    assert "✓" in done.stdout, "the demo checks its own claims"
    left = [path.name for path in tmp_path.iterdir() if not path.name.endswith(".lock")]
    assert left == []
