"""Lets users work with a watcher through the cluster alone: its status, and approvals."""
