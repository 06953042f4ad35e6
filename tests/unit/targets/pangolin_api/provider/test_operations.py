"""What the provider does for locks, ports and private hosts, and what the state keeps of it."""

from dataclasses import replace

import pytest

from dev.pangolin_api import Fault, Pangolin
from pic.core.errors import FailureClass, PangolinError
from pic.model.backends import HealthCheck
from pic.model.resource_id import ResourceId
from pic.targets.base.partial import PartialError
from pic.targets.base.values import unwrap_values
from pic.targets.pangolin_api.client import naming, policies, private, private_writing
from pic.targets.pangolin_api.client.errors import GoneError
from pic.targets.pangolin_api.client.model import CredentialValue
from pic.targets.pangolin_api.provider import inputs, operations, resource
from pic.targets.pangolin_api.provider.operations import SharedClient
from tests.support.pangolin_api import HOST, Caller
from tests.support.pangolin_client import OTHER, TARGET, client_of, fails, raising, wanted
from tests.support.pangolin_provider import properties
from tests.support.pangolin_server import serve
from tests.support.wording import says

FIRST, SECOND = "apps/door uid 1", "apps/door uid 2"
PRIVATE = wanted(private=True, roles=frozenset([2]))


@pytest.fixture
def server():
    with serve() as server:
        yield server


def link(server, *, readable=True):
    """Return the link of a new run."""
    made = SharedClient(lambda: client_of(server))
    if readable:
        made.read_secret = lambda _, stamp: CredentialValue(f"word-{stamp[-1]}")
    return made


def locked(stamp, **fields):
    return properties(wanted(credentials={"password": stamp}, **fields))


def writes(server, part=""):
    """Return the writes since the last call."""
    found = [str(it) for it in server.writes if part in str(it)]
    server.log.clear()
    return found


def refreshed(server, number, state, given=None):
    known = {**(given or {}), **state}
    live = operations.read_resource(client_of(server), number, inputs.decode(known))
    return resource.build_live_outputs(live, known)


def differing(state, asked):
    return dict(resource.list_differences(state, asked))


def left_by(work, *arguments):
    with pytest.raises(PartialError) as caught:
        work(*arguments)
    return unwrap_values(caught.value.left.outputs), str(caught.value.reason)


def test_a_credential_is_written_only_for_another_stamp(server):
    number, state = operations.create_resource(link(server), locked(FIRST))
    assert writes(server, "/password")
    assert differing(refreshed(server, number, state), locked(FIRST)) == {}

    state = operations.update_resource(link(server), number, state, locked(FIRST, targets=(OTHER,)))
    assert writes(server, "/password") == []

    after = operations.update_resource(link(server), number, state, locked(SECOND))
    assert writes(server, "/password")
    assert (after["locks"], after["lockIds"] != state["lockIds"]) == ({"password": SECOND}, True)
    assert "word-" not in repr(after)


@pytest.mark.parametrize("value", ["by-hand", None])
def test_a_credential_that_others_changed_shows_on_a_refresh_and_is_written_again(server, value):
    number, state = operations.create_resource(link(server), locked(FIRST))
    Caller(server)("POST", f"/resource/{number}/password", {"password": value})
    found = refreshed(server, number, state, locked(FIRST))
    assert differing(found, locked(FIRST)) == {"locks": False}
    for before in (found, state):
        writes(server)
        operations.update_resource(link(server), number, before, locked(FIRST))
        assert writes(server, "/password")


def test_an_import_vouches_for_no_credential_and_leaves_one_that_is_not_asked_for(server):
    number, _ = operations.create_resource(link(server), locked(FIRST))
    imported = refreshed(server, number, {})
    writes(server)
    operations.update_resource(link(server), number, imported, properties(wanted(targets=(OTHER,))))
    assert writes(server, "/password") == []
    operations.update_resource(link(server), number, imported, locked(FIRST))
    assert writes(server, "/password")


@pytest.mark.parametrize("asked", [properties(), locked("")])
def test_a_credential_that_is_no_longer_declared_goes_without_its_secret(server, asked):
    number, state = operations.create_resource(link(server), locked(FIRST))
    after = operations.update_resource(link(server, readable=False), number, state, asked)
    assert (
        client_of(server).reader.fetch_credential_ids(number, HOST),
        differing(after, asked),
    ) == ({}, {})


