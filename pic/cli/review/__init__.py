"""Holds the shared code of the verbs that read manifest files or review a pull request."""
