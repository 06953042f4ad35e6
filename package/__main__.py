"""Starts pic's Pulumi package. Any Python 3 can run this file up to the check of its version."""

import platform
import sys

if sys.version_info < (3, 11):
    sys.exit("Install Python 3.11 or newer: pic cannot run with " + platform.python_version())

from pic.package.plugin import main

main(sys.argv[1:])
