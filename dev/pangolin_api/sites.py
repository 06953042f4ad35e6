"""Creates and shows sites of the kind newt."""

from ipaddress import ip_address, ip_network

from dev.pangolin_api import schema
from dev.pangolin_api.installation import Installation
from dev.pangolin_api.messages import Answer, Refusal, Request, success
from dev.pangolin_api.profiles import V1_18
from dev.pangolin_api.schema import Field, Fields

_ORG_SUBNET = ip_network("100.90.128.0/24")
_NICE: Fields = {"niceId": Field("string", least=1, most=255)}
_CREATE: Fields = {
    "name": Field("string", required=True, least=1, most=255),
    "type": Field("string", required=True, choices=("newt", "wireguard", "local")),
    "exitNodeId": Field("number", least=1),
    **dict.fromkeys(("pubKey", "subnet", "newtId", "secret", "address"), Field("string")),
}


class Sites:
    """The handlers of sites."""

    def __init__(self, installation: Installation) -> None:
        self._installation, self._store = installation, installation.store

    def get(self, name: str, _: Request) -> Answer:
        """Return a site with the id of its newt, which the list of sites lacks."""
        newt = self._store.newts.get(int(name), {})
        row = self._store.sites[int(name)] | {"newtId": newt.get("newtId")}
        return success(row, "Site retrieved successfully")

    def pick_defaults(self, org: str, _: Request) -> Answer:
        """Propose a free address, without reserving it. The other proposals are not simulated."""
        defaults = {"clientAddress": self._find_free_address(org)}
        return success(defaults, "Site defaults chosen successfully")

    def create(self, org: str, request: Request) -> Answer:
        """Insert a site, and then its newt. On SQLite, the site stays if the newt's id is taken."""
        fields = {**_CREATE, **_NICE} if self._installation.version >= V1_18 else _CREATE
        body, store = schema.check(request.json, fields), self._store
        address = self._choose_address(org, body.get("address"))
        nice = body.get("niceId") or f"site-{store.next_id('niceId')}"
        if any((it["orgId"], it["niceId"]) == (org, nice) for it in store.sites.values()):
            raise Refusal(409, f"Nice ID {nice} already exists. Please choose a different one.")
        number = store.site(org, body["name"], body["type"], online=False)
        store.sites[number] |= {"niceId": nice, "address": address}
        newt = {
            "newtId": body.get("newtId") or f"newt{number}",
            "secret": body.get("secret") or f"secret{number}",
        }
        # Deleting a site deletes its newt.
        if any(
            it["newtId"] == newt["newtId"] for key, it in store.newts.items() if key in store.sites
        ):
            if self._installation.postgres:
                del store.sites[number]
            raise Refusal(500, "An error occurred")
        store.newts[number] = newt
        return success(store.sites[number] | newt, "Site created successfully", 201)

    def _choose_address(self, org: str, requested: str | None) -> str:
        """Return the address to store. Only a requested one gets the prefix length."""
        if not requested:
            return self._find_free_address(org)
        try:
            is_inside = ip_address(requested) in _ORG_SUBNET
        except ValueError as error:
            message = "Invalid address format. Please provide a valid IP notation."
            raise Refusal(400, message) from error
        if not is_inside:
            raise Refusal(400, "IP is not in the CIDR range of the subnet.")
        address = f"{requested}/{_ORG_SUBNET.prefixlen}"
        if table := self._list_addresses(org).get(address):
            raise Refusal(409, f"Subnet {address} already exists in {table}")
        return address

    def _find_free_address(self, org: str) -> str:
        taken = {address.partition("/")[0] for address in self._list_addresses(org)}
        return next(address for address in map(str, _ORG_SUBNET) if address not in taken)

    def _list_addresses(self, org: str) -> dict[str, str]:
        """Return each stored address of an organisation, with the table that has it."""
        addresses = {}
        for client in self._store.clients.values():
            if client["orgId"] == org:
                addresses[client["subnet"]] = "clients"
        for site in self._store.sites.values():
            if site["orgId"] == org and "address" in site:
                addresses[site["address"]] = "sites"
        return addresses
