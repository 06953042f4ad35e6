"""Generates the reference pages in docs/ from the code: `make docs`.

A test compares the pages with what this module generates, so they cannot go out of date.
"""

from collections.abc import Iterable, Sequence
from pathlib import Path

from dev import capabilities, chart, keywords
from dev.gateway_api import conformance, reference
from dev.toolchain import gateway_api
from pic.model import operators
from pic.model.notices import Reason
from pic.planning.dns import requests as dns_requests
from pic.planning.sources import annotations
from pic.planning.sources.foreign.balancers import LOAD_BALANCERS
from pic.planning.sources.foreign.reading import CONTROLLERS
from pic.planning.sources.foreign.words import Controller, Effect
from pic.settings.parse import Settings, TargetName, parse, settings_table
from pic.settings.permissions import (
    Permission,
    optional_permissions,
    read_permissions,
    watch_permissions,
)
from pic.targets.registry import write_permissions

DOCS = Path(__file__).resolve().parent.parent / "docs"
_COMMON_SETTINGS = (
    "targets",
    "tenants",
    "ingressClasses",
    "tunnelNamespace",
    "defaultTunnel",
    "registerNamespace",
    "hostPolicy",
    "ephemeral",
)


def pages() -> dict[str, str]:
    """Return the generated pages by file name."""
    return {
        "annotations.md": _annotations(),
        "capabilities.md": _capabilities(),
        "httproute-reference.md": _routes(),
        "moving-from-another-controller.md": _moving(),
        "settings.md": _settings(),
        "notices.md": _notices(),
        "permissions.md": _permissions(),
    }


def _annotations() -> str:
    return _page(
        "Annotations",
        "These annotations of an Ingress change what pic does. For `true` and `false` you can also"
        " write yes and no, on and off, or 1 and 0, in any case.",
        "## Pangolin\n\n"
        "These annotations apply to an Ingress whose class matches `pic:ingressClasses`. If you"
        " misspell an annotation, pic warns you and suggests the right name. If you misspell"
        " `sso` or `block-access` by one letter, pic still applies the protection. [Moving from"
        " another controller](moving-from-another-controller.md) covers the annotations of other"
        " controllers. [Access as code](access.md) explains roles, users, passwords and rules."
        " [Ports](ports.md) explains `tcp-ports` and `udp-ports`, which belong on a Service."
        " [What each target can do](capabilities.md) shows which annotations work with which"
        " target.\n\n" + _keys(annotations.PREFIX, annotations.KEYS) + "\n"
        "## Pi-hole\n\n"
        "These annotations apply to an Ingress of any class, if `pic:targets` includes"
        " `pihole`. See [Pi-hole](pihole.md).\n\n" + _keys(dns_requests.PREFIX, dns_requests.KEYS),
    )


def _capabilities() -> str:
    heads = ("feature", *(column.title for column in capabilities.COLUMNS))
    rows = [
        (it.name, *(capabilities.outcome(it, column) for column in capabilities.COLUMNS))
        for it in capabilities.FEATURES
    ]
    limits = "".join(f"- {it.name}: {'; '.join(it.limits)}.\n" for it in operators.OPERATORS)
    return _page(
        "What each target can do",
        "This table shows which features work with which target. A target is a value of"
        " `pic:targets`. *Refused* means that a new host is not exposed, and that an existing"
        " host stays as it is. *Warned* means that pic exposes the host without the feature, and"
        " warns you. pic never drops a feature silently. [Access as code](access.md) explains the"
        " annotations, and [notices](notices.md) explains the warnings.",
        f"{_table(heads, rows)}\n"
        "Each operator has further limits. A plan cannot detect them, but [pic doctor and pic"
        " status](operator.md) can:\n\n"
        f"{limits}",
    )


def _routes() -> str:
    heads = ("a rule with", *(f"`{it}`" for it in reference.TARGETS), "`target: gateway`")
    return _page(
        "What becomes of each field of an HTTPRoute",
        "This table shows what pic does with each field of an HTTPRoute. The first two result"
        " columns are for `target: routes`. *Refused* means that a new host is not exposed, and"
        " that an existing host stays as it is. [Gateway API](gateway-api.md) explains how to"
        " expose routes.",
        _table(heads, reference.rows()),
    )


