"""A seeded sample of the pairs of commits that `make histories ARGS=--pairs` compares."""

import pytest

from tests.histories.pairs import choosing, reviews, search
from tests.histories.steps import Apply, Namespace, Secret

SEED = 1


@pytest.mark.random
@pytest.mark.slow
def test_the_offline_review_agrees_with_that_of_the_deployed_base():
    results = [search.run(SEED, number) for number in range(len(choosing.CHANGES))]

    assert not any(found for _, found in results), "\n".join(search.report(SEED, results))
    met = {it for traits, _ in results for it in traits}
    parts = "created", "removed", "updated", "public", "held weakened"
    assert met >= {f"review: {it}" for it in parts}
    assert met >= {f"target: {it}" for it in ("pangolin", "pangolin-api", "pihole")}


@pytest.mark.parametrize(
    ("base", "branch"),
    [
        ([Apply("red/a"), Namespace("red", {"sso": "true"})], [Namespace("red", {})]),
        (
            [Secret("red", "gone")],
            [Secret("red", "first"), Apply("red/a", {"password-secret-ref": "door"})],
        ),
    ],
    ids=["Namespace", "Secret"],
)
def test_both_reviews_count_what_the_branch_does_to_other_objects(base, branch):
    both = reviews.of(choosing.Pair(base, branch))

    assert ("created", "a.example.com", "") in both.deployed & both.offline
