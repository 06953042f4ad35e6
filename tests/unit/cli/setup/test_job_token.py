"""Tests how pic waits for the token of a job, and for its permissions."""

import pytest

from pic.cli.setup import job_objects, job_token
from pic.cluster.listing import connect
from pic.cluster.review_access import REVIEWS_PATH
from pic.core.errors import ClusterError
from pic.settings.parse import Settings
from pic.settings.permissions import Permission
from tests.support.api import Answer, serving
from tests.support.wording import says

SECRET = job_objects.make_token_secret("job", "pic")
GRANTED = [Permission("", "services", "list", "")]
ALLOWED, DENIED = (Answer({"status": {"allowed": it}}) for it in (True, False))
REJECTED = Answer({"message": "Unauthorized"}, 401)


@pytest.fixture
def api():
    with serving() as api:
        yield api


@pytest.fixture
def transport(api, tmp_path):
    return connect(Settings(), {"KUBECONFIG": api.kubeconfig(tmp_path / "kubeconfig")})


def no_pause(_):
    pass


def test_a_late_token_and_a_late_role_are_awaited(api, transport):
    api.set_answers(SECRET.path, Answer({}), Answer({"data": {"token": "bGF0ZQ=="}}))
    api.set_answers(REVIEWS_PATH, REJECTED, DENIED, ALLOWED)

    assert job_token.wait_for_token(transport, SECRET, no_pause) == "late"
    job_token.wait_for_permissions(transport, GRANTED, no_pause)


def test_a_cluster_that_issues_no_token_is_named(transport):
    with pytest.raises(ClusterError) as raised:
        job_token.wait_for_token(transport, SECRET, no_pause)

    assert says(raised.value, "pic/job")


@pytest.mark.parametrize("answer", [REJECTED, DENIED], ids=["rejected", "denied"])
def test_a_token_that_does_not_work_is_an_error(api, transport, answer):
    api.set_answers(REVIEWS_PATH, answer)

    with pytest.raises(ClusterError) as raised:
        job_token.wait_for_permissions(transport, GRANTED, no_pause)

    assert says(raised.value, "token")
