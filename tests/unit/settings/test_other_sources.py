"""Tests that no setting is passed over: not one that Pulumi would read, and not a misplaced one."""

from pathlib import Path

import pytest

from pic.core.errors import SettingsError
from pic.run import stack_config
from pic.settings.parse import parse
from tests.support.wording import says

PROJECT = "name: pic\nruntime: python\nstackConfigDir: stacks\n"
STACK = "stacks/Pulumi.prod.yaml"
GOOD = "config:\n  pic:namespaces: [a]\n"


def load(root: Path, files: dict[str, str], **environment: str) -> stack_config.StackConfig:
    (root / "stacks").mkdir()
    for name, text in {"Pulumi.yaml": PROJECT, STACK: GOOD, **files}.items():
        (root / name).write_text(text, encoding="utf-8")
    return stack_config.load(root, "prod", [], environment)


def refusal(root: Path, files: dict[str, str], **environment: str) -> str:
    with pytest.raises(SettingsError) as caught:
        load(root, files, **environment)
    return str(caught.value)


# The file, its text, and what the error names beside the file.
NOT_TAKEN = {
    "project value": ("Pulumi.yaml", PROJECT + "config:\n  pic:hostPolicy: {value: {}}", ":5:"),
    "project default": ("Pulumi.yaml", PROJECT + "config:\n  domains: {default: a.org}", ":5:"),
    "stackConfigDir": ("Pulumi.yaml", "name: pic\nstackConfigDir: other", ":2:", "stackConfigDir"),
    "config as folder": ("Pulumi.yaml", "name: pic\nconfig: other", ":2:", "config"),
    "JSON project": ("Pulumi.json", '{"name": "pic"}', " .json"),
    "other folder": ("Pulumi.prod.yaml", GOOD),
    "yml": ("stacks/Pulumi.prod.yml", GOOD),
    "json": ("stacks/Pulumi.prod.json", '{"config": {"a": 1}}'),
    "environment": (STACK, GOOD + "environment: [team/prod]", ":3:", "environment"),
    "no prefix": (STACK, GOOD + "  domains: a.org", ":3:", "pic:domains"),
    "top level": (STACK, GOOD + "pic:domains: a.org", ":3:", "pic:domains", "config"),
    "top level, no prefix": (STACK, GOOD + "domains: a.org", ":3:", "domains", "config"),
    "nested": (STACK, GOOD + "  pic: {domains: a.org}", ":3:"),
    "capitals": (STACK, GOOD + "  PIC:domains: a.org", ":3:", "PIC:domains"),
    "dot": (STACK, GOOD + "  pic.domains: a.org", ":3:", "pic.domains"),
    "misspelt prefix": (STACK, GOOD + "  pci:domains: a.org", ":3:", "pci:domains"),
    "misspelt key": (STACK, GOOD + "  pic:domain: a.org", ":3:", "pic:domains"),
    "Config": (STACK, GOOD.replace("config", "Config"), ":1:", "Config"),
    "key twice": (STACK, GOOD + "  pic:namespaces: []", 3, 2),
    "config twice": (STACK, GOOD + "config: {}", 3, 1),
    "inner key twice": (STACK, GOOD + "  pic:hostPolicy:\n    a: []\n    a: []", 5),
    "secure": (STACK, GOOD + "  pic:domains: [secure: v1]", ":3:", "pic:domains"),
}


@pytest.mark.parametrize("case", NOT_TAKEN)
def test_a_setting_that_pic_would_not_take_is_refused_with_its_place(
    tmp_path: Path, case: str
) -> None:
    name, text, *facts = NOT_TAKEN[case]

    assert says(refusal(tmp_path, {name: text}), name, *facts)


def test_what_belongs_to_pulumi_and_its_providers_is_left_alone(tmp_path: Path) -> None:
    files = {
        "Pulumi.yaml": PROJECT + "config:\n  pulumi:tags: {value: {team: a}}",
        STACK: GOOD + "  kubernetes:context: x\nencryptionsalt: v1\nenvironment: []",
        "Pulumi.prod.yaml": "encryptionsalt: v1",
    }

    assert load(tmp_path, files).settings.namespaces == ("a",)


@pytest.mark.parametrize(
    ("name", "value"),
    [
        ("PULUMI_CONFIG", '{"pic:domains": "a.org"}'),
        ("PULUMI_OPTION_CONFIG", "domains=a.org"),
        ("PULUMI_OPTION_CONFIG_FILE", "other.yaml"),
    ],
)
def test_a_variable_with_settings_is_refused(tmp_path: Path, name: str, value: str) -> None:
    assert says(refusal(tmp_path, {}, **{name: value}), name)


def test_a_program_takes_what_the_engine_has_merged() -> None:
    environment = {"PULUMI_CONFIG": '{"pic:domains": "a.org"}', "PULUMI_OPTION_CONFIG_FILE": "x"}

    assert parse({"domains": "a.org"}, environment)[0].domains == ("a.org",)


def test_the_only_stack_is_not_taken_where_pulumi_would_take_another(tmp_path: Path) -> None:
    load(tmp_path, {})

    assert stack_config.find_only_stack(tmp_path, {"PULUMI_STACK": "acme/prod"}) == "acme/prod"
    with pytest.raises(SettingsError) as raised:
        stack_config.find_only_stack(tmp_path, {"PULUMI_STACK": "test"})
    assert says(raised.value, "PULUMI_STACK")


def test_an_encrypted_password_is_sent_to_its_variable(tmp_path: Path) -> None:
    said = refusal(tmp_path, {STACK: GOOD + "  pic:piholePassword: {secure: v1}"})

    assert says(said, "pic:piholePassword", "PIHOLE_PASSWORD_FILE", "empty passphrase")


def test_a_subfolder_is_sent_to_its_project(tmp_path: Path) -> None:
    load(tmp_path, {})

    with pytest.raises(SettingsError) as raised:
        stack_config.load(tmp_path / "deploy", "prod", [], {})
    assert says(raised.value, tmp_path)
    with pytest.raises(SettingsError) as raised:
        stack_config.find_only_stack(tmp_path / "deploy")
    assert says(raised.value, tmp_path)


def test_a_flag_may_have_the_prefix() -> None:
    assert stack_config.parse_overrides(["pic:defaultTunnel=x"]) == {"defaultTunnel": "x"}


@pytest.mark.parametrize(
    "values",
    [
        {"defaultTunnel": "Home Lab"},
        {"tunnelClassMapping": "eu=Home Lab"},
        {"gateways": [{"gateway": "a/b", "tunnel": "Home Lab"}]},
    ],
)
def test_only_a_site_can_have_capitals_and_spaces(values: dict[str, object]) -> None:
    assert "'Home Lab'" in repr(parse({**values, "targets": "pangolin-api"}, {})[0])
    with pytest.raises(SettingsError) as raised:
        parse(values, {})
    assert says(raised.value, "pic:targets", "pangolin-api", "Home Lab")
