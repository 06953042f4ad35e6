"""Decides which hosts and DNS records belong to this stack, and what the register says of them.

`memory` combines the register with Pulumi's state, and says who owns a live object. `inventory`
looks live objects up by host. `next_register` builds the register that a run writes, and `limits`
has the numbers for the guard. The other modules each handle one special case, such as a second
stack or an interrupted write.
"""
