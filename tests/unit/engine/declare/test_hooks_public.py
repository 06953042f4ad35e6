"""Tests the Events of hosts in Pangolin itself, and what stops their deletion."""

from dataclasses import replace
from types import SimpleNamespace

import pytest

from pic.engine.declare.hooks import Hooks
from pic.engine.declare.stack_resources import bind_hook_context
from pic.model.ingress import Owner
from pic.planning.ownership.owner_kinds import Ownership
from pic.targets.base.hooks import HookContext
from tests.support import driving, engine
from tests.support.api import ingress
from tests.support.hooks import STACK, OneObjectTransport, hook_args
from tests.support.publishing import publishing
from tests.support.wording import says

HOST = "app.example.com"
OWNERS = {HOST: (Owner("prod", "web", "uid-1"),)}


def call(hook: str, context: HookContext | None) -> str:
    """Call a hook of a host, and return the text of its error."""
    values = {"host": HOST}
    errors: list[str] = []

    async def program() -> None:
        hooks = Hooks()
        if context:
            hooks.set_context(context)
        try:
            await hooks.callbacks[hook](hook_args(old_inputs=values, new_inputs=values))
        except RuntimeError as caught:
            errors.append(str(caught))

    engine.run(program)
    return "".join(errors)


@pytest.mark.parametrize(
    ("hook", "reason"),
    [
        ("pic:public-after-create", "Created"),
        ("pic:public-after-update", "Updated"),
        ("pic:public-after-delete", "Deleted"),
    ],
)
def test_a_changed_host_is_reported_at_its_ingress(hook: str, reason: str) -> None:
    transport = OneObjectTransport()
    context = HookContext(transport, Ownership(STACK), events=True, owners={"pangolin-api": OWNERS})

    assert call(hook, context) == ""
    assert call(hook, replace(context, owners={})) == ""
    assert call(hook, None) == ""

    [(_, _, event)] = transport.requests
    assert (event["involvedObject"]["name"], event["reason"]) == ("web", reason)
    assert says(event["message"], HOST)


def test_no_host_is_deleted_if_pangolin_was_not_read() -> None:
    context = HookContext(OneObjectTransport(), Ownership(STACK), events=True)
    unread = replace(context, unread_reasons={"pangolin-api": "no answer [temporary]"})

    assert call("pic:public-before-delete", context) == ""
    assert says(call("pic:public-before-delete", unread), "pangolin-api", "no answer [temporary]")
    assert says(call("pic:public-before-delete", None), "Pangolin")


@pytest.mark.parametrize(("sso", "events"), [("false", 0), ("true", 1)])
def test_an_update_is_reported_only_if_the_host_changes(tmp_path, sso, events):
    contexts = []
    with publishing(tmp_path) as publisher:
        publisher.ingresses(ingress("web", HOST))
        publisher.deploy()
        publisher.ingresses(ingress("web", HOST, sso=sso))
        engine_pass = driving.whole_pass(publisher.read_context())
    bind_hook_context(engine_pass, SimpleNamespace(set_context=contexts.append))
    transport = OneObjectTransport()

    call("pic:public-after-update", replace(contexts[0], transport=transport))

    assert len(transport.requests) == events
