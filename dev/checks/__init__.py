"""Checks pic as a whole: mutated manifests, each feature on each target, and the newest SDKs."""
