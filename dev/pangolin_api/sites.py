"""Creates and shows sites of the kind newt."""

from dev.pangolin_api import schema
from dev.pangolin_api.installation import Installation
from dev.pangolin_api.messages import Answer, Refusal, Request, success
from dev.pangolin_api.profiles import V1_18
from dev.pangolin_api.schema import Field, Fields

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

    def create(self, org: str, request: Request) -> Answer:
        """Insert a site, and then its newt. On SQLite, the site stays if the newt's id is taken."""
        fields = {**_CREATE, **_NICE} if self._installation.version >= V1_18 else _CREATE
        body, store = schema.check(request.json, fields), self._store
        nice = body.get("niceId") or f"site-{store.next_id('niceId')}"
        if any((it["orgId"], it["niceId"]) == (org, nice) for it in store.sites.values()):
            raise Refusal(409, f"Nice ID {nice} already exists. Please choose a different one.")
        number = store.site(org, body["name"], body["type"], online=False)
        store.sites[number]["niceId"] = nice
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
