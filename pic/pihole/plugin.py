"""Serves the provider of DNS records: `python -m pic.pihole.plugin ENGINE_ADDRESS`."""

import gc
import os
from collections.abc import Mapping
from contextlib import AbstractContextManager

if __name__ == "__main__":
    # The imports make many objects and no garbage. `serving` turns the collector on again.
    gc.disable()

from pic.core import pod_wording, wording
from pic.settings.parse import Settings
from pic.targets.base import serving
from pic.targets.pihole.client import connect
from pic.targets.pihole.client.protocol import LocalRecords
from pic.targets.pihole.provider.batching import Owned, choose_window
from pic.targets.pihole.provider.provider import OpenSession, PiholeProvider


def make_session_opener(environment: Mapping[str, str]) -> OpenSession:
    """Return a function that opens a session with the password of the environment."""

    def open_session(
        settings: Settings, cluster_id: str, owned: Owned
    ) -> AbstractContextManager[LocalRecords]:
        return connect.open_session(settings, cluster_id, environment, owned)

    return open_session


def main(environment: Mapping[str, str]) -> None:
    """Serve until the engine ends.

    The engine passes its own address as an argument, for log lines that this provider does not
    send.
    """
    wording.set_renderer(pod_wording.make_inherited_renderer(environment))
    window = choose_window(environment.get("PULUMI_PARALLEL", ""))
    serving.run_provider(PiholeProvider(make_session_opener(environment), window))


if __name__ == "__main__":
    main(os.environ)
