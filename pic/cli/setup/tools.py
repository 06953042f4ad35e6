"""Offers to install the Pulumi CLI and its Kubernetes plugin. Only a yes downloads anything."""

from collections.abc import Iterator, Mapping

from pic.backend import installation
from pic.cli.setup.questions import confirm
from pic.core import wording
from pic.targets.base.setup import Ask


def install_missing(environment: Mapping[str, str], ask: Ask, *, agreed: bool) -> Iterator[str]:
    """Install the missing tools if the user agrees, and yield the lines for the user.

    Raises:
        EngineError: An installer failed.
    """
    cli = installation.find_cli(environment)
    has_plugin = installation.has_plugin(environment)
    needed = {"the Pulumi CLI": cli, "Pulumi's Kubernetes plugin": has_plugin}
    missing = " and ".join(name for name, found in needed.items() if not found)
    if not missing:
        return
    folder = installation.get_pulumi_home(environment)
    question = (
        f"{wording.name_local_deployer()} needs {missing}.\n"
        f"Download to {folder} with Pulumi's installer? [y/N] "
    )
    if not (agreed or confirm(ask, question)):
        yield (
            f"{wording.name_local_deployer()} needs {missing}. To install, run"
            f" {wording.format_stack_command('init')}"
            " --install-pulumi"
        )
        return
    if not cli:
        yield "downloading the Pulumi CLI"
        cli = installation.install_cli(environment)
        yield f"installed {cli}. pic finds it there, even if it is not on PATH"
    if not has_plugin:
        yield "downloading Pulumi's Kubernetes plugin"
        installation.install_plugin(cli, environment)
        yield "installed Pulumi's Kubernetes plugin"
