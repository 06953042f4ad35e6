"""Guards the hosts whose backend is a proxy, which is an ingress controller or a Gateway.

Pangolin sends all requests for such a host to the proxy, which serves every route that it has for
the host, and not only those that have asked pic for it. The proxy may also protect a route with a
filter, such as a login, an address allow list or a plugin. So an edit at the proxy can expose
something although nothing changes in Pangolin.

`sharing` judges these hosts, so begin there. `unapproved` has the routes and filters that a host
exposes without an approval, and `opt_ins` finds those routes. `bypasses` finds the changes that
would send visitors around a proxy's filters. `lost_logins` and `missed_filters` find the logins and
other filters that have gone from a route, which they recognise by `route_hashes`. `offers` makes
the warnings about what visitors reach already. `ignored_keys` reports pic's annotations on routes
where they have no effect.
"""
