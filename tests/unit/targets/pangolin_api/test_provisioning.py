"""Tests that a site is created once, and that no failure loses the credentials of its newt."""

import base64
import json
import re

import pytest

from dev.pangolin_api import V1_17, Fault, Pangolin
from pic.cluster import listing
from pic.cluster.newt_secrets import NewtSecret
from pic.core.errors import ClusterError, PangolinError, SettingsError
from pic.settings.parse import Settings
from pic.targets.pangolin_api import provisioning
from tests.support.api import Answer, serving
from tests.support.publishing import settings_for
from tests.support.stored import Stored
from tests.support.wording import says


class World:
    def __init__(self, api, server, folder):
        self.api, self.server, self.stored = api, server, Stored(api)
        environment = {"KUBECONFIG": api.kubeconfig(folder / "config")}
        self.secret = NewtSecret(listing.connect(Settings(), environment), "pic", "newt-edge")
        self.reader = provisioning.connect_to_pangolin(
            settings_for(server.url), {"PANGOLIN_API_KEY": server.key}
        )

    def provide(self):
        return provisioning.ensure_site(self.reader, "edge", self.secret)

    @property
    def site(self):
        (site,) = (it for it in self.server.store.sites.values() if it["niceId"] != "home")
        return site

    @property
    def body(self):
        return self.stored.named("secrets")["newt-edge"]

    def newt_can_connect(self):
        stored = {key: base64.b64decode(it).decode() for key, it in self.body["data"].items()}
        known = self.server.store.newts[self.site["siteId"]]
        return stored == {"id": known["newtId"], "secret": known["secret"]}


@pytest.fixture
def world(tmp_path):
    with serving() as api, Pangolin() as server:
        yield World(api, server, tmp_path)


def test_a_site_is_created_once_with_the_credentials_of_the_secret(world):
    assert [world.provide(), world.provide()] == [True, False]

    assert world.newt_can_connect()
    assert world.server.writes == ["PUT /org/home/site"]
    assert (world.site["niceId"], world.site["type"]) == ("edge", "newt")
    # With an owner or the label of a release, Kubernetes, Helm or Argo CD would delete it.
    assert not {"ownerReferences", "labels"} & world.body["metadata"].keys()


@pytest.mark.parametrize("effect", [False, True], ids=["before the site", "after the site"])
def test_a_create_without_an_answer_is_finished_by_the_next_start(world, effect):
    world.server.inject(Fault("drop", effect, "PUT"))

    with pytest.raises(PangolinError):
        world.provide()
    world.provide()

    assert world.newt_can_connect()


@pytest.mark.parametrize(("method", "sites"), [("GET", 1), ("POST", 1), ("PATCH", 2)])
def test_a_failure_of_the_cluster_is_repaired_by_the_next_start(world, method, sites):
    world.stored.forbidden = {method}
    with pytest.raises(ClusterError, match="Secret pic/newt-edge"):
        world.provide()
    assert len(world.server.store.sites) == sites

    world.stored.forbidden = set()
    world.provide()

    assert world.newt_can_connect()


def test_two_pods_at_once_share_one_secret_and_one_site(world):
    first = world.secret.create()
    # The other pod creates the site between this one's list and its create.
    world.server.inject(Fault("answer", effect=True, method="PUT", status=409))

    world.provide()

    assert world.secret.create().secret == first.secret
    assert world.newt_can_connect()


def test_a_site_gets_a_free_address_with_the_prefix_length_that_newt_needs(world):
    world.server.store.sites[1]["address"] = "100.90.128.0/24"
    world.server.store.client("home", "laptop")

    world.provide()

    assert world.site["address"] == "100.90.128.2/24"


def answer_defaults(world, status, body, times):
    for _ in range(times):
        world.server.inject(Fault("answer", path=".*/pick-site-defaults", status=status, body=body))


def propose_taken_address(world, times):
    world.server.store.sites[1]["address"] = "100.90.128.0/24"
    answer_defaults(world, 200, {"data": {"clientAddress": "100.90.128.0"}}, times)


