"""The schema of the package has what `pic.Exposure` has."""

import inspect
import json

import pic
from pic.model.resource_types import COMPONENT_TYPE
from pic.package.schema import GATEWAY, HOST, build_schema
from pic.settings.fields import FIELDS
from pic.settings.proxy_entries import GatewayEntry

SCHEMA = json.loads(json.dumps(build_schema("1.2.3")))
INPUTS = SCHEMA["resources"][COMPONENT_TYPE]["inputProperties"]


def test_each_argument_of_python_is_an_input_with_a_description_in_its_own_terms():
    keys = {it.attribute: it.key for it in FIELDS}
    arguments = inspect.signature(pic.Exposure).parameters.keys() - {"name", "opts", "others"}

    assert INPUTS.keys() == {keys.get(it, it) for it in arguments}
    descriptions = [it["description"] for it in INPUTS.values()]
    assert all(descriptions)
    assert [it for it in keys if "_" in it and it in " ".join(descriptions)] == []


def test_the_types_follow_the_settings():
    strings = {"type": "array", "items": {"type": "string"}}

    assert INPUTS["maxMoves"]["type"] == "integer"
    assert INPUTS["removalWindow"]["type"] == INPUTS["tenants"]["type"] == "string"
    assert INPUTS["hostPolicy"]["additionalProperties"] == strings
    assert INPUTS["targets"].items() >= strings.items()


def test_a_host_and_a_gateway_have_all_their_fields():
    host, gateway = SCHEMA["types"][HOST], SCHEMA["types"][GATEWAY]

    assert host["properties"].keys() == pic.Host.__annotations__.keys()
    assert {*host["required"]} == pic.Host.__required_keys__
    assert tuple(gateway["properties"]) == GatewayEntry._fields
