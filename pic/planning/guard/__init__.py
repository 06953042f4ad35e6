"""Judges a plan: holds single changes for an acknowledgement, or refuses the run.

`judge` holds single changes of `subjects`, which are hosts and DNS records. It asks `removals` how
many may go, and `protection` which hosts would be weakened. `shadowing` finds new names that pic
itself depends on. `holding` says what to declare meanwhile. `refusals` stops a whole run.
`register_room` leaves out what the register could not remember.
"""
