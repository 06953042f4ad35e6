"""Records what a release stores beside the register. Each sequel continues a deployment."""

import base64
import json
import lzma
import subprocess
import tempfile
from pathlib import Path

from dev.harness import watchers
from dev.harness.faults import Fault
from pic.model.names import BUCKET_LABEL, STATUS_LABEL
from pic.settings.stack_file import StackFile
from tests.engine.deployments import World, portable, writes_to
from tests.engine.release_interface import INSTALL
from tests.support.api import Answer, serving
from tests.support.helm import render
from tests.support.released import commands_in, effect
from tests.support.waiting import until

# Runs in the source of the release, as if that had been installed from a git URL.
_WORKFLOWS = """
import subprocess
import sys
from pathlib import Path
try:
    from pic.cli.project_files import single_workflows
except ImportError:  # up to 0.3.0
    from pic.cli import single_workflows
from pic.core import origin
from pic.settings.parse import parse

root, stack = Path(sys.argv[1]), sys.argv[2]
from_git = origin.Origin("git", "https://git.example/pic", "c" * 40)
# The second name of each pair is that up to 0.5.0.
origin.find_origin = origin.origin = lambda: from_git
write_review = getattr(single_workflows, "write_review", None) or single_workflows.review
write_schedule = getattr(single_workflows, "write_schedule", None) or single_workflows.schedule
settings, _ = parse({"targets": "pangolin-api,pihole", "registerNamespace": stack}, {})
for forge, backend in (("github", "file://state"), ("gitlab", "s3://states")):
    list(write_review(root, stack, forge))
    list(write_schedule(root, stack, forge, settings, {"PULUMI_BACKEND_URL": backend}))
# From 0.4.0 on, the review of a Flux repository has a renderer.
(root / "apps").mkdir()
(root / "apps/flux.yaml").write_text(
    "{apiVersion: kustomize.toolkit.fluxcd.io/v1, kind: Kustomization,"
    " metadata: {name: apps}, spec: {path: ./apps}}"
)
for forge in ("github", "gitlab"):
    list(write_review(root, "flux", forge))
# From 0.7.0 on, a project can be in a subfolder. These two have a stack of the same name.
if hasattr(single_workflows, "subfolder"):
    subprocess.run(["git", "init", "--quiet", root], check=True)
    shared = {"PULUMI_BACKEND_URL": "s3://states"}
    for project in (root / "clusters/home", root / "clusters/my lab"):
        (project / "stacks").mkdir(parents=True)
        (project / "stacks/Pulumi.nested.yaml").write_text("config: {}")
        for forge in ("github", "gitlab"):
            list(write_review(project, "nested", forge))
            list(write_schedule(project, "nested", forge, settings, shared))
"""


def watcher(old: World) -> dict[str, object]:
    """Let a watcher publish, kill it, and approve a change that its successor must deploy."""
    stage, host = old.stage, old.stage.host("no-login")
    words = ("watch", "--publish", "--no-leader-elect", "--listen=127.0.0.1:0")
    with stage.workspace.start(str(stage.workspace.python), "-m", "pic", *words) as process:
        port = next(filter(None, (watchers.port_in([line]) for line in process.stdout)))
        until(lambda: STATUS_LABEL in json.dumps(_mailbox(old)), "the status is published", 300)
        until(lambda: not any(stage.locks.glob("*.json")), "no run is active", 300)
        lines = watchers.get(port, "/metrics")[1].splitlines()
        # A watcher that stops cleanly lets nobody approve a change.
        stage.workspace.end()
    where = ("--watcher", stage.name)
    run = stage.pic("status", *where, "--output", "json")
    status = json.loads(run.out)
    (digest,) = (it["digest"] for it in status["held"] if it["host"] == host)
    assert stage.pic("acknowledge", *where, digest).code == 0
    return {
        "host": host,
        "code": run.code,
        "status": status,
        "explain": stage.query("explain", host, *where),
        "metrics": [it.split()[2] for it in lines if it.startswith("# TYPE pic_")],
        "objects": _mailbox(old),
    }


