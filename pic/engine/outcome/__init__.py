"""Step 4: reads what a run did, from the engine's events and from the history of the stack."""
