"""Tests what a snapshot file says of Pangolin itself."""

import io
import json
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from pic.core.errors import ManifestError, PangolinError
from pic.model.host_kinds import SCHEMA_API
from pic.model.published import (
    BaseDomain,
    Members,
    PublicBackend,
    PublicResource,
    Published,
    Role,
    Site,
    User,
)
from pic.model.read_failures import UnresponsiveTarget
from pic.model.resource_id import ResourceId
from pic.settings.parse import Settings, TargetName
from pic.snapshot import snapshot_file
from pic.snapshot.assemble import RawSnapshot
from tests.support.wording import says

SETTINGS = Settings(targets=(TargetName.PANGOLIN_API,))
OURS = PublicResource(
    ResourceId(7),
    "pic-prod-0a0a0a0a-1",
    "a.example.com",
    host="a.example.com",
    sso=False,
    targets=(PublicBackend("web", 80, 1, enabled=True, health="healthy"),),
)
CLAIMED = PublicResource(ResourceId(8), "by-hand", "By hand", host="b.example.com", whitelist=True)
PUBLISHED = Published(
    "https://api.example.com",
    "home",
    sites=(Site(1, "home", "Home", online=False, checks=False),),
    domains=(BaseDomain("d1", "example.com"), BaseDomain("d2", "one.example.net", exact=True)),
    resources=(OURS, CLAIMED),
    members=Members((Role(3, "Devs", admin=True),), (User("u1", "ann@example.com", "ann"),)),
)
INGRESS = {
    "metadata": {"namespace": "prod", "name": "web", "uid": "1"},
    "spec": {"rules": [{"host": "B.example.com"}]},
}
RAW = RawSnapshot({"Ingress": [INGRESS]}, "cluster-1", published=PUBLISHED)


def read(text: str, settings: Settings = SETTINGS) -> RawSnapshot:
    return snapshot_file.read("-", settings, io.BytesIO(text.encode()))


@pytest.mark.parametrize("why", ["", "the key may not listSiteResources"])
def test_a_file_holds_credentials_private_hosts_and_what_the_server_can(why: str) -> None:
    rows = (
        replace(OURS, id=ResourceId(-7)),
        replace(CLAIMED, credentials=frozenset({"password", "pincode"})),
    )
    more = replace(
        PUBLISHED, resources=rows, private_asked=True, private_unread=why, response_headers=False
    )

    assert read(snapshot_file.render(replace(RAW, published=more), SETTINGS)).published == more


def test_a_file_holds_what_planning_needs_and_no_resource_of_others() -> None:
    private = PublicResource(ResourceId(9), "private", "Private", host="c.example.com")
    more = replace(PUBLISHED, resources=(OURS, private, CLAIMED))

    text = snapshot_file.render(replace(RAW, published=more), SETTINGS)
    raw = read(text)

    assert "Private" not in text
    assert (raw.published, raw.unread, raw.schema) == (PUBLISHED, {}, SCHEMA_API)


def test_a_file_says_why_pangolin_did_not_answer() -> None:
    silent = UnresponsiveTarget("https://api.example.com", PangolinError("no answer"))

    raw = read(
        snapshot_file.render(
            replace(RAW, published=None, unread={"pangolin-api": silent}), SETTINGS
        )
    )

    assert raw.published is None
    why = raw.unread["pangolin-api"]
    assert (why.url, str(why.error)) == (silent.url, "no answer")


def changed(**changes: Any) -> str:
    content = json.loads(snapshot_file.render(RAW, SETTINGS))
    content["pangolin"].update(changes)
    return json.dumps(content)


@pytest.mark.parametrize(
    ("changes", "field"),
    [
        ({"sites": [[1]]}, "sites"),
        ({"domains": {}}, "domains"),
        ({"resources": [{"id": "x"}]}, "id"),
        ({"silent": []}, "silent"),
    ],
)
def test_a_file_of_another_shape_is_refused(changes: dict[str, object], field: str) -> None:
    with pytest.raises(ManifestError) as caught:
        read(changed(**changes))

    assert says(caught.value, "pangolin", field)


def test_a_file_for_other_targets_is_refused(tmp_path: Path) -> None:
    del tmp_path
    with_pihole = replace(SETTINGS, targets=(TargetName.PIHOLE,))
    with pytest.raises(ManifestError) as caught:
        read(snapshot_file.render(RAW, SETTINGS), with_pihole)
    assert says(caught.value, "Pangolin")

    with pytest.raises(ManifestError) as caught:
        read(snapshot_file.render(RAW, with_pihole), SETTINGS)
    assert says(caught.value, "Pangolin")
