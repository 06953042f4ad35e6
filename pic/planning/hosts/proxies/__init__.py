"""Models a proxy in the cluster: an ingress controller, or a Gateway with `target: gateway`.

A proxy serves a whole host, and sees each visitor with the local address of the tunnel. `serving`
answers three questions about it. Which proxy is it (`software`, `proxies`)? Which routes does it
serve at a host (`routes`, `placement`)? What stands in front of each route (`filters`)?
"""
