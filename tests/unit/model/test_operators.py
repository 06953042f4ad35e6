"""Tests which finalizers pic knows the owner of."""

from pic.model import operators
from pic.model.ingress import Deletion
from pic.planning.sources import deletions
from tests.support.wording import says

FINALIZERS = ("resource.pangolin.io/finalizer", "example.org/x")


def test_a_finalizer_of_the_operator_is_named_with_its_owner() -> None:
    known, other = operators.describe_finalizers(FINALIZERS)

    assert says(known, FINALIZERS[0])
    assert other == FINALIZERS[1]


def test_a_deletion_that_is_stuck_names_its_finalizers_and_their_operator() -> None:
    description = deletions.describe_deletion(
        Deletion("2026-01-01T00:00:00Z", finalizers=FINALIZERS)
    )

    assert says(description, "2026-01-01T00:00:00Z", *operators.describe_finalizers(FINALIZERS))
