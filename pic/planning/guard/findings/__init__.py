"""Finds the changes that need an approval. Begin with `verdicts`, which applies the limits."""
