"""Chooses the state backend of a project, and records it where the Pulumi CLI finds it too."""

import re
from collections.abc import Iterator, Mapping
from pathlib import Path

from pic.backend import location, stores
from pic.cli.setup.questions import find_yes_no_problem, is_yes
from pic.core import wording
from pic.core.errors import SettingsError
from pic.settings import project_file
from pic.targets.base.setup import Ask, ask_until_valid

IN_FOLDER = "file://state"
SCHEMES = ("file", "s3", "gs", "azblob", "postgres", "https", "http")
QUESTION = """Pulumi needs a place for its state. This folder is enough for one person.
A team needs {}
Keep the state in this folder? """
URL_QUESTION = "URL of the state backend, such as s3://my-states/pic (Enter to decide later): "
IGNORED = """\
# The checkpoints are committed, so that a clone has the stacks. History, backups and locks are not.
!/.pulumi/
/.pulumi/*
!/.pulumi/meta.yaml
!/.pulumi/stacks/
*.attrs
*.bak
*.bak.*
"""
_CREDENTIAL = re.compile(
    r"://[^/@]*:[^@]*@|[?&][^=&]*(password|secret|token|sig)[^=&]*=", re.IGNORECASE
)


def choose(
    root: Path,
    named: str | None,
    environment: Mapping[str, str],
    ask: Ask,
    *,
    has_pipeline: bool = False,
) -> str:
    """Return the URL to record in the project; empty to record none. This writes nothing.

    Raises:
        SettingsError: The URL cannot go into the project.
    """
    url = named
    # A URL in the project would override a login that is only unreadable, as with a locked keyring.
    if not (url or is_configured(root, environment) or location.has_encrypted_login(environment)):
        # A pipeline cannot use a folder, so none is offered.
        url = (
            ask_until_valid(ask, URL_QUESTION, _find_url_problem)
            if has_pipeline
            else _ask_for_folder_or_url(root, ask)
        )
    if not url:
        return ""
    if problem := _find_url_problem(url):
        raise SettingsError([problem])
    if (recorded := project_file.read_backend(root)) not in ("", url):
        problem = "Pulumi.yaml names another state backend, which may have the state"
        raise SettingsError(
            [
                f"{problem}. Change backend.url there ({wording.format_command('help')}"
                " state#moving-a-stack)"
            ]
        )
    return "" if recorded else url


def _find_url_problem(url: str) -> str:
    scheme, _, place = url.partition("://")
    if scheme not in SCHEMES or not place:
        schemes = ", ".join(f"{supported}://" for supported in SCHEMES)
        return f"the URL of a state backend needs a path, and starts with one of {schemes}"
    if _CREDENTIAL.search(url):
        problem = "the URL has a credential, which would be committed with Pulumi.yaml"
        return (
            f"{problem}. Put the credential into the environment"
            f" ({wording.format_command('help')} state)"
        )
    return ""


def is_configured(root: Path, environment: Mapping[str, str]) -> bool:
    """Say whether Pulumi has a state backend in a project."""
    # With a token alone, the CLI takes Pulumi Cloud.
    return bool(
        location.find_backend_url(root, environment) or environment.get("PULUMI_ACCESS_TOKEN")
    )


def _ask_for_folder_or_url(root: Path, ask: Ask) -> str:
    # An existing project may have a state that only the variables of its pipeline name.
    is_new = not (root / project_file.NAME).exists()
    question = QUESTION.format(_describe_shared_backend()) + ("[Y/n] " if is_new else "[y/N] ")
    answer = ask_until_valid(
        ask,
        question,
        lambda typed: (_find_url_problem if "://" in typed else find_yes_no_problem)(typed),
    )
    if is_yes(answer) or (is_new and not answer):
        return IN_FOLDER
    return answer if "://" in answer else ask_until_valid(ask, URL_QUESTION, _find_url_problem)


def record_url(root: Path, url: str) -> Iterator[str]:
    """Write the URL into the project, make its folder if it has one, and yield lines to print.

    Raises:
        SettingsError: A file cannot be written.
    """
    store = stores.make_folder_store(url, root)
    try:
        if store:
            # The CLI does not make it.
            store.root.parent.mkdir(parents=True, exist_ok=True)
            ignore = store.root.parent / ".gitignore"
            if root in ignore.parents and not ignore.exists():
                ignore.write_text(IGNORED, encoding="utf-8")
        project_file.set_backend(root, url)
    except OSError as error:
        problem = f"{error.filename}: {error.strerror}. Correct that, and repeat this command"
        raise SettingsError([f"{problem} with --backend {url}"]) from error
    yield f"recorded the state backend {url} in {project_file.NAME}"


def describe_place(
    root: Path, environment: Mapping[str, str], *, has_schedule: bool
) -> Iterator[str]:
    """Say where the state goes, and why. Without a backend, `list_advice` says that instead."""
    if not is_configured(root, environment):
        return
    url = location.find_backend_url(root, environment)
    yield f"The state goes to {_name_place(url, project_file.read_backend(root), environment)}."
    if url.startswith(stores.FILE) and has_schedule:
        yield "  Only commands on this machine use it. The job has its own state."
    elif url.startswith(stores.FILE):
        yield f"  A team needs {_describe_shared_backend()}"


def _name_place(url: str, recorded: str, environment: Mapping[str, str]) -> str:
    if not url:
        return "Pulumi Cloud, because PULUMI_ACCESS_TOKEN is set"
    shown = location.format_url(url)
    variable = environment.get("PULUMI_BACKEND_URL", "")
    if recorded and variable not in ("", recorded):
        return f"{shown}, because PULUMI_BACKEND_URL overrides {project_file.NAME}"
    if recorded == IN_FOLDER:
        return "the folder state, and has no secrets. Commit it with the project"
    if recorded:
        return f"{shown}, as {project_file.NAME} says"
    if variable:
        return f"{shown}, as PULUMI_BACKEND_URL says"
    return f"{shown}, because Pulumi is logged in there"


def list_advice(root: Path, environment: Mapping[str, str], *, has_pipeline: bool) -> Iterator[str]:
    """Yield the lines of advice about the backend that is now in force."""
    if not is_configured(root, environment) and location.has_encrypted_login(environment):
        yield (
            "Your Pulumi login is encrypted, and pic could not find out its state backend. Run"
            " pulumi whoami to see why, or repeat this command with --backend URL"
        )
    elif has_pipeline and not is_configured(root, environment):
        yield (
            "The pipeline needs a state backend. Set PULUMI_BACKEND_URL to"
            f" {_describe_shared_backend()}"
        )
    elif not is_configured(root, environment):
        yield (
            f"{wording.name_local_deployer()} needs a state backend. Set PULUMI_BACKEND_URL,"
            f" or run {wording.format_stack_command('init')} --backend {IN_FOLDER} to"
            " keep the state in this folder"
        )
    if has_pipeline and location.find_backend_url(root, environment).startswith(stores.FILE):
        yield (
            "A pipeline cannot use a state in a folder, because each job would lose its changes."
            " For the jobs and for yourself, set PULUMI_BACKEND_URL to"
            f" {_describe_shared_backend()}"
        )


def _describe_shared_backend() -> str:
    return f"a shared backend, such as a bucket ({wording.format_command('help')} state)."
