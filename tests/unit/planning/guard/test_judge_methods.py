"""Tests the guard over several runs with locks, private hosts and ports, in Pangolin itself."""

from dataclasses import replace
from datetime import timedelta
from itertools import permutations

import pytest

from pic.model.notices import Reason
from pic.planning.sources.annotations import PREFIX
from pic.report.plans import notice_blocks
from pic.snapshot import failures
from pic.targets.pangolin_api.client import private_writing
from pic.targets.pangolin_api.client.model import CredentialValue
from pic.targets.pangolin_api.provider import inputs
from tests.support import secrets
from tests.support.api import CORE, ingress, service
from tests.support.hand_made import WEB, HandMade
from tests.support.publishing import HOST, LABEL, publishing
from tests.support.wording import says

pytestmark = pytest.mark.slow

METHODS = {
    "sso": {"sso": "true"},
    "whitelist": {"whitelist_emails": "a@example.com"},
    "password": {"password_secret_ref": "door"},
    "pincode": {"pincode_secret_ref": "door"},
    "basic_auth": {"basic_auth_secret_ref": "door"},
}
ADDED = {
    "sso": "sso added",
    "whitelist": "email a@example.com added",
    "password": "password added",
    "pincode": "PIN added",
    "basic_auth": "basic login added",
}
LOCK = METHODS["password"]
MISSING = {"password_secret_ref": "none"}
PRIVATE = {"visibility": "private", "sso_roles": "Devs"}
OTHER = "other.example.com"


class World:
    """Deploys with the client, as the provider would."""

    def __init__(self, publisher):
        self.publisher = publisher
        publisher.server.store.role("home", "Devs")
        self.rotate("1")

    def rotate(self, version):
        values = {"username": "anna", "password": "open sesame", "pincode": "123456"}
        for name in ("door", "gate"):
            secrets.put(self.publisher.api, secrets.secret(name, version=version, **values))

    def ask(self, *annotations, namespace="prod", **settings):
        """Deploy one Ingress of the host for each map of annotations."""
        sources = (
            ingress(f"web{at}", HOST, namespace=namespace, **it)
            for at, it in enumerate(annotations)
        )
        self.publisher.ingresses(*sources, ingress("other", OTHER))
        self.publisher.api.set_objects(f"{CORE}/services", service(), service("shop"))
        return self.deploy(**settings)

    def deploy(self, **settings):
        """Deploy, and check that the next run has nothing to do and holds the same."""
        context = self.publisher.read_context(**settings)
        lives = {it.host: it.pangolin_id for it in context.snapshot.live if it.labels}
        for live in context.changes.removed:
            self.delete(live.pangolin_id)
        for declaration in self.publisher.declarations(context):
            self.apply(inputs.decode(declaration.inputs), lives.get(declaration.name, 0))
        self.publisher.remember(context.plan.register)
        settings.pop("acknowledge", None)
        for everything in (False, True):
            after = self.publisher.read_context(everything=everything, **settings)
            assert (after.changes.updated, bool(after.changes)) == ((), False)
            assert [it.digest for it in after.plan.held] == digests(context)
        return context

    def apply(self, wanted, number):
        client = self.publisher.client
        wanted = replace(wanted, read_credential=lambda *_: CredentialValue("123456", "anna"))
        if number and wanted.private != (number < 0):
            self.delete(number)
            number = 0
        if wanted.private:
            private_writing.create_resource(client.reader, wanted)
        elif number:
            client.update_resource(client.reader.fetch_live(number, wanted), wanted)
        else:
            client.create_resource(wanted)

    def delete(self, number):
        client = self.publisher.client
        private_writing.delete_resource(
            client.reader, number
        ) if number.private else client.delete_resource(number)

    def acknowledge(self, context, **settings):
        return self.deploy(acknowledge=",".join(digests(context)), **settings)

    def row(self):
        rows = self.publisher.read_context().snapshot.published.resources
        return next((it for it in rows if it.host == HOST), None)

    def methods(self):
        """Return the ways in that Pangolin has; None without a resource."""
        row = self.row()
        if row is None or row.private:
            return row and {"private"}
        return {*row.credentials, *(it for it in ("sso", "whitelist") if getattr(row, it))}


