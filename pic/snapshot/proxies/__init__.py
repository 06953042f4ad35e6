"""Parses the routes and the filters of proxies. A plain stack loads none of this package."""
