"""Keeps the id and the secret of a site's newt in a Secret.

Pangolin stores only a hash of the secret, so this Secret is the only copy. It has no owner and no
label of a release, which is why neither Helm nor Argo CD deletes it.
"""

import base64
import secrets
import string
from dataclasses import dataclass, field

from pic.cluster.listing import CORE, StatusError, Transport
from pic.core.errors import ClusterError
from pic.core.json_values import as_map, as_str_map

ID_KEY = "id"
SECRET_KEY = "secret"  # noqa: S105 - the name of a key
SITE_ANNOTATION = "pic.ingress.k8s.io/site"
# Pangolin's own values have these lengths and characters.
_ID_LENGTH = 15
_SECRET_LENGTH = 48
_ALPHABET = string.ascii_lowercase + string.digits
_NOT_FOUND = 404
_CONFLICT = 409


@dataclass(frozen=True, slots=True)
class NewtCredentials:
    """The id and the secret with which newt signs in to Pangolin.

    Attributes:
        site: The site that pic has seen with them, as `organisation/id`; empty before that.
    """

    id: str
    secret: str = field(repr=False)
    site: str = ""


def format_secret_name(site: str) -> str:
    """Return the name of the Secret of a site."""
    return f"newt-{site}"


@dataclass(frozen=True, slots=True)
class NewtSecret:
    """The Secret of one site. Each method raises `ClusterError` if the cluster refuses."""

    transport: Transport
    namespace: str
    name: str

    def __str__(self) -> str:
        return f"Secret {self.namespace}/{self.name}"

    def read(self) -> NewtCredentials | None:
        """Return the credentials; None if the Secret does not exist."""
        try:
            return self._parse_credentials(self.transport.get(f"{self._collection}/{self.name}"))
        except StatusError as error:
            if error.status == _NOT_FOUND:
                return None
            raise ClusterError(f"cannot read the {self}: {error}") from error

    def create(self) -> NewtCredentials:
        """Store new credentials, and return the credentials that the Secret then has."""
        values = {
            ID_KEY: _generate_random_text(_ID_LENGTH),
            SECRET_KEY: _generate_random_text(_SECRET_LENGTH),
        }
        body = {
            "apiVersion": "v1",
            "kind": "Secret",
            "metadata": {"name": self.name},
            "immutable": True,
            "data": {
                key: base64.b64encode(value.encode()).decode() for key, value in values.items()
            },
        }
        try:
            return self._parse_credentials(self.transport.request("POST", self._collection, body))
        except StatusError as error:
            # Another pod was quicker, and may have given its credentials to Pangolin.
            if error.status == _CONFLICT and (theirs := self.read()):
                return theirs
            raise ClusterError(f"cannot create the {self}: {error}") from error

    def record_site(self, site: str) -> None:
        """Note which site has the credentials."""
        patch = {"metadata": {"annotations": {SITE_ANNOTATION: site}}}
        try:
            self.transport.request("PATCH", f"{self._collection}/{self.name}", patch)
        except StatusError as error:
            raise ClusterError(f"cannot annotate the {self}: {error}") from error

    @property
    def _collection(self) -> str:
        return f"{CORE}/namespaces/{self.namespace}/secrets"

    def _parse_credentials(self, response: object) -> NewtCredentials:
        body = as_map(response, "the Secret")
        data = as_str_map(body.get("data"), "data")
        newt, secret = (
            base64.b64decode(data.get(key, "")).decode(errors="replace")
            for key in (ID_KEY, SECRET_KEY)
        )
        if not (newt and secret):
            raise ClusterError(
                f"the {self} lacks the key {ID_KEY} or {SECRET_KEY}, so add the credentials of"
                " newt to it, or choose another name for the site"
            )
        metadata = as_map(body.get("metadata"), "metadata")
        annotations = as_str_map(metadata.get("annotations"), "annotations")
        return NewtCredentials(newt, secret, annotations.get(SITE_ANNOTATION, ""))


def _generate_random_text(length: int) -> str:
    return "".join(secrets.choice(_ALPHABET) for _ in range(length))
