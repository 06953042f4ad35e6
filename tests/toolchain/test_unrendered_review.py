"""Whenever the real kustomize or Helm shows a changed host, the review of the files notices."""

import json
import random
import subprocess

import pytest
import yaml

from dev.setup import programs
from tests.support.argo import application, application_set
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
    return ours(texts)


def ours(texts):
    found = (it for text in texts for it in yaml.safe_load_all(text))
    chosen = (it for it in found if it.get("spec", {}).get("ingressClassName") == "pangolin")
    return sorted(json.dumps([it["metadata"].get("annotations"), it["spec"]]) for it in chosen)


def write(repo, files, hosts_of):
    repo.git("rm", "-rqf", "deploy")
    for name, content in files.items():
        repo.write(f"deploy/{name}", content)
    repo.git("add", "--all")
    return hosts_of(repo.root / "deploy")


@pytest.mark.random
@pytest.mark.slow
def test_no_changed_host_reads_as_no_changes(tmp_path, capsys, monkeypatch):
    luck = random.Random(SEED)  # noqa: S311 - it only chooses edits
    repo = Repository(tmp_path, capsys)
    monkeypatch.chdir(tmp_path)
    outcomes = set()
    for _ in range(REPOSITORIES):
        chosen = {name: luck.choice(it) for name, it in CHOICES.items()}
        before = write(repo, files_of(chosen), hosts)
        for name in luck.choices(list(CHOICES), k=EDITS):
            repo.commit()
            chosen[name] = luck.choice([it for it in CHOICES[name] if it != chosen[name]])
            after = write(repo, files_of(chosen), hosts)

            result = repo.diff("--expect-no-changes")

            assert result.code == 7 or (result.code, after) == (0, before), (name, chosen, result)
            outcomes.add((after != before, result.code))
            before = after
    assert outcomes >= {(True, 7), (False, 0)}


# In a repository of Argo CD, the command renders less than Argo CD does.
ARGO_CHOICES = {
    "default login": ["true", "false"],
    "file login": ["", "true", "false"],
    "inline login": ["", "", "true", "false"],
    "hidden login": ["true", "false"],
    "remote login": ["true", "false"],
    "generated class": ["pangolin", "nginx"],
    "generator": ["deploy/extra/*", "deploy/nothing/*"],
    "overlay class": ["pangolin", "nginx"],
    "replicas": [1, 2],
    "tag": ["1", "2"],
}
PAIRS = 4
HELM = 'echo ---; "$HELM" template shop deploy/chart'
PRINT = "for it in deploy/argocd/*; do echo ---; cat $it; done"
COMMANDS = {
    "skips the values file": f"{PRINT}; {HELM}",
    "prints no Application": f"{HELM} --values deploy/chart/prod.yaml",
    "renders the base of an overlay": f'{HELM}; echo ---; "$KUSTOMIZE" build deploy/web/base',
}
FIRST_COMMAND, *OTHER_COMMANDS = COMMANDS