def test_nothing_is_made_for_a_secret_that_cannot_be_read(server):
    with fails(FailureClass.INVALID, "apps/door", "pic:readSecrets"):
        operations.create_resource(link(server, readable=False), locked(FIRST))
    assert writes(server) == []


def test_a_failed_write_is_not_recorded(server):
    number, state = operations.create_resource(link(server), locked(FIRST))
    unreadable = link(server, readable=False)
    left, _ = left_by(operations.update_resource, unreadable, number, state, locked(SECOND))
    assert (left["locks"], left["lockIds"]) == (state["locks"], state["lockIds"])


def test_a_credential_that_was_written_before_a_failure_is_not_written_again(server):
    number, state = operations.create_resource(link(server), locked(FIRST, sso=False))
    moved = locked(SECOND, sso=False)
    # The first such request blocks the host, and the second one should lift that.
    server.inject(Fault("answer", status=400, method="POST", path="/resource/1$", skip=1))
    left, _ = left_by(operations.update_resource, link(server), number, state, moved)
    assert (left["locks"], bool(writes(server, "/password"))) == ({"password": SECOND}, True)
    operations.update_resource(link(server), number, left, moved)
    assert (writes(server, "/password"), server.reach(HOST)) == ([], "login")


def test_a_failed_create_leaves_its_credential_in_doubt(server):
    server.inject(Fault("answer", status=400, method="PUT", path="/target"))
    left, _ = left_by(operations.create_resource, link(server), locked(FIRST))
    assert (left["locks"], "lockIds" in left) == ({"password": "apps/door"}, False)


@pytest.mark.parametrize(
    "want",
    [
        wanted("udp:15353", domain_id="", subdomain=None, sso=False),
        wanted(targets=(replace(TARGET, health=HealthCheck(mode="tcp")),)),
        wanted(targets=(replace(TARGET, health=HealthCheck(status=401)),)),
        PRIVATE,
        replace(PRIVATE, block=True),
        replace(PRIVATE, enabled=False),
        replace(PRIVATE, block=True, enabled=False),
    ],
)
def test_each_kind_is_valid_and_reads_back_as_it_was_declared(server, want):
    asked = properties(want)
    number, state = operations.create_resource(link(server), asked)
    found = refreshed(server, number, state, asked)
    assert (list(resource.check_inputs(asked)), differing(found, asked)) == ([], {})
    assert resource.build_live_inputs(found, asked) == asked
    assert resource.parse_id(str(number)) == number
    writes(server)
    operations.update_resource(link(server), number, found, asked)
    assert writes(server) == []
    operations.remove_resource(link(server), number, state)
    assert operations.read_resource(client_of(server), number) is None


@pytest.mark.parametrize("value", [{"pin": FIRST}, {"password": 1}, "password"])
def test_malformed_stamps_are_refused(value):
    assert [name for name, _ in resource.check_inputs({**properties(), "locks": value})] == [
        "locks"
    ]


def private_rows(server):
    return Caller(server)("GET", "/org/home/site-resources")[1]["siteResources"]


def test_a_block_switches_a_private_resource_off_even_if_the_rest_fails(server):
    number, state = operations.create_resource(link(server), properties(PRIVATE))
    broken = replace(PRIVATE, block=True, targets=(replace(TARGET, site=99),))
    left_by(operations.update_resource, link(server), number, state, properties(broken))
    assert [row["enabled"] for row in private_rows(server)] == [False]


def test_members_go_before_a_private_resource_opens(server):
    number, state = operations.create_resource(
        link(server), properties(replace(PRIVATE, block=True))
    )
    unknown = replace(PRIVATE, roles=frozenset(), users=frozenset(["nobody"]))
    left_by(operations.update_resource, link(server), number, state, properties(unknown))
    assert operations.read_resource(client_of(server), number, PRIVATE).roles == frozenset()


def test_a_create_removes_our_twin_of_the_other_visibility(server):
    _, state = operations.create_resource(link(server), properties())
    assert differing(state, properties(PRIVATE))["private"] is True
    reader = client_of(server).reader

    number, _ = operations.create_resource(link(server), properties(PRIVATE))
    assert operations.create_resource(link(server), properties(PRIVATE))[0] == number
    assert (reader.fetch_resources(), len(private.fetch_resources(reader))) == ((), 1)

    operations.create_resource(link(server), {**properties(), "wasPrivate": True})
    assert (len(reader.fetch_resources()), private.fetch_resources(reader)) == (1, ())


