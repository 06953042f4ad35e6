"""Keeps the abbreviations of flags that a release took, and that later flags made ambiguous."""

from collections.abc import Sequence

_EXPECT = dict.fromkeys(("--e", "--ex", "--exp"), "--expect-no-changes")
_REMOVED = dict.fromkeys(("--r", "--re"), "--removed")
_EXCLUDE = dict.fromkeys(("--e", "--ex"), "--exclude")
_BY_VERB = {
    "diff": _EXPECT
    | _REMOVED
    | dict.fromkeys(("--ren", "--rend", "--rende"), "--render")
    | dict.fromkeys(("--b", "--ba", "--bas"), "--base")
    | dict.fromkeys(("--c", "--co"), "--config"),
    "doctor": {"--s": "--stack"},
    "explain": _EXCLUDE,
    "init": {"--c": "--config", "--s": "--stack", "--t": "--tunnel-namespace"},
    "page": dict.fromkeys(("--q", "--qu", "--qui"), "--quiet"),
    "plan": _EXCLUDE | dict.fromkeys(("--c", "--co"), "--config"),
    "preview": _EXPECT | _REMOVED,
    "status": {"--p": "--probe", "--w": "--wait", "--wa": "--wait"},
    "up": {"--a": "--acknowledge", "--c": "--config"}
    | dict.fromkeys(("--l", "--lo", "--log", "--log-"), "--log-format"),
    "watch": dict.fromkeys(("--p", "--pa", "--pag"), "--page")
    | dict.fromkeys(("--n", "--no", "--no-"), "--no-leader-elect"),
}


def expand_flags(argv: Sequence[str]) -> list[str]:
    """Return a command line in which each such abbreviation is the flag that it meant."""
    meant = _BY_VERB.get(argv[0], {}) if argv else {}
    end = argv.index("--") if "--" in argv else len(argv)
    parts = (argument.partition("=") for argument in argv[:end])
    return [*(meant.get(flag, flag) + sign + value for flag, sign, value in parts), *argv[end:]]
