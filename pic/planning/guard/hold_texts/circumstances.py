"""Defines the facts about a held change that are known only once the rest of the plan is made.

A held change is one that waits for a user's approval. These facts change the message about it. They
change no decision, and not the digest, which is the hash with which the user approves.
"""

from dataclasses import dataclass

from pic.model.decisions import Fate


@dataclass(frozen=True, slots=True, kw_only=True)
class HoldCircumstances:
    """The state of a host or DNS record while a change of it is held, and the advice that applies.

    Attributes:
        is_declared: Whether the run declares the host or record to Pulumi, so that it exists after
            the run.
        fate: What becomes of the host; None for a DNS record.
        needs_joint_approval: Whether the user has given the change's digest, but the change cannot
            be deployed without another held change of the host.
        ends_in_list_block: Whether pic would block the host after an approval, because its new
            access would let visitors past an address allow list of its ingress controller or
            Gateway.
        ends_in_sign_block: The same for a sign of another protection, which the login excuses.
        admits_nobody: Whether the `deny` rules from Pangolin's dashboard refuse every visitor
            meanwhile.
        new_names: For a host that pic has blocked instead of deleting it, the waiting new hosts to
            which it may have been renamed.
        may_be_rename: Whether this host is among the `new_names` of another host.
        is_auto_approval_on: Whether `pic:autoApprove` is set, so that the message must say why that
            setting has not approved the change.
        explicit_values: The annotations, such as `rules: "[]"`, that its owner could write in
            place of deleted ones, so that the host needs no approval.
    """

    is_declared: bool
    fate: Fate | None
    needs_joint_approval: bool
    ends_in_list_block: bool
    ends_in_sign_block: bool
    admits_nobody: bool
    new_names: tuple[str, ...]
    may_be_rename: bool
    is_auto_approval_on: bool
    explicit_values: tuple[str, ...]
