"""Each reader of a changed field gets the same answer about its path."""

import pytest

from pic.model import field_paths
from pic.model.field_paths import BackendField


@pytest.mark.parametrize(
    ("path", "field"),
    [
        ("spec.targets", BackendField(0, None)),
        ("spec.targets[2]", BackendField(2, None)),
        ("spec.targets[1].healthCheck.path", BackendField(1, "healthCheck.path")),
        ("spec.target.port", BackendField(0, "port")),
        ("spec.tunnelRef.name", None),
    ],
)
def test_a_path_names_a_backend_and_its_key(path, field):
    assert field_paths.parse_backend_field(path) == field


@pytest.mark.parametrize(
    ("path", "kinds"),
    [
        ("spec.targets[0].ip", {"routing"}),
        ("spec.tunnelRef.name", {"routing", "site"}),
        ("spec.httpConfig.sso", {"access"}),
        ("spec.httpConfig.blockAccess", {"access"}),
        ("spec.access", {"access"}),
        (field_paths.make_credential_path("basic_auth"), {"access"}),
        (field_paths.make_label_path("team"), {"metadata"}),
        ("spec.httpConfig.domainName", set()),
    ],
)
def test_a_path_is_of_these_kinds_and_of_no_other(path, kinds):
    answers = {
        "routing": field_paths.is_routing(path),
        "site": field_paths.is_site(path),
        "access": field_paths.is_access(path),
        "metadata": field_paths.is_metadata(path),
    }

    assert {kind for kind, answer in answers.items() if answer} == kinds
