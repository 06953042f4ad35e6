"""Decides which host a domain and a subdomain make, and who has it already."""

from dev.pangolin_api import bodies, schema
from dev.pangolin_api.installation import Installation
from dev.pangolin_api.messages import Refusal, Row
from dev.pangolin_api.profiles import V1_22, V1_27, V1_29, Version
from dev.pangolin_api.store import Store

_PAID = (
    "It's available in Pangolin Enterprise Edition and paid Pangolin Cloud plans, not in the"
    " Community Edition."
)


def unlicensed(what: str, version: Version, field: str = "") -> Refusal:
    """Return the refusal of a feature that needs a licence, and that `field` may stand for."""
    if version >= V1_29 and field:
        used = f"This request uses a paid feature: {field} ({what})."
        return Refusal(403, f"{used} {_PAID} Nothing was changed.")
    if version >= V1_29:
        return Refusal(403, f"{what} is a paid feature. {_PAID}")
    plan = f"{what} are not supported on your current plan."
    return Refusal(403, f"{plan} Please upgrade to access this feature.")


def check_subdomain(installation: Installation, subdomain: str | None) -> None:
    """Refuse a subdomain that is no name, or a wildcard without a licence.

    Raises:
        Refusal: It is one of these.
    """
    if subdomain and subdomain != "*" and not bodies.NAME.fullmatch(subdomain.removeprefix("*.")):
        raise schema.invalid("Invalid subdomain")
    if subdomain and "*" in subdomain and not installation.licensed:
        raise unlicensed("Wildcard subdomains", installation.version)


def full_domain(store: Store, domain_id: str, subdomain: str | None) -> str:
    """Return the host in small letters.

    Pangolin does not check whether the domain belongs to the organisation.

    Raises:
        Refusal: The domain does not exist or is not verified, or the subdomain is not valid.
    """
    domain = store.domains.get(domain_id)
    if domain is None:
        raise Refusal(400, f"Domain with ID {domain_id} not found")
    if not domain["verified"]:
        raise Refusal(400, f"Domain with ID {domain_id} is not verified")
    if subdomain == "" and domain["type"] == "wildcard":
        raise schema.invalid("Invalid subdomain")
    base: str = domain["baseDomain"]
    has_subdomain = subdomain and domain["type"] != "cname"
    return (f"{subdomain}.{base}" if has_subdomain else base).lower()


def refuse_taken(installation: Installation, host: str, own: int | None) -> None:
    """Refuse a host that a resource of any organisation has, or the dashboard.

    From 1.22 until 1.27, a second resource of one host succeeds.

    Raises:
        Refusal: The host is taken; the message does not say by whom.
    """
    others = [row for number, row in installation.store.resources.items() if number != own]
    if not V1_22 <= installation.version < V1_27 and any(_is_at(row, host) for row in others):
        raise Refusal(409, "Resource with that domain already exists")
    if host == installation.dashboard:
        raise Refusal(409, "Resource domain cannot be the same as the dashboard domain")


def _is_at(row: Row, host: str) -> bool:
    taken: str = row["fullDomain"] or ""
    return taken == host or (taken.startswith("*.") and host.partition(".")[2] == taken[2:])
