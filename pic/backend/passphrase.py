"""Lets a stack do without a passphrase: pic stores no secret in the state.

No secrets provider of the CLI works without a key service or a passphrase, but the passphrase may
be empty. The CLI checks it against the salt of an existing stack, and leaves that salt alone.
"""

from collections.abc import Mapping

from pic.core import file_variables

VARIABLE = "PULUMI_CONFIG_PASSPHRASE"
FILE_VARIABLE = file_variables.PASSPHRASE
INCORRECT = "incorrect passphrase"
MISSING = f"passphrase must be set with {VARIABLE} or {FILE_VARIABLE} environment variables"


def make_variables(environment: Mapping[str, str]) -> dict[str, str]:
    """Return the variables for an empty passphrase; none if the environment has a passphrase."""
    if VARIABLE in environment or environment.get(FILE_VARIABLE):
        return {}
    # If only the state has a salt, the CLI would otherwise replace it with a new one.
    return {VARIABLE: "", "PULUMI_FALLBACK_TO_STATE_SECRETS_MANAGER": "true"}


def is_missing(complaint: str, environment: Mapping[str, str]) -> bool:
    """Say whether the CLI has refused the empty passphrase of a user who gave none."""
    return INCORRECT in complaint and is_empty(environment)


def is_empty(environment: Mapping[str, str]) -> bool:
    """Say whether pic runs the CLI with an empty passphrase."""
    return not any(map(environment.get, (VARIABLE, FILE_VARIABLE)))
