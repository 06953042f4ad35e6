"""Converts a `Wanted`, a resource as it should be in Pangolin, to Pulumi properties and back.

The module does no I/O. `access_inputs`, `backend_inputs` and `credentials` convert their own parts.
"""

from pic.core.json_values import Raw, as_str
from pic.targets.pangolin_api.client.model import Wanted
from pic.targets.pangolin_api.provider import access_inputs, backend_inputs, credentials

PRIVATE = "private"


def encode(wanted: Wanted) -> dict[str, object]:
    """Return the properties of a resource.

    Raises:
        ValueError: The properties cannot say something that is asked for, such as a rule.
    """
    fields = {
        "host": wanted.host,
        "niceId": wanted.nice_id,
        "domainId": wanted.domain_id or None,
        "subdomain": wanted.subdomain,
        "sso": wanted.sso,
        "blockAccess": wanted.block,
        "enabled": wanted.enabled,
        "targets": [backend_inputs.encode(backend) for backend in wanted.targets],
        **access_inputs.encode(wanted),
        credentials.STAMPS: dict(wanted.credentials) or None,
        PRIVATE: wanted.private or None,
    }
    properties = {name: value for name, value in fields.items() if value is not None}
    # A setting that the properties lose could be one that protects the host.
    if decode(properties) != wanted:
        raise ValueError(f"pic cannot pass all settings of {wanted.host} to the Pulumi engine")
    return properties


def decode(properties: Raw) -> Wanted:
    """Return the wanted resource that the properties describe.

    A flag that is no boolean closes the host rather than opening it.

    Raises:
        MalformedError: A property has the wrong type.
    """
    return Wanted(
        host=as_str(properties.get("host")),
        nice_id=as_str(properties.get("niceId")),
        domain_id=as_str(properties.get("domainId")),
        subdomain=as_str(properties.get("subdomain")) or None,
        targets=backend_inputs.decode(properties),
        sso=properties.get("sso") is not False,
        block=properties.get("blockAccess") not in (None, False),
        enabled=properties.get("enabled") in (None, True),
        credentials=credentials.parse_stamps(properties),
        private=properties.get(PRIVATE) not in (None, False),
        **access_inputs.decode(properties),
    )
