"""Checks who may visit the hosts of the program. Run it with `python -m unittest`."""

import runpy
import unittest
from pathlib import Path

import pulumi


class Mocks(pulumi.runtime.Mocks):
    def new_resource(self, args):
        # A cluster names the objects that have no name, and other objects refer to that name.
        metadata = {"name": args.name, **args.inputs.get("metadata", {})}
        return args.name, {**args.inputs, "metadata": metadata}

    def call(self, _args):
        return {}


class Hosts(unittest.TestCase):
    @pulumi.runtime.test
    def test_the_shop_has_a_login(self):
        pulumi.runtime.set_mocks(Mocks())
        program = runpy.run_path(Path(__file__).with_name("__main__.py"))

        def check(hosts):
            assert hosts["shop.example.com"]["access"] == "login"

        return program["exposure"].hosts.apply(check)
