"""Has one change of each kind that a digest approves, and plans it without any server.

`test_digests_pinned.py` has their digests, which depend on the names and values here.
"""

from collections.abc import Mapping, Sequence
from contextlib import nullcontext
from dataclasses import dataclass, field, replace
from typing import Any
from unittest.mock import patch

from dev.gateway_api.objects import HOST, Object, gateway, listener, named, route, rule
from pic.model.access_control.access import AccessRule
from pic.model.access_control.policy import OPEN, Part
from pic.model.backends import Backend
from pic.model.ingress import UNLISTED
from pic.model.plan import Plan
from pic.model.published import (
    BaseDomain,
    Detail,
    DetailLevel,
    HeaderNames,
    HostReading,
    PublicResource,
    Published,
    Question,
    Site,
)
from pic.model.resource_id import ResourceId
from pic.model.resources import LiveResource
from pic.model.snapshot import Snapshot, Unreadable
from pic.planning.guard.findings.verdicts import Verdicts
from pic.run import plan_steps
from pic.run.stack_config import StackConfig
from pic.snapshot import assemble
from pic.targets import registry
from tests.support import api, tenants
from tests.support.memories import NOW, entry, register
from tests.support.proxy_objects import CONTROLLERS, LAN, custom, ingress_route
from tests.support.routes import THROUGH, World, annotated, with_metadata

API = {"targets": "pangolin-api", "pangolinUrl": "https://api.example.org", "pangolinOrg": "home"}


@dataclass(frozen=True)
class Change:
    """The objects of some runs. All but the last run are deployed.

    Attributes:
        later_settings: The settings that only the last run has.
        dashboard: The parts of its access that someone gives `HOST` after the first run.
        live: The fields that its live resource has from then on.
        snapshot: The fields of each snapshot that come from none of the objects.
        deletes_additions: Whether the earlier runs delete a host in spite of what the dashboard
            has added, as releases before 0.11.0 did for `enabled: "false"`.
    """

    runs: Sequence[Sequence[Object]]
    settings: Mapping[str, object] = field(default_factory=dict)
    later_settings: Mapping[str, object] = field(default_factory=dict)
    dashboard: Mapping[str, Any] = field(default_factory=dict)
    live: Mapping[str, Any] = field(default_factory=dict)
    snapshot: Mapping[str, Any] = field(default_factory=dict)
    deletes_additions: bool = False

    def plan(self, **settings: object) -> Plan:
        """Return the plan of the last run."""
        return plan_steps.build_plan(*self.prepare_last_run(**settings))

    def prepare_last_run(self, **settings: object) -> tuple[StackConfig, Snapshot]:
        """Deploy the earlier runs, and return the input of the last one."""
        world = World(**{**API, "readSecrets": True, **self.settings})
        deployed = Snapshot(registers={}, records=())
        for objects in self.runs[:-1]:
            deleting = patch.object(Verdicts, "is_deleted_on_purpose", return_value=True)
            with deleting if self.deletes_additions else nullcontext():
                plan = plan_steps.build_plan(*self._prepare_run(world, objects, deployed))
            deployed = tenants.deployed(deployed, plan)
            if world.config.settings.capabilities.direct:
                deployed = replace(deployed, live=tuple(map(self._observe_host, deployed.live)))
        world.values |= {**self.later_settings, **settings}
        return self._prepare_run(world, self.runs[-1], deployed)

    def _observe_host(self, live: LiveResource) -> LiveResource:
        if live.host != HOST:
            return tenants.in_pangolin(live, 8)
        found = replace(live.policy, **self.dashboard)
        spec = replace(
            live.spec, enabled=found.enabled, http=replace(live.spec.http, sso=found.sso)
        )
        return tenants.in_pangolin(live, found=found, spec=spec, owners=(), **self.live)

    def _prepare_run(
        self, world: World, objects: Sequence[Object], deployed: Snapshot
    ) -> tuple[StackConfig, Snapshot]:
        # pic refuses a run that removes every host or every record.
        stays = with_keys(api.ingress("stays", "stays.example.com", namespace="stays"), RECORD)
        snapshot = replace(
            assemble.build_snapshot(world.raw(stays, *objects)),
            live=deployed.live,
            records=deployed.records,
            registers=deployed.registers,
        )
        config, snapshot = world.config, replace(snapshot, **self.snapshot)
        if snapshot.published:
            memory = plan_steps.build_memory(config, snapshot)
            snapshot = registry.resolve_ownership(snapshot, memory, config.settings)
        return config, snapshot


