"""Step 1: prepares the final plan from what a run has read, and from the state of the stack."""
