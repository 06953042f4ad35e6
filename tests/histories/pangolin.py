"""A simulated Pangolin with the organisation of all histories, which bad luck can strike."""

import json
from collections.abc import Mapping
from dataclasses import replace

from dev.harness.faults import Fault
from dev.pangolin_api import Pangolin
from tests.histories.luck import Luck

# The ids that the store gives them.
ADMIN, DEVS, OPS = 1, 3, 4
ANN, BOB = "user-1", "user-2"
# The second account with Ann's first address, which exists only after the step `Namesake`.
NAMESAKE, NAMESAKE_USERNAME = "user-idp", "ann.idp"
CLIENT = 1
ROLES = {"Devs": DEVS, "Ops": OPS}
USERS = {"ann@example.com": ANN, "bob@example.com": BOB}
SITES = ("home", "office")
PROVIDERS = ("Keycloak", "Google")


def _swap_role_ids(value, key=""):
    """Return a JSON value in which Devs has the id of Ops, and the reverse."""
    if isinstance(value, Mapping):
        return {name: _swap_role_ids(item, name) for name, item in value.items()}
    if isinstance(value, list):
        return [_swap_role_ids(item, key) for item in value]
    return {DEVS: OPS, OPS: DEVS}.get(value, value) if key in ("roleId", "roleIds") else value


class Server(Pangolin):
    """It answers in this process through `handle`, and on the loopback within a `with` block.

    Attributes:
        kill: Ends the run that has sent a request.
        swaps_roles: Whether the API gives Devs the id of Ops, and the reverse, as after a
            reinstall. The store keeps the first ids, by which the referee knows each role.
    """

    def __post_init__(self):
        super().__post_init__()
        self.luck, self.kill = Luck(), lambda: None
        self.swaps_roles = False
        store = self.store
        assert {name: store.role("home", name) for name in ROLES} == ROLES
        assert {name: store.user("home", name) for name in USERS} == USERS
        assert store.client("home", "Printer") == CLIENT
        store.site("home", "Office")
        for name in PROVIDERS:
            store.provider(name)

    def answer(self, request):
        """Let each health check pass at once, or a run would wait for it."""
        if self.swaps_roles and b"roleIds" in request.body:
            request = replace(request, body=json.dumps(_swap_role_ids(request.json)).encode())
        answer = super().answer(request)
        if self.swaps_roles:
            answer = replace(answer, body=_swap_role_ids(answer.body))
        self.report_health("healthy")
        return answer

    def handle(self, request):
        return self._handle(request)

    def _handle(self, request):
        with self._change:
            step = self.luck.of("pangolin", request.method, request.path)
            if self.luck.is_killed:
                self.kill()
                return None
            if step is None:
                return self._respond(request, None)
            body = {"data": None, "success": False, "error": True, "message": "bad luck"}
            return self._respond(
                request, Fault("answer", step.effect, status=step.status, body=body)
            )
