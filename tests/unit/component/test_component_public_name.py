import subprocess
import sys
from importlib import resources
from typing import get_args

import pulumi
import pytest

import pic
from pic.model.access_control.policy import AccessLevel
from pic.report import hosts_output
from tests.support.deployed import A, wanted


def test_importing_pic_loads_nothing_else():
    code = "import sys; old = set(sys.modules); import pic; print(*set(sys.modules) - old)"

    assert subprocess.check_output([sys.executable, "-c", code], text=True).split() == ["pic"]


def test_exposure_is_a_component():
    assert issubclass(pic.Exposure, pulumi.ComponentResource)


def test_the_type_of_a_host_has_the_keys_of_the_output():
    host, port = hosts_output.serialise_hosts([wanted(A), wanted("tcp:15432")]).values()

    assert host.keys() == pic.Host.__required_keys__
    assert port.keys() == pic.Host.__annotations__.keys()


def test_another_name_is_missing_as_usual():
    with pytest.raises(AttributeError, match="Exposed"):
        _ = pic.Exposed


def test_the_package_says_that_it_is_typed():
    assert resources.files(pic).joinpath("py.typed").is_file()


def test_the_type_of_access_has_each_value_of_the_output():
    assert set(get_args(pic.Access)) == {*AccessLevel, hosts_output.UNKNOWN}
