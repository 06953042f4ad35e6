"""Runs the command line, as `pic` and as `python -m pic`."""

import gc
import sys


def run() -> int:
    """Run the command line of this process, and return its exit code."""
    # A run is short, and most of its objects live until the end: a collection finds no garbage. At
    # the end of the process alone it would take a tenth of a second. `pic watch` turns it on again.
    gc.disable()
    from pic.cli.main import main  # noqa: PLC0415 - the imports make many objects

    code = main()
    gc.freeze()
    return code


if __name__ == "__main__":
    sys.exit(run())
