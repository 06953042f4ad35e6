"""Tests the Events that the hooks of DNS records post, and when they stop a deletion."""

from dataclasses import replace

import pytest

from pic.engine.declare.hooks import Hooks
from pic.model.ingress import Owner
from pic.model.plan import Plan
from pic.model.resources import LiveRecord
from pic.planning.ownership.owner_kinds import Ownership
from pic.snapshot.assemble import RawSnapshot, build_snapshot
from pic.targets.base.hooks import HookContext
from pic.targets.pihole.hooks import HOOKS
from tests.support import engine
from tests.support.api import ingress
from tests.support.hooks import STACK, OneObjectTransport, hook_args
from tests.support.wording import says


def call_record_hook(hook: str, context: HookContext | None) -> Exception | None:
    """Call a hook of a record of app.lan, and return its error."""
    values = {"host": "app.lan", "ip": "10.0.0.1"}
    error: list[Exception] = []

    async def program() -> None:
        hooks = Hooks()
        if context:
            hooks.set_context(context)
        try:
            await hooks.callbacks[hook](hook_args(old_inputs=values, new_inputs=values))
        except RuntimeError as caught:
            error.append(caught)

    engine.run(program)
    return error[0] if error else None


OWNERS = {"app.lan": (Owner("prod", "web", "uid-1"), Owner("team", "api", "uid-2"))}


@pytest.mark.parametrize(
    ("hook", "reason"),
    [
        ("pic:pihole-after-create", "Created"),
        ("pic:pihole-after-update", "Updated"),
        ("pic:pihole-after-delete", "Deleted"),
    ],
)
def test_a_changed_record_is_reported_at_each_of_its_ingresses(hook: str, reason: str) -> None:
    transport = OneObjectTransport()

    assert (
        call_record_hook(
            hook, HookContext(transport, Ownership(STACK), events=True, owners={"pihole": OWNERS})
        )
        is None
    )
    assert (
        call_record_hook(
            hook, HookContext(transport, Ownership(STACK), events=False, owners={"pihole": OWNERS})
        )
        is None
    )
    assert call_record_hook(hook, HookContext(transport, Ownership(STACK), events=True)) is None
    assert call_record_hook(hook, None) is None

    events = [
        (b["involvedObject"]["name"], b["reason"], b["message"]) for _, _, b in transport.requests
    ]
    text = events[0][2]
    assert events == [("web", reason, text), ("api", reason, text)]
    assert says(text, "app.lan", "10.0.0.1")


def test_no_record_is_deleted_if_pihole_was_not_read() -> None:
    unread = {"pihole": "no answer [temporary]"}
    read = HookContext(OneObjectTransport(), Ownership(STACK), events=True)

    assert call_record_hook("pic:pihole-before-delete", read) is None
    error = call_record_hook("pic:pihole-before-delete", replace(read, unread_reasons=unread))
    assert says(str(error), "pihole", "no answer [temporary]")
    assert says(str(call_record_hook("pic:pihole-before-delete", None)), "Pi-hole")


@pytest.mark.parametrize("is_ours", [True, False])
def test_only_a_line_of_this_stack_is_reported_as_deleted(is_ours):
    body = ingress("web", "app.lan")
    body["metadata"]["annotations"] = {"pihole.io/managed-hosts": "app.lan"}
    records = (LiveRecord("app.lan", "10.0.0.1", ours=is_ours),)
    snapshot = build_snapshot(RawSnapshot({"Ingress": [body]}, records=records))

    assert ("app.lan" in HOOKS.owners(snapshot, Plan())) is is_ours
