"""Simulates what Pangolin has beside hosts with a login: locks, links and private resources."""
