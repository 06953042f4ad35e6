"""Creates labels, and attaches them to resources. They only sort the dashboard's lists."""

from dev.pangolin_api import schema
from dev.pangolin_api.installation import Installation
from dev.pangolin_api.messages import Answer, Refusal, Request, success
from dev.pangolin_api.schema import Field

_CREATE = dict.fromkeys(("name", "color"), Field("string", required=True, least=1))
_ATTACH = dict.fromkeys(("siteId", "resourceId", "siteResourceId", "clientId"), Field("number"))
_NO_ITEM = (
    "At least one of `siteId`, `resourceId`, `siteResourceId` or `clientId` should be provided."
)


class Labels:
    """The handlers of labels."""

    def __init__(self, installation: Installation) -> None:
        self._store = installation.store

    def create(self, org: str, request: Request) -> Answer:
        """Create a label."""
        number = self._store.next_id("label")
        row = {"labelId": number, **schema.check(request.json, _CREATE), "orgId": org}
        self._store.labels[number] = row
        return success({"label": row}, "Org Label created successfully", 201)

    def delete(self, _org: str, request: Request) -> Answer:
        """Delete a label, which all resources then lose."""
        del self._store.labels[self._find_label(request)]
        return success(None, "Label deleted successfully")

    def attach(self, _org: str, request: Request) -> Answer:
        """Attach a label to a public or a private resource. To do so twice changes nothing."""
        body = schema.check(request.json, _ATTACH)
        if not body:
            raise Refusal(400, _NO_ITEM)
        label = self._find_label(request)
        tables = {"resourceId": self._store.resources, "siteResourceId": self._store.private}
        for name in body.keys() & tables.keys():
            if body[name] not in tables[name]:
                raise Refusal(404, f"Resource with Id {body[name]} doesn't exist.")
            self._store.attached_labels.add((name, body[name], label))
        return success({}, "Label attached successfully")

    def _find_label(self, request: Request) -> int:
        number = int(request.path.partition("/label/")[2].partition("/")[0])
        if number not in self._store.labels:
            raise Refusal(404, f"Label with Id {number} not found")
        return number
