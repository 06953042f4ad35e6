"""Words each held change from its facts. No digest or decision of the guard depends on these texts.

- `by_kind` leads from each kind of change to its function: in `access` for a lost login and other
  widenings, in `owners`, `backends`, `removed` or `at_proxies`. `common` has what those share.
- `held` adds the circumstances of the hold, and makes its `Held` and its notice.

The old and the new value of a hold are formats, which `compared_cells` makes.

`is_deployed` says that the target has the host's block. `is_certain` is false for a review that
cannot promise the hold.
"""