def _mailbox(old: World) -> list[dict]:
    found = _listed(old, "ConfigMap")
    return [it for it in found if BUCKET_LABEL not in it["metadata"].get("labels", ())]


def _listed(old: World, kind: str) -> list[dict]:
    found = [it for name in old.stage.namespaces for it in old.stage.cluster.all(kind, name)]
    for body in found:
        del body["metadata"]["managedFields"]
    return found


def failed_block(old: World) -> dict[str, object]:
    """Let Pangolin reject a block that the register already has."""
    stage, writes = old.stage, writes_to(old.pangolin)
    before = {kind: _listed(old, kind) for kind in ("Ingress", "ConfigMap")}
    block = {"metadata": {"annotations": {"pangolin.ingress.k8s.io/block-access": "true"}}}
    stage.cluster.patch("Ingress", stage.name, "web", block)
    body = {"success": False, "error": True, "message": "Rejected on purpose", "status": 400}
    for method in ("POST", "PUT"):
        old.pangolin.inject(Fault("answer", method=method, times=100, status=400, body=body))
    run = stage.pic("up")
    old.pangolin.heal()
    assert (run.code, writes_to(old.pangolin)) == (6, writes), run
    return {
        "reason": body["message"],
        "effect": effect(stage.query("diff")),
        "changed": {
            kind: [it for it in _listed(old, kind) if it not in known]
            for kind, known in before.items()
        },
    }


def workflows(old: World) -> dict[str, object]:
    """Write the workflows of `pic init --only`, and let the schedule store its state."""
    stage, project = old.stage, old.stage.workspace
    with tempfile.TemporaryDirectory() as root:
        subprocess.run(
            [project.python, "-c", _WORKFLOWS, root, stage.name], cwd=old.source, check=True
        )
        paths = sorted(Path(root).rglob("*.yml"))
        files = {str(it.relative_to(root)): it.read_text() for it in paths}
    (words,) = commands_in(files[f".github/workflows/pic-schedule-{stage.name}.yml"])
    with project.start(str(project.python), "-m", *words) as process:
        printed, _ = process.communicate()
    assert process.returncode == 8, printed
    (state,) = (
        it for it in _listed(old, "ConfigMap") if it["metadata"]["name"].startswith("pic-state-")
    )
    ((key, packed),) = state["binaryData"].items()
    checkpoint = json.dumps(portable(lzma.decompress(base64.b64decode(packed))))
    state["binaryData"][key] = base64.b64encode(lzma.compress(checkpoint.encode())).decode()
    return {"files": files, "state": state}


def pod(old: World) -> dict[str, object]:
    """Run the init container of the chart, which derives a stack and creates a site."""
    project, cluster = old.stage.workspace, old.stage.cluster
    cluster.apply("Namespace", "", "pic")
    objects = render(INSTALL, old.source / "deploy/chart")
    setup = json.loads(objects["ConfigMap/pic/pic-setup"]["data"]["setup.json"])
    setup["settings"]["pangolinUrl"] = old.pangolin.url
    known = len(writes_to(old.pangolin))
    with serving() as dashboard:
        dashboard.set_answers("/api/v1/", Answer({"message": "Healthy"}))
        content = json.dumps({**setup, "endpoint": dashboard.server})
        (project.path / "setup.json").write_text(content)
        project.pic("init", "--stack=prod", "--from-chart=setup.json")
    secret = cluster.api.request("GET", "/api/v1/namespaces/pic/secrets/newt-pic")
    del secret["metadata"]["managedFields"]
    ((method, path, site),) = writes_to(old.pangolin)[known:]
    # Nothing that looks like a credential belongs into the repository.
    site["secret"] = "x" * len(site["secret"])
    secret["data"]["secret"] = base64.b64encode(site["secret"].encode()).decode()
    return {
        "setup": setup,
        "settings": StackFile(project.path, "prod").read_settings(),
        "secret": secret,
        "site": (method, path, site),
    }