def make_ingress(namespace: str = "apps", **options: str) -> Object:
    return api.ingress("web", HOST, namespace=namespace, **options)


def with_keys(body: Object, keys: Mapping[str, str]) -> Object:
    return with_metadata(body, annotations={**body["metadata"]["annotations"], **keys})


def with_spec(body: Object, **fields: object) -> Object:
    return {**body, "spec": {**body["spec"], **fields}}


def make_proxied(*middlewares: str, **options: str) -> Object:
    """Return an Ingress of Traefik that opts in."""
    body = with_spec(make_ingress(enabled="true", **options), ingressClassName="traefik")
    if not middlewares:
        return body
    names = ",".join(f"apps-{name}@kubernetescrd" for name in middlewares)
    return with_keys(body, {"traefik.ingress.kubernetes.io/router.middlewares": names})


def make_stranger(host: str = HOST, name: str = "admin", **spec: object) -> Object:
    """Return an Ingress of Traefik in another namespace, which has not opted in."""
    body = api.ingress(name, host, namespace="other")
    body["spec"]["rules"][0]["http"]["paths"][0]["path"] = "/admin"
    return with_spec(body, **{"ingressClassName": "traefik", **spec})


def make_published(**backend_fields: Any) -> Published:
    """Return a Pangolin in which someone else has made `HOST`, with another backend."""
    row = PublicResource(ResourceId(7), "wiki", "Wiki", host=HOST, sso=False, domain_id="1")
    backend = replace(Backend("192.0.2.7", 80, "http", site=1), **backend_fields)
    detail = Detail(enabled=True, sso=False, domain_id="1", targets=(backend,))
    return Published(
        sites=(Site(1, "home", "Home"),),
        domains=(BaseDomain("1", "example.com"),),
        resources=(row,),
        readings={row.id: HostReading(Question(row, DetailLevel.WHOLE), NOW, OPEN, detail)},
    )


def edit_annotations(before: Mapping[str, str], **after: str) -> Change:
    return Change([[make_ingress(**before)], [make_ingress(**after)]])


def edit_at_traefik(*runs: Sequence[Object], **settings: object) -> Change:
    middlewares = [
        custom("Middleware", "apps/door", basicAuth={"secret": "users"}),
        custom("Middleware", "apps/gate", digestAuth={"secret": "users"}),
        custom("Middleware", "apps/check", forwardAuth={"address": "http://auth"}),
        custom("Middleware", "apps/plugins", plugin={"crowdsec": {}, "geoblock": {}}),
        custom("Middleware", "apps/novel", inventedNextYear={}, inventedLater={}),
        custom("Middleware", "apps/lan", ipAllowList={"sourceRange": [LAN]}),
    ]
    return Change(
        [[*middlewares, *objects] for objects in runs],
        {"controllers": CONTROLLERS, "hostPolicy": {"apps": ["*"], "stays": ["*"]}, **settings},
    )


def edit_at_gateway(*runs: Sequence[Object], **settings: object) -> Change:
    return Change([[gateway(), *objects] for objects in runs], {"gateways": [THROUGH], **settings})


