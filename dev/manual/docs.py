"""Generates the reference pages in docs/ from the code: `make docs`.

A test compares the pages with what this module generates, so they cannot go out of date. The text
around the tables is in dev/pages, where `$name` stands for a table.
"""

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from pathlib import Path
from string import Template

import yaml

from dev.manual import chart, keywords
from dev.manual.watch_permissions import watch_permissions
from pic.model.pass_through import OPTIONS, SSO_PROVIDER
from pic.model.reasons import Level, Reason, ReasonOutcome
from pic.planning.dns import requests as dns_requests
from pic.planning.sources import annotations
from pic.settings.parse import build_settings_table, parse
from pic.settings.permissions import Permission, list_read_permissions
from pic.targets.registry import list_write_permissions

DOCS = Path(__file__).resolve().parents[2] / "docs"
_TEMPLATES = Path(__file__).resolve().parents[1] / "pages"

# The rows of each table. `make docs` fails if an annotation or a setting is in none of them.
_ANNOTATIONS = {
    "hosts": "enabled tunnel-name domain-name subdomain",
    "access": "sso sso-roles sso-users sso-provider whitelist-emails password-secret-ref"
    " pincode-secret-ref basic-auth-secret-ref require-login rules visibility block-access",
    "backends": "path-regex rewrite-path rewrite-type backend-scheme "
    + " ".join(option.annotation for option in OPTIONS if option is not SSO_PROVIDER),
    "health": "health-check-path health-check-interval health-check-port health-check-mode"
    " health-check-status",
    "ports": "tcp-ports udp-ports",
}
_SETTINGS = {
    "common": "targets pangolinUrl pangolinOrg defaultTunnel registerNamespace autoApprove",
    "sources": "ingressClasses namespaces sources gateways controllers",
    "pangolin": "defaultLogin readSecrets hostPolicy portPolicy addressPolicy takeOver"
    " ingressStatus pangolinCa foreignProtection",
    "pihole": "piholeUrl piholeTargetIp piholeTakeOver piholeCa piholeServerName",
    "advanced": "clusterId stackId adoptFrom context kubeconfig clusterDomain events"
    " tunnelClassMapping domains backendScheme allowExternalName clusterSites"
    " piholeAllowAddresses piholeAnnotate piholeInsecure piholeApi"
    " logLevel resyncPeriod quietMs quietMaxMs deepReadHours fullHours keepHistory lockTimeout",
    "approvals": "tenants maxWeakened maxMoves moveAfter maxRemovals maxRemovalRatio removalWindow"
    " maxRetargeted ephemeral acknowledge",
    "operator": "tunnelNamespace tunnelNamespaces ownerReferences unpublish operatorLimit"
    " pathRouting resourceSchema adopt",
}
# An error spells out the grammar of a value. The page says it once, and its tables name the type.
_TYPES = {
    r"true or false \(also .*\)": "boolean",
    r"a whole number from 0 to \d+": "number",
    r"a duration from 1s .*": "duration",
    r"an http or https URL .*": "URL",
    r"(?:one or more )?(.*) patterns, where \* and \? match, as a list .*": r"list of \1 patterns",
    r"(?:one or more of )?(.*), as a list or separated by commas": r"list of \1",
}
_OUTCOMES = {ReasonOutcome.DELETED: "removed", ReasonOutcome.HELD: "stays"}

_ACCOUNTS = ("preview", "up", "watch")
_RECOMMENDED = {"targets": "pangolin-api", "registerNamespace": "pic"}
_ROUTES = {"sources": "ingress, httproute", "gateways": "*/*"}
_CONTROLLERS = {"controllers": [{"class": "any", "service": "edge/proxy:443"}]}
_THROUGH_GATEWAY = {**_ROUTES, "gateways": [{"gateway": "*/*", "target": "gateway"}]}
_OPERATOR = {"targets": "pangolin"}
# Each setting that adds a permission, with values that turn it on.
_ADDITIONS: Mapping[str, Mapping[str, object]] = {
    "`pic:ingressStatus`": {"ingressStatus": "pangolin.example.com"},
    "`pic:readSecrets`": {"readSecrets": True},
    '`""` in `pic:ingressClasses`': {"ingressClasses": ["pangolin", ""]},
    "the source `httproute`": _ROUTES,
    "the target `pihole`": {"targets": "pangolin-api, pihole"},
    "the target `pangolin`": _OPERATOR,
}
# A permission, with the first account that needs it.
type _Need = tuple[str, Permission]


