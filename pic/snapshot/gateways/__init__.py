"""Parses the objects of the Gateway API."""
