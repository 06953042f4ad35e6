"""PANGOLIN_PROXY leads to Pangolin, and no error shows its password."""

from traceback import format_exception

import pytest

from pic.core.errors import PangolinError
from pic.core.pangolin_proxy import choose_proxy
from pic.run import https_probe
from pic.targets.pangolin_api import provisioning
from pic.targets.pangolin_api.client.connection import open_connection
from tests.support.facts import mentions
from tests.support.pangolin_client import QUICK
from tests.support.pangolin_proxy import PASSWORDS, behind_proxy


@pytest.fixture(scope="module")
def route():
    with behind_proxy() as route:
        yield route


def list_sites(route, url="", **environment):
    server, proxy = route.pangolin, choose_proxy(environment)
    connection = open_connection(url or route.url, server.key, QUICK, str(server.ca), proxy)
    assert not any(password in repr(connection) for password in PASSWORDS)
    return connection.send("GET", "/org/home/sites")


def read_error(route, url="", **environment):
    with pytest.raises(PangolinError) as raised:
        list_sites(route, url, **environment)
    with_causes = "".join(format_exception(raised.value))
    assert not any(password in with_causes for password in (*PASSWORDS, "made-up"))
    return str(raised.value)


def test_the_proxy_leads_to_pangolin_whose_certificate_is_still_verified(route):
    assert list_sites(route, PANGOLIN_PROXY=f"{route.proxy}/\n").status == 200
    other_name = route.url.replace("127.0.0.1", "127.0.0.2")
    assert mentions(read_error(route, other_name, PANGOLIN_PROXY=route.proxy), "certificate")


@pytest.mark.parametrize("variable", ["HTTPS_PROXY", "https_proxy"])
def test_the_proxy_of_other_programs_is_not_used_but_named(route, variable):
    environment = {variable: route.proxy, "PANGOLIN_PROXY": ""}

    assert list_sites(route, route.pangolin.url, **environment).status == 200
    assert mentions(read_error(route, **environment), variable, "PANGOLIN_PROXY")
    assert "PROXY" not in read_error(route)


def test_a_refused_login_is_blamed_on_the_proxy(route):
    wrong = route.proxy.replace("//", "//made-up")

    assert mentions(read_error(route, PANGOLIN_PROXY=wrong), "407", "PANGOLIN_PROXY")


def test_the_key_never_passes_a_proxy_unencrypted(route):
    plain = route.url.replace("https", "http")

    assert mentions(read_error(route, plain, PANGOLIN_PROXY=route.proxy), "API key")


@pytest.mark.parametrize(
    "url",
    [
        "me:made-up@127.0.0.1:1",
        "socks5://me:made-up@127.0.0.1:1",
        "http://made-up:1/2@127.0.0.1:1",
        "http://me:made-up",
        "http://me:[made-up@127.0.0.1:1",
        "http://me:made-up@127.0.0.1:99999",
    ],
)
def test_a_malformed_url_is_refused_without_being_quoted(route, url):
    assert mentions(read_error(route, PANGOLIN_PROXY=url), "PANGOLIN_PROXY", "URL")


def test_the_check_of_the_dashboard_takes_the_proxy(route):
    proxy = choose_proxy({"PANGOLIN_PROXY": route.proxy})

    with pytest.raises(PangolinError, match="status 404"):
        provisioning.check_endpoint(route.url, str(route.pangolin.ca), "--endpoint", proxy)


def test_a_proxy_that_is_down_proves_nothing_about_a_private_host(route):
    proxy = choose_proxy({"PANGOLIN_PROXY": route.url.replace("https", "http")})

    result = https_probe.make_prober(proxy=proxy)(route.url.removeprefix("https://"), "/")

    assert (result.is_inconclusive, result.is_unreachable) == (True, False)
