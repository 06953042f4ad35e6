"""Says who deploys, with which commit and in which job, as the environment of a pipeline has it.

The engine keeps it with each deployment, as the message of the update. `pic history` reads it back.
"""

import re
from collections.abc import Mapping, Sequence
from typing import NamedTuple
from urllib.parse import urlsplit, urlunsplit

from pic.core.text import clip_text, make_visible

# An environment can hold anything. A message of the engine is an argument of a process.
LONGEST = 200
HEAD = "pic"
_LINE = re.compile(r"(Actor|Commit|Pipeline|Acknowledged): (.+)")

# The variables of GitHub Actions, GitLab CI and a shell, the first that is set counts.
ACTORS = ("PIC_ACTOR", "GITHUB_ACTOR", "GITLAB_USER_LOGIN", "USER", "LOGNAME")
COMMITS = ("PIC_COMMIT", "GITHUB_SHA", "CI_COMMIT_SHA")
PIPELINES = ("PIC_PIPELINE", "CI_JOB_URL", "BUILD_URL")


class Provenance(NamedTuple):
    """Who deployed which commit in which pipeline, with which approvals; empty where unknown."""

    actor: str = ""
    commit: str = ""
    pipeline: str = ""
    acknowledged: str = ""


def read_from_environment(environment: Mapping[str, str], acknowledged: str = "") -> Provenance:
    """Return the actor, commit and pipeline of this run, from environment variables.

    Args:
        environment: The environment of this process.
        acknowledged: The digests that were acknowledged, with commas.
    """
    return Provenance(
        _find_first_value(environment, ACTORS),
        _find_first_value(environment, COMMITS),
        _without_login(
            _find_first_value(environment, PIPELINES) or _format_github_run_url(environment)
        ),
        _sanitise_value(acknowledged),
    )


def format_message(provenance: Provenance) -> str:
    """Return the message that Pulumi stores with an update; empty if nothing is known."""
    pairs = zip(("Actor", "Commit", "Pipeline", "Acknowledged"), provenance, strict=True)
    lines = [f"{name}: {value}" for name, value in pairs if value]
    return "\n".join([HEAD, "", *lines]) if lines else ""


def parse_message(text: str, metadata: Mapping[str, str]) -> Provenance:
    """Return the provenance of an earlier update, from its entry in Pulumi's history.

    Args:
        text: The message of the update. It is ignored unless pic wrote it.
        metadata: What the engine itself has noted about git and the job.
    """
    lines = text.splitlines() if text.startswith(f"{HEAD}\n") else []
    fields = {match[1]: match[2] for line in lines if (match := _LINE.fullmatch(line))}
    return Provenance(
        fields.get("Actor") or _find_first_value(metadata, ("git.committer", "git.author")),
        fields.get("Commit") or _find_first_value(metadata, ("git.head",)),
        fields.get("Pipeline") or _find_first_value(metadata, ("ci.build.url", "ci.system")),
        fields.get("Acknowledged", ""),
    )


def _format_github_run_url(environment: Mapping[str, str]) -> str:
    """Return the URL of the current run of GitHub Actions; empty outside GitHub Actions."""
    names = ("GITHUB_SERVER_URL", "GITHUB_REPOSITORY", "GITHUB_RUN_ID")
    server, repository, run = (environment.get(name, "") for name in names)
    return f"{server}/{repository}/actions/runs/{run}" if server and repository and run else ""


def _find_first_value(values: Mapping[str, str], names: Sequence[str]) -> str:
    """Return the first value that is set under any of the names, shortened; empty for none."""
    return next((_sanitise_value(values[name]) for name in names if values.get(name)), "")


def _sanitise_value(text: str) -> str:
    """Return a text with its control characters made visible, cut to `LONGEST` characters."""
    return clip_text(make_visible(text.strip()), LONGEST, gap="")


def _without_login(url: str) -> str:
    """Return a URL without its user name and password; empty if it is not a valid URL."""
    try:
        parts = urlsplit(url)
    except ValueError:
        return ""
    return urlunsplit(parts._replace(netloc=parts.netloc.rpartition("@")[2]))
