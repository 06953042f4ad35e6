"""Defines the kinds of owner that a live object can have, and tells them apart by its labels.

A live object is what exists for a host: a PangolinResource in the cluster, or a resource in
Pangolin itself. pic must not change or delete the object of another stack or client.
"""

from dataclasses import dataclass
from enum import StrEnum

from pic.model import names
from pic.model.resources import LiveResource

# The stack label and the stack id decide. An object that lost its labels may still be ours while
# pic is among its field managers, which the API server records in `metadata.managedFields`. Anyone
# who may write objects can forge labels and field managers. So `Memory` also asks the register, the
# ConfigMaps in which pic records the objects that it has made.


class OwnerKind(StrEnum):
    """Who owns a live object.

    OURS: This stack.

    STRIPPED: This stack, but the object has lost its labels.

    EARLIER: The stack in `pic:adoptFrom`, or the host is named in `pic:takeOver`. This stack takes
    the object over if an Ingress, an HTTPRoute or a Service (a source) asks for its host, and
    otherwise leaves it alone.

    OTHER_STACK: Another stack of pic.

    PREDECESSOR: The Go controller that pic replaces, and whose labels pic uses too.

    STRANGER: Unknown. The object has this stack's labels, but pic did not make it.

    FOREIGN: Another client.
    """

    OURS = "ours"
    STRIPPED = "stripped"
    EARLIER = "earlier stack"
    OTHER_STACK = "other stack"
    PREDECESSOR = "predecessor"
    STRANGER = "stranger"
    FOREIGN = "foreign"


# An object of these kinds is ours, with or without its labels.
OWN_KINDS = frozenset({OwnerKind.OURS, OwnerKind.STRIPPED})
# An object of these kinds is ours, or becomes ours.
USABLE = OWN_KINDS | {OwnerKind.EARLIER}


@dataclass(frozen=True, slots=True)
class Ownership:
    """The rule that decides who owns an object.

    Attributes:
        stack: The value of our stack label; if it is empty, the objects of all stacks are ours.
        adopt: Whether objects of the predecessor may be taken over.
        earlier: The stack label of the objects to take over; empty if no stack is taken over.
        stack_id: The id of our stack; empty if it has none.
    """

    stack: str
    adopt: bool = False
    earlier: str = ""
    stack_id: str = ""

    def classify_by_labels(self, live: LiveResource) -> OwnerKind:
        """Return who owns an object by its labels alone. `Memory` asks the register too."""
        # `offered` means that `pic:takeOver` names the host. pic then treats the object like one of
        # the earlier stack, which `pic:adoptFrom` names.
        if live.offered:
            return OwnerKind.EARLIER
        # The label comes before the field manager, since pic is the manager in every stack.
        label = live.labels.get(names.STACK_LABEL)
        if label is not None:
            return self._classify_stack_label(label, live.labels.get(names.STACK_ID_LABEL, ""))
        # Fields that pic wrote, but no stack label, mean that someone has removed the labels.
        return (
            OwnerKind.STRIPPED
            if live.has_fields_of_pic
            else self.classify_without_stack_label(live)
        )

    def classify_without_stack_label(self, live: LiveResource) -> OwnerKind:
        """Return who owns an object that has no stack label, by its other labels alone.

        The labels `SEED_LABELS` show pic's predecessor, the Go controller. Without them, another
        client made the object.
        """
        if all(key in live.labels for key in names.SEED_LABELS):
            return OwnerKind.PREDECESSOR
        return OwnerKind.FOREIGN

    def could_have_made(self, live: LiveResource) -> bool:
        """Say whether an object has the stack id, owner uid and name that pic would give it.

        This is the test for an object that has our stack label, but is missing from the register.
        """
        # A Gateway is in the labels and in the name, but never among the ownerReferences.
        is_of_gateway = live.labels.get(names.KIND_LABEL) == names.GATEWAY
        owner = live.owners[0] if live.owners and not is_of_gateway else None
        name_label = live.labels.get(names.NAME_LABEL, "")
        # With pic:ownerReferences false, only the labels name the owner.
        uid_label = live.labels.get(names.UID_LABEL, "")
        # The object's name has the name of the source that it was made for, and stays when another
        # source takes over the host. A long source name is cut there. So both the source in the
        # name and the present source are tried.
        source_in_name = live.name.removeprefix(f"pic-{live.namespace}-").rpartition("-")[0]
        present_source = owner.name if owner else name_label
        sources = source_in_name, present_source
        return (
            live.labels.get(names.STACK_ID_LABEL, "") == self.stack_id
            and bool(uid_label)
            and (owner is None or names.make_label_value(owner.uid) == uid_label)
            and any(
                live.name == names.make_object_name(live.namespace, source, live.host)
                for source in sources
            )
        )

    def _classify_stack_label(self, label: str, stack_id: str) -> OwnerKind:
        """Return who owns an object with some stack label and stack id.

        `self.earlier` is the label of the stack in `pic:adoptFrom`. That may be our own label, to
        take over what this stack made under another id.
        """
        # A run without a stack name takes the objects of all stacks for its own.
        if not self.stack:
            return OwnerKind.OURS
        if self.stack == label:
            # Objects of the first release, before 0.1.0, bear no id. They count as ours.
            has_other_id = stack_id and self.stack_id and stack_id != self.stack_id
            if has_other_id and label != self.earlier:
                return OwnerKind.OTHER_STACK
            return OwnerKind.OURS
        # Without pic:adoptFrom, `earlier` is empty. An empty label must not match it.
        return OwnerKind.EARLIER if label and label == self.earlier else OwnerKind.OTHER_STACK
