"""Marks a case of a test that `make ci` leaves to the weekly run."""

import pytest


def weekly(*values, **options):
    """Return a case for `parametrize`, with the marker `weekly`."""
    return pytest.param(*values, marks=pytest.mark.weekly, **options)
