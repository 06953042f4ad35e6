"""Prepares a release, and pins the tools that build the wheel and the site."""
