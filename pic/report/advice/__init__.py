"""Says what a user can do about a notice or a refusal, and where the manual explains it."""
