"""Judges the protections that were written for a proxy which requests do not pass.

`of_routes` finds those of an HTTPRoute, and `sources.foreign.signs` those among annotations.
`judge` decides what becomes of each path, and `guard.rules.signed_paths` closes the live ones.
"""
