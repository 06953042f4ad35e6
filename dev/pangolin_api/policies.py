"""Describes who may pass: the three places where Pangolin keeps it, and what the proxy uses."""

from dataclasses import dataclass, field

from dev.pangolin_api.messages import Row

FLAGS = ("sso", "emailWhitelistEnabled", "applyRules", "skipToIdpId")
LOCKS = ("passwordId", "pincodeId", "headerAuthId")


@dataclass
class Policy:
    """One place that says who may pass.

    A resource has an inline policy, perhaps a shared one, and its own columns and rows from before
    there were policies. Before 1.19, the inline policy stands for the one place that there is.

    Attributes:
        flags: `FLAGS` and `LOCKS`; those of an inline policy are in the row of its resource.
        number: Its id; 0 for a resource's own columns and rows.
        named_after: The niceId that its resource had when the inline policy was made.
        secrets: What opens each of `LOCKS`, while it has an id.
        challenges: Whether the basic login asks a browser for its credentials.
        has_authority: Whether it has an authority of client certificates; from 1.27.
        needs_certificate: Its `mtlsEnabled`, which can only be on while it has an authority.
    """

    flags: Row = field(default_factory=lambda: dict.fromkeys((*FLAGS, *LOCKS)))
    number: int = 0
    rules: dict[int, Row] = field(default_factory=dict)
    roles: list[int] = field(default_factory=list)
    users: list[str] = field(default_factory=list)
    emails: list[str] = field(default_factory=list)
    secrets: dict[str, str] = field(default_factory=dict, repr=False)
    challenges: bool = False
    has_authority: bool = False
    needs_certificate: bool = False
    named_after: str = ""


def in_force(policy: Policy, own: Policy, inline: Policy | None = None) -> Policy:
    """Return what the proxy uses: the flags of the policy, and the rows of both, the own first.

    Args:
        policy: The shared policy, or else the inline one.
        own: The resource's own columns and rows.
        inline: The inline policy, if a shared one covers it. It switches nothing on, but the login
            page still accepts its addresses, and prefers its password and PIN to the own ones.
    """
    inline = inline or Policy()
    covered = {name: it for name, it in _secrets(inline).items() if name != "headerAuthId"}
    last = max([0, *(rule["priority"] for rule in own.rules.values())])
    later = [{**rule, "priority": last + rule["priority"]} for rule in policy.rules.values()]
    rules = sorted([*own.rules.values(), *later], key=lambda rule: rule["priority"])
    flags = {name: policy.flags[name] for name in FLAGS}
    return Policy(
        flags | {name: policy.flags[name] or own.flags[name] for name in LOCKS},
        policy.number,
        dict(enumerate(rules)),
        own.roles + policy.roles,
        own.users + policy.users,
        policy.emails + inline.emails,
        own.secrets | covered | _secrets(policy),
        (policy if policy.flags["headerAuthId"] else own).challenges,
        needs_certificate=policy.needs_certificate or own.needs_certificate,
    )


def _secrets(policy: Policy) -> dict[str, str]:
    return {name: it for name, it in policy.secrets.items() if policy.flags[name]}
