"""A program that inherits the environment of a test finds no cluster."""

import os

import pytest

from dev.setup import programs
from pic.cluster import connection
from pic.core.errors import ClusterError
from pic.settings.parse import Settings
from tests.support.helm import HelmError, helm


def test_pic_finds_no_cluster():
    with pytest.raises(ClusterError, match="this-test-has-no-cluster"):
        connection.connect(Settings(), os.environ)


@pytest.mark.parametrize("program", [programs.helm, programs.helm3], ids=["helm", "helm3"])
def test_helm_finds_no_cluster(program):
    with pytest.raises(HelmError, match="this-test-has-no-cluster"):
        helm("list", program=program)
