"""Turns HTTPRoutes into claims on hosts. From there on they are planned like those of Ingresses.

`attachment` attaches routes to listeners, `route_options` adds the defaults of their Gateways, and
`claiming` makes the claims. With `target: routes`, Pangolin sends requests straight to the backends
of a route (`direct`). With `target: gateway`, it sends them to the Gateway's Service (`proxied`,
`services`), and several namespaces may share the host (`tenancy`).
"""
