"""Starts `pic up` as a child process, and reads how it ended."""
