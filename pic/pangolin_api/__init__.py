"""Keeps the module that `plugins/pangolin` of each project starts."""
