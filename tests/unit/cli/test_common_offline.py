"""A plan from files alone takes the settings of the project's only stack."""

import pytest

from tests.support.commits import ingress, stack_file
from tests.support.fakes import run_pic
from tests.support.reviews import write
from tests.support.wording import says

OFFLINE = "--offline", "--manifests=deploy"
TRAEFIK = {"class": "traefik", "service": "kube-system/traefik:443"}


@pytest.fixture(autouse=True)
def project(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    body = ingress("wiki", enabled="true", sso_roles="Ops")
    body["spec"]["ingressClassName"] = "traefik"
    write("deploy", {"wiki.yaml": [body]})


def write_stacks(*names, **settings):
    write("stacks", {f"Pulumi.{name}.yaml": [stack_file(**settings)] for name in names})


@pytest.mark.parametrize("verb", [["plan"], ["explain", "wiki.example.com"]])
@pytest.mark.parametrize(
    "settings",
    [
        {"controllers": [TRAEFIK]},
        {"ingressClasses": ["traefik"]},
        {"ingressClasses": ["traefik"], "targets": ["pangolin"]},
    ],
)
def test_the_only_stack_counts_as_if_it_were_named(capsys, verb, settings):
    write_stacks("prod", **settings)

    result = run_pic(capsys, *verb, *OFFLINE)

    assert result == run_pic(capsys, *verb, *OFFLINE, "--stack=prod")
    assert "wiki.example.com" in result[1]


def test_among_several_stacks_the_plan_says_that_it_has_read_none(capsys):
    write_stacks("prod", "test", controllers=[TRAEFIK])

    code, _, err = run_pic(capsys, "plan", *OFFLINE)

    assert code == 0
    assert says(err, "--stack", "prod", "test")


@pytest.mark.parametrize("name", ["TRAEFIK", "traefik."])
def test_a_misspelt_class_of_the_stack_is_named(capsys, name):
    write_stacks("prod", controllers=[TRAEFIK | {"class": name}])

    _, out, err = run_pic(capsys, "plan", *OFFLINE)

    assert repr(name) in out
    assert says(err + out, "pic:controllers")
