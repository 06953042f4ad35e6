"""Lists what an organisation has, page by page, with the silent defaults of Pangolin."""

from collections.abc import Callable, Iterable, Sequence

from dev.pangolin_api import bodies, rows, schema
from dev.pangolin_api.installation import Installation
from dev.pangolin_api.messages import Answer, Refusal, Request, Row, success
from dev.pangolin_api.profiles import V1_22, V1_29

_SEARCHED = ("name", "niceId", "fullDomain", "email")


class Listing:
    """The lists of an organisation; an unknown one is empty."""

    def __init__(self, installation: Installation) -> None:
        self._installation = installation
        self._store, self._version = installation.store, installation.version

    def domains(self, org: str, request: Request) -> Answer:
        """List domains, with limit and offset."""
        sharing = {"orgCount": 1, "sharedWithOrgs": []} if self._version >= V1_29 else {}
        own = _of(org, self._store.domains.values())
        domains = [rows.without(row, "orgId") | sharing for row in own]
        schema.check_keys(request.query, bodies.OFFSETS)
        return offset_page("domains", domains, request)

    def providers(self, request: Request) -> Answer:
        """List the identity providers of the whole server, with limit and offset."""
        schema.check_keys(request.query, bodies.OFFSETS)
        return offset_page("idps", list(self._store.providers.values()), request)

    def own_providers(self, org: str, request: Request) -> Answer:
        """List the identity providers that are linked to it. The total counts all of the server."""
        schema.check_keys(request.query, bodies.OFFSETS)
        every = self._store.providers
        own = [
            rows.only(row, "idpId", "name", "type", "variant", "tags") | {"orgId": org}
            for number, row in every.items()
            if org in self._store.provider_orgs[number]
        ]
        own.sort(key=lambda row: row["name"], reverse=True)
        return offset_page("idps", own, request, total=len(every))

    def roles(self, org: str, request: Request) -> Answer:
        """List roles."""
        return self._page("roles", _of(org, self._store.roles.values()), request, rows.role)

    def users(self, org: str, request: Request) -> Answer:
        """List users."""
        users = _of(org, self._store.users.values())
        return self._page("users", users, request, lambda row: rows.user(row, self._version))

    def get_role(self, number: str, _request: Request) -> Answer:
        """Show one role."""
        return success(self._store.roles[int(number)], "Role retrieved successfully")

    def get_user(self, org: str, request: Request) -> Answer:
        """Show the local account of the organisation that has a username."""
        name = request.query.get("username")
        for row in _of(org, self._store.users.values()):
            if row["username"] == name and row["type"] == "internal":
                shown = rows.only(row, "orgId", "email", "username") | {"userId": row["id"]}
                return success(shown, "User retrieved successfully")
        raise Refusal(404, f"User with username '{name}' not found in organization")

    def sites(self, org: str, request: Request) -> Answer:
        """List sites."""
        sites = _of(org, self._store.sites.values())
        return self._page("sites", sites, request, lambda row: rows.site(row, self._version))

    def resources(self, org: str, request: Request) -> Answer:
        """List resources; the rows lack most of what a target has."""
        targets: dict[int, list[Row]] = {}
        for target in self._store.targets.values():
            targets.setdefault(target["resourceId"], []).append(target)
        return self._page(
            "resources",
            _of(org, self._store.resources.values()),
            request,
            lambda row: rows.listed(self._installation, row, targets.get(row["resourceId"], [])),
        )

    def _page(
        self, kind: str, table: Sequence[Row], request: Request, shown: Callable[[Row], Row]
    ) -> Answer:
        query, known = request.query, bodies.query(kind, self._version)
        if kind == "users" or self._version >= V1_22:
            schema.check_keys(query, known)
        if known == bodies.OFFSETS:
            return offset_page(kind, [shown(row) for row in table], request)
        wanted = query.get("query", "").lower()
        found = [
            row
            for row in sorted(table, key=lambda row: row["name"] or "")
            if any(wanted in (row.get(name) or "").lower() for name in _SEARCHED)
        ]
        return numbered_page(kind, found, request, kind.capitalize(), shown)


def numbered_page(
    kind: str,
    table: Sequence[Row],
    request: Request,
    title: str,
    shown: Callable[[Row], Row] = dict,
) -> Answer:
    """Return a page of the lists that have a page and a pageSize."""
    query = request.query
    size, page = _positive(query.get("pageSize", ""), 20), _positive(query.get("page", ""), 1)
    data = {
        kind: [shown(row) for row in table[size * (page - 1) : size * page]],
        "pagination": {"total": len(table), "pageSize": size, "page": page},
    }
    return success(data, f"{title} retrieved successfully")


def offset_page(
    kind: str, table: Sequence[Row], request: Request, title: str = "", total: int = 0
) -> Answer:
    """Return a page of the lists that have a limit and an offset."""
    limit, offset = _strict(request, "limit", "1000"), _strict(request, "offset", "0")
    pagination = {"total": total or len(table), "limit": limit, "offset": offset}
    data = {kind: table[offset : offset + limit], "pagination": pagination}
    return success(data, f"{title or kind.capitalize()} retrieved successfully")


def _of(org: str, table: Iterable[Row]) -> list[Row]:
    return [row for row in table if row["orgId"] == org]


def _positive(text: str, default: int) -> int:
    # Rubbish falls back to the default without an error.
    return int(text) if text.isdigit() and int(text) > 0 else default


def _strict(request: Request, name: str, default: str) -> int:
    text = request.query.get(name, default)
    if not text.isdigit():
        raise schema.invalid(at=name)
    return int(text)
