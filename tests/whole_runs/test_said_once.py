"""A report gives a cause once, and shows a change in the same words everywhere."""

import re

import pytest

from tests.support.rebuilding import NEW_CLUSTER, new_lab
from tests.support.wording import says

pytestmark = pytest.mark.slow
WORDS = [f"h{number}" for number in range(12)]


@pytest.fixture
def lab():
    with new_lab() as lab:
        lab.settings |= {"targets": ["pangolin-api"]}
        for number, word in enumerate(WORDS):
            lab.expose(word, sso="true" if number % 2 else "false")
        lab.up()
        yield lab


def test_eight_removals_give_their_cause_once_and_each_digest_works(lab):
    for word in WORDS[:8]:
        lab.delete(word)

    text = lab.pic("diff").out

    assert says(text, "pic:maxRemovals", "Ingress red/h7 was deleted")
    assert (text.count("pic:maxRemovals"), len(text.split()) <= 200) == (1, True)
    [digest] = re.findall(r"! h3\.example\.com .* (\w+)$", text, re.MULTILINE)
    assert lab.up(acknowledge=digest).code == 8
    assert len(lab.ids) == 11
    assert "h3.example.com" not in lab.ids


def test_the_wrong_cluster_gets_one_refusal_and_no_approval(lab):
    for word in WORDS[:8]:
        lab.delete(word)

    run = lab.pic("diff", clusterId=NEW_CLUSTER)

    assert says(run.out + run.err, NEW_CLUSTER, "KUBECONFIG")
    assert (run.code, (run.out + run.err).count(NEW_CLUSTER)) == (3, 1)
    assert re.findall("approve|acknowledge|example.com", run.out + run.err) == []
