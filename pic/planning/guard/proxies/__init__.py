"""Guards the hosts whose backend is an ingress controller or a Gateway.

`sharing` judges them. `opt_ins` finds the routes that a proxy would expose although they have not
opted in, and `bypasses` finds the changes that would send visitors around a proxy's filters.
"""
