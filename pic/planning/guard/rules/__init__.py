"""Decides what becomes of each host and DNS record. `order` has the rules in their order."""
