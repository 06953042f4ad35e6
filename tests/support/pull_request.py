"""Reviews the pull request of tests/unit/data, for tests that need a real report as their input."""

import shutil
from contextlib import chdir, redirect_stderr, redirect_stdout
from dataclasses import replace
from functools import cache
from io import StringIO
from pathlib import Path
from tempfile import TemporaryDirectory

import yaml

from pic.cli import main
from pic.settings.parse import Settings
from pic.settings.stack_file import StackFile
from pic.snapshot import assemble, snapshot_file
from pic.snapshot.pangolin import SCHEMA_TARGETS
from tests.support.fakes import ENVIRONMENT

DATA = Path(__file__).parents[1] / "unit" / "data" / "pull-request"
_REVIEW = ("diff", "--manifests", "branch", "--base", "main")
COMMANDS = {
    "plan": ("plan",),
    "review": _REVIEW,
    "acknowledged": (*_REVIEW, "--config", "acknowledge=a818ef523e3b1c72"),
    "refused": (
        "diff",
        "--manifests",
        "gone",
        "--base",
        "main",
        "--config",
        "acknowledge=abcdefabcdef",
    ),
}


@cache
def markdown(name: str = "review") -> str:
    """Return what one of `COMMANDS` prints as Markdown."""
    documents = yaml.safe_load_all((DATA / "live.yaml").read_text(encoding="utf-8"))
    raw = replace(assemble.from_documents(documents, SCHEMA_TARGETS), cluster_id="cluster-1")
    words = (*COMMANDS[name], "--snapshot", "prod.json", "--output", "markdown")
    out, errors = StringIO(), StringIO()
    with TemporaryDirectory() as folder, chdir(folder):
        shutil.copytree(DATA, folder, dirs_exist_ok=True)
        values = {"clusterId": "cluster-1", "tunnelNamespace": "pangolin"}
        StackFile(Path(folder), "prod").write_settings(values)
        snapshot = snapshot_file.render(raw, Settings(tunnel_namespace="pangolin"))
        Path("prod.json").write_text(snapshot, encoding="utf-8")
        with redirect_stdout(out), redirect_stderr(errors):
            code = main.main(words, ENVIRONMENT)
    assert code == (3 if name == "refused" else 0), errors.getvalue()
    return out.getvalue()
