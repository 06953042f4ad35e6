"""Guards the hosts whose backend is a proxy, which is an ingress controller or a Gateway.

Pangolin sends all requests for such a host to the proxy, which serves every route that it has for
the host, and not only those that have asked pic for it. The proxy may also protect a route with a
filter, such as a login, an address allow list or a plugin. So an edit at the proxy can expose
something although nothing changes in Pangolin.

`sharing` finds the changes that need an approval, so begin there. It uses `exposures`, `opt_ins`,
`bypasses`, `lost_logins` and `missed_filters`. `proxy_rules` blocks hosts, `proxy_entries` makes
what the register keeps, and `offers` warns of what visitors reach already.
"""
