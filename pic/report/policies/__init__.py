"""Writes the admission policies of a stack."""
