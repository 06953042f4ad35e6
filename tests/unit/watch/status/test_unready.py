"""Tests that each cause of a watcher that is not ready is told once."""

import pytest

from pic.core.errors import ClusterError
from pic.model.ingress import Owner
from pic.model.names import POD
from pic.watch.status.unready import Unready
from tests.support.wording import says


class Pod:
    def __init__(self, error=None):
        self.error, self.posted, self.lines = error, [], []
        owner = Owner("pic", "pic-0", "uid", POD)
        self.unready = Unready(lambda _, line: self.lines.append(line), self, owner)

    def request(self, _method, _path, body):
        self.posted.append(body)
        if self.error:
            raise self.error


@pytest.mark.parametrize("error", [None, ClusterError("no answer")])
def test_a_cause_is_told_once_and_again_after_it_has_gone(error):
    pod = Pod(error)

    for causes in (["a"], ["a"], ["a", "b"], [], ["a"]):
        pod.unready.report_causes(causes)

    assert [it["message"] for it in pod.posted] == ["a", "b", "a"]
    assert says(pod.lines, "not ready")
    event = pod.posted[0]
    assert (event["type"], event["reason"]) == ("Warning", "NotReady")
    assert (event["involvedObject"]["kind"], event["involvedObject"]["uid"]) == ("Pod", "uid")


def test_a_cause_is_one_line_without_the_password_of_a_url():
    pod = Pod()

    pod.unready.report_causes(["cannot open\n  postgres://pic:sesame@db/state"])

    assert [it["message"] for it in pod.posted] == ["cannot open postgres://…@db/state"]
    assert "sesame" not in pod.lines[0]