@pytest.fixture
def world(tmp_path):
    policy = {"prod": ("tcp:5000-5010",)}
    with publishing(tmp_path, read_secrets=True, port_policy=policy) as publisher:
        yield World(publisher)


def digests(context):
    return [it.digest for it in context.plan.held]


def held(context):
    return [it.new for it in context.plan.held]


def said(context, *reasons):
    return "\n".join(it.message for it in context.plan.notices if it.reason in reasons)


def stamp(context):
    return context.plan.register.hosts[HOST].access.password


@pytest.mark.parametrize(
    ("first", "second", "stays"),
    [
        *((*pair, True) for pair in permutations(METHODS, 2)),
        *(("password", it, False) for it in ("sso", "whitelist", "pincode")),
        *((it, "password", False) for it in ("sso", "whitelist")),
    ],
)
def test_a_method_that_joins_or_replaces_a_login_waits(world, first, second, stays):
    world.ask(METHODS[first])

    waiting = world.ask(METHODS[second] | (METHODS[first] if stays else {}))
    assert (held(waiting), world.methods()) == ([ADDED[second]], {first})

    assert held(world.acknowledge(waiting)) == []
    assert world.methods() == ({first, second} if stays else {second})


@pytest.mark.parametrize("first", ["password", "whitelist"])
def test_roles_beside_another_method_wait(world, first):
    world.ask(METHODS[first])

    waiting = world.ask({"sso_roles": "Devs", **METHODS[first]})

    assert world.methods() == {first}
    assert held(waiting) == ["sso added, " * (first == "password") + "role Devs added"]


def test_a_public_host_gets_any_methods_at_once_and_loses_all_but_the_last(world):
    world.ask({})
    assert held(world.ask(LOCK | METHODS["sso"] | METHODS["pincode"])) == []
    assert world.methods() == {"password", "sso", "pincode"}

    assert held(world.ask(LOCK)) == []
    assert world.methods() == {"password"}


def test_the_last_method_stays_with_its_stamp_until_its_end_is_acknowledged(world):
    before = stamp(world.ask(LOCK))
    world.rotate("2")

    waiting = world.ask({})
    assert (stamp(waiting), bool(waiting.changes), world.methods()) == (before, False, {"password"})
    assert says(waiting.plan.held[0].reason, "web0", "password-secret-ref")

    world.acknowledge(waiting)
    assert world.methods() == set()


def test_a_new_version_and_another_secret_pass(world):
    assert stamp(world.ask(LOCK)) == "prod/door uid-door 1"
    world.rotate("2")

    rotated = world.deploy()
    assert (stamp(rotated), held(rotated)) == ("prod/door uid-door 2", [])
    assert [it.path for it in rotated.changes.updated[0].fields] == ["spec.access.passwordSecret"]
    assert stamp(world.ask({"password_secret_ref": "prod/gate"})) == "prod/gate uid-gate 2"


@pytest.mark.parametrize("noted", [HOST, f"{HOST}/unconfirmed"])
def test_a_rotation_that_has_failed_is_tried_again(world, noted):
    world.ask(LOCK)
    world.rotate("2")
    world.publisher.earlier = [failures.build_config_map("failed", LABEL, {noted: "no answer"})]
    world.publisher.remember(world.publisher.read_context().plan.register)

    assert world.publisher.read_context().changes.names == {HOST}


@pytest.mark.parametrize(
    ("before", "methods"),
    [(None, None), ({}, set()), (LOCK, {"password"}), (METHODS["sso"], {"sso"})],
    ids=["new", "public", "password", "sso"],
)
def test_a_missing_secret_changes_no_login_and_says_what_that_means(world, before, methods):
    if before is not None:
        world.ask(before)

    context = world.ask(MISSING, {})

    assert (world.methods(), held(context)) == (methods, [])
    warnings = said(context, Reason.SECRET_UNUSABLE, Reason.PROTECTION_MISSING)
    assert says(warnings, HOST, "none")
    assert OTHER in context.plan.register.hosts


@pytest.mark.parametrize(
    "other",
    [{"password_secret_ref": "gate"}, *(METHODS[it] for it in ("sso", "whitelist", "pincode"))],
)
def test_an_ingress_with_another_login_never_widens_a_host(world, other):
    before = stamp(world.ask(LOCK))

    context = world.ask(LOCK, other)

    assert (world.methods(), stamp(context), held(context)) == ({"password"}, before, [])
    assert says(said(context, Reason.ANNOTATION_CONFLICT))


