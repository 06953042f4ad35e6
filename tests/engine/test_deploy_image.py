"""Tests that the files of the image suffice to run pic with a read-only root file system.

No image is built. The files of the image are copied to a folder, and a mount namespace makes
everything but /tmp and the state read-only, as `readOnlyRootFilesystem` does.
"""

import json
import os
import re
import shutil
import subprocess
import threading
from collections.abc import Iterable, Mapping
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path

import pytest
import yaml

from dev.pihole import PiHole
from dev.runners import network
from tests.engine.records import IP, MANUAL, Registry
from tests.engine.stage import SECONDS, PicRun, Stage
from tests.support.containerfile import CONTAINERFILE, ROOT, copied_paths
from tests.support.installed import require_namespace
from tests.support.waiting import until

pytestmark = pytest.mark.weekly

PIC_USER = ("--map-user=65532", "--map-group=65532", "--keep-caps")
UNSHARE = ("unshare", "--user", *PIC_USER, "--mount")
LOCKS_OF_THE_BUILD = ("deploy/backends.txt", "deploy/installers.txt")
READ_ONLY = """
set -e
for folder in "$TMPDIR" "$STATE"; do mount --bind "$folder" "$folder"; done
mount -o remount,ro,bind /
! touch "$PULUMI_HOME/x" "$PWD/x" 2> /dev/null
exec "$@"
"""


@pytest.fixture(scope="module", autouse=True)
def mount_namespace():
    require_namespace(*UNSHARE, "mount", "-o", "remount,ro,bind", "/")


def lay_out(root: Path, stage: Stage) -> dict[str, str]:
    """Copy the files of the image to a folder, and return its environment."""
    for name in ("app", "home", "tmp"):
        (root / name).mkdir()
    for path in (path for path in copied_paths() if path not in LOCKS_OF_THE_BUILD):
        copy = shutil.copytree if (ROOT / path).is_dir() else shutil.copy
        (root / "app" / path).parent.mkdir(exist_ok=True)
        copy(ROOT / path, root / "app" / path)
    (root / "app" / ".venv").symlink_to(ROOT / ".venv")
    shutil.copytree(stage.workspace.path / "stacks", root / "app" / "stacks", dirs_exist_ok=True)
    environment = stage.workspace.environment()
    plugins = Path(environment["PULUMI_HOME"]) / "plugins"
    shutil.copytree(plugins, root / "home" / "plugins", copy_function=os.link)
    (credentials,) = re.findall(r"PULUMI_CREDENTIALS_PATH=(\S+)", CONTAINERFILE)
    return {
        **environment,
        "PATH": f"{root}/app/.venv/bin:{environment['PATH']}",
        "PULUMI_CREDENTIALS_PATH": f"{root}{credentials}",
        "HOME": str(root / "tmp"),
        "USER": "pic",
        "TMPDIR": str(root / "tmp"),
        "PULUMI_HOME": str(root / "home"),
        "STATE": str(stage.workspace.state),
        "PIC_RUNTIME_DIR": "",
        "PYTHONDONTWRITEBYTECODE": "1",
    }


def start(folder: Path, environment: Mapping[str, str], *command: str) -> PicRun:
    process = subprocess.run(
        command,
        check=False,
        capture_output=True,
        text=True,
        cwd=folder,
        env=dict(environment),
        timeout=120,
    )
    return PicRun(process.returncode, process.stdout, process.stderr)


def placed(root: Path, words: Iterable[str]) -> list[str]:
    """Return a command of a container, with its paths in the folder that stands for it."""
    return [f"{root}{word}" if word.startswith("/") else word for word in words]


def run(stage: Stage, root: Path, environment: Mapping[str, str], *words: str) -> PicRun:
    (entry_point,) = re.findall(r"^ENTRYPOINT (.*)", CONTAINERFILE, re.MULTILINE)
    command = (*placed(root, json.loads(entry_point)), *words, f"--stack={stage.name}")
    return start(root / "app", environment, *UNSHARE, "sh", "-c", READ_ONLY, "sh", *command)


def test_the_image_writes_only_to_tmp_and_the_state_so_it_cannot_add_a_salt(
    stage: Stage, tmp_path: Path
) -> None:
    stage.ingress("web", "www")
    environment = lay_out(tmp_path, stage)
    shutil.rmtree(stage.workspace.state / ".pulumi")
    file = tmp_path / "app" / "stacks" / f"Pulumi.{stage.name}.yaml"
    salted = file.read_text()
    unsalted = yaml.safe_load(salted)
    del unsalted["encryptionsalt"]
    file.write_text(yaml.safe_dump(unsalted))

    without_salt = run(stage, tmp_path, environment, "up")
    shutil.rmtree(stage.workspace.state / ".pulumi")
    file.write_text(salted)
    first = run(stage, tmp_path, environment, "up")
    updates = stage.updates
    again = run(stage, tmp_path, environment, "up")

    assert (without_salt.code, "read-only file system" in without_salt.err) == (5, True)
    assert (first.code, first.err, set(stage.identities())) == (0, "", {stage.host("www")})
    assert (again.code, again.err, stage.updates) == (0, "", updates)
    assert [path.name for path in (tmp_path / "home").iterdir()] == ["plugins"]
    assert (tmp_path / "tmp/pulumi-home/plugins").resolve() == tmp_path / "home" / "plugins"


class Cloud(BaseHTTPRequestHandler):
    """Answers the one request that a login to Pulumi Cloud depends on."""

    def do_GET(self) -> None:
        self.send_response_only(200 if self.path == "/api/user" else 404)
        self.end_headers()
        self.wfile.write(b'{"githubLogin": "pic", "organizations": []}')


