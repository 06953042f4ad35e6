import copy

import pytest

from pic.model.ingress import Rule
from pic.model.ports import Port


@pytest.mark.parametrize(("host", "port"), [("tcp:5432", Port("tcp", 5432)), ("a.example", None)])
def test_a_value_and_its_copy_have_the_port_that_their_host_names(host, port):
    rule = Rule(host, ())

    assert rule.port == copy.deepcopy(rule).port == port
