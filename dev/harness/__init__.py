"""Holds what tests, demos and benchmarks share to run pic and to observe it."""
