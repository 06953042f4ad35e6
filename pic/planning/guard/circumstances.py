"""Defines what the guard knows of a hold only once it has built the run's declarations.

These facts change the wording of a hold, but no decision and no digest.
"""

from dataclasses import dataclass

from pic.planning.ownership.next_register import WithheldFor


@dataclass(frozen=True, slots=True, kw_only=True)
class HoldCircumstances:
    """The state of a subject while one of its changes is held, and the advice that applies.

    Attributes:
        is_declared: Whether the run declares the subject.
        withheld_for: Why the host is blocked or unpublished meanwhile; None if it is neither.
        needs_joint_approval: Whether the user has given its digest, but another change stops it.
        ends_in_list_block: Whether only the hold spares the host a block for an address list.
        admits_nobody: Whether the denials from the dashboard leave no way in meanwhile.
        new_names: For a closed host, the waiting names to which it may have been renamed.
        may_be_rename: Whether the host is such a name.
        is_auto_approval_on: Whether `pic:autoApprove` is set, and so has passed the change over.
        passes_with_empty_rules: Whether `rules: "[]"` would end the holds of the host.
    """

    is_declared: bool
    withheld_for: WithheldFor | None
    needs_joint_approval: bool
    ends_in_list_block: bool
    admits_nobody: bool
    new_names: tuple[str, ...]
    may_be_rename: bool
    is_auto_approval_on: bool
    passes_with_empty_rules: bool
