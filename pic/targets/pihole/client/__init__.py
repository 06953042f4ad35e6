"""Reads and writes the DNS records of a Pi-hole."""
