"""Checks that pic prints what docs/troubleshooting.md shows for its broken host."""

from pathlib import Path

import pytest

from pic.settings.stack_file import StackFile
from tests.support.api import CLUSTER, REMEMBERING, Answer
from tests.support.fakes import run_pic
from tests.support.published_manifests import apply
from tests.support.publishing import SITE, publishing
from tests.support.typed_pages import Command, comparable, steps

STATUS, EXPLAIN = (step for step in steps("troubleshooting") if isinstance(step, Command))
SLICES = "/apis/discovery.k8s.io/v1/endpointslices"
NO_SLICES = Answer({"kind": "EndpointSliceList", "metadata": {}, "items": []})
MANIFESTS = """
apiVersion: v1
kind: Service
metadata: {name: shop, namespace: apps}
spec: {selector: {app: shop}, ports: [{port: 80}]}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: shop, namespace: apps}
spec:
  ingressClassName: pangolin
  rules:
    - host: shop.example.com
      http:
        paths:
          - {path: /, pathType: Prefix, backend: {service: {name: shop, port: {number: PORT}}}}
"""


@pytest.mark.parametrize(("port", "command"), [("8080", STATUS), ("80", EXPLAIN)])
def test_the_command_prints_the_lines_of_the_page(
    tmp_path: Path,
    monkeypatch: pytest.MonkeyPatch,
    capsys: pytest.CaptureFixture[str],
    port: str,
    command: Command,
) -> None:
    monkeypatch.chdir(tmp_path)
    with publishing(tmp_path) as publisher:
        target = {"targets": "pangolin-api", "pangolinUrl": publisher.server.url}
        others = {"pangolinOrg": "home", "defaultTunnel": SITE, "clusterId": CLUSTER}
        StackFile(tmp_path, "prod").write_settings({**REMEMBERING, **target, **others})
        apply(publisher, MANIFESTS.replace("PORT", port))
        publisher.api.set_answers(SLICES, NO_SLICES)
        publisher.deploy()
        environment = {**publisher.environment, "PULUMI_BACKEND_URL": tmp_path.as_uri()}

        _, out, _ = run_pic(capsys, *command.text.split()[1:], **environment)

    printed = [comparable(line) for line in out.splitlines()]
    assert [line for line in command.shown if comparable(line) not in printed] == [], out
