"""Tests that runs neither write nor print the secrets that the tests plant."""

import base64
import hashlib
import json
import re
import secrets
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field

import pytest
import yaml

from dev.controlplane import ControlPlane
from dev.controlplane.api import APPLY
from dev.pangolin_api import Fault, Pangolin
from dev.pihole import PiHole
from dev.toolchain import Toolchain
from pic.model.access_control.secrets import LABEL
from tests.engine.policies import denied
from tests.engine.processes import read_command_lines
from tests.engine.published import public_stage
from tests.engine.stage import SECONDS, Stage, open_stage
from tests.support.accounts import Grant, grants, open_account

VERBOSE = ("--log-format", "json", "--config", "logLevel=debug")
LOCKED = {"password": "password", "pin": "pincode", "basic": "basic-auth"}


@dataclass
class Observer:
    """Runs pic with planted secrets, and records everything that could reveal one.

    Attributes:
        outputs: The output of each command.
        commands: The observed command lines of all processes of this machine.
    """

    stage: Stage
    planted: dict[str, str] = field(repr=False)
    outputs: dict[str, str] = field(default_factory=dict, repr=False)
    commands: set[bytes] = field(default_factory=set, repr=False)

    def run(self, *words: str, output: str = "", **env: str) -> int:
        """Run pic with the most verbose output, and record the output."""
        workspace = self.stage.workspace
        command = (str(workspace.python), "-m", "pic", *words, *VERBOSE, "--stack", self.stage.name)
        if output:
            line = f'exec "$@" > {output}'
            command = ("sh", "-c", line, "sh", *command)
        with workspace.start(*command, stderr=-1, env=env) as process:
            printed, errors = process.communicate(timeout=SECONDS)
        self.outputs[" ".join([*words, output])] = printed + errors
        return process.returncode

    def leaks(self) -> list[tuple[str, str]]:
        """Return each planted secret that appears, and where."""
        places = {**self.outputs, **self._files(), "a command line": self._command_lines()}
        return [
            (name, place)
            for name, secret in self.planted.items()
            for place, text in places.items()
            if _has(text, secret)
        ]

    def _files(self) -> dict[str, str]:
        root = self.stage.workspace.path
        entries = (path for path in root.iterdir() if not path.is_symlink())
        files = [leaf for path in entries for leaf in [path, *path.rglob("*")] if leaf.is_file()]
        return {str(path.relative_to(root)): path.read_text(errors="replace") for path in files}

    def _command_lines(self) -> str:
        return b"\n".join(self.commands).decode(errors="replace")


def _has(text, secret):
    # Six digits also occur within digests and times.
    whole = rf"(?<![\w.]){secret}(?!\w)"
    return secret in text and (not secret.isdigit() or re.search(whole, text))


@contextmanager
def record_commands(observer: Observer) -> Iterator[None]:
    """Record the command line of every process until the block ends."""
    stop = threading.Event()

    def record() -> None:
        # A look takes milliseconds, and what it takes the runs have to wait for.
        while not stop.wait(0.03):
            observer.commands.update(read_command_lines())

    thread = threading.Thread(target=record)
    thread.start()
    try:
        yield
    finally:
        stop.set()
        thread.join()


@pytest.fixture
def observer(plane: ControlPlane, tools: Toolchain) -> Iterator[Observer]:
    user = yaml.safe_load(plane.kubeconfig.read_text())["users"][0]["user"]
    with PiHole() as pihole:
        env = {
            "PULUMI_CONFIG_PASSPHRASE": secrets.token_hex(16),
            "PIHOLE_PASSWORD": pihole.password,
        }
        with open_stage(plane, tools, **env) as stage:
            stage.settings(
                piholeUrl=pihole.url, piholeTargetIp="192.0.2.7", targets=["pangolin", "pihole"]
            )
            observer = Observer(stage, {**env, "the token of the kubeconfig": user["token"]})
            with record_commands(observer):
                yield observer