def test_an_address_that_was_taken_meanwhile_is_replaced(world):
    propose_taken_address(world, times=1)

    world.provide()

    assert (world.site["address"], len(world.server.writes)) == ("100.90.128.1/24", 2)


def test_a_conflict_that_lasts_is_shown(world):
    propose_taken_address(world, times=3)

    with pytest.raises(PangolinError, match="already exists in sites"):
        world.provide()


def test_a_pangolin_without_an_exit_node_still_gets_the_site(world, caplog):
    answer_defaults(world, 500, {"message": "No available exit node"}, times=2)

    world.provide()

    assert world.site["address"] == "100.90.128.0"
    assert says(caplog.messages, "private hosts", "gerbil")


def test_another_failure_to_get_an_address_creates_no_site(world):
    answer_defaults(world, 500, {"message": "An error occurred"}, times=2)

    with pytest.raises(PangolinError, match="pick-site-defaults"):
        world.provide()

    assert world.server.writes == []


def test_a_site_without_its_secret_stops_every_start(world):
    world.provide()
    world.stored.objects.clear()

    for _ in range(2):
        with pytest.raises(SettingsError) as raised:
            world.provide()

    assert says(raised.value, "edge", "pic/newt-edge")
    assert (world.stored.objects, len(world.server.writes)) == ({}, 1)


def test_a_site_that_was_deleted_in_the_dashboard_comes_back_for_the_running_newt(world):
    world.provide()
    data = world.body["data"]
    del world.server.store.sites[world.site["siteId"]]

    assert [world.provide(), world.provide()] == [True, False]
    assert world.newt_can_connect()
    assert world.body["data"] == data


def test_a_stranger_with_the_number_of_a_lost_site_is_not_taken_for_it(world):
    world.secret.create()
    world.secret.record_site("home/1")

    assert [world.provide(), world.provide()] == [True, False]
    assert world.newt_can_connect()


def test_a_site_that_is_restored_under_an_earlier_number_is_kept(world):
    world.provide()
    world.secret.record_site("home/9")

    assert world.provide() is False
    assert world.secret.read().site == f"home/{world.site['siteId']}"


def test_a_stranger_with_the_number_and_the_name_is_refused(world):
    world.provide()
    world.server.store.newts[world.site["siteId"]]["newtId"] = "other"

    with pytest.raises(SettingsError, match="deleted site"):
        world.provide()


def test_a_key_that_may_not_get_sites_works_and_does_not_guess(world):
    world.server.forbid("getSite")
    assert [world.provide(), world.provide()] == [True, False]
    world.site.update(niceId="border", name="Border")

    with pytest.raises(SettingsError) as raised:
        world.provide()

    assert says(raised.value, "border", "Get Site")


@pytest.mark.parametrize("change", ["renamed", "replaced", "other organisation"])
def test_the_credentials_of_another_site_create_nothing(world, change):
    world.provide()
    if change == "renamed":
        world.site.update(niceId="border", name="Border")
    elif change == "replaced":
        del world.server.store.sites[world.site["siteId"]]
        world.server.store.site("home", "edge")
    else:
        world.secret.record_site("acme/2")

    with pytest.raises(SettingsError) as raised:
        world.provide()

    assert says(raised.value, "pic/newt-edge")
    assert len(world.server.writes) == 1


def test_a_secret_without_credentials_is_not_overwritten(world):
    world.secret.create()
    del world.body["data"]["secret"]

    with pytest.raises(ClusterError) as raised:
        world.provide()

    assert says(raised.value, "pic/newt-edge", "secret")
    assert world.server.writes == []


