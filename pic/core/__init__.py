"""Has what knows nothing of hosts: errors, logs, text, YAML and child processes."""
