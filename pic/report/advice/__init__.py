"""Finds the remedy for a notice or a refusal, and the page of the manual that explains it."""
