"""Decides which hosts and DNS records belong to this stack, and keeps their register entries.

The register is a set of ConfigMaps with one entry for each host and DNS record. An entry says which
namespace owns the name and how the host is protected, even after its Ingress is deleted.

- `memory_builder` fills the register's gaps from Pulumi's state. The result is the `memory`, which
  says who owns a live object: one that exists in the cluster or in Pangolin.
- `owner_kinds` tells the owner from an object's labels alone.
- `plan_request` has the input of planning, and `inventory` looks live objects up by host.
- `next_register` builds the register that a run writes, with `host_entries`, `entry_versions` and
  `buckets`.
- `limits` says how many risky changes the guard (`pic.planning.guard`) lets through without an
  approval.

The other modules each handle one special case, such as a second stack or an interrupted write.
"""
