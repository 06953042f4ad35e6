"""Explains the outcome of each source and host, now and over time."""
