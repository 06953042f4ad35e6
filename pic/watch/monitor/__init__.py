"""Checks between runs that each host's protection is in force, and raises alarms."""
