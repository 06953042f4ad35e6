"""Defines `pic.Exposure`: its arguments and its output. `deployment.py` does the work."""

from collections.abc import Mapping, Sequence
from datetime import timedelta
from os import PathLike
from typing import Literal, Never, NotRequired, TypedDict

import pulumi
from pulumi import Input

from pic.component import arguments, deployment
from pic.core import component_wording, wording
from pic.engine.declare import interrupts
from pic.model.resource_types import COMPONENT_TYPE

type _Names = Input[Sequence[Input[str]]]
# Programs list its values with `get_args`, which finds none in a `type` statement.
Access = Literal[
    "public", "rules-only", "login", "login-or-rule", "private", "blocked", "off", "unknown"
]


class Host(TypedDict):
    """One exposed host, or one public port.

    Attributes:
        url: Where visitors reach it; empty for a port.
        access: Who may visit it.
        namespace: The namespace that has it.
        sources: The Ingresses, HTTPRoutes or Services that ask for it, as `Kind/namespace/name`.
        protocol: `tcp` or `udp`. Only a port has it.
        port: Its public number. Only a port has it.
    """

    url: str
    access: Access
    namespace: str
    sources: list[str]
    protocol: NotRequired[Literal["tcp", "udp"]]
    port: NotRequired[int]


