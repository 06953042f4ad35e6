"""Parses what a proxy serves and what it puts in front. A plain stack loads none of it."""
