"""Runs pic as `pic.Exposure`, a component in a Pulumi program of its user."""