def conformance_page() -> str:
    """Return the page of the conformance tests, which needs Go to download them."""
    rows, folder = list(conformance.rows(gateway_api.conformance())), gateway_api.conformance()
    return _page(
        "The conformance tests of the Gateway API",
        f"pic plans the {len(rows)} HTTPRoute manifests of {folder.name} with `target: routes`. A"
        " model of Pangolin's proxy then answers the requests of each test. No traffic is sent.\n\n"
        "- *Right*: the request reaches the expected Service with the expected path, or nothing"
        " where the test expects 404.\n"
        "- *Refused*: pic does not expose the host, and a warning names it.\n"
        "- *No effect*: the test expects a timeout. pic exposes the host without it, and warns.\n\n"
        "A route without any hostname gets the host of the request. Requests that expect 421 are"
        " left out, because they are about TLS. Retries are not counted. Pangolin has one port,"
        " so a request for a certain port is planned with the listeners of that port alone.",
        _table(("test", *(f"`{it}`" for it in reference.TARGETS)), rows),
    )


def _moving() -> str:
    sections = "\n".join(map(_controller, CONTROLLERS))
    names = ", ".join(f"[{it.title}](#{_anchor(it.title)})" for it in CONTROLLERS)
    at_services = ", ".join(it.title for it in CONTROLLERS if "Service" in it.kinds)
    return _page(
        "Moving from another controller",
        "When you move an Ingress to pic, the annotations of its old controller no longer have"
        " any effect. This page lists what each annotation did, and what to use with pic instead."
        f" It covers {names}.\n\n"
        "## Your own files\n\n"
        "To check your own manifests before you change anything, run `pic plan` with `--from` and"
        " the name of the old controller. It reports the annotations that would lose their effect"
        " on each Ingress, HTTPRoute and Service. `pic plan --help` lists the names of the"
        " controllers.\n\n"
        "```console\n"
        "$ pic plan --offline --manifests deploy/ --from nginx\n"
        "$ helm template . | pic plan --offline --manifests - --from traefik --output markdown\n"
        "```\n\n"
        "## Protection\n\n"
        "Annotations marked **protects** restrict access to a host. Pangolin does not apply them,"
        " so the host would be public. pic warns about each such host (`ForeignProtection`), and"
        " a review shows it among the hosts that become public. Decide for each host:\n\n"
        '- `pangolin.ingress.k8s.io/sso: "true"` requires a login at Pangolin.\n'
        '- `pangolin.ingress.k8s.io/sso: "false"` says that the host should be public, and ends'
        " the warning.\n\n"
        "With `pic:foreignProtection: hold`, pic does not expose a new host that only another"
        " controller would protect, and adds no such path to a public host."
        " With `ignore`, pic does not warn. pic lists all other"
        " annotations without effect in one remark for each Ingress (`ForeignAnnotation`).\n\n"
        "Protection can also come from outside the Ingress:\n\n"
        f"- These controllers read annotations of Services too: {at_services}. pic warns about the"
        " hosts of such a backend.\n"
        "- The controllers of corelyr, p3l1 and dxas90 give each host a login unless an annotation"
        " turns it off."
        " A plan warns about this if another annotation shows that the object was written"
        " for one of these controllers. With `--from`, pic assumes this for every Ingress of the"
        " class `pangolin`, or for every HTTPRoute.\n"
        "- An Application Load Balancer of AWS is internal unless its `scheme` says otherwise.\n"
        "- A [load balancer](#load-balancers-of-services) may restrict access to a Service that"
        " lists ports.\n\n"
        "A snippet counts as protection if it refuses any request, or if pic does not understand"
        " it. So does a condition of a route that tests the visitor's address.\n\n"
        "If this page does not list an annotation, pic guesses its purpose from its prefix and"
        " its name. pic does not read a controller's flags, or resources such as Middlewares,"
        " HTTPProxies and VirtualServers.\n\n"
        "## Paths\n\n"
        "| path, with path type ImplementationSpecific or none | with the old controller | with"
        " pic |\n"
        "| --- | --- | --- |\n"
        "| `/api/*` | GKE and AWS: all paths below /api | all paths below /api (`PathPattern`)"
        " |\n"
        r"| `/grafana(/\|$)(.*)` | ingress-nginx: a regular expression, with `use-regex` or"
        " `rewrite-target` | only this literal text (`PathPattern`, a warning), unless"
        " `path-regex` is true |\n"
        r"| `/~/api/v\d+` | Kong: a regular expression | only this literal text, unless you set"
        " `path-regex` to true and leave out `/~` |",
        f"{sections}\n{_balancers()}",
    )


def _balancers() -> str:
    rows = [(f"`{word.key}`", word.there) for word in LOAD_BALANCERS.words]
    return (
        f"## {LOAD_BALANCERS.title}\n\n"
        "With pic, none of these restricts who can connect to a [public"
        " port](ports.md#source-ranges). pic also warns about other annotations whose names"
        " contain words such as `load-balancer` and `internal`, `acl` or `firewall`.\n\n"
        f"{_table(('field or annotation', 'effect'), rows)}"
    )


