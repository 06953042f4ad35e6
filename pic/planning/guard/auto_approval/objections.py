"""Defines and words each reason why `pic:autoApprove` does not approve a change. No I/O.

That setting deploys a *widening*, a change of access that may let in someone new, if the host's
owner has clearly asked for it by editing an annotation. Any other widening gets an *objection*,
which pic shows when the change waits for a user's approval. A *stranger* is a visitor without
credentials.

`explicit_edits` finds the objections. Decisions depend on their types, and never on their wording.
"""

from dataclasses import dataclass, replace
from enum import Enum, auto
from typing import assert_never

from pic.core import wording
from pic.model.access_control.access import AccessRule
from pic.model.notices import Misplaced, Ref
from pic.planning.sources.access_annotations import BLOCK, SSO
from pic.planning.sources.annotations import MOST_SHOWN
from pic.planning.sources.keys import PREFIX, REQUIRE_LOGIN

# How many hosts may lose their login within `pic:removalWindow` by `pic:autoApprove` alone.
MOST_LOGINS = 5


class PlainObjection(Enum):
    """An objection that has no further facts."""

    # These concern the whole host or run, so it does not matter which annotation was edited.
    NEW_HOST = auto()
    NO_BASELINE = auto()
    LOSES_FILTER = auto()
    UNREAD_ACCESS = auto()
    FOREIGN_SECRET = auto()
    DEFEATS_DASHBOARD = auto()
    TAKEN_OFF = auto()
    SOURCE_ERROR = auto()
    SECOND_NAME = auto()
    MANY_LOGINS = auto()
    # The widening does more than its annotation plainly says.
    SHARED_POLICY = auto()
    LOSES_OTHER_LOGIN = auto()
    OPENS_PRIVATE_HOST = auto()
    RULES_ADMIT_STRANGERS = auto()
    # The widening may be an accident.
    SSO_OFF_IS_NO_EDIT = auto()
    SSO_NOT_OFF = auto()
    BLOCK_OFF_IS_NO_EDIT = auto()
    BLOCK_NOT_OFF = auto()
    SIGN_NOT_WAIVED = auto()
    NOT_OPTED_IN = auto()
    NOT_EDITED = auto()
    OTHER_SOURCE_CHANGED = auto()
    # Something else asks for a login.
    LOGIN_REQUIRED = auto()
    REQUIREMENT_DELETED = auto()


@dataclass(frozen=True, slots=True)
class AmbiguousPathRule:
    """An `allow` or `pass` rule whose path, such as `/share/../*`, Pangolin may misread."""

    rule: AccessRule


@dataclass(frozen=True, slots=True)
class BroadAllowRule:
    """A new `allow` rule that is too broad to be an ordinary exception to the login.

    An ordinary exception names an IP address, a range of addresses or a path, as for an office or a
    webhook. This rule matches by something else, such as a country, or it matches about every
    visitor, as `0.0.0.0/0` does.
    """

    rule: AccessRule


@dataclass(frozen=True, slots=True)
class IneffectiveRule:
    """A rule that loses its effect, because the earlier rule `allow` matches its requests first."""

    rule: AccessRule
    allow: AccessRule


@dataclass(frozen=True, slots=True)
class DoubtedLoss:
    """A `deny` or `pass` rule that an edit removes, and why that edit looks like a slip."""

    rule: AccessRule
    doubt: str


@dataclass(frozen=True, slots=True)
class OpenedFolder:
    """A `deny` or `pass` rule for a folder (`/admin/*`), replaced by one for only `/admin`."""

    rule: AccessRule
    replacement: AccessRule


@dataclass(frozen=True, slots=True)
class SeemingRestriction:
    """A rule that seems to replace the login, but keeps nobody out."""

    rule: AccessRule


@dataclass(frozen=True, slots=True)
class UnappliedProtection:
    """An annotation or a policy that seems meant to replace the login, but has no effect.

    `source` is the Ingress, route or Gateway that has it.
    """

    source: Ref
    protection: Misplaced


type Objection = (
    PlainObjection
    | AmbiguousPathRule
    | BroadAllowRule
    | IneffectiveRule
    | DoubtedLoss
    | OpenedFolder
    | SeemingRestriction
    | UnappliedProtection
)


