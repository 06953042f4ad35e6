"""Puts conda-forge's Python into the folder of a Debian, whose own Python is too old for pic."""

import shutil
import subprocess
import sys
from pathlib import Path

from pic.core.version import PYTHON

PREFIX = Path("/opt/python")
INTERPRETER = PREFIX / "bin" / f"python{PYTHON}"


def install_python(root: Path) -> None:
    """Install it so that it works below `PREFIX`, once the folder is the root. Needs micromamba."""
    folder = root / PREFIX.relative_to("/")
    command = ["micromamba", "create", "--yes", "--quiet", "--always-copy", f"--prefix={folder}"]
    source = ["--override-channels", "--channel=conda-forge", f"python={PYTHON}"]
    subprocess.run([*command, f"--relocate-prefix={PREFIX}", *source], check=True)
    # These records name the mirror and the folders of this machine.
    shutil.rmtree(folder / "conda-meta")


if __name__ == "__main__":
    install_python(Path(sys.argv[1]))
