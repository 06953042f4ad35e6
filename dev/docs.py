"""Generates the reference pages in docs/ from the code: `make docs`.

A test compares the pages with what this module generates, so they cannot go out of date.
"""

from collections.abc import Iterable, Sequence
from pathlib import Path

from dev import capabilities, keywords
from dev.gateway_api import conformance, reference
from dev.toolchain import gateway_api
from pic.model import operators
from pic.model.notices import Reason
from pic.planning.dns import requests as dns_requests
from pic.planning.sources import annotations
from pic.planning.sources.foreign.balancers import LOAD_BALANCERS
from pic.planning.sources.foreign.reading import CONTROLLERS
from pic.planning.sources.foreign.words import Controller, Effect
from pic.settings.parse import Settings, TargetName, settings_table
from pic.settings.permissions import Permission, read_permissions, watch_permissions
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
        "## Pangolin\n\nThey apply to an Ingress whose class matches `pic:ingressClasses`. Another"
        " annotation with this prefix, or one that looks like ours, gets a warning that suggests"
        " the right one. If it asks for `sso` or `block-access`, it protects all the same."
        " [Moving from another controller](moving-from-another-controller.md) says what becomes of"
        " the annotations of other controllers. [Access as code](access.md) explains those from"
        " `sso-roles` on, [ports](ports.md) the two for a Service,"
        " and [what each target can do](capabilities.md) says where they work.\n\n"
        + _keys(annotations.PREFIX, annotations.KEYS)
        + "\n## Pi-hole\n\nThey apply to an Ingress of any class, if `pic:targets` includes"
        " `pihole`: see [Pi-hole](pihole.md).\n\n" + _keys(dns_requests.PREFIX, dns_requests.KEYS),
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
        "pic plans an example of each feature for each target, and this table says what becomes of"
        " it. *Refused* means that a new host is not exposed, and that a live one stays as it is."
        " *Warned* means that the host is exposed without the feature, and that pic warns."
        " Nothing is dropped in silence. [Access as code](access.md) explains the annotations,"
        " and [notices](notices.md) the reasons.",
        f"{_table(heads, rows)}\nThe operators have limits beside these, which only"
        f" [pic doctor and pic status](operator.md) can see:\n\n{limits}",
    )


def _routes() -> str:
    heads = ("a rule with", *(f"`{it}`" for it in reference.TARGETS), "`target: gateway`")
    return _page(
        "What becomes of each field of an HTTPRoute",
        "pic plans a route with each field, and this table shows the result. The first two results"
        " are for `target: routes`. *Refused* means that a new host is not exposed, and that a live"
        " one stays as it is. [Gateway API](gateway-api.md) explains the rest.",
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
        "An Ingress that moves to pic keeps the annotations of its controller, and none of them has"
        " an effect here. This page says what each of them does there, and what happens here in its"
        f" place: {names}.\n\n"
        "## Your own files\n\n"
        "`--from` prints this for each Ingress, HTTPRoute and Service of a controller, before"
        " anything changes, together with what they ask of other controllers. `pic plan --help`"
        " lists the controllers:\n\n"
        "```console\n"
        "$ pic plan --offline --manifests deploy/ --from nginx\n"
        "$ helm template . | pic plan --offline --manifests - --from traefik --output markdown\n"
        "```\n\n"
        "## Protection\n\n"
        "Annotations marked **protects** limit who may open a host. Without them the host is public"
        " here. pic warns about each such host (`ForeignProtection`), and a review shows it among"
        " the hosts that become public. Say who may open it:\n\n"
        '- `pangolin.ingress.k8s.io/sso: "true"` requires a login at Pangolin.\n'
        '- `pangolin.ingress.k8s.io/sso: "false"` says that the host should be public, and ends the'
        " warning.\n\n"
        "With `pic:foreignProtection: hold`, pic exposes no new host that only another controller"
        " would protect. With `ignore`, it does not warn. All other annotations without effect are"
        " one remark for each Ingress (`ForeignAnnotation`).\n\n"
        "Protection need not stand among the annotations of the Ingress:\n\n"
        f"- These controllers read annotations of Services too: {at_services}. pic warns about the"
        " hosts of such a backend.\n"
        "- The controllers of corelyr and p3l1 give each host a login unless their `sso` is false."
        " A plan warns if another annotation shows that a source comes from there. `--from` needs"
        " no such sign: it counts each Ingress of the class `pangolin`, or each HTTPRoute.\n"
        "- A [load balancer](#load-balancers-of-services) may keep visitors from a Service that"
        " lists ports.\n\n"
        "pic judges an annotation that this page does not list by its prefix and its name. It does"
        " not read a controller's flags, nor resources such as Middlewares, HTTPProxies and"
        " VirtualServers.\n\n"
        "## Paths\n\n"
        "| path, with path type ImplementationSpecific or none | there | here |\n"
        "| --- | --- | --- |\n"
        "| `/api/*` | GKE and AWS: all paths below /api | the same, as a Prefix (`PathPattern`) |\n"
        "| `/grafana(/\\|$)(.*)` | ingress-nginx: a regular expression, with `use-regex` or"
        " `rewrite-target` | this very text (`PathPattern`, a warning), unless `path-regex` is true"
        " |\n"
        "| `/~/api/v\\d+` | Kong: a regular expression | the same as above; leave out `/~` |",
        f"{sections}\n{_balancers()}",
    )