def describe_objection(objection: Objection) -> str:  # noqa: C901, PLR0911, PLR0912 - one flat case for each objection
    """Return an objection as a clause that can follow "because"."""
    match objection:
        case PlainObjection.NO_BASELINE:
            # pic stores no reason why it lacks a host's earlier annotations, so the message lists
            # the possible ones. In a "return", the host comes back after its removal. In a
            # "conflict with the dashboard", the annotations would remove or bypass something that
            # was set in Pangolin's dashboard, such as a password.
            return (
                "pic has no earlier annotations to compare with, as after a move, a rename, a"
                " return, a take-over, a conflict with the dashboard or a lost register"
            )
        case PlainObjection.NEW_HOST:
            return "the host is new"
        case PlainObjection.LOSES_FILTER:
            return "the host also loses a filter of its ingress controller or Gateway"
        case PlainObjection.UNREAD_ACCESS:
            return "pic could not read all of the host's access in Pangolin"
        case PlainObjection.FOREIGN_SECRET:
            return "the host would use a Secret of another namespace"
        case PlainObjection.DEFEATS_DASHBOARD:
            return "something from Pangolin's dashboard would be lost or bypassed"
        case PlainObjection.TAKEN_OFF:
            return "it would undo what someone has taken off in Pangolin's dashboard"
        case PlainObjection.SOURCE_ERROR:
            return "an Ingress or route of the host has an error"
        case PlainObjection.SECOND_NAME:
            return "the host would be a public second name"
        case PlainObjection.MANY_LOGINS:
            window = wording.name_setting("removalWindow")
            return f"more than {MOST_LOGINS} hosts were to lose their login within {window}"
        case PlainObjection.SHARED_POLICY:
            return "a shared policy in Pangolin decides who gets in"
        case PlainObjection.LOSES_OTHER_LOGIN:
            return "the host would lose a login other than SSO"
        case PlainObjection.OPENS_PRIVATE_HOST:
            return "the private host would be on the internet without a login"
        case PlainObjection.RULES_ADMIT_STRANGERS:
            return "the new rules would leave the host open to strangers"
        case PlainObjection.SSO_OFF_IS_NO_EDIT:
            return f'{SSO}: "false" counts only as a new value on an existing object of the owner'
        case PlainObjection.SSO_NOT_OFF:
            return f'no annotation sets {SSO} to "false"'
        case PlainObjection.BLOCK_OFF_IS_NO_EDIT:
            return (
                f'{BLOCK}: "false" counts only directly after the owner\'s "true", and only if'
                " that was deployed while the host had no held change and no error"
            )
        case PlainObjection.BLOCK_NOT_OFF:
            return f'the owner has not changed {BLOCK} from "true" to "false"'
        case PlainObjection.SIGN_NOT_WAIVED:
            return f'the source that had the protection is gone, or does not set {SSO} to "false"'
        case PlainObjection.NOT_OPTED_IN:
            return f'neither the Gateway nor the route sets {PREFIX}enabled to "true"'
        case PlainObjection.NOT_EDITED:
            return "the owner has not added or changed an annotation for each widening of the host"
        case PlainObjection.OTHER_SOURCE_CHANGED:
            return (
                "another Ingress, route or Gateway of the host has changed its access, or has gone"
            )
        case PlainObjection.LOGIN_REQUIRED:
            return f"{PREFIX}{REQUIRE_LOGIN} still asks for a login"
        case PlainObjection.REQUIREMENT_DELETED:
            return f'{PREFIX}{REQUIRE_LOGIN} was deleted, and not set to "false"'
        case AmbiguousPathRule(rule):
            return f"pic cannot tell which requests {rule} matches"
        case BroadAllowRule(rule):
            if rule.concerns_everyone:
                return f"{rule} lets about everyone skip the login"
            return f"{rule} lets strangers skip the login, unlike {rule.behind_login}"
        case IneffectiveRule(rule, allow):
            return f"{rule} would have no effect below {allow}"
        case DoubtedLoss(rule, doubt):
            return f"the edit takes away {rule}, and brings a doubt (RuleDoubtful): {doubt}"
        case OpenedFolder(rule, replacement):
            return f"{replacement.written} replaces {rule}, and matches nothing below that path"
        case SeemingRestriction(rule):
            return (
                f"{rule} looks like a restriction, but only a list of addresses that ends with"
                " deny cidr 0.0.0.0/0 and deny cidr ::/0 keeps strangers out"
            )
        case UnappliedProtection(source, protection):
            shown = replace(protection, key=protection.key[:MOST_SHOWN])
            return f"{source.title} may ask for protection with {shown}"
        case _:
            assert_never(objection)
