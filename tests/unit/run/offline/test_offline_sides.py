"""A base that is missing is an error. A folder that a branch adds or deletes is a change."""

import re
import shutil

import pytest

from tests.support.commits import ingress

pytestmark = pytest.mark.slow


def test_what_the_target_branch_has_gained_is_not_removed(repo):
    repo.git("branch", "feature")
    repo.write("deploy/shop.yaml", ingress("shop"))
    repo.commit()
    repo.git("checkout", "feature")

    assert repo.changes() == {}


def test_the_base_has_files_that_an_archive_would_lack_and_the_index_stays(repo, monkeypatch):
    repo.write(".gitattributes", "deploy export-ignore\n")
    repo.commit()
    repo.git("rm", "deploy/blog.yaml")
    monkeypatch.chdir("deploy")

    assert repo.changes(manifests=".") == {"removed": ["blog"]}
    assert repo.git("status", "--short") == b"D  deploy/blog.yaml\n"


@pytest.mark.parametrize("base", ["HEAD^1", "../main/more"])
def test_a_folder_that_the_branch_adds(repo, base):
    repo.git("clone", ".", "../main")
    repo.write("more/shop.yaml", ingress("shop"))
    repo.commit()

    assert repo.changes(base=base, manifests="more") == {"created": ["shop"]}


@pytest.mark.parametrize("base", ["main", "../main/deploy"])
def test_a_folder_that_the_branch_deletes(repo, base):
    repo.git("clone", ".", "../main")
    repo.git("rm", "-r", "deploy")

    assert repo.changes(base=base) == {"removed": ["admin", "blog"]}
    assert "needs an approval" in repo.report(base=base)["caveat"]


def test_the_deletion_of_the_only_ingress_needs_no_approval(repo):
    repo.git("rm", "-r", "deploy")
    repo.write("deploy/shop.yaml", ingress("shop"))
    repo.commit()
    repo.git("rm", "-r", "deploy")

    assert repo.changes(base="HEAD") == {"removed": ["shop"]}
    assert "needs an approval" not in repo.report(base="HEAD")["caveat"]


def test_a_repeated_flag_adds_its_paths(repo):
    repo.write("deploy/admin.yaml", ingress("admin"))

    changes = repo.changes("--manifests=deploy/blog.yaml", manifests="deploy/admin.yaml")

    assert changes == {"held": ["admin"]}


@pytest.mark.parametrize("base", ["HEAD^1", "origin/old"])
def test_a_shallow_clone_is_named(repo, monkeypatch, base):
    repo.git("branch", "old")
    repo.commit()
    repo.git("clone", "--depth=1", "--no-single-branch", repo.root.as_uri(), "../shallow")
    monkeypatch.chdir("../shallow")

    assert "shallow" in repo.error(base=base)


@pytest.mark.parametrize("depth", ["--depth=1", "--single-branch"])
@pytest.mark.parametrize("base", ["origin/main", "origin/main~1", "main", "its hash"])
def test_the_advised_fetch_works_in_a_clone_of_one_branch(repo, monkeypatch, depth, base):
    repo.git("branch", "br")
    repo.commit()
    if base == "its hash":
        base = repo.git("rev-parse", "main").decode().strip()
    repo.git("switch", "br")
    repo.write("deploy/shop.yaml", ingress("shop"))
    repo.commit()
    repo.git("clone", depth, "--branch=br", repo.root.as_uri(), "../single")
    monkeypatch.chdir("../single")

    advice = " ".join(repo.error(base=base).split())
    command, other = re.search(
        r"git (fetch .*?)(?: and pass --base (.*?))?(?:,|$)", advice
    ).groups()
    repo.git("-C", "../single", *command.split())

    assert repo.changes(base=other or base) == {"created": ["shop"]}


@pytest.mark.parametrize(
    ("base", "manifests", "cause"),
    [
        ("mian", "deploy", "neither a path nor a commit"),
        ("--all", "deploy", "neither a path nor a commit"),
        ("main", "dpeloy", "neither here nor in the base"),
        ("main", "rendered.yaml", "git does not track"),
        ("main", "-", "not in the repository"),
        ("../absent/deploy", "deploy", "does not exist"),
        ("../failed/deploy", "deploy", "does not exist"),
        ("../failed", ".", "empty folder"),
        ("empty.yaml", "deploy", "empty file"),
        ("../main/deploy", "dpeloy", "does not exist"),
        ("../main/deploy", "../absent/deploy", "does not exist"),
    ],
)
def test_a_missing_side_is_an_error(repo, base, manifests, cause):
    repo.git("clone", ".", "../main")
    repo.git("clone", "--no-checkout", ".", "../failed")
    repo.write("rendered.yaml", ingress("blog"))
    repo.write("empty.yaml", "")

    assert cause in repo.error(base=base, manifests=manifests)


def test_a_broken_file_of_the_base_is_named_with_its_commit(repo):
    repo.write("deploy/blog.yaml", "kind: [")
    repo.commit()
    repo.write("deploy/blog.yaml", ingress("blog"))

    assert f"{repo.git('rev-parse', 'HEAD').decode()[:10]}:deploy/blog.yaml" in repo.error()


def test_a_branch_cannot_bring_its_own_base(repo):
    repo.write("deploy/admin.yaml", ingress("admin"))
    repo.write("main/admin.yaml", ingress("admin"))

    assert "both a path and a revision" in repo.error()
    assert repo.changes(base="main^0") == {"held": ["admin"]}


def test_a_submodule_is_not_taken_for_an_empty_folder(repo):
    repo.git("clone", ".", "deploy/vendor")
    repo.git("add", "deploy")
    assert [it["name"] for it in repo.report()["unrendered"]] == ["vendor"]
    repo.commit()

    notices = repo.report("--expect-no-changes")["notices"]
    assert [(it["reason"], it["level"]) for it in notices] == [("FileSkipped", "Normal")]
    shutil.rmtree(repo.root / "deploy/vendor/.git")
    assert "submodule vendor" in repo.error(manifests="deploy/vendor")


def test_a_sparse_checkout_is_not_taken_for_a_deletion(repo):
    repo.git("sparse-checkout", "set", "docs")

    assert "sparse checkout" in repo.error()


def test_a_machine_without_git_is_told_so(repo, monkeypatch):
    monkeypatch.setenv("PATH", "/nowhere")

    assert "needs git" in repo.error()
