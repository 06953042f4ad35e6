"""The refresh of a deployment only finds deleted hosts, and `pulumi refresh` finds each edit."""

from unittest.mock import patch

import pytest

from dev.pangolin_api import Fault, Pangolin
from pic.model.resource_types import PUBLIC_TYPE
from pic.pangolin_api import plugin
from pic.targets.pangolin_api.client.connection import KEY
from pic.targets.pangolin_api.provider import inputs
from pic.targets.pangolin_api.provider.resource import OBJECT
from tests.support.pangolin_client import wanted
from tests.support.provider import talk

UP = ("up", "--refresh")
REFRESH = ("refresh", "--yes")
PLANNED = {OBJECT: "apps/a"}


@pytest.fixture
def server():
    with Pangolin() as server:
        yield server


def refresh_after(server, edit, *, parent=UP, cli=None, notes=PLANNED, **fields):
    """Create a host, edit it, and return what the engine makes of it after a refresh."""
    declared = inputs.encode(wanted(**{"sso": False} | fields)) | notes
    with (
        patch.object(plugin.processes, "read_arguments", return_value=parent),
        patch.object(plugin.processes, "read_cli_arguments", return_value=cli),
        patch.object(plugin.serving, "run_provider") as serve,
        patch.object(plugin.wording, "set_renderer"),
    ):
        plugin.main({KEY: server.key})

    async def refresh(calls):
        await calls.configure({"url": server.url, "org": "home"})
        created = await calls.create(declared)
        edit()
        server.log.clear()
        read = await calls.read(created["id"], created["properties"], declared)
        if not read.get("id"):
            return "gone"
        return (await calls.diff(created["id"], read["properties"], declared))["changes"]

    urn = f"urn:pulumi:prod::pic::{PUBLIC_TYPE}::{declared['host']}"
    return talk(serve.call_args.args[0], urn, refresh)


@pytest.mark.parametrize(
    ("situation", "found"),
    [
        ({"parent": UP}, "DIFF_NONE"),
        ({"parent": ("up", "--stack", "refresh")}, "DIFF_NONE"),
        ({"parent": UP, "cli": REFRESH}, "DIFF_NONE"),
        ({"parent": ()}, "DIFF_NONE"),
        ({"parent": REFRESH}, "DIFF_SOME"),
        ({"parent": ("wrapper.sh",), "cli": REFRESH}, "DIFF_SOME"),
        ({"parent": UP, "notes": {}}, "DIFF_SOME"),
    ],
    ids=["up", "stack", "nested", "unknown", "refresh", "wrapper", "no plan"],
)
def test_a_login_from_the_dashboard_shows_only_where_no_plan_looks(server, situation, found):
    def add_login():
        server.ask("POST", "/resource/1", {"sso": True})

    assert refresh_after(server, add_login, **situation) == found


@pytest.mark.parametrize("fields", [{}, {"private": True, "sso": True}], ids=["public", "private"])
def test_a_deployment_reads_one_list(server, fields):
    assert refresh_after(server, lambda: None, **fields) == "DIFF_NONE"
    assert ["resources?" in str(entry) for entry in server.log] == [True]


@pytest.mark.parametrize("fields", [{}, {"private": True, "sso": True}], ids=["public", "private"])
def test_a_deployment_finds_a_deleted_host(server, fields):
    path = "/site-resource/1" if fields else "/resource/1"

    assert refresh_after(server, lambda: server.ask("DELETE", path), **fields) == "gone"


def test_a_host_is_not_gone_because_the_list_fails(server):
    body = {"success": False, "error": True, "message": "not today", "status": 400}
    fault = Fault("answer", method="GET", path="resources", status=400, body=body, times=1)

    assert refresh_after(server, lambda: server.inject(fault)) == "DIFF_NONE"
    assert server.log[0].status == 400
