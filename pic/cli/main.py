"""Parses the command line, runs a verb, and turns its errors into messages and exit codes."""

import argparse
import codecs
import io
import os
import re
import shlex
import sys
import textwrap
import traceback
from collections.abc import Iterable, Mapping, Sequence
from difflib import get_close_matches
from importlib import import_module
from itertools import pairwise
from types import ModuleType
from typing import Any, NoReturn

from pic.cli import abbreviations, exits, naming, renderers
from pic.cli.verbs import GROUPS, SUMMARIES
from pic.core import logs, windows, wording
from pic.core.errors import EXIT_CODES, INTERRUPTED, PicError, RefusedError, SettingsError
from pic.core.logs import LogFormat
from pic.core.version import installed_version
from pic.report.advice import pages
from pic.report.layout import wrapping

DESCRIPTION = """\
Expose Kubernetes Ingresses through Pangolin, and in the local DNS of Pi-hole.

pic reads the Ingresses of a cluster and works out which hosts Pangolin should
serve. It shows what would change, holds risky changes until you approve them,
and deploys the rest with Pulumi. pic talks to Pangolin through the Integration
API, or through a Pangolin operator in the cluster."""
# These start the engine, read its backend, or write the shell scripts of its plugins.
UNIX_VERBS = ("init", "doctor", "preview", "up", "history", "drift", "watch", "destroy")
# As in kubectl and Pulumi. Every verb that has the long flag has the short one too.
SHORT_FLAGS = {"--stack": "-s", "--namespace": "-n", "--output": "-o", "--yes": "-y"}


class UsageError(Exception):
    """The command line is invalid.

    Attributes:
        prog: The command, such as `pic plan`.
        usage: Its usage lines.
    """

    def __init__(self, prog: str, usage: str, message: str) -> None:
        self.prog = prog
        self.usage = usage
        super().__init__(message)


class Parser(argparse.ArgumentParser):
    """Raises an error for invalid usage, where argparse would print it and exit."""

    verb: argparse.ArgumentParser | None = None
    argv: Sequence[str] = ()

    def add_argument(self, *names: str, **details: Any) -> argparse.Action:
        """Add an argument, with its short flag if there is one."""
        short = [SHORT_FLAGS[it] for it in names if it in SHORT_FLAGS]
        return super().add_argument(*dict.fromkeys([*short, *names]), **details)

    def error(self, message: str) -> NoReturn:
        """Raise the message of argparse.

        Raises:
            UsageError: Always.
        """
        raise UsageError(self.prog, self.format_usage(), self._with_nearest(message))

    def _with_nearest(self, message: str) -> str:
        if verb := re.match(r"argument VERB: invalid choice: '(.*?)'", message):
            return self._without_verb(verb[1])
        if self.verb and (flag := re.match(r"unrecognized arguments: .*?(--[\w-]+)", message)):
            if flag[1] == "--dry-run":
                return f"there is no flag --dry-run. {_dry_run(self.verb)}"
            known = _long_flags(self.verb)
            return message + (_as_setting(flag[1], known) or _nearest(flag[1], known))
        return message

    def _without_verb(self, argument: str) -> str:
        later = [it for it in self.argv if it in SUMMARIES]
        if later and self.argv[0].startswith("-"):
            rest = list(self.argv)
            rest.remove(later[0])
            return (
                "the verb comes before the flags. Run"
                f" {wording.command(later[0], shlex.join(rest))}"
            )
        if hint := _habit(argument):
            return f"there is no verb {argument}. {hint}"
        listing = f". Run {wording.command('--help')} for a list of the verbs"
        advice = _nearest(argument, SUMMARIES) or listing
        return f"there is no verb {argument}{advice}"


def epilog() -> str:
    """Return the first steps and the exit codes, for `pic --help`."""
    pic = wording.current().program
    lines = [
        "first steps:",
        f"  {pic} init --stack prod      create a stack for the current cluster",
        f"  {pic} doctor --stack prod    check that everything is in place",
        f"  {pic} diff --stack prod      show what a deployment would change",
        f"  {pic} up --stack prod        deploy the changes",
        "",
        f"Run {pic} VERB --help for the flags and examples of a verb, and {pic} help for guides.",
        "",
        "exit codes:",
        *(f"  {code:<4} {meaning}" for code, meaning in EXIT_CODES.items()),
    ]
    return "\n".join(lines)


