"""Tests how pic finds its components in the state of a user's own stack."""

import json
from dataclasses import replace

import pytest

from pic.backend import checkpoint, components
from pic.backend.components import ComponentRecord
from pic.core.json_values import MalformedError
from pic.model.names import BUCKET_TYPE
from pic.model.notices import Ref
from pic.model.resource_types import COMPONENT_TYPE, RECORD_TYPE
from tests.support import states
from tests.support.deployed import TYPE
from tests.support.wording import says

HEAD = "urn:pulumi:prod::infra::"
STACK = {"urn": f"{HEAD}pulumi:pulumi:Stack::infra-prod", "type": "pulumi:pulumi:Stack"}
RECORD = ComponentRecord(f"{HEAD}{COMPONENT_TYPE}::public", "infra.prod.public", {"clusterId": "c"})
A, B = "a.example.com", "b.example.com"


def below(parent, kind, name, **more):
    path = "" if parent is STACK else f"{parent['urn'].split('::')[2]}$"
    return {"urn": f"{HEAD}{path}{kind}::{name}", "type": kind, "parent": parent["urn"], **more}


def component(name, parent=STACK, **more):
    return below(parent, COMPONENT_TYPE, name, **more)


def children(parent, host):
    """Return what a component with one host has below it."""
    name = parent["urn"].rpartition("::")[2]

    def child(kind, suffix, provider=None, **more):
        reference = {"provider": f"{provider['urn']}::id"} if provider else {}
        return below(parent, kind, f"{name}/{suffix}", **reference, **more)

    hooks = {"AfterCreate": ["pic:after-create"]}
    record = {"id": f"{host}/A", "outputs": {"host": host, "ip": "10.0.0.1"}}
    return [
        cluster := child(states.CLUSTER["type"], "cluster", inputs=states.CLUSTER["inputs"]),
        pihole := child(states.PIHOLE["type"], "pihole", inputs=states.PIHOLE["inputs"]),
        child(BUCKET_TYPE, "register-a", cluster),
        child(TYPE, host, cluster, id="prod/pic-a", resourceHooks=hooks),
        child(RECORD_TYPE, f"{host}/A", pihole, resourceHooks=hooks, **record),
    ]


def found(*entries):
    return components.find(components.list_resources(states.export(STACK, *entries)))


def test_a_checkpoint_is_that_of_the_project_that_was_asked_for(tmp_path):
    for project in ("pic", "infra"):
        folder = tmp_path / ".pulumi" / "stacks" / project
        folder.mkdir(parents=True)
        (folder / "prod.json").write_text(states.file(states.stack(project=project)))

    def project_of(stack):
        content = checkpoint.read(f"file://{tmp_path}", stack, {})
        return content and checkpoint.parse_outputs(content)["project"]

    assert project_of("organization/infra/prod") == "infra"
    assert project_of("organization/pic/prod") == project_of("prod") == "pic"
    assert project_of("organization/another/prod") is None


def test_the_resources_of_the_user_are_not_those_of_a_component():
    public = component("public")
    users = [
        below(STACK, TYPE, B, id="prod/by-hand"),
        below(STACK, TYPE, f"public/{B}", id="prod/named-alike"),
        below(STACK, BUCKET_TYPE, "register-b"),
        below(STACK, "pulumi:providers:kubernetes", "cluster", inputs={"context": "theirs"}),
    ]

    (only,) = found(*users, public, *children(public, A)).values()
    state = components.build_stack_state(only.children, {})

    assert only.children == children(public, A)
    assert (list(state.resources), list(state.buckets), state.contexts) == ([A], ["a"], set())


def test_two_components_have_their_own_children():
    group = below(STACK, "acme:index:Group", "group")
    first, second = component("public"), component("inner", group)

    both = found(group, first, second, *children(first, A), *children(second, B))

    hosts = {
        it.name: list(components.build_stack_state(it.children, {}).resources)
        for it in both.values()
    }
    assert hosts == {"public": [A], "inner": [B]}


def test_the_children_are_read_as_a_stack_of_pic():
    parent = component("public")

    state = components.build_stack_state(children(parent, A), {"digest": "d"})

    assert {host: it.key for host, it in state.resources.items()} == {A: ("prod", "pic-a")}
    assert {key: it.host for key, it in state.records.items()} == {f"{A}/A": A}
    assert (state.outputs, state.obstacles.resources) == ({"digest": "d"}, ())


@pytest.mark.parametrize("export", [{}, {"deployment": {}}, states.export(STACK)])
def test_a_state_may_have_no_component(export):
    assert components.find(components.list_resources(export)) == {}


def test_a_component_whose_first_run_failed_has_children_but_no_record():
    public = component("public")

    (only,) = found(public, *children(public, A)).values()

    assert (only.record, len(only.children)) == (None, 5)


@pytest.mark.parametrize(
    "sources",
    [None, frozenset(), frozenset({Ref("Ingress", "prod", "web"), Ref("HTTPRoute", "a", "b")})],
    ids=["all", "none", "some"],
)
def test_a_record_is_read_as_it_was_stored(sources):
    record = replace(RECORD, sources=sources, outputs={"digest": "d"})
    # The engine stores every number as a float.
    stored = json.loads(json.dumps(record.stored), parse_int=float)

    (only,) = found(component("public", outputs={components.OUTPUT: stored})).values()

    assert only.record == record


def test_the_record_of_a_later_version_is_not_guessed_at():
    with pytest.raises(MalformedError) as raised:
        components.parse_record(
            {components.OUTPUT: {**RECORD.stored, "format": components.FORMAT + 1}}
        )
    assert says(raised.value)


@pytest.mark.parametrize(
    "wrong",
    [{"settings": []}, {"outputs": "x"}, {"sources": "x"}, {"sources": ["web"]}],
    ids=str,
)
def test_a_record_of_another_shape_is_an_error(wrong):
    with pytest.raises(MalformedError):
        components.parse_record({components.OUTPUT: {**RECORD.stored, **wrong}})


@pytest.mark.parametrize("deployment", ["x", {"resources": "x"}, {"resources": ["x"]}], ids=str)
def test_a_state_of_another_shape_is_an_error(deployment):
    with pytest.raises(MalformedError):
        components.list_resources({"deployment": deployment})
