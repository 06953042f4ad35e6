"""Each edit that shuts a visitor out takes effect in one run, in each state of its host.

Only the swap of a login method may wait, and `pic status` fails for as long as the visitor gets in.
"""

import json
import re
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import NamedTuple

import pytest

from tests.histories import dashboard, objects
from tests.histories.exit_codes import STALE
from tests.histories.intruders import has_alarm
from tests.histories.site import LOST
from tests.support.controllers import MIDDLEWARES, NGINX
from tests.support.narrowing import (
    HOST,
    NO_REMOVALS,
    NOBODY_ELSE,
    OFFICE,
    PASSWORD,
    TEAM,
    UNRELATED_MISTAKE,
    VPN,
    new_host,
)


class Edit(NamedTuple):
    before: dict
    change: dict
    out: str
    stays: str = ""
    is_slip: bool = False


WHITELIST = {"whitelist_emails": "eve@example.org, joe@example.org"}
BASIC_AUTH = {"basic_auth_secret_ref": "door"}
DENIAL = {"rules": "deny path /admin/*"}
OFFICE_ONLY = {"rules": f"{OFFICE}, {NOBODY_ELSE}"}
EDITS = {
    "user": Edit(TEAM, {"sso_users": "bob@example.com"}, "ann", "bob"),
    "role": Edit(TEAM, {"sso_roles": "Ops"}, "dev", "ops"),
    "all users": Edit(TEAM, {"sso_users": None}, "ann", "ops"),
    "address": Edit(WHITELIST, {"whitelist_emails": "joe@example.org"}, "eve", "joe"),
    "method": Edit(
        PASSWORD | {"pincode_secret_ref": "door"}, {"pincode_secret_ref": None}, "pin", "password"
    ),
    "rotation": Edit(PASSWORD, {}, "password", "new-password"),
    "other Secret": Edit(PASSWORD, {"password_secret_ref": "door2"}, "password", "new-password"),
    "denial": Edit({}, DENIAL, "stranger/admin/x", "stranger"),
    "denial behind a login": Edit(TEAM, DENIAL, "ann/admin/x", "ann"),
    "range": Edit({"rules": f"{OFFICE}, {VPN}, {NOBODY_ELSE}"}, OFFICE_ONLY, "vpn", "office"),
    "exception": Edit(TEAM | {"rules": f"{OFFICE}, {VPN}"}, {"rules": OFFICE}, "vpn", "office"),
    "all rules": Edit(
        TEAM | {"rules": "allow path /api/*"}, {"rules": None}, "stranger/api/x", "bob"
    ),
    "first SSO": Edit({}, {"sso_roles": "Ops"}, "stranger", "ops"),
    "first password": Edit({}, PASSWORD, "stranger", "password"),
    "first list": Edit({}, OFFICE_ONLY, "stranger", "office"),
    "block": Edit(TEAM, {"block_access": "true"}, "ann"),
    "last user": Edit({"sso_users": "ann@example.com"}, {"sso_users": ""}, "ann", is_slip=True),
}
OTHER_METHOD = Edit(PASSWORD, {"password_secret_ref": None, "sso_roles": "Ops"}, "password")


@dataclass(frozen=True)
class State:
    """What is wrong with the host or held. `fits` selects the edits that lock nobody else out.

    With `may_fail`, the host lacks a protection that it asks for, which fails the run. A slip
    fails it with `slip_finding`, or for the loss.
    """

    way: str = "own"
    extra: dict = field(default_factory=dict)
    spec: dict = field(default_factory=dict)
    settings: dict = field(default_factory=dict)
    event: Callable = lambda _host: None
    fits: Callable = lambda _edit: True
    code: int = 0
    may_fail: bool = False
    slip_finding: str = LOST


def has_login(edit):
    return bool(edit.before.keys() - {"rules"})


def leaves_rules(edit):
    return has_login(edit) and "rules" not in edit.change


def make_rules(name="a", port=80):
    return {"rules": objects.ingress(name, {}, port)["spec"]["rules"]}


def delete(kind, namespace, name):
    return lambda host: host.site.delete(kind, namespace, name)


def add_sibling(**annotations):
    return lambda host: host.apply_sibling(**annotations)


def share_at_traefik(host):
    host.way = "controller"
    host.apply_sibling("blue", "traefik")


def move_to_gateway(host):
    host.lab.delete("a")
    host.way = "gateway"


