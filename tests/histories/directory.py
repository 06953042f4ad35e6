"""Knows the roles and accounts of the organisation, and for whom a written name can stand.

A *present name* fits exactly one member. Any other name admits nobody, but may keep a member who
is deployed and has had it.
"""

from collections import defaultdict
from dataclasses import dataclass, field
from typing import NamedTuple

from tests.histories.pangolin import ROLES, USERS


class Account(NamedTuple):
    address: str
    username: str


def _list_first_accounts():
    return {user: Account(address, address) for address, user in USERS.items()}


@dataclass
class Directory:
    """The members. A part is `roles` or `users`.

    Attributes:
        roles: Their ids, by their present name.
        accounts: Those that have not left, by id.
        listed: The accounts that pic may have deployed. A shared address keeps no other one.
        holders: The members that each name has ever fitted, by part and name.
        sole_holders: Those that it has ever fitted alone.
    """

    roles: dict = field(default_factory=ROLES.copy)
    accounts: dict = field(default_factory=_list_first_accounts)
    listed: set = field(default_factory=set)
    holders: dict = field(default_factory=lambda: defaultdict(set))
    sole_holders: dict = field(default_factory=lambda: defaultdict(set))

    def __post_init__(self):
        self.note_names()

    def note_names(self):
        """Remember who has each name at the moment."""
        keys = [("roles", name) for name in self.roles]
        for user, account in self.accounts.items():
            keys += [("users", name) for name in (*account, f"#{user}")]
        for key in keys:
            self.holders[key] |= self.find_fitting(*key)
            self.sole_holders[key] |= self.find_present(*key)

    def find_fitting(self, part, name):
        """Return the members who have a name now. It is a username only if it is no address."""
        if part == "roles":
            return {self.roles[name]} if name in self.roles else set()
        name, accounts = name.lower(), self.accounts.items()
        by_address = {user for user, account in accounts if account.address == name}
        by_other = {user for user, account in accounts if name in (account.username, f"#{user}")}
        return by_address or by_other

    def find_present(self, part, name):
        """Return the member whose present name this is, or none."""
        fitting = self.find_fitting(part, name)
        return fitting if len(fitting) == 1 else set()

    def find_possible(self, part, name):
        """Return all whom a name may admit or keep."""
        if part == "roles":
            return set(self.sole_holders.get((part, name), ()))
        key = part, name.lower()
        found = self.listed.intersection(self.holders.get(key, ()))
        return found.union(self.sole_holders.get(key, ())).intersection(self.accounts)

    def find_sure(self, part, name):
        """Return the member for whom a name stands whatever is deployed, or none."""
        present = self.find_present(part, name)
        return present if present == self.find_possible(part, name) else set()

    def find_heirs(self, user):
        """Return the accounts whose present name was once that of an account."""
        keys = [key for key, members in self.sole_holders.items() if user in members]
        return set().union(*(self.find_present(*key) for key in keys)) - {user}
