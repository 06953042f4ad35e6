"""Notes which annotations a waiting host has lost, so that restoring one counts as an edit. No I/O.

While a host is held or kept, the register keeps its old annotations, although runs take away what
the sources no longer write. A rollback would then look like no edit at all. So the record of each
source gets notes beside its old values. They end when the host's access is deployed in full.
"""

from collections.abc import Mapping

from pic.model import formats
from pic.model.access_control.policy import OPTIONAL, AccessPolicy, Part
from pic.model.formats import LEFT_NOTE, REVOKED_NOTE, SWITCH_IMPLIED, SWITCH_OFF, SWITCH_ON
from pic.model.register import AccessAnnotations
from pic.planning.guard.access_annotations import PROVIDER, SSO
from pic.planning.sources.keys import PASSING

# The part of a policy for each annotation that can give visitors a way in.
_PARTS = {SSO: Part.SSO, PROVIDER: Part.SSO} | {PASSING[part]: part for part in OPTIONAL}


def note_revocations(
    recorded: AccessAnnotations,
    present: AccessAnnotations,
    before: AccessPolicy,
    after: AccessPolicy,
) -> AccessAnnotations:
    """Return a record that names each annotation whose edit or deletion a run deploys.

    Args:
        recorded: The annotations with which the host's access was last deployed in full.
        present: The annotations of those sources now, unless they are deleted or unread.
        before: The access that pic has set before the run.
        after: The access that it has set after the run.
    """
    noted = dict(recorded)
    for source, values in recorded.items():
        revoked = set(list_revoked(values))
        for name in values.keys() & _PARTS:
            if values[name] in (SWITCH_OFF, SWITCH_IMPLIED, present.get(source, {}).get(name)):
                continue
            deployed = getattr(after, _PARTS[name])
            # An earlier release may have emptied the part without a note.
            is_emptied = source in present and not deployed
            if is_emptied or deployed != getattr(before, _PARTS[name]):
                revoked.add(name)
        if revoked:
            noted[source] = {**values, REVOKED_NOTE: formats.format_revoked_note(revoked)}
    return noted


def note_departure(recorded: AccessAnnotations) -> AccessAnnotations:
    """Return the record of a host that no source asks for; empty if there is nothing to restore."""
    if not any(map(list_revoked, recorded.values())):
        return {}
    return {source: {**values, LEFT_NOTE: SWITCH_ON} for source, values in recorded.items()}


def has_departed(recorded: AccessAnnotations) -> bool:
    """Say whether a record is that of a host whose removal was held."""
    return any(LEFT_NOTE in values for values in recorded.values())


def list_revoked(values: Mapping[str, str]) -> list[str]:
    """Return the annotations of one source whose recorded value is no longer in force."""
    return formats.parse_revoked_note(values.get(REVOKED_NOTE, ""))


def without_notes(recorded: AccessAnnotations) -> AccessAnnotations:
    """Return only the annotations of a record."""
    return {
        source: {name: value for name, value in values.items() if name not in formats.NOTES}
        for source, values in recorded.items()
    }
