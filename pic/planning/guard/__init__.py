"""Judges a plan: holds single changes for an acknowledgement, or refuses the run."""
