"""Tests that a stack file's merge keys are resolved as Pulumi resolves them."""

import pytest
import yaml

from pic.settings.pulumi_yaml import PulumiLoader


def load(text):
    return yaml.load(text, PulumiLoader)  # noqa: S506 - it derives from the safe loader


def test_an_own_key_wins_and_then_the_first_merged_map():
    text = "<<: [{a: first, b: first}, {b: second, c: second, <<: {d: nested}}]\na: own"

    assert load(text) == {"a": "own", "b": "first", "c": "second", "d": "nested"}


def test_only_a_map_can_be_merged():
    with pytest.raises(yaml.YAMLError, match="needs a map"):
        load("<<: text")
