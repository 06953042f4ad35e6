"""A plain `pulumi up` and the component confirm, repair and fail as `pic up` does."""

import pytest

from pic.planning.ownership.unconfirmed_writes import BY_OTHERS
from pic.snapshot import failures, register
from tests.engine.component_project import open_project
from tests.engine.published import public_stage
from tests.engine.test_kinds import PREFIX, secret
from tests.support.facts import mentions
from tests.support.pangolin_api import Caller
from tests.support.pangolin_server import serve

pytestmark = pytest.mark.weekly

LOCKED = {"password-secret-ref": "door", "sso": "true"}
PRIVATE = {"visibility": "private", "sso-roles": "Member"}
BLOCK = {"block-access": "true"}


class Way:
    """A stack whose Ingresses are in the cluster, deployed by `pulumi up`."""

    def __init__(self, stage, pangolin, configure):
        self.stage, self.pangolin, self.configure = stage, pangolin, configure

    def ask(self, word, annotations=()):
        asked = {PREFIX + key: it for key, it in dict(annotations).items()}
        self.stage.ingress(word, word, annotations=asked)

    def up(self, *flags, code=0):
        done = self.stage.pulumi("up", "--yes", "--skip-preview", *flags)
        assert done.code == code, done.printed
        return done

    def reach(self, word):
        return self.pangolin.reach(self.stage.host(word))

    def row(self, word):
        rows = Caller(self.pangolin)("GET", "/org/home/resources")[1]["resources"]
        return next(it for it in rows if it["fullDomain"] == self.stage.host(word))

    def config_maps(self, namespace=""):
        return self.stage.cluster.all("ConfigMap", namespace or self.stage.name)

    @property
    def unconfirmed(self):
        records = failures.read_writes(self.config_maps()).values()
        return [host.partition(".")[0] for it in records for host in it.unconfirmed]


@pytest.fixture
def way(request, plane, tools):
    if request.param == "plain":
        with serve() as pangolin, public_stage(plane, tools, pangolin) as public:
            stage = public.stage
            stage.settings(readSecrets=True)
            yield Way(stage, pangolin, lambda name: stage.settings(registerNamespace=name))
        return
    with open_project(plane, tools, ("pangolin-api",)) as project:
        project.write("expose(read_secrets=True)")
        program = "expose(read_secrets=True, register_namespace={!r})"
        yield Way(project.stage, project.pangolin, lambda name: project.write(program.format(name)))


@pytest.mark.parametrize("way", ["component"], indirect=True)
def test_a_password_from_the_dashboard_is_replaced_and_a_skipped_host_stays_unconfirmed(way):
    secret(way.stage, "first-word")
    way.ask("www", LOCKED)
    way.up()
    assert way.unconfirmed == []

    for count in (3, 5):
        path = f"/resource/{way.row('www')['resourceId']}/password"
        Caller(way.pangolin)("POST", path, {"password": "by-hand"})
        assert BY_OTHERS in way.stage.pic("diff").out
        way.up("--refresh=false")
        assert way.row("www")["passwordId"] == count
    assert way.up().steps == ()

    way.ask("www", {"sso": "true"})
    way.up("--exclude", f"**{way.stage.host('www')}")
    assert (way.unconfirmed, way.row("www")["passwordId"]) == (["www"], 5)
    assert way.stage.pic("diff", "--expect-no-changes").code == 7
    way.up()
    assert (way.unconfirmed, way.row("www")["passwordId"]) == ([], None)


@pytest.mark.parametrize("way", ["plain", "component"], indirect=True)
def test_a_block_and_a_host_name_from_the_dashboard_are_repaired_without_a_refresh(way):
    way.ask("www", BLOCK)
    way.ask("shop")
    way.up()
    shop, dashboard = way.row("shop"), Caller(way.pangolin)
    dashboard("POST", f"/resource/{way.row('www')['resourceId']}", {"blockAccess": False})
    moved = {"subdomain": "store", "domainId": shop["domainId"]}
    dashboard("POST", f"/resource/{shop['resourceId']}", moved)
    assert (way.reach("www"), way.reach("store")) == ("open", "open")

    way.up("--refresh=false")

    assert (way.reach("www"), way.row("shop")["resourceId"]) == ("blocked", shop["resourceId"])


@pytest.mark.parametrize("way", ["plain"], indirect=True)
def test_a_withheld_list_stops_no_other_host_and_fails_what_it_leaves_open(way):
    way.ask("inside", PRIVATE)
    way.ask("www")
    way.ask("old")
    way.up()
    private = dict(way.pangolin.store.private)

    way.pangolin.forbid("listSiteResources")
    way.ask("www", BLOCK)
    # Only this message has both the host and the permission that is missing.
    facts = way.stage.host("inside"), "listSiteResources"
    assert mentions("".join(way.up(code=1).complaints), *facts)
    assert (way.reach("www"), way.pangolin.store.private) == ("blocked", private)

    way.ask("inside", PRIVATE | BLOCK)
    way.stage.delete_ingress("old")
    assert mentions("".join(way.up(code=1).complaints), *facts)
    assert way.reach("old") == "nothing"
    way.ask("new")
    assert mentions("".join(way.up(code=1).complaints), *facts)
    # A private resource that pic cannot list may have the name of the new host.
    assert (way.reach("old"), way.reach("new")) == ("nothing", "nothing")


@pytest.mark.parametrize("way", ["component"], indirect=True)
def test_the_register_moves_with_the_hosts_that_are_gone(way):
    way.ask("www", {"sso": "true"})
    way.ask("blog")
    way.up()
    way.stage.delete_ingress("www")
    way.up()
    (before,) = register.read(way.config_maps()).values()
    there = f"{way.stage.name}-register"
    way.stage.cluster.apply("Namespace", "", there)

    way.configure(there)
    way.up()

    (after,) = register.read(way.config_maps(there)).values()
    assert (after.hosts, register.read(way.config_maps())) == (before.hosts, {})
    way.ask("www")
    way.up()
    assert way.reach("www") == "login"


@pytest.mark.parametrize("way", ["plain"], indirect=True)
def test_a_refresh_lifts_no_block_from_the_dashboard(way):
    way.ask("www")
    way.up()
    path = f"/resource/{way.row('www')['resourceId']}"
    Caller(way.pangolin)("POST", path, {"blockAccess": True})
    assert way.reach("www") == "blocked"

    way.up("--refresh=true")

    assert way.reach("www") == "blocked"