def _controller(controller: Controller) -> str:
    rows = [
        (f"`{word.key}`", word.there, word.here, _EFFECTS[word.effect]) for word in controller.words
    ]
    heads = ("annotation", "with the old controller", "with pic", "after the move")
    return f"## {controller.title}\n\n<{controller.source}>\n\n{_table(heads, rows)}"


def _anchor(title: str) -> str:
    return title.lower().replace(" ", "-")


_EFFECTS = {Effect.PROTECTS: "**protects**", Effect.LOST: "no effect", Effect.NONE: "nothing lost"}


def _keys(prefix: str, keys: Iterable[annotations.Key]) -> str:
    rows = [(f"`{prefix}{key.name}`", key.values, key.meaning, key.unreadable) for key in keys]
    return _table(("annotation", "values", "effect", "if the value is invalid"), rows)


def _settings() -> str:
    rows: dict[str, tuple[str, ...]] = {}
    variables = []
    for key, allowed, default, environment, meaning in settings_table():
        rows[key] = (f"`pic:{key}`", meaning, allowed, default)
        if environment:
            variables.append((f"`pic:{key}`", environment))
    common = [rows.pop(key) for key in _COMMON_SETTINGS]
    heads = ("setting", "what it does", "allowed", "default")
    return _page(
        "Settings",
        "Set these in `stacks/Pulumi.<stack>.yaml`."
        " [stacks/Pulumi.example.yaml](../stacks/Pulumi.example.yaml) is an example.",
        "## What most teams set\n\n"
        f"{_table(heads, common)}\n"
        "## All other settings\n\n"
        f"{_table(heads, rows.values())}\n"
        "## Where a value comes from\n\n"
        "The flag `--config KEY=VALUE`, without `pic:`, changes a setting for one run of `pic`."
        " No setting is a secret.\n\n"
        "The following settings can also come from an environment variable. If the stack sets"
        " another value, pic uses the value of the stack and reports the difference.\n\n"
        f"{_table(('setting', 'environment variable'), variables)}\n"
        "Only `pic watch` uses `resyncPeriod`. `pic doctor`, `pic up --steal-locks`, and a"
        " watcher that holds its Lease use `lockTimeout`.\n",
    )


def _notices() -> str:
    rows = [
        (
            f'<a id="{reason.value.lower()}"></a>{reason.value}',
            reason.level.value,
            reason.advice.cause,
            reason.advice.remedy,
            reason.advice.fate.value,
        )
        for reason in sorted(Reason)
    ]
    return _page(
        "Notices",
        "A notice is a warning or a remark about one object. Notices appear in the plan and in"
        " the log of a run. A warning also appears as an Event of the Ingress.\n\n"
        "Some problems leave a host without any usable path. The last column says what then"
        " happens to a host that is already exposed. It is either deleted, or kept as it is."
        " `n/a` means that the problem does not affect paths.",
        _table(("reason", "level", "cause", "what to do", "existing host"), rows),
    )


