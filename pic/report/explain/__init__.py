"""Shows why a host is as it is, who gets in, and what became of it over time."""
