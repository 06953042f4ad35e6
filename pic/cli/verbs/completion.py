"""Implements `pic completion`: prints the completion script of a shell."""

import argparse
from collections.abc import Mapping

import shtab

from pic.cli import common, naming
from pic.cli.verbs.help import list_topics

# The shell lists the stacks itself, because starting pic at each Tab would be slow. A shell expands
# what it offers, so only plain names pass.
_LIST_STACKS = (
    "command ls . stacks 2>/dev/null"
    r" | sed -n -e '/^Pulumi\.example\.yaml$/d' -e 's/^Pulumi\.\([A-Za-z0-9_.-]*\)\.yaml$/\1/p'"
)
_FUNCTIONS = {
    # After a flag that takes several paths, shtab would offer files in place of the next flag.
    "bash": f"""\
_pic_stacks() {{ compgen -W "$({_LIST_STACKS})" -- "$1"; }}
_pic_files() {{
  local word="${{COMP_WORDS[COMP_CWORD]}}"
  case "$word" in
    -*) compgen -W "${{current_option_strings[*]}}" -- "$word" ;;
    *) compgen -f -- "$1" ;;
  esac
}}""",
    "zsh": f"_pic_stacks() {{ compadd -- $({_LIST_STACKS}) }}",
    "fish": f"function _pic_stacks\n  {_LIST_STACKS}\nend",
}
_STACKS = {"bash": "_pic_stacks", "zsh": "_pic_stacks", "fish": "(_pic_stacks)"}
_FILES = {
    "bash": "_pic_files",
    "zsh": "_files",
    "fish": "(__fish_complete_path (commandline -ct))",
}


def add(verbs: common.Verbs) -> None:
    """Add the verb."""
    name = naming.get_program_name()
    verb = common.add_plain_verb(
        verbs,
        "completion",
        "Print a script that lets your shell complete verbs, flags, stacks, pages of the manual and"
        " file names. Save the script where your shell looks for completions. Save it again after"
        " you upgrade pic.",
        f"  {name} completion bash > ~/.local/share/bash-completion/completions/{name}\n"
        f'  {name} completion zsh > "${{fpath[1]}}/_{name}"\n'
        f"  {name} completion fish > ~/.config/fish/completions/{name}.fish",
    )
    verb.add_argument("shell", choices=("bash", "zsh", "fish"), help="your shell")
    verb.set_defaults(run=run, verbs=verbs.choices)


def run(options: argparse.Namespace, _environment: Mapping[str, str]) -> int:
    """Print the script."""
    for verb in options.verbs.values():
        for action in verb._actions:  # noqa: SLF001 - argparse has no public list of them
            _set_value_completion(action)
    print(shtab.complete(options.parser, options.shell, preamble=_FUNCTIONS[options.shell]))
    return 0


def _set_value_completion(action: argparse.Action) -> None:
    """Tell shtab which values to offer for an argument."""
    if action.dest == "stack":
        vars(action)["complete"] = _STACKS
    elif action.metavar in ("FILE", "PATH"):
        vars(action)["complete"] = _FILES
    elif action.dest == "topic":
        action.choices = list_topics()
