"""Tests which errors of finalizers Python still reports during a run."""

import sys

from pic.cli import exits


def drop_generator_that_raises(error):
    def generate():
        try:
            yield
        finally:
            raise error

    next(generate())


def test_only_a_lack_of_memory_is_silenced(monkeypatch):
    reported = []
    monkeypatch.setattr(sys, "unraisablehook", lambda failure: reported.append(failure.exc_type))

    with exits.silence_memory_errors():
        drop_generator_that_raises(MemoryError)
        drop_generator_that_raises(ValueError)

    assert reported == [ValueError]
