"""Implements `pic completion`: prints the completion script of a shell."""

import argparse
from collections.abc import Mapping

import shtab

from pic.cli import common, naming


def add(verbs: common.Verbs) -> None:
    """Add the verb."""
    name = naming.invoked()
    verb = common.add_plain(
        verbs,
        "completion",
        "Print a script with which a shell completes the verbs and flags of pic. Save it where"
        " your shell looks for such scripts, and again after an upgrade of pic.",
        f"  pic completion bash > ~/.local/share/bash-completion/completions/{name}\n"
        f'  pic completion zsh > "${{fpath[1]}}/_{name}"\n'
        f"  pic completion fish > ~/.config/fish/completions/{name}.fish",
    )
    verb.add_argument("shell", choices=("bash", "zsh", "fish"), help="your shell")
    verb.set_defaults(run=run)


def run(options: argparse.Namespace, _environment: Mapping[str, str]) -> int:
    """Print the script."""
    print(shtab.complete(options.parser, options.shell))
    return 0