def argo_files(chosen):
    labels = {"app.kubernetes.io/managed-by": "Helm"}
    labels["app.kubernetes.io/instance"] = "{{ .Release.Name }}"
    template = ingress("{{ .Release.Name }}", sso="{{ .Values.sso }}")
    pods = thing("apps/v1", "Deployment", "apps/shop", {"replicas": "{{ .Values.replicas }}"})
    pods["spec"]["image"] = "shop:{{ .Values.image.tag }}"
    hidden = yaml.safe_dump(ingress("admin", sso=chosen["hidden login"]))
    for it in (template, pods):
        it["metadata"]["labels"] = dict(labels)
    helm_options = {"valueFiles": ["prod.yaml"], "valuesObject": login(chosen["inline login"])}
    remote = {"chart": "app", "helm": {"valueFiles": ["$values/deploy/values/notes.yaml"]}}
    generator = {"directories": [{"path": chosen["generator"]}]}
    defaults = {"replicas": chosen["replicas"], "image": {"tag": chosen["tag"]}}
    patch = {"op": "add", "path": "/spec/ingressClassName", "value": chosen["overlay class"]}
    patches = [{"path": "class.yaml", "target": {"kind": "Ingress"}}]
    extra = ingress("extra")
    extra["spec"]["ingressClassName"] = chosen["generated class"]
    return {
        "argocd/shop.yaml": application("shop", {"path": "deploy/chart", "helm": helm_options}),
        "argocd/notes.yaml": application("notes", remote, {"ref": "values"}),
        "argocd/web.yaml": application("web", {"path": "deploy/web/prod"}),
        "argocd/all.yaml": application_set(generator, {"path": "deploy/extra/{{name}}"}),
        "chart/Chart.yaml": {"apiVersion": "v2", "name": "shop", "version": "1.0.0"},
        "chart/values.yaml": defaults | login(chosen["default login"]),
        "chart/prod.yaml": {"stage": "prod"} | login(chosen["file login"]),
        "chart/templates/all.yaml": yaml.safe_dump_all([template, pods]),
        "chart/templates/admin.yaml": f"{{{{ if .Values.stage }}}}\n{hidden}{{{{ end }}}}",
        "values/notes.yaml": login(chosen["remote login"]),
        "extra/one/extra.yaml": extra,
        "web/base/kustomization.yaml": {"resources": ["web.yaml"]},
        "web/base/web.yaml": ingress("web"),
        "web/prod/kustomization.yaml": {"resources": ["../base"], "patches": patches},
        "web/prod/class.yaml": [patch],
    }


def login(value):
    return {"sso": value} if value else {}


def hosts_of_argo(folder):
    """Return pic's Ingresses as Argo CD would apply them, with the real Helm and kustomize."""

    def read(name):
        return yaml.safe_load((folder / name).read_text())

    inline = read("argocd/shop.yaml")["spec"]["sources"][0]["helm"]["valuesObject"]
    command = [required(programs.kustomize), "build", folder / "web/prod"]
    texts = [
        helm("template", "shop", folder / "chart", values=read("chart/prod.yaml") | inline),
        helm("template", "notes", folder / "chart", values=read("values/notes.yaml")),
        subprocess.run(command, capture_output=True, text=True, check=True).stdout,
    ]
    (directories,) = read("argocd/all.yaml")["spec"]["generators"][0]["git"]["directories"]
    texts += [it.read_text() for it in folder.parent.glob(f"{directories['path']}/*.yaml")]
    return ours(texts)


@pytest.mark.random
@pytest.mark.slow
@pytest.mark.parametrize("command", [FIRST_COMMAND, *OTHER_COMMANDS])
def test_no_host_that_argo_cd_changes_reads_as_no_changes(tmp_path, capsys, monkeypatch, command):
    luck = random.Random(f"{SEED} {command}")  # noqa: S311 - it only chooses edits
    repo = Repository(tmp_path, capsys)
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("HELM", str(required(programs.helm)))
    monkeypatch.setenv("KUSTOMIZE", str(required(programs.kustomize)))
    chosen = {name: luck.choice(it) for name, it in ARGO_CHOICES.items()}
    before = write(repo, argo_files(chosen), hosts_of_argo)
    # Each choice changes alone, and then some change together.
    edits = [[it] for it in ARGO_CHOICES]
    edits += [[it, "tag"] for it in ("default login", "hidden login")]
    edits += [luck.sample(list(ARGO_CHOICES), 2) for _ in range(PAIRS)]
    outcomes = set()
    for names in edits:
        repo.commit()
        for name in names:
            chosen[name] = luck.choice([it for it in ARGO_CHOICES[name] if it != chosen[name]])
        after = write(repo, argo_files(chosen), hosts_of_argo)

        result = repo.diff("--expect-no-changes", f"--render-command={COMMANDS[command]}")

        assert result.code == 7 or (result.code, after) == (0, before), (names, chosen, result)
        outcomes.add((after != before, result.code))
        before = after
    assert outcomes >= {(True, 7), (False, 0)}
