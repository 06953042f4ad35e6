"""Offers `run`, which the `__main__.py` of the first release imports from here."""

from pic.engine.program import run

__all__ = ["run"]
