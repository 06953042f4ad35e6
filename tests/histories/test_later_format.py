"""A register that a later release has written: its stack stops, and its neighbours go on."""

import copy
import json

import pytest

from pic.model.register import FORMAT
from tests.support.rebuilding import host, new_lab
from tests.support.wording import says

REFUSED = 3
LATER = FORMAT + 1


@pytest.fixture
def lab():
    with new_lab() as lab:
        lab.expose("a", sso="true", dns=True)
        lab.expose("b")
        assert lab.up().code == 0
        yield lab


def list_buckets(lab):
    return [body["data"] for body in lab.site.cluster.all("ConfigMap") if "_bucket" in body["data"]]


def edit_json(data, key, **fields):
    """Set some fields of a stored value. None takes a field out."""
    value = json.loads(data[key]) | fields
    data[key] = json.dumps({name: field for name, field in value.items() if field is not None})


def write_as_later_release(lab, **fields):
    """Give only the bucket of the first host a later format, and its entry other fields."""
    [data] = (data for data in list_buckets(lab) if host("a") in data)
    edit_json(data, "_bucket", format=LATER)
    edit_json(data, host("a"), **fields)


def observe(lab):
    stored = lab.site.cluster.objects, lab.site.states
    return copy.deepcopy((*stored, lab.lines, len(lab.server.writes)))


def test_each_bucket_has_the_number_of_its_format(lab):
    assert {json.loads(data["_bucket"])["format"] for data in list_buckets(lab)} == {14}


def test_a_register_without_a_number_needs_no_approval_and_gets_one_with_its_next_write(lab):
    for data in list_buckets(lab):
        edit_json(data, "_bucket", format=None)

    assert lab.pic("diff", "--expect-no-changes").code == 0
    lab.expose("a", sso_roles="Devs", dns=True)
    assert lab.up(autoApprove="explicit").code == 0
    [data] = (data for data in list_buckets(lab) if host("a") in data)
    assert json.loads(data["_bucket"])["format"] == FORMAT


@pytest.mark.parametrize("fields", [{}, {"access": "of another shape"}], ids=["known", "unknown"])
@pytest.mark.parametrize("verb", ["up --yes", "up --yes --full", "destroy --yes", "diff", "status"])
def test_its_own_stack_is_refused_and_writes_nothing(lab, verb, fields):
    write_as_later_release(lab, **fields)
    lab.expose("a", dns=True)
    lab.expose("new")
    before = observe(lab)

    result = lab.pic(*verb.split(), maxWeakened=9)

    assert (result.code, observe(lab)) == (REFUSED, before)
    assert f"format {LATER}" in result.err


def test_the_refusal_names_both_formats_and_the_remedy(lab):
    write_as_later_release(lab)

    assert says(lab.up().err, LATER, FORMAT, "later release")


@pytest.mark.parametrize("loss", ["deleted", "hidden"])
def test_the_copy_in_the_state_is_refused_if_it_has_to_stand_in(lab, loss):
    state = json.dumps(lab.site.states["prod"])
    lab.site.states["prod"] = json.loads(state.replace(f'format\\":{FORMAT}', f'format\\":{LATER}'))
    if loss == "deleted":
        lab.site.lose_register("prod", lab.settings["registerNamespace"])
    else:
        lab.site.cluster.unlisted = {"ConfigMap"}
    lab.expose("new")
    before = observe(lab)

    assert (lab.up().code, observe(lab)) == (REFUSED, before)


def deploy_neighbour(lab, **settings):
    own = {"stackId": "0b0b0b0b", "namespaces": ["blue", "edge"]} | settings
    return lab.site.up("edge", lab.settings | own, full=False)


def test_no_stack_adopts_it(lab):
    write_as_later_release(lab)
    before = observe(lab)

    result = deploy_neighbour(lab, adopt=True, adoptFrom="prod", namespaces=None)

    assert (result.code, observe(lab)) == (REFUSED, before)


@pytest.mark.parametrize(
    ("fields", "reached"), [({}, "login"), ({"goneBy": "a new reason"}, "nothing")]
)
def test_a_neighbour_deploys_and_does_not_make_its_former_host_public(lab, fields, reached):
    lab.settings["namespaces"] = ["red", "edge"]
    lab.delete("a")
    assert lab.up().code == 0
    write_as_later_release(lab, **fields)
    later = copy.deepcopy(list_buckets(lab))
    lab.expose("a", namespace="blue")
    lab.expose("c", namespace="blue")

    deploy_neighbour(lab)

    assert [lab.server.reach(host(word)) for word in "abc"] == [reached, "open", "open"]
    assert all(data in list_buckets(lab) for data in later)
