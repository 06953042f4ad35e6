"""Knows the annotations of other controllers, and what becomes of them under pic.

`nginx`, `proxies`, `clouds`, `balancers` and `peers` hold the table, made from the public
documentation of the controllers. `words` says what a row means, and `reading` applies the table to
a source. `backends` adds what protects a source at its Services. `filters` says what the
annotations do behind their own proxy, with the help of `values` and `snippets`.
docs/moving-from-another-controller.md is generated from it.
"""
