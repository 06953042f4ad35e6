"""Has the steps of `pic import` that know Pangolin. `pic.run.importing` takes them in order.

`organisation` reads every resource, `destinations` finds where it leads in the cluster, and
`entries` says who gets in. `proposals` has the annotations that would describe a resource. For
an address that is no Service, `external_services` names an ExternalName Service, unless
`proxy_addresses` finds that the address may belong to a proxy of the cluster.
`dashboard_logins` adds `require-login` for a login that no annotation can describe.
`manifests` writes all that into objects, and `needed_settings` has what the stack then lacks.
`comparison` and `routers` say what a plan with all that would change for visitors.
"""
