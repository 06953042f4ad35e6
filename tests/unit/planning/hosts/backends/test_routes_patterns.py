"""The advice for a path that looks like a pattern exposes no more than its author means."""

import pytest

from tests.support.commits import ingress
from tests.support.fakes import run_pic
from tests.support.reviews import write


@pytest.mark.parametrize(
    ("path", "kind", "advice"),
    [
        ("/*", "Prefix", "write / with"),
        ("/api/*", "Prefix", "write /api with"),
        ("/api/*", "Exact", "write /api with"),
        ("/api/**", "ImplementationSpecific", "write /api with"),
        ("/(a|b)/.*", "Prefix", "path-regex"),
    ],
)
def test_a_final_star_is_no_regular_expression(capsys, tmp_path, path, kind, advice):
    body = ingress("wiki")
    body["spec"]["rules"][0]["http"]["paths"][0].update(path=path, pathType=kind)
    write(tmp_path / "deploy", {"wiki.yaml": [body]})

    _, out, _ = run_pic(capsys, "plan", "--offline", f"--manifests={tmp_path}")

    assert advice in out
