"""Tests what the doctor finds in Pulumi.yaml, in the environment, and in the stack file."""

from pathlib import Path

import pytest

from pic.cli.doctor import project
from pic.cli.doctor.project import CheckedStack
from pic.report.findings import Finding
from pic.settings.parse import Settings
from pic.settings.stack_file import StackFile
from tests.support.doctor_contexts import FakeCheckout
from tests.support.doctor_findings import fails, passes
from tests.support.wording import says

REFRESH = "name: pic\noptions: {refresh: always}\n"


@pytest.fixture
def checkout(tmp_path: Path) -> FakeCheckout:
    return FakeCheckout(tmp_path)


def findings(checkout: FakeCheckout, **environment: str) -> dict[str, Finding]:
    return {finding.name: finding for finding in project.examine(checkout.context(environment))}


@pytest.mark.parametrize(
    ("text", "environment", "code", "facts"),
    [
        (REFRESH, {"PULUMI_RUN_PROGRAM": "true"}, 0, ["options.refresh: always", "delete"]),
        ("name: pic\n", {}, 0, ["Pulumi.yaml"]),
        ("name: pac\n", {}, 2, ["Pulumi.yaml", "pac", "pic init"]),
        (None, {}, 2, ["Pulumi.yaml"]),
        ("name: pic\nbackend: {url: a: b}\n", {}, 2, ["Pulumi.yaml", 2, 17]),
    ],
    ids=["refresh", "no refresh", "other name", "absent", "no YAML"],
)
def test_pulumi_yaml_is_checked(
    checkout: FakeCheckout,
    text: str | None,
    environment: dict[str, str],
    code: int,
    facts: list[object],
) -> None:
    if text:
        checkout.write("Pulumi.yaml", text)

    found = findings(checkout, **environment)["project"]

    if code:
        assert fails(found, "project", *facts, code=code, varying={"expected ','.*": "<PyYAML>"})
    else:
        assert passes(found, "project", *facts)


def test_experiments_of_the_engine_are_a_failure(checkout: FakeCheckout) -> None:
    variable = "PULUMI_EXPERIMENTAL"

    unset, given = findings(checkout), findings(checkout, **{variable: "TRUE"})

    assert passes(unset["experiments"], "experiments", variable)
    assert fails(given["experiments"], "experiments", f"unset {variable}", code=2)


def test_the_stack_is_read_with_its_settings(checkout: FakeCheckout) -> None:
    StackFile(checkout.root, "prod").write_settings({"maxRemovals": 3, "events": False})

    stack, (found,) = project.read_stack(checkout.context(stack=None, pairs=["adopt=true"]))

    assert stack == CheckedStack("prod", Settings(max_removals=3, events=False, adopt=True))
    assert passes(found, "stack", "stacks/Pulumi.prod.yaml", 2)


def test_remarks_on_the_settings_are_advice(checkout: FakeCheckout) -> None:
    StackFile(checkout.root, "prod").write_settings({"backendScheme": "http"})

    _, (found,) = project.read_stack(checkout.context({"PIC_BACKEND_SCHEME": "https"}))

    facts = ("PIC_BACKEND_SCHEME", "https", "pic:backendScheme")
    assert passes(found, "stack", "stacks/Pulumi.prod.yaml", 1, *facts)


@pytest.mark.parametrize("pair", ["maxWeakened=0", "maxWeakened=3", "targets=pihole"])
def test_one_team_with_a_limit_or_without_hosts_is_not_warned(checkout, pair):
    pihole = {"piholeUrl": "https://pihole.example", "piholeTargetIp": "192.0.2.1"}
    StackFile(checkout.root, "prod").write_settings({"tenants": "one", **pihole})

    _, (found,) = project.read_stack(checkout.context(pairs=[pair]))

    assert (found.name, found.is_failure) == ("stack", False)


def test_with_invalid_settings_the_name_of_the_stack_is_still_known(checkout: FakeCheckout) -> None:
    StackFile(checkout.root, "prod").write_settings({"tunel": 3})

    stack, (found,) = project.read_stack(checkout.context())

    assert stack == CheckedStack("prod")
    assert fails(found, "stack", "stacks/Pulumi.prod.yaml:2", "pic:tunel", code=2)


def test_without_a_stack_file_the_stack_is_unknown(checkout: FakeCheckout) -> None:
    stack, (found,) = project.read_stack(checkout.context(stack=None))

    assert stack == CheckedStack()
    assert fails(found, "stack", "pic init --stack", code=2)


def test_a_proxy_and_a_variable_that_skips_steps_are_named(checkout: FakeCheckout) -> None:
    found = findings(checkout, http_proxy="http://proxy.example", PULUMI_OPTION_TARGET="urn")

    assert says(found["proxy"].remedy, "127.0.0.1", "no_proxy")
    assert says(found["options"].remedy, "unset PULUMI_OPTION_TARGET")
    assert (found["proxy"].is_failure, found["options"].is_failure) == (False, True)
