"""Each changed file is reviewed, irrelevant or not reviewed, and the verdict follows from that."""

import pytest
import yaml

from tests.support.commits import PREFIX, ingress, stack_file
from tests.support.flux import SSO, gateway, kustomization, release, route, values
from tests.support.reviews import thing

pytestmark = pytest.mark.slow

GATE = "--expect-no-changes"
ROUTES = {"sources": ["ingress", "httproute"], "gateways": [{"gateway": "edge/public"}]}


def unreviewed(repo, *flags, **paths):
    return [it["name"] for it in repo.report(*flags, **paths).get("unrendered", ())]


def warnings(repo, *flags, **paths):
    return [it for it in repo.report(*flags, **paths)["notices"] if it["level"] == "Warning"]


@pytest.mark.parametrize(
    "name",
    [
        "a.patch",
        "s.env",
        "Kustomization",
        ".sourceignore",
        "x.jsonnet",
        "docs/values.yaml",
        "renovate/values.yaml",
        "shop/templates/_a.md",
    ],
)
def test_a_file_that_pic_does_not_plan_is_not_reviewed(repo, name):
    repo.write(f"deploy/{name}", "a: 1")
    repo.commit()
    assert repo.diff(GATE).out.endswith("No changes.\n")
    repo.write(f"deploy/{name}", "a: 2")

    result = repo.diff(GATE)

    assert (result.code, f"not reviewed (File {name})" in result.out) == (7, True)
    assert repo.diff(GATE, f"--exclude={name}").out.endswith("No changes.\n")


@pytest.mark.parametrize(
    ("name", "content"),
    [
        ("README.md", "Hello"),
        ("vendor/pic-0.5.0-1a2b3c4d/pangolin_ingress_controller-0.5.0-py3-none-any.whl", "PK"),
        (".github/workflows/test.yml", "on: push"),
        (".vscode/settings.json", '{\n\t// note\n\t"a": [1,\n}'),
        ("web.yaml", thing("apps/v1", "Deployment", "apps/web", {})),
    ],
)
def test_documentation_tools_and_workloads_are_irrelevant(repo, name, content):
    repo.write(f"deploy/{name}", content)

    assert repo.diff(GATE).out.endswith("No changes.\n")


def test_documentation_counts_if_a_kustomization_names_it(repo):
    repo.write("deploy/kustomization.yaml", "patches: [{path: ./notes.md}]")
    repo.commit()
    repo.write("deploy/notes.md", "- {op: remove, path: /metadata/annotations}")

    assert unreviewed(repo) == ["notes.md"]


def test_a_host_that_is_called_image_is_no_image(repo):
    for host in ("a.example.com", "b.example.com"):
        repo.commit()
        repo.write("deploy/notes.yaml", release({"hosts": {"image": host}}))

    assert unreviewed(repo) == ["notes"]


def test_a_link_is_changed_if_its_file_in_the_repository_is(repo):
    repo.write("other/wiki.yaml", ingress("wiki", sso="true"))
    (repo.root / "deploy/wiki.yaml").symlink_to("../other/wiki.yaml")
    repo.commit()
    assert repo.diff(GATE).code == 0

    repo.write("other/wiki.yaml", ingress("wiki"))
    assert "link" in repo.error()


def test_with_settings_that_pic_cannot_use_no_ingress_is_reviewed(repo):
    own = release({}, "pic", chart="pic")
    own["spec"]["valuesFrom"] = [{"kind": "Secret", "name": "values"}]
    repo.write("deploy/pic.yaml", own)
    repo.commit()
    assert repo.diff(GATE).code == 0
    wiki = ingress("wiki")
    wiki["spec"]["ingressClassName"] = "public"
    repo.write("deploy/wiki.yaml", wiki)

    assert unreviewed(repo) == ["wiki"]
    assert "valuesFrom" in repo.report()["caveat"]


def test_a_workload_counts_if_kustomize_copies_from_it(repo):
    repo.write("deploy/copy.yaml", {"source": {"kind": "Deployment"}, "targets": []})
    repo.commit()
    repo.write("deploy/web.yaml", thing("apps/v1", "Deployment", "apps/web", {}))

    assert unreviewed(repo) == ["web"]


def test_a_broken_file_is_an_error_only_if_a_side_has_a_manifest_there(repo):
    repo.write("deploy/data.yaml", "a: [")
    assert unreviewed(repo) == ["data.yaml"]

    repo.write("deploy/blog.yaml", "a: [")
    assert "blog.yaml" in repo.error()


def inline(chosen):
    source = {"chart": "app", "helm": {"values": yaml.safe_dump(chosen)}}
    return thing("argoproj.io/v1alpha1", "Application", "argocd/notes", {"source": source})


