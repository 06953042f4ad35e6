# ruff: noqa: INP001 - a script of its own
"""Starts a job of the GitHub Action or the GitLab component."""

import os
import sys

from pic.cli import pipeline

sys.exit(pipeline.run(os.environ))
