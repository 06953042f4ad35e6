"""Whenever the real kustomize or Helm shows a changed host, the review of the files notices."""

import json
import random
import subprocess

import pytest
import yaml

from dev import programs
from tests.support.commits import PREFIX, Repository, ingress
from tests.support.flux import kustomization, release
from tests.support.helm import helm
from tests.support.installed import required
from tests.support.reviews import thing

SEED, REPOSITORIES, EDITS = 69, 4, 15
SSO = f"{PREFIX}sso"
# Each choice of a repository, with the values that an edit picks from.
CHOICES = {
    "login": ["true", "false"],
    "class": ["pangolin", "nginx"],
    "patched class": ["", "pangolin", "nginx"],
    "patch file": ["class.patch", "class.yaml", "docs/class.txt"],
    "copied from": ["", "ConfigMap", "Deployment"],
    "copied login": ["true", "false"],
    "common login": ["", "true", "false"],
    "name": ["kustomization.yaml", "Kustomization"],
    "folder": ["apps", "archive"],
    "default login": ["true", "false"],
    "release login": ["", "true", "false"],
    "helper": ["a", "b"],
    "template": ["pangolin", "nginx"],
    "tag": ["1", "2"],
}


def kustomized(chosen):
    web = ingress("web", sso=chosen["login"])
    web["spec"]["ingressClassName"] = chosen["class"]
    pods = thing("apps/v1", "Deployment", "apps/web", annotations={"login": "true"})
    top = {
        "resources": ["web.yaml", "pods.yaml"],
        "images": [{"name": "a", "newTag": chosen["tag"]}],
    }
    files = {"web.yaml": web, "pods.yaml": pods, chosen["name"]: top}
    if name := chosen["patched class"]:
        top["patches"] = [{"path": chosen["patch file"], "target": {"kind": "Ingress"}}]
        files[chosen["patch file"]] = [
            {"op": "add", "path": "/spec/ingressClassName", "value": name}
        ]
    if kind := chosen["copied from"]:
        field = "data.login" if kind == "ConfigMap" else "metadata.annotations.login"
        target = {"select": {"kind": "Ingress"}, "fieldPaths": [f"metadata.annotations.[{SSO}]"]}
        top["replacements"] = [{"source": {"kind": kind, "fieldPath": field}, "targets": [target]}]
    if kind == "ConfigMap":
        top["configMapGenerator"] = [{"name": "s", "envs": ["s.env"]}]
        files["s.env"] = f"login={chosen['copied login']}"
    elif kind:
        pods["metadata"]["annotations"]["login"] = chosen["copied login"]
    if chosen["common login"]:
        top["commonAnnotations"] = {SSO: chosen["common login"]}
    return {f"web/{name}": it for name, it in files.items()}


def files_of(chosen):
    template = ingress("shop", '{{ include "name" . }}.example.com', sso="{{ .Values.sso }}")
    template["spec"]["ingressClassName"] = f"{{{{ print `{chosen['template']}` }}}}"
    own = {"sso": chosen["release login"]} if chosen["release login"] else {}
    return {
        **kustomized(chosen),
        "flux.yaml": kustomization("./deploy/apps"),
        "apps/shop.yaml": release({"image": {"tag": chosen["tag"]}, **own}),
        f"{chosen['folder']}/admin.yaml": ingress("wiki"),
        "chart/Chart.yaml": {"apiVersion": "v2", "name": "app", "version": "1.0.0"},
        "chart/values.yaml": {"sso": chosen["default login"]},
        "chart/templates/_name.tpl": f'{{{{ define "name" }}}}{chosen["helper"]}{{{{ end }}}}',
        "chart/templates/web.yaml": yaml.safe_dump(template),
    }


def hosts(folder):
    """Return pic's Ingresses as kustomize, Helm and Flux's choice of a folder give them."""
    command = [required(programs.kustomize), "build", folder / "web"]
    texts = [subprocess.run(command, capture_output=True, text=True, check=True).stdout]
    texts += [it.read_text() for it in sorted((folder / "apps").iterdir())]
    chosen = yaml.safe_load((folder / "apps/shop.yaml").read_text())["spec"]["values"]
    texts.append(helm("template", "shop", folder / "chart", values=chosen))
    found = (it for text in texts for it in yaml.safe_load_all(text))
    ours = (it for it in found if it.get("spec", {}).get("ingressClassName") == "pangolin")
    return sorted(json.dumps([it["metadata"]["annotations"], it["spec"]]) for it in ours)


def write(repo, chosen):
    repo.git("rm", "-rqf", "deploy")
    for name, content in files_of(chosen).items():
        repo.write(f"deploy/{name}", content)
    repo.git("add", "--all")
    return hosts(repo.root / "deploy")


@pytest.mark.slow
def test_no_changed_host_reads_as_no_changes(tmp_path, capsys, monkeypatch):
    luck = random.Random(SEED)  # noqa: S311 - it only chooses edits
    repo = Repository(tmp_path, capsys)
    monkeypatch.chdir(tmp_path)
    outcomes = set()
    for _ in range(REPOSITORIES):
        chosen = {name: luck.choice(it) for name, it in CHOICES.items()}
        before = write(repo, chosen)
        for name in luck.choices(list(CHOICES), k=EDITS):
            repo.commit()
            chosen[name] = luck.choice([it for it in CHOICES[name] if it != chosen[name]])
            after = write(repo, chosen)

            result = repo.diff("--expect-no-changes")

            assert result.code == 7 or (result.code, after) == (0, before), (name, chosen, result)
            outcomes.add((after != before, result.code))
            before = after
    assert outcomes >= {(True, 7), (False, 0)}
