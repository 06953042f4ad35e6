"""Implements the target `pangolin-api`: resources in Pangolin's Integration API."""
