"""Runs the program under `pulumi up`."""

import gc
import signal

import pulumi

from pic.core import windows
from pic.core.errors import SettingsError

# Ctrl-C during the imports below would print a traceback.
signal.signal(signal.SIGINT, signal.SIG_DFL)
# They make many objects and no garbage.
gc.disable()

try:
    windows.refuse("the Pulumi program of pic")
except SettingsError as error:
    raise pulumi.RunError(str(error)) from None

# Only now, because Windows lacks modules that the program imports.
from pic.engine.program import run  # noqa: E402

run()
