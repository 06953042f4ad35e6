"""Compares pic's substitution of variables with that of the real flux."""

import json
import subprocess
from pathlib import Path

import pytest
import yaml

from dev.setup.programs import flux
from pic.snapshot.files.substitution import Substitution
from tests.support.installed import required

VALUES = {"D": "a.b.example.com", "UP": "Shop", "EMPTY": "", "PORT": "5432", "quote": '"'}
EXPRESSIONS = r"""
${D} x${D}y${UP} $D $$ $${D} $$${D} ${EMPTY} ${#D} ${#EMPTY}
${X:=x} ${X:-x} ${X=x} ${D:=x} ${EMPTY:=x} ${EMPTY:-x} ${X:=} ${X:=${D}} ${X:=${Y:=z}} ${X:=^a$}
${D:+x} ${X:?y} ${D:2} ${D:0:1} ${D:4:7} ${D:4:99} ${D:99}
${D^} ${D^^} ${UP,} ${UP,,}
${D/./-} ${D//./-} ${D/./} ${D/#a/c} ${D/#b/c} ${D/%com/net} ${D/%com/} ${D/./\/} ${D/*/x}
${D/a/${UP}} ${D#*.} ${D##*.} ${D%.*} ${D%%.*} ${D#a} ${D%x} ${D%%?o*} ${D#?}
""".split()  # noqa: SIM905 - a list would take a line for each


def test_each_expression_is_filled_in_as_flux_does() -> None:
    body: dict[str, object] = {it: f"<{it}>" for it in EXPRESSIONS}
    command = [required(flux), "envsubst"]
    given = "".join(f"<{it}>\n" for it in EXPRESSIONS)

    done = subprocess.run(
        command, input=given, env=VALUES, capture_output=True, text=True, check=True, timeout=60
    )
    Substitution(VALUES).fill_object(body, "")

    assert body == dict(zip(EXPRESSIONS, done.stdout.splitlines(), strict=True))


@pytest.mark.parametrize("written", ["${PORT}", "${quote}${PORT}${quote}", "${PORT}:80"])
def test_an_annotation_loses_its_quotes_where_it_does_in_flux(tmp_path: Path, written: str) -> None:
    metadata = {"name": "db", "namespace": "apps"}
    annotations = {"ports": written}
    body = {
        "apiVersion": "v1",
        "kind": "Service",
        "metadata": {**metadata, "annotations": annotations},
    }
    spec = {
        "sourceRef": {"kind": "GitRepository", "name": "db"},
        "postBuild": {"substitute": VALUES},
    }
    head = {"apiVersion": "kustomize.toolkit.fluxcd.io/v1", "kind": "Kustomization"}
    (tmp_path / "flux.yaml").write_text(json.dumps({**head, "metadata": metadata, "spec": spec}))
    (tmp_path / "apps").mkdir()
    (tmp_path / "apps/db.yaml").write_text(yaml.safe_dump(body))
    words = "build kustomization db -n apps --path apps --kustomization-file flux.yaml --dry-run"

    done = subprocess.run(
        [required(flux), *words.split()],
        cwd=tmp_path,
        env={"HOME": str(tmp_path)},
        capture_output=True,
        text=True,
        check=True,
        timeout=60,
    )
    unquoted = Substitution(VALUES).fill_object(body, "")

    built = next(yaml.safe_load_all(done.stdout))["metadata"].get("annotations", {}).get("ports")
    assert built == annotations["ports"] or unquoted
    assert bool(unquoted) == (not isinstance(built, str))
