"""Declares planned DNS records as resources of pic's own Pi-hole provider."""

from pic.model import resource_types
from pic.model import resources as model
from pic.model.plan import Plan
from pic.model.resources import Record
from pic.model.snapshot import Snapshot
from pic.settings.parse import Settings
from pic.targets.base.interface import Declaration, Declarations, Provider
from pic.targets.pihole.provider import provider_config

DELETE_TIMEOUT = "5m"
# The provider makes one write of the edits that the engine asks for at once, and each write of
# Pi-hole takes longer than a record takes in the engine.
RECORDS_AT_ONCE = 512


def build_declarations(plan: Plan, snapshot: Snapshot, settings: Settings) -> Declarations:
    """Return the declarations of all records of a plan. The engine imports the live ones."""
    addresses: dict[str, set[str]] = {}
    for live in snapshot.records or ():
        if live.ours:
            addresses.setdefault(model.make_record_id(live), set()).add(live.ip)
    return Declarations(
        resource_types.RECORD_TYPE,
        "",  # Pulumi.yaml names the plugin, so no version is needed.
        # It reads the password from its environment, so no password enters the state.
        Provider(
            "pihole", "pihole", provider_config.serialise_settings(settings, snapshot.cluster_id)
        ),
        DELETE_TIMEOUT,
        [_build_declaration(record, addresses) for record in plan.records],
        RECORDS_AT_ONCE,
    )


def _build_declaration(record: Record, addresses: dict[str, set[str]]) -> Declaration:
    name = model.make_record_id(record)
    # The engine imports a record with another address and then updates it. With several live
    # addresses it could import any of them. So it creates the record, and the provider resolves
    # the conflict.
    is_live = len(addresses.get(name, ())) == 1
    return Declaration(name, {"host": record.host, "ip": record.ip}, name if is_live else "")