RECORD = {"pihole.io/register": "true"}
SSO = {"sso": "true"}
PRIVATE = {"visibility": "private", "sso_roles": "Devs"}
CREDENTIALS = {f"{kind}_secret_ref": "door" for kind in ("password", "pincode", "basic_auth")}
PIHOLE = {
    "targets": "pihole",
    "piholeUrl": "https://dns.example.org",
    "piholeTargetIp": "192.0.2.1",
}
NO_REMOVALS = {"maxRemovals": 0, "maxRemovalRatio": 0}
BY_HAND = {
    "sso": True,
    "password": "",
    "pincode": "",
    "basic_auth": "",
    "certificate": True,
    "roles": ("Ops",),
    "users": ("ada@example.org",),
    "emails": ("*@example.org",),
    "rules": (AccessRule("deny", "path", "/admin"),),
    "links": 2,
    "clients": 1,
}
WEB, RIVAL = make_ingress(), make_ingress("other")
DNS = with_keys(WEB, RECORD)
ADMIN = with_spec(
    api.ingress("admin", HOST, namespace="apps"), rules=make_stranger()["spec"]["rules"]
)
PROXIED, GUARDED = make_proxied(), make_proxied("door", "gate")
GUEST = route(rule("/admin"), key="other/admin")
NGINX_LIST = {"nginx.ingress.kubernetes.io/whitelist-source-range": LAN}
PORTS = [{"name": "web", "port": 80}, {"name": "websecure", "port": 443}]
OTHER_PORT = {"traefik.ingress.kubernetes.io/router.entrypoints": "web"}
DEFAULT_BACKEND = {"service": {"name": "web", "port": {"number": 80}}}
EXTENSION = {"type": "ExtensionRef", "extensionRef": {"group": "x.io", "kind": "Waf", "name": "a"}}
POLICY = named(
    "EnvoyExtensionPolicy",
    "edge/waf",
    {"targetRefs": [{"kind": "Gateway", "name": "public"}], "wasm": [{"name": "waf"}]},
)

