"""Notes in the cluster that a watcher deploys a stack, so that `pic destroy` can tell.

The note is a ConfigMap beside the register. A Lease would not do: a watcher outside a pod holds
none, and the account that destroys may neither read one nor know its namespace.
"""

from contextlib import suppress
from dataclasses import dataclass, field
from datetime import timedelta

from pic.cluster.listing import CORE, StatusError, Transport
from pic.core import logs, wording
from pic.core.errors import ClusterError, RefusedError
from pic.core.json_values import MalformedError, as_map, as_str
from pic.core.logs import Log
from pic.model import names
from pic.model.register import has_expired
from pic.model.resource_types import FIELD_MANAGER
from pic.run.stack_config import StackConfig
from pic.settings.kinds import CONFIG_MAP, choose_register_namespace
from pic.settings.stack_file import PROJECT

# A watcher that was killed leaves its note, which counts for three periods.
RENEWAL_SECONDS = 30.0
VALID = timedelta(seconds=3 * RENEWAL_SECONDS)
_NOT_FOUND = 404


@dataclass
class Presence:
    """The note of one stack. A stack without a register has none."""

    transport: Transport
    config: StackConfig
    log: Log = logs.log
    _has_warned: bool = field(default=False, init=False)

    def announce(self, watcher: str) -> None:
        """Write the note, or renew it; `watcher` says where the process runs. This never fails."""
        body = {
            "apiVersion": "v1",
            "kind": CONFIG_MAP,
            "metadata": {"name": self._name, "labels": {names.WATCHER_LABEL: self._stack}},
            "data": {"watcher": watcher, "renewed": self.transport.now()},
        }
        try:
            self._send_request("APPLY", f"?fieldManager={FIELD_MANAGER}&force=true", body)
        except (StatusError, ClusterError) as error:
            if not self._has_warned:
                self.log(
                    logs.WARN,
                    f"{wording.format_command('destroy')} may not notice this watcher: {error}",
                )
            self._has_warned = True
        else:
            self._has_warned = False

    def withdraw(self) -> None:
        """Delete the note. If that fails, it expires instead."""
        with suppress(StatusError, ClusterError):
            self._send_request("DELETE")

    def require_no_watcher(self) -> None:
        """Let a destroy go on only if no watcher would undo it.

        Raises:
            RefusedError: A watcher runs.
        """
        try:
            data = as_map(as_map(self._send_request("GET"), "the note").get("data"), "data")
        except (StatusError, ClusterError, MalformedError) as error:
            if not (isinstance(error, StatusError) and error.status == _NOT_FOUND):
                self.log(logs.WARN, f"pic cannot tell whether a watcher of the stack runs: {error}")
            return
        renewed = as_str(data.get("renewed"))
        if renewed and not has_expired(renewed, self.transport.now(), VALID):
            raise RefusedError(
                f"A watcher deploys this stack ({as_str(data.get('watcher'))}, last seen at"
                f" {renewed}), and would expose every host again. Nothing was deleted.\n"
                f"Stop the watcher, and run {wording.format_command('destroy')} again."
                f" If the watcher was killed, wait until {VALID.seconds} s after it was last seen."
            )

    @property
    def _stack(self) -> str:
        return self.config.label.removeprefix(f"{PROJECT}.")

    @property
    def _name(self) -> str:
        return names.make_stack_object_name(self._stack, "watcher")

    def _send_request(self, method: str, query: str = "", body: object = None) -> object:
        namespace = choose_register_namespace(self.config.settings)
        path = f"{CORE}/namespaces/{namespace}/configmaps/{self._name}{query}"
        return self.transport.request(method, path, body) if namespace else None
