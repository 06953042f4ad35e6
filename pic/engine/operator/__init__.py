"""Edits the state for the objects of an operator: in a migration and a large destroy."""
