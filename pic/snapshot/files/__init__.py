"""Reads manifest files, and lays them over the objects of a cluster."""
