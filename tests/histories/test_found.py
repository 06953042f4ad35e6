"""Histories that the long search has found, and that the sample does not reach."""

import pytest

from tests.histories import replaying
from tests.histories.steps import (
    Apply,
    Create,
    Delete,
    Diff,
    Dns,
    Edit,
    Fail,
    Filter,
    Forbid,
    Gateway,
    HideRegister,
    Local,
    Lose,
    MoveRegister,
    Namespace,
    Neighbour,
    Outage,
    Pause,
    Ports,
    Rebuild,
    Rename,
    RenameHost,
    ReplaceSite,
    Set,
    Settle,
    Share,
    Status,
    Target,
    Up,
    UseNginx,
    UseOperator,
)

pytestmark = pytest.mark.slow

BLOCK, PASSWORD = {"block-access": "true"}, {"password-secret-ref": "door"}
SSO = {"sso": "true"}
FOUND = {
    "a renamed resource is not moved back before its deletion": [
        Apply("red/a"),
        Up(),
        Apply("red/a", annotations={"subdomain": "b"}),
        Lose("both"),
        Rename("a"),
        Up(),
    ],
    "a user whom the state knows by id is not added a second time": [
        Apply("red/a", annotations={"sso-users": "ann@example.com"}),
        Up(),
        Apply("red/a"),
        Fail(0, 429),
        Up(acknowledge="all"),
        MoveRegister(),
    ],
    "a block arrives although the key may not list targets": [
        Apply("red/a"),
        Up(),
        Forbid("listTargets"),
        Apply("red/a", annotations=BLOCK),
        Up(),
    ],
    "a move that has failed is not held as a change of address": [
        Set({"maxRetargeted": 0}),
        Apply("red/a"),
        Apply("blue/a", annotations=PASSWORD),
        Up(),
        Fail(0, 500),
        Up(acknowledge="all"),
        Up(),
    ],
    "a private host that moves and becomes public leaves no private twin": [
        Apply("red/a", annotations={"visibility": "private", "sso-roles": "Devs"}),
        Up(),
        Lose("state"),
        Apply("blue/a", annotations=BLOCK),
        Up(acknowledge="a"),
    ],
    "a private host for administrators does not replace a password unasked": [
        Apply("red/a", annotations=PASSWORD),
        Up(),
        Apply("red/a", annotations={"visibility": "private"}),
        Up(),
    ],
    **{
        f"a failed move to {asked} and then {then} takes no password along": [
            Apply("red/a", annotations=PASSWORD),
            Up(),
            Apply("blue/a", annotations=asked),
            Fail(0, 500),
            Up(acknowledge="all"),
            Apply("blue/a", annotations=then),
        ]
        for asked, then in (({}, {}), (SSO, SSO), (SSO, {}), (PASSWORD, PASSWORD), (PASSWORD, {}))
    },
    "status fails while a port is open that its Service has switched off": [
        Ports("red", {"tcp-ports": "15432:5432"}),
        Up(),
        Ports("red", {"tcp-ports": "15432:5432", "enabled": "false"}),
        Status(),
    ],
    "a block from the dashboard stays when the state is lost": [
        Apply("red/a"),
        Up(),
        Edit("a", "blocked", value=True),
        Lose("state"),
        Up(),
    ],
    "an empty whitelist under a shared policy is no change for ever": [
        Apply("red/a", annotations=SSO),
        Up(),
        Apply("red/a2", annotations={"whitelist-emails": "joe@example.org"}),
        Edit("a", "policy", "login"),
        Settle(),
    ],
    "a review shows a host as held that may move to a backend that is held": [
        Set({"maxRetargeted": 0}),
        Set({"hostPolicy": {"red": ("*.example.com",), "blue": ("*.example.com",)}}),
        Apply("red/a", annotations=SSO),
        Apply("blue/a"),
        Up(),
        Delete("red/a"),
        Up(review=True),
    ],
    "a renamed host that led to its controller all along shares nothing new": [
        Set({"hostPolicy": {"red": ("*.example.com",), "blue": ("*.example.com",)}}),
        Apply("red/a", through=True),
        Up(),
        Local("blue", "a", "listed"),
        Rename("a"),
        Up(),
    ],
    "a held backend stays held although new hosts raise the limit": [
        Set({"maxRetargeted": 0}),
        Apply("red/c"),
        Apply("red/a2", port=81),
        Up(),
        Ports("red", {"tcp-ports": "15432:5432"}),
        Apply("red/b"),
        Apply("red/a2"),
        Settle(),
    ],
    "a host keeps its login when its site is deleted and created again": [
        Apply("red/a", annotations=SSO),
        Up(),
        ReplaceSite(),
        Apply("red/a"),
        Up(),
        Settle(),
    ],
    **{
        f"status fails while a PangolinResource lacks {asked}": [
            UseOperator(),
            Apply("red/a"),
            Up(),
            Apply("red/a", annotations=asked),
            Status(),
        ]
        for asked in (SSO, BLOCK)
    },
    **{
        f"a refused run that blocks {blocked} does not open a renamed resource": [
            Dns("blue", "b/A"),
            Apply("red/a"),
            Apply("red/c"),
            Up(),
            Dns("blue", "b/A", 0),
            Rename("a"),
            Apply(blocked, annotations=BLOCK),
            Up(),
        ]
        for blocked in ("red/a", "red/c")
    },
    "a Gateway blocks a detached host although the register does not name that Gateway": [
        Apply("red/b", route="routes"),
        HideRegister(),
        Up(),
        Gateway("gates", BLOCK, admits=False),
    ],
    "a refused run closes a port": [
        Dns("red", "a/A"),
        Ports("blue", {"tcp-ports": "15432:5432"}),
        Up(),
        Dns("red", "a/A", 0),
        Ports("blue", {"tcp-ports": "15432:5432"} | BLOCK),
    ],
    "a login arrives beside a password that the operator cannot set": [
        UseOperator(),
        Apply("red/a"),
        Up(),
        Apply("red/a2", annotations=PASSWORD),
        Apply("red/a", annotations=SSO),
    ],
    "the digest of a refusal does not open a host that returns": [
        Dns("red", "a/A"),
        Apply("red/a", annotations=PASSWORD),
        Up(),
        Delete("red/a"),
        Up(acknowledge="refusal"),
        Dns("red", "a/A", 0),
        Apply("red/a"),
        Up(acknowledge="refusal"),
    ],
    "the digest of a refusal works once": [
        *[Apply("red/a"), Up(), Delete("red/a"), Up(acknowledge="refusal")],
        *[Apply("red/a"), Up(), Delete("red/a"), Up(again=True)],
    ],
    "a digest for rules does not approve a host without them": [
        Apply("red/a", annotations=SSO),
        Up(),
        Apply("red/a", annotations={"rules": "- deny path /admin/*"}),
        Diff(),
        Apply("red/a"),
        Up(acknowledge="all", age=1),
    ],
    "a host may keep its whitelist although its namespace became ephemeral": [
        Apply("red/a", annotations={"whitelist-emails": "eve@example.org"}),
        Apply("red/c"),
        Up(),
        Delete("red/a"),
        Up(),
        Set({"ephemeral": ("red",)}),
        Apply("red/a", annotations={"sso-roles": "Devs"}),
    ],
    "a hold does not bring back roles that went while the register was unreadable": [
        Apply("red/a", annotations={"sso-roles": "Devs, Ops"}),
        Up(),
        HideRegister(),
        Apply("red/a2", annotations={"sso": "true"}),
        Delete("red/a"),
        Up(),
        Apply("red/a2"),
        Up(),
    ],
    "a block arrives although the state is lost and the key may not list targets": [
        Apply("red/c"),
        Up(),
        Forbid("listTargets"),
        Lose("state"),
        Apply("red/c", annotations={"block-access": "true"}),
        Up(),
    ],
    **{
        f"a new host waits for a detached route that blocks it, beside {other}": [
            Set({"hostPolicy": {"red": ("*.example.com",)}}),
            Gateway("red", None),
            Apply("red/a", annotations=BLOCK, route="gateway"),
            Apply("red/a2", **other),
            Up(),
        ]
        for other in ({}, {"through": True})
    },
    "a block arrives from a Gateway that a route names and is not attached to": [
        Apply("red/a", route="routes"),
        Up(),
        Apply("red/a", route="gateway"),
        Gateway("red", {"block-access": "true"}, admits=False),
        Up(),
    ],
    "a new host waits for a detached route whose Gateway blocks it": [
        Apply("red/a", route="gateway"),
        Apply("red/a2"),
        Gateway("red", {"block-access": "true"}, admits=False),
        Settle(),
    ],
    "it waits too if its other route leads through another Gateway": [
        Apply("red/a2", route="hosted"),
        Gateway("for-red", BLOCK, admits=False),
        Apply("red/a", route="gateway"),
    ],
    "a host that is held at its old proxy warns of the routes there": [
        Apply("red/a", route="gateway"),
        Up(),
        Neighbour("red", "a", "HTTPRoute"),
        Apply("red/a", route="hosted"),
    ],
    "an operator's host that goes while the register is lost keeps its block": [
        UseOperator(owner_references=False),
        Apply("red/a", annotations={"block-access": "true"}),
        Up(),
        Lose("both"),
        Delete("red/a"),
        Up(acknowledge="refusal"),
        Apply("red/a"),
        Up(),
    ],
    "a held address stays held if Pi-hole returns between the read and the write": [
        Set({"maxRetargeted": 0}),
        Dns("red", "a/A"),
        Up(),
        Dns("red", "a/A", address=3),
        Outage("pihole"),
        Up(),
    ],
    "a record does not go to another namespace in such a run": [
        Dns("red", "a/A"),
        Up(),
        Dns("red", "a/A", 0),
        Dns("blue", "a/A"),
        Outage("pihole"),
        Up(),
    ],
    "the register does not count a record as gone while Pi-hole is down": [
        Dns("red", "b/A"),
        Up(),
        Dns("red", "b/A", 0),
        Outage("pihole"),
        Up(),
    ],
    "a host behind a Gateway stays when register and state are lost": [
        Apply("red/c"),
        Apply("red/a", route="hosted"),
        Up(),
        Lose("both"),
        Up(),
    ],
    "a rebuilt cluster adopts a host behind a Gateway, and sees no move in that": [
        Neighbour("blue", "a", "HTTPRoute"),
        Apply("red/a", route="gateway"),
        Up(),
        Up(acknowledge="all"),
        Rebuild(),
        Apply("red/a", route="gateway"),
        Up(),
    ],
    "a rebuilt cluster keeps a host whose application has not synced yet": [
        Set({"hostPolicy": {"red": ("*.example.com",), "blue": ("*.example.com",)}}),
        Apply("red/a"),
        Share("red", {}),
        Up(),
        Rebuild(),
        Share("blue", {}),
        Up(),
        Pause(31 * 24),
    ],
    "a disabled route of another namespace does not delete a forgotten host": [
        Apply("red/a", route="hosted"),
        Up(),
        Rebuild(),
        Neighbour("blue", "a", "HTTPRoute"),
        Up(),
    ],
    "a route closes its forgotten host although its Gateway no longer admits it": [
        Apply("red/a", route="hosted"),
        Up(),
        Rebuild(),
        Gateway("for-red", {}, admits=False),
        Apply("red/b"),
        Up(),
        Apply("red/a", annotations=BLOCK, route="hosted"),
        Set({"hostPolicy": {"red": ("a.example.com",), "blue": ("b.example.com",)}}),
        Up(),
    ],
    "a host that has to stay at a Gateway which the settings have lost is still watched": [
        Apply("red/a", route="gateway"),
        Up(),
        Target("routes"),
        Neighbour("red", "a", "HTTPRoute", filter="login"),
        Up(),
        Up(),
        Up(acknowledge="all"),
    ],
    "so is a host that stays there because its route has a problem": [
        Apply("red/a", route="gateway"),
        Up(),
        Target("routes"),
        Filter("red/a", "plugin"),
        Up(),
        Up(),
    ],
    "a forgotten host gets its owners although its change of tunnel is held": [
        Share("blue", {}),
        Up(),
        Set({"maxRetargeted": 0, "defaultTunnel": "office"}),
        Rebuild(),
        Share("blue", {}),
        Up(),
        Share("red", PASSWORD),
        Up(),
    ],
    "a host that the policy no longer allows is not ready": [
        Apply("red/a"),
        Up(),
        Set({"hostPolicy": {"red": ("c.example.com",)}}),
        Apply("red/a", annotations=BLOCK),
        Status(),
    ],
    "a forgotten host stays as it is at a Gateway that the settings have lost": [
        Apply("red/a", route="gateway"),
        Up(),
        Target("routes"),
        Lose("both"),
        Apply("red/a", annotations=BLOCK, route="gateway"),
        Up(),
    ],
    "a whitelist that ended while the register was hidden does not come back": [
        Apply("red/a", annotations={"whitelist-emails": "joe@example.org"}),
        Up(),
        HideRegister(),
        Apply("red/a", annotations=SSO),
        Up(),
        Apply("red/a"),
        Up(),
    ],
    "a host that admits only whom its rules allow needs no login from its Namespace": [
        Apply("red/a", annotations={"rules": "- pass cidr 10.0.0.0/8\n- deny country NL"}),
        Up(),
        Apply("red/a", annotations={"rules": "- allow cidr 10.0.0.0/8\n- deny path /*"}),
        Namespace("red", SSO),
        Up(),
    ],
    "a password from the dashboard reaches the outputs while the register is hidden": [
        HideRegister(),
        Apply("red/a"),
        Up(),
        Edit("a", "password", value=True),
        Up(),
    ],
    "a forgotten host stays beside a host with a lock while the register is hidden": [
        HideRegister(),
        Apply("red/c"),
        Up(),
        Rebuild(),
        Apply("red/b", annotations=PASSWORD),
        Up(),
        Up(),
    ],
    "a take-over publishes no further path": [
        Create("d", targets=("/hook web.red:80",)),
        Apply("red/d2"),
        Up(take_over="d"),
    ],
    "a path that opts in does not publish its sibling": [
        Set({"tenants": "one"}),
        Neighbour("red", "a", "sibling", path="/"),
        Apply("red/a2", through=True),
        Up(),
    ],
    "the end of a block publishes no route that its approval has not shown": [
        Neighbour("red", "a", "HTTPRoute"),
        Apply("red/a", annotations=BLOCK, route="gateway"),
        Up(acknowledge="a"),
        Apply("red/a", route="gateway"),
        Up(acknowledge="a"),
    ],
    "a lost auth-url is not silent": [
        Set({"tenants": "one"}),
        UseNginx(),
        Apply("red/a", through=True),
        Filter("red/a", "check"),
        Up(),
        Filter("red/a", ""),
        Up(),
    ],
    "a renamed host is held if it would lose a whitelist from the dashboard": [
        Apply("red/a"),
        Up(),
        Edit("a", "whitelist", ("eve@example.org",)),
        RenameHost("red/a", "d"),
        Up(),
    ],
    "a sibling that returns first to a new cluster does not switch its host off": [
        Set({"tenants": "one"}),
        Neighbour("red", "a", "sibling"),
        Apply("red/a2", through=True),
        Up(),
        Rebuild(),
        Up(),
    ],
}


@pytest.mark.parametrize("name", FOUND)
def test_a_history_that_broke_an_invariant_breaks_none(name):
    assert [str(it) for it in replaying.replay(FOUND[name]).violations] == []


def test_the_password_of_a_renamed_host_is_read_back_under_the_name_that_it_has():
    # Its rules go in the same run, so the access is checked before the host gets its name back.
    ruled = Apply("red/a", annotations={"rules": "- pass cidr 10.0.0.0/8\n- deny country NL"})
    history = [ruled, Apply("blue/a", annotations=PASSWORD), Up(), Apply("red/a"), Rename("a")]
    history += [Up(acknowledge="all"), Up(acknowledge="all")]

    trace = replaying.replay(history).trace

    # The digest for the end of the rules in one namespace does not end them in the other.
    codes = [line.split()[-1] for line in trace if line.startswith("  exit code")]
    assert [it for it in codes if it != "0"] == ["8"]
