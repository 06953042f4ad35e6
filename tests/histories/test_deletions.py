"""pic closes a host that has something which it cannot make again, in place of deleting it."""

import json

import pytest

from dev.pangolin_api import V1_22
from tests.histories import dashboard, doors, objects, replaying, steps
from tests.histories.luck import Luck
from tests.support.facts import mentions
from tests.support.rebuilding import digest, host, new_lab

A, B = host("a"), host("b")
NO_REMOVALS = {"maxRemovals": 0, "maxRemovalRatio": 0}
# What the administrator can add, with the words of the hold.
BY_HAND = {
    "password": (True, "its password"),
    "pincode": (True, "its PIN"),
    "basic": (True, "its basic login"),
    "sso": (True, "its login (sso)"),
    "whitelist": (("eve@example.org",), "its whitelist (1)"),
    "rules": (("deny path /admin/*",), "its rules (1)"),
    "link": (True, "its share links (1)"),
    "header": (True, "its request headers (Authorization)"),
    "certificate": (True, "its requirement of a client certificate"),
}


@pytest.fixture
def lab():
    with new_lab() as lab:
        lab.settings["hostPolicy"] = {it: ["*.example.com"] for it in ("red", "blue")}
        lab.expose("c", namespace="blue")
        yield lab


def deployed(lab, way="own", edits=(("password", True),), **annotations):
    """Deploy the host `a`, edit it in the dashboard, and return its id."""
    lab.expose("a", way, **annotations)
    assert lab.up().code == 0
    for part, value in edits:
        dashboard.edit(lab.server, "a", part, value)
    return lab.ids[A]


def closed(lab, way="own", **annotations):
    """Close the host `a`, which has a password, and return its id and the run."""
    number = deployed(lab, way, **annotations)
    lab.delete("a")
    run = lab.up()
    assert (run.code, run.held, visits(lab)) == (8, {A: {"removed"}}, set())
    return number, run


def visits(lab, name=A):
    return doors.served(it for it in lab.server.routes if it.host == name)


def reason(run, name=A):
    [found] = (it["reason"] for it in run.report["held"] if it["host"] == name)
    return found


def rename(lab, *words):
    """Let the Ingress `a` ask for other hosts."""
    body = objects.ingress("a", {}, 80, "pangolin")
    (rule,) = body["spec"]["rules"]
    body["spec"]["rules"] = [rule | {"host": host(it)} for it in words]
    lab.site.put("Ingress", "red", "a", body)


@pytest.mark.parametrize("part", BY_HAND)
def test_a_host_is_closed_for_each_thing_and_the_hold_names_it(lab, part):
    value, words = BY_HAND[part]
    number = deployed(lab, edits=[(part, value)])
    # A hold of the host must not make the edit pic's own.
    lab.up("--full")
    lab.delete("a")

    runs = [lab.up(), lab.up()]

    assert [(it.code, it.held) for it in runs] == [(8, {A: {"removed"}})] * 2
    assert digest(runs[0], A) == digest(runs[1], A)
    assert (lab.ids[A], visits(lab)) == (number, set())
    assert all(mentions(reason(it), words, "restore", "approve") for it in runs)
    shown = runs[0].out + runs[0].err + json.dumps([runs[0].report, lab.register])
    assert dashboard.HEADER_VALUE not in shown


@pytest.mark.parametrize(
    ("annotations", "part", "value", "words"),
    [
        ({"sso": "true"}, "roles", ("Devs",), "its roles (1)"),
        ({"sso_roles": "Devs"}, "roles", ("Devs", "Ops"), "its roles (1)"),
        ({"sso": "true"}, "users", ("bob@example.com",), "its users (1)"),
        ({"rules": "deny path /admin/*"}, "rule", "allow path /*", "its rules (1)"),
        ({"visibility": "private", "sso_roles": "Devs"}, "client", True, "its clients (1)"),
    ],
)
def test_an_addition_to_what_annotations_give_counts(lab, annotations, part, value, words):
    lab.expose("a", **annotations)
    lab.up()
    dashboard.edit(lab.server, "a", part, value)
    lab.delete("a")

    runs = [lab.up(), lab.up()]

    assert all(mentions(reason(it), words) for it in runs)
    assert visits(lab) == set()


