"""Tests what `pic watch` and `pic init` make of the three variables for Pi-hole."""

from pathlib import Path

import pytest

from dev.pihole import PiHole
from pic.cli.setup import bind, variables
from pic.cluster.listing import CORE, PANGOLIN
from pic.cluster.review_access import REVIEWS_PATH
from pic.core import wording
from pic.run import stack_config
from pic.settings.stack_file import StackFile
from tests.support.api import CLUSTER, Answer
from tests.support.command_line import OS_ERRORS
from tests.support.fakes import ENVIRONMENT, project, run_pic
from tests.support.wording import says

THREE = {
    "PIHOLE_URL": "http://127.0.0.1:9",
    "PIHOLE_API_TOKEN": "the-token",
    "DEFAULT_TARGET_IP": "192.168.1.10",
}
VARYING = {**OS_ERRORS, r"\b[0-9a-f]{16}\b": "<stack id>"}


@pytest.fixture(autouse=True)
def api(tmp_path, monkeypatch):
    with project(tmp_path, monkeypatch) as server, wording.use_renderer(wording.Renderer()):
        StackFile(tmp_path, "prod").path.unlink()
        server.refuse(PANGOLIN, 404, "no operator")
        server.set_answers(REVIEWS_PATH, Answer({"status": {"allowed": True}}))
        server.set_answers(f"{CORE}/namespaces/prod", Answer({"metadata": {}}))
        yield server


def init(environment, overrides=None):
    result = bind.bind_stack(
        Path.cwd(),
        "prod",
        {"registerNamespace": "pic", **(overrides or {})},
        ENVIRONMENT | environment,
    )
    return result, StackFile(Path.cwd(), "prod").read_settings()


def test_the_watcher_gets_a_stack_in_a_folder_of_its_own(tmp_path):
    config = str(tmp_path / ENVIRONMENT["KUBECONFIG"])

    with variables.enter_temporary_project(
        tmp_path, "dns", (), {**THREE, "KUBECONFIG": config}
    ) as environment:
        folder = Path.cwd()
        settings = StackFile(folder, "pihole").read_settings()
        assert (folder / "Pulumi.yaml").is_file()

    assert settings == {
        "targets": ["pihole"],
        "registerNamespace": "dns",
        "clusterId": CLUSTER,
        "stackId": stack_config.derive_stack_id(CLUSTER, "dns", "pihole"),
    }
    assert environment["PULUMI_BACKEND_URL"] == folder.as_uri()
    assert (Path.cwd(), folder.exists()) == (tmp_path, False)


def test_the_first_line_has_the_id_that_the_user_has_given(tmp_path, caplog):
    environment = {**THREE, "KUBECONFIG": str(tmp_path / ENVIRONMENT["KUBECONFIG"])}
    caplog.set_level("INFO", "pic")

    with variables.enter_temporary_project(tmp_path, "dns", ["stackId=0a0a0a0a"], environment):
        assert caplog.messages[-1].endswith(" 0a0a0a0a")


def test_a_stack_file_or_a_pangolin_keeps_the_variables_from_being_the_stack(tmp_path):
    assert variables.is_stack_from_variables(
        tmp_path, THREE | {"PANGOLIN_SERVICE_HOST": "10.0.0.1"}
    )
    assert not variables.is_stack_from_variables(tmp_path, {})
    assert not variables.is_stack_from_variables(tmp_path, THREE | {"PANGOLIN_API_KEY_FILE": "key"})
    StackFile(tmp_path, "prod").write_settings({"clusterId": CLUSTER})
    assert not variables.is_stack_from_variables(tmp_path, THREE)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "value"),
    [
        *((name, "") for name in THREE),
        ("PIHOLE_URL", "192.168.1.2"),
        ("DEFAULT_TARGET_IP", "nas"),
        ("LOG_LEVEL", "loud"),
    ],
)
def test_the_watcher_names_a_wrong_variable_and_ends(capsys, name, value):
    code, _, err = run_pic(capsys, "watch", "--listen=", **THREE | {name: value})

    assert code == 2
    assert says(err, name)
    assert "the-token" not in err


@pytest.mark.parametrize("is_right", [True, False])
def test_init_writes_a_stack_for_pihole_alone_and_tries_the_password(is_right):
    with PiHole(password="the-token" if is_right else "another") as pihole:
        result, settings = init(THREE | {"PIHOLE_URL": pihole.url})

        assert (settings["targets"], settings["piholeUrl"]) == (["pihole"], pihole.url)
    assert settings["piholeTargetIp"] == "192.168.1.10"
    assert "the-token" not in f"{settings} {result.text}"
    assert (result.exit_code, result.is_ready) == (0, is_right)
    assert says(result.text, "Pi-hole", varying=VARYING)


@pytest.mark.parametrize("may_write", [True, False])
def test_init_is_not_ready_with_an_app_password_that_cannot_write(may_write):
    with PiHole(app_password=THREE["PIHOLE_API_TOKEN"], app_sudo=may_write) as pihole:
        result, _ = init(THREE | {"PIHOLE_URL": pihole.url})

        assert (pihole.sessions, pihole.writes) == (0, 0)
    assert (result.exit_code, result.is_ready) == (0, may_write)
    assert ("app_sudo" in result.text) is not may_write


@pytest.mark.parametrize(
    ("overrides", "targets"),
    [
        ({"tunnelNamespace": "prod"}, "pangolin,pihole"),
        ({"pangolinUrl": "https://api.invalid", "pangolinOrg": "home"}, "pangolin-api,pihole"),
    ],
    ids=["operator", "Integration API"],
)
def test_init_for_pangolin_only_offers_pihole(overrides, targets):
    result, settings = init(THREE, overrides)

    assert "pihole" not in settings.get("targets", ())
    assert f"--config targets={targets}" in result.text