class Exposure(pulumi.ComponentResource):
    """Exposes Ingresses and HTTPRoutes through Pangolin, from inside your own Pulumi program.

    Attributes:
        hosts: The exposed hosts, by name.
    """

    hosts: pulumi.Output[Mapping[str, Host]]

    def __init__(  # noqa: PLR0913 - one keyword for each setting, so that editors know them
        self,
        name: str,
        *,
        ingresses: Input[Sequence[Input[pulumi.Resource]] | pulumi.Resource] | None = None,
        # `make docs` writes the keywords of the settings and their descriptions from
        # pic/settings/fields.py. Do not edit them here.
        ingress_classes: _Names | None = None,
        namespaces: _Names | None = None,
        default_tunnel: Input[str] | _Names | None = None,
        tunnel_class_mapping: Input[Mapping[str, Input[str] | _Names]] | None = None,
        tunnel_namespace: Input[str] | None = None,
        tunnel_namespaces: _Names | None = None,
        backend_scheme: Input[Literal["http", "https"]] | None = None,
        cluster_domain: Input[str] | None = None,
        domains: _Names | None = None,
        host_policy: Input[Mapping[str, _Names]] | None = None,
        allow_external_name: Input[bool] | None = None,
        resource_schema: Input[Literal["auto", "targets", "target"]] | None = None,
        path_routing: Input[Literal["warn", "trusted"]] | None = None,
        foreign_protection: Input[Literal["warn", "hold", "ignore"]] | None = None,
        operator_limit: Input[int] | None = None,
        tenants: Input[Literal["one", "many"]] | None = None,
        register_namespace: Input[str] | None = None,
        stack_id: Input[str] | None = None,
        max_removals: Input[int] | None = None,
        max_removal_ratio: Input[float] | None = None,
        removal_window: Input[str | float | timedelta] | None = None,
        ephemeral: _Names | None = None,
        auto_approve: Input[Literal["none", "explicit"]] | None = None,
        max_weakened: Input[int] | None = None,
        max_moves: Input[int] | None = None,
        move_after: Input[str | float | timedelta] | None = None,
        max_retargeted: Input[int] | None = None,
        acknowledge: Input[str] | _Names | None = None,
        cluster_id: Input[str] | None = None,
        adopt: Input[bool] | None = None,
        events: Input[bool] | None = None,
        ingress_status: Input[str] | None = None,
        targets: Input[Sequence[Input[Literal["pangolin", "pangolin-api", "pihole"]]]]
        | None = None,
        owner_references: Input[bool] | None = None,
        sources: Input[Sequence[Input[Literal["ingress", "httproute"]]]] | None = None,
        gateways: Input[Sequence[Input[str | Mapping[str, Input[str] | _Names]]]] | None = None,
        controllers: Input[Sequence[Input[Mapping[str, Input[str] | _Names]]]] | None = None,
        pangolin_url: Input[str] | None = None,
        pangolin_org: Input[str] | None = None,
        pangolin_ca: Input[str | PathLike[str]] | None = None,
        deep_read_hours: Input[int] | None = None,
        read_secrets: Input[bool] | None = None,
        port_policy: Input[Mapping[str, _Names]] | None = None,
        take_over: _Names | None = None,
        default_login: Input[bool] | None = None,
        pihole_url: Input[str] | None = None,
        pihole_target_ip: Input[str] | None = None,
        pihole_allow_addresses: _Names | None = None,
        pihole_api: Input[Literal["v6", "dns-local"]] | None = None,
        pihole_take_over: Input[Literal["pic", "all", "none"] | bool] | None = None,
        pihole_annotate: Input[bool] | None = None,
        pihole_ca: Input[str | PathLike[str]] | None = None,
        pihole_server_name: Input[str] | None = None,
        pihole_insecure: Input[bool] | None = None,
        address_policy: Input[Mapping[str, _Names]] | None = None,
        cluster_sites: _Names | None = None,
        opts: pulumi.ResourceOptions | None = None,
        **others: Never,
    ) -> None:
        """Declare the hosts. `pic help settings` has the default of each setting.

        Two defaults differ from those of a stack: `pihole_annotate` is False, and the register is
        in kube-system unless `register_namespace` or `tunnel_namespace` is set. Credentials come
        from the variables PANGOLIN_API_KEY and PIHOLE_PASSWORD.

        Args:
            name: With project and stack, it says whose the hosts are. A new name needs an alias.
            ingresses: The Ingresses and HTTPRoutes to expose, or charts and groups that have them.
                Without it, pic exposes all of its classes in the cluster.
            ingress_classes: The classes of the Ingresses that pic exposes. To expose Ingresses
                without a class too, add "" to the list. That works only if the default IngressClass
                of the cluster also matches the list. Allowed: one or more class name patterns,
                where * and ? match, as a list or separated by commas.
            namespaces: The namespaces in which pic reads Ingresses and Services. Empty means all
                namespaces. pic also ignores objects of other namespaces in manifest files. Allowed:
                namespace names, as a list or separated by commas.
            default_tunnel: The site through which Pangolin reaches the Ingresses of the class
                pangolin, and of every other class that does not start with pangolin-. With an
                operator, this is the name of a PangolinTunnel. Allowed: the niceId or name of a
                site, a list of sites, or the name of a PangolinTunnel.
            tunnel_class_mapping: The site for each class pangolin-SUFFIX. With office: berlin, the
                class pangolin-office uses the site berlin. Without that entry, it uses the site
                office. Allowed: a map from class suffix to site or PangolinTunnel, or suffix=name
                pairs, one per line or separated by commas.
            tunnel_namespace: The namespace of the operator's tunnels. Only the platform team should
                create tunnels there. If it is not set, existing hosts keep their tunnels, and a new
                host needs a tunnel in tunnel_namespaces. Allowed: a namespace name.
            tunnel_namespaces: More namespaces that contain the operator's tunnels. pic looks for a
                tunnel in tunnel_namespace first, then in these namespaces in order, and last in the
                namespace of the Ingress if the list has ".". An annotation can select a tunnel in
                any of them as namespace/name. Allowed: namespace names, as a list or separated by
                commas; "." is the namespace of the Ingress.
            backend_scheme: The protocol that Pangolin speaks to backends, unless an annotation or
                the Service says otherwise. Allowed: http or https.
            cluster_domain: The DNS domain of the cluster, which is the last part of each Service
                address. Allowed: a DNS name such as cluster.local.
            domains: Further base domains, such as example.com, at which pic splits a host into
                subdomain and domain. pic uses them only if no verified domain of the organisation
                matches the host. Allowed: DNS names without wildcards (Unicode names as xn--…), as
                a list or separated by commas.
            host_policy: The hosts that each namespace may use, as in shop: [shop.example.com]. Once
                this is set, a namespace that it does not list may use no host. Allowed: a map from
                namespace to host patterns such as app.example.com or *.example.com.
            allow_external_name: Let the Ingresses of every namespace lead to any DNS name and port,
                through a Service of the type ExternalName. An IPv4 address still needs
                address_policy.
            resource_schema: The form of PangolinResource that pic writes. auto follows the
                installed CRD. Allowed: auto, targets or target.
            path_routing: Set it to trusted if your operator can send the paths of one host to
                different backends. pic then stops warning about them. Allowed: warn or trusted.
            foreign_protection: What pic does with a public host that relies on another controller's
                protection, such as nginx's auth-url, which Pangolin does not apply. With hold, pic
                closes the paths that it concerns, or fails the run. warn exposes them, and ignore
                does so without a warning. See safety.md#signs-of-another-protection. Allowed: warn,
                hold or ignore.
            operator_limit: The number of PangolinResources beyond which pic warns that the Pangolin
                operator does not find all of them in Pangolin. 0 means that there is no limit.
            tenants: Whether pic protects the hosts of one namespace from the others. With many, a
                host moves to another namespace only if you approve. With one, hosts move freely.
                Allowed: many or one.
            register_namespace: The namespace of the register, which is pic's record of which
                namespace owns which host. Empty means tunnel_namespace. See
                concepts.md#the-register. Allowed: a namespace name.
            stack_id: An id that distinguishes this stack from other stacks with the same name.
                Allowed: 8 to 32 hexadecimal digits, in quotes.
            max_removals: The number of hosts that pic may remove without approval within
                removal_window, both per namespace and in total. If max_removal_ratio allows more
                hosts, that limit applies.
            max_removal_ratio: The share of the stack's hosts that pic may remove without approval
                within removal_window. With 0.2, that is 20 of 100 hosts. If max_removals allows
                more hosts, that limit applies. Allowed: a number from 0 to 1.
            removal_window: The period in which removed hosts count towards max_removals and
                max_removal_ratio. Allowed: a duration from 1s to 720h, such as 30s, 5m or 1h30m, or
                a number of seconds.
            ephemeral: The namespaces of preview environments, such as pr-*. Their hosts do not
                count towards the limit on removals. pic also forgets the login of a host that it
                removes there, so the host can return as a public one without approval. Allowed:
                namespace name patterns, where * and ? match, as a list or separated by commas.
            auto_approve: With explicit, pic deploys what a new or changed annotation asks for, such
                as a further user, without approval. It still holds a change if a protection is
                merely missing. See approvals.md#deploy-deliberate-edits-without-approval. Allowed:
                none or explicit.
            max_weakened: The number of hosts that may lose protection, such as their login, in one
                run without approval.
            max_moves: The number of hosts that one run may move to another namespace without
                approval. A move that host_policy permits does not count. The default is 0. If
                tenants is one, there is no limit by default.
            move_after: How long the name of a removed host stays reserved for its namespace, so
                that another namespace needs an approval to use the name. The default is 24h, or 0
                if tenants is one. Whatever the value, pic remembers that the host had a login.
                Allowed: 0, or a duration from 1s to 720h, such as 30s, 5m or 1h30m, or a number of
                seconds.
            max_retargeted: The number of hosts that one run may send to another site, address or
                port without approval. If 30 percent of the stack's hosts are more, that limit
                applies.
            acknowledge: Approves a held change or a refused run. The value is the digest that pic
                has printed for it. Allowed: a hexadecimal digest that an earlier run printed, in
                quotes, or a list of such digests.
            cluster_id: The only cluster that this stack may change. Allowed: the uid of the
                namespace kube-system.
            adopt: Take over the PangolinResources of pangolin-ingress-controller, the predecessor
                of pic that was written in Go. See operator.md#from-the-go-controller.
            events: Write Kubernetes Events on the Ingresses, so that their owners see the result.
            ingress_status: The DNS name or IP address of your Pangolin server. pic writes it to the
                status of each exposed Ingress, so that Argo CD and similar tools consider the
                Ingress healthy. See deploying.md. Allowed: off, a DNS name or an IP address.
            targets: The systems that pic deploys to. pangolin-api uses Pangolin's Integration API,
                pangolin creates objects for the Pangolin operator, and pihole creates DNS records.
                Allowed: pangolin, pangolin-api and pihole, as a list or separated by commas; the
                first two together only to move from the operator to the API.
            owner_references: With true, Kubernetes deletes a PangolinResource as soon as its
                Ingress is deleted. With false, pic deletes the PangolinResource, and holds removals
                beyond its limit.
            sources: The kinds of object that pic takes hosts from. httproute needs gateways. See
                gateway-api.md. Allowed: one or more of ingress and httproute, as a list or
                separated by commas.
            gateways: The Gateways whose HTTPRoutes pic exposes. If several entries match a Gateway,
                pic uses the first. See gateway-api.md#settings-of-a-gateway. Allowed: a list of
                namespace/name patterns, or of maps with gateway (a pattern), tunnel, target (routes
                or gateway), service (name:port, only with target gateway), scheme (http or https),
                status (require or ignore) and trusted (only with target gateway; a list of
                middleware@provider, Kind namespace/name, annotation=value or GatewayClass name).
            controllers: The ingress controllers that stay in front of your applications, such as
                Traefik. pic exposes an Ingress of such a class only if it has the annotation
                pangolin.ingress.k8s.io/enabled: "true". Pangolin then sends its requests to the
                controller. See keep-your-ingress-controller.md. Allowed: a list of maps with class,
                service (namespace/name:port), and optionally tunnel, scheme (http or https) and
                trusted (a list of middleware@provider, Kind namespace/name, annotation=value or
                IngressClass name).
            pangolin_url: The URL of Pangolin's Integration API, for the target pangolin-api. From
                Pangolin 1.29 on, that is the dashboard's URL with /api/v1/integration at its end.
                Allowed: an http or https URL without user, password and query.
            pangolin_org: The organisation whose sites, base domains and resources pic uses, for the
                target pangolin-api. Allowed: the id of an organisation in Pangolin.
            pangolin_ca: A PEM file with certificates that pic trusts when it connects to Pangolin's
                Integration API. Allowed: a path.
            deep_read_hours: After this many hours, the next run reads every detail of pic's
                resources from Pangolin. That run finds edits in the dashboard that other runs miss,
                such as a changed path. With 0, every run reads every detail.
            read_secrets: Let pic read the Secrets that annotations such as password-secret-ref
                name, for the target pangolin-api. pic then needs the permission to get Secrets. See
                access.md.
            port_policy: The public ports that the Services of each namespace may open, as in shop:
                [tcp:15432], for the target pangolin-api. A namespace that is not listed may open no
                port. See routing.md#open-a-port. Allowed: a map from namespace to ports from 1 to
                65535 with their protocol, such as tcp:15432, or to ranges with the lower port
                first, such as udp:5000-5010.
            take_over: The hosts and ports that already exist in Pangolin, for example from its
                dashboard, and that pic should manage from now on. This needs the target
                pangolin-api. See migrating.md#take-over-a-host. Allowed: hosts without wildcards,
                and single ports such as tcp:15432, as a list or separated by commas.
            default_login: Require SSO on each new host whose Ingress asks for no login. Hosts that
                are already public stay public. To make a new host public, set the annotation
                pangolin.ingress.k8s.io/sso to "false". If you delete that annotation, the host gets
                the login.
            pihole_url: The URL of Pi-hole. Allowed: an http or https URL without user, password and
                query.
            pihole_target_ip: The address to which DNS records point, unless an annotation of the
                Ingress sets another address. With the value status, or without a value, a record
                points to the ingress controller or Gateway of its host. Allowed: an IPv4 address,
                or status.
            pihole_allow_addresses: Loopback, link-local, multicast and unspecified addresses that
                DNS records may use. pic refuses such addresses unless they are listed here.
                Allowed: IP addresses and networks, as a list or separated by commas.
            pihole_api: The API through which pic talks to Pi-hole. Pi-hole 6 needs v6. Allowed: v6
                or dns-local.
            pihole_take_over: Which existing DNS records pic may take over if an Ingress asks for
                their name. With pic, these are records that any stack of pic has created, for
                example in a former cluster. With all, they include records made by hand, but not
                those of another stack in this cluster. Allowed: pic, all or none; true is all,
                false is none.
            pihole_annotate: Annotate each Ingress with the hosts that pic registered in Pi-hole.
            pihole_ca: A PEM file with certificates that pic trusts when it connects to Pi-hole.
                Allowed: a path.
            pihole_server_name: The name in Pi-hole's certificate, when it differs from the name in
                the URL. Allowed: a DNS name such as pi.hole.
            pihole_insecure: Accept any certificate from Pi-hole. Whoever can intercept the
                connection can then read the password.
            address_policy: The machines outside the cluster that each namespace may expose through
                a Service of the type ExternalName. See migrating.md#a-machine-outside-the-cluster.
                Allowed: a map from namespace to DNS names or IPv4 addresses with their port, such
                as nas.lan:5000 or 192.168.1.20:80.
            cluster_sites: The sites whose newt runs in this cluster. When pic takes over a host of
                such a site, it accepts a Service's name in place of that Service's IP address
                without approval. See migrating.md#which-addresses-change. Allowed: the niceIds or
                names of sites, as a list or separated by commas.
            opts: Pulumi's options. The cluster is that of their Kubernetes provider.
            **others: Refused, each with its reason.

        Raises:
            pulumi.RunError: An argument is wrong. Nothing is registered then.
        """
        values = arguments.select_settings(locals())
        # Most of the work happens after this call has returned, so the choice must last.
        wording.set_renderer(component_wording.get_renderer())
        arguments.check(name, values, others, ingresses)
        deployment.claim_name(name, opts)
        interrupts.exit_on_interrupt()
        # The engine would show each changed input as a change of the component itself.
        super().__init__(COMPONENT_TYPE, name, None, opts)
        self.hosts = deployment.start(self, name, ingresses, values, opts)