def _balancers() -> str:
    rows = [(f"`{word.key}`", word.there) for word in LOAD_BALANCERS.words]
    return (
        f"## {LOAD_BALANCERS.title}\n\n"
        "None of these limits who connects to a [public port](ports.md#source-ranges). Other"
        " annotations count if their name has words such as `load-balancer` and `internal`,"
        f" `acl` or `firewall`.\n\n{_table(('field or annotation', 'there'), rows)}"
    )


def _controller(controller: Controller) -> str:
    rows = [
        (f"`{word.key}`", word.there, word.here, _EFFECTS[word.effect]) for word in controller.words
    ]
    heads = ("annotation", "there", "here", "without it")
    return f"## {controller.title}\n\n<{controller.source}>\n\n{_table(heads, rows)}"


def _anchor(title: str) -> str:
    return title.lower().replace(" ", "-")


_EFFECTS = {Effect.PROTECTS: "**protects**", Effect.LOST: "no effect", Effect.NONE: "nothing lost"}


def _keys(prefix: str, keys: Iterable[annotations.Key]) -> str:
    rows = [(f"`{prefix}{key.name}`", key.values, key.meaning, key.unreadable) for key in keys]
    return _table(("annotation", "values", "effect", "while it cannot be read"), rows)


def _settings() -> str:
    rows = {key: (f"`pic:{key}`", *cells) for key, *cells in settings_table()}
    common = [rows.pop(key) for key in _COMMON_SETTINGS]
    heads = ("setting", "allowed", "default", "environment", "what it does")
    return _page(
        "Settings",
        "Set these in `stacks/Pulumi.<stack>.yaml`."
        " [stacks/Pulumi.example.yaml](../stacks/Pulumi.example.yaml) is an example.",
        f"## What most teams set\n\n{_table(heads, common)}\n## All other settings\n\n"
        f"{_table(heads, rows.values())}\n## Where a value comes from\n\n"
        "The flag `--config KEY=VALUE`, without `pic:`, changes a setting for one run of `pic`. If"
        " the stack does not set a value, pic takes it from the environment variable. If both are"
        " set and differ, the stack wins and a notice says so. No setting is a secret.\n\n"
        "Only `pic watch` uses `resyncPeriod`. `pic doctor`, `pic up --steal-locks`, and a watcher"
        " that holds its Lease use `lockTimeout`.\n",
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
        "A notice reports something about an object. It appears in the plan, in the log of a run,"
        " and as an Event of the Ingress if it is a warning. The last column says what happens to a"
        " live object when this reason takes away the last usable path of its host: it is deleted,"
        " or it is kept (declared again as it is). `n/a` means that the reason takes no"
        " path away.",
        _table(("reason", "level", "cause", "what to do", "live object"), rows),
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
        " `pic:registerNamespace: pic` and otherwise default settings. *preview* is for the verbs"
        " that only read: `plan`, `diff`, `preview`, `drift`, `status` and `snapshot`. `up` and"
        " `destroy` need *up* as well, and `watch` needs all three.\n\n"
        "Settings change what pic needs:\n\n"
        "- With `pic:namespaces`, pic needs the permissions on Ingresses and Services, and all"
        " permissions to write, only in those namespaces. It always lists its own objects in all"
        " namespaces.\n"
        "- With `pic:tunnelNamespace`, it reads tunnels and organisations only there and in"
        ' `pic:tunnelNamespaces`, where `"."` stands for the namespaces of the Ingresses.\n'
        "- The permissions on ConfigMaps are for the [ownership register](safety.md#the-register)."
        " pic needs them in `pic:registerNamespace`, else in `pic:tunnelNamespace`, and in no other"
        " namespace. Without them it remembers nothing (`RegisterMissing`).\n"
        "- With `pic:readSecrets` and the target pangolin-api, *up* also needs `get` on"
        " [Secrets](deploying.md#secrets-of-tenants) in the namespaces that pic reads. Verbs that"
        " only read need no right to them.\n"
        "- With `pic:resourceSchema` other than `auto`, it does not read the CRD.\n"
        "- If it may not read the namespace kube-system, it takes the id of the cluster from"
        " `pic:clusterId`. It then cannot detect that it runs on the wrong cluster.\n"
        "- The optional permission tells pic which namespaces are being deleted. Without it, pic"
        " takes all of them as there. With `pic:namespaces`, pic gets each of those and does not"
        " list all.\n"
        "- With `pic:events: false`, it creates no Events. With `pic:piholeAnnotate: false`, it"
        " changes no Ingress.\n"
        "- With `httproute` in `pic:sources`, it also lists and watches `httproutes`, `gateways`,"
        " `listenersets` and `referencegrants`: see [Gateway API](gateway-api.md)."
        " If it may, it lists `securitypolicies` too.\n"
        '- With `""` in `pic:ingressClasses`, it also lists and watches `ingressclasses`.\n\n'
        "`pic init` and `pic doctor` check each permission on the cluster. The roles in"
        " [deploy/roles](../deploy/roles) grant exactly these permissions. The one to change"
        " Ingresses for Pi-hole is a separate component: see [deploying](deploying.md).",
        _table(("for", "API group", "resource", "verb", "where", "what for"), rows),
    )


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
    """Write the generated pages, and the keywords of the component."""
    for name, text in {**pages(), "httproute-conformance.md": conformance_page()}.items():
        (DOCS / name).write_text(text, encoding="utf-8")
        print(f"docs/{name}")
    keywords.EXPOSURE.write_text(keywords.exposure(), encoding="utf-8")
    print(keywords.EXPOSURE.relative_to(DOCS.parent))


if __name__ == "__main__":
    main()
