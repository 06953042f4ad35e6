"""A report from files does not vouch for a login that only `pic:defaultLogin` gives."""

import re

import pytest

from pic.cli import main
from tests.support.commits import ingress, stack_file
from tests.support.wording import says

pytestmark = pytest.mark.slow

SETTING = "defaultLogin"


def commit_base(repo, target="pangolin-api", **annotations):
    repo.write("stacks/Pulumi.prod.yaml", stack_file(targets=[target], defaultLogin=True))
    repo.write("deploy/shop.yaml", ingress("shop", **annotations))
    repo.commit()


@pytest.mark.parametrize("target", ["pangolin-api", "pangolin"])
@pytest.mark.parametrize(
    "edited",
    [{"port": 81}, {"port": 81, "sso": "true"}, {"sso": "false"}, {"namespace": "other"}],
    ids=["backend", "written login", "held", "moved"],
)
def test_each_report_says_it_at_a_changed_host_of_the_base(repo, target, edited):
    commit_base(repo, target)
    repo.write("deploy/shop.yaml", ingress("shop", **edited))
    repo.write("deploy/new.yaml", ingress("new"))

    assert repo.report()["assumedLogins"] == ["shop.example.com"]
    for output in ("text", "markdown", "html"):
        assert "may be public today" in repo.diff(f"--output={output}").out, output


def test_the_terminal_and_the_comment_say_it_once_beside_the_host(repo):
    commit_base(repo)
    repo.write("deploy/shop.yaml", ingress("shop", port=81))

    text, comment = (repo.diff(f"--output={output}").out for output in ("text", "markdown"))

    (row,) = (line for line in comment.splitlines() if SETTING in line)
    assert (text.count(SETTING), "shop.example.com" in row) == (1, True)
    assert says(re.search(r"(?s)~ shop.*?\n\n", text)[0], SETTING, "public")


@pytest.mark.parametrize("before", [{"sso": "true"}, {"sso": "false"}], ids=["login", "opt-out"])
def test_a_written_login_and_a_new_host_need_no_such_remark(repo, before):
    commit_base(repo, **before)
    repo.write("deploy/shop.yaml", ingress("shop", port=81))
    repo.write("deploy/new.yaml", ingress("new"))

    assert (SETTING in repo.diff().out, "assumedLogins" in repo.report()) == (False, False)


@pytest.mark.parametrize(
    "words", [["plan"], ["explain", "shop.example.com"]], ids=lambda words: words[0]
)
def test_the_other_reports_from_files_say_it_once(repo, capsys, words):
    commit_base(repo)

    code = main.main([*words, "--offline", "--manifests", "deploy"], {})

    assert (code, capsys.readouterr().out.count("stays public if it was public")) == (0, 1)


def test_the_page_from_files_says_it(repo, capsys):
    commit_base(repo)

    code = main.main(["page", "--offline", "--manifests", "deploy"], {})

    assert (code, "stays public if it was public" in capsys.readouterr().out) == (0, True)
