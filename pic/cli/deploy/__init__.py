"""Runs the engine for a verb: asks first, shows progress, and reports the result."""
