"""Keeps the finalizers of earlier tests from failing a test of deeply nested input.

Python may collect garbage at any depth of the stack. Just below the recursion limit, a finalizer
has no room to run, and pytest would blame the test that happens to be running.
"""

import sys


# By now pytest has installed its hook. At the end of the run, it restores the original one.
def pytest_sessionstart():
    report = sys.unraisablehook

    def report_unless_too_deep(unraisable):
        # There may be no room for another call, so this only compares.
        if unraisable.exc_type is not RecursionError:
            report(unraisable)

    sys.unraisablehook = report_unless_too_deep
