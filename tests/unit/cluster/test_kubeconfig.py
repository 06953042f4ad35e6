"""Reading credentials, in this process and in one of its own, and renewing them."""

import base64
import os
from pathlib import Path

import pytest
import yaml

from pic.cluster import credentials, kubeconfig, listing
from pic.cluster.endpoint import ServerAccess
from pic.cluster.pinned import Pinned
from pic.core.errors import ClusterError
from pic.core.json_values import Raw
from pic.settings.parse import Settings
from tests.support.api import SHORT_TIMEOUTS, Answer, serving
from tests.support.api import kubeconfig as kubeconfig_for
from tests.support.planted import TOKEN
from tests.support.wording import says

SERVER = "https://one.example.com"


def pinned_of(user: Raw | None = None, cluster: Raw | None = None) -> Pinned:
    return Pinned("here", {"server": SERVER, **(cluster or {})}, user or {"token": TOKEN})


@pytest.mark.slow
def test_a_process_of_its_own_reads_the_same_of_a_provider() -> None:
    claims = base64.urlsafe_b64encode(b'{"exp": 99999999999}').decode().rstrip("=")
    token = f"e30.{claims}.c2ln"
    pinned = pinned_of({"auth-provider": {"name": "oidc", "config": {"id-token": token}}})

    assert kubeconfig.fetch_authorization(pinned) == f"Bearer {token}"
    assert kubeconfig.fetch_authorization_in_subprocess(pinned, os.environ) == f"Bearer {token}"


@pytest.mark.slow
def test_a_provider_without_a_token_is_an_error_also_in_a_process_of_its_own() -> None:
    pinned = pinned_of({"auth-provider": {"name": "unknown"}})
    with pytest.raises(ClusterError) as in_subprocess:
        kubeconfig.fetch_authorization_in_subprocess(pinned, os.environ)
    with pytest.raises(SystemExit) as in_process:
        kubeconfig.main(pinned.format_kubeconfig())

    assert str(in_subprocess.value) == str(in_process.value)
    assert says(in_subprocess.value)


def test_no_credentials_cross_a_network_in_clear() -> None:
    pinned = pinned_of(cluster={"server": "http://one.example.com"})

    assert credentials.read(pinned, {}, kubeconfig.fetch_authorization) == ServerAccess(
        "http://one.example.com"
    )


def test_rejected_credentials_are_read_again(tmp_path: Path) -> None:
    with serving() as api:
        path = api.kubeconfig(tmp_path / "config")
        transport = listing.connect(Settings(), {"KUBECONFIG": path}, SHORT_TIMEOUTS)
        renewed = Path(path).read_text().replace(TOKEN, "another")
        Path(path).write_text(renewed)
        api.set_answers("/x", Answer({}, 401), Answer([1]))

        assert transport.get("/x") == [1]
        assert [request.headers["Authorization"] for request in api.requests] == [
            f"Bearer {TOKEN}",
            "Bearer another",
        ]


def test_rejected_credentials_that_stay_the_same_are_not_sent_again(tmp_path: Path) -> None:
    with serving() as api:
        environment = {"KUBECONFIG": api.kubeconfig(tmp_path / "config")}
        transport = listing.connect(Settings(), environment, SHORT_TIMEOUTS)
        api.refuse("/x", 401, "who are you")

        with pytest.raises(listing.StatusError, match=r"^who are you$"):
            transport.get("/x")
        assert len(api.requests) == 1


def test_without_credentials_no_header_is_sent(tmp_path: Path) -> None:
    with serving() as api:
        config = kubeconfig_for(api.server)
        config["users"] = [{"name": "u", "user": {}}]
        (tmp_path / "config").write_text(yaml.safe_dump(config))
        api.set_answers("/x", Answer([1]))
        environment = {"KUBECONFIG": str(tmp_path / "config")}

        assert listing.connect(Settings(), environment, SHORT_TIMEOUTS).get("/x") == [1]
        assert "Authorization" not in api.requests[0].headers


@pytest.mark.parametrize(
    ("status", "details", "expected"),
    [
        (
            403,
            {"causes": [{"reason": "NamespaceTerminating", "field": "metadata.namespace"}]},
            True,
        ),
        (404, {"kind": "namespaces", "name": "preview"}, True),
        (403, {"kind": "namespaces"}, False),
        (404, {"kind": "ingresses", "causes": []}, False),
        (403, None, False),
    ],
)
def test_an_error_says_whether_the_namespace_is_gone(
    tmp_path: Path, status: int, details: object, *, expected: bool
) -> None:
    with serving() as api:
        environment = {"KUBECONFIG": api.kubeconfig(tmp_path / "config")}
        transport = listing.connect(Settings(), environment, SHORT_TIMEOUTS)
        api.set_answers("/x", Answer({"message": "no", "details": details}, status))

        with pytest.raises(listing.StatusError) as caught:
            transport.get("/x")

    assert caught.value.namespace_gone is expected
