"""Decides what is ours, and what pic remembers of it."""
