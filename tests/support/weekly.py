"""Marks a case of a test that `make ci` leaves to the weekly run."""

import pytest

NEWEST_RELEASE = "80d43997"


def weekly(*values, **options):
    """Return a case for `parametrize`, with the marker `weekly`."""
    return pytest.param(*values, marks=pytest.mark.weekly, **options)


def weekly_unless_newest(folders):
    """Return a case for each recorded stack. CI runs only those of the newest release."""
    return [it if it.parent.name == NEWEST_RELEASE else weekly(it) for it in folders]
