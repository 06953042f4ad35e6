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
        targets: Input[Sequence[Input[Literal["pangolin", "pangolin-api", "pihole"]]]]
        | None = None,
        ingress_classes: _Names | None = None,
        namespaces: _Names | None = None,
        sources: Input[Sequence[Input[Literal["ingress", "httproute"]]]] | None = None,
        gateways: Input[Sequence[Input[str | Mapping[str, Input[str] | _Names]]]] | None = None,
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
        tenants: Input[Literal["many", "one"]] | None = None,
        register_namespace: Input[str] | None = None,
        stack_id: Input[str] | None = None,
        cluster_id: Input[str] | None = None,
        max_removals: Input[int] | None = None,
        max_removal_ratio: Input[float] | None = None,
        removal_window: Input[str | float | timedelta] | None = None,
        ephemeral: _Names | None = None,
        max_weakened: Input[int] | None = None,
        max_moves: Input[int] | None = None,
        move_after: Input[str | float | timedelta] | None = None,
        max_retargeted: Input[int] | None = None,
        acknowledge: Input[str] | _Names | None = None,
        adopt: Input[bool] | None = None,
        events: Input[bool] | None = None,
        ingress_status: Input[str] | None = None,
        owner_references: Input[bool] | None = None,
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

        Args:
            name: With project and stack, it says whose the hosts are. A new name needs an alias.
            ingresses: The Ingresses and HTTPRoutes to expose, or charts and groups that have them.
                Without it, pic exposes all of its classes in the cluster.
            targets: The systems in which pic declares hosts. The default is pangolin, the operator.
            ingress_classes: Patterns for the classes of the Ingresses that pic exposes.
            namespaces: The namespaces that pic reads. The default is all.
            sources: The kinds that ask for hosts. httproute needs `gateways`.
            gateways: The Gateways whose HTTPRoutes pic exposes: namespace/name patterns, or dicts.
            default_tunnel: The tunnel or sites of each class that does not start with pangolin-.
            tunnel_class_mapping: The tunnel for class pangolin-<suffix>, by suffix.
            tunnel_namespace: The namespace of the tunnels.
            tunnel_namespaces: More namespaces of tunnels; "." is that of the Ingress.
            backend_scheme: What Pangolin speaks to backends, unless annotation or Service differ.
            cluster_domain: The DNS domain with which the addresses of Services end.
            domains: Base domains at which pic splits a host, when no verified domain matches.
            host_policy: The host patterns of each namespace. One that is not listed may use none.
            allow_external_name: Allow backends that are Services of type ExternalName.
            resource_schema: The form of PangolinResource that pic writes; auto follows the CRD.
            path_routing: trusted if the operator can send a host's paths to different backends.
            foreign_protection: What to do about a host that only another controller would protect.
            operator_limit: The number of PangolinResources beyond which pic warns; 0 for none.
            tenants: many protects the hosts of each namespace from the others; one does not.
            register_namespace: Where pic remembers who has which host. The default is
                `tunnel_namespace`, or else kube-system.
            stack_id: 8 to 32 hexadecimal digits that tell this stack from others of its name.
            cluster_id: The uid of the namespace kube-system of the only cluster that may change.
            max_removals: The number of hosts that pic may always remove within `removal_window`.
            max_removal_ratio: The share of hosts that it may remove in that time, if that is more.
            removal_window: The time over which pic counts removals, such as "24h".
            ephemeral: Patterns for the namespaces whose removals no limit counts.
            max_weakened: The number of hosts that may lose their login or block in one run.
            max_moves: The number of hosts that may move to another namespace in one run.
            move_after: How long a host that is gone stays reserved for its namespace.
            max_retargeted: The number of hosts that one run may always lead to another backend.
            acknowledge: The digest that an earlier run printed: allows exactly the changes it held.
            adopt: Take over the objects of the earlier controller, which was written in Go.
            events: Write Kubernetes Events about the Ingresses.
            ingress_status: A name or address of Pangolin, for the status of each exposed Ingress.
            owner_references: Let Kubernetes delete pic's objects together with their Ingress.
            pangolin_url: The URL of the Integration API. Its key is in PANGOLIN_API_KEY.
            pangolin_org: The organisation whose sites, base domains and resources pic uses.
            pangolin_ca: A PEM file with certificates that pic trusts for the Integration API.
            deep_read_hours: After so many hours, a run reads each resource in Pangolin on its own.
            read_secrets: Read passwords, PINs and basic logins from labelled Secrets.
            port_policy: The public ports of each namespace, such as "tcp:15432" or "udp:5000-5010".
            take_over: The hosts and ports whose resources pic takes over although others made them.
            default_login: Give Pangolin's login to each new host that has no annotation for one.
            pihole_url: The URL of Pi-hole. Its password is in PIHOLE_PASSWORD.
            pihole_target_ip: The address in DNS records, unless an annotation sets another one.
            pihole_allow_addresses: Addresses, such as loopback ones, that records may have anyway.
            pihole_api: The Pi-hole API that pic uses.
            pihole_take_over: Which existing records of its hosts pic takes over.
            pihole_annotate: Annotate each Ingress with its hosts in Pi-hole. The default is False.
            pihole_ca: A PEM file with certificates that pic trusts for Pi-hole.
            pihole_server_name: The name in Pi-hole's certificate, if the URL has another.
            pihole_insecure: Accept any certificate from Pi-hole, which exposes its password.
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
