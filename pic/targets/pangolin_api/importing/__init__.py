"""Has the steps of `pic import` that know Pangolin. `pic.run.importing` takes them in order.

`organisation` reads every resource, `destinations` finds where it leads in the cluster, and
`entries` says who gets in. `proposals` has the annotations that would describe a resource. An
address that is no Service gets one of `external_services`, unless it is among `proxy_addresses`.
`manifests` writes all that into objects, and `needed_settings` has what the stack then lacks.
`comparison` and `routers` say what a plan with all that would change for visitors.
"""