def test_a_denial_from_the_dashboard_stays_by_hand_while_a_hold_declares_it(lab):
    deployed(lab, edits=[("rule", "deny cidr 10.0.0.0/8")], rules="deny path /admin/*")
    assert [lab.up().held, lab.up().held] == [{A: {"weakened"}}] * 2
    lab.delete("a")

    assert all(mentions(reason(lab.up()), "its rules (1)") for _ in range(2))


@pytest.mark.parametrize(
    ("annotations", "edits"),
    [
        ({}, []),
        ({}, [("blocked", True)]),
        ({}, [("enabled", False)]),
        ({"sso_roles": "Devs", "sso_users": "ann@example.com", "rules": "deny path /x"}, []),
        ({"whitelist_emails": "eve@example.org", "host_header": "inner.example.org"}, []),
        ({"password_secret_ref": "door"}, []),
        ({"visibility": "private", "sso_roles": "Devs"}, []),
    ],
)
def test_a_host_that_pic_can_make_again_is_deleted_in_one_run(lab, annotations, edits):
    lab.settings["readSecrets"] = True
    lab.site.put("Secret", "red", "door", objects.secret("red", "first"))
    lab.expose("a", **annotations)
    assert lab.up().code == 0
    for edit in edits:
        dashboard.edit(lab.server, "a", *edit)
    assert dashboard.lives(lab.server.store, "a")
    lab.delete("a")

    assert (lab.up().code, dashboard.lives(lab.server.store, "a")) == (0, ())


@pytest.mark.parametrize("way", ["own", "controller", "gateway", "backends"])
def test_a_closed_host_opens_as_it_was_when_its_source_returns(lab, way):
    edits = [("password", True), ("link", True), ("header", True)]
    number = deployed(lab, way, edits)
    before = dashboard.lives(lab.server.store, "a")
    lab.delete("a")
    assert (lab.up().code, visits(lab)) == (8, set())

    lab.expose("a", way)
    run = lab.up()

    assert (run.code, lab.ids[A]) == (0, number)
    assert dashboard.lives(lab.server.store, "a") == before
    register = lab.register
    assert (lab.up().code, lab.register) == (0, register)


def test_an_approval_deletes_a_closed_host(lab):
    _, run = closed(lab)

    assert (lab.up("--acknowledge", digest(run, A)).code, A in lab.ids) == (0, False)


def test_an_approval_does_not_cover_what_was_added_since(lab):
    number, run = closed(lab)
    dashboard.edit(lab.server, "a", "link", value=True)

    again = lab.up("--acknowledge", digest(run, A))

    assert (again.held, lab.ids[A]) == ({A: {"removed"}}, number)
    assert (lab.up("--acknowledge", digest(again, A)).code, A in lab.ids) == (0, False)


def test_reports_say_that_a_host_is_closed_and_that_an_approval_deletes_it(lab):
    closed(lab)

    assert "pic has closed it" in " ".join(lab.pic("status").out.split())
    assert "To delete it, run pic up" in " ".join(lab.pic("explain", A).out.split())


def test_a_closed_host_is_deleted_once_it_has_nothing_to_lose(lab):
    closed(lab)
    dashboard.edit(lab.server, "a", "password", value=False)

    assert (lab.up().code, A in lab.ids) == (0, False)


def test_a_source_that_cannot_be_deployed_opens_nothing(lab):
    closed(lab)
    lab.expose("a", tunnel_name="nowhere")

    assert (lab.up().code, visits(lab), lab.pic("status").code) == (6, set(), 6)
    lab.expose("a")
    assert lab.up().code == 0
    assert visits(lab)


def test_a_source_that_returns_without_its_login_is_held(lab):
    deployed(lab, edits=[("link", True)], sso="true")
    lab.delete("a")
    lab.up()
    lab.expose("a")

    assert (lab.up().held, lab.server.reach(A)) == ({A: {"weakened"}}, "login")


@pytest.mark.parametrize("part", ["blocked", "sso"])
def test_a_block_or_a_login_from_the_dashboard_stays(lab, part):
    deployed(lab, edits=[("link", True), (part, True)])
    lab.delete("a")
    lab.up()
    lab.expose("a")

    assert lab.up().held == {A: {"weakened"}}
    assert not visits(lab) & doors.ANONYMOUS


