"""Tests what `make test-stock` takes from the README and from the machine."""

from dev.checks import stock
from dev.harness.workspace import ROOT


def test_the_install_line_is_that_of_the_readme():
    readme = (ROOT / "README.md").read_text(encoding="utf-8")

    line = stock.read_install_line(readme)

    assert f"```sh\n{line}\n" in readme


def test_the_manual_gives_the_user_uv_and_only_the_download_of_python_is_replaced():
    manual = (ROOT / "docs/install.md").read_text(encoding="utf-8")

    *typed, link = stock.read_python_lines(manual)

    assert "\n".join(["```sh", *typed, "uv python install 3.15", "```"]) in manual
    assert link == "ln -s /opt/python/bin/python3.15 ~/.local/bin/"


def test_the_user_gets_the_proxy_and_none_of_the_other_variables():
    proxy = {"https_proxy": "http://proxy.example:3128"}
    others = {"PIC_NEEDS_PROGRAMS": "1", "PATH": "/opt/tools/bin", "PIP_FIND_LINKS": "/opt/wheels"}

    assert stock.select_variables(proxy | others) == stock.select_variables({}) | proxy
