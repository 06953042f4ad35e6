"""Provides a cluster with an ingress controller and a Gateway, and an empty organisation."""

import pytest

from tests.support.homelab import Homelab


@pytest.fixture
def lab(tmp_path):
    made = Homelab(tmp_path)
    made.install_controller()
    made.install_gateway()
    return made