def _permissions() -> str:
    rows = [
        (role, needed.group or "core", needed.resource, needed.verb, _where(needed), needed.why)
        for role, permissions in _roles().items()
        for needed in permissions
    ]
    return _page(
        "Permissions",
        "These are the permissions that pic needs with `pic:targets: [pangolin, pihole]`,"
        " `pic:registerNamespace: pic` and otherwise default settings. The *preview* permissions"
        " are for the commands that only read, which are `plan`, `diff`, `preview`, `drift`,"
        " `status` and `snapshot`. `up` and `destroy` need *up* as well, and `watch` needs all"
        " three.\n\n"
        "Settings change what pic needs:\n\n"
        "- With `pic:namespaces`, pic needs the permissions on Ingresses and Services, and all"
        " permissions to write, only in those namespaces. It always lists its own objects in all"
        " namespaces.\n"
        "- With `pic:tunnelNamespace`, it reads tunnels and organisations only there and in"
        ' `pic:tunnelNamespaces`, where `"."` stands for the namespaces of the Ingresses.\n'
        "- The permissions on ConfigMaps are for the [ownership"
        " register](safety.md#the-register). pic needs them in `pic:registerNamespace`, else in"
        " `pic:tunnelNamespace`, and in no other namespace. Without them it remembers nothing"
        " (`RegisterMissing`).\n"
        "- With `pic:readSecrets` and the target pangolin-api, *up* also needs `get` on"
        " [Secrets](deploying.md#secrets-of-tenants) in the namespaces that pic reads. Commands"
        " that only read need no access to Secrets.\n"
        "- With `pic:resourceSchema` other than `auto`, it does not read the CRD.\n"
        "- If it may not read the namespace kube-system, it takes the id of the cluster from"
        " `pic:clusterId`. It then cannot detect that it runs on the wrong cluster.\n"
        "- The optional permission tells pic which namespaces are being deleted. Without it, pic"
        " assumes that none is being deleted. With `pic:namespaces`, pic reads only the listed"
        " namespaces.\n"
        "- With `pic:events: false`, it creates no Events. With `pic:piholeAnnotate: false`, it"
        " changes no Ingress.\n"
        "- With `httproute` in `pic:sources`, it also lists and watches `httproutes`, `gateways`,"
        " `listenersets` and `referencegrants`: see [Gateway API](gateway-api.md).\n"
        "- With `pic:controllers` or `pic:gateways`, it lists [more kinds](#behind-a-proxy) if it"
        " may.\n"
        "- A review and `pic snapshot` list `ingressclasses` if they may, to find the default"
        " class.\n"
        '- With `""` in `pic:ingressClasses`, it also lists and watches `ingressclasses`.\n\n'
        "`pic init` and `pic doctor` check each permission on the cluster. The roles in"
        " [deploy/roles](../deploy/roles) grant exactly these permissions. The permission to"
        " annotate Ingresses for Pi-hole is a separate kustomize component. See"
        " [deploying](deploying.md).",
        _table(("for", "API group", "resource", "verb", "where", "what for"), rows)
        + _proxy_permissions(),
    )


def _proxy_permissions() -> str:
    stacks: dict[str, dict[str, object]] = {
        "`pic:controllers`": {"controllers": [{"class": "any", "service": "edge/proxy:443"}]}
    }
    for target in ("gateway", "routes"):
        gateways = [{"gateway": "edge/public", "target": target}]
        stacks[f"`target: {target}`"] = {"sources": "httproute", "gateways": gateways}
    users: dict[tuple[str, str, str], list[str]] = {}
    for name, values in stacks.items():
        for it in optional_permissions(parse(values, {})[0]):
            why = it.why.removeprefix("optional, ")
            users.setdefault((it.group, it.resource, why), []).append(name)
    rows = [(*key, ", ".join(users[key])) for key in sorted(users)]
    return (
        "\n## Behind a proxy\n\n"
        "pic needs `list` on these resources to see what an ingress controller or a Gateway serves"
        " and protects. The chart grants it by your settings. With kustomize, add the component"
        " `gateway-api` for Gateways, and the component `traefik` for any ingress controller.\n\n"
        "A kind that your cluster does not have needs no permission. If another permission is"
        " missing, the run goes on and warns with `PoliciesUnread`. The watcher notices a change of"
        " these objects within `pic:resyncPeriod`.\n\n"
    ) + _table(("API group", "resource", "what for", "with"), rows)


def _roles() -> dict[str, Iterable[Permission]]:
    everything = Settings(
        targets=(TargetName.PANGOLIN, TargetName.PIHOLE), register_namespace="pic"
    )
    return {
        "preview": read_permissions(everything),
        "up": write_permissions(everything),
        "watch": watch_permissions(everything, "its own"),
    }


def _where(permission: Permission) -> str:
    if permission.namespace:
        return f"namespace: {permission.namespace}"
    return permission.name or "everywhere"


def _page(title: str, introduction: str, tables: str) -> str:
    return f"# {title}\n\n{introduction}\n\n{tables}\nThis page is generated by `make docs`.\n"


def _table(heads: Sequence[str], rows: Iterable[Sequence[str]]) -> str:
    lines = [heads, ["---"] * len(heads), *rows]
    return "".join(f"| {' | '.join(_cell(cell) for cell in line)} |\n" for line in lines)


def _cell(text: str) -> str:
    return text.replace("|", "\\|").replace("\n", " ")


def main() -> None:
    """Write the generated pages, the keywords of the component, and parts of the chart."""
    for name, text in {**pages(), "httproute-conformance.md": conformance_page()}.items():
        (DOCS / name).write_text(text, encoding="utf-8")
        print(f"docs/{name}")
    keywords.EXPOSURE.write_text(keywords.exposure(), encoding="utf-8")
    print(keywords.EXPOSURE.relative_to(DOCS.parent))
    for path, text in chart.files().items():
        path.write_text(text, encoding="utf-8")
        print(path.relative_to(DOCS.parent))


if __name__ == "__main__":
    main()
