"""Declares the register: one ConfigMap for each of its buckets that is not empty."""

from pic.core import wording
from pic.core.errors import RefusedError
from pic.model import bucket_data, names
from pic.model.plan import Plan
from pic.model.register import Register, StateMemory
from pic.model.resource_types import FIELD_MANAGER
from pic.model.snapshot import Snapshot
from pic.settings.kinds import choose_register_namespace
from pic.settings.parse import Settings
from pic.settings.stack_file import PROJECT
from pic.snapshot import register
from pic.targets.base import kubernetes
from pic.targets.base.interface import Declaration, Declarations

DELETE_TIMEOUT = "1m"
ANNOTATIONS = {
    "pulumi.com/patchFieldManager": FIELD_MANAGER,
    "pulumi.com/patchForce": "true",
}


def build_declarations(
    plan: Plan, snapshot: Snapshot, settings: Settings, stack: str
) -> Declarations:
    """Return the ConfigMaps of the register of a plan.

    Args:
        plan: What should exist.
        snapshot: Says which ConfigMaps exist, so that the engine imports those that it lost.
        settings: Name the namespace of the register.
        stack: The value of the stack label.

    Raises:
        RefusedError: The API server would reject one for its size.
    """
    stored = (snapshot.registers or {}).get(stack, Register())
    live = {*stored.parts, *stored.unreadable}
    namespace = choose_register_namespace(settings)
    planned = plan.register or Register()
    state = snapshot.state or StateMemory()
    # In a new cluster the engine replaces each ConfigMap that its state has, and it refuses to
    # replace what it is told to import.
    importable = live - (state.of_old_cluster - state.moving)
    buckets = []
    for digit, data in register.serialise_buckets(planned).items():
        name = names.make_register_name(stack.removeprefix(f"{PROJECT}."), digit)
        # Planning holds what would not fit. It cannot hold what is live and not yet registered.
        if sum(map(len, data.values())) > bucket_data.MOST_BYTES:
            raise RefusedError(
                f"the register would exceed the 1 MiB limit of ConfigMap {namespace}/{name}."
                " Shorten the access rules of hosts, or divide the namespaces among stacks with"
                f" {wording.name_setting('namespaces')}"
            )
        inputs = {
            "apiVersion": "v1",
            "kind": "ConfigMap",
            "metadata": {
                "name": name,
                "namespace": namespace,
                "labels": {names.STACK_LABEL: stack, names.BUCKET_LABEL: digit},
                "annotations": ANNOTATIONS,
            },
            "data": data,
        }
        import_id = f"{namespace}/{name}" if digit in importable else ""
        # A bucket leaves its former namespace only once the new one has it.
        buckets.append(
            Declaration(
                names.make_bucket_name(digit),
                inputs,
                import_id,
                creates_first=digit in state.moving,
            )
        )
    provider = kubernetes.build_provider(snapshot.cluster_id, settings)
    return Declarations(
        names.BUCKET_TYPE, kubernetes.read_plugin_version(), provider, DELETE_TIMEOUT, buckets
    )
