"""Lays out blocks, tables and lines, whatever they are about."""
