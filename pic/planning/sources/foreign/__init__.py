"""Knows the annotations of other controllers, and what becomes of them under pic.

`nginx`, `proxies`, `clouds`, `balancers` and `peers` hold the table, made from the public
documentation of the controllers. `table` says what a row means, and `foreign_annotations` applies
the table to a source. `backends` adds what protects a source at its Services. `filters` says what
the annotations do behind their own proxy, with the help of `values` and `snippets`.
`pic plan --from` prints the rows that apply to a user's objects.
"""