@pytest.mark.weekly
def test_runs_neither_print_nor_write_secrets_nor_wrong_ones(observer: Observer) -> None:
    stage = observer.stage
    annotations = {"pihole.io/register": "true"}
    stage.ingress("web", "www", "bad", annotations=annotations)
    with denied(stage, "bad"):
        failed = observer.run("up", "--report", "failed.json")
    wrong = {"PULUMI_CONFIG_PASSPHRASE": "mistaken-phrase", "PIHOLE_PASSWORD": "mistaken-word"}
    for name, value in wrong.items():
        observer.planted[f"a wrong {name}"] = value
        assert observer.run("up", "--report", f"{name}.json", **{name: value}) != 0
    stage.ingress("web", "www", "bad", "new", annotations=annotations)
    succeeded = observer.run("up", "--report", "done.json")
    read_only = (
        observer.run("snapshot", "--out", "snapshot.json"),
        observer.run("drift"),
        observer.run("doctor"),
    )
    refused = observer.run("destroy")
    misused = observer.run("plan", "--context")
    crashed = observer.run("plan", output="/dev/full")
    assert (failed, succeeded, read_only, refused, misused) == (6, 0, (0, 0, 0), 3, 2)
    lines = [json.loads(line) for line in observer.outputs["destroy "].splitlines()]
    digest = [line for line in lines if line["level"] == "ERROR"][-1]["digest"]
    destroyed = observer.run("destroy", "--acknowledge", digest)

    assert (crashed, destroyed) == (1, 0)
    assert "Traceback" in observer.outputs["plan /dev/full"]
    assert "reconcile started" in observer.outputs["up --report done.json "]
    assert observer.leaks() == []


def rotate(observer, round_name):
    """Give the Secret `door` new values, and plant each in every form that would betray it."""
    values = {
        "username": f"user-{secrets.token_hex(6)}",
        "password": f"word-{secrets.token_hex(8)}",
        # No process id and no size begins with a zero.
        "pincode": f"0{secrets.randbelow(10**5):05}",
    }
    for key, value in {**values, "login": "{username}:{password}".format(**values)}.items():
        forms = {it: hashlib.new(it, value.encode()).hexdigest()[:16] for it in ("sha256", "md5")}
        forms |= {"text": value, "base64": base64.b64encode(value.encode()).decode().rstrip("=")}
        observer.planted |= {f"{round_name} {key} as {form}": it for form, it in forms.items()}
    metadata = {"name": "door", "labels": {LABEL: "true"}}
    body = {"apiVersion": "v1", "kind": "Secret", "metadata": metadata, "stringData": values}
    path = f"/api/v1/namespaces/{observer.stage.name}/secrets/door?fieldManager=test"
    observer.stage.cluster.api.request("PATCH", path, json.dumps(body), APPLY)
    return values


@pytest.mark.weekly
def test_no_value_of_a_credential_is_kept_or_shown_and_a_review_needs_none(plane, tools):
    with Pangolin() as pangolin, public_stage(plane, tools, pangolin) as public:
        stage, observer = public.stage, Observer(public.stage, {})
        stage.settings(readSecrets=True)
        for word, lock in LOCKED.items():
            annotations = {f"pangolin.ingress.k8s.io/{lock}-secret-ref": "door"}
            stage.ingress(word, word, annotations=annotations)
        deploying = [*grants("up"), Grant("apps", "", "secrets", "get")]
        with (
            open_account(plane, stage.cluster.api, stage.name, deploying) as up,
            open_account(plane, stage.cluster.api, stage.name, grants("preview")) as preview,
            record_commands(observer),
        ):

            def deploy(report):
                code = observer.run("up", "--report", report, **up.environment)
                # The next run overwrites these.
                observer.outputs[f"state for {report}"] = stage.state_file.read_text()
                for kind in ("ConfigMap", "Event", "Ingress"):
                    found = stage.cluster.all(kind, stage.name)
                    observer.outputs[f"{kind} for {report}"] = json.dumps(found)
                return code

            rotate(observer, "first")
            assert deploy("created.json") == 0, observer.outputs
            values = rotate(observer, "second")
            # A proxy in front of Pangolin may quote the request that it refuses.
            for path, keys in (
                ("password", ["password"]),
                ("header-auth", ["username", "password"]),
            ):
                quote = {"message": f"refused: {[values[key] for key in keys]}"}
                pangolin.inject(Fault("answer", path=f"/{path}$", status=400, body=quote))
            assert deploy("failed.json") == 6, observer.outputs
            assert not pangolin.faults_left
            assert deploy("rotated.json") == 0, observer.outputs
            reviews = [
                observer.run(*words, **preview.environment)
                for words in (("diff", "--output", "json"), ("drift",))
            ]
            reviews += [
                observer.run(*words)
                for words in (
                    ("snapshot", "--out", "snapshot.json"),
                    ("explain", stage.host("basic")),
                    ("page", "--out", "page.html"),
                    ("history", "--output", "json"),
                )
            ]

        assert reviews == [0] * 6, observer.outputs
        assert "SecretUnusable" not in observer.outputs["diff --output json "]
        assert "SecretUnusable" not in observer.outputs["drift "]
        assert {public.reach(word) for word in LOCKED} == {"login"}
        assert f"{stage.name}/door" in observer.outputs["state for rotated.json"]
        assert observer.leaks() == []