@pytest.mark.parametrize(
    ("other", "methods"),
    [({}, {"password", "sso"}), (LOCK, {"password"}), (METHODS["sso"], {"sso"})],
)
def test_a_host_has_the_methods_that_each_of_its_logins_has(world, other, methods):
    world.ask(LOCK | METHODS["sso"], other)

    assert world.methods() == methods


def test_a_credential_that_was_set_by_hand_stays_and_counts_as_a_login(world):
    world.ask({})
    ours = HandMade(world.publisher.client.reader, world.publisher.id_of(), "")
    ours.send("POST", "/pincode", pincode="654321")

    assert (held(world.ask({})), world.methods()) == ([], {"pincode"})
    assert (held(world.ask(METHODS["sso"])), world.methods()) == (["sso added"], {"pincode"})
    assert (held(world.ask(LOCK)), world.methods()) == (["password added"], {"pincode"})


@pytest.mark.parametrize(
    ("asked", "waits"), [({}, "public"), (LOCK, "password added"), (METHODS["sso"], None)]
)
def test_a_resource_that_is_taken_over_keeps_who_passes(world, asked, waits):
    # The other host has the same backend, and would wait as a second name if it were new.
    world.ask()
    made = HandMade.of(world.publisher.server, targets=[WEB], sso=True)

    context = world.ask(asked, take_over=(HOST,))

    assert held(context) == ([waits] if waits else [])
    assert (world.row().id, world.methods()) == (made.id, {"sso"})


@pytest.mark.parametrize(
    ("asked", "level", "methods"),
    [
        ({}, "public", set()),
        ({"sso_roles": "Devs"}, "login", {"sso"}),
        (LOCK, "login", {"password"}),
    ],
)
def test_a_private_host_becomes_public_by_one_acknowledgement(world, asked, level, methods):
    world.ask(PRIVATE)

    waiting = world.ask(asked)
    assert (len(held(waiting)), bool(waiting.changes), world.methods()) == (1, False, {"private"})
    assert says(held(waiting), "private", level)

    assert held(world.acknowledge(waiting)) == []
    assert world.methods() == methods


def test_neither_a_lost_resource_nor_time_makes_a_private_host_public(world):
    world.ask(PRIVATE)
    world.delete(world.row().id)

    waiting = world.ask({}, move_after=timedelta())
    assert (len(held(waiting)), world.methods()) == (1, None)

    world.acknowledge(waiting)
    assert world.methods() == set()


def test_a_private_host_whose_ingress_comes_back_as_a_public_one_waits(world):
    world.ask(PRIVATE)
    world.ask()

    assert (len(held(world.ask({}))), world.methods()) == (1, None)


@pytest.mark.parametrize(
    "before", [{}, {"sso_roles": "Devs", **LOCK}, {"rules": "- deny ip 192.0.2.1"}]
)
def test_a_host_becomes_private_at_once(world, before):
    world.ask(before)

    assert (held(world.ask(PRIVATE)), world.methods()) == ([], {"private"})


def test_a_host_that_would_be_private_for_others_stays_as_it_is(world):
    world.ask(LOCK)

    waiting = world.ask(PRIVATE)
    assert (len(held(waiting)), world.methods()) == (1, {"password"})
    assert says(held(waiting), "Devs", "private")

    world.acknowledge(waiting)
    assert world.methods() == {"private"}


@pytest.mark.parametrize(("before", "methods"), [({}, {"sso"}), (LOCK, {"password"})])
@pytest.mark.parametrize("flaw", [{"tunnel_name": "none"}, {"rules": "- deny ip 192.0.2.1"}])
def test_a_host_that_cannot_become_private_is_blocked_and_keeps_a_login(
    world, before, methods, flaw
):
    world.ask(before)

    context = world.ask(PRIVATE | flaw)

    assert (world.methods(), held(context)) == (methods, [])
    assert says(said(context, Reason.PROTECTION_MISSING), HOST, "should be private")
    assert world.publisher.server.reach(HOST) == "blocked"


