"""Tells how the watcher is doing: probes, metrics, logs, the page and the published status."""
