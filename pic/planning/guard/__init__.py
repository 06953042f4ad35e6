"""Judges the desired state: holds single changes for an approval, or refuses the whole run.

Begin with `judge`, which has the steps in their order:

- `subjects` puts together the register entry, the live form and the planned form of each host and
  DNS record, and `subject_indexes` looks them up for a plan. `renames` gives a renamed host the
  entry of its old name, and a second name the login that `second_names` finds.
- `kinds` has a type with the facts of each kind of change.
- `opened_names` holds a second name that becomes public later, as `openness` measures it.
- `verdicts` finds the changes that need an approval, with `planned_moves`, `widened_hosts`,
  `removals` and `server_names`. `take_overs` adds those after which strangers reach more.
- `explicit_edits` says which widenings `pic:autoApprove` may deploy, with `plain_meaning` and
  `protection_wishes`. Each of the others gets one of the `objections`.
- `deletions` adds the deletions that would lose hand-made settings, and closes their hosts.
- `digests` gives each such change a digest from its `hashed_values` and `earlier_values`, and
  `approvals` says which of them the user has approved. `joint_changes` finds those that can be
  approved only together.
- `holds` undoes the other changes, and `hold_marks` keeps them held in later runs.
- `protectors` finds the sources of each kept or held host, by which `hosts.narrowing` narrows it.
  `temporary_blocks` blocks a host that would be public although its sources ask for protection.
- `hold_texts` words each hold from its facts and its `circumstances`. `compared_cells` has the
  old and the new value that reports show.

`refusals` stops a whole run, and `refused_run` keeps all hosts of such a run.
`register_capacity` leaves out the hosts that do not fit into the register.
"""
