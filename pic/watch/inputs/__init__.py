"""Takes in what may make a run due: objects, approvals, targets and other stacks."""
