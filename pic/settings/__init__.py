"""Reads the settings that the platform team has chosen, and checks all of them at once."""
