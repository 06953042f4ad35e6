"""Turns Kubernetes Ingresses into a reviewed Pulumi diff: the Pangolin Ingress Controller.

docs/compatibility.md lists the few names that are public. Every other module is internal, and may
change with any commit.
"""
