"""Gives each risky change a digest, and says which changes the user has approved with theirs."""
