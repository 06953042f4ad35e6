"""Follows each pass-through option from an Ingress through the provider to Pangolin, and back."""

import json
from collections.abc import Iterator
from pathlib import Path

import pytest

from pic.core.json_values import Raw
from pic.model import serialise
from pic.model.access_control import access
from pic.model.notices import Reason
from pic.model.pass_through import OPTIONS, SSO_PROVIDER, Option
from pic.model.resource_id import ResourceId
from pic.planning.sources.keys import PREFIX
from pic.report.policies import admission
from pic.targets.pangolin_api.provider import inputs, operations, resource
from tests.support.api import ingress
from tests.support.publishing import HOST, Publisher, publishing

# Pangolin has an id for the name of a provider, so test_members_providers.py follows that one.
PLAIN = [it for it in OPTIONS if it is not SSO_PROVIDER]


class Stack:
    """One host, deployed through the provider, with the state that the engine would keep."""

    def __init__(self, publisher: Publisher) -> None:
        self.publisher = publisher
        self.state: Raw = {}

    def annotate(self, option: Option, value: str | None) -> None:
        named = {} if value is None else {option.annotation.replace("-", "_"): value}
        self.publisher.ingresses(ingress("web", HOST, **named))

    def deploy(self) -> None:
        context = self.publisher.read_context(everything=True)
        [declared] = self.publisher.declarations(context)
        # The engine stores every number as a float.
        properties = json.loads(json.dumps(declared.inputs), parse_int=float)
        assert list(resource.check_inputs(properties)) == []
        link = operations.SharedClient(lambda: self.publisher.client)
        if self.state:
            self.state = operations.update_resource(link, self.id, self.state, properties)
        else:
            _, self.state = operations.create_resource(link, properties)
        self.publisher.remember(context.plan.register)

    @property
    def id(self) -> ResourceId:
        return ResourceId(self.publisher.id_of())

    def in_pangolin(self, option: Option) -> object:
        return self.publisher.server.store.resources[self.id].get(option.field)

    def remembered(self) -> dict[str, object]:
        [register] = (self.publisher.read_context().snapshot.registers or {}).values()
        return access.as_json(register.hosts[HOST].access)

    def differences(self) -> list[tuple[str, object, object]]:
        updated = self.publisher.read_context(everything=True).changes.updated
        return [(it.path, it.old, it.new) for update in updated for it in update.fields]

    def refreshed(self) -> list[str]:
        """Return the properties that a refresh would change in the state."""
        live = operations.read_resource(self.publisher.client, self.id, inputs.decode(self.state))
        assert live is not None
        found = resource.build_live_outputs(live, self.state)
        return [name for name, _ in resource.list_differences(found, self.state)]

    def has_nothing_to_do(self) -> bool:
        needs_run = self.publisher.read_context().changes.needs_run
        return not (needs_run or self.differences() or self.refreshed())


@pytest.fixture
def stack(tmp_path: Path) -> Iterator[Stack]:
    with publishing(tmp_path) as publisher:
        yield Stack(publisher)


@pytest.mark.slow
@pytest.mark.parametrize("option", PLAIN, ids=lambda option: option.annotation)
def test_an_option_goes_from_the_ingress_to_pangolin_and_back(stack: Stack, option: Option) -> None:
    value, empty = option.type.python(option.type.example), option.type.python()
    unset, path = option.type.to_pangolin(empty), f"spec.access.{option.key}"

    # Without the annotation, nothing that pic stores has a trace of the option.
    stack.annotate(option, None)
    stack.deploy()
    plain = stack.state
    assert (option.field in plain, stack.remembered()) == (False, {})
    assert not stack.in_pangolin(option)

    # The annotation reaches the plan, the admission policy, Pangolin and the register.
    stack.annotate(option, option.type.example)
    context = stack.publisher.read_context()
    assert serialise.dump_spec(context.plan.resources[0].spec)["access"] == {option.key: value}
    policies = admission.build_policies(context.settings, "prod", admission.ValidationAction.DENY)
    assert f"!('{PREFIX}{option.annotation}' in variables.annotations) ||" in json.dumps(policies)
    assert stack.differences() == [(path, empty, value)]
    stack.deploy()
    assert (stack.in_pangolin(option), stack.remembered()) == (value, {option.key: value})
    assert stack.has_nothing_to_do()

    # An edit in the dashboard is found and undone.
    stack.publisher.server.ask("POST", f"/resource/{stack.id}", {option.field: unset})
    assert (stack.differences(), stack.refreshed()) == ([(path, empty, value)], [option.field])
    stack.deploy()
    assert stack.in_pangolin(option) == value

    # An invalid value holds the host as it is.
    stack.annotate(option, "\0")
    plan = stack.publisher.read_context().plan
    assert [it.reason for it in plan.notices] == [Reason.INVALID_ANNOTATION]
    stack.deploy()
    assert stack.in_pangolin(option) == value

    # Removing the annotation unsets the field, and pic forgets the option.
    stack.annotate(option, None)
    stack.deploy()
    assert (stack.in_pangolin(option), stack.remembered()) == (unset, {})
    assert resource.build_outputs(stack.state) == resource.build_outputs(plain)
    assert stack.has_nothing_to_do()
