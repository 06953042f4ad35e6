"""Step 1: prepares the final plan from the snapshot of a run, and from the state of the stack."""
