"""Describes a Secret with a password, a PIN or a basic login, but never holds its value."""

from collections.abc import Mapping
from dataclasses import dataclass
from typing import NamedTuple

# Only a Secret with this label and the value `true` is pic's to read.
LABEL = "pic.ingress.k8s.io/secret"
# The keys that a Secret needs for each kind of credential.
KEYS = {"password": ("password",), "pincode": ("pincode",), "basic_auth": ("username", "password")}


@dataclass(frozen=True, slots=True)
class Secret:
    """The version and the problems of a Secret that a source names, as a run has found them.

    Attributes:
        uid: Empty if it has a `problem`, or if a snapshot file has only its `warnings`.
        version: Its resourceVersion.
        problem: Why it serves no credential; empty if it may serve one.
        flaws: Why it does not serve a credential, with the remedy, by key of `access.CREDENTIALS`.
        advice: What to do about `problem`.
        is_unread: Whether `problem` is a failed request.
        is_forbidden: Whether the problem is that this account may not get it.
        warnings: Why visitors may fail to log in with it, with the remedy, by credential.
    """

    uid: str = ""
    version: str = ""
    problem: str = ""
    flaws: Mapping[str, str] = frozendict()
    is_forbidden: bool = False
    advice: str = ""
    is_unread: bool = False
    warnings: Mapping[str, str] = frozendict()

    def get_obstacle(self, credential: str) -> str:
        """Return why it cannot serve a credential; empty if it may."""
        return self.problem or self.flaws.get(credential, "")

    def serves(self, credential: str, stamp: Stamp) -> bool:
        """Say whether pic can write a credential from it, in the version that a stamp names."""
        is_same = (self.uid, self.version) == (stamp.uid, stamp.version)
        return is_same and not self.get_obstacle(credential)


class Stamp(NamedTuple):
    """Names one version of a Secret. As text, it is the value of a credential in `Access`.

    Attributes:
        uid: Empty, like `version`, if the run has not read the Secret, as a review need not.
    """

    namespace: str
    name: str
    uid: str = ""
    version: str = ""

    def __str__(self) -> str:
        return " ".join(filter(None, (self.secret, self.uid, self.version)))

    @property
    def secret(self) -> str:
        """Namespace and name."""
        return f"{self.namespace}/{self.name}"

    @property
    def title(self) -> str:
        """The name and the version of the Secret, as a report shows them."""
        if self.version:
            return f"Secret {self.secret} version {self.version}"
        return f"Secret {self.secret}"

    @classmethod
    def of(cls, text: str) -> Stamp:
        """Parse a stamp as `str` writes it: `NAMESPACE/NAME`, and then uid and version if known."""
        secret, *uid_and_version = text.split(" ")
        namespace, _, name = secret.partition("/")
        return cls(namespace, name, *uid_and_version[:2])
