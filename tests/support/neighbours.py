"""Builds the registers and objects of other stacks by namespaces."""

from typing import Any

from pic.model import names
from pic.model.register import BUCKETS, Bucket, HostEntry, RecordEntry, Register, RegisterStatus
from pic.settings.parse import Settings
from pic.snapshot import register

OURS = Settings(namespaces=("prod",), stack_id="0a0a0a0a", register_namespace="pic")
LABEL, ID = "pic.team", "0b0b0b0b"
# Enough for an entry in each bucket.
HOSTS = tuple(f"h{number}.example.com" for number in range(120))


def whole_register(
    label: str = LABEL, stack_id: str = ID, cluster: str = ""
) -> list[dict[str, Any]]:
    """Return the sixteen ConfigMaps of a stack with `HOSTS`, a port and a record."""
    hosts = {it: HostEntry(it, "team", "web", tunnel="pic/default") for it in (*HOSTS, "tcp:5432")}
    record = RecordEntry(f"{HOSTS[0]}/A", "192.0.2.1", "team")
    buckets = dict.fromkeys(BUCKETS, Bucket(stack_id, cluster))
    content = Register(RegisterStatus.READ, hosts, {record.record: record}, buckets)
    return [
        {
            "metadata": {
                "name": f"{label}-{digit}",
                "labels": {names.STACK_LABEL: label, names.BUCKET_LABEL: digit},
            },
            "data": data,
        }
        for digit, data in register.serialise_buckets(content).items()
    ]


def resource(name: str, namespace: str, label: str = "", stack_id: str = "") -> dict[str, Any]:
    labels = {names.STACK_LABEL: label, names.STACK_ID_LABEL: stack_id}
    present = {key: value for key, value in labels.items() if value}
    return {"metadata": {"name": name, "namespace": namespace, "labels": present}}
