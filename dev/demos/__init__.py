"""Runs the demos and the practice environment of the tutorial."""
