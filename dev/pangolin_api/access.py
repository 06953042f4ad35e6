"""Answers for the rules, roles, users, the whitelist and the policies of a resource."""

from dataclasses import replace

from dev.pangolin_api import bodies, rows, rule_values, schema
from dev.pangolin_api.installation import Installation
from dev.pangolin_api.listing import offset_page
from dev.pangolin_api.messages import Answer, Refusal, Request, Row, success
from dev.pangolin_api.policies import Policy
from dev.pangolin_api.profiles import V1_19, V1_22, V1_24
from dev.pangolin_api.store import PORTS


class Access:
    """The handlers of who may pass. Under a shared policy, most of them use the resource's rows."""

    def __init__(self, installation: Installation) -> None:
        self._installation = installation
        self._store, self._version = installation.store, installation.version

    def policies(self, name: str, _: Request) -> Answer:
        """Return the inline policy and the shared one, but not the resource's own rows."""
        inline, deciding = self._store.inline[int(name)], self._store.deciding(int(name))
        shared = None if deciding is inline else rows.policy(self._installation, deciding)
        data = {"defaultPolicy": rows.policy(self._installation, inline), "sharedPolicy": shared}
        return success(data, "Resource policies retrieved successfully")

    def rules(self, name: str, request: Request) -> Answer:
        """List the rules by priority."""
        if self._version >= V1_22:
            schema.check_keys(request.query, bodies.OFFSETS)
        owner: Row = {"resourceId": self._owner(name).get("resourceId")}
        rules = [row | owner for row in self._store.written(int(name)).rules.values()]
        rules.sort(key=lambda row: row["priority"])
        return offset_page("rules", rules, request, "Resource rules")

    def create_rule(self, name: str, request: Request) -> Answer:
        """Create a rule; it has no effect until applyRules is set."""
        body = schema.check(request.json, bodies.rule(self._version))
        if self._store.resources[int(name)]["mode"] in PORTS:
            raise Refusal(400, "Cannot create rule for non-http resource")
        rule_values.check(body["match"], body["value"], self._version)
        row = self._store.rule(self._store.written(int(name)), **rows.without(body, "enabled"))
        row.update(body)
        return success(row | self._owner(name), "Resource rule created successfully", 201)

    def update_rule(self, name: str, request: Request) -> Answer:
        """Update a rule; the priority must always be sent."""
        row, fields = self._rule(name, request), bodies.rule(self._version)
        optional = {key: replace(it, required=key == "priority") for key, it in fields.items()}
        changed = row | schema.check(request.json, optional)
        rule_values.check(changed["match"], changed["value"], self._version)
        row.update(changed)
        return success(row | self._owner(name), "Resource rule updated successfully")

    def delete_rule(self, name: str, request: Request) -> Answer:
        """Delete a rule."""
        del self._store.written(int(name)).rules[self._rule(name, request)["ruleId"]]
        return success(None, "Resource rule deleted successfully")

    def _rule(self, name: str, request: Request) -> Row:
        text = request.path.rpartition("/")[2]
        row = self._store.written(int(name)).rules.get(int(text)) if text.isdigit() else None
        if row is None:
            raise Refusal(404, f"Resource rule with ID {text} not found")
        return row

    def _owner(self, name: str) -> Row:
        policy = self._store.written(int(name)).number if self._version >= V1_19 else 0
        return {"resourcePolicyId": policy} if policy else {"resourceId": int(name)}

    def roles(self, name: str, _: Request) -> Answer:
        """List the roles, with the one of administrators."""
        roles = (self._store.roles[role] for role in self._store.written(int(name)).roles)
        listed = [rows.only(row, "roleId", "name", "description", "isAdmin") for row in roles]
        return success({"roles": listed}, "Resource roles retrieved successfully")

    def set_roles(self, name: str, request: Request) -> Answer:
        """Replace all roles but the one of administrators, which cannot be named."""
        roles, known = schema.check(request.json, bodies.ROLES)["roleIds"], self._store.roles
        if len(known.keys() & roles) != len(roles):
            raise Refusal(404, "One or more roles not found")
        for role in roles:
            if known[role]["orgId"] != self._store.resources[int(name)]["orgId"]:
                raise Refusal(403, f"Key does not have access to organization for role ID {role}")
        if any(known[role]["isAdmin"] for role in roles):
            raise Refusal(400, "Admin role cannot be assigned to resources")
        policy = self._store.written(int(name))
        policy.roles = [role for role in policy.roles if known[role]["isAdmin"]] + roles
        return success({}, "Roles set for resource successfully", 201)

    def users(self, name: str, _: Request) -> Answer:
        """List the users; from 1.19 to 1.22 not those that were set, but the resource's own."""
        is_blind = V1_19 <= self._version < V1_24
        policy = self._store.own[int(name)] if is_blind else self._store.written(int(name))
        listed = [rows.member(self._store.users[user]) for user in policy.users]
        return success({"users": listed}, "Resource users retrieved successfully")

    def set_users(self, name: str, request: Request) -> Answer:
        """Replace all users."""
        users = schema.check(request.json, bodies.USERS)["userIds"]
        org = self._store.resources[int(name)]["orgId"]
        members = {user for user, row in self._store.users.items() if row["orgId"] == org}
        if len(members.intersection(users)) != len(users):
            raise Refusal(403, "Key does not have access to one or more specified users")
        self._store.written(int(name)).users = users
        return success({}, "Users set for resource successfully", 201)

    def whitelist(self, name: str, _: Request) -> Answer:
        """List the emails, also while the whitelist is off."""
        data = {"whitelist": [{"email": email} for email in self._with_emails(name).emails]}
        return success(data, "Resource whitelist retrieved successfully")

    def set_whitelist(self, name: str, request: Request) -> Answer:
        """Replace the emails, while the whitelist is on."""
        emails = schema.check(request.json, bodies.whitelist(self._version))["emails"]
        policy = self._with_emails(name)
        if not policy.flags["emailWhitelistEnabled"]:
            raise Refusal(400, "Email whitelist is not enabled for this resource")
        policy.emails = [email.lower() for email in emails]
        return success({}, "Whitelist set for resource successfully", 201)

    def _with_emails(self, name: str) -> Policy:
        """Return the place of the emails: from 1.22 the shared policy, with all its hosts."""
        return (self._store.deciding if self._version >= V1_22 else self._store.written)(int(name))
