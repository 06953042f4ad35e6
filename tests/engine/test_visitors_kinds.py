"""Visitors meet locks, ports, several sites, a take-over and a private host in a real Pangolin.

tests/README.md says what these tests need.
"""

import http.client
import os
import shlex
import signal
import subprocess
from collections.abc import Iterator
from contextlib import ExitStack, closing
from dataclasses import replace
from pathlib import Path

import pytest

from dev.pangolin_api.real import listing
from pic.planning.sources.annotations import PREFIX
from tests.engine.visited_site import Site, needs_proxy, open_site, variable
from tests.engine.visiting import LOGIN, NO_ROUTE, REFUSED, Member, Proxy, echoing, unlocked
from tests.support.waiting import is_gone, until

pytestmark = needs_proxy

# The values of each lock, before and after a rotation.
VALUES = {
    "password": ("first-open-sesame", "second-open-sesame"),
    "pincode": ("731942", "058613"),
    "basic-auth": ("first-basic-word", "second-basic-word"),
}
USER = "visitor"


@pytest.fixture
def site(plane, tools, tmp_path) -> Iterator[Site]:
    with open_site(plane, tools, tmp_path) as site:
        yield site


def put_secrets(site: Site, turn: int) -> None:
    for lock, values in VALUES.items():
        data = {"username": USER, "password": values[turn]}
        site.secret(lock, data if lock == "basic-auth" else {lock: values[turn]})


def with_locks(site: Site) -> None:
    """Publish a host for each lock, which is its only login."""
    site.stage.settings(readSecrets=True)
    put_secrets(site, 0)
    for lock in VALUES:
        site.ingress(lock, {f"{lock}-secret-ref": lock})
    site.up()
    site.finds({("password", "/"): LOGIN, ("pincode", "/"): LOGIN, ("basic-auth", "/"): REFUSED})


def session(site: Site, word: str, lock: str, value: str) -> str:
    token = unlocked(variable("DASHBOARD"), site.id_of(word), lock, value)
    return token and site.proxy.session(site.host(word), token)


def passing(site: Site, turn: int) -> list[str]:
    """Return the locks that let a visitor in who knows the values of a turn."""

    def visit(lock: str, value: str) -> str:
        if lock == "basic-auth":
            return site.proxy.visit(site.host(lock), basic=f"{USER}:{value}")
        return site.proxy.visit(site.host(lock), cookie=session(site, lock, lock, value))

    return [lock for lock, values in VALUES.items() if visit(lock, values[turn]) == "a /"]


def test_the_right_value_passes_a_wrong_one_does_not_and_sessions_outlast_other_changes(site):
    with_locks(site)

    assert (passing(site, 0), passing(site, 1)) == ([*VALUES], [])
    response, _ = site.proxy.get(site.host("basic-auth"), "/")
    assert response.getheader("WWW-Authenticate", "").startswith("Basic")
    assert site.up().is_idle

    cookie = session(site, "password", "password", VALUES["password"][0])
    site.ingress("password", {"password-secret-ref": "password"}, (("/", "Prefix", "b"),))
    site.up()
    until(lambda: site.proxy.visit(site.host("password"), cookie=cookie) == "b /", "b answers")
    assert site.stage.pic("drift", "--expect-no-changes").code == 0


def test_a_rotation_has_no_open_moment(site):
    with_locks(site)
    put_secrets(site, 1)

    with ExitStack() as stack:
        seen = [stack.enter_context(site.proxy.visited(site.host(it), 0.02)) for it in VALUES]
        assert site.stage.pic("up").code == 0
        site.finds({("password", "/"): LOGIN, ("pincode", "/"): LOGIN})
        basic = f"{USER}:{VALUES['basic-auth'][1]}"
        until(lambda: site.proxy.visit(site.host("basic-auth"), basic=basic) == "a /", "it opens")

    assert [set(it) for it in seen] == [{LOGIN, REFUSED}, {LOGIN, REFUSED}, {REFUSED}]
    assert (passing(site, 0), passing(site, 1)) == ([], [*VALUES])
    assert site.up().is_idle


def test_tcp_and_udp_echo_until_their_service_is_disabled(site):
    ports, stage = variable("PORTS").split(","), site.stage
    stage.settings(portPolicy={stage.name: ports})
    with ExitStack() as stack:
        rows, options = [], {}
        for protocol, _, public in (it.partition(":") for it in ports):
            number = stack.enter_context(echoing(protocol))
            rows.append({"name": protocol, "port": number, "protocol": protocol.upper()})
            options[f"{PREFIX}{protocol}-ports"] = f"{public}:{protocol}"
        spec = {"type": "ExternalName", "externalName": "localhost", "ports": rows}
        stage.cluster.apply("Service", stage.name, "echo", spec, options)
        site.up()

        until(lambda: all(map(site.proxy.echoes, ports)), "each port echoes")
        assert site.up().is_idle
        assert stage.pic("drift", "--expect-no-changes").code == 0

        options[f"{PREFIX}enabled"] = "false"
        stage.cluster.apply("Service", stage.name, "echo", spec, options)
        site.up()
        until(lambda: not any(map(site.proxy.echoes, ports)), "no port echoes")