CHANGES = {
    "login ends": edit_annotations(SSO),
    "login and block end": edit_annotations(SSO | {"block_access": "true"}),
    "block ends before a login": edit_annotations(SSO | {"block_access": "true"}, **SSO),
    "rules replace a login": edit_annotations(
        SSO, rules=f"pass cidr {LAN}, deny cidr 0.0.0.0/0, deny cidr ::/0"
    ),
    "more members": edit_annotations(
        {"sso_roles": "Devs"}, sso_roles="Devs, Ops", sso_users="ada@example.org"
    ),
    "wider whitelist": edit_annotations(
        {"whitelist_emails": "ada@example.org"}, whitelist_emails="*@example.org"
    ),
    "more credentials": edit_annotations(SSO, **SSO, **CREDENTIALS),
    "sso beside credentials": edit_annotations(CREDENTIALS, **SSO, **CREDENTIALS),
    "other rules": edit_annotations(
        SSO | {"rules": "deny path /admin/*"}, **SSO, rules="allow path /api/*"
    ),
    "swapped rules": edit_annotations(
        {"rules": f"- deny path /admin/*\n- allow cidr {LAN}\n- deny path /debug"},
        rules=f"- allow cidr {LAN}\n- deny path /admin/*\n- deny path /debug",
    ),
    "no longer private": edit_annotations(PRIVATE, **SSO),
    "private in place of a password": edit_annotations(CREDENTIALS, **PRIVATE),
    "password replaced": Change(
        [[WEB], [make_ingress(**CREDENTIALS)]], dashboard={"password": ""}, live={"offered": True}
    ),
    "return without the dashboard's protection": Change(
        [[WEB], [WEB], [make_ingress(enabled="false")], [WEB]],
        dashboard={"enabled": False, "certificate": True, "shared": 3},
        deletes_additions=True,
    ),
    "unread rules end": Change(
        [[make_ingress(sso_roles="Devs")], [make_ingress(**PRIVATE)]],
        dashboard={"unknown": {Part.RULES: "no permission"}},
    ),
    "take-over with other paths": Change(
        [[with_spec(WEB, rules=make_stranger()["spec"]["rules"])]],
        {"takeOver": [HOST], "defaultTunnel": "home"},
        snapshot={"published": make_published()},
    ),
    "second name": Change(
        [[WEB], [WEB, api.ingress("alias", "alias.example.com", namespace="apps")]],
        dashboard={"password": ""},
    ),
    "sign of a closed path ends": Change(
        [[WEB, with_keys(ADMIN, NGINX_LIST)], [WEB, ADMIN]], {"foreignProtection": "hold"}
    ),
    "opt-out of a Gateway ends": Change(
        [[annotated(gateway(), enabled="false"), route()], [gateway(), route()]]
    ),
    "removal": Change([[WEB], [with_spec(WEB, ingressClassName="another")]], NO_REMOVALS),
    "removal of a record": Change([[DNS], [WEB]], PIHOLE | NO_REMOVALS),
    "deletion of access from the dashboard": Change([[WEB], []], dashboard=BY_HAND),
    "deletion of headers and unread parts": Change(
        [[WEB], []],
        dashboard={"emails": ()},
        live={"headers": HeaderNames(("A", "B"), ("C",), host=True), "read_failure": "timeout"},
    ),
    "replacement by a private host": Change(
        [[make_ingress(**SSO)], [make_ingress(**PRIVATE)]], dashboard={"links": 1}
    ),
    "unlisted namespace": Change([[WEB], []], later_settings={"namespaces": ["stays"]}),
    "move": Change([[make_ingress(**SSO, block_access="true")], [RIVAL]]),
    "move with a share link": Change([[WEB], [RIVAL]], dashboard={"links": 1}),
    "move from another stack": Change(
        [[RIVAL]],
        snapshot={
            "registers": {
                "pic.old": register(
                    [entry(HOST, "apps", gone=tenants.RECENTLY)], cluster_id=api.CLUSTER
                )
            }
        },
    ),
    "move on offer": Change([[WEB], [WEB, RIVAL]]),
    "move of a record": Change([[DNS], [with_keys(RIVAL, RECORD)]], PIHOLE),
    "move of a tunnel": Change(
        [[make_ingress(tunnel_name="east/home")], [make_ingress(tunnel_name="west/home")]],
        {"targets": "pangolin", "tunnelNamespaces": "east,west"},
    ),
    "move behind a Gateway": edit_at_gateway([route()], [GUEST, route(key="third/web")]),
    "guest at a Gateway": edit_at_gateway([route()], [route(), GUEST]),
    "Secret of a guest": edit_at_gateway([route()], [route(), annotated(GUEST, **CREDENTIALS)]),
    "another site": Change([[WEB], [make_ingress(tunnel_name="office")]], {"maxRetargeted": 0}),
    "another address": Change(
        [[DNS], [with_keys(DNS, {"pihole.io/target-ip": "192.0.2.2"})]],
        PIHOLE | {"maxRetargeted": 0},
    ),
    "host with a server's name": Change([[WEB]], {"piholeUrl": f"https://{HOST}"}),
    "private host with a server's name": Change(
        [[make_ingress(**PRIVATE)]], {"piholeUrl": f"https://{HOST}"}
    ),
    "record with a server's name": Change([[DNS]], PIHOLE | {"pangolinUrl": f"https://{HOST}"}),
    "stranger at a new host": edit_at_traefik([PROXIED, make_stranger()]),
    "stranger at a live host": edit_at_traefik([PROXIED], [PROXIED, make_stranger()]),
    "stranger at a host that opens": edit_at_traefik(
        [make_proxied(**SSO)], [PROXIED, make_stranger()]
    ),
    "stranger for every host": edit_at_traefik([PROXIED, make_stranger("")]),
    "stranger at a Gateway": edit_at_gateway([route(), annotated(GUEST, enabled="false")]),
    "default backends": edit_at_traefik(
        [
            with_spec(PROXIED, rules=make_stranger()["spec"]["rules"]),
            *(
                make_stranger(name=f"default-{number}", rules=[], defaultBackend=DEFAULT_BACKEND)
                for number in range(12)
            ),
        ]
    ),
    "unread namespaces": edit_at_traefik([PROXIED], namespaces=["apps", "stays"]),
    "unknown middlewares": edit_at_traefik([make_proxied("plugins", "novel", "absent")]),
    "external check": edit_at_traefik([make_proxied("check")], foreignProtection="hold"),
    "new route with a plugin": edit_at_traefik(
        [PROXIED],
        [
            PROXIED,
            with_metadata(
                with_spec(make_proxied("plugins"), **make_stranger()["spec"]), name="admin"
            ),
        ],
    ),
    "unreadable rule": edit_at_traefik([PROXIED, ingress_route(match=f"Host(`{HOST}`) &&")]),
    "unreadable spec": edit_at_traefik(
        [PROXIED, with_spec(make_stranger(), rules=[{"host": HOST, "http": 1}])]
    ),
    "list of another proxy": edit_at_traefik(
        [with_keys(PROXIED, NGINX_LIST)], foreignProtection="warn"
    ),
    "list at a denied path": edit_at_traefik(
        [
            make_proxied(rules="- deny path /admin*\n- deny path /admin*/*"),
            with_metadata(with_spec(make_proxied("lan"), **make_stranger()["spec"]), name="admin"),
        ]
    ),
    "list that is served elsewhere": edit_at_traefik(
        [
            named("Service", "edge/traefik", {"ports": PORTS}),
            named("Service", "apps/web", {"ports": PORTS}),
            PROXIED,
            with_metadata(with_keys(make_proxied("lan"), OTHER_PORT), name="lan"),
        ]
    ),
    "unknown filter of a route": edit_at_gateway([route(rule(filters=[EXTENSION, {"type": ""}]))]),
    "unknown filter of a listener": Change(
        [[gateway(listener(filters=[EXTENSION])), route()]], {"gateways": [THROUGH]}
    ),
    "external check of a route ends": edit_at_gateway(
        [route(rule(filters=[{"type": "ExternalAuth"}]))], [route()], foreignProtection="warn"
    ),
    "policy of a Gateway": Change(
        [[gateway(gatewayClassName="envoy"), route(), POLICY]], {"gateways": [THROUGH]}
    ),
    "unlisted kind": replace(
        edit_at_traefik([PROXIED], foreignProtection="hold"),
        snapshot={"unreadable": (Unreadable("IngressRoute", "", UNLISTED, "forbidden"),)},
    ),
    "unread controller": edit_at_traefik(
        [
            named("IngressClass", "/novel", {"controller": "example.org/novel"}),
            with_spec(PROXIED, ingressClassName="novel"),
        ],
        controllers=[{"class": "novel", "service": "edge/novel:443"}],
        foreignProtection="hold",
    ),
    "unread Gateway": Change(
        [[gateway(), route()]],
        {"gateways": [THROUGH | {"trusted": []}], "foreignProtection": "hold", "tenants": "one"},
    ),
    "login of a proxy ends": edit_at_traefik([GUARDED], [PROXIED]),
    "return without the login of a proxy": edit_at_traefik(
        [GUARDED], [], [PROXIED], foreignProtection="hold"
    ),
    "bypass": edit_at_traefik([GUARDED], [WEB]),
    "bypass through another proxy": edit_at_traefik(
        [GUARDED],
        [with_spec(PROXIED, ingressClassName="nginx"), make_stranger(ingressClassName="nginx")],
        controllers=[*CONTROLLERS, {"class": "nginx", "service": "edge/nginx:443"}],
    ),
    "return by a bypass": edit_at_traefik([GUARDED], [], [WEB]),
}
