"""Tests where the settings of a run come from."""

from collections.abc import Mapping
from pathlib import Path

import pytest

from pic.core.errors import SettingsError
from pic.model.notices import Reason
from pic.planning.ownership.owner_kinds import Ownership
from pic.run import stack_config
from pic.run.stack_config import StackConfig
from pic.settings.parse import Settings
from pic.settings.stack_file import EXAMPLE, FOLDER, StackFile
from pic.settings.targets import TargetName
from tests.support.api import CLUSTER, REMEMBERING
from tests.support.pihole_cluster import PASSWORD, TARGET_IP, pihole_settings
from tests.support.wording import says


def test_the_label_of_a_stack_is_legal_however_long_its_name_is() -> None:
    assert stack_config.format_stack_label("prod") == "pic.prod"
    assert len(stack_config.format_stack_label("x" * 100)) == 63


def test_the_error_for_a_missing_stack_file_names_pic_init(tmp_path: Path) -> None:
    with pytest.raises(SettingsError) as caught:
        stack_config.find_only_stack(tmp_path)

    assert says(caught.value, "pic init --stack")


def test_the_only_stack_is_used(tmp_path: Path) -> None:
    StackFile(tmp_path, "prod").write_settings({"maxRemovals": 3})

    assert stack_config.find_only_stack(tmp_path) == "prod"


def test_the_example_does_not_hide_the_only_stack(tmp_path: Path) -> None:
    StackFile(tmp_path, "prod").write_settings({"maxRemovals": 3})
    (tmp_path / FOLDER / f"Pulumi.{EXAMPLE}.yaml").touch()

    assert stack_config.find_only_stack(tmp_path) == "prod"


def test_the_settings_of_a_stack_are_loaded_from_its_file(tmp_path: Path) -> None:
    StackFile(tmp_path, "prod").write_settings({"maxRemovals": 3})

    config = stack_config.load(tmp_path, "prod", [], {})

    assert config == StackConfig(Settings(max_removals=3), "pic.prod", Ownership("pic.prod"), ())


def test_one_of_several_stacks_must_be_named(tmp_path: Path) -> None:
    StackFile(tmp_path, "prod").write_settings({"adopt": True})
    StackFile(tmp_path, "dev").write_settings({"adopt": False})

    with pytest.raises(SettingsError) as caught:
        stack_config.find_only_stack(tmp_path)
    assert says(caught.value, "--stack", "dev", "prod")
    loaded = stack_config.load(tmp_path, "prod", [], {})
    assert loaded.ownership == Ownership("pic.prod", adopt=True)


def test_flags_override_the_stack_file_and_the_stack_file_the_environment(tmp_path: Path) -> None:
    StackFile(tmp_path, "prod").write_settings({"maxRemovals": 3, "backendScheme": "https"})

    config = stack_config.load(
        tmp_path,
        "prod",
        ["maxRemovals=4", "clusterDomain=b.org"],
        {"PIC_BACKEND_SCHEME": "http", "PIC_DEFAULT_TUNNEL_NAME": "home"},
    )

    assert config.settings == Settings(
        max_removals=4, cluster_domain="b.org", backend_scheme="https", default_tunnel="home"
    )
    assert [remark.reason for remark in config.remarks] == [Reason.SETTING_DIFFERS]


def test_every_flag_of_another_form_is_in_the_error() -> None:
    with pytest.raises(SettingsError) as caught:
        stack_config.parse_overrides(["a=b", "adopt", "=x", "c=d=e"])

    assert len(caught.value.problems) == 2
    assert says(caught.value, "--config", "adopt", "=x")
    assert stack_config.parse_overrides(["a=b", "c=d=e", "f="]) == {"a": "b", "c": "d=e", "f": ""}


def test_without_a_stack_the_objects_of_every_stack_are_ours(tmp_path: Path) -> None:
    config = stack_config.load(tmp_path, None, ["adopt=true"], {})

    assert config == StackConfig(
        Settings(adopt=True, targets=(TargetName.PANGOLIN_API,)),
        "pic.offline",
        Ownership("", adopt=True),
        (),
    )


