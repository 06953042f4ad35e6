"""Implements the target `pihole`: local DNS records."""
