"""Keeps the names of the register's roles and users in step with their ids. No I/O.

The register has an entry for each host, with the names and ids of its members: the roles and users
who may log in. Planning compares names. If someone renames the role Devs to Developers in Pangolin,
the host would seem to have lost one role and gained another. So a run first gives each deployed
member the name that its id has in the organisation at present.

A user's id is random, and always means that user. But each database numbers its roles from 1, so
after a reinstall or a restore an id may mean another role. A role's id therefore proves a rename
only if the host's own resource in Pangolin has that id, and the names of the resource's roles are
not exactly the stored names. Otherwise the stored name decides.

Anyone may have edited a host's list of users in Pangolin, so pic takes no new member from that
list. The list decides only one case: an earlier release has stored an email address without an id,
and several accounts have that address.
"""

from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import replace

from pic.model.access_control.former_names import FormerName, select_deployed
from pic.model.access_control.policy import MEMBERS, Part
from pic.model.published import Members, Published
from pic.model.register import HostEntry, Register
from pic.model.resource_id import ResourceId
from pic.model.resources import LiveResource


class MemberIndex:
    """The names and ids of an organisation's roles and users, as far as a run has listed them.

    Args:
        published: What the run has read of the organisation.
        own_lives: The resources of the stack, which may prove that a role was renamed.
    """

    def __init__(
        self, published: Published | None = None, own_lives: Iterable[LiveResource] = ()
    ) -> None:
        self._own_resources: dict[str, list[ResourceId]] = defaultdict(list)
        for live in own_lives:
            self._own_resources[live.former_host or live.host].append(live.pangolin_id)
        self._names: dict[Part, dict[str, str]] = {}
        self._published = published
        members = published.members if published else None
        self._members = members or Members()
        if members and Part.ROLES not in members.unread:
            self._names[Part.ROLES] = {str(role.id): role.name for role in members.roles}
        if members and Part.USERS not in members.unread:
            self._names[Part.USERS] = dict(members.user_names)
        self._ids = {part: _index_unique_names(self._names.get(part, {})) for part in MEMBERS}

    def follow_renames(self, register: Register) -> Register:
        """Return a register in which each role and user has its present name, and its id."""
        if not self._names or not register.hosts:
            return register
        hosts = dict(register.hosts)
        for part in self._names:
            for host, entry in hosts.items():
                if getattr(entry.access, part) or entry.former_names:
                    hosts[host] = self._follow_list(entry, part)
        return replace(register, hosts=hosts)

    def with_ids(self, entry: HostEntry, old: HostEntry | None) -> HostEntry:
        """Return an entry with the ids and the former names of its members.

        `old` is the host's previous entry. It supplies the id for a name that no member has at
        present, or that several have.
        """
        for part in MEMBERS:
            if names := getattr(entry.access, part):
                stored = old.index_member_ids(part) if old else {}
                ids = {name: self._ids[part].get(name) or stored.get(name, "") for name in names}
                if old and part is Part.ROLES:
                    # The next run needs these ids to tell whether the roles were renamed.
                    ids |= {name: stored[name] for name in old.unproven_roles if name in ids}
                entry = entry.with_members(part, ids)
        former_names = select_deployed(entry.former_names, entry.access, entry.cut_lists)
        if former_names == entry.former_names:
            return entry
        return replace(entry, former_names=former_names)

    def _follow_list(self, entry: HostEntry, part: Part) -> HostEntry:
        """Return an entry whose roles or users have their present names, noting the old names."""
        ids: dict[str, str] = {}
        former_names = {
            (former.part, former.old, former.new): former
            for former in self._update_former_names(entry, part)
        }
        stored_access = entry.stored_access
        unproven = []
        replaced = self._list_replaced_users(entry) if part is Part.USERS else []
        for name, stored_id in self._list_deployed_ids(entry, part):
            id_of_name = self._ids[part].get(name, "")
            if not id_of_name or stored_id not in ("", id_of_name):
                stored_access = stored_access or entry.access
            if name in replaced:
                continue
            member_id = self._identify_member(entry, part, name, stored_id)
            if member_id is None:
                unproven.append(name)
                ids[name] = stored_id
                continue
            # A member who was deleted from the organisation keeps the stored name.
            present = self._names[part].get(member_id, name)
            ids[present] = member_id
            if present != name and not self._fits_only(name, part, present):
                former_names[part, (name,), present] = FormerName(part, (name,), present, member_id)
        if ids or replaced:
            entry = entry.with_members(part, dict(sorted(ids.items())))
        formers = tuple(sorted(former_names.values()))
        if (formers, stored_access) == (entry.former_names, entry.stored_access) and not unproven:
            return entry
        return replace(
            entry,
            former_names=formers,
            stored_access=stored_access,
            unproven_roles=(*entry.unproven_roles, *unproven),
        )

    def _list_replaced_users(self, entry: HostEntry) -> list[str]:
        """Return the users of a live host whose account is deleted, and whose name another has.

        They leave the entry, so that the other account needs an approval like any added user.
        """
        if entry.host not in self._own_resources:
            return []  # After a new install of Pangolin, every account is another one.
        return [
            name
            for name, stored_id in entry.index_member_ids(Part.USERS).items()
            if stored_id
            and stored_id not in self._names[Part.USERS]
            and name in self._ids[Part.USERS]
        ]

    def _identify_member(
        self, entry: HostEntry, part: Part, name: str, stored_id: str
    ) -> str | None:
        """Return the present id of a role or user in a host's entry; empty if it is unknown.

        The result is None if the answer depends on the roles of the host's resource, and pic has
        not read those.
        """
        id_of_name = self._ids[part].get(name, "")
        if part is Part.USERS or self._names[part].get(stored_id) == name:
            return stored_id or id_of_name
        if stored_id not in self._names[part] or self._published is None:
            return id_of_name
        resources = self._own_resources.get(entry.host, ())
        role_lists = list(map(self._published.get_role_ids, resources))
        stored_names = set(entry.access.roles or ())
        if any(self._name_roles(role_ids) == stored_names for role_ids in role_lists if role_ids):
            return id_of_name
        if any(int(stored_id) in role_ids for role_ids in role_lists if role_ids):
            return stored_id
        return None if None in role_lists else id_of_name

    def _name_roles(self, ids: frozenset[int]) -> set[str]:
        """Return the present names of some roles, without that of the administrators."""
        return {role.name for role in self._members.roles if role.id in ids and not role.admin}

    def _list_deployed_ids(self, entry: HostEntry, part: Part) -> Iterator[tuple[str, str]]:
        """Yield the name and the id of each role or user in an entry; an unknown id is empty."""
        for name, stored_id in entry.index_member_ids(part).items():
            fitting = self._members.find_user_ids(name) if part is Part.USERS else ()
            live_ids: list[str] = []
            if not stored_id and len(fitting) > 1:
                live_ids = sorted(self._find_live_user_ids(entry.host).intersection(fitting))
            for member_id in live_ids or [stored_id]:
                yield name, member_id

    def _find_live_user_ids(self, host: str) -> set[str]:
        if self._published is None:
            return set()
        rows = (row for row in self._published.resources if row.host == host and row.is_of_pic)
        details = (self._published.get_detail(row.id) for row in rows)
        return {user_id for detail in details if detail for user_id in detail.user_ids}

    def _fits_only(self, name: str, part: Part, present: str) -> bool:
        """Say whether a name still stands for just the member who is now called `present`."""
        return name == present or self._members.list_namesakes(name, part) == [present]

    def _update_former_names(self, entry: HostEntry, part: Part) -> Iterator[FormerName]:
        """Yield an entry's former names, unless the member is deleted or has that name again."""
        for former in entry.former_names:
            if former.part is not part:
                yield former
                continue
            stored_id = former.id or entry.index_member_ids(part).get(former.new, "")
            member_id = self._identify_member(entry, part, former.new, stored_id)
            if member_id is None:
                yield former
                continue
            present = self._names[part].get(member_id)
            if present and not any(self._fits_only(old, part, present) for old in former.old):
                yield replace(former, new=present, id=member_id)


def _index_unique_names(names: Mapping[str, str]) -> dict[str, str]:
    """Return the id for each name that only one member has, given the name for each id."""
    counts = Counter(names.values())
    return {name: member_id for member_id, name in names.items() if counts[name] == 1}
