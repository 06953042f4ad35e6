"""Writes the messages about held changes, which are those that wait for a user's approval.

No decision depends on these texts, and neither does the hash with which a user approves a change.
So they can be reworded freely.

- `by_kind` picks the function for each kind of change. Those functions are in `access` for changes
  that let more visitors in, and in `owners`, `backends`, `removed` and `at_proxies`. `common` has
  the phrases that they share.
- `held` adds what becomes of the host meanwhile, and advice. It makes the `Held` that reports show,
  and the notice for the host's owner.

The old and the new value of a held change have a fixed format, so `compared_cells` makes them.

The flag `is_certain` is false for the review of a pull request that cannot tell whether the
deployment will hold the change.
"""
