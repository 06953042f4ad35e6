"""Finds the backend of each path of a host, and the paths that are closed."""
