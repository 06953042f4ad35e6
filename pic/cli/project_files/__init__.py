"""Writes the files of a project and its pipelines, for `pic init`."""
