"""Has the utilities that know nothing of hosts: errors, logs, text, YAML and child processes."""