# Pangolin takes two minutes to miss a site that has not said goodbye, and a health check dies with
# its newt. Only a proxy that tries the other site bridges that time.
@pytest.mark.parametrize(
    ("end", "name"), [(signal.SIGTERM, "PROXY"), (signal.SIGKILL, "PROXY_RETRYING")]
)
def test_requests_succeed_again_when_one_of_two_sites_ends(site, end, name):
    pid, start = Path(variable("NEWT_PID")), shlex.split(variable("NEWT_START"))
    variable(name)
    proxy = replace(Proxy.of(name=f"PANGOLIN_TEST_{name}"), patience=5)

    def online() -> list[str]:
        listed = site.api("GET", f"/org/{site.real.org}/sites")["sites"]
        return [it["niceId"] for it in listed if it["online"]]

    # A newt that has just started counts as online only after its first ping.
    until(lambda: len(online()) > 1, "two sites are online", 90, longest_pause=1)
    sites = online()[:2]
    site.ingress("two", {"tunnel-name": ", ".join(sites)})
    site.up()
    targets = f"/resource/{site.id_of('two')}/targets"

    def are_healthy() -> bool:
        return [it["hcHealth"] for it in site.api("GET", targets)["targets"]] == ["healthy"] * 2

    until(are_healthy, "both sites are healthy", 60, longest_pause=1)
    with proxy.visited(site.host("two")) as answers:
        # Long enough for the proxy to have asked for its routes again.
        until(lambda: answers[-40:] == ["a /"] * 40, "both sites serve", 60)
        assert site.up().is_idle
        number = int(pid.read_text())
        os.kill(number, end)
        try:
            until(lambda: is_gone(number), "newt has ended")
            answers.clear()
            until(lambda: answers[-5:] == ["a /"] * 5, "requests succeed again", 30)
            site.ingress("two", {"tunnel-name": ", ".join(sites)}, (("/", "Prefix", "b"),))
            site.up()
            until(lambda: answers[-5:] == ["b /"] * 5, "a change does not wait for that site")
        finally:
            subprocess.run(start, check=True, timeout=120)
    until(are_healthy, "the site is back", 60, longest_pause=1)


def test_a_take_over_has_no_gap_and_keeps_password_and_sessions(site):
    domain = next(it for it in site.real.rows("domains") if it["baseDomain"] == site.domain)
    target = {"siteId": site.real.rows("sites")[0]["siteId"], "method": "http"}
    ids = {}
    for word, ip, service in (("open", "127.0.0.1", "b"), ("locked", "localhost", "a")):
        body = {"name": "By hand", "http": True, "protocol": "tcp", "subdomain": word}
        body["domainId"] = domain["domainId"]
        ids[word] = site.api("PUT", f"/org/{site.real.org}/resource", body)["resourceId"]
        path = f"/resource/{ids[word]}"
        site.api("POST", path, {"sso": False})
        site.api("PUT", f"{path}/target", {**target, "ip": ip, "port": site.port_of(service)})
        site.ingress(word, {})
    site.api("POST", f"/resource/{ids['locked']}/password", {"password": "set by hand"})
    site.finds({("open", "/"): "b /", ("locked", "/"): LOGIN})
    cookie = session(site, "locked", "password", "set by hand")
    site.stage.settings(takeOver=[site.host(word) for word in ids])

    with ExitStack() as stack:
        seen = [stack.enter_context(site.proxy.visited(site.host(it), 0.05)) for it in ids]
        site.up()
        until(lambda: seen[0][-20:] == ["a /"] * 20, "the backend of the Ingress answers")

    assert [set(it) for it in seen] == [{"a /", "b /"}, {LOGIN}]
    assert {word: site.id_of(word) for word in ids} == ids
    assert site.proxy.visit(site.host("locked"), cookie=cookie) == "a /"
    assert site.up().is_idle


def test_a_private_host_answers_the_client_of_its_user_and_not_the_internet(site, tmp_path):
    olm, member = variable("OLM"), Member.of()
    if member is None:
        pytest.skip("no user can sign in: set PANGOLIN_TEST_USER and what goes with it")
    site.ingress("inside", {"visibility": "private", "sso-users": member.email})
    site.ingress("outside", {})
    site.up()
    (row,) = site.api("GET", listing(site.real.org, "site-resources"))["siteResources"]

    def answers() -> bool:
        with closing(http.client.HTTPConnection(row["aliasAddress"], timeout=2)) as connection:
            try:
                connection.request("GET", "/", headers={"Host": site.host("inside")})
                return connection.getresponse().read() == b"a /"
            except OSError, http.client.HTTPException:
                return False

    site.finds({("outside", "/"): "a /", ("inside", "/"): NO_ROUTE})
    with member.connected(olm, site.real.org, tmp_path):
        until(answers, "the client reaches the backend", 60, longest_pause=1)
        assert site.up().is_idle

        site.ingress("inside", {"visibility": "private", "sso-roles": "Ops"})
        site.up()
        until(lambda: not answers(), "the user is out", 60, longest_pause=1)
