"""A command's output does not vouch for what Argo CD reads and the command may have skipped."""

import pytest
import yaml

from tests.support.argo import application, application_set
from tests.support.commits import ingress
from tests.support.flux import SSO
from tests.support.reviews import thing

pytestmark = pytest.mark.slow

LABELS = {"app.kubernetes.io/managed-by": "Helm", "app.kubernetes.io/instance": "wiki"}
WIKI = {"path": "deploy/wiki"}
# This stands for Helm. It prints each chart's `*.out`, with the word from one of its files.
RENDER = """
for it in deploy/*.yaml; do echo ---; cat $it; done
for it in deploy/*/*.out; do echo ---; sed "s/WORD/$(cut -d' ' -f2 ${it%/*}/READ)/" $it; done
"""


def unreviewed(repo, reads="values.yaml", command=RENDER):
    report = repo.report(f"--render-command={command.replace('READ', reads)}")
    return [it["name"] for it in report.get("unrendered", ())]


def chart(repo, name):
    pods = thing("apps/v1", "Deployment", f"{name}/{name}-server", {"word": "WORD"})
    pods["metadata"]["labels"] = LABELS | {"app.kubernetes.io/instance": name}
    repo.write(f"deploy/{name}/Chart.yaml", {"apiVersion": "v2", "name": name})
    repo.write(
        f"deploy/{name}/pods.out", yaml.safe_dump(pods).replace("apiVersion", "'apiVersion'")
    )
    for file in ("values.yaml", "prod.yaml"):
        repo.write(f"deploy/{name}/{file}", "word: old")


@pytest.fixture(autouse=True)
def argo(repo):
    for name in ("wiki", "shop"):
        chart(repo, name)
    repo.write(
        "deploy/app.yaml", application("wiki", WIKI | {"helm": {"valueFiles": ["prod.yaml"]}})
    )
    repo.commit()


@pytest.mark.parametrize("is_printed", [True, False])
def test_a_changed_application_is_not_reviewed_whatever_the_output_has(repo, is_printed):
    values = {"valuesObject": {"ingress": {"enabled": True}}}
    repo.write("deploy/app.yaml", application("wiki", WIKI | {"helm": values}))
    repo.write("deploy/wiki/values.yaml", "word: new")
    command = RENDER if is_printed else RENDER.replace("deploy/*.yaml", "deploy/blog.yaml")

    assert unreviewed(repo, command=command) == ["wiki"]


def test_a_new_image_in_an_application_still_passes(repo):
    for tag in "12":
        repo.commit()
        values = {"valuesObject": {"image": {"tag": tag}}}
        repo.write("deploy/app.yaml", application("wiki", WIKI | {"helm": values}))

    assert unreviewed(repo) == []


@pytest.mark.parametrize(
    ("reads", "found"), [("prod.yaml", []), ("values.yaml", ["wiki/prod.yaml"])]
)
def test_a_file_is_reviewed_only_if_the_output_of_its_chart_has_changed(repo, reads, found):
    repo.write("deploy/wiki/prod.yaml", "word: new")

    assert unreviewed(repo, reads) == found


@pytest.mark.parametrize("other", ["shop", "wiki"])
def test_another_change_of_the_output_does_not_vouch_for_a_further_values_file(repo, other):
    repo.write("deploy/wiki/prod.yaml", "word: new")
    repo.write(f"deploy/{other}/values.yaml", "word: new")

    assert unreviewed(repo) == ["wiki/prod.yaml"]


@pytest.mark.parametrize("field", ["image", "resources.limits.memory"])
def test_a_new_image_or_limit_in_the_output_vouches_for_nothing(repo, field):
    pods = repo.root / "deploy/wiki/pods.out"
    pods.write_text(pods.read_text().replace("word:", f"{field}:"))
    repo.commit()
    repo.write("deploy/wiki/values.yaml", "word: new")

    assert unreviewed(repo) == ["wiki/values.yaml"]


def test_a_config_map_passes_although_an_application_has_its_name(repo):
    repo.write("deploy/app.yaml", application("notes", {"path": "deploy/notes"}))
    repo.commit()
    repo.write("deploy/colours.yaml", thing("v1", "ConfigMap", "apps/notes"))

    assert unreviewed(repo) == []
    assert "unrendered" not in repo.report()


def test_a_password_that_a_chart_makes_up_vouches_for_nothing(repo):
    secret = thing("v1", "Secret", "wiki/wiki") | {"stringData": {"a": "PID"}}
    repo.write("deploy/wiki/prod.yaml", "word: new")
    command = f"{RENDER}echo ---; echo '{yaml.safe_dump(secret)}' | sed s/PID/p$$/"

    assert unreviewed(repo, command=command) == ["wiki/prod.yaml"]


def test_the_values_of_a_remote_chart_are_not_reviewed(repo):
    remote = {"chart": "notes", "helm": {"valueFiles": ["$values/deploy/values/notes.yaml"]}}
    repo.write("deploy/notes.yaml", application("notes", remote, {"ref": "values"}))
    repo.write("deploy/values/notes.yaml", {"ingress": {"annotations": SSO}})
    repo.commit()
    repo.write("deploy/values/notes.yaml", {"ingress": {}})
    repo.write("deploy/values/unused.yaml", "a: 1")

    assert unreviewed(repo) == ["values/notes.yaml"]


def test_a_file_that_no_application_can_read_passes(repo):
    repo.write("deploy/shop/prod.yaml", "word: new")
    repo.write("deploy/scripts/backup.sh", "true")

    assert unreviewed(repo) == []


def test_what_a_chart_takes_from_another_folder_may_be_read(repo):
    dependencies = [{"name": "shop", "repository": "file://../shop"}]
    repo.write("deploy/wiki/Chart.yaml", {"name": "wiki", "dependencies": dependencies})
    repo.commit()
    repo.write("deploy/shop/prod.yaml", "word: new")

    assert unreviewed(repo) == ["shop/prod.yaml"]


@pytest.mark.parametrize(
    "reader",
    [
        application_set({"directories": [{"path": "deploy/*"}]}, {"path": "{{path}}"}),
        application_set({"files": [{"path": "deploy/shop/*.yaml"}]}, {"chart": "app"}),
        application("shop", {"path": "elsewhere", "plugin": {}}),
        thing("fleet.cattle.io/v1alpha1", "GitRepo", "fleet/all", {}),
    ],
    ids=["folders", "files", "plugin", "Fleet"],
)
def test_a_generator_or_a_plugin_may_read_a_file_too(repo, reader):
    repo.write("deploy/reader.yaml", reader)
    repo.commit()
    repo.write("deploy/shop/prod.yaml", "word: new")

    assert unreviewed(repo) == ["shop/prod.yaml"]


def test_an_ingress_of_a_skipped_overlay_is_not_taken_for_its_printed_namesake(repo):
    repo.write("deploy/app.yaml", application("wiki", {"path": "deploy/prod"}))
    repo.write("deploy/prod/admin.yaml", ingress("admin", sso="true"))
    repo.commit()
    repo.write("deploy/prod/admin.yaml", ingress("admin"))

    assert unreviewed(repo) == ["admin"]
