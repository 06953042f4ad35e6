"""Knows the annotations of other controllers, and the outcome of each under pic.

`nginx`, `proxies`, `clouds`, `balancers` and `peers` hold the table, made from the public
documentation of the controllers. `table` defines a row, `foreign_annotations` looks a source's keys
up, and `lost_annotations` reports the losses. `backends` adds the protections at its Services.
`filters` interprets the annotations behind their own proxy, with `values` and `snippets`.
`pic plan --from` prints the rows that apply to a user's objects.
"""
