"""Reads a credential for the provider, from the cluster that the Kubernetes plugin reaches."""

import contextlib
from collections.abc import Mapping
from threading import Lock

from pic.cluster import connection, secrets
from pic.cluster.access import resolve_access
from pic.core.errors import FailureClass, PangolinError, PicError
from pic.engine.drive import private_kubeconfig
from pic.model.access_control.secrets import Stamp
from pic.settings.parse import Settings


class Secrets:
    """Connects when the first value is needed, so a refresh or a destroy needs no cluster.

    Args:
        kubeconfig: A path or the content of one; empty for the usual places.
        context: Empty for the current one.
        environment: Holds KUBECONFIG, or the address of the API server in a pod.
    """

    def __init__(self, kubeconfig: str, context: str, environment: Mapping[str, str]) -> None:
        self._kubeconfig = kubeconfig
        self._context = context
        self._environment = environment
        self._lock = Lock()
        self._transport: connection.Transport | None = None

    def __call__(self, credential: str, stamp: str) -> secrets.Login:
        """Return a credential from the stamped version of a Secret, whose uid proves the cluster.

        Raises:
            PangolinError: It cannot be read.
        """
        try:
            return secrets.read_credential(self._connect_once(), Stamp.of(stamp), credential)
        except PicError as error:
            # The client would try a passing failure again, and a stamp never comes back.
            raise PangolinError(str(error), kind=FailureClass.INVALID) from None

    def _connect_once(self) -> connection.Transport:
        with self._lock, contextlib.ExitStack() as stack:
            if self._transport is None:
                path = self._kubeconfig
                if private_kubeconfig.is_content(path):
                    path = str(stack.enter_context(private_kubeconfig.write_temporary_file(path)))
                settings = Settings(kubeconfig=path, context=self._context)
                access = resolve_access(settings, self._environment, in_subprocess=True)
                self._transport = connection.connect_to_cluster(access)
            return self._transport