def test_a_block_from_the_dashboard_stays_after_a_host_has_opened_again(lab):
    closed(lab)
    lab.expose("a")
    lab.up()
    dashboard.edit(lab.server, "a", "blocked", value=True)

    assert (lab.up("--full").held, visits(lab)) == ({A: {"weakened"}}, set())


@pytest.mark.parametrize("lost", ["state", "register"])
def test_a_closed_host_opens_without_approval_after_a_loss(lab, lost):
    closed(lab)
    if lost == "state":
        lab.site.lose_state("prod")
    else:
        lab.site.lose_register("prod", lab.settings["registerNamespace"])
    lab.expose("a")

    assert lab.up().code == 0
    assert visits(lab)


@pytest.mark.slow
@pytest.mark.parametrize("of", ["write", "register", "request"])
@pytest.mark.parametrize("is_opening", [False, True], ids=["closing", "opening"])
def test_a_kill_at_any_step_loses_nothing_and_needs_no_approval(of, is_opening):
    for after in range(100):
        with new_lab() as lab:
            lab.expose("c")
            number = deployed(lab, edits=[("password", True), ("link", True), ("header", True)])
            before = dashboard.lives(lab.server.store, "a")
            lab.delete("a")
            if is_opening:
                lab.up()
                lab.expose("a")
            lab.server.luck = luck = Luck(steps.Kill(after, of))
            lab.pic("up", "--yes")
            lab.server.luck = Luck()
            lab.expose("a")

            assert (lab.up().code, lab.ids[A]) == (0, number), after
            assert dashboard.lives(lab.server.store, "a") == before, after
        if not luck.is_killed:
            break
    assert 0 < after < 99


class FailingRead(Luck):
    """Answers each GET of some path with 500."""

    def __init__(self, path):
        super().__init__()
        self._path = path

    def of(self, _server, method, path):
        return steps.Fail(0, 500) if method == "GET" and self._path in path else None


@pytest.mark.parametrize("path", ["/access-tokens", "/targets", "/policies", "/users"])
def test_a_failed_read_closes_the_host_until_it_has_been_read(lab, path):
    lab.server.version = V1_22  # A later one shows the users by either of two routes.
    deployed(lab, edits=[], sso="true")
    lab.delete("a")
    lab.server.luck = FailingRead(path)
    run = lab.up()
    lab.server.luck = Luck()

    assert (run.held, visits(lab)) == ({A: {"removed"}}, set())
    assert mentions(reason(run), "failed to read", "500")
    assert (lab.up().code, A in lab.ids) == (0, False)


@pytest.mark.parametrize("settings", [{"hostPolicy": None}, {}])
def test_after_the_removal_of_a_closed_host_another_namespace_gets_a_new_resource(lab, settings):
    lab.settings |= settings
    number, _ = closed(lab)
    lab.expose("a", namespace="blue", sso="true")

    run = lab.up()
    assert (run.held, visits(lab)) == ({A: {"moved", "removed", "weakened"}}, set())
    (removal,) = (held for held in run.report["held"] if held["verdict"] == "removed")
    run = lab.up("--acknowledge", removal["digest"])
    for _ in range(2):
        run = lab.up("--acknowledge", ",".join(it["digest"] for it in run.report.get("held", ())))

    (live,) = dashboard.lives(lab.server.store, "a")
    assert (live.backends, live.door.password) == ({"blue"}, "")
    assert lab.ids[A] != number


def test_a_host_that_is_given_up_to_a_waiting_namespace_has_holds_that_last(lab):
    lab.settings["hostPolicy"] = None
    deployed(lab)
    lab.delete("a")
    lab.expose("a", namespace="blue")

    runs = [lab.up(), lab.up()]

    assert [it.held for it in runs] == [{A: {"moved", "removed"}}] * 2
    first, second = ([held["digest"] for held in run.report["held"]] for run in runs)
    assert first == second


def test_a_closed_host_counts_towards_the_limit_once(lab):
    lab.settings |= {"maxRemovals": 1, "maxRemovalRatio": 0}
    lab.expose("b")
    closed(lab)
    lab.delete("b")

    assert lab.up().held == {A: {"removed"}, B: {"removed"}}
    assert visits(lab, B)
    lab.site.pause(hours=25)
    assert (lab.up().held, B in lab.ids) == ({A: {"removed"}}, False)


