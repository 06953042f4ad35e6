"""Which workloads, ConfigMaps and Secrets a review passes, and what it says of the others."""

import pytest

from tests.support.commits import ingress, stack_file
from tests.support.flux import kustomization, release
from tests.support.reviews import thing
from tests.support.wording import says

pytestmark = pytest.mark.slow

TRAEFIK = {"controllers": [{"class": "traefik", "service": "edge/front:443"}], "tenants": "one"}
GATEWAY = {"sources": "httproute", "gateways": [{"gateway": "edge/public", "target": "gateway"}]}
CAT = "--render-command=for it in deploy/*.yaml; do echo ---; cat $it; done"


def unreviewed(repo, *flags, **paths):
    return [it["name"] for it in repo.report(*flags, **paths).get("unrendered", ())]


def workload(title, image, **container):
    pod = {"containers": [{"name": "main", "image": image, **container}]}
    template = {"metadata": {"labels": {"app": title.partition("/")[2]}}, "spec": pod}
    return thing("apps/v1", "Deployment", title, {"template": template})


def config(title, kind="ConfigMap", value="a"):
    return thing("v1", kind, title) | {"data": {"key": value}}


@pytest.mark.parametrize(
    ("title", "image", "settings", "counts"),
    [
        ("tools/exposer", "registry.example.com:5000/team/pic:0.5.0", {}, True),
        ("tools/pic-watch", "", {}, True),
        ("edge/any", "traefik:v3", TRAEFIK, True),
        ("edge/front", "own", TRAEFIK, True),
        ("edge/selected", "own", TRAEFIK, True),
        ("system/controller", "envoyproxy/gateway:v1", GATEWAY, True),
        ("edge/any", "traefik:v3", {}, False),
        ("lan/any", "traefik:v3", TRAEFIK, False),
        ("edge/backup", "restic", TRAEFIK, False),
        ("apps/picture", "epic:1", {}, False),
    ],
)
def test_new_arguments_count_only_for_pic_and_a_listed_proxy(repo, title, image, settings, counts):
    front = {"selector": {"app": "selected"}, "ports": [{"port": 443}]}
    repo.write("deploy/front.yaml", thing("v1", "Service", "edge/front", front))
    repo.write("stacks/Pulumi.prod.yaml", stack_file(**settings))
    for args in (["a"], ["a", "--b"]):
        repo.commit()
        repo.write("deploy/pods.yaml", workload(title, image, args=args))

    assert unreviewed(repo) == [title.partition("/")[2]] * counts


@pytest.mark.parametrize("flags", [(), (CAT,)], ids=["files", "rendered"])
def test_of_pic_only_the_image_and_the_resources_pass(repo, flags):
    mount = {"envFrom": [{"configMapRef": {"name": "settings"}}]}
    repo.write("deploy/pic.yaml", workload("tools/a", "pic:1", resources={}, **mount))
    repo.write("deploy/settings.yaml", config("tools/settings"))
    repo.commit()
    limits = {"limits": {"memory": "1Gi"}}
    repo.write("deploy/pic.yaml", workload("tools/a", "pic:2", resources=limits, **mount))
    assert unreviewed(repo, *flags) == []

    repo.write("deploy/pic.yaml", workload("tools/a", "pic:2", args=["--config=a=b"], **mount))
    repo.write("deploy/settings.yaml", config("tools/settings", value="b"))
    assert sorted(unreviewed(repo, *flags)) == ["a", "settings"]


@pytest.mark.parametrize(("folder", "found"), [("apps", ["nas"]), ("archive/old", [])])
def test_a_source_that_leaves_its_top_level_folder_is_not_reviewed(repo, folder, found):
    repo.write("archive/nas.yaml", ingress("nas"))
    repo.write(f"{folder}/README.md", "")
    repo.commit()
    repo.git("mv", "archive/nas.yaml", folder)

    assert unreviewed(repo, manifests=".") == found


