"""Implements `pic completion`: prints the completion script of a shell."""

import argparse
from collections.abc import Mapping

import shtab

from pic.cli import common


def add(verbs: common.Verbs) -> None:
    """Add the verb."""
    verb = common.add_plain(
        verbs,
        "completion",
        "Print a script with which a shell completes the verbs and flags of pic. Save it where"
        " your shell looks for such scripts, and again after an upgrade of pic.",
        "  pic completion bash > ~/.local/share/bash-completion/completions/pic\n"
        '  pic completion zsh > "${fpath[1]}/_pic"\n'
        "  pic completion fish > ~/.config/fish/completions/pic.fish",
    )
    verb.add_argument("shell", choices=("bash", "zsh", "fish"), help="your shell")
    verb.set_defaults(run=run)


def run(options: argparse.Namespace, _environment: Mapping[str, str]) -> int:
    """Print the script."""
    print(shtab.complete(options.parser, options.shell))
    return 0
