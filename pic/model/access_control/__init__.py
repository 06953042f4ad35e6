"""Defines who gets into a host, and whether a change lets in anyone new. No I/O."""