def test_a_closed_host_does_not_count_as_surviving(lab):
    closed(lab)

    run = lab.up(ingressClasses=["typo"])

    assert run.code == 3
    assert mentions(run.err, f"The only live host would be removed: {host('c')}.")


@pytest.mark.parametrize(
    ("settings", "verdict"),
    [(NO_REMOVALS, "removed"), ({"namespaces": ["blue", "edge"]}, "outside")],
)
def test_a_removal_that_is_held_anyway_stays_online_and_names_the_loss(lab, settings, verdict):
    deployed(lab, edits=[("sso", True), ("link", True)])
    lab.delete("a")

    runs = [lab.up(**settings), lab.up(**settings)]

    assert (runs[1].held, lab.server.reach(A)) == ({A: {verdict}}, "login")
    assert all(mentions(reason(it), "its login (sso)", "its share links (1)") for it in runs)
    assert lab.up("--acknowledge", digest(runs[1], A), **settings).code == 0
    assert A not in lab.ids


def test_a_refused_run_closes_nothing_and_its_digest_deletes_nothing_made_by_hand(lab):
    deployed(lab)
    lab.delete("a")
    lab.delete("c", "blue")

    def refusal():
        assert lab.up().code == 3
        return json.loads(lab.pic("diff", "--output", "json").out)["digest"]

    def reopen_and_deselect():
        lab.settings["ingressClasses"] = ["pangolin"]
        lab.expose("a")
        lab.up()
        lab.settings["ingressClasses"] = ["typo"]

    first = refusal()
    assert visits(lab)
    run = lab.up("--acknowledge", first)
    assert (run.code, list(lab.ids), visits(lab)) == (8, [A], set())
    assert lab.up().held == {A: {"removed"}}

    reopen_and_deselect()
    second = refusal()
    lab.up("--acknowledge", second)
    reopen_and_deselect()
    assert refusal() not in (first, second)


@pytest.mark.parametrize("way", ["own", "controller", "gateway", "backends"])
def test_enabled_false_on_the_source_only_closes(lab, way):
    deployed(lab, way)
    lab.expose("a", way, enabled="false")

    assert (lab.up().code, A in lab.ids) == (8, True)


def test_a_dropped_opt_in_closes_whatever_the_limit(lab):
    deployed(lab, "controller")
    body = objects.ingress("a", {}, 80, "traefik")
    lab.site.put("Ingress", "red", "a", body)

    assert (lab.up(**NO_REMOVALS).held, visits(lab)) == ({A: {"removed"}}, set())


def test_the_default_of_a_gateway_closes(lab):
    deployed(lab, "backends")
    lab.site.put("Gateway", "edge", "direct", objects.gateway({"enabled": "false"}, admits=True))

    assert (lab.up().held, visits(lab)) == ({A: {"removed"}}, set())


def test_a_preview_environment_is_deleted(lab):
    deployed(lab)
    lab.delete("a")

    assert (lab.up(ephemeral=["red"]).code, A in lab.ids) == (0, False)


def test_the_dns_record_of_a_closed_host_goes(lab):
    lab.expose("c", namespace="blue", dns=True)
    closed(lab, dns=True)

    assert [it for it in lab.lines if A in it] == []


def test_a_host_that_turns_private_is_closed_until_one_approval(lab):
    deployed(lab)
    lab.expose("a", visibility="private", sso_roles="Devs")

    run = lab.up()
    assert (run.held, visits(lab), lab.server.store.private) == ({A: {"removed"}}, set(), {})
    assert mentions(reason(run), "its password", "undo")
    assert lab.up("--acknowledge", digest(run, A)).code == 0
    assert [it.door.private for it in dashboard.lives(lab.server.store, "a")] == [True]


def test_the_digest_for_a_private_host_covers_its_access(lab):
    deployed(lab)
    lab.expose("a", visibility="private", sso_roles="Devs")
    shown = digest(lab.up(), A)
    lab.expose("a", visibility="private", sso_roles="Devs, Ops")

    assert lab.up("--acknowledge", shown).held == {A: {"removed"}}
    lab.expose("a")
    assert lab.up().code == 0
    assert visits(lab)


