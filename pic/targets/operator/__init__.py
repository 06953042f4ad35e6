"""Implements the target `pangolin`: objects for Pangolin's operator."""
