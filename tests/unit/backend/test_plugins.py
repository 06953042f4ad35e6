import os
import subprocess

import pytest
from semver import VersionInfo

from pic.backend import plugins
from pic.core.errors import EngineError
from pic.targets.base.serving import read_provider_version
from tests.support.wording import says

# What `pulumi plugin install resource NAME VERSION … --file FILE` does to the cache.
CLI = """echo "$4" >> "$PULUMI_HOME.calls"
folder=$PULUMI_HOME/plugins/resource-$4-v$5
for file; do :; done
mkdir -p "$folder" && cp "$file" "$folder/pulumi-resource-$4" && rm -f "$folder.partial"
"""


def script(path, text):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(f"#!/bin/sh\n{text}\n")
    path.chmod(0o755)
    return str(path)


def python(path, name):
    return script(path, f'[ "$2" = -c ] || echo {name} "$@"')


@pytest.fixture
def environment(tmp_path):
    script(tmp_path / "bin/pulumi", CLI)
    script(tmp_path / "bin/python3", "exit 1")
    return {"PATH": f"{tmp_path}/bin:{os.defpath}", "PULUMI_HOME": str(tmp_path / "home")}


def calls(tmp_path):
    return (tmp_path / "home.calls").read_text().split()


def start(environment, folder, **more):
    command = [plugins.get_launcher_path("pihole", environment), "127.0.0.1:1"]
    env = {**environment, **more}
    return subprocess.run(command, cwd=folder, env=env, capture_output=True, text=True, check=False)


def test_the_version_is_below_the_reported_one_and_every_release_of_another_package():
    assert VersionInfo.parse(plugins.VERSION) < VersionInfo.parse("0.0.0")
    assert VersionInfo.parse(plugins.VERSION) < VersionInfo.parse(read_provider_version())


def test_the_cli_runs_once_for_each_package_of_pic(tmp_path, environment):
    for _ in range(2):
        # States have this version.
        assert plugins.install(["pihole", "kubernetes", "pangolin"], environment) == "0.0.0-pic"

    assert calls(tmp_path) == ["pangolin", "pihole"]


def test_an_interrupted_installation_is_repeated(tmp_path, environment):
    plugins.install(["pihole"], environment)
    (tmp_path / "home/plugins/resource-pihole-v0.0.0-pic.partial").touch()
    plugins.install(["pihole"], environment)

    assert calls(tmp_path) == ["pihole", "pihole"]


def test_a_moved_python_is_followed_without_the_cli(tmp_path, environment):
    plugins.install(["pihole"], environment, python(tmp_path / "old/python", "old"))
    plugins.install(["pihole"], environment, python(tmp_path / "it's $new/python", "new"))

    assert start(environment, tmp_path).stdout == "new -P -u -m pic.pihole.plugin 127.0.0.1:1\n"
    assert calls(tmp_path) == ["pihole"]


@pytest.mark.parametrize(
    ("options", "expected"),
    [
        ({"PULUMI_RUNTIME_VIRTUALENV": ".venv"}, "project"),
        ({"PULUMI_RUNTIME_TOOLCHAIN": "uv"}, "project"),
        ({"PULUMI_RUNTIME_VIRTUALENV": "without-pic"}, "installer"),
        ({"PULUMI_RUNTIME_VIRTUALENV": "gone"}, "installer"),
        ({}, "installer"),
    ],
)
def test_the_python_of_the_project_comes_first(tmp_path, environment, options, expected):
    project = tmp_path / "my project"
    python(project / ".venv/bin/python", "project")
    script(project / "without-pic/bin/python", "exit 1")
    (project / "Pulumi.yaml").touch()
    (project / "src").mkdir()
    plugins.install(["pihole"], environment, python(tmp_path / "other/python", "installer"))

    for folder in (project, project / "src"):
        assert start(environment, folder, **options).stdout.split()[0] == expected


def test_a_launcher_without_any_python_says_so(tmp_path, environment):
    plugins.install(["pihole"], environment, str(tmp_path / "gone"))
    done = start(environment, tmp_path)

    assert done.returncode == 1
    assert says(done.stderr)


def test_a_failure_has_the_reason_of_the_cli(tmp_path, environment):
    script(tmp_path / "bin/pulumi", "echo 'error: disk full' >&2; exit 255")

    with pytest.raises(EngineError) as raised:
        plugins.install(["pihole"], environment)
    assert says(raised.value, "pihole", "disk full")


def test_a_missing_cli_is_named(tmp_path):
    with pytest.raises(EngineError) as raised:
        plugins.install(["pihole"], {"PATH": str(tmp_path), "PULUMI_HOME": str(tmp_path)})
    assert says(raised.value, "pulumi", "PATH")


def test_a_launcher_that_cannot_be_written_is_an_error(environment):
    (plugins.get_launcher_path("pihole", environment) / "in the way").mkdir(parents=True)

    with pytest.raises(EngineError) as raised:
        plugins.install(["pihole"], environment)
    assert says(raised.value, plugins.get_launcher_path("pihole", environment))
