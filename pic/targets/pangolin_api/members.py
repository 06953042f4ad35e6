"""Finds the roles, users and identity providers that Ingresses name, and their ids. No I/O.

`#7` stands for the one with the id 7, where pic does not know its name.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import Any

from pic.core.text import format_first_names
from pic.model.access_control.access import NO_ACCESS, Access
from pic.model.access_control.former_names import FormerName
from pic.model.access_control.policy import MEMBERS, Part
from pic.model.notices import Problem, Reason
from pic.model.pass_through import SSO_PROVIDER
from pic.model.published import BY_ID, Detail, Members, Published, fold_user_name
from pic.model.troubles import Cause, Effect
from pic.planning.hosts.rules import MemberHistory, ResolvedMembers
from pic.planning.sources.access_values import ADMIN
from pic.targets.pangolin_api.client.responses import format_action_label

_MOST_NAMES = 10


def find_access_problem(access: Access, published: Published | None, host: str) -> Problem | None:
    """Return which role, user or kind of rule does not exist; None if pic knows of none."""
    for rule in access.rules or ():
        if published and rule.kind and rule.match in published.missing_rule_kinds:
            message = (
                f"{rule.match} needs Pangolin {rule.kind.first_version}. Update Pangolin, or remove"
                " that rule"
            )
            return Problem(Reason.INVALID_ANNOTATION, message, host)
    if published is None or published.members is None:
        return None
    for part, why in published.members.unread.items():
        if getattr(access, part):
            message = f"sso-{part} cannot be set, since pic cannot list the {part}: {why}"
            return Problem(Reason.ACCESS_NOT_MANAGED, message, host, unread=why)
    for part in MEMBERS:
        one_list = _with_list(NO_ACCESS, part, getattr(access, part))
        if causes := list(_find_unusable_names(one_list, published.members, published.org)):
            return _make_name_problem(causes, host)
    return None


def _make_name_problem(causes: Sequence[Cause], host: str, outcome: str = "") -> Problem:
    """Return the problem that names the first unusable name of a list, and has the facts of all."""
    cause = replace(causes[0], facts=tuple(fact for other in causes for fact in other.facts))
    # An unknown user may have been invited. A role has no such excuse, so it fails each run.
    effect = Effect.LOCKED_OUT if cause.reason is Reason.MISTYPED_ROLES else None
    message = ". ".join(filter(None, (str(cause), outcome)))
    return Problem(Reason(cause.reason), message, host, typed_cause=cause, effect=effect)


def resolve_members(
    access: Access, history: MemberHistory, published: Published | None, host: str
) -> ResolvedMembers:
    """Return the access to deploy, and warnings of the former and the unknown names in its lists.

    A former name stands for the member who had it, and any other unknown name is left out. The
    result has each member's present name. If pic could not list the members, `find_access_problem`
    reports that.
    """
    problems = []
    followed: list[FormerName] = []
    for part in MEMBERS:
        names = getattr(access, part)
        if not names:
            continue
        members = published.members if published else None
        if members and (part in members.unread or (part is Part.ROLES and history.unproven_roles)):
            members = None
        if renamed := list(_select_former_names(names, part, history, members)):
            followed += renamed
            message = _describe_renames(names, part, renamed, members)
            problems.append(Problem(Reason.INVALID_ANNOTATION, message, host))
            others = set(names).difference(*(former.select_spellings(names) for former in renamed))
            names = tuple(sorted(others.union(former.new for former in renamed)))
        if published and members:
            written = _with_list(NO_ACCESS, part, names)
            names, outcome = _drop_unknown_names(names, part, history, members)
            if outcome:
                causes = list(_find_unusable_names(written, members, published.org))
                problems.append(_make_name_problem(causes, host, outcome))
        access = _with_list(access, part, names)
    # Only now, since a username must not turn into an address that is a former name of another.
    access = normalise_user_names(access, published)
    return ResolvedMembers(access, tuple(problems), tuple(followed))


def _drop_unknown_names(
    names: tuple[str, ...], part: Part, history: MemberHistory, members: Members
) -> tuple[tuple[str, ...], str]:
    """Return the list to deploy, and what pic does if a name fits no member or several."""
    unknown = _select_unknown_names(names, part, members)
    if not unknown:
        return names, ""
    # A deployed member stays if a second one has got the same name.
    fitting = {found for name in unknown for found in members.list_namesakes(name, part)}
    staying = fitting.intersection(getattr(history.deployed, part) or ())
    outcome = f"pic applies the list without {_format_names(unknown)}"
    if staying:
        outcome = f"pic leaves the deployed {_format_names(sorted(staying))} on the list"
    return tuple(sorted(set(names).difference(unknown) | staying)), outcome


def _select_former_names(
    names: Sequence[str], part: Part, history: MemberHistory, members: Members | None
) -> Iterator[FormerName]:
    """Return the former names by which a list asks for members.

    Whoever has got such a name since inherits nothing, until the list has had the new name.
    `members` is None if pic has not listed them.
    """
    written = [
        former
        for former in history.former_names
        if former.part is part and former.select_spellings(names)
    ]
    # Where one member has moved on to the old name of another, that name still means the other.
    vacated = {
        name
        for former in written
        if members and not any(members.list_namesakes(old, part) for old in former.old)
        for other in written
        if former.new in other.old
        for name in other.select_spellings(names)
    }
    listed = set(names) - vacated
    if members:
        fitting = (members.list_namesakes(name, part) for name in listed)
        listed = {found[0] for found in fitting if len(found) == 1}
    return (former for former in written if former.new not in listed)


def _describe_renames(
    names: Sequence[str], part: Part, renamed: Sequence[FormerName], members: Members | None
) -> str:
    old = dict.fromkeys(
        name for former in renamed for name in sorted(former.select_spellings(names))
    )
    new = _format_names([former.new for former in renamed])
    change = f"which Pangolin now calls {new}"
    if members and any(len(members.list_namesakes(name, part)) > 1 for name in old):
        change = "which no longer fits only the deployed member"
    advice = "Write that in the annotation"
    if part is Part.ROLES:
        # An earlier release may have taken a role's reused id for a rename.
        advice = "If somebody has renamed it, write that in the annotation"
    return (
        f"sso-{part} names {_format_names(list(old))}, {change}."
        f" pic applies the list with {new}. {advice}"
    )


def _select_unknown_names(names: Sequence[str], part: str, members: Members) -> tuple[str, ...]:
    """Return the names in a list of `roles` or `users` that fit no member, or several."""
    if part == "roles":
        return tuple(name for name in names if find_role_id(members, name) is None)
    return tuple(name for name in names if len(members.find_user_ids(name)) != 1)


def _format_names(names: Sequence[str]) -> str:
    """Join names as an annotation needs them. Without quotes, YAML takes `#ID` for a comment."""
    return format_first_names([f'"{name}"' if name.startswith(BY_ID) else name for name in names])


def _with_list(access: Access, part: str, names: tuple[str, ...]) -> Access:
    lists: dict[str, Any] = {part: names}
    return access if getattr(access, part) == names else replace(access, **lists)


def _find_unusable_names(access: Access, members: Members, org: str) -> Iterator[Cause]:
    """Yield a cause for each name in `sso-roles` and `sso-users` that pic cannot use."""
    admins = {role.name for role in members.roles if role.admin}
    roles = [ADMIN, *sorted(role.name for role in members.roles if not role.admin)]
    for name in access.roles or ():
        if name in admins:
            why, fix = "the role of administrators", f"Write it as {ADMIN}"
        elif find_role_id(members, name) is None:
            why, fix = f"but organisation {org} has no such role", _advise_creation(roles)
        else:
            continue
        yield Cause(Reason.MISTYPED_ROLES, f"sso-roles names {name}, {why}", fix, facts=(name,))
    for name in access.users or ():
        count = len(members.find_user_ids(name))
        if count == 0:
            advice = "delete the name"
            if access.users == (name,):
                # An empty list is invalid, and without the annotation the login would end.
                advice += ', and write sso: "true" in place of an empty sso-users'
            why = f"organisation {org} has no user with that email address or username"
            fix = (
                f"If the user has left, {advice}. Otherwise correct the name, or invite the user"
                " in Pangolin's dashboard and wait until they accept"
            )
        elif count > 1:
            why = f"that fits {count} users of organisation {org}"
            fix = f"Write the one that you mean: {_describe_accounts(name, members)}"
        else:
            continue
        text = f"sso-users names {name}, but {why}"
        yield Cause(Reason.INVALID_ANNOTATION, text, fix, facts=(name,))


def _describe_accounts(name: str, members: Members) -> str:
    """Return a spelling that works for each account that a name fits, and whose account it is."""
    users = {user.id: user for user in members.users}
    spellings = []
    for user_id in members.find_user_ids(name)[:_MOST_NAMES]:
        spelling = members.user_names[user_id]
        if spelling.startswith(BY_ID):
            user = users[user_id]
            account = f"the {user.origin} account" if user.origin else "the account"
            spelling = f'"{spelling}" ({account} with the username {user.username})'
        spellings.append(spelling)
    return " or ".join(spellings)


def _advise_creation(known: Sequence[str]) -> str:
    return f"Use one of {', '.join(known[:_MOST_NAMES])}, or create it" if known else "Create it"


def normalise_user_names(access: Access, published: Published | None) -> Access:
    """Return the access with each user spelt as pic reads that account back.

    Otherwise `Ann@example.com` in an annotation would always differ from the live host. Without a
    list of users, as in a review, only the letter case is known not to matter.
    """
    if not access.users:
        return access
    members = published.members if published else None
    if members is None:
        return replace(access, users=tuple(sorted(set(map(fold_user_name, access.users)))))
    names = set()
    for name in access.users:
        identifier = find_user_id(members, name)
        names.add(find_user_name(members, identifier) if identifier else name)
    return replace(access, users=tuple(sorted(names)))


def find_role_id(members: Members, name: str) -> int | None:
    """Return the id of a role that can be named; None if there is none or several."""
    if name.startswith(BY_ID) and name[1:].isdecimal():
        return int(name[1:])
    ids = [role.id for role in members.roles if role.name == name and not role.admin]
    return ids[0] if len(ids) == 1 else None


def find_user_id(members: Members, name: str) -> str | None:
    """Return the id of the user with an email, else with a name; None if none or several."""
    if name.startswith(BY_ID):
        return name[1:]
    ids = members.find_user_ids(name)
    return ids[0] if len(ids) == 1 else None


def find_role_name(members: Members | None, number: int) -> str:
    """Return the name of a role; its number if it is not known."""
    roles = members.roles if members else ()
    return next((role.name for role in roles if role.id == number), f"{BY_ID}{number}")


def find_user_name(members: Members | None, identifier: str) -> str:
    """Return the name by which plans know a user; the id if that user is not known."""
    names = members.user_names if members else {}
    return names.get(identifier, f"{BY_ID}{identifier}")


def find_provider_problem(access: Access, published: Published | None, host: str) -> Problem | None:
    """Return why pic cannot set the identity provider; None if it can, or if nothing says it."""
    name = access.pass_through.provider
    if not name or not published or published.providers is None or published.providers.get(name):
        return None
    if why := published.providers_unread:
        message = f"sso-provider cannot be set, since pic cannot list the identity providers: {why}"
        return Problem(Reason.ACCESS_NOT_MANAGED, message, host, unread=why)
    own = published.own_providers
    holder = "Pangolin" if own is None else f"organisation {published.org}"
    why = f"{holder} has either no identity provider or several with that name"
    message = f"sso-provider names {name}, but {why}. {_advise_creation(own or ())}"
    if own is None and name in published.providers:
        message = (
            f"sso-provider names {name}, but Pangolin has several identity providers with that"
            f' name. Rename yours, or tick "{format_action_label("listIdps")}" for the key if the'
            " dashboard offers it, so that pic searches only those of your organisation"
        )
    return Problem(Reason.INVALID_ANNOTATION, message, host)


def with_provider_name(access: Access, published: Published) -> Access:
    """Return the access with the name of its provider, or with `#ID` if no name says which."""
    number = access.pass_through.provider
    if not number:
        return access
    names = (
        name for name, provider_id in (published.providers or {}).items() if provider_id == number
    )
    return _with_provider(access, next(names, BY_ID + number))


def with_provider_id(access: Access, published: Published, live: Detail | None) -> Access:
    """Return the access with the id of its identity provider in place of the name.

    Only a host that has to stay unchanged can have a name without an id. It keeps its live
    provider.
    """
    name = access.pass_through.provider
    if not name:
        return access
    present = live.access.pass_through.provider if live else None
    return _with_provider(access, (published.providers or {}).get(name) or present)


def _with_provider(access: Access, provider: str | None) -> Access:
    return replace(access, pass_through=access.pass_through.with_values({SSO_PROVIDER: provider}))
