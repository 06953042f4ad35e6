"""Reads what Ingresses and HTTPRoutes ask for: classes, annotations and paths."""
