"""Builds deploy/Containerfile with buildah, without a daemon and without a registry."""
