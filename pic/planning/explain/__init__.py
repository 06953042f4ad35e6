"""Says what became of each source and host, now and over time."""
