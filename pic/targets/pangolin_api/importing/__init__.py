"""Has the steps of `pic import` that know Pangolin. `pic.run.importing` takes them in order.

`organisation` reads every resource, `destinations` finds where it leads in the cluster, and
`entries` says who gets in. `proposals` has the annotations that would describe a resource.
`manifests` writes them into objects, and `needed_settings` has what the stack then lacks.
`comparison` says what a plan with all that would change for visitors.
"""
