"""The dashboard's address works or gets advice, and a valid key never gets the blame."""

import pytest

from dev.pangolin_api import V1_27, Pangolin
from pic.core.errors import DashboardError, FailureClass, PangolinError
from pic.settings.parse import parse
from pic.targets.pangolin_api import reading
from pic.targets.pangolin_api.client.errors import NoRouteError
from tests.support.publishing import settings_for

MOUNT = "/api/v1/integration"


@pytest.fixture
def server():
    with Pangolin(has_api_host=False) as pangolin:
        yield pangolin


def read(server, path, segment="", key=""):
    environment = {"PANGOLIN_API_KEY": key or server.key}
    return reading.fetch_published(settings_for(server.url + path), environment, None, segment)


@pytest.mark.parametrize("path", [MOUNT, f"{MOUNT}/", f"{MOUNT}/v1"])
def test_the_address_of_the_api_is_taken_as_it_is(server, path):
    assert [site.name for site in read(server, path).sites] == ["Home"]


@pytest.mark.parametrize("segment", ["", "public-resource"], ids=["first run", "later run"])
@pytest.mark.parametrize("path", ["", "/api", "/api/v1", "/home/settings"])
def test_any_other_address_of_the_dashboard_gets_the_one_to_use(server, path, segment):
    with pytest.raises(DashboardError, match=f"is {server.integration_url}$"):
        read(server, path, segment)


@pytest.mark.parametrize("segment", ["", "public-resource"], ids=["first run", "later run"])
@pytest.mark.parametrize("path", ["", MOUNT])
def test_an_older_dashboard_gets_the_steps_that_turn_the_api_on(server, path, segment):
    server.version = V1_27

    with pytest.raises(DashboardError, match="enable_integration_api") as caught:
        read(server, path, segment)

    assert (caught.value.api_url, caught.value.kind) == ("", FailureClass.INVALID)


def test_a_wrong_key_is_still_named(server):
    with pytest.raises(PangolinError, match="does not accept the key"):
        read(server, MOUNT, key="wrong.key")


@pytest.mark.parametrize("method", ["GET", "PUT"])
def test_a_route_that_the_edition_lacks_is_no_fault_of_the_key(server, method):
    settings = settings_for(server.integration_url)
    reader = reading.open_reader(settings, {"PANGOLIN_API_KEY": server.key}, None)

    with pytest.raises(NoRouteError):
        reader.send_request(method, "/org/home/idp", "listIdps")


@pytest.mark.parametrize(
    ("variable", "warnings"), [("https://p.example.com/", 0), ("https://api.example.com", 1)]
)
def test_the_dashboard_in_the_variable_agrees_with_the_address_that_was_found(variable, warnings):
    _, notices = parse({"pangolinUrl": f"https://p.example.com{MOUNT}"}, {"PANGOLIN_URL": variable})

    assert len(notices) == warnings
