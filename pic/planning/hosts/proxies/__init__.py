"""Models a proxy in the cluster: an ingress controller, or a Gateway with `target: gateway`.

A proxy serves a whole host, and sees each visitor with the local address of the tunnel. A
`VirtualHost` in `virtual_hosts` answers three questions about such a host. Which proxy is its
backend (`software`, `index`)? Which routes does that proxy serve at the host (`routes`,
`assignment`)? Which filters, such as logins and address lists, stand in front of each route
(`filters`)?
"""
