"""Notes which access a waiting host has lost, so that restoring it counts as an edit. No I/O.

`pic:autoApprove` lets in new visitors only if an annotation was edited. To see edits, pic stores a
*record* of the access annotations that it last deployed for each source (an Ingress, route or
Gateway) of a host.

A host *waits* while a change of it needs an approval, or while its source is broken. Its record
then stays as it is, but runs still take away the access that the sources no longer grant. Say that
an edit replaces the role `staff` with `guests`, and that `guests` needs an approval. `staff` is
locked out at once. If the user rolls the edit back, the annotation equals the record again, so
letting `staff` back in would look like no edit at all.

So the record of each source gets notes beside its old values, which name the annotations that are
no longer in force. The notes end when the host's access is deployed in full.
"""

from collections.abc import Mapping

from pic.model import formats
from pic.model.access_control.policy import OPTIONAL, AccessPolicy, Part
from pic.model.formats import LEFT_NOTE, REVOKED_NOTE, SWITCH_IMPLIED, SWITCH_OFF, SWITCH_ON
from pic.model.register import AccessAnnotations
from pic.planning.sources.access_annotations import PROVIDER, SSO
from pic.planning.sources.keys import PASSING

# The part of a policy for each annotation that can give visitors a way in.
_PARTS = {SSO: Part.SSO, PROVIDER: Part.SSO} | {PASSING[part]: part for part in OPTIONAL}


def note_revocations(
    recorded: AccessAnnotations,
    present: AccessAnnotations,
    before: AccessPolicy,
    after: AccessPolicy,
) -> AccessAnnotations:
    """Return a record with a note of each annotation whose old value this run takes out of force.

    Args:
        recorded: The annotations with which the host's access was last deployed in full.
        present: The annotations of those sources now. A deleted or unread source is missing.
        before: The access that pic has set before the run.
        after: The access that pic has set after the run.
    """
    noted = dict(recorded)
    for source, values in recorded.items():
        revoked = set(list_revoked(values))
        for name in values.keys() & _PARTS:
            if values[name] in (SWITCH_OFF, SWITCH_IMPLIED, present.get(source, {}).get(name)):
                continue
            deployed = getattr(after, _PARTS[name])
            # An earlier release may have taken this access away without leaving a note. So a part
            # that is empty counts too, even if this run does not change it.
            is_emptied = source in present and not deployed
            if is_emptied or deployed != getattr(before, _PARTS[name]):
                revoked.add(name)
        if revoked:
            noted[source] = {**values, REVOKED_NOTE: formats.format_revoked_note(revoked)}
    return noted


def note_departure(recorded: AccessAnnotations) -> AccessAnnotations:
    """Return a record with a note that no source asks for the host any more.

    After that note, only an exact rollback counts as an edit. The result is empty if the host has
    lost no access that a rollback could restore.
    """
    if not any(map(list_revoked, recorded.values())):
        return {}
    return {source: {**values, LEFT_NOTE: SWITCH_ON} for source, values in recorded.items()}


def has_departed(recorded: AccessAnnotations) -> bool:
    """Say whether a record has the note of `note_departure`, left while a removal was waiting."""
    return any(LEFT_NOTE in values for values in recorded.values())


def list_revoked(values: Mapping[str, str]) -> list[str]:
    """Return the annotations of one source whose recorded value is no longer in force."""
    return formats.parse_revoked_note(values.get(REVOKED_NOTE, ""))


def without_notes(recorded: AccessAnnotations) -> AccessAnnotations:
    """Return the annotations of a record without its notes."""
    return {
        source: {name: value for name, value in values.items() if name not in formats.NOTES}
        for source, values in recorded.items()
    }