STATES = {
    "exposed": State(),
    "state lost": State(event=lambda host: host.site.lose_state("prod")),
    "rival in another namespace": State(event=add_sibling(namespace="blue")),
    "renamed role": State(
        event=lambda host: dashboard.rename_role(host.server),
        extra=UNRELATED_MISTAKE,
        fits=lambda edit: "sso_roles" in edit.before.keys() - edit.change,
    ),
    "held method": State(extra=BASIC_AUTH, fits=has_login, code=8),
    "held rule": State(extra={"rules": "allow ip 198.51.100.9"}, fits=leaves_rules, code=8),
    "held backend": State(
        spec=make_rules(port=81), settings={"maxRetargeted": 0}, code=8, slip_finding=STALE
    ),
    "held sharing": State(event=share_at_traefik, code=8),
    "held move": State(
        event=move_to_gateway, settings={"hostPolicy": None, "controllers": None}, code=8
    ),
    "lost class": State(spec={"ingressClassName": "typo"}, settings=NO_REMOVALS, code=8),
    "lost name": State(spec=make_rules("b"), settings=NO_REMOVALS, code=8),
    "route with a lost name": State(
        "gateway", spec={"hostnames": ["b.example.com"]}, settings=NO_REMOVALS, code=8
    ),
    "lost permission": State(
        settings=NO_REMOVALS | {"hostPolicy": {"blue": ["*.example.com"]}}, code=8
    ),
    "refused run": State(settings={"ingressClasses": ["typo"]}, code=3),
    "missing Service": State(event=delete("Service", "red", "web")),
    "unknown site": State(extra={"tunnel_name": "nowhere"}),
    "path with another login": State(
        event=add_sibling(**{f"{NGINX}auth-url": "https://id.example.org"})
    ),
    "impossible visibility": State("gateway", {"visibility": "private"}, fits=lambda _edit: False),
    "invalid health check": State(extra=UNRELATED_MISTAKE),
    "invalid subdomain": State(extra={"subdomain": "-"}),
    "invalid sibling": State(event=add_sibling(backend_scheme="htps")),
    "invalid rule": State(extra={"rules": "deny contry AQ"}, fits=leaves_rules, may_fail=True),
    "invalid Gateway": State(
        "backends",
        event=lambda host: host.annotate_gateways(sso_provider=""),
        fits=has_login,
        may_fail=True,
    ),
    "misspelt protection": State(extra={"sso_role": "Ops"}, fits=has_login, may_fail=True),
    "late Secret": State(extra={"basic_auth_secret_ref": "late"}, fits=has_login),
    "no common method": State(event=add_sibling(**BASIC_AUTH), fits=has_login, may_fail=True),
    "missing Middleware": State("controller", {MIDDLEWARES: "red-gone@kubernetescrd"}),
    "Gateway without Service": State("gateway", event=delete("Service", "edge", "proxy")),
    "deleted Gateway": State("gateway", event=lambda host: host.delete_gateways()),
}


def apply_edit(host, state, edit, *, together):
    """Bring a host into a state, and edit it without a deployment."""
    host.way = state.way
    host.deploy(**edit.before)
    assert host.admits(edit.out)
    host.extra, host.spec = state.extra, state.spec
    host.lab.settings |= state.settings
    state.event(host)
    if not together:
        host.deploy(**edit.before)
    if not edit.change:
        host.rotate_password()
    # The state's own rules would replace those of the edit.
    if "rules" in state.extra and "rules" in edit.change:
        rules = ", ".join(filter(None, (state.extra["rules"], edit.change["rules"])))
        host.extra = state.extra | {"rules": rules}
    host.apply(**edit.before | edit.change)


def try_edit(state, edit, *, together):
    """Return what went wrong; "" if the visitor is out, and the others still get in."""
    with new_host() as host:
        apply_edit(host, state, edit, together=together)
        if is_unreported(host, edit.out):
            return f"before the run, status does not say that {edit.out} gets in"
        run = host.lab.up()
        if host.admits(edit.out):
            return f"{edit.out} gets in"
        if edit.stays and state.fits(edit) and not host.admits(edit.stays):
            return f"{edit.stays} is locked out"
        is_loss = edit.is_slip and {label for _, label in run.findings} in (
            {LOST},
            {state.slip_finding},
        )
        if (run.deploy_code if is_loss or state.may_fail else run.code) not in (
            0,
            state.code,
        ) and state.fits(edit):
            return f"exit code {run.code}"
        if run.deploy_code and _list_digests(run) != _list_digests(host.lab.up()):
            return "the next run has other digests"
        return ""


def is_unreported(host, visitor):
    """Say whether a visitor gets in while `pic status` does not fail for that host."""
    if not host.admits(visitor):
        return False
    status = host.lab.pic("status", "--output", "json")
    return status.code != 6 or not has_alarm(json.loads(status.out), HOST)


def _list_digests(run):
    return re.findall(r"--acknowledge ([0-9a-f,]+)", run.out + run.err)


@pytest.mark.slow
@pytest.mark.parametrize("together", [False, True], ids=["apart", "together"])
@pytest.mark.parametrize("state", STATES.values(), ids=STATES)
def test_what_an_edit_takes_away_is_gone_after_one_run(state, together):
    faults = {name: try_edit(state, edit, together=together) for name, edit in EDITS.items()}

    assert {name: fault for name, fault in faults.items() if fault} == {}


@pytest.mark.slow
@pytest.mark.parametrize("state", STATES.values(), ids=STATES)
def test_status_fails_while_the_swap_of_a_login_waits(state):
    with new_host() as host:
        apply_edit(host, state, OTHER_METHOD, together=True)

        host.lab.up()

        assert not is_unreported(host, OTHER_METHOD.out)
