"""Has every text that reaches a digest or the register. These are formats, and not messages.

Never reword one. A changed text voids the approvals that users have been given, or no longer
matches what a release has stored. A report may show a format, but no digest hashes a message.
"""

# The marks and notes of a register's entries.


# Access and its widenings.


# Backends, proxies, and settings from the dashboard.


# The old and the new value of a guarded change.
