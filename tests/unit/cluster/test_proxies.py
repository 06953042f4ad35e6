"""Which proxy the variables name for a server, by the rules of Go's httpproxy."""

import pytest

from pic.cluster import proxies

PROXY, SERVER = "http://proxy:3128", "https://api.example.com:6443"


@pytest.mark.parametrize(
    ("server", "variables", "expected"),
    [
        (SERVER, {"https_proxy": "http://other"}, PROXY),
        (SERVER, {"HTTPS_PROXY": "proxy:3128"}, PROXY),
        (SERVER, {"HTTPS_PROXY": "", "HTTP_PROXY": PROXY, "ALL_PROXY": PROXY}, ""),
        ("http://api.example.com", {}, ""),
        ("https://localhost:6443", {}, ""),
        ("https://[::1]:6443", {}, ""),
        ("https://[::ffff:127.0.0.1]:6443", {}, ""),
        ("https://[::ffff:192.0.2.1]:6443", {}, PROXY),
        (SERVER, {"NO_PROXY": "a, Example.com"}, ""),
        (SERVER, {"NO_PROXY": "*.example.com"}, ""),
        (SERVER, {"NO_PROXY": ".api.example.com,ample.com"}, PROXY),
        (SERVER, {"NO_PROXY": "api.example.com:6443"}, ""),
        (SERVER, {"NO_PROXY": "api.example.com:443"}, PROXY),
        ("https://[fd00::1]", {"NO_PROXY": "[fd00::1]:443"}, ""),
        ("https://[fd00::1]", {"NO_PROXY": "fd00::/8"}, ""),
    ],
)
def test_the_proxy_of_a_server(server, variables, expected) -> None:
    assert proxies.choose_proxy(server, {"HTTPS_PROXY": PROXY, **variables}) == expected
