"""Keeps the module that `plugins/pihole` of each project starts."""