@pytest.mark.parametrize("wrapped", [release, inline, dict], ids=["Flux", "Argo CD", "file"])
def test_a_new_image_passes_and_a_dropped_login_comes_first(repo, wrapped):
    repo.write("deploy/notes.yaml", wrapped(values(SSO)))
    repo.commit()
    repo.write("deploy/notes.yaml", wrapped(values(SSO, tag="2")))
    assert repo.diff(GATE).out.endswith("No changes.\n")

    repo.write("deploy/a.yaml", thing("example.com/v1", "Backup", "apps/a"))
    repo.write("deploy/notes.yaml", wrapped({**values(tag="2"), "a": "hunter2"}))

    first, _ = repo.report()["unrendered"]
    assert first["inputs"] == [f"route.annotations.{PREFIX}sso", "a"]
    assert f"{PREFIX}sso" in warnings(repo)[0]["message"]
    assert "hunter2" not in repo.diff().out


def test_a_new_chart_version_is_one_calm_line_and_is_not_reviewed(repo):
    for version in "12":
        repo.commit()
        repo.write("deploy/a.yaml", release({}, "a", version=version))
        repo.write("deploy/b.yaml", release({}, "b", version=version))

    assert [it["level"] for it in repo.report()["notices"]] == ["Normal"]
    assert (unreviewed(repo), repo.diff(GATE).code) == (["a", "b"], 7)


def test_a_gateway_whose_routes_may_come_from_charts_is_not_reviewed(repo):
    repo.write("stacks/Pulumi.prod.yaml", stack_file(**ROUTES))
    repo.write("deploy/edge.yaml", gateway(SSO))
    repo.commit()
    repo.write("deploy/edge.yaml", gateway())
    assert unreviewed(repo) == []

    repo.write("deploy/notes.yaml", release(values()))
    repo.git("add", "deploy/notes.yaml")
    repo.git("commit", "--message=release")
    assert unreviewed(repo) == ["public"]


def test_a_source_whose_host_is_refused_on_both_sides_is_not_reviewed(repo):
    repo.write("deploy/odd.yaml", ingress("odd", "odd", sso="true"))
    repo.commit()
    repo.write("deploy/odd.yaml", ingress("odd", "odd"))

    assert unreviewed(repo) == ["odd"]


@pytest.mark.parametrize(("has_flux", "found"), [(False, []), (True, ["blog"])])
def test_a_move_counts_where_a_tool_chooses_by_path(repo, has_flux, found):
    repo.write("deploy/apps/.gitignore", "")
    if has_flux:
        repo.write("deploy/flux.yaml", kustomization("./deploy/apps"))
    repo.commit()
    repo.git("mv", "deploy/blog.yaml", "deploy/apps")

    assert unreviewed(repo) == found


def test_without_settings_a_route_is_not_reviewed(repo):
    repo.write("deploy/notes.yaml", route())

    assert unreviewed(repo) == ["notes"]


def test_what_the_branch_leaves_alone_gives_no_warning(repo):
    repo.write(".gitignore", "scratch/")
    repo.write("deploy/broken.yaml", "apiVersion: [")
    repo.write("deploy/kustomization.yaml", "namePrefix: a")
    repo.write("deploy/notes.yaml", release(values()))
    repo.write("deploy/part.yaml", ingress("${APP}"))
    (repo.root / "deploy/link.yaml").symlink_to("/nowhere")
    repo.commit()
    repo.write("deploy/scratch/draft.yaml", ingress("draft"))

    assert repo.diff(GATE).out.endswith("No changes.\n")
    assert warnings(repo) == []
    assert [it["reason"] for it in repo.report()["notices"]].count("FileSkipped") == 1


def test_a_file_of_git_lfs_is_not_downloaded(repo):
    # As Git LFS does without its objects, this filter fails unless it is told to skip the file.
    repo.git("config", "filter.lfs.smudge", '[ "$GIT_LFS_SKIP_SMUDGE" = 1 ] && cat')
    repo.git("config", "filter.lfs.clean", "sha256sum")
    repo.git("config", "filter.lfs.required", "true")
    repo.write(".gitattributes", "*.bin filter=lfs")
    repo.write("deploy/data.bin", "first")
    repo.commit()
    assert unreviewed(repo) == []

    repo.write("deploy/data.bin", "second")
    assert unreviewed(repo) == ["data.bin"]


def test_a_kustomization_overrides_a_written_namespace(repo):
    for name in "ab":
        repo.write(f"deploy/{name}/web.yaml", ingress("web", f"{name}.example.com", "default"))
        repo.write(f"deploy/{name}/kustomization.yaml", f"namespace: {name}\nresources: [web.yaml]")

    assert [it["namespace"] for it in repo.report()["created"]] == ["a", "b"]


def test_each_folder_has_the_variables_of_its_flux_kustomization(repo):
    for name in "ab":
        variables = {"substitute": {"HOST": f"{name}.${{DOMAIN}}"}}
        repo.write(f"deploy/{name}.yaml", kustomization(f"deploy/{name}", postBuild=variables))
        repo.write(f"deploy/{name}/web.yaml", ingress(name, "${HOST}"))

    assert repo.changes("--substitute=DOMAIN=example.com") == {"created": ["a", "b"]}


