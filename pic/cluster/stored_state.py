"""Keeps Pulumi's checkpoint in a ConfigMap, for jobs whose disk is thrown away."""

import base64
import hashlib
import lzma
from dataclasses import dataclass

from pic.cluster.listing import CORE, StatusError, Transport
from pic.core import wording
from pic.core.errors import ClusterError
from pic.core.json_values import as_map, as_str
from pic.settings.stack_file import shorten_stack_name

# The bytes that Kubernetes allows for the values of a ConfigMap.
LARGEST = 2**20
_KEY = "checkpoint.json.xz"


def make_state_name(stack: str, stack_id: str) -> str:
    """Return the name of the ConfigMap with a stack's state."""
    # Two stacks may share a name, and not every name of a stack is valid for a ConfigMap.
    digest = hashlib.sha256(f"{shorten_stack_name(stack)}/{stack_id}".encode()).hexdigest()
    return f"pic-state-{digest[:12]}"


@dataclass(frozen=True, slots=True)
class StoredState:
    """The ConfigMap of one stack. It has no label of the stack, which would make it a register.

    Attributes:
        advice: What to do if the cluster refuses a request.
    """

    transport: Transport
    namespace: str
    name: str
    advice: str = (
        "Check the job's --state-namespace, and that its account may get, create and patch"
        " ConfigMaps there"
    )

    def __str__(self) -> str:
        return f"ConfigMap {self.namespace}/{self.name}"

    @property
    def _path(self) -> str:
        return f"{CORE}/namespaces/{self.namespace}/configmaps/{self.name}"

    def read(self) -> bytes | None:
        """Return the checkpoint; None if the ConfigMap does not exist.

        Raises:
            ClusterError: The ConfigMap cannot be read, or is damaged.
        """
        try:
            response = self.transport.get(self._path)
        except StatusError as error:
            if error.status == 404:
                return None
            raise self._make_refusal_error("read", error) from error
        try:
            data = as_map(as_map(response, "the ConfigMap").get("binaryData"), "binaryData")
            return lzma.decompress(base64.b64decode(as_str(data.get(_KEY))))
        except (ValueError, lzma.LZMAError) as error:
            raise ClusterError(
                f"the state in {self} is damaged. Delete that ConfigMap, and the next run imports"
                " the hosts again"
            ) from error

    def write(self, checkpoint: bytes) -> None:
        """Store the checkpoint.

        Raises:
            ClusterError: The checkpoint is too large, or the cluster does not accept it.
        """
        packed = lzma.compress(checkpoint)
        if len(packed) > LARGEST:
            raise ClusterError(
                f"the state has {len(packed):,} bytes, and does not fit into {self}. Use a shared"
                f" state backend ({wording.format_command('help')} run-on-a-schedule#the-state)"
            )
        body = {
            "apiVersion": "v1",
            "kind": "ConfigMap",
            "metadata": {"name": self.name, "namespace": self.namespace},
            "binaryData": {_KEY: base64.b64encode(packed).decode()},
        }
        try:
            self.transport.request("APPLY", f"{self._path}?fieldManager=pic&force=true", body)
        except StatusError as error:
            raise self._make_refusal_error("save", error) from error

    def _make_refusal_error(self, action: str, error: StatusError) -> ClusterError:
        return ClusterError(f"cannot {action} the state in {self}: {error}. {self.advice}")
