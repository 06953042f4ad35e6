"""Recognises values in a Secret that stand for a password, but are not the password. No I/O.

Pangolin would take such a text as it is. Visitors who know the password would be refused, and
whoever can read the hash or the placeholder, often in Git, would get in. Each pattern is narrow,
so that a real password with a `$` or a `<` passes.
"""

import re

_HASH = re.compile(
    r"""(?:[^:\s]+:)?  # the user of a line of htpasswd
    (?: \$+ (?:apr1 | 2[abxy]?\$+\d\d | argon2(?:id|i|d) | scrypt | pbkdf2[-\w]*) \$ \S+
      | \$+ (?:[1567] | g?y | sha1 | md5) \$ \S* \$ [./A-Za-z0-9]{20,}
      | pbkdf2_sha\d+ \$ \S+
      | \{ (?i:s?sha\d* | s?md5 | b?crypt | argon2\w* | pbkdf2[-\w]*) \} \S{8,}
    )(?:\n.*)*""",
    re.VERBOSE | re.ASCII,
)
_ENCRYPTED = re.compile(r"ENC\[\w+,|\$ANSIBLE_VAULT;|-----BEGIN (?:AGE ENCRYPTED FILE|PGP MESSAGE)")
_PLACEHOLDER = re.compile(
    r"""\$+\{ [A-Za-z_][\w.]* (?:[-:=?][^{}]*)? \}  # envsubst and Flux
    | .{0,100} \$\{ [A-Z][A-Z0-9_]{3,} \} .*
    | \$\( [A-Za-z_]\w* \)  # Kubernetes and kustomize
    | \$ (?:[A-Z0-9]+_)* (?:PASS(?:WORD)? | PWD | PIN(?:CODE)? | USER(?:NAME)? | SECRET) (?:_\w+)?
    | \$?\{\{ .* \}\} | <no\ value> | %!\w\(.*\)  # templates of Go and of pipelines
    | \#\{ [A-Za-z_][\w.]* \}\#?  # Azure DevOps and Octopus
    | <path:.+\#.+> | <[A-Za-z][-A-Za-z_\ ]*>  # argocd-vault-plugin, and examples
    | ref\+\w+://.+ | op://.+/.+ | vault:.+\#.+  # vals, 1Password and Bank-Vaults
    """,
    re.VERBOSE | re.ASCII,
)
# Enough to recognise each of them. A Secret may have a megabyte.
_LONGEST = 1024


def is_hash(value: str) -> bool:
    """Say whether a value is the hash of a password, or a file of htpasswd."""
    return bool(_HASH.fullmatch(value[:_LONGEST].replace("\r", "").strip()))


def describe_flaw(value: str) -> str:
    """Return why a value is not clear text, with the remedy; empty for clear text."""
    start = value[:_LONGEST].strip()
    if is_hash(value):
        return (
            "is a hash, which visitors would have to type in place of the password, so write the"
            " value in clear text"
        )
    if _ENCRYPTED.match(start):
        return (
            "is still encrypted, so have SOPS or your other tool decrypt it to clear text before"
            " it is applied"
        )
    if _PLACEHOLDER.fullmatch(start):
        return (
            "is a placeholder that no tool has filled in, so check the tool that should replace it,"
            " or write the value in clear text"
        )
    return ""
