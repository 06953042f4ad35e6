"""Reads the classes, annotations and paths of Ingresses and HTTPRoutes."""