@pytest.mark.parametrize("theirs", [wanted(), PRIVATE])
def test_a_private_host_is_refused_beside_a_resource_of_others(server, theirs):
    operations.create_resource(link(server), properties(replace(theirs, nice_id="theirs")))
    writes(server)
    with fails(FailureClass.INVALID, "theirs"):
        operations.create_resource(link(server), properties(PRIVATE))
    assert writes(server) == []


def test_a_private_host_has_one_backend(server):
    with fails(FailureClass.INVALID):
        operations.create_resource(
            link(server), properties(replace(PRIVATE, targets=(TARGET, OTHER)))
        )


def test_a_private_resource_that_ignores_its_writes_is_reported(server):
    number, state = operations.create_resource(link(server), properties(PRIVATE))
    server.ignore("destination", "deleteSiteResource")
    moved = properties(replace(PRIVATE, targets=(OTHER,)))
    assert says(left_by(operations.update_resource, link(server), number, state, moved)[1])
    with raising(PangolinError):
        operations.remove_resource(link(server), number, state)


def test_the_entrance_of_a_private_resource_names_who_passes(server):
    number, _ = operations.create_resource(link(server), properties(replace(PRIVATE, block=True)))
    reader = client_of(server).reader
    [row] = private.fetch_resources(reader)
    found = policies.fetch_policy(reader, row, None, policies.EVERYTHING)
    assert (row.id, found.blocked, found.roles, found.unknown) == (number, True, ("#2",), {})
    with pytest.raises(GoneError):
        policies.fetch_policy(reader, replace(row, id=ResourceId(-99)), None, policies.EVERYTHING)


def test_what_was_imported_from_others_is_deleted_only_once_it_is_marked(server):
    number, _ = operations.create_resource(link(server), properties(wanted(nice_id="theirs")))
    imported = refreshed(server, number, {})
    for state in (imported, resource.build_unfinished_outputs(properties(), imported)):
        writes(server)
        operations.update_resource(
            link(server), number, state, resource.build_live_inputs(imported, {})
        )
        operations.remove_resource(link(server), number, state)
        assert writes(server) == []
    operations.remove_resource(
        link(server),
        number,
        operations.update_resource(link(server), number, imported, properties()),
    )
    assert operations.read_resource(client_of(server), number) is None


def test_an_older_pangolin_without_a_licence_says_what_a_private_host_needs():
    with serve(version=(1, 19)) as server, fails(FailureClass.INVALID, "1.22"):
        operations.create_resource(link(server), properties(PRIVATE))


def test_a_pangolin_before_1_18_is_too_old_for_a_private_host():
    with Pangolin(version=(1, 17)) as server, fails(FailureClass.INVALID, "too old", "1.22"):
        operations.create_resource(link(server), properties(PRIVATE))


def test_an_older_pangolin_with_a_licence_says_that_a_private_host_cannot_change():
    with Pangolin(version=(1, 19), licensed=True) as server:
        client, want = client_of(server), wanted(private=True)
        live = private.fetch_live(
            client.reader, private_writing.create_resource(client.reader, want), want
        )

        with fails(FailureClass.INVALID, "too old", "1.22"):
            private_writing.update_resource(client.reader, live, wanted(private=True, block=True))


def test_the_limit_of_a_plan_on_private_hosts_is_not_blamed_on_the_version():
    body = {"message": "Private resource limit exceeded. Please upgrade your plan."}
    with Pangolin() as server:
        server.inject(Fault("answer", method="PUT", status=403, body=body))

        with pytest.raises(PangolinError, match=r"limit exceeded\. Please upgrade your plan\.$"):
            private_writing.create_resource(client_of(server).reader, wanted(private=True))


def test_members_that_the_key_may_not_read_are_unread_and_never_confirmed(server):
    server.forbid("listResourceRoles", "listResourceUsers")
    _, why = left_by(operations.create_resource, link(server), properties(PRIVATE))
    reader = client_of(server).reader
    found = policies.fetch_policy(
        reader, private.fetch_resources(reader)[0], None, policies.EVERYTHING
    )
    assert says(why, "roles")
    assert [it for it in found.unknown if found.get_unread_reason(it)] == [
        "roles",
        "users",
        "clients",
    ]


