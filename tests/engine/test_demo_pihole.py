"""The whole demo of the Pi-hole target, as `make demo-pihole` runs it."""

import os
import subprocess
import sys
from pathlib import Path

import pytest

from dev.harness.workspace import ROOT


@pytest.mark.usefixtures("needs_dnsmasq")
@pytest.mark.weekly
def test_the_demo_shows_what_it_says_and_leaves_nothing(tmp_path: Path) -> None:
    done = subprocess.run(
        [sys.executable, "-m", "dev.demos.demo_pihole"],
        cwd=ROOT,
        env={**os.environ, "TMPDIR": str(tmp_path)},
        capture_output=True,
        text=True,
        timeout=240,
        check=False,
    )

    assert done.returncode == 0, done.stdout + done.stderr
    assert "✓" in done.stdout, "the demo checks its own claims"
    left = [path.name for path in tmp_path.iterdir() if not path.name.endswith(".lock")]
    assert left == []