def test_a_deployment_has_its_stack_label_and_the_earlier_stack() -> None:
    values = {"clusterId": "cluster-1", "adopt": "true", "adoptFrom": "old"}

    config = stack_config.load_for_deployment(values, "prod", {"PIC_BACKEND_SCHEME": "https"})

    assert config == StackConfig(
        Settings(cluster_id="cluster-1", adopt=True, adopt_from="old", backend_scheme="https"),
        "pic.prod",
        Ownership("pic.prod", adopt=True, earlier="pic.old"),
        (),
        names_targets=False,
    )


@pytest.mark.parametrize(
    ("values", "named"),
    [
        (
            {"targets": "pangolin,pihole", "piholeUrl": "http://pi.hole"},
            ("pic:clusterId", "no route to pangolin", "pic:piholeTargetIp", "PIHOLE_PASSWORD"),
        ),
        ({"maxRemovals": "many", "clusterId": ""}, ("pic:maxRemovals", "pic:clusterId")),
        ({"clusterId": "cluster-1"}, ("no route to pangolin",)),
    ],
)
def test_all_problems_of_a_deployment_are_reported_at_once(
    values: dict[str, object], named: tuple[str, ...]
) -> None:
    with pytest.raises(SettingsError) as caught:
        stack_config.load_for_deployment(
            values, "prod", {}, lambda settings: [f"no route to {settings.targets[0]}"]
        )

    for problem, name in zip(caught.value.problems, named, strict=True):
        assert says(problem, name)


def test_an_earlier_stack_is_recognised_by_its_label(tmp_path: Path) -> None:
    StackFile(tmp_path, "prod").write_settings({"adoptFrom": "old"})

    assert stack_config.load(tmp_path, "prod", [], {}).ownership == Ownership(
        "pic.prod", earlier="pic.old"
    )


def problems_of(values: Mapping[str, object], variables: Mapping[str, str]) -> tuple[str, ...]:
    with pytest.raises(SettingsError) as caught:
        stack_config.load_for_deployment({"clusterId": CLUSTER, **values}, "prod", variables)
    return caught.value.problems


def test_a_deployment_to_pihole_needs_a_url_an_address_and_a_password() -> None:
    url, address, password = problems_of({"targets": "pangolin,pihole"}, {"PIHOLE_PASSWORD": ""})

    assert says(url, "pic:piholeUrl", "PIHOLE_URL")
    assert says(address, "pic:piholeTargetIp", "DEFAULT_TARGET_IP")
    assert says(password, "PIHOLE_PASSWORD", "PIHOLE_API_TOKEN", "webserver.api.app_sudo")


@pytest.mark.parametrize("variable", ["PIHOLE_PASSWORD", "PIHOLE_API_TOKEN"])
def test_either_variable_has_the_password(variable: str) -> None:
    values = {"clusterId": CLUSTER, "targets": "pihole", "piholeUrl": "http://pi.hole"}
    values |= REMEMBERING

    variables = {variable: PASSWORD, "DEFAULT_TARGET_IP": TARGET_IP}

    config = stack_config.load_for_deployment(values, "prod", variables)

    expected = pihole_settings("http://pi.hole", tunnel_namespaces=(".",))
    assert config.settings == expected


def test_a_deployment_refuses_a_setting_that_pulumi_does_not_pass_on(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    (tmp_path / "stacks").mkdir()
    file = tmp_path / "stacks" / "Pulumi.prod.yaml"
    values = {"clusterId": "c1", "stackId": "0a0a0a0a"}
    file.write_text("config:\n  pic:defaultLogin: true\n")
    assert stack_config.load_for_deployment(values, "prod", {}).settings.cluster_id == "c1"

    file.write_text("config: {}\npic:defaultLogin: true\n")

    with pytest.raises(SettingsError, match="pic:defaultLogin"):
        stack_config.load_for_deployment(values, "prod", {})
