"""Holds the choices of `pic init`: the backend, the target, and the tools."""
