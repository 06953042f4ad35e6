"""Tests what pic says about classes that are not its own."""

import pytest

from pic.model.ingress import IngressClass
from pic.model.notices import Ignored
from pic.planning.sources.selection import explain_ignored_class, guess_intended_class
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
    assert guess_intended_class(name, (), Settings()) == meant


def test_a_class_that_the_cluster_has_is_not_misspelt() -> None:
    classes = (IngressClass("pangolim", default=False),)

    assert guess_intended_class("pangolim", classes, Settings()) == ""


def test_a_pattern_that_begins_with_few_characters_means_no_class() -> None:
    settings = Settings(ingress_classes=("ng*", "*"))

    assert guess_intended_class("nh-x", None, settings) == ""


def test_the_reason_names_our_classes() -> None:
    other, none, misspelt = (
        explain_ignored_class(it, (), Settings()) for it in ("nginx", "", "pangolim")
    )

    assert [other.reason, none.reason, misspelt.reason] == [
        Ignored.OTHER_CLASS,
        Ignored.NO_CLASS,
        Ignored.MISSPELT_CLASS,
    ]
    assert says(other.message, "nginx", "pangolin", "pangolin-*")
    assert says(none.message, "pangolin", "pangolin-*")
    assert says(misspelt.message, "pangolim", "pangolin")
