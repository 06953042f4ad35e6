"""Starts pic's Pulumi package. An older Python can run this file up to the check of its version."""

import platform
import sys

# Pulumi takes whichever python3 is on PATH, and pip installs no pic for an older one.
if sys.version_info < (3, 15):
    sys.exit(
        f"pic needs Python 3.15 or newer, but its package has {platform.python_version()}, so"
        " delete the package's folder venv, and add it again with PULUMI_PYTHON_CMD=python3.15"
    )

from pic.package.plugin import main

main(sys.argv[1:])
