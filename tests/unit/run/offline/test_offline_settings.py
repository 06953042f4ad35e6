"""Each side of an offline review has its own settings."""

import shutil

import pytest

from tests.support.commits import ingress, stack_file
from tests.support.wording import says

pytestmark = pytest.mark.slow

STACK = "stacks/Pulumi.prod.yaml"
PANGOLIN = {"url": "https://p.example.com", "apiUrl": "https://api.example.com", "org": "acme"}
bases = pytest.mark.parametrize("base", ["main", "../main/deploy"])


def test_without_settings_the_integration_api_is_assumed(repo):
    repo.write("deploy/shop.yaml", ingress("shop", sso="true", sso_roles="Devs"))

    assert repo.changes() == {"created": ["shop"]}
    assert "assumes the Integration API" in repo.report()["caveat"]


@bases
def test_a_branch_that_changes_only_the_stack_file(repo, base):
    repo.write(STACK, stack_file(defaultLogin=True, clusterId="a-real-cluster"))
    repo.commit()
    repo.git("clone", ".", "../main")
    repo.write(STACK, stack_file(clusterId="a-real-cluster"))

    assert repo.changes(base=base) == {"held": ["blog"]}


@bases
def test_a_branch_that_changes_only_the_values(repo, base):
    repo.write("pic.yaml", {"pangolin": PANGOLIN, "settings": {"defaultLogin": True}})
    repo.commit()
    repo.git("clone", ".", "../main")
    repo.write("pic.yaml", {"pangolin": PANGOLIN})

    assert repo.changes("--settings=pic.yaml", base=base) == {"held": ["blog"]}


@pytest.mark.parametrize(("setting", "code"), [({"maxWeakened": 9}, 7), ({"events": False}, 0)])
def test_a_setting_that_changes_no_host_is_named(repo, setting, code):
    repo.write(STACK, stack_file())
    repo.commit()
    repo.write(STACK, stack_file(**setting))

    result = repo.diff("--expect-no-changes")

    assert result.code == code
    assert f"changes pic:{next(iter(setting))}" in result.out


def test_a_stack_file_that_comes_or_goes_is_a_change(repo):
    repo.write(STACK, stack_file())
    added = repo.diff("--expect-no-changes")
    repo.commit()
    repo.git("rm", STACK)
    deleted = repo.diff("--expect-no-changes")

    assert (added.code, deleted.code) == (7, 7)
    assert "Only the branch has" in added.out
    assert "Only the base has" in deleted.out


def test_a_copy_of_the_manifests_alone_has_the_settings_of_the_branch(repo):
    repo.write(STACK, stack_file(defaultLogin=True))
    shutil.copytree("deploy", "../copy/deploy")

    report = repo.report("--expect-no-changes", base="../copy/deploy")

    assert "Both sides use one Pulumi.prod.yaml" in report["caveat"]


def test_wrong_settings_are_an_error_that_names_their_side(repo):
    repo.write(STACK, stack_file(defaultLogin="perhaps"))
    repo.commit()
    repo.write(STACK, stack_file())

    assert "in the base" in repo.error()
    assert "Use one of: prod" in repo.error("--stack=pord")
    assert "absent.yaml" in repo.error("--settings=absent.yaml")
    assert "absent.yaml" in repo.error(f"--settings={STACK}", "--base-settings=absent.yaml")


def write_project(repo, folder, stack="prod", **settings):
    repo.write(f"{folder}/Pulumi.yaml", {"name": "pic", "runtime": "python"})
    repo.write(f"{folder}/stacks/Pulumi.{stack}.yaml", stack_file(**settings))


@bases
def test_each_side_has_the_settings_of_its_project_in_a_subfolder(repo, base):
    write_project(repo, "infra/pic", defaultLogin=True)
    repo.commit()
    repo.git("clone", ".", "../main")
    write_project(repo, "infra/pic")

    assert repo.changes(base=base) == {"held": ["blog"]}
    assert f"infra/pic/{STACK}" in repo.report(base=base)["caveat"]


@pytest.mark.parametrize("folder", ["infra/pic", "infra/lab"])
def test_several_stacks_in_subfolders_are_named_and_none_is_guessed(repo, folder):
    write_project(repo, "infra/pic", defaultLogin=True)
    write_project(repo, folder, "lab")
    repo.commit()
    write_project(repo, "infra/pic")

    assert says(repo.report()["caveat"], "--settings", f"{folder}/stacks/Pulumi.lab.yaml")
    assert "--settings" in repo.report("--stack=pord")["caveat"]
    assert repo.changes("--stack=prod") == {"held": ["blog"]}


def test_a_branch_that_deletes_the_project_in_a_subfolder_is_a_change(repo):
    write_project(repo, "infra/pic")
    repo.commit()
    repo.git("rm", "-r", "infra")

    assert repo.diff("--expect-no-changes").code == 7


def test_a_copy_of_the_manifests_alone_has_the_settings_of_the_subfolder(repo):
    write_project(repo, "infra/pic", defaultLogin=True)
    shutil.copytree("deploy", "../copy/deploy")

    report = repo.report("--expect-no-changes", base="../copy/deploy")

    assert f"infra/pic/{STACK}" in report["caveat"]
