"""A simulated Pangolin with the organisation of all histories, which bad luck can strike."""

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


class Server(Pangolin):
    """It answers in this process through `handle`, and on the loopback within a `with` block.

    Attributes:
        kill: Ends the run that has sent a request.
    """

    def __post_init__(self):
        super().__post_init__()
        self.luck, self.kill = Luck(), lambda: None
        store = self.store
        assert {name: store.role("home", name) for name in ROLES} == ROLES
        assert {name: store.user("home", name) for name in USERS} == USERS
        assert store.client("home", "Printer") == CLIENT
        store.site("home", "Office")
        for name in PROVIDERS:
            store.provider(name)

    def answer(self, request):
        """Let each health check pass at once, or a run would wait for it."""
        answer = super().answer(request)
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
