"""A host in a lab whose source can be edited and broken, and the visitors who try it."""

import json
from contextlib import contextmanager

from dev.pangolin_api import Visitor
from tests.histories import dashboard, objects
from tests.histories.doors import secret
from tests.histories.pangolin import ANN, BOB, DEVS, OPS
from tests.support.rebuilding import new_lab

HOST = "a.example.com"
TEAM = {"sso_users": "ann@example.com, bob@example.com", "sso_roles": "Devs, Ops"}
PASSWORD = {"password_secret_ref": "door"}
OFFICE = "allow cidr 10.0.0.0/8"
VPN = "allow cidr 192.0.2.0/24"
NOBODY_ELSE = "deny cidr 0.0.0.0/0, deny cidr ::/0"
NO_REMOVALS = {"maxRemovals": 0, "maxRemovalRatio": 0}
UNRELATED_MISTAKE = {"tunnel_name": ""}
# The members have a client of Pangolin, so they also reach a private host.
VISITORS = {
    "stranger": Visitor(),
    "ann": Visitor(user=ANN, client=9),
    "bob": Visitor(user=BOB, client=9),
    "dev": Visitor(roles=(DEVS,), client=9),
    "ops": Visitor(roles=(OPS,), client=9),
    "eve": Visitor(email="eve@example.org"),
    "joe": Visitor(email="joe@example.org"),
    "office": Visitor(ip="10.1.2.3"),
    "vpn": Visitor(ip="192.0.2.7"),
    "password": Visitor(password=secret("password", "red-first")),
    "new-password": Visitor(password=secret("password", "red-second")),
    "dashboard-password": Visitor(password=secret("password", "hand")),
    "pin": Visitor(pincode=secret("pincode", "red-first")),
}


class EditedHost:
    """The host a.example.com of the namespace red, beside a host of blue that stays.

    `extra` and `spec` are added to the source whenever it is applied.
    """

    def __init__(self, lab):
        self.lab, self.site, self.server = lab, lab.site, lab.server
        self.way, self.extra, self.spec = "own", {}, {}
        lab.settings |= {"targets": ["pangolin-api"]}
        lab.expose("c", namespace="blue")
        self.site.put("Secret", "red", "door", objects.secret("red", "first"))
        self.site.put("Secret", "red", "door2", objects.secret("red", "second"))

    def apply(self, **annotations):
        """Apply the source. An annotation that is None is left out."""
        written = {
            key: value for key, value in (annotations | self.extra).items() if value is not None
        }
        self.lab.expose("a", self.way, **written)
        kind = "HTTPRoute" if self.way in ("gateway", "backends") else "Ingress"
        body = self.site.cluster.objects[kind, "red", "a"]
        self.site.put(kind, "red", "a", body | {"spec": body["spec"] | self.spec})

    def deploy(self, **annotations):
        self.apply(**annotations)
        return self.lab.up()

    def run_job(self, *flags):
        """Deploy as a schedule does."""
        return self.lab.up("--check-protection", *flags)

    def rename(self, name):
        """Let the source ask for another host whenever it is applied."""
        if self.way in ("gateway", "backends"):
            self.spec = {"hostnames": [name]}
        else:
            [rule] = self.site.cluster.objects["Ingress", "red", "a"]["spec"]["rules"]
            self.spec = {"rules": [rule | {"host": name}]}

    def add_account(self, username, address=None):
        """Add an account, and return its id. Only an identity provider's has another address."""
        user = self.server.store.user("home", username)
        if address is not None:
            self.server.store.users[user] |= {"email": address or None, "type": "oidc"}
        return user

    def lets_in(self, name=HOST, path="/", **visitor):
        routes = (route for route in self.server.routes if route.host == name)
        return any(route.reach(path, Visitor(**visitor)) == "open" for route in routes)

    def apply_sibling(self, namespace="red", class_name="pangolin", **annotations):
        """Apply a second Ingress of the host, with the path /admin."""
        body = objects.ingress("a2", _spell_keys(annotations), 80, class_name)
        self.site.put("Ingress", namespace, "a2", body)

    def annotate_gateways(self, **annotations):
        for name in ("public", "direct"):
            body = objects.gateway(_spell_keys(annotations), admits=True)
            self.site.put("Gateway", "edge", name, body)

    def delete_gateways(self):
        for name in ("public", "direct"):
            self.site.delete("Gateway", "edge", name)

    def rotate_password(self):
        self.site.put("Secret", "red", "door", objects.secret("red", "second"))

    def edit_in_dashboard(self, part, value):
        dashboard.edit(self.server, "a", part, value)

    def edit_identifier(self, identifier):
        self.server.store.resources[self.lab.ids[HOST]]["niceId"] = identifier

    @property
    def door(self):
        return dashboard.lives(self.server.store, "a")[0].door

    def ask(self, *words):
        return self.lab.pic(*words)

    def read_status(self):
        """Return the exit code of `pic status`, and the host's row, which may be empty."""
        result = self.ask("status", "--output", "json")
        rows = json.loads(result.out)["resources"]
        return result.code, next((row for row in rows if row["host"] == HOST), {})

    def check_status(self):
        """Return the exit code of `pic status`, and what it says of the host's protection."""
        code, row = self.read_status()
        return code, {problem["protection"] for problem in row.get("problems", ())} - {None}

    def admits(self, request):
        """Say whether a visitor gets in. `request` is a name with an optional path: `ann/api`."""
        name, _, path = request.partition("/")
        routes = (route for route in self.server.routes if route.host == HOST)
        return any(route.reach(f"/{path}", VISITORS[name]) == "open" for route in routes)

    @property
    def admitted(self):
        return set(filter(self.admits, VISITORS))


def _spell_keys(annotations):
    return {key.replace("_", "-"): value for key, value in annotations.items()}


@contextmanager
def new_host():
    with new_lab() as lab:
        yield EditedHost(lab)