def _habit(argument: str) -> str:
    """Return what to run in place of another tool's verb; empty if the word is none."""
    pic = wording.current().program
    match argument:
        case "apply" | "deploy":
            return f"To deploy, run {pic} up. To look first, run {pic} diff"
        case "get" | "list" | "ls":
            return f"To list the hosts, run {pic} status"
        case "describe":
            return f"To see the details of a host, run {pic} explain HOST"
        case "delete":
            return f"To remove a host, delete its Ingress and run {pic} up"
        case "approve" | "accept" | "ack":
            # In a project without a watcher, that verb names the command that works there.
            return f"To approve a held change, run {pic} acknowledge DIGEST"
        case _:
            return ""


def _long_flags(verb: argparse.ArgumentParser) -> list[str]:
    """Return the long flags that the help of a verb lists. Its text may have colours."""
    actions = verb._actions  # noqa: SLF001 - argparse has no public name for it
    listed = (it for it in actions if it.help != argparse.SUPPRESS)
    return [flag for it in listed for flag in it.option_strings if flag.startswith("--")]


def _dry_run(verb: argparse.ArgumentParser) -> str:
    if verb.prog.endswith(" destroy"):
        return f"{verb.prog} lists what it would delete, and waits for your approval"
    return f"To see what {wording.command('up')} would change, run {wording.command('diff')}"


def _as_setting(flag: str, known: Sequence[str]) -> str:
    """Return how to pass the setting that an unknown flag names; empty if it names none."""
    from pic.settings.parse import setting_meant  # noqa: PLC0415 - only a wrong flag needs it

    key = setting_meant(flag) if "--config" in known else ""
    return key and f". pic:{key} is a setting. To set it for this run, use --config {key}=VALUE"


def _nearest(argument: str, known: Iterable[str]) -> str:
    near = get_close_matches(argument, known, n=1, cutoff=0.7)
    return f". Did you mean {near[0]}?" if near else ""


class _Version(argparse.Action):
    """Prints the version. The action of argparse would need it at each start, which takes time."""

    def __call__(self, parser: argparse.ArgumentParser, *_: object, **__: object) -> NoReturn:
        print(f"pic {installed_version()}")
        parser.exit()


def _group(title: str) -> str:
    """Return a group of verbs as `pic --help` shows it."""
    lines = (
        textwrap.fill(summary, 80, initial_indent=f"  {name:<13}", subsequent_indent=" " * 15)
        for name, summary in GROUPS[title].items()
    )
    return "\n".join([f"{title}:", *lines])


def parser(argv: Sequence[str]) -> Parser:
    """Return the parser of a command line.

    Only the verb that it names is loaded: the others would take most of the time of `pic --help`.
    """
    chosen = next((argument for argument in argv if not argument.startswith("-")), "")
    # After a verb, every word is for that verb: nothing can show the others.
    alone = chosen in SUMMARIES and chosen == argv[0] and chosen != "completion"
    top = Parser(
        prog=naming.invoked(),
        usage="%(prog)s [-h] [--version] VERB ...",
        description=None if alone else "\n\n".join([DESCRIPTION, *map(_group, GROUPS)]),
        epilog=epilog(),
        formatter_class=argparse.RawDescriptionHelpFormatter,
    )
    # argparse cannot group verbs, so its own list is hidden. But shtab completes nothing hidden.
    listed = None if chosen == "completion" else argparse.SUPPRESS
    verbs = top.add_subparsers(
        prog=top.prog, dest="verb", required=True, metavar="VERB", help=listed
    )
    for name, summary in SUMMARIES.items():
        if chosen in (name, "completion"):
            import_module(f"pic.cli.verbs.{name}").add(verbs)
        elif not alone:
            verbs.add_parser(name, help=summary)
    top.add_argument("--version", action=_Version, nargs=0, help="print the version of pic")
    top.set_defaults(parser=top)
    top.verb = verbs.choices.get(chosen)
    top.argv = argv
    return top


def main(
    arguments: Sequence[str] | None = None, environment: Mapping[str, str] | None = None
) -> int:
    """Run a command line and return its exit code. An expected error is one clear message.

    Args:
        arguments: The words after `pic`; None takes those of this process.
        environment: The environment variables; None takes those of this process.
    """
    argv = abbreviations.spelled_out(sys.argv[1:] if arguments is None else arguments)
    if environment is None:
        environment = os.environ
    if naming.invoked() != naming.FIRST:
        environment = {**environment, wording.PROGRAM_VARIABLE: naming.invoked()}
    with wording.using(wording.Renderer(program=naming.invoked())), exits.quiet_memory_errors():
        return _parse_and_run(argv, environment)


