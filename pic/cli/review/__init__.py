"""Holds what the verbs share that read manifest files or review a pull request."""
