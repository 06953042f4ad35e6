"""Decides which hosts and DNS records belong to this stack, and keeps their register entries.

`memory_builder` combines the register with Pulumi's state into the `memory`, which says who owns a
live object. `owner_kinds` has the rule for labels alone. `plan_request` has the input of planning,
and `inventory` looks live objects up by host. `next_register` builds the register that a run
writes, and `limits` has the numbers for the guard. The other modules each handle one special case,
such as a second stack or an interrupted write.
"""
