"""Step 4: reads the outcome of a run from the engine's events and from the history of the stack."""