def pages() -> dict[str, str]:
    """Return the generated pages by file name."""
    tables = {
        "annotations": _annotations(),
        "settings": _settings(),
        "permissions": _permissions(),
        "notices": {"warnings": _notices(Level.WARNING), "remarks": _notices(Level.NORMAL)},
    }
    return {f"{name}.md": _page(name, parts) for name, parts in tables.items()}


def _page(name: str, parts: Mapping[str, str]) -> str:
    text = Template((_TEMPLATES / f"{name}.txt").read_text(encoding="utf-8")).substitute(parts)
    return f"{text}\n<!-- `make docs` writes this page from dev/pages/{name}.txt. -->\n"


def _annotations() -> dict[str, str]:
    def rows(prefix: str, keys: Iterable[annotations.Key]) -> dict[str, Sequence[str]]:
        return {it.name: (f"`{prefix}{it.name}`", it.values, _marked(it.meaning)) for it in keys}

    heads = ("annotation", "values", "effect")
    exceptions: dict[str, list[str]] = {}
    for key in (*annotations.KEYS, *dns_requests.KEYS):
        if key.unreadable != annotations.KEPT:
            prefix = dns_requests.PREFIX if key in dns_requests.KEYS else ""
            exceptions.setdefault(key.unreadable, []).append(f"`{prefix}{key.name}`")
    return {
        **_grouped(_ANNOTATIONS, heads, rows(annotations.PREFIX, annotations.KEYS)),
        "pihole": _table(heads, rows(dns_requests.PREFIX, dns_requests.KEYS).values()),
        "kept": annotations.KEPT,
        "exceptions": _table(
            ("annotation", "while its value is invalid"),
            ((", ".join(names), effect) for effect, names in exceptions.items()),
        ),
    }


def _settings() -> dict[str, str]:
    rows: dict[str, Sequence[str]] = {}
    variables = []
    for key, allowed, default, environment, meaning in build_settings_table():
        rows[key] = (f"`pic:{key}`", _marked(meaning), _type(allowed), default and f"`{default}`")
        if environment:
            variables.append((f"`pic:{key}`", re.sub(r"\w+", r"`\g<0>`", environment)))
    return {
        **_grouped(_SETTINGS, ("setting", "what it does", "values", "default"), rows),
        "variables": _table(("setting", "variable"), variables),
    }


def _type(allowed: str) -> str:
    for grammar, name in _TYPES.items():
        allowed = re.sub(grammar, name, allowed)
    return allowed


def _marked(text: str) -> str:
    """Return plain text as Markdown, with its settings as code and its pages as links."""
    text = re.sub(r"(?<!`)pic:\w+", r"`\g<0>`", text)
    return re.sub(r"([a-z-]+)\.md(#[a-z-]+)?", r"[\1](\g<0>)", text)


def _notices(level: Level) -> str:
    """Return the table of the reasons of a level. Released messages link to its anchors."""
    written = yaml.safe_load((_TEMPLATES / "notices.yaml").read_text(encoding="utf-8"))
    summaries = {Reason(name): str(summary) for name, summary in written.items()}
    heads = ["reason", "meaning"]
    if level is Level.WARNING:
        heads.append("exposed host")
    rows = []
    for reason in sorted(Reason, key=str.lower):
        if reason.level is level:
            first_sentence = re.split(r"(?<=\.) ", reason.advice.cause)[0]
            meaning = _marked(summaries.get(reason, first_sentence))
            row = [f'<a id="{reason.lower()}"></a>`{reason}`', meaning, _name_outcome(reason)]
            rows.append(row[: len(heads)])
    return _table(heads, rows)


