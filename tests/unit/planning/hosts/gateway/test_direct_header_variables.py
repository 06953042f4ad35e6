"""Tests which headers of a route count as credentials, and which values as variables."""

import pytest

from dev.gateway_api.objects import HOST, filtered, gateway, route
from pic.model.notices import Reason
from tests.support.routes import EXPOSED, THROUGH, World

REQUEST, RESPONSE = "RequestHeaderModifier", "ResponseHeaderModifier"


def planned(name, value, kind=REQUEST, **settings):
    world = World(targets="pangolin-api", **settings)
    hosts = world.see(gateway(), route(filtered(kind, set=[{"name": name, "value": value}])))
    return hosts, world


@pytest.mark.parametrize(
    "name",
    [
        *("Authorization", "Proxy-Authorization", "Cookie", "Set-Cookie", "X-Api-Key", "apikey"),
        *("X-APIKEY", "x_auth", "X-OAuth2", "X-AuthToken", "X-CSRFToken", "X-Sessionid", "X-JWT"),
        *("X-Client-Secret", "X-Db-Pass", "X-Passphrase", "X-Credentials", "X-Hub-Signature-256"),
        *("X-Accesskeyid", "X-KeyMaterial", "X-ToKeN", "X-Basicauth", "X-Secretvalue"),
    ],
)
def test_a_credential_refuses_the_route_and_is_not_shown(name):
    hosts, world = planned(name, "hush")

    assert (hosts, [it.reason for it in world.plan.notices]) == ({}, [Reason.ROUTE_UNSUPPORTED])
    assert "hush" not in repr((world.plan, world.snapshot))


@pytest.mark.parametrize(
    "name",
    [
        *("Access-Control-Allow-Credentials", "access-control-allow-credentials", "X-Author"),
        *("WWW-Authenticate", "X-Bypass-Cache", "X-Keycloak-Realm", "X-Passenger", "X-Monkey"),
        *("X-Tokenizer", "X-Secretary", "X-Authority", "Surrogate-Key", "X-Passthrough"),
    ],
)
def test_a_part_of_another_word_and_a_public_header_are_no_credentials(name):
    hosts, world = planned(name, "true", RESPONSE)

    assert (hosts, world.notices) == (EXPOSED, [])
    assert world.plan.resources[0].spec.access.response_headers == (f"{name}: true",)


@pytest.mark.parametrize("kind", [REQUEST, RESPONSE])
@pytest.mark.parametrize(
    "variable",
    [
        *("%DOWNSTREAM_REMOTE_ADDRESS_WITHOUT_PORT%", "%HOSTNAME%", "%REQ(x-id?:path):10%"),
        *("$remote_addr", "${host}", "$(headers.host)", "%[src]", "%{REMOTE_ADDR}"),
        *("{client_region}", "{http.request.host}"),
    ],
)
def test_a_variable_gets_a_warning_with_the_way_out(variable, kind):
    hosts, world = planned("X-From", f"for={variable};", kind)

    (notice,) = world.plan.notices
    assert (hosts, notice.reason) == (EXPOSED, Reason.TARGET_CANNOT)
    assert all(it in notice.message for it in ("X-From", variable, "target: gateway"))


@pytest.mark.parametrize(
    "value",
    [
        "100%",
        "/%C3%BCBER%20uns%E2%80%A6",
        "$5",
        '{"a_b": 1}',
        "/items/{id}",
        "<https://a.org>; a=b",
    ],
)
def test_ordinary_text_is_no_variable(value):
    hosts, world = planned("X-Note", value)

    assert (hosts, world.notices) == (EXPOSED, [])


def test_a_gateway_that_gets_the_requests_fills_in_its_variables():
    hosts, world = planned("X-Real-IP", "%DOWNSTREAM_REMOTE_ADDRESS%", gateways=[THROUGH])

    assert HOST in hosts
    assert not [it for it in world.notices if "X-Real-IP" in it]
