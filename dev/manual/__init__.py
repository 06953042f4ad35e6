"""Generates the reference pages, the pictures, the site and the other generated files."""