def test_a_variable_in_a_route_of_another_gateway_stops_nothing(repo):
    repo.write("stacks/Pulumi.prod.yaml", stack_file(**ROUTES))
    repo.commit()
    repo.write("deploy/notes.yaml", route(parent="lan", host="a.${DOMAIN}"))
    assert repo.diff(GATE).code == 0

    repo.write("deploy/notes.yaml", route(host="a.${DOMAIN}"))
    assert "made-up value" in repo.error()


@pytest.mark.parametrize("flags", [(), ("--complete",)])
def test_a_gateway_gets_a_service_and_the_cause_names_the_route(repo, flags):
    gateways = [{"gateway": "edge/public", "target": "gateway"}]
    repo.write("stacks/Pulumi.prod.yaml", stack_file(**{**ROUTES, "gateways": gateways}))
    repo.write("deploy/public.yaml", gateway())
    repo.write("deploy/lan.yaml", gateway(name="lan"))
    repo.write("deploy/twin.yaml", route(name="twin", parent="lan"))
    repo.commit()
    repo.write("deploy/notes.yaml", route())
    assert repo.changes(*flags) == {"created": ["notes"]}
    assert "comes from HTTPRoute apps/notes" in repo.diff(*flags).out

    repo.write("deploy/notes.yaml", route(SSO))
    repo.commit()
    repo.write("deploy/notes.yaml", route())
    (held,) = repo.report(*flags)["held"]
    assert "HTTPRoute apps/notes has no annotation" in held["reason"]


@pytest.mark.parametrize(("annotations", "found"), [({}, ["notes"]), (SSO, [])])
def test_a_new_path_at_the_proxy_of_a_public_host_is_a_change(repo, annotations, found):
    gateways = [{"gateway": "edge/public", "target": "gateway"}]
    repo.write("stacks/Pulumi.prod.yaml", stack_file(**{**ROUTES, "gateways": gateways}))
    repo.write("deploy/public.yaml", gateway())
    for path in ("/api", "/"):
        repo.commit()
        notes = route(annotations)
        notes["spec"]["rules"][0]["matches"] = [{"path": {"value": path}}]
        repo.write("deploy/notes.yaml", notes)

    assert unreviewed(repo) == found


def test_a_middleware_without_its_namespace_gets_a_hint(repo):
    controllers = [{"class": "traefik", "service": "kube-system/traefik:443"}]
    repo.write("stacks/Pulumi.prod.yaml", stack_file(controllers=controllers, tenants="one"))
    repo.write(
        "deploy/zip.yaml", thing("traefik.io/v1", "Middleware", "apps/zip", {"compress": {}})
    )
    repo.commit()
    wiki = ingress("wiki", enabled="true")
    wiki["spec"]["ingressClassName"] = "traefik"
    key = "traefik.ingress.kubernetes.io/router.middlewares"
    wiki["metadata"]["annotations"][key] = "zip@kubernetescrd"
    repo.write("deploy/wiki.yaml", wiki)

    assert "did you mean apps-zip@kubernetescrd" in repo.diff().out


def test_a_secret_without_the_label_gives_no_login(repo):
    repo.write("stacks/Pulumi.prod.yaml", stack_file(readSecrets=True))
    repo.commit()
    repo.write("deploy/door.yaml", thing("v1", "Secret", "apps/door"))
    repo.write("deploy/blog.yaml", ingress("blog", password_secret_ref="door"))  # noqa: S106 - a name

    assert (repo.changes(), "public → blocked" in repo.diff().out) == ({"updated": ["blog"]}, True)


def test_the_settings_come_from_the_one_release_of_pic(repo):
    own = {
        "pangolin": {"url": "https://p.example.com", "apiUrl": "https://a.example.com", "org": "o"}
    }
    repo.write("deploy/pic.yaml", release({**own, "settings": ROUTES}, "pic", chart="pic"))
    repo.write("deploy/operator.yaml", release(own, "operator"))
    repo.commit()
    repo.write("deploy/notes.yaml", route())
    assert repo.changes() == {"created": ["notes"]}
    assert "settings of HelmRelease apps/pic" in repo.report()["caveat"]

    repo.write("deploy/second.yaml", release(own, "second", chart="pic"))
    assert "--settings" in repo.report()["caveat"]
    assert "notes" in unreviewed(repo)


def test_memory_that_runs_out_is_an_error_with_its_cause(repo, monkeypatch):
    def reading():
        try:
            yield
        finally:
            raise MemoryError

    def exhausted(*_):
        next(reading())  # Python cannot close this, and pytest fails on its report of that.
        raise MemoryError

    monkeypatch.setattr("pic.snapshot.files.applied.overlay.lay_over", exhausted)

    assert "out of memory" in repo.error()