def _parse_and_run(argv: Sequence[str], environment: Mapping[str, str]) -> int:
    if not argv:
        parser(argv).print_help(sys.stderr)
        return SettingsError.exit_code
    try:
        options = parser(argv).parse_args(argv)
    except UsageError as error:
        return _report_usage(error, argv)
    if isinstance(sys.stdout, io.TextIOWrapper):
        # The encoding of a terminal may lack the arrows in a report. That must not fail a run.
        codecs.register_error("pic-plain", _plain)
        sys.stdout.reconfigure(errors="pic-plain")
    logs.configure(_log_format(options.log_format), logs.INFO, wrap=wrapping.of_message)
    code = _run(options, environment)
    # The last line of a log for programs is the error itself (docs/monitoring.md).
    if code and options.verbose and not options.log_format:
        _explain(code)
    return code


def _explain(code: int) -> None:
    """Say which pages explain an exit code."""
    for link in pages.of_exit_code(code):
        logs.log(logs.INFO, f"exit code {code}: {link}")


def _report_usage(error: UsageError, argv: Sequence[str]) -> int:
    # The flags are not parsed, so the words themselves must say whether to log.
    log_format = next((entry for entry in LogFormat if _selects(entry, argv)), None)
    if log_format is None:
        message = wrapping.of_message(f"{error.prog}: error: {error}", logs.columns(sys.stderr))
        print(f"{error.usage}{message}", file=sys.stderr)
        if "--verbose" in argv:
            logs.configure(None, logs.INFO)
            _explain(SettingsError.exit_code)
    else:
        logs.configure(log_format, logs.INFO)
        logs.log(logs.ERROR, f"{error.prog}: {error}", exit_code=SettingsError.exit_code)
    return SettingsError.exit_code


def _selects(log_format: LogFormat, argv: Sequence[str]) -> bool:
    in_two_arguments = ("--log-format", log_format) in pairwise(argv)
    return in_two_arguments or f"--log-format={log_format}" in argv


def _log_format(value: str | None) -> LogFormat | None:
    return LogFormat(value) if value else None


def _plain(error: UnicodeError) -> tuple[str | bytes, int]:
    """Write pic's own signs in ASCII, and any other character as an escape."""
    if not isinstance(error, UnicodeEncodeError):
        raise error
    text = error.object[error.start : error.end].translate(_IN_ASCII)
    return text.encode("ascii", "backslashreplace").decode(), error.end


_IN_ASCII = str.maketrans({"→": "->", "…": "...", "·": "-"})


def _run(options: argparse.Namespace, environment: Mapping[str, str]) -> int:
    try:
        renderers.choose(options, environment)
        if options.verb in UNIX_VERBS:
            windows.refuse(f"{naming.invoked()} {options.verb}")
        exit_code: int = options.run(options, environment)
        sys.stdout.flush()
    except PicError as error:
        digest = error.digest if isinstance(error, RefusedError) else ""
        exits.fail(options, exits.message_of(error, options), error.exit_code, digest)
        return error.exit_code
    except BrokenPipeError:
        # The reader, such as `head`, has closed the pipe. Python would flush into it at exit.
        os.dup2(os.open(os.devnull, os.O_WRONLY), sys.stdout.fileno())
        return 0
    except MemoryError as error:
        # The frames hold what has filled the memory.
        traceback.clear_frames(error.__traceback__)
        message = "out of memory. Give pic more memory, or let it read fewer objects"
        exits.fail(options, message, SettingsError.exit_code)
        return SettingsError.exit_code
    except KeyboardInterrupt:
        exits.fail(options, "interrupted", INTERRUPTED)
        return INTERRUPTED
    except Exception:
        if not options.log_format:
            raise
        logs.log(logs.ERROR, "unexpected error", error=traceback.format_exc(), exit_code=1)
        return 1
    return exit_code


class _Command(ModuleType):
    """Lets this module be called: the command of the first release calls `pic.cli.main()`."""

    __call__ = staticmethod(main)


sys.modules[__name__].__class__ = _Command
