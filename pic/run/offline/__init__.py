"""Reviews a branch from the files of two commits, without a cluster, a target or a state."""