RANDOM = "k3v9x0q7w2m5z8j1c4b6n0d3f7g9h2l5p8r1s4t6u0y3a7e9"
ECHOES = {
    "whole": RANDOM,
    "quoted twice": json.dumps(json.dumps({"secret": RANDOM}, separators=(",", ":"))),
    "in a URL": f"secret%3D%22{RANDOM[:20]}%22",
    "in HTML": f"&quot;{RANDOM[:20]}&quot;",
    "cut short": f"{RANDOM[:6]}...",
    "its end": f"...{RANDOM[-4:]}",
    "in capitals": RANDOM[:30].upper(),
    "on several lines": f"{RANDOM[:17]}\n{RANDOM[17:34]}\n{RANDOM[34:]}",
    "in base64": base64.b64encode(RANDOM.encode()).decode(),
    "in hex": RANDOM.encode().hex(),
}


def refusal(world, secret, **answer):
    world.secret.create()
    world.body["data"]["secret"] = base64.b64encode(secret.encode()).decode()
    world.server.inject(Fault("answer", method="PUT", **answer))
    with pytest.raises(PangolinError) as raised:
        world.provide()
    assert secret not in repr(world.secret.read())
    return str(raised.value)


@pytest.mark.parametrize("is_json", [True, False])
def test_a_refusal_is_shown_without_any_echo_of_the_secret(world, is_json):
    for name, echo in ECHOES.items():
        text = f"bad value {echo} in the body"

        message = refusal(world, RANDOM, status=400, body={"message": text} if is_json else text)

        assert re.search(r"400: bad value (\[hidden\] )+in the body$", message), name


@pytest.mark.parametrize("secret", ["a b", 'pass"wörd' * 5])
def test_no_refusal_is_shown_if_the_secret_could_come_back_in_another_form(world, secret):
    message = refusal(world, secret, status=400, body={"message": f"bad {json.dumps(secret)}"})

    assert says(message, 400)
    assert "bad" not in message


def test_the_limit_on_sites_of_a_plan_is_shown(world):
    reason = "Site limit exceeded. Please upgrade your plan."

    assert says(refusal(world, RANDOM, status=403, body={"message": reason}), reason)


def test_a_key_that_may_not_create_sites_is_named(world):
    world.server.forbid("createSite")

    with pytest.raises(PangolinError, match="Create Site"):
        world.provide()


def test_a_pangolin_before_1_18_is_too_old_to_create_a_site_but_its_sites_can_be_used(tmp_path):
    with serving() as api, Pangolin(version=V1_17) as server:
        world = World(api, server, tmp_path)
        with pytest.raises(PangolinError) as raised:
            world.provide()
        provisioning.require_sites(world.reader, "home")

    assert says(raised.value, "1.18")
    assert len(server.store.sites) == 1


def test_a_site_that_is_accepted_but_not_listed_is_an_error(world):
    world.server.ignore("createSite")

    with pytest.raises(PangolinError, match="does not list"):
        world.provide()


def test_existing_sites_are_required_by_id_or_by_name(world):
    world.server.store.site("home", "Office, second floor")
    for reference in ("home", "Home", "Office, second floor"):
        provisioning.require_sites(world.reader, reference)

    with pytest.raises(SettingsError) as raised:
        provisioning.require_sites(world.reader, "home, edge")

    assert says(raised.value, "edge", "home")


def test_an_authority_that_is_no_certificate_is_named(tmp_path):
    (tmp_path / "ca.crt").write_text("-----BEGIN CERTIFICATE-----")

    with pytest.raises(PangolinError, match="pic:pangolinCa"):
        provisioning.check_endpoint("https://127.0.0.1:1", str(tmp_path / "ca.crt"), "--endpoint")


def test_only_the_dashboard_is_an_endpoint_and_it_gets_no_key(world):
    world.api.set_answers("/api/v1/", Answer({"message": "Healthy"}))
    provisioning.check_endpoint(f"{world.api.server}/", "", "--endpoint")

    with pytest.raises(PangolinError) as raised:
        provisioning.check_endpoint(world.server.url, "", "--endpoint")

    assert says(raised.value, "--endpoint", 404)
    assert "Authorization" not in world.api.requests[-1].headers
