"""Measures live hosts and DNS records against what is asked for, with either target. No I/O."""
