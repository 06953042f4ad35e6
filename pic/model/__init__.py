"""Defines the values that all layers work with. No I/O."""
