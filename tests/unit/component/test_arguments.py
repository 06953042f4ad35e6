import inspect
import json
import re
from datetime import timedelta
from ipaddress import ip_address
from pathlib import Path

import pulumi
import pytest

from pic import Exposure
from pic.component import arguments
from pic.core import component_wording, wording
from pic.core.errors import SettingsError
from pic.settings.fields import FIELDS
from pic.settings.parse import Settings, TargetName, parse
from tests.support.wording import says

DEFAULTS = {"piholeAnnotate": False, "registerNamespace": "kube-system"}


@pytest.fixture(autouse=True)
def _for_python():
    wording.set_renderer(component_wording.ComponentRenderer())


class Later:
    def __await__(self):
        yield


def problems(name="public", values=None, others=None, ingresses=None):
    try:
        arguments.check(name, values or {}, others or {}, ingresses)
    except pulumi.RunError as error:
        return [line.partition("): ")[2] for line in str(error).splitlines()]
    return []


def test_each_setting_is_a_documented_argument_or_refused():
    parameters = inspect.signature(Exposure.__init__).parameters
    named = parameters.keys() - {"self", "name", "ingresses", "opts", "others"}
    documented = re.findall(r"^    \**(\w+): ", inspect.getdoc(Exposure.__init__), re.MULTILINE)

    assert sorted([*named, *arguments.REFUSED]) == sorted(row.attribute for row in FIELDS)
    assert documented == list(parameters)[1:]
    assert {parameters[name].default for name in named} == {None}


def test_the_constructor_refuses_before_it_registers():
    with pytest.raises(pulumi.RunError) as caught:
        Exposure("public", tenants="few", tunel_namespace="x")

    unknown, wrong = str(caught.value).splitlines()
    assert says(unknown, "public", "tunel_namespace", "tunnel_namespace")
    assert says(wrong, "public", "tenants", "few", "many", "one")


def test_false_and_zero_are_given_and_none_is_not():
    given = {"self": 1, "events": False, "max_removals": 0, "domains": None}

    assert arguments.select_settings(given) == {"events": False, "maxRemovals": 0}


@pytest.mark.parametrize("name", ["", " ", "a/b", "a::b", None, ["web"]])
def test_a_name_that_no_urn_can_hold_is_refused(name):
    (problem,) = problems(name)

    assert says(problem)


@pytest.mark.parametrize("name", [*arguments.REFUSED, "adoptFrom"])
def test_a_setting_that_a_component_lacks_is_refused_with_its_reason(name):
    reason = arguments.REFUSED.get(name, arguments.REFUSED["adopt_from"])

    (problem,) = problems(others={name: "block"})

    assert says(problem, name, reason)


@pytest.mark.parametrize(
    ("name", "hint"),
    [
        ("tunnelNamespace", "tunnel_namespace"),
        ("ingress", "ingresses"),
        ("zzz", "zzz"),
        ("depends_on", "opts=pulumi.ResourceOptions(depends_on="),
        ("pangolin_api_key", "PANGOLIN_API_KEY"),
        ("pihole_password", "PIHOLE_PASSWORD"),
        ("pihole_api_token", "PIHOLE_PASSWORD"),
    ],
)
def test_another_argument_gets_a_hint_without_its_value(name, hint):
    (problem,) = problems(others={name: "hunter2"})

    assert says(problem, hint)
    assert "hunter2" not in problem


@pytest.mark.parametrize(
    ("ingresses", "kind"),
    [("shop", "str"), ({"kind": "Ingress"}, "dict"), ([Later(), None], "NoneType"), ([[]], "list")],
)
def test_ingresses_that_are_no_resources_are_refused(ingresses, kind):
    (problem,) = problems(ingresses=ingresses)

    assert says(problem, "ingresses", kind)


def test_resources_and_outputs_are_taken_alone_and_in_lists():
    resource, output = object.__new__(pulumi.CustomResource), object.__new__(pulumi.Output)

    for ingresses in (resource, output, [], (resource, output, Later())):
        assert problems(ingresses=ingresses) == []


def test_what_is_not_resolved_is_checked_later_and_the_rest_now():
    values = {"hostPolicy": {"apps": ["a.example.com", Later()]}, "maxRemovals": -1}

    (problem,) = problems(values=values)

    assert says(problem, "max_removals", "-1", 999999999)


def test_the_name_of_a_site_waits_for_the_targets():
    assert problems(values={"defaultTunnel": "Home Lab", "targets": [Later()]}) == []
    assert len(problems(values={"defaultTunnel": "Home Lab"})) == 1


def test_values_of_python_become_those_of_a_stack_file():
    values = {
        "targets": (TargetName.PIHOLE,),
        "namespaces": {"b", "a"},
        "removalWindow": timedelta(hours=1, milliseconds=500),
        "piholeCa": Path("/etc/ca.pem"),
        "piholeTargetIp": ip_address("192.0.2.1"),
        "hostPolicy": {"apps": ("a.example.com",)},
        "domains": None,
    }

    assert json.loads(json.dumps(arguments.build_raw_settings(values))) == {
        "targets": ["pihole"],
        "namespaces": ["a", "b"],
        "removalWindow": "3600.5s",
        "piholeCa": "/etc/ca.pem",
        "piholeTargetIp": "192.0.2.1",
        "hostPolicy": {"apps": ["a.example.com"]},
        **DEFAULTS,
    }


@pytest.mark.parametrize("zero", [0, 0.0, timedelta()])
def test_settings_mean_the_same_when_pulumi_makes_floats_of_numbers(zero):
    values = {"maxRemovals": 50, "moveAfter": zero, "namespaces": [42], "maxRemovalRatio": 1e-5}
    once = arguments.build_raw_settings(values)
    stored = json.loads(json.dumps(once), parse_int=float)

    assert arguments.build_raw_settings(stored) == once
    assert (
        arguments.build_raw_settings({**values, "maxRemovals": 50.0, "namespaces": [42.0]}) == once
    )
    assert parse(stored, {})[0] == Settings(
        max_removals=50,
        move_after=timedelta(),
        namespaces=("42",),
        max_removal_ratio=1e-5,
        pihole_annotate=False,
        register_namespace="kube-system",
    )


@pytest.mark.parametrize(
    ("values", "added"),
    [
        ({}, DEFAULTS),
        ({"tunnelNamespace": ""}, DEFAULTS),
        ({"tunnelNamespace": "pangolin", "piholeAnnotate": True}, {}),
        ({"registerNamespace": "platform"}, {"piholeAnnotate": False}),
    ],
)
def test_the_defaults_of_a_component_yield_to_arguments(values, added):
    assert arguments.build_raw_settings(values) == {**values, **added}


def test_resolved_values_are_refused_with_every_problem():
    with pytest.raises(SettingsError) as caught:
        arguments.build_raw_settings(
            {"maxRemovals": 1.5, "piholeUrl": "https://me:hunter2@pi.hole"}
        )

    first, second = caught.value.problems
    assert ("max_removals" in first, "pihole_url" in second) == (True, True)
    assert "hunter2" not in str(caught.value)
