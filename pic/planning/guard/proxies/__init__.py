"""Guards the hosts whose backend is an ingress controller or a Gateway.

`sharing` judges them. `unapproved` has the routes and filters that a host exposes without an
approval, and `opt_ins` finds those routes. `bypasses` finds the changes that would send visitors
around a proxy's filters, and `lost_logins` the logins that have gone from the proxy. `offers` makes
the warnings. `ignored_keys` reports pic's annotations on routes that are no sources.
"""
