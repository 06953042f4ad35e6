"""A simulated Pangolin whose address answers only through a CONNECT proxy with a login."""

import socket
from base64 import b64encode
from contextlib import contextmanager
from typing import NamedTuple
from urllib.parse import quote, urlsplit

from dev.pangolin_api import Pangolin
from tests.support.identities import PROXY_PASSWORD, PROXY_USER, Proxy, serving

# The password as it is, as a URL has it, and as the proxy gets it.
PASSWORDS = (
    PROXY_PASSWORD.decode(),
    quote(PROXY_PASSWORD),
    b64encode(PROXY_USER + b":" + PROXY_PASSWORD).decode(),
)


class ProxiedRoute(NamedTuple):
    pangolin: Pangolin
    url: str
    proxy: str


@contextmanager
def behind_proxy():
    with Pangolin(tls=True) as pangolin, socket.socket() as closed:
        # Nothing listens on this port, and the proxy leads to Pangolin whatever it is asked for.
        closed.bind(("127.0.0.1", 0))
        url = f"https://127.0.0.1:{closed.getsockname()[1]}"
        with serving(Proxy, target=("127.0.0.1", urlsplit(pangolin.url).port)) as server:
            login = f"{PROXY_USER.decode()}:{quote(PROXY_PASSWORD)}"
            yield ProxiedRoute(pangolin, url, f"http://{login}@127.0.0.1:{server.server_port}")