@pytest.mark.parametrize("asked", [{"tunnel_name": "none", **LOCK}, MISSING, {"visibility": "x"}])
def test_a_held_private_host_stays_private(world, asked):
    world.ask(PRIVATE)

    assert (bool(world.ask(asked).changes), world.methods()) == (False, {"private"})


def test_the_move_of_a_private_host_names_its_visibility_and_needs_one_acknowledgement(world):
    world.ask(PRIVATE)

    [move] = world.ask({}, namespace="shop").plan.held
    assert (move.old, move.new, world.methods()) == ("prod (private)", "shop (public)", None)

    world.deploy(acknowledge=move.digest)
    assert world.methods() == set()


@pytest.mark.parametrize(
    ("before", "asked", "methods"),
    [
        (None, {}, {"sso"}),
        (None, {"sso": "false"}, set()),
        (None, LOCK, {"password"}),
        ({}, {}, set()),
        (METHODS["sso"], {}, {"sso"}),
    ],
)
def test_the_default_login_is_for_hosts_that_are_not_public_yet(world, before, asked, methods):
    if before is not None:
        world.ask(before)

    assert (held(world.ask(asked, default_login=True)), world.methods()) == ([], methods)


def test_the_end_of_the_default_login_waits(world):
    world.ask({}, default_login=True)

    assert held(world.deploy()) == ["public", "public"]


def with_ports(world, listed, namespace="prod", **settings):
    body = service(namespace)
    body["metadata"] |= {"name": "db", "uid": f"uid-{namespace}-db"}
    body["metadata"]["annotations"] = {f"{PREFIX}tcp-ports": listed}
    world.publisher.ingresses(ingress("other", OTHER))
    world.publisher.api.set_objects(f"{CORE}/services", service(), body)
    return world.deploy(**settings)


def test_ports_count_against_the_limit_of_removals(world):
    with_ports(world, ",".join(f"{5000 + it}:80" for it in range(7)))

    waiting = with_ports(world, "5000:80")
    assert {(it.verdict, it.old) for it in waiting.plan.held} == {("removed", "prod (public)")}
    assert len(set(digests(waiting))) == 6

    assert len(world.acknowledge(waiting).changes.removed) == 6


def test_a_port_moves_to_another_namespace_only_with_an_acknowledgement(world):
    policy = dict.fromkeys(("prod", "shop"), ("tcp:5000",))
    with_ports(world, "5000:80")

    waiting = with_ports(world, "5000:80", "shop", port_policy=policy)
    assert [(it.host, it.verdict) for it in waiting.plan.held] == [("tcp:5000", "moved")]

    moved = world.acknowledge(waiting, port_policy=policy)
    assert moved.plan.register.hosts["tcp:5000"].namespace == "shop"


def test_a_policy_for_hosts_permits_no_move_of_a_port(world):
    policy = dict.fromkeys(("prod", "shop"), ("tcp:5000",))
    with_ports(world, "5000:80")

    waiting = with_ports(world, "5000:80", "shop", port_policy=policy, host_policy={"prod": ("*",)})

    assert [it.verdict for it in waiting.plan.held] == ["moved"]


def test_a_public_host_that_gets_sso_beside_a_missing_secret_is_told_so(world):
    world.ask({})

    context = world.ask(MISSING | METHODS["sso"])

    assert world.methods() == {"sso"}
    assert says(said(context, Reason.SECRET_UNUSABLE), HOST, "sso")


@pytest.mark.parametrize(
    ("before", "after", "outcome"),
    [
        ({"sso": "true"}, {"sso_roles": "Devs"}, "lets in no further roles"),
        (LOCK, {}, "keeps its password"),
        ({**LOCK, "sso": "true"}, {}, "keeps its login"),
    ],
)
def test_a_held_change_names_only_what_the_host_has(world, before, after, outcome):
    world.ask(before)

    [held] = world.ask(after).plan.held

    assert held.outcome == outcome


def test_a_held_host_that_is_not_published_is_not_said_to_keep_anything(world):
    world.ask(LOCK)
    world.ask()

    plan = world.ask({}).plan

    [block] = notice_blocks.build_held_blocks(plan.held, "")
    [notice] = (it for it in plan.notices if it.reason is Reason.HELD)
    for text in (" ".join(block.details), notice.message):
        assert "not published" in text
        assert "keeps" not in text
