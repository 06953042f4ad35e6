"""Changes each value in each kind of install. The chart must use it, refuse it, or warn of it.

One kind is checked by default. With PIC_ALL_INSTALLS=1, all are.
"""

import copy
import json
import os
import re

import pytest
import yaml

from dev.harness.workspace import ROOT
from tests.support.helm import CHART, HelmError, needs_helm, try_install

pytestmark = [pytest.mark.slow, needs_helm]
DEFAULTS = yaml.safe_load((CHART / "values.yaml").read_text())
# Every install accepted these values. A later one was refused from the start where it is idle.
RELEASED = {
    key.removeprefix(".")
    for key in json.loads((ROOT / "tests/releases/e820930e/chart.json").read_text())["keys"].split()
}
PANGOLIN = {"url": "https://p.example.com", "apiUrl": "https://api.example.com", "org": "acme"}
INSTALLS = {
    "pipeline": {"mode": "pipeline"},
    "watch": {},
    "cronjob": {"mode": "cronjob"},
    "operator": {"mode": "operator", "operator": {"repository": "r"}, "state": {"url": "s3://a"}},
    "pangolin-api": {"pangolin": PANGOLIN},
    "pangolin-api-cronjob": {"pangolin": PANGOLIN, "mode": "cronjob"},
    "own-site": {"pangolin": PANGOLIN, "site": {"create": False}},
    "pangolin": {"settings": {"tunnelNamespace": "tunnels"}},
    "pihole": {"settings": {"piholeUrl": "http://pi.hole"}},
    "no-policies": {"networkPolicy": {"enabled": False}},
}
# Any other text becomes "other", any other flag its opposite, and any other number one more.
OTHER = {
    "pangolin.url": "https://other.example.com",
    "pangolin.apiUrl": "https://other.example.com",
    "pangolin.ca": "-----BEGIN CERTIFICATE-----",
    "settings": {"adopt": True},
    "mode": "cronjob",
    "state.url": "s3://other",
    "state.volume.size": "3Gi",
    "operator.gitAuth": {"accessToken": {"type": "Secret", "secret": {"name": "a", "key": "b"}}},
    "pod.goMemoryLimit": "1GiB",
    "pod.imagePullSecrets": [{"name": "other"}],
    "pod.tolerations": [{"operator": "Exists"}],
    "pod.affinity": {"nodeAffinity": {}},
    "pod.hostAliases": [{"ip": "192.0.2.1", "hostnames": ["other"]}],
    "rbac.extraAccounts": ["preview", "up"],
    "ingressClasses": ["other"],
    "networkPolicy.extraPorts": [1],
    "digest": f"sha256:{'0' * 64}",
    "pullPolicy": "Never",
    "resources": {"limits": {"memory": "3Gi"}},
}
# The settings have already switched these on.
IMPLIED = {
    "pangolin-api": {"rbac.ingressStatus", "pangolinApi.enabled"},
    "pangolin-api-cronjob": {"rbac.ingressStatus", "pangolinApi.enabled"},
    "own-site": {"rbac.ingressStatus", "pangolinApi.enabled"},
    "pihole": {"pihole.enabled"},
}


def leaves(values, prefix=""):
    for key, value in values.items():
        if isinstance(value, dict) and value and key != "resources":
            yield from leaves(value, f"{prefix}{key}.")
        else:
            yield f"{prefix}{key}", value


def changed(values, path, default, manifest):
    *parents, key = path.split(".")
    result = holder = copy.deepcopy(values)
    for parent in parents:
        holder = holder.setdefault(parent, {})
    now = holder.get(key, default)
    if path == "state.volume.enabled":
        holder[key] = "PersistentVolumeClaim" not in manifest
    elif path == "mode" and now == "cronjob":
        holder[key] = "watch"
    elif path in OTHER or key in OTHER:
        holder[key] = OTHER.get(path) or OTHER[key]
    elif isinstance(now, bool):
        holder[key] = not now
    elif isinstance(now, int):
        holder[key] = now + 1
    else:
        holder[key] = {str: "other", list: ["other"], dict: {"other": "other"}}[type(now)]
    return result


@pytest.mark.parametrize("name", INSTALLS)
def test_the_defaults_get_no_warning(name):
    warnings = re.findall(
        "WARNING: (?!the image pic:)(this release uses a Pangolin operator|.*)",
        try_install(INSTALLS[name])[1],
    )

    assert warnings == ["this release uses a Pangolin operator"] * (name == "pangolin")


@pytest.mark.parametrize("name", INSTALLS if os.environ.get("PIC_ALL_INSTALLS") else ["pipeline"])
def test_no_value_is_dropped(name):
    before, _ = try_install(INSTALLS[name])
    dropped, refused = set(), set()

    for path, default in leaves(DEFAULTS):
        try:
            manifest, notes = try_install(changed(INSTALLS[name], path, default, before))
        except HelmError as error:
            if "execution error at" not in str(error):
                raise
            if f"{path} would have no effect" in str(error):
                refused.add(path)
            continue
        if manifest == before and f"WARNING: {path} has no effect" not in notes:
            dropped.add(path)

    assert dropped == IMPLIED.get(name, set())
    assert "watch.replicas" in RELEASED
    # Pi-hole alone is younger than the value.
    assert refused & RELEASED == ({"rbac.tunnelNamespaces"} if name == "pihole" else set())
