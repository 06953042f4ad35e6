"""Tests that the real engine finds pic's providers in a project that does not name them."""

import json
import shutil
from concurrent.futures import ThreadPoolExecutor

from dev.harness.workspace import bare_workspace
from dev.pangolin_api import Pangolin
from dev.pihole import PiHole
from pic.backend import installation, plugins
from pic.model.resource_types import PUBLIC_TYPE
from pic.targets.pangolin_api.client.connection import KEY
from pic.targets.pangolin_api.provider import inputs
from tests.support.pangolin_client import wanted

PROJECT = "name: infra\nruntime: {name: python, options: {toolchain: pip, virtualenv: .venv}}\n"
PROGRAM = f"""import json, os
import pulumi
from pic.backend import plugins
declared = json.load(open("declared.json"))
options = pulumi.ResourceOptions(version=plugins.install(plugins.MODULES, os.environ))
pulumi.ProviderResource("pihole", "pihole", declared["pihole"], options)
provider = pulumi.ProviderResource("pangolin", "pangolin", declared["pangolin"], options)
options = pulumi.ResourceOptions(provider=provider)
pulumi.CustomResource("{PUBLIC_TYPE}", "web", declared["host"], options)
"""


def test_a_stack_is_deployed_and_destroyed_on_machines_without_the_plugins(tools):
    extra = {"PULUMI_STACK": "dev", "PULUMI_DISABLE_AUTOMATIC_PLUGIN_ACQUISITION": "true"}
    with (
        Pangolin() as server,
        PiHole() as pihole,
        bare_workspace(tools, tools.bin / "none", **extra, **{KEY: server.key}) as project,
    ):
        declared = {
            "pihole": {"url": pihole.url},
            "pangolin": {"url": server.url, "org": "home"},
            "host": {**inputs.encode(wanted()), "object": "apps/web"},
        }
        (project.path / "declared.json").write_text(json.dumps(declared))
        (project.path / "Pulumi.yaml").write_text(PROJECT)
        (project.path / "__main__.py").write_text(PROGRAM)
        environment = project.environment()
        # Another package of the same name, which the engine must not start for pic.
        theirs = installation.get_pulumi_home(environment) / "plugins/resource-pangolin-v0.0.1"
        theirs.mkdir(parents=True)
        (theirs / "pulumi-resource-pangolin").write_text("theirs")

        def forget():
            for package in plugins.MODULES:
                shutil.rmtree(plugins.get_launcher_path(package, environment).parent)

        project.pulumi("stack", "init", "dev", "--no-select")
        assert "warning" not in project.pulumi("up", "--yes", "--skip-preview")
        assert len(server.store.resources) == 1

        forget()
        project.pulumi("preview", "--expect-no-changes")

        forget()
        with ThreadPoolExecutor() as pool:
            # The Python that installs is gone, so that of the project has to do.
            list(pool.map(lambda it: plugins.install(plugins.MODULES, environment, it), "abc"))
        # A module of the project must not hide Python's own from the provider.
        (project.path / "asyncio.py").write_text("raise SystemExit(1)")
        project.pulumi("destroy", "--yes", "--skip-preview")

        assert not server.store.resources
        assert (theirs / "pulumi-resource-pangolin").read_text() == "theirs"
