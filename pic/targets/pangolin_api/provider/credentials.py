"""Records in Pulumi's state which version of a Secret each credential of a host was written from.

An empty stamp asks for the removal of the credential. The module does no I/O.

Pangolin never shows the value of a credential, only an id that changes with each write. So the
state stores that id too, and a stamp is proven for as long as Pangolin shows the same id. Otherwise
the credential is in doubt, and its stamp is cut down to the Secret's name: pic still manages the
credential, and the next update writes it again.
"""

from collections.abc import Iterator, Mapping

from pic.core.json_values import Raw, as_int, as_map, as_str
from pic.model.access_control.access import CREDENTIALS
from pic.model.access_control.secrets import Stamp
from pic.model.resource_types import CREDENTIAL_IDS

STAMPS = "locks"
# The id that Pangolin has given each credential, by the name of the credential.
type Ids = Mapping[str, int]


def parse_stamps(properties: Raw) -> dict[str, str]:
    """Return the stamp of each credential in the properties of a resource.

    Raises:
        MalformedError: The property with the stamps is no map.
    """
    return {
        name: as_str(stamp)
        for name, stamp in sorted(as_map(properties.get(STAMPS), STAMPS).items())
    }


def check_stamps(value: object) -> Iterator[str]:
    """Yield the problems of the stamps, or raise a `MalformedError` if they are no map."""
    for name, stamp in as_map(value, STAMPS).items():
        if name not in CREDENTIALS or not isinstance(stamp, str):
            yield f"{name} is not an authentication method that refers to a version of a Secret"


def _parse_stored_ids(state: Raw) -> dict[str, int | None]:
    return {
        name: as_int(raw_id)
        for name, raw_id in as_map(state.get(CREDENTIAL_IDS), CREDENTIAL_IDS).items()
    }


def find_unproven(state: Raw, properties: Raw, live: Ids) -> frozenset[str]:
    """Return the declared credentials that must be written, because their stamp is not proven."""
    proven = parse_stamps(build_refreshed_outputs(state, live))
    return frozenset(
        name
        for name, stamp in parse_stamps(properties).items()
        if stamp and proven.get(name) != stamp
    )


def build_refreshed_outputs(state: Raw, live: Ids) -> dict[str, object]:
    """Return the state's credential outputs, checked against the ids that Pangolin has (`live`).

    A credential that Pangolin no longer has is dropped. One whose id has changed is in doubt.
    """
    stored_ids = _parse_stored_ids(state)
    kept = {name: stamp for name, stamp in parse_stamps(state).items() if stamp and name in live}
    unchanged_ids = {name: live[name] for name in kept if live[name] == stored_ids.get(name)}
    return _build_outputs(kept, unchanged_ids)


def build_written_outputs(properties: Raw, live: Ids) -> dict[str, object]:
    """Return the credential outputs after a successful write. `live` has the ids after it."""
    asked = parse_stamps(properties)
    ids = {name: live[name] for name in asked if asked[name] and name in live}
    return _build_outputs(asked, ids)


def build_unfinished_outputs(state: Raw, properties: Raw, new: Ids) -> dict[str, object]:
    """Return the credential outputs after a create or an update that has failed half-way.

    Args:
        state: The outputs before the attempt. A credential keeps its old stamp unless it is in
            `new`, so the next run still replaces or removes that credential.
        properties: The inputs of the attempt.
        new: The credentials that were seen to be written, which a second attempt can skip.
    """
    before = parse_stamps(state)
    asked = parse_stamps(properties)
    ids = {
        name: stored_id
        for name, stored_id in _parse_stored_ids(state).items()
        if stored_id is not None
    }
    old_stamps = {name: stamp for name, stamp in before.items() if stamp}
    written_stamps = {name: asked[name] for name in new}
    return _build_outputs({**asked, **old_stamps, **written_stamps}, {**ids, **new})


def _build_outputs(credential_stamps: Mapping[str, str], ids: Ids) -> dict[str, object]:
    """Return the outputs for stamps and ids. A credential without an id is stored as in doubt."""
    stored_stamps = {}
    for name, stamp in credential_stamps.items():
        is_in_doubt = bool(stamp) and name not in ids
        stored_stamps[name] = Stamp.of(stamp).secret if is_in_doubt else stamp
    outputs: dict[str, object] = {}
    if stored_stamps:
        outputs[STAMPS] = stored_stamps
    if ids:
        outputs[CREDENTIAL_IDS] = dict(ids)
    return outputs
