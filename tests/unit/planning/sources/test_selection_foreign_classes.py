"""Tests what pic says about classes that are not its own."""

import pytest

from pic.model.ingress import IngressClass
from pic.model.notices import Ignored
from pic.planning.sources.selection import ForeignClasses
from pic.settings.parse import Settings
from tests.support.wording import says


@pytest.mark.parametrize(
    ("name", "meant"),
    [
        ("pangolim", "pangolin"),
        ("pangoiln", "pangolin"),
        ("Pangolin", "pangolin"),
        ("pangolin-", "pangolin"),
        ("pangolim-eu", "pangolin-eu"),
        ("pangolin_eu", "pangolin-eu"),
        ("nginx", ""),
        ("penguin", ""),
        ("pango", ""),
    ],
)
def test_a_class_that_is_almost_ours_is_named(name: str, meant: str) -> None:
    assert ForeignClasses((), Settings()).near(name) == meant


def test_a_class_that_the_cluster_has_is_not_misspelt() -> None:
    classes = (IngressClass("pangolim", default=False),)

    assert ForeignClasses(classes, Settings()).near("pangolim") == ""


def test_a_pattern_that_begins_with_few_characters_means_no_class() -> None:
    settings = Settings(ingress_classes=("ng*", "*"))

    assert ForeignClasses(None, settings).near("nh-x") == ""


def test_the_reason_names_our_classes() -> None:
    classes = ForeignClasses((), Settings())

    other, none, misspelt = map(classes.stop, ("nginx", "", "pangolim"))

    assert [other.reason, none.reason, misspelt.reason] == [
        Ignored.OTHER_CLASS,
        Ignored.NO_CLASS,
        Ignored.MISSPELT_CLASS,
    ]
    assert says(other.message, "nginx", "pangolin", "pangolin-*")
    assert says(none.message, "pangolin", "pangolin-*")
    assert says(misspelt.message, "pangolim", "pangolin")
