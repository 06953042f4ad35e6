"""Shows parts of the manual at a terminal, for `pic help`."""
