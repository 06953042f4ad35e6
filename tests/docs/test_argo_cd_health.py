"""Runs the manual's health rules for Argo CD in Lua 5.1, with only the libraries of Argo CD."""

import json
import re
import subprocess

import pytest
import yaml

from dev.harness.workspace import ROOT
from dev.setup import programs
from tests.support.installed import required

INGRESS, RESOURCE = "networking.k8s.io_Ingress", "tunnel.pangolin.io_PangolinResource"
# Argo CD opens only the libraries base, package and table, and the clock of os. Without the library
# string, a text has no methods either.
SANDBOX = """
debug.setmetatable("", nil)
for _, name in ipairs({"string", "math", "io", "debug", "coroutine", "os"}) do
  _G[name], package.loaded[name] = nil, nil
end
"""
ADDRESS = {"loadBalancer": {"ingress": [{"hostname": "pangolin.example.com"}]}}
NO_ADDRESS = [None, {}, {"loadBalancer": {}}, {"loadBalancer": {"ingress": []}}]
CLASSES = [
    it["metadata"]["name"]
    for it in yaml.safe_load_all((ROOT / "deploy/classes/classes.yaml").read_text())
]


def rules():
    page = (ROOT / "docs/deploying.md").read_text()
    (block,) = re.findall(r"```yaml\n(resource\.customizations\..*?)```", page, re.DOTALL)
    prefix = "resource.customizations.health."
    return {key.removeprefix(prefix): rule for key, rule in yaml.safe_load(block).items()}


def as_lua(value):
    if isinstance(value, dict):
        fields = (f"[{json.dumps(key)}] = {as_lua(it)}" for key, it in value.items())
        return f"{{{', '.join(fields)}}}"
    if isinstance(value, list):
        return f"{{{', '.join(map(as_lua, value))}}}"
    return "nil" if value is None else json.dumps(value)


def run(rule, body):
    script = (
        f"{SANDBOX}\nobj = {as_lua(body)}\nlocal health = (function()\n{rule}\nend)()\n"
        'assert(type(health.message) == "string")\nprint(health.status)'
    )
    command = [required(programs.lua), "-"]
    return subprocess.run(command, input=script, capture_output=True, text=True, check=False)


def health(kind, status, spec=None, annotations=None):
    body = {"metadata": {"annotations": annotations}, "spec": spec or {}, "status": status}
    result = run(rules()[kind], body)
    assert result.stderr == ""
    return result.stdout.strip()


def test_each_rule_of_the_page_is_tested():
    assert list(rules()) == [INGRESS, RESOURCE]


@pytest.mark.parametrize("call", ['string.match("a", "a")', '("a"):sub(1)', "math.min(1)"])
def test_a_rule_that_needs_another_library_fails(call):
    assert "attempt to index" in run(f'return {{status = {call}, message = ""}}', {}).stderr


@pytest.mark.parametrize("name", CLASSES)
def test_an_ingress_of_our_classes_is_always_healthy(name):
    for status in (*NO_ADDRESS, ADDRESS):
        assert health(INGRESS, status, {"ingressClassName": name}) == "Healthy"
        assert health(INGRESS, status, {}, {"kubernetes.io/ingress.class": name}) == "Healthy"


@pytest.mark.parametrize("name", ["nginx", "pangolinx", None])
def test_any_other_ingress_is_healthy_once_it_has_an_address(name):
    spec = {"ingressClassName": name}

    assert {health(INGRESS, status, spec) for status in NO_ADDRESS} == {"Progressing"}
    assert health(INGRESS, ADDRESS, spec) == "Healthy"


@pytest.mark.parametrize(
    ("status", "expected"),
    [
        (None, "Progressing"),
        ({}, "Progressing"),
        ({"status": "Creating"}, "Progressing"),
        ({"status": "Ready"}, "Healthy"),
        ({"status": "Error"}, "Degraded"),
    ],
)
def test_a_pangolin_resource_is_as_healthy_as_its_operator_says(status, expected):
    assert health(RESOURCE, status) == expected