@pytest.mark.parametrize(
    ("new", "passes"),
    [
        ({"resources": {"limits": {"memory": "2Gi", "nvidia.com/gpu": 1}}}, True),
        ({"resources": {"requests": {"cpu": 1}}}, True),
        ({"resources": {}}, True),
        ({"resources": [ingress("nas")]}, False),
        ({"resources": {"limits": {"memory": "1Gi"}, "wiki": {"exposed": True}}}, False),
    ],
)
@pytest.mark.parametrize("wrapped", [release, dict], ids=["release", "file"])
def test_requests_and_limits_pass_as_images_do(repo, wrapped, new, passes):
    repo.write("deploy/db.yaml", wrapped({"db": {"resources": {"limits": {"memory": "1Gi"}}}}))
    repo.commit()
    repo.write("deploy/db.yaml", wrapped({"db": new}))

    assert (unreviewed(repo) == []) is passes


def test_volumes_and_plain_configuration_pass_and_a_custom_object_does_not(repo):
    repo.write("deploy/kustomization.yaml", "namespace: apps\nresources: [env.yaml]")
    repo.commit()
    repo.write("deploy/env.yaml", config("/env"))
    repo.write("deploy/token.yaml", config("apps/token", "Secret"))
    repo.write("deploy/volume.yaml", thing("v1", "PersistentVolume", "/disk", {}))
    repo.write("deploy/class.yaml", thing("storage.k8s.io/v1", "StorageClass", "/fast"))
    repo.write(
        "deploy/backup.yaml", thing("volsync.backube/v1", "ReplicationSource", "apps/backup")
    )

    assert unreviewed(repo) == ["backup"]


def fed_by(name):
    body = release({})
    body["spec"]["valuesFrom"] = [{"kind": "ConfigMap", "name": name}]
    return body


@pytest.mark.parametrize(
    ("file", "reader"),
    [
        ("a.yaml", fed_by("input")),
        ("a.yaml", fed_by("prod-input")),
        ("a.yaml", fed_by("${APP}put")),
        ("a.yaml", kustomization("./a", postBuild={"substituteFrom": [{"name": "input"}]})),
        ("a.yaml", thing("source.toolkit.fluxcd.io/v1", "Bucket", "a/a", {"name": "input"})),
        ("a.yaml", thing("v1", "Service", "apps/a", {}, annotations={"auth": "apps/input"})),
        ("kustomization.yaml", {"transformers": ["input.yaml"]}),
        ("kustomization.yaml", {"configMapGenerator": [{"name": "input", "behavior": "merge"}]}),
    ],
    ids=["release", "prefix", "variable", "Flux", "source", "annotation", "plugin", "generator"],
)
def test_a_config_map_that_something_names_is_not_reviewed(repo, file, reader):
    repo.write(f"deploy/{file}", reader)
    repo.commit()
    repo.write("deploy/input.yaml", config("apps/input"))
    repo.write("deploy/other.yaml", config("apps/other"))

    assert unreviewed(repo) == ["input"]


@pytest.mark.parametrize("namespace", ["pic", "edge", "argocd"])
def test_the_configuration_beside_pic_a_proxy_or_argo_cd_is_not_reviewed(repo, namespace):
    repo.write("stacks/Pulumi.prod.yaml", stack_file(**TRAEFIK))
    repo.commit()
    repo.write("deploy/any.yaml", config(f"{namespace}/any", "Secret"))

    assert unreviewed(repo) == ["any"]


@pytest.mark.parametrize("has_chart", [False, True])
def test_rendering_is_advised_only_where_something_can_be_rendered(repo, has_chart):
    if has_chart:
        repo.write("deploy/notes.yaml", release({}))
    repo.commit()
    repo.write("deploy/backup.sh", "true")

    (warning,) = (it for it in repo.report()["notices"] if it["level"] == "Warning")

    assert ("render" in warning["message"]) is has_chart
    assert says(warning["message"], "adds")


def test_an_encrypted_object_is_named_by_its_file(repo):
    sealed = "ENC[AES256_GCM,data:YWFh,iv:YmJi,tag:Y2Nj,type:str]"
    body = {"apiVersion": sealed, "kind": sealed, "metadata": {"name": sealed}, "sops": {}}
    repo.write("deploy/secret.yaml", body)

    assert unreviewed(repo) == ["secret.yaml"]
    assert "ENC[" not in repo.diff().out
