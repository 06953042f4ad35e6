"""Defines `pic.Exposure`: its arguments and its output. `deployment.py` does the work."""

from collections.abc import Mapping, Sequence
from datetime import timedelta
from os import PathLike
from typing import Literal, Never, NotRequired, TypeAlias, TypedDict

import pulumi
from pulumi import Input

from pic.backend import components
from pic.component import arguments, deployment

_Names: TypeAlias = Input[Sequence[Input[str]]]


class Host(TypedDict):
    """One exposed host, or one public port.

    Attributes:
        url: Where visitors reach it; empty for a port.
        access: Who may visit it.
        namespace: The namespace that has it.
        sources: The Ingresses and HTTPRoutes that ask for it, each as `Kind/namespace/name`.
        protocol: `tcp` or `udp`. Only a port has it.
        port: Its public number. Only a port has it.
    """

    url: str
    access: str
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
            ingress_classes: The classes of the Ingresses that pic exposes. "" in the list adds
                Ingresses without a class, if the cluster's default class matches a pattern.
                Allowed: one or more class name patterns, where * and ? match, as a list or
                separated by commas.
            namespaces: The namespaces in which pic reads Ingresses and Services. Empty means all
                namespaces. Objects of other namespaces do not count in manifest files either.
                Allowed: namespace names, as a list or separated by commas.
            default_tunnel: The tunnel for class pangolin, and for every class that does not start
                with pangolin-. Allowed: the name of a PangolinTunnel, or the niceId or name of a
                site, or a list of sites.
            tunnel_class_mapping: The tunnel for class pangolin-<suffix>. Without an entry, pic
                takes the tunnel that is named like the suffix. Allowed: a map from class suffix to
                tunnel name, or suffix=tunnel pairs, one per line or separated by commas.
            tunnel_namespace: The namespace of the tunnels, in which only the platform team should
                create any. If it is not set, live hosts keep their tunnels, and a new host needs a
                tunnel in tunnel_namespaces. Allowed: a namespace name.
            tunnel_namespaces: More namespaces of tunnels. pic looks for a name in tunnel_namespace
                first, then in these in their order, and last in the namespace of the Ingress if "."
                is among them. An annotation may select a tunnel in any of them as namespace/name.
                Allowed: namespace names, as a list or separated by commas; "." is the namespace of
                the Ingress.
            backend_scheme: The protocol that Pangolin speaks to backends, unless an annotation or
                the Service says otherwise. Allowed: http or https.
            cluster_domain: The DNS domain of the cluster: Service addresses end with it. Allowed: a
                DNS name such as cluster.local.
            domains: Base domains at which pic splits a host into subdomain and domain, when no
                verified domain of the organisation matches. Allowed: DNS names without wildcards
                (Unicode names as xn--…), as a list or separated by commas.
            host_policy: The hosts that each namespace may use. Once it is set, a namespace that it
                does not list may use none. Allowed: a map from namespace to host patterns such as
                app.example.com or *.example.com.
            allow_external_name: Allow backends that are Services of type ExternalName.
            resource_schema: The form of PangolinResource that pic writes. auto follows the
                installed CRD. Allowed: auto, targets or target.
            path_routing: Set it to trusted if your operator can send the paths of one host to
                different backends. pic then stops warning about them. Allowed: warn or trusted.
            foreign_protection: What to do about a host that annotations of another controller would
                protect, but none of pic: warn, hold it back if it is new, or ignore it: see
                moving-from-another-controller.md. Allowed: warn, hold or ignore.
            operator_limit: The number of PangolinResources beyond which pic warns that the Pangolin
                operator does not find all of them in Pangolin. 0 means that there is no limit.
            tenants: many protects the hosts of each namespace from the people of the others. one is
                for a cluster with one team, such as a home lab: hosts move between namespaces
                freely. Allowed: many or one.
            register_namespace: The namespace of the register, in which pic remembers who has which
                host. Only the platform team may write there. Empty means tunnel_namespace. Allowed:
                a namespace name.
            stack_id: Tells this stack from others with the same name. Allowed: 8 to 32 hexadecimal
                digits, in quotes.
            max_removals: The number of hosts that pic may always remove within removal_window, in
                each namespace and in all. The larger of this and max_removal_ratio is the limit.
            max_removal_ratio: The share of the hosts in the register that pic may remove within
                removal_window. The larger of this and max_removals is the limit. Allowed: a number
                from 0 to 1.
            removal_window: The time over which pic counts the hosts that it removes. Allowed: a
                duration from 1s to 720h, such as 30s, 5m or 1h30m, or a number of seconds.
            ephemeral: The namespaces of preview environments. No limit counts the hosts that pic
                removes there, and pic does not remember their protection. Allowed: namespace name
                patterns, where * and ? match, as a list or separated by commas.
            max_weakened: The number of hosts that may let more visitors in with one run. If it is
                not set: 0, or with tenants one the limit of removals.
            max_moves: The number of hosts that may move to another namespace in one run where
                host_policy does not permit it. If it is not set: 0, or with tenants one no limit.
            move_after: How long a host that is gone stays reserved for its namespace. If it is not
                set: 24h, or with tenants one 0. Its protection is remembered for 30 days in any
                case. Allowed: 0, or a duration from 1s to 720h, such as 30s, 5m or 1h30m, or a
                number of seconds.
            max_retargeted: The number of hosts that one run may always lead to another tunnel,
                address or port. The larger of this and 30 percent of the hosts in the register is
                the limit.
            acknowledge: Allows exactly the changes that an earlier run held or refused. Allowed: a
                digest that an earlier run printed: hexadecimal, in quotes; or a list of them.
            cluster_id: The only cluster that this stack may change. Allowed: the uid of the
                namespace kube-system.
            adopt: Take over the objects of the earlier controller, which was written in Go: see
                migrating.md.
            events: Write Kubernetes Events on the Ingresses, so that their owners see the result.
            ingress_status: Write this name or address of Pangolin to the status of each Ingress
                that is exposed, so that Argo CD and others take it for healthy: see deploying.md.
                Allowed: off, a DNS name or an IP address.
            targets: The systems in which pic declares hosts: pangolin declares objects for the
                operator of Pangolin, and pangolin-api uses its Integration API: see
                pangolin-api.md. Allowed: pangolin, pangolin-api and pihole, as a list or separated
                by commas; only one of the first two.
            owner_references: Let Kubernetes delete our objects together with their Ingress. With
                false, pic deletes them itself, and its removal limits apply.
            sources: The kinds that ask for hosts. httproute needs gateways: see gateway-api.md.
                Allowed: one or more of ingress and httproute, as a list or separated by commas.
            gateways: The Gateways whose HTTPRoutes pic exposes. The first entry that matches
                counts. Allowed: a list of namespace/name patterns, or of maps with gateway (a
                pattern), tunnel, target (routes or gateway), service (name:port, only with target
                gateway), scheme (http or https) and status (require or ignore).
            pangolin_url: The URL of Pangolin's Integration API, such as https://api.example.com,
                for the target pangolin-api. Allowed: an http or https URL without user, password
                and query.
            pangolin_org: The organisation whose sites, base domains and resources pic uses, for the
                target pangolin-api. Allowed: the id of an organisation in Pangolin.
            pangolin_ca: A PEM file with certificates that pic trusts when it connects to Pangolin's
                Integration API. Allowed: a path.
            deep_read_hours: After so many hours, the next run reads each resource in Pangolin on
                its own, since the list shows neither paths nor blocks, and reads sites and base
                domains again. 0 does so in every run.
            read_secrets: Read passwords, PINs and basic logins from the labelled Secrets that
                annotations name, for the target pangolin-api. It needs the permission to get
                Secrets: see access.md.
            port_policy: The public ports that the Services of each namespace may take, for the
                target pangolin-api. A namespace that it does not list may take none: see ports.md.
                Allowed: a map from namespace to ports from 1 to 65535 with their protocol, such as
                tcp:15432, or to ranges with the lower port first, such as udp:5000-5010.
            take_over: The hosts and ports whose resources in Pangolin pic takes over although
                others made them, for the target pangolin-api: see pangolin-api.md. Allowed: hosts
                without wildcards, and single ports such as tcp:15432, as a list or separated by
                commas.
            default_login: Give Pangolin's login to each new host that has no annotation for a
                login. Hosts that are public stay so, and the annotation sso with "false" opts out.
            pihole_url: The URL of Pi-hole. Allowed: an http or https URL without user, password and
                query.
            pihole_target_ip: The address in DNS records, unless an annotation of the Ingress sets
                another one. Allowed: an IPv4 address.
            pihole_allow_addresses: Addresses that DNS records may have although they lead nowhere
                on another host: loopback, link-local, multicast and unspecified ones. Allowed: IP
                addresses and networks, as a list or separated by commas.
            pihole_api: The Pi-hole API that pic uses. Allowed: v6 or dns-local.
            pihole_take_over: Take over existing records of our hosts that this stack did not
                create: pic takes those that pic made in another cluster or for another stack, all
                takes those that no other stack of this cluster made. Allowed: pic, all or none;
                true is all, false is none.
            pihole_annotate: Annotate each Ingress with the hosts that pic registered in Pi-hole.
            pihole_ca: A PEM file with certificates that pic trusts when it connects to Pi-hole.
                Allowed: a path.
            pihole_server_name: The name in Pi-hole's certificate, when it differs from the name in
                the URL. Allowed: a DNS name such as pi.hole.
            pihole_insecure: Accept any certificate from Pi-hole. Whoever can intercept the
                connection can then read the password.
            opts: Pulumi's options. The cluster is that of their Kubernetes provider.
            **others: Refused, each with its reason.

        Raises:
            pulumi.RunError: An argument is wrong. Nothing is registered then.
        """
        values = arguments.by_key(locals())
        arguments.check(name, values, others, ingresses)
        deployment.claim(name, opts)
        # The engine would show each changed input as a change of the component itself.
        super().__init__(components.TYPE, name, None, opts)
        self.hosts = deployment.start(self, name, ingresses, values, opts)
