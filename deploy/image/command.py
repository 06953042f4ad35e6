#!/usr/bin/env python
"""Is the commands pic and picctl of the image, where pic is a folder and no installed package."""

import runpy
import sys
from pathlib import Path

sys.path[0] = str(Path(__file__).resolve().parents[2])
runpy.run_module("pic", run_name="__main__")
