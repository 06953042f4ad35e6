"""Runs a real Kubernetes node in a QEMU guest, in a network namespace without a route out."""
