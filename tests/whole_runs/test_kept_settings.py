"""pic keeps a name and a health check from the dashboard, and imports no host twice."""

import pytest
import yaml

from tests.histories import dashboard
from tests.histories.luck import Luck
from tests.histories.steps import Kill
from tests.support.visits import HOST, OK, visited_host

pytestmark = pytest.mark.slow

NAME = "Family photos"


@pytest.fixture
def app():
    with visited_host() as visited:
        yield visited


def get_row(app):
    return app.server.store.resources[app.id]


def test_a_name_from_the_dashboard_outlasts_edits_and_is_no_drift(app):
    app.write(sso_roles="Ops")
    app.deploy()
    get_row(app)["name"] = NAME
    writes = len(app.server.writes)
    assert (app.up("--full").code, len(app.server.writes)) == (OK, writes)
    assert NAME not in app.say("drift")[1]

    app.edit("sso", value=False)
    app.write({"/": "other"}, sso_roles="Ops")

    assert (app.job().code, get_row(app)["name"], app.admits()) == (OK, NAME, False)


def test_a_resource_keeps_its_name_in_a_take_over(app):
    dashboard.create(app.server, "a", {}, private=False)
    get_row(app)["name"] = NAME
    app.settings["takeOver"] = [HOST]

    app.write()
    app.deploy()

    assert (app.answer(), get_row(app)["name"]) == ("web.red", NAME)


@pytest.mark.parametrize("writes", range(1, 5))
def test_the_name_returns_after_the_block_of_a_killed_run(app, writes):
    app.settings["autoApprove"] = "explicit"
    app.write(**{"password-secret-ref": "door"})
    app.deploy()
    get_row(app)["name"] = NAME
    app.write(**{"pincode-secret-ref": "door"})
    app.server.luck = Luck(Kill(writes))
    app.say("up", "--yes")
    app.server.luck = Luck()

    app.deploy()

    assert (get_row(app)["name"], app.is_blocked, app.admits()) == (NAME, False, False)


def test_a_blocked_private_host_gets_its_name_back(app):
    private = {"sso_roles": "Ops", "visibility": "private"}
    app.write(**private)
    app.deploy()
    (row,) = app.server.store.private.values()
    row["name"] = NAME

    app.write(**private, block_access="true")
    app.deploy()
    assert row["name"] == f"{NAME} (blocked)"

    app.write(**private)
    app.deploy()
    assert row["name"] == NAME


def test_a_health_check_follows_its_path_to_a_new_service(app):
    app.write()
    app.deploy()
    (target,) = app.server.store.targets_of(app.id)
    check = {"hcEnabled": True, "hcPath": "/up", "hcHostname": target["ip"], "hcPort": 80}
    target.update(check, hcScheme="http", hcMode="http", hcHealth="healthy")

    app.write({"/": "other"})

    assert app.up("--full").code == OK
    (moved,) = app.targets
    assert (moved["hcEnabled"], moved["hcPath"], moved["hcHostname"]) == (True, "/up", moved["ip"])
    assert moved["ip"].startswith("other.")


@pytest.mark.parametrize("has_ingress", [True, False])
def test_the_import_proposes_an_ingress_only_for_a_host_without_one(app, has_ingress):
    app.write(sso_roles="Ops")
    app.deploy()
    dashboard.edit_identifier(app.server, HOST)
    app.site.lose_state("prod")
    app.site.lose_register("prod", app.settings["registerNamespace"])
    if not has_ingress:
        app.delete("Ingress", "a")
    app.settings["clusterSites"] = ["home"]

    printed = app.lab.pic("import", "--site", "home", "--output", "yaml").out

    proposed = [body for body in yaml.safe_load_all(printed) if body and "spec" in body]
    assert [body["kind"] for body in proposed] == ([] if has_ingress else ["Ingress"])
