"""The offline review of what `--render-command` prints."""

import json

import pytest

from tests.support.commits import ingress
from tests.support.flux import kustomization, release, values
from tests.support.reviews import thing

pytestmark = pytest.mark.slow

CAT = "for it in deploy/*.yaml; do echo ---; cat $it; done"
GATE = "--expect-no-changes"


def render(command=CAT):
    return f"--render-command={command}"


def unreviewed(repo, *flags):
    return [it["name"] for it in repo.report(*flags).get("unrendered", ())]


def test_the_output_is_reviewed_and_the_checkout_stays_as_it_is(repo):
    repo.write("deploy/login", "true")
    repo.commit()
    repo.write("deploy/login", "false")
    command = f'sed -i "s/true/$(cat deploy/login)/" deploy/admin.yaml; {CAT}'

    assert repo.changes(render(command)) == {"held": ["admin"]}
    assert unreviewed(repo, render(command)) == []
    assert repo.git("status", "--short") == b" M deploy/login\n"


def test_the_files_need_not_have_a_manifest(repo):
    for name in ("admin", "blog"):
        repo.git("mv", f"deploy/{name}.yaml", f"deploy/{name}.in")
    repo.commit()
    repo.write("deploy/admin.in", ingress("admin"))

    assert repo.changes(render(CAT.replace("yaml", "in"))) == {"held": ["admin"]}


def test_the_copy_is_a_repository_with_the_origin_and_without_its_password(repo):
    repo.git("remote", "add", "origin", "https://job:token@git.example/ops")

    said = repo.error(render("git remote get-url origin >&2"))

    assert "https://git.example/ops" in said


@pytest.mark.parametrize(
    ("command", "cause"), [("true", "printed nothing"), ("no-such-renderer", "not found")]
)
def test_a_renderer_that_prints_nothing_fails_the_review(repo, command, cause):
    assert cause in repo.error(render(command))


def test_no_value_of_a_secret_is_quoted(repo):
    secret = {"data": {"a": "c3dvcmRmaXNo"}, "stringData": {"b": "hunter2"}}
    repo.write("deploy/door.yaml", {**thing("v1", "Secret", "apps/door"), **secret})
    repo.commit()
    complaint = "echo bad swordfish >&2; cat deploy/door.yaml >&2; exit 1"

    for said in (repo.error(render(complaint)), repo.diff(render(f"{CAT}; {complaint}")).out):
        assert "bad" in said
        assert not [it for it in ("swordfish", "c3dvcmRmaXNo", "hunter2") if it in said]


def test_after_a_partial_render_the_changed_files_count(repo):
    repo.write("deploy/failed/notes.yaml", release(values()))
    repo.write("deploy/failed/wiki.yaml", ingress("wiki", sso="true"))
    repo.commit()
    partial = render(f"{CAT}; exit 1")
    repo.write("deploy/failed/notes.yaml", release(values(tag="2")))
    assert repo.diff(partial, GATE).code == 0

    repo.write("deploy/failed/wiki.yaml", ingress("wiki"))
    repo.write("deploy/admin.yaml", ingress("admin"))
    assert (repo.changes(partial), unreviewed(repo, partial)) == ({"held": ["admin"]}, ["wiki"])


def test_a_command_that_succeeds_answers_for_files_but_not_for_objects_that_it_lacks(repo):
    fed = release({})
    fed["spec"]["valuesFrom"] = [{"kind": "Secret", "name": "input"}]
    repo.write("deploy/notes.yaml", fed)
    repo.commit()
    repo.write("deploy/other/values.yaml", "a: 1")
    repo.write("deploy/other/wiki.yaml", ingress("wiki"))
    for name in ("input", "other"):
        repo.write(f"deploy/other/{name}.yaml", thing("v1", "Secret", f"apps/{name}"))

    assert unreviewed(repo, render()) == ["input", "wiki"]


def test_a_similar_name_in_the_output_does_not_stand_for_a_route(repo):
    repo.write("deploy/web.yaml", thing("apps/v1", "Deployment", "apps/web"))
    for name in ("log", "web"):
        repo.write(f"deploy/other/{name}.yaml", ingress(name))

    assert unreviewed(repo, render()) == ["log", "web"]


PREFIXED = f"({CAT}) | sed 's/name: notes/name: prod-notes/'"


@pytest.mark.parametrize(
    ("name", "command"),
    [
        ("data", CAT),
        ("notes", CAT),
        ("notes-data", CAT),
        ("notes-data", PREFIXED),
        ("${APP}-data", f"({CAT}) | sed 's/[$]{{APP}}/notes/'"),
    ],
)
def test_a_volume_of_the_files_is_no_trace_of_a_release(repo, name, command):
    repo.write("deploy/volume.yaml", thing("v1", "PersistentVolumeClaim", f"apps/{name}"))
    repo.commit()
    repo.write("deploy/other/notes.yaml", release(values()))

    assert unreviewed(repo, render(command)) == ["notes"]


