"""Judges a plan: holds single changes for an approval, or refuses the run.

`judge` has the steps in their order. `verdicts` finds the changes of `subjects`, which are hosts
and DNS records, that need an approval. `digests` names each, and `approvals` says which of them
pass. `holding` declares the others as they are, `hold_marks` keeps them held, and `closings` adds
the blocks and first logins. `refusals` stops a whole run, of which `refused_run` leaves only the
closings. `register_room` leaves out what the register could not remember.
"""
