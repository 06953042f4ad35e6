"""Lets a run start before it is due, so that it loads its modules while the watcher decides.

The run reads neither settings nor cluster before it gets the word on its standard input. If that
ends without the word, so does the run.
"""

# It is set for the runs of a watcher.
VARIABLE = "PIC_STANDBY"
GO = "go\n"
