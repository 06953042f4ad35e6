"""Declares every setting: name, type, default, allowed values, description and variables.

The parser, its error messages, docs/settings.md and the keywords of `pic.Exposure` all come from
the class `Settings`. Run `make docs` after you change it. Pulumi can check settings too, but it
requires every one declared without a default. No I/O.
"""

# ruff: noqa: FBT003 - the first argument of `setting` is the default, which may be a boolean

import ipaddress
from collections.abc import Mapping
from dataclasses import dataclass
from datetime import timedelta
from enum import StrEnum

from pic.core import wording
from pic.core.ip_addresses import format_ip
from pic.model import names
from pic.settings import addresses, ports, readers
from pic.settings.field import (
    AutoApprove,
    ForeignProtection,
    LogLevel,
    PathRouting,
    PiholeApi,
    ResourceSchema,
    Scheme,
    TakeOver,
    Tenants,
    Unpublish,
    Values,
    list_fields,
    setting,
)
from pic.settings.proxy_entries import (
    ControllerEntry,
    GatewayDestination,
    GatewayEntry,
    parse_controller_entry,
    parse_gateway_entry,
)
from pic.settings.readers import (
    InvalidValueError,
    allow_empty,
    make_enum_reader,
    make_list_reader,
    make_map_reader,
    make_pattern_reader,
    parse_text,
)
from pic.settings.targets import Capabilities, TargetName, merge_capabilities, select_active


class SourceName(StrEnum):
    """The kinds that ask for hosts, in lower case."""

    INGRESS = "ingress"
    HTTP_ROUTE = "httproute"


def _format_init_hint() -> str:
    return "" if wording.is_component() else f" {wording.format_command('init')} sets it."


_BOOLEAN = Values(readers.parse_boolean, "true or false (also yes, no, on, off, 1, 0)")
_WHOLE_NUMBER = Values(readers.parse_whole_number, f"a whole number from 0 to {readers.LARGEST}")
_OPTIONAL_NUMBER = Values(allow_empty(readers.parse_whole_number, None), _WHOLE_NUMBER.allowed)
_DURATION = Values(
    readers.parse_duration,
    "a duration from 1s to 720h, such as 30s, 5m or 1h30m, or a number of seconds",
)
_PATH = Values(readers.parse_line, "a path")
_URL = Values(
    allow_empty(readers.parse_url, ""),
    "an http or https URL without user, password and query",
)
_NAMESPACES = "namespace names, as a list or separated by commas"
# In pic:tunnelNamespaces, this stands for the namespace of the Ingress.
OWN_NAMESPACE = "."

# A pattern also has to match the classes of the legacy annotation, which need not be object names.
_CLASS = make_pattern_reader(r"[A-Za-z0-9*?._/-]*")
_CLASS_SUFFIX = make_pattern_reader(r"[A-Za-z0-9]([A-Za-z0-9._-]*[A-Za-z0-9])?")
_STACK = make_pattern_reader(r"[A-Za-z0-9]([A-Za-z0-9._/-]*[A-Za-z0-9])?")
_CLUSTER_ID = make_pattern_reader(r"[A-Za-z0-9]([A-Za-z0-9-]*[A-Za-z0-9])?", longest=64)
_DIGEST = make_pattern_reader(r"([0-9a-f]+(,[0-9a-f]+)*)?", longest=4096)
_STACK_ID = make_pattern_reader(r"[0-9a-f]{8,32}", longest=32)
_NAMESPACE_PATTERN = make_pattern_reader(r"[a-z0-9*?-]+", longest=63)
_ORG = make_pattern_reader(r"[A-Za-z0-9]([A-Za-z0-9_-]*[A-Za-z0-9])?", longest=64)

_NO_WATCHER = (
    "a component has no watcher. Remove this setting, or use pic watch with a stack of pic"
)
_OF_PROVIDER = "the cluster is that of the Kubernetes provider"


def _parse_scheme(value: object) -> str:
    return make_enum_reader(Scheme)(value).value


def _parse_digests(value: object) -> str:
    # Each place that approves something adds its own list.
    places = make_list_reader(make_list_reader(parse_text))(value)
    return _DIGEST(",".join(dict.fromkeys(digest for place in places for digest in place)))


def _parse_unpublish(value: object) -> Unpublish:
    # YAML reads `off` as a boolean, which the Pulumi CLI hands on as text.
    is_false = value is False or value == "false"
    return Unpublish.OFF if is_false else make_enum_reader(Unpublish)(value)