def test_a_host_that_turns_public_stays_private_whatever_the_limit(lab):
    lab.expose("a", visibility="private", sso_roles="Devs")
    lab.up()
    dashboard.edit(lab.server, "a", "users", ("bob@example.com",))
    lab.expose("a", sso_roles="Devs")

    run = lab.up(tenants="one")

    assert run.held == {A: {"weakened"}}
    assert mentions(reason(run), "its users (1)")
    (live,) = dashboard.lives(lab.server.store, "a")
    assert live.door.private
    assert visits(lab)


@pytest.mark.parametrize("is_deleted", [False, True], ids=["closed", "deleted"])
def test_a_rename_that_is_refused_at_first_waits_for_its_protection(lab, is_deleted):
    deployed(lab)
    rename(lab, "b")
    refusing = {"hostPolicy": {"red": [A], "blue": [host("c")]}}
    run = lab.up(**refusing)
    if is_deleted:
        lab.up("--acknowledge", digest(run, A), **refusing)
        lab.site.pause(days=2)

    run = lab.up()

    assert (run.held[B], B in lab.ids) == ({"weakened"}, False)


def test_undoing_a_rename_opens_the_old_host(lab):
    number = deployed(lab)
    rename(lab, "b")
    assert lab.up().held == {A: {"removed"}, B: {"weakened"}}
    rename(lab, "a")

    assert (lab.up().code, lab.ids[A], B in lab.ids) == (0, number, False)
    assert visits(lab)


def test_a_second_name_beside_a_live_host_waits(lab):
    deployed(lab)
    rename(lab, "a", "b")

    assert (lab.up().held, B in lab.ids) == ({B: {"weakened"}}, False)


def test_a_second_name_after_a_finished_rename_is_no_rename(lab):
    deployed(lab)
    rename(lab, "b")
    lab.up("--acknowledge", digest(lab.up(), B))
    lab.up("--acknowledge", digest(lab.up(), A))
    rename(lab, "b", "d")

    assert (lab.up().held, lab.server.reach(host("d"))) == ({}, "open")


@pytest.mark.parametrize("restored", ["", "register", "state", "refreshed state", "both"])
@pytest.mark.parametrize("outage", [[], [steps.Outage("pangolin"), steps.Up()]])
def test_a_late_application_stays_online_whatever_was_restored(restored, outage):
    live = [steps.Apply("red/a"), steps.Apply("red/c"), steps.Dns("red", "a/A"), steps.Up()]
    rebuild = [steps.Rebuild(new_id=True, restored=restored), steps.Set({"piholeTakeOver": "pic"})]
    with replaying.new_world() as world:
        for step in (*live, *rebuild, steps.Apply("red/c"), *outage, steps.Up(), steps.Up()):
            world.do(step)

        assert not world.violations, replaying.account(world)
        assert world.server.reach(A) == "open"
        assert {it["host"] for it in world.site.report["held"]} == {A, f"{A}/A"}

        # Once a source has adopted the host, it is one like any other.
        for step in (steps.Apply("red/a"), steps.Up(), steps.Delete("red/a"), steps.Up()):
            world.do(step)
        assert (world.violations, world.referee.sights["a"].lives) == ([], ())


@pytest.mark.parametrize("restored", ["", "register", "both"])
def test_a_disabled_neighbour_that_arrives_first_deletes_nothing(restored):
    history = [
        steps.Neighbour("red", "a", "HTTPRoute"),
        steps.Apply("red/a", route="gateway"),
        steps.Up(acknowledge="a"),
        steps.Edit("a", "password", value=True),
        steps.Rebuild(restored=restored),
        steps.Up(),
    ]

    world = replaying.replay(history)

    assert not world.violations, replaying.account(world)
    assert len(world.referee.sights["a"].lives) == 1


def test_after_a_rebuild_the_gateway_of_another_namespace_gets_a_host_only_as_a_move():
    routes = [steps.Apply(it, route="hosted") for it in ("blue/a", "red/a")]
    history = [steps.Apply("red/a"), steps.Up(), steps.Rebuild(), *routes]

    replaying.check([*history, steps.Up(acknowledge="a")])
