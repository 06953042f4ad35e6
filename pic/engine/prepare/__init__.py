"""Step 1: prepares the final plan from the snapshot of a run, and from the state of the stack.

Planning compares the sources with what is *live*. Pulumi's *engine* compares what pic declares with
its *state*, the record of its last deployment. This package makes the two agree. Begin with
`final_plan`.

A *pass* is one call of the engine. A *refresh* reads the live resources into the state, and an
*import* adds one that the state lacks. A *URN* is the name of a resource in the state.
"""