# With this value of `pic:piholeTargetIp`, each record gets the address of its proxy.
FROM_STATUS = "status"


def _parse_target_ip(value: object) -> str:
    return FROM_STATUS if value == FROM_STATUS else readers.parse_ipv4(value)


def _parse_ingress_status(value: object) -> str:
    # As in `_parse_unpublish`: YAML reads `off` as a boolean.
    if value is False or parse_text(value).lower() in ("", "off", "false"):
        return ""
    try:
        return format_ip(ipaddress.ip_address(parse_text(value)))
    except ValueError:
        return readers.parse_domain(value)


def _parse_tunnel_namespace(value: object) -> str:
    text = parse_text(value)
    return OWN_NAMESPACE if text == OWN_NAMESPACE else readers.parse_namespace(text)


def _parse_host_or_port(value: object) -> str:
    text = parse_text(value)
    if ":" in text:
        return ports.parse_single(text)
    try:
        return names.normalise_public_host(text)
    except names.UnusableHostError as error:
        raise InvalidValueError from error


@dataclass(frozen=True, slots=True, kw_only=True)
class Settings:
    """The parsed settings of a stack. `max_removals` is `pic:maxRemovals` in a stack file.

    Most environment variables are those of the Go controller and of the specification of the
    Pi-hole operator, so a deployment of either can keep them.
    """

    ingress_classes: tuple[str, ...] = setting(
        ("pangolin", "pangolin-*"),
        Values(
            make_list_reader(_CLASS, at_least=1),
            "one or more class name patterns, where * and ? match, as a list or separated by"
            " commas",
        ),
        "The classes of the Ingresses that pic exposes. To expose Ingresses without a class too,"
        ' add "" to the list. That works only if the default IngressClass of the cluster also'
        " matches the list.",
    )
    namespaces: tuple[str, ...] = setting(
        (),
        Values(make_list_reader(readers.parse_namespace), _NAMESPACES),
        "The namespaces in which pic reads Ingresses and Services. Empty means all namespaces."
        " pic also ignores objects of other namespaces in manifest files.",
        environment=("PIC_WATCH_NAMESPACES", "WATCH_NAMESPACE"),
    )
    default_tunnel: str = setting(
        "default",
        Values(
            readers.parse_tunnel,
            "the niceId or name of a site, a list of sites, or the name of a PangolinTunnel",
        ),
        "The site through which Pangolin reaches the Ingresses of the class pangolin, and of"
        " every other class that does not start with pangolin-. With an operator, this is the name"
        " of a PangolinTunnel.",
        environment=("PIC_DEFAULT_TUNNEL_NAME",),
    )
    tunnel_class_mapping: Mapping[str, str] = setting(
        {},
        Values(
            readers.make_assignments_reader(_CLASS_SUFFIX, readers.parse_tunnel),
            "a map from class suffix to site or PangolinTunnel, or suffix=name pairs, one per line"
            " or separated by commas",
        ),
        "The site for each class pangolin-SUFFIX. With office: berlin, the class pangolin-office"
        " uses the site berlin. Without that entry, it uses the site office.",
        environment=("PIC_TUNNEL_CLASS_MAPPING",),
    )
    tunnel_namespace: str | None = setting(
        None,
        Values(allow_empty(readers.parse_namespace, None), "a namespace name"),
        lambda: (
            "The namespace of the operator's tunnels. Only the platform team should create tunnels"
            " there. If it is not set, existing hosts keep their tunnels, and a new host needs a"
            f" tunnel in {wording.name_setting('tunnelNamespaces')}.{_format_init_hint()}"
        ),
    )
    tunnel_namespaces: tuple[str, ...] = setting(
        (),
        Values(
            make_list_reader(_parse_tunnel_namespace),
            f'{_NAMESPACES}; "." is the namespace of the Ingress',
        ),
        lambda: (
            "More namespaces that contain the operator's tunnels."
            f" pic looks for a tunnel in {wording.name_setting('tunnelNamespace')} first,"
            " then in these namespaces in order, and"
            ' last in the namespace of the Ingress if the list has ".". An annotation can select a'
            " tunnel in any of them as namespace/name."
        ),
    )
    backend_scheme: str = setting(
        "http",
        Values(_parse_scheme, "http or https"),
        "The protocol that Pangolin speaks to backends, unless an annotation or the Service says"
        " otherwise.",
        environment=("PIC_BACKEND_SCHEME",),
    )
    cluster_domain: str = setting(
        "cluster.local",
        Values(readers.parse_domain, "a DNS name such as cluster.local"),
        "The DNS domain of the cluster, which is the last part of each Service address.",
    )
    domains: tuple[str, ...] = setting(
        (),
        Values(
            make_list_reader(readers.parse_domain),
            "DNS names without wildcards (Unicode names as xn--…), as a list or separated by"
            " commas",
        ),
        "Further base domains, such as example.com, at which pic splits a host into subdomain and"
        " domain. pic uses them only if no verified domain of the organisation matches the host.",
    )
    # None allows every host, and an empty map allows none.
    host_policy: Mapping[str, tuple[str, ...]] | None = setting(
        None,
        Values(
            make_map_reader(readers.parse_namespace, make_list_reader(readers.parse_host_pattern)),
            "a map from namespace to host patterns such as app.example.com or *.example.com",
        ),
        "The hosts that each namespace may use, as in shop: [shop.example.com]. Once this is set,"
        " a namespace that it does not list may use no host.",
    )
    allow_external_name: bool = setting(
        False,
        _BOOLEAN,
        lambda: (
            "Let the Ingresses of every namespace lead to any DNS name and port, through a"
            " Service of the type ExternalName. An IPv4 address still needs"
            f" {wording.name_setting('addressPolicy')}."
        ),
    )
    resource_schema: ResourceSchema = setting(
        ResourceSchema.AUTO,
        Values(make_enum_reader(ResourceSchema), "auto, targets or target"),
        "The form of PangolinResource that pic writes. auto follows the installed CRD.",
    )
    path_routing: PathRouting = setting(
        PathRouting.WARN,
        Values(make_enum_reader(PathRouting), "warn or trusted"),
        "Set it to trusted if your operator can send the paths of one host to different backends."
        " pic then stops warning about them.",
    )
    foreign_protection: ForeignProtection = setting(
        ForeignProtection.HOLD,
        Values(
            allow_empty(make_enum_reader(ForeignProtection), ForeignProtection.HOLD),
            "warn, hold or ignore",
        ),
        "What pic does with a public host that relies on another controller's protection, such as"
        " nginx's auth-url, which Pangolin does not apply. With hold, pic closes the paths that"
        " it concerns, or fails the run. warn exposes them, and ignore does so without a warning."
        " See safety.md#signs-of-another-protection.",
    )
    operator_limit: int = setting(
        20,
        _WHOLE_NUMBER,
        "The number of PangolinResources beyond which pic warns that the Pangolin operator does"
        " not find all of them in Pangolin. 0 means that there is no limit.",
    )
    tenants: Tenants = setting(
        Tenants.MANY,
        Values(make_enum_reader(Tenants), "many or one"),
        "Whether pic protects the hosts of one namespace from the others. With many, a host moves"
        " to another namespace only if you approve. With one, hosts move freely.",
    )
    register_namespace: str = setting(
        "",
        Values(allow_empty(readers.parse_namespace, ""), "a namespace name"),
        lambda: (
            "The namespace of the register, which is pic's record of which namespace owns which"
            f" host. Empty means {wording.name_setting('tunnelNamespace')}. See"
            " concepts.md#the-register."
        ),
    )
    stack_id: str = setting(
        "",
        Values(allow_empty(_STACK_ID, ""), "8 to 32 hexadecimal digits, in quotes"),
        lambda: (
            "An id that distinguishes this stack from other stacks with the same"
            f" name.{_format_init_hint()}"
        ),
    )
    max_removals: int = setting(
        5,
        _WHOLE_NUMBER,
        lambda: (
            "The number of hosts that pic may remove without approval within"
            f" {wording.name_setting('removalWindow')}, both per namespace and in total. If"
            f" {wording.name_setting('maxRemovalRatio')} allows more hosts, that limit applies."
        ),
    )
    max_removal_ratio: float = setting(
        0.2,
        Values(readers.parse_ratio, "a number from 0 to 1"),
        lambda: (
            "The share of the stack's hosts that pic may remove without approval within"
            f" {wording.name_setting('removalWindow')}. With 0.2, that is 20 of 100 hosts. If"
            f" {wording.name_setting('maxRemovals')} allows more hosts, that limit applies."
        ),
    )
    removal_window: timedelta = setting(
        timedelta(hours=24),
        _DURATION,
        lambda: (
            f"The period in which removed hosts count towards {wording.name_setting('maxRemovals')}"
            f" and {wording.name_setting('maxRemovalRatio')}."
        ),
    )
    ephemeral: tuple[str, ...] = setting(
        (),
        Values(
            make_list_reader(_NAMESPACE_PATTERN),
            "namespace name patterns, where * and ? match, as a list or separated by commas",
        ),
        "The namespaces of preview environments, such as pr-*. Their hosts do not count towards"
        " the limit on removals. pic also forgets the login of a host that it removes there, so"
        " the host can return as a public one without approval.",
    )
    auto_approve: AutoApprove = setting(
        AutoApprove.NONE,
        Values(make_enum_reader(AutoApprove), "none or explicit"),
        "With explicit, pic deploys what a new or changed annotation asks for, such as a further"
        " user, without approval. It still holds a change if a protection is merely missing. See"
        " approvals.md#deploy-deliberate-edits-without-approval.",
    )
    max_weakened: int = setting(
        0,
        Values(allow_empty(readers.parse_whole_number, 0), _WHOLE_NUMBER.allowed),
        "The number of hosts that may lose protection, such as their login, in one run without"
        " approval.",
    )
    max_moves: int | None = setting(
        None,
        _OPTIONAL_NUMBER,
        lambda: (
            "The number of hosts that one run may move to another namespace without approval."
            f" A move that {wording.name_setting('hostPolicy')} permits does not count. The default"
            f" is 0. If {wording.name_setting('tenants')} is one, there is no limit by default."
        ),
    )
    move_after: timedelta | None = setting(
        None,
        Values(allow_empty(readers.parse_duration_or_zero, None), f"0, or {_DURATION.allowed}"),
        lambda: (
            "How long the name of a removed host stays reserved for its namespace,"
            " so that another namespace needs an approval to use the name."
            f" The default is 24h, or 0 if {wording.name_setting('tenants')} is one."
            " Whatever the value, pic remembers that the host had a login."
        ),
    )
    max_retargeted: int = setting(
        10,
        _WHOLE_NUMBER,
        "The number of hosts that one run may send to another site, address or port without"
        " approval. If 30 percent of the stack's hosts are more, that limit applies.",
    )
    # In quotes, because YAML reads digests such as 123456789012 and 1234567890e1 as numbers.
    acknowledge: str = setting(
        "",
        Values(
            _parse_digests,
            "a hexadecimal digest that an earlier run printed, in quotes, or a list of such"
            " digests",
        ),
        "Approves a held change or a refused run. The value is the digest that pic has printed"
        " for it.",
        environment=("PIC_ACKNOWLEDGE",),
    )
    cluster_id: str = setting(
        "",
        Values(allow_empty(_CLUSTER_ID, ""), "the uid of the namespace kube-system"),
        lambda: f"The only cluster that this stack may change.{_format_init_hint()}",
    )
    adopt: bool = setting(
        False,
        _BOOLEAN,
        "Take over the PangolinResources of pangolin-ingress-controller, the predecessor of pic"
        " that was written in Go. See operator.md#from-the-go-controller.",
    )
    adopt_from: str = setting(
        "",
        Values(allow_empty(_STACK, ""), "a stack name"),
        "The name of another stack of this project, whose hosts this stack takes over. Use it to"
        " rename a stack. See state.md#to-another-name.",
        not_in_component=(
            "a component cannot take over a stack of pic. Keep that stack, or destroy it first"
        ),
    )
    context: str = setting(
        "",
        Values(readers.parse_line, "the name of a context in the kubeconfig"),
        "The kubeconfig context to use. Empty means the current context.",
        not_in_component=_OF_PROVIDER,
    )
    kubeconfig: str = setting(
        "",
        _PATH,
        "The path of the kubeconfig. Empty means the usual places, such as $KUBECONFIG and"
        " ~/.kube/config.",
        not_in_component=_OF_PROVIDER,
    )
    events: bool = setting(
        True,
        _BOOLEAN,
        "Write Kubernetes Events on the Ingresses, so that their owners see the result.",
    )
    ingress_status: str = setting(
        "",
        Values(_parse_ingress_status, "off, a DNS name or an IP address"),
        "The DNS name or IP address of your Pangolin server. pic writes it to the status of each"
        " exposed Ingress, so that Argo CD and similar tools consider the Ingress healthy. See"
        " deploying.md.",
    )
    targets: tuple[TargetName, ...] = setting(
        (TargetName.PANGOLIN,),
        Values(
            make_list_reader(make_enum_reader(TargetName), at_least=1),
            "pangolin, pangolin-api and pihole, as a list or separated by commas; the first two"
            " together only to move from the operator to the API",
        ),
        "The systems that pic deploys to. pangolin-api uses Pangolin's Integration API, pangolin"
        " creates objects for the Pangolin operator, and pihole creates DNS records.",
    )
    resync_period: timedelta = setting(
        timedelta(minutes=5),
        _DURATION,
        lambda: (
            f"How often {wording.format_command('watch')} checks everything again,"
            " even if nothing has changed."
        ),
        environment=("PIC_RESYNC_PERIOD",),
        not_in_component=_NO_WATCHER,
    )
    log_level: LogLevel = setting(
        LogLevel.INFO,
        Values(make_enum_reader(LogLevel), "debug, info, warn or error"),
        "How much pic logs.",
        environment=("PIC_LOG_LEVEL", "LOG_LEVEL"),
        not_in_component=(
            "a component logs through Pulumi. Remove this setting, and run pulumi with --debug"
        ),
    )
    owner_references: bool = setting(
        True,
        _BOOLEAN,
        "With true, Kubernetes deletes a PangolinResource as soon as its Ingress is deleted. With"
        " false, pic deletes the PangolinResource, and holds removals beyond its limit.",
    )
    unpublish: Unpublish = setting(
        Unpublish.OFF,
        Values(_parse_unpublish, "off or block"),
        lambda: (
            "With block, pic sets blockAccess on an object and waits for the operator before it"
            " deletes the object. pic cannot check that the block reaches Pangolin, so the host may"
            " still stay public. It needs"
            f" {wording.name_setting('ownerReferences')} false. See operator.md."
        ),
        not_in_component=(
            "a component cannot block a host before its deletion. Remove this setting, and use"
            " the target pangolin-api, which deletes the host itself, or a stack of pic"
        ),
    )
    # pic cannot see the processes of another machine, so it judges their locks by age alone.
    lock_timeout: timedelta = setting(
        timedelta(minutes=30),
        _DURATION,
        "The age at which pic treats a lock on Pulumi's state as stale, if pic cannot check"
        " whether the run that took the lock is still alive. That is so for a run on another"
        " machine.",
        not_in_component=(
            "the state lock belongs to your own stack. Remove this setting, and release a stale"
            " lock with pulumi cancel"
        ),
    )
    keep_history: int = setting(
        50,
        _WHOLE_NUMBER,
        "How many history entries and backups of Pulumi's state pic keeps. A plain pulumi up"
        " deletes older ones only if you set this yourself.",
        not_in_component=(
            "the history belongs to your own stack, and pic does not prune it. Remove this setting"
        ),
    )
    full_hours: int = setting(
        24,
        _WHOLE_NUMBER,
        lambda: (
            f"In a large stack, {wording.name_deployer()} saves time by passing only the changed"
            " hosts to Pulumi. After this many hours, the next run passes all hosts, as a check."
            " With 0, every run passes all hosts."
        ),
        not_in_component=(
            "a component passes every host to Pulumi in every run. Remove this setting"
        ),
    )
    quiet_ms: int = setting(
        100,
        _WHOLE_NUMBER,
        lambda: (
            f"How many milliseconds {wording.format_command('watch')} waits for further"
            " changes in the cluster before it deploys. Each further change doubles the wait,"
            f" up to {wording.name_setting('quietMaxMs')}."
        ),
        not_in_component=_NO_WATCHER,
    )
    quiet_max_ms: int = setting(
        2000,
        _WHOLE_NUMBER,
        lambda: (
            f"The most milliseconds that {wording.format_command('watch')} waits for further"
            " changes before it deploys. It always waits this long before it removes a host."
        ),
        not_in_component=_NO_WATCHER,
    )
    sources: tuple[SourceName, ...] = setting(
        (SourceName.INGRESS,),
        Values(
            make_list_reader(make_enum_reader(SourceName), at_least=1),
            "one or more of ingress and httproute, as a list or separated by commas",
        ),
        lambda: (
            "The kinds of object that pic takes hosts from. httproute needs"
            f" {wording.name_setting('gateways')}. See gateway-api.md."
        ),
    )
    gateways: tuple[GatewayEntry, ...] = setting(
        (),
        Values(
            make_list_reader(parse_gateway_entry),
            "a list of namespace/name patterns, or of maps with gateway (a pattern), tunnel,"
            " target (routes or gateway), service (name:port, only with target gateway), scheme"
            " (http or https), status (require or ignore) and trusted (only with target gateway; a"
            " list of middleware@provider, Kind namespace/name, annotation=value or GatewayClass"
            " name)",
        ),
        "The Gateways whose HTTPRoutes pic exposes. If several entries match a Gateway, pic uses"
        " the first. See gateway-api.md#settings-of-a-gateway.",
    )
    controllers: tuple[ControllerEntry, ...] = setting(
        (),
        Values(
            make_list_reader(parse_controller_entry),
            "a list of maps with class, service (namespace/name:port), and optionally tunnel,"
            " scheme (http or https) and trusted (a list of middleware@provider, Kind"
            " namespace/name, annotation=value or IngressClass name)",
        ),
        "The ingress controllers that stay in front of your applications, such as Traefik. pic"
        " exposes an Ingress of such a class only if it has the annotation"
        ' pangolin.ingress.k8s.io/enabled: "true". Pangolin then sends its requests to the'
        " controller. See keep-your-ingress-controller.md.",
    )
    pangolin_url: str = setting(
        "",
        _URL,
        "The URL of Pangolin's Integration API, for the target pangolin-api. From Pangolin 1.29 on,"
        " that is the dashboard's URL with /api/v1/integration at its end.",
        environment=("PANGOLIN_URL",),
    )
    pangolin_org: str = setting(
        "",
        Values(allow_empty(_ORG, ""), "the id of an organisation in Pangolin"),
        "The organisation whose sites, base domains and resources pic uses, for the target"
        " pangolin-api.",
        environment=("PANGOLIN_ORG",),
    )
    pangolin_ca: str = setting(
        "",
        _PATH,
        "A PEM file with certificates that pic trusts when it connects to Pangolin's Integration"
        " API.",
    )
    deep_read_hours: int = setting(
        24,
        _WHOLE_NUMBER,
        "After this many hours, the next run reads every detail of pic's resources from Pangolin."
        " That run finds edits in the dashboard that other runs miss, such as a changed path. With"
        " 0, every run reads every detail.",
    )
    read_secrets: bool = setting(
        False,
        _BOOLEAN,
        "Let pic read the Secrets that annotations such as password-secret-ref name, for the"
        " target pangolin-api. pic then needs the permission to get Secrets. See access.md.",
    )
    port_policy: Mapping[str, tuple[str, ...]] = setting(
        {},
        Values(
            make_map_reader(readers.parse_namespace, make_list_reader(ports.parse_span)),
            "a map from namespace to ports from 1 to 65535 with their protocol, such as tcp:15432,"
            " or to ranges with the lower port first, such as udp:5000-5010",
        ),
        "The public ports that the Services of each namespace may open, as in shop: [tcp:15432],"
        " for the target pangolin-api. A namespace that is not listed may open no port. See"
        " routing.md#open-a-port.",
    )
    take_over: tuple[str, ...] = setting(
        (),
        Values(
            make_list_reader(_parse_host_or_port),
            "hosts without wildcards, and single ports such as tcp:15432, as a list or separated"
            " by commas",
        ),
        "The hosts and ports that already exist in Pangolin, for example from its dashboard, and"
        " that pic should manage from now on. This needs the target pangolin-api. See"
        " migrating.md#take-over-a-host.",
    )
    default_login: bool = setting(
        False,
        _BOOLEAN,
        "Require SSO on each new host whose Ingress asks for no login. Hosts that are already"
        " public stay public. To make a new host public, set the annotation"
        ' pangolin.ingress.k8s.io/sso to "false". If you delete that annotation, the host gets the'
        " login.",
    )
    pihole_url: str = setting("", _URL, "The URL of Pi-hole.", environment=("PIHOLE_URL",))
    pihole_target_ip: str = setting(
        "",
        Values(allow_empty(_parse_target_ip, ""), f"an IPv4 address, or {FROM_STATUS}"),
        "The address to which DNS records point, unless an annotation of the Ingress sets another"
        " address. With the value status, or without a value, a record points to the ingress"
        " controller or Gateway of its host.",
        environment=("DEFAULT_TARGET_IP",),
    )
    pihole_allow_addresses: tuple[str, ...] = setting(
        (),
        Values(
            make_list_reader(readers.parse_network),
            "IP addresses and networks, as a list or separated by commas",
        ),
        "Loopback, link-local, multicast and unspecified addresses that DNS records may use. pic"
        " refuses such addresses unless they are listed here.",
    )
    pihole_api: PiholeApi = setting(
        PiholeApi.V6,
        Values(make_enum_reader(PiholeApi), "v6 or dns-local"),
        "The API through which pic talks to Pi-hole. Pi-hole 6 needs v6.",
    )
    pihole_take_over: TakeOver = setting(
        TakeOver.NONE,
        Values(
            readers.make_boolean_enum_reader(
                {"pic": "pic", "all": "true", "none": "false"}, TakeOver
            ),
            "pic, all or none; true is all, false is none",
        ),
        "Which existing DNS records pic may take over if an Ingress asks for their name. With"
        " pic, these are records that any stack of pic has created, for example in a former"
        " cluster. With all, they include records made by hand, but not those of another stack in"
        " this cluster.",
    )
    pihole_annotate: bool = setting(
        True, _BOOLEAN, "Annotate each Ingress with the hosts that pic registered in Pi-hole."
    )
    pihole_ca: str = setting(
        "", _PATH, "A PEM file with certificates that pic trusts when it connects to Pi-hole."
    )
    pihole_server_name: str = setting(
        "",
        Values(allow_empty(readers.parse_domain, ""), "a DNS name such as pi.hole"),
        "The name in Pi-hole's certificate, when it differs from the name in the URL.",
    )
    pihole_insecure: bool = setting(
        False,
        _BOOLEAN,
        "Accept any certificate from Pi-hole. Whoever can intercept the connection can then read"
        " the password.",
    )
    address_policy: Mapping[str, tuple[str, ...]] = setting(
        {},
        Values(
            make_map_reader(readers.parse_namespace, make_list_reader(addresses.parse_entry)),
            "a map from namespace to DNS names or IPv4 addresses with their port, such as"
            " nas.lan:5000 or 192.168.1.20:80",
        ),
        "The machines outside the cluster that each namespace may expose through a Service of the"
        " type ExternalName. See migrating.md#a-machine-outside-the-cluster.",
    )
    cluster_sites: tuple[str, ...] = setting(
        (),
        Values(
            make_list_reader(readers.parse_line),
            "the niceIds or names of sites, as a list or separated by commas",
        ),
        "The sites whose newt runs in this cluster. When pic takes over a host of such a site, it"
        " accepts a Service's name in place of that Service's IP address without approval. See"
        " migrating.md#which-addresses-change.",
    )

    def reads_kind(self, kind: str) -> bool:
        """Say whether `pic:sources` lists a kind, such as HTTPRoute. Services always count."""
        return kind == names.SERVICE or kind.lower() in self.sources

    @property
    def capabilities(self) -> Capabilities:
        """The capabilities of the active targets."""
        return merge_capabilities(self.targets)

    @property
    def given_digests(self) -> frozenset[str]:
        """The digests in `pic:acknowledge`. The setting stays a text, as messages quote it."""
        return frozenset(self.acknowledge.split(",")) - {""}

    @property
    def has_tunnel_namespace(self) -> bool:
        """Whether a setting says where the operator's tunnels are."""
        return bool(self.tunnel_namespace or self.tunnel_namespaces)

    @property
    def has_proxies(self) -> bool:
        """Whether hosts may lead through an ingress controller or a Gateway."""
        return bool(self.controllers) or any(
            gateway.target is GatewayDestination.GATEWAY for gateway in self.gateways
        )

    @property
    def reads_secrets(self) -> bool:
        """Whether `pic:readSecrets` is on, and a target has a use for them."""
        return self.read_secrets and self.capabilities.secrets

    @property
    def migrates(self) -> bool:
        """Whether `pic:targets` also lists a target whose hosts move to another one."""
        return not set(select_active(self.targets)).issuperset(self.targets)

    @property
    def pihole_has_ipv6(self) -> bool:
        """Whether the API of Pi-hole that pic uses takes IPv6 addresses."""
        return self.pihole_api is not PiholeApi.DNS_LOCAL


FIELDS = list_fields(Settings)
# The settings that name a file. A user may have given its content instead.
FILE_KEYS = frozenset(row.key for row in FIELDS if row.allowed == _PATH.allowed)