def test_a_private_host_that_the_run_could_not_read_is_only_closed(server):
    number, state = operations.create_resource(link(server), properties(PRIVATE))
    asked = {**properties(replace(PRIVATE, block=True, targets=())), "unread": "no answer"}
    with fails(FailureClass.INVALID, "no answer"):
        operations.update_resource(link(server), number, state, asked)
    assert [(it["enabled"], it["siteIds"]) for it in private_rows(server)] == [(False, [1])]


@pytest.mark.parametrize(("is_ours", "left"), [(True, None), (False, 401)])
def test_only_a_healthy_status_that_pic_has_set_ends_with_its_annotation(server, is_ours, left):
    def checked(**fields):
        return properties(wanted(targets=(replace(TARGET, health=HealthCheck(**fields)),)))

    number, state = operations.create_resource(link(server), checked(status=401))
    before = state if is_ours else resource.build_outputs(checked())
    operations.update_resource(link(server), number, before, checked(path="/up"))
    (target,) = operations.read_resource(client_of(server), number).targets
    assert (target.fields["hcPath"], target.fields["hcStatus"]) == ("/up", left)


def test_a_udp_port_leads_nowhere_before_it_goes(server):
    port = replace(wanted(sso=False), host="udp:15353", domain_id="", subdomain=None)
    number, state = operations.create_resource(link(server), properties(port))
    server.log.clear()

    operations.remove_resource(link(server), number, state)

    assert writes(server) == ["POST /target/1", f"DELETE /resource/{number}"]


@pytest.mark.parametrize("may_update", [True, False])
def test_a_host_that_cannot_become_private_is_closed_if_possible(server, may_update):
    number, _ = operations.create_resource(link(server), properties())
    server.forbid("deleteResource")
    if not may_update:
        server.forbid("updateResource")
    with fails(FailureClass.AUTH):
        operations.create_resource(link(server), properties(PRIVATE))
    assert operations.read_resource(client_of(server), number).get_flag("enabled") is not may_update
    assert private_rows(server) == []


@pytest.mark.parametrize(("seen", "stays"), [({}, True), ({"endsBlock": True}, False)])
def test_an_update_lifts_a_block_of_others_only_if_the_plan_has_seen_it(server, seen, stays):
    number, state = operations.create_resource(link(server), properties())
    operations.update_resource(link(server), number, state, {**properties(), "blockAccess": True})

    operations.update_resource(link(server), number, state, {**properties(), **seen})

    assert operations.read_resource(client_of(server), number).get_flag("blockAccess") is stays


def test_an_update_lifts_the_block_that_a_killed_change_of_a_credential_has_left(server):
    number, state = operations.create_resource(link(server), properties())
    operations.update_resource(link(server), number, state, {**properties(), "blockAccess": True})
    server.store.resources[number]["name"] = naming.format_temporary_block_name(HOST)

    operations.update_resource(link(server), number, state, properties())

    assert operations.read_resource(client_of(server), number).get_flag("blockAccess") is False


def test_an_import_of_a_host_that_is_kept_without_its_secret_leaves_the_credential(server):
    number, _ = operations.create_resource(link(server), locked(FIRST))
    imported, asked = refreshed(server, number, {}), {**locked(FIRST), "keepsLocks": True}
    writes(server)
    state = operations.update_resource(link(server, readable=False), number, imported, asked)
    assert (writes(server), differing(state, asked)) == ([], {})


@pytest.mark.parametrize(
    ("nice_id", "stays"),
    [
        ("pic-shop-0b0b0b0b-0123456789ab", True),
        ("wiki", True),
        ("pic-prod-0a0a0a0a-ba9876543210", True),
        ("pic-prod-0a0a0a0a-0123456789ab", False),
    ],
    ids=["another stack", "no stack", "another host", "this host"],
)
def test_a_delete_only_forgets_what_has_lost_the_marker_of_this_stack(server, nice_id, stays):
    ours = wanted(nice_id="pic-prod-0a0a0a0a-0123456789ab")
    number, state = operations.create_resource(link(server), properties(ours))
    server.ask("POST", f"/resource/{number}", {"niceId": nice_id})

    operations.remove_resource(link(server), number, state)

    assert bool(client_of(server).reader.fetch_resources()) is stays
