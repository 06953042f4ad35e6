"""Reads the inputs that may make a run due: objects, approvals, targets and other stacks."""