def test_a_login_to_pulumi_cloud_can_store_its_token(stage: Stage, tmp_path: Path) -> None:
    environment = lay_out(tmp_path, stage)
    with HTTPServer(("127.0.0.1", 0), Cloud) as cloud:
        threading.Thread(target=cloud.serve_forever, daemon=True).start()
        url = f"http://127.0.0.1:{cloud.server_port}"
        environment |= {"PULUMI_BACKEND_URL": url, "PULUMI_ACCESS_TOKEN": "made-up"}
        command = (*UNSHARE, "sh", "-c", READ_ONLY, "sh", "pulumi", "whoami")
        result = start(tmp_path / "app", environment, *command)
        cloud.shutdown()

    assert (result.code, result.out) == (0, "pic\n"), result.err
    assert url in Path(environment["PULUMI_CREDENTIALS_PATH"], "credentials.json").read_text()


def test_the_commands_of_the_operator_expose_a_host_without_a_passphrase(
    stage: Stage, tmp_path: Path
) -> None:
    """Runs what version 2.9 runs: see workspace_controller.go and the agent's server.go.

    The steps that install have no network. The later ones need the cluster.
    """
    stage.ingress("web", "www")
    overlay = ROOT / "deploy" / "overlays" / "pulumi-operator"
    spec = yaml.safe_load((overlay / "stack.yaml").read_text())["spec"]
    environment = lay_out(tmp_path, stage)
    environment |= yaml.safe_load((overlay / "defaults.yaml").read_text())["data"]
    environment |= {name: it["literal"]["value"] for name, it in spec["envRefs"].items()}
    shutil.rmtree(stage.workspace.state / ".pulumi")
    source, workspace = tmp_path / "share" / "source", tmp_path / "share" / "workspace"
    source.mkdir(parents=True)
    file = (tmp_path / "app/stacks").rename(source / "stacks") / f"Pulumi.{stage.name}.yaml"
    file.write_text(yaml.safe_dump({"config": yaml.safe_load(file.read_text())["config"]}))
    (source / "requirements.txt").write_text("pic @ git+https://git.example/pic\n")
    workspace.symlink_to(source)
    (init,) = spec["workspaceTemplate"]["spec"]["podTemplate"]["spec"]["initContainers"]

    def in_pod(*command: str) -> PicRun:
        return start(workspace, environment, "unshare", "--user", *PIC_USER[:2], *command)

    def pulumi(*words: str) -> PicRun:
        return in_pod("pulumi", *words, "--non-interactive")

    def offline(*command: str) -> PicRun:
        return start(workspace, environment, *network.isolated(command))

    prepared = [offline(*placed(tmp_path, init["command"])) for _ in ("start", "restart")]
    missing = pulumi("stack", "select", "--stack", stage.name)
    steps = [
        *prepared,
        offline("pulumi", "install", "--non-interactive"),
        pulumi("stack", "init", stage.name),
        pulumi("stack", "select", "--stack", stage.name),
        pulumi("stack", "ls", "--json"),
        pulumi("up", "--yes", "--skip-preview", "--diff", "--exec-kind=auto.local"),
    ]
    imported = in_pod(".venv/bin/python", "-c", "import pic; print(pic.__path__[0])")
    # With a network, pip would otherwise upgrade what the image has.
    no_index = in_pod(".venv/bin/python", "-m", "pip", "config", "get", "global.no-index")

    assert no_index.out == "true\n"
    assert "no stack named" in missing.err
    assert [step for step in steps if step.code] == []
    assert set(stage.identities()) == {stage.host("www")}
    assert Path(imported.out.strip()).resolve() == tmp_path / "app" / "pic"
    assert (source / "plugins" / "pihole" / "pulumi-resource-pihole").is_file()
    assert not (source / "requirements.txt").exists()


@pytest.fixture
def pihole():
    with PiHole(records=MANUAL) as server:
        yield server


def test_three_variables_keep_records_although_each_start_loses_the_state(stage, pihole, tmp_path):
    registry = Registry(stage, pihole)
    environment = lay_out(tmp_path, stage) | {
        "PIHOLE_URL": pihole.url,
        "PIHOLE_API_TOKEN": pihole.password,
        "DEFAULT_TARGET_IP": IP,
        "WATCH_NAMESPACE": stage.name,
        "PULUMI_BACKEND_URL": "",
    }
    (tmp_path / "app" / "stacks" / f"Pulumi.{stage.name}.yaml").unlink()
    (entry_point,) = re.findall(r"^ENTRYPOINT (.*)", CONTAINERFILE, re.MULTILINE)
    watch = (*placed(tmp_path, json.loads(entry_point)), "watch", "--listen=")
    command = (*UNSHARE, "sh", "-c", READ_ONLY, "sh", *watch)

    def has_only(*words):
        ours = [it.partition("#")[0].strip() for it in pihole.lines if it not in MANUAL]
        return sorted(ours) == registry.lines(*words)

    def watch_until(*words):
        with subprocess.Popen(command, cwd=tmp_path / "app", env=environment) as process:
            try:
                until(lambda: has_only(*words) or process.poll(), f"records for {words}", SECONDS)
            finally:
                process.terminate()
        assert process.returncode == 0

    registry.register("web", "www")
    registry.register("old", "old")
    watch_until("old", "www")
    stage.cluster.delete("Ingress", stage.name, "old")
    registry.register("new", "new")
    watch_until("new", "www")

    assert set(MANUAL) <= set(pihole.lines)
    assert not list((tmp_path / "tmp").glob("pic-project-*"))
