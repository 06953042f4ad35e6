"""A git repository with manifests, and the offline review of its working tree."""

import json
import subprocess
from types import SimpleNamespace

import yaml

from pic.cli import main

PREFIX = "pangolin.ingress.k8s.io/"


def ingress(name, host="", namespace="apps", port=80, **annotations):
    port = {"number" if isinstance(port, int) else "name": port}
    path = {
        "path": "/",
        "pathType": "Prefix",
        "backend": {"service": {"name": "web", "port": port}},
    }
    rule = {"host": host or f"{name}.example.com", "http": {"paths": [path]}}
    notes = {PREFIX + key.replace("_", "-"): value for key, value in annotations.items()}
    return {
        "apiVersion": "networking.k8s.io/v1",
        "kind": "Ingress",
        "metadata": {"name": name, "namespace": namespace, "annotations": notes},
        "spec": {"ingressClassName": "pangolin", "rules": [rule]},
    }


def stack_file(**settings):
    settings = {"targets": ["pangolin-api"], **settings}
    return {"config": {f"pic:{key}": value for key, value in settings.items()}}


class Repository:
    """Its first commit has the hosts admin, with a login, and blog."""

    def __init__(self, root, capsys):
        self.root, self.capsys = root, capsys
        self.write("deploy/admin.yaml", ingress("admin", sso="true"))
        self.write("deploy/blog.yaml", ingress("blog"))
        self.git("init", "--initial-branch=main")
        self.commit()

    def git(self, *words):
        identity = ["-c", "user.name=test", "-c", "user.email=test@example.com"]
        command = ["git", "-C", str(self.root), *identity, *words]
        return subprocess.run(command, check=True, capture_output=True).stdout

    def write(self, name, content):
        path = self.root / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(content if isinstance(content, str) else yaml.safe_dump(content))

    def commit(self):
        self.git("add", "--all")
        self.git("commit", "--allow-empty", "--message=step")

    def diff(self, *flags, base="main", manifests="deploy"):
        words = ["diff", "--offline", f"--base={base}", f"--manifests={manifests}", *flags]
        code = main.main(words, {})
        out, err = self.capsys.readouterr()
        return SimpleNamespace(code=code, out=out, err=err)

    def report(self, *flags, **paths):
        result = self.diff("--output=json", *flags, **paths)
        report = json.loads(result.out or "{}")
        assert result.code == (6 if report.get("blockedByMistake") else 0), result.err
        return report

    def changes(self, *flags, **paths):
        """Return the first label of each host, by the part of the report that has it."""
        report = self.report(*flags, **paths)
        parts = (it for it in ("created", "updated", "removed", "held") if report[it])
        return {part: [it["host"].partition(".")[0] for it in report[part]] for part in parts}

    def error(self, *flags, **paths):
        result = self.diff(*flags, **paths)
        assert (result.code, result.out) == (2, "")
        return result.err
