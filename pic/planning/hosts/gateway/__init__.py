"""Turns HTTPRoutes into claims on hosts, which then go the way of those of Ingresses."""