@pytest.mark.parametrize("command", [CAT, PREFIXED], ids=["plain", "prefixed"])
@pytest.mark.parametrize(
    "metadata", [{"name": "api"}, {"name": "notes-api"}, {"namespace": "staging"}], ids=str
)
def test_an_ingress_of_the_files_is_no_trace_of_another(repo, metadata, command):
    neighbour = ingress("notes", "api.example.com")
    neighbour["metadata"] |= metadata
    repo.write("deploy/api.yaml", neighbour)
    repo.write("deploy/other/notes.yaml", ingress("notes", sso="true"))
    repo.commit()
    repo.write("deploy/other/notes.yaml", ingress("notes", sso="false"))

    assert unreviewed(repo, render(command)) == ["notes"]


def test_a_prefix_leaves_the_trace_of_an_ingress(repo):
    repo.write("deploy/api.yaml", ingress("notes-api"))
    repo.write("deploy/notes.yaml", ingress("notes"))

    assert unreviewed(repo, render(PREFIXED)) == []


@pytest.mark.parametrize(
    ("kind", "name", "expected"),
    [
        ("Service", "notes", []),
        ("Service", "notes-web", []),
        ("Service", "notes-db-primary", ["notes"]),
        ("ConfigMap", "notes-values-5g7f9", ["notes"]),
    ],
)
def test_the_output_of_another_release_or_a_generator_is_no_trace(repo, kind, name, expected):
    generator = {"name": "notes-values", "literals": ["a=b"]}
    repo.write("deploy/values/kustomization.yaml", {"configMapGenerator": [generator]})
    repo.write("deploy/other/db.yaml", release({}, "notes-db"))
    repo.commit()
    repo.write("deploy/other/notes.yaml", release(values()))
    printed = json.dumps(thing("v1", kind, f"apps/{name}"))

    assert unreviewed(repo, render(f"{CAT}; echo ---; echo '{printed}'")) == expected


def test_a_quoted_patch_of_a_secret_loses_its_values(repo):
    said = repo.error(render("echo 'bad kind: Secret stringData: {a: hunter2}' >&2"))

    assert ("bad kind" in said, "hunter2" in said) == (True, False)


def test_a_suspended_kustomization_makes_a_render_partial(repo):
    repo.write("deploy/flux.yaml", kustomization("./deploy/apps", suspend=True))
    repo.commit()
    repo.write("deploy/apps/wiki.yaml", ingress("wiki"))

    assert unreviewed(repo, render()) == ["wiki"]


def test_a_render_that_fails_only_on_the_branch_is_a_warning(repo):
    repo.write("deploy/README.md", "")

    (notice,) = repo.report(render(f"{CAT}; [ ! -e deploy/README.md ]"))["notices"]

    assert (notice["level"], "for the branch" in notice["message"]) == ("Warning", True)


def test_a_rendered_object_counts_only_if_it_feeds_a_release_without_output(repo):
    fed = release({})
    fed["spec"]["valuesFrom"] = [{"kind": "ConfigMap", "name": "input"}]
    repo.write("deploy/notes.yaml", fed)
    repo.commit()
    for name in ("input", "other"):
        repo.write(f"deploy/{name}.yaml", thing("v1", "ConfigMap", f"apps/{name}"))

    assert unreviewed(repo, render()) == ["input"]


def test_an_object_that_two_kustomizations_apply_is_one(repo):
    for name in "ab":
        wiki = ingress("wiki")
        wiki["metadata"]["labels"] = {"kustomize.toolkit.fluxcd.io/name": name}
        repo.write(f"deploy/{name}.yaml", wiki)

    assert repo.changes(render()) == {"created": ["wiki"]}


@pytest.mark.parametrize(
    ("written", "flags", "host"),
    [
        ("..PLACEHOLDER_MY_DOMAIN..", (), "wiki.my-domain.example"),
        ("..PLACEHOLDER_MY_DOMAIN..", ("--substitute=MY_DOMAIN=a.org",), "wiki.a.org"),
        ("${MY_DOMAIN}", ("--substitute=MY_DOMAIN=a.org",), "wiki.a.org"),
    ],
)
def test_a_secret_variable_gets_a_value(repo, written, flags, host):
    repo.write("deploy/wiki.yaml", ingress("wiki", f"wiki.{written}"))
    emptied = render(f"({CAT}) | sed 's/[$]{{.*}}//'")

    assert [it["host"] for it in repo.report(emptied, *flags)["created"]] == [host]


@pytest.mark.parametrize(("output", "line"), [("text", 0), ("markdown", 1), ("json", 1)])
def test_a_failure_is_the_first_line_among_many_changes(repo, output, line):
    for number in range(20):
        repo.write(f"deploy/other/{number}.yaml", "broken: true")
    command = render(
        "cat deploy/admin.yaml; [ ! -e deploy/other ] && echo --- && cat deploy/blog.yaml"
    )

    report = repo.diff(command, f"--output={output}").out

    assert "failed" in report.splitlines()[line]
    assert "exit code 1" in report


def test_a_failure_is_the_first_thing_on_the_page(repo):
    page = repo.diff(render(f"{CAT}; exit 1"), "--output=html").out

    assert page.index("exit code 1") < page.index("<h1>")


def test_after_a_failure_the_verdict_claims_only_what_was_read(repo):
    assert repo.diff(render(f"{CAT}; exit 1")).out.endswith("No changes in what was read.\n")
