"""Guards the hosts whose backend is an ingress controller or a Gateway.

`sharing` judges them. `unapproved` has what a host exposes without an approval, and `opt_ins` finds
the routes among that. `bypasses` finds the changes that would send visitors around a proxy's
filters, and `lost_logins` the logins that have gone from the proxy. `offers` words the warnings.
"""
