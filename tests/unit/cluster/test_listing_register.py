"""Tests when pic knows that the namespace of the register is missing."""

import pytest

from pic.cluster import listing
from pic.settings.parse import Settings
from pic.snapshot import assemble
from tests.support.api import serving

ALL = f"{listing.CORE}/namespaces"


@pytest.mark.parametrize(
    ("get", "listed", "missing"),
    [
        (404, None, ["pic"]),
        (403, ["default"], ["pic"]),
        (403, ["default", "pic"], []),
        (403, None, []),
        (200, None, []),
    ],
)
def test_only_what_pic_may_see_counts_as_missing(get, listed, missing, tmp_path):
    settings = Settings(register_namespace="pic")
    with serving() as api:
        if get != 200:
            api.refuse(f"{ALL}/pic", get, "no")
        if listed:
            api.set_objects(ALL, *({"metadata": {"name": name}} for name in listed))
        else:
            api.refuse(ALL, 403, "no")
        transport = listing.connect(settings, {"KUBECONFIG": api.kubeconfig(tmp_path / "config")})
        snapshot = assemble.build_snapshot(listing.read_snapshot(transport, settings))

    assert [it.name for it in snapshot.namespaces or () if not it.exists] == missing
