"""Compares live hosts and DNS records with their sources' requests, with either target. No I/O."""