def _name_outcome(reason: Reason) -> str:
    if reason is Reason.EXTERNAL_NAME_REFUSED:
        return "removed, unless its old addresses are allowed"
    return _OUTCOMES.get(reason.advice.outcome, "")


def _permissions() -> dict[str, str]:
    heads = ("resource", *_ACCOUNTS, "what for")
    basic = _needs({})
    added = []
    for title, values in _ADDITIONS.items():
        needs = [it for it in _needs(values) if it not in basic and not it[1].optional]
        added += [(title, *row) for row in _by_resource(needs)]
    earlier = [*basic, *_needs(_OPERATOR)]
    moving = [it for it in _needs({"targets": "pangolin, pangolin-api"}) if it not in earlier]
    added += [("both `pangolin` and `pangolin-api`", *row) for row in _by_resource(moving)]
    return {
        "basic": _table(heads, _by_resource(basic)),
        "added": _table(("with", *heads), added),
        "proxies": _table(("API group", "resources"), _of_proxies(basic)),
    }


def _needs(values: Mapping[str, object]) -> list[_Need]:
    """Return the permissions of the recommended stack, if it had these settings too."""
    settings, _ = parse({**_RECOMMENDED, **values}, {})
    needed = (
        list_read_permissions(settings),
        list_write_permissions(settings),
        watch_permissions(settings, "pic"),
    )
    return [(account, it) for account, own in zip(_ACCOUNTS, needed, strict=True) for it in own]


def _by_resource(needs: Iterable[_Need]) -> Iterator[Sequence[str]]:
    """Yield a row for each resource, with the verbs that each account adds."""
    grouped: dict[str, list[_Need]] = {}
    for account, it in needs:
        title = f"`{it.resource}` ({it.group})" if it.group else f"`{it.resource}`"
        title += f" in `{it.namespace}`" if it.namespace else ""
        title += f", only `{it.name}`" if it.name else ""
        grouped.setdefault(title, []).append((account, it))
    for title, own in grouped.items():
        verbs = (", ".join(it.verb for who, it in own if who == account) for account in _ACCOUNTS)
        why = own[0][1].why.replace("to read the register", "to keep the register")
        yield title, *verbs, why


def _of_proxies(basic: Sequence[_Need]) -> list[Sequence[str]]:
    groups: dict[str, set[str]] = {}
    for values in (_ROUTES, _CONTROLLERS, _THROUGH_GATEWAY):
        for account, it in _needs(values):
            if it.optional and (account, it) not in basic:
                groups.setdefault(it.group, set()).add(f"`{it.resource}`")
    return [(f"`{group}`", ", ".join(sorted(groups[group]))) for group in sorted(groups)]


def _grouped(
    groups: Mapping[str, str], heads: Sequence[str], rows: Mapping[str, Sequence[str]]
) -> dict[str, str]:
    """Return the table of each group, which names its rows."""
    if missing := rows.keys() - " ".join(groups.values()).split():
        raise SystemExit(f"add {', '.join(sorted(missing))} to a group in dev/manual/docs.py")
    return {
        group: _table(heads, (rows[name] for name in names.split()))
        for group, names in groups.items()
    }


def _table(heads: Sequence[str], rows: Iterable[Sequence[str]]) -> str:
    lines = [heads, ["---"] * len(heads), *rows]
    return "\n".join(f"| {' | '.join(_cell(cell) for cell in line)} |" for line in lines)


def _cell(text: str) -> str:
    return text.replace("|", "\\|").replace("\n", " ")


def main() -> None:
    """Write the generated pages, the keywords of the component, and parts of the chart."""
    for name, text in pages().items():
        (DOCS / name).write_text(text, encoding="utf-8")
        print(f"docs/{name}")
    keywords.EXPOSURE.write_text(keywords.exposure(), encoding="utf-8")
    print(keywords.EXPOSURE.relative_to(DOCS.parent))
    for path, text in chart.files().items():
        path.write_text(text, encoding="utf-8")
        print(path.relative_to(DOCS.parent))


if __name__ == "__main__":
    main()
