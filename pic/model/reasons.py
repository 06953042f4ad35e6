"""Declares every reason that a notice can have: its name, its level and its advice.

A new notice needs an entry here and the code that finds it. `pic help REASON` prints its advice as
plain text.
"""

from enum import StrEnum
from typing import Any, Self

from pic.core import wording
from pic.core.frozen import frozen
from pic.core.remedies import Deploy, Init
from pic.model import operators


class Level(StrEnum):
    """The two types of a Kubernetes Event."""

    NORMAL = "Normal"
    WARNING = "Warning"


class Fate(StrEnum):
    """What happens to a live object when this reason takes away the last usable path of its host.

    HELD means that it is declared again as it is. NONE means that the reason takes no path away.
    """

    DELETED = "deleted"
    HELD = "kept"
    NONE = "n/a"


@frozen
class Advice:
    """What pic says about a reason: what happened, and what the user can do."""

    cause: str
    remedy_text: wording.Text
    fate: Fate = Fate.NONE

    @property
    def remedy(self) -> str:
        """What the user can do. Unlike the cause, it also appears in reports."""
        return wording.render(self.remedy_text)


def _warning(
    name: str, cause: str, remedy: wording.Text, fate: Fate = Fate.NONE
) -> tuple[str, Level, Advice]:
    """Declare a reason whose notices are warnings."""
    return name, Level.WARNING, Advice(cause, remedy, fate)


def _normal(name: str, cause: str, remedy: wording.Text) -> tuple[str, Level, Advice]:
    """Declare a reason whose notices need no action, unless a notice is marked as urgent."""
    return name, Level.NORMAL, Advice(cause, remedy)


def _set_stack_id() -> str:
    """Return the advice on how to give a stack its id. The component has no `pic init`."""
    if wording.is_component():
        return f"Set {wording.setting('stackId')}."
    return (
        f"Run {wording.command('init')}, which writes {wording.setting('stackId')} into the stack"
        " file."
    )


def _delete_orphan() -> str:
    """Return the advice on how to delete an object of pic that Pulumi's state lacks."""
    if wording.is_component():
        return "Delete the object with kubectl."
    return f"{wording.sentence(Deploy())}, which deletes the object. pulumi up does not."


class Reason(StrEnum):
    """The reason of a notice, which is also the reason of its Event.

    Attributes:
        level: The level of its notices, unless a notice is marked as urgent.
        advice: What `pic help`, `pic explain` and `pic doctor` say about it.
    """

    level: Level
    advice: Advice

    def __new__(cls, name: str, *declared: Any) -> Self:
        """Make a member whose value is the name alone, so that `Reason("Held")` finds it."""
        member = str.__new__(cls, name)
        member._value_ = name
        member.level, member.advice = declared
        return member

    # Alerts and scripts use these names, so they never change. The form is that of Kubernetes.
    ACCESS_NOT_MANAGED = _warning(
        "AccessNotManaged",
        "A shared policy in Pangolin controls access to the host, or pic could not read who has"
        " access. pic can block such a host, but sets no other access on it.",
        "Detach the policy in the dashboard, or do what the message says. While the host may be"
        " more open than its Ingress asks, pic does not change its backends.",
    )
    ACKNOWLEDGEMENT_UNUSED = _warning(
        "AcknowledgementUnused",
        "A digest matches no held change. It was already used, or the change is now a different"
        " one.",
        lambda: (
            f"Remove the digest from {wording.setting('acknowledge')}. If a change is still held,"
            " approve it with its current digest."
        ),
    )
    ALLOW_LIST_BYPASSED = _warning(
        "AllowListBypassed",
        "A route that the ingress controller or Gateway serves at this host is behind an address"
        " allow list, or requires a client certificate. The proxy sees only the connection of the"
        " tunnel, so neither can tell a stranger from another visitor. pic does not expose a new"
        " host, and blocks a live one.",
        "Add a login, or rules that end by denying every address.",
    )
    ANNOTATION_CONFLICT = _warning(
        "AnnotationConflict",
        "Ingresses that share a host have different annotations.",
        "Give the Ingresses the same values. Until then, `true` wins for sso and block-access, a"
        " visitor gets in only if every Ingress allows it, and the oldest Ingress decides"
        " everything else. If the Ingresses have no authentication method in common, the host"
        " stays as it is.",
    )
    ANNOTATION_NOT_TEXT = _warning(
        "AnnotationNotText",
        "The value of an annotation in a file has no quotes, and YAML reads it as a number, a"
        " date or a boolean. pic uses the value as written, but the API server refuses the"
        " Ingress.",
        "Put the value in quotes. Flux drops the quotes around a variable, so with Flux write"
        " ${quote}${NAME}${quote}, and set the variable quote to a double quote.",
    )
    APEX_UNSUPPORTED = _warning(
        "ApexUnsupported",
        "The host is its own base domain, and the installed CRD requires a subdomain.",
        "Use a subdomain, verify a shorter base domain in the organisation, or upgrade the "
        "Pangolin operator.",
        Fate.HELD,
    )
    API_HOST_PUBLISHED = _warning(
        "ApiHostPublished",
        "An earlier run published the host of pic:pangolinUrl, so the backend of that host may"
        " have received the API key. The warning ends when the register forgets the host.",
        "Delete the resource in the dashboard of Pangolin if it is still there. Then create a new "
        "API key, and delete the old one.",
        Fate.DELETED,
    )
    APP_PROTOCOL_IGNORED = _normal(
        "AppProtocolIgnored",
        "The appProtocol of a Service port names neither HTTP nor HTTPS.",
        lambda: (
            f"Nothing, if the port speaks the protocol in {wording.setting('backendScheme')}."
            " Otherwise set the annotation pangolin.ingress.k8s.io/backend-scheme, or appProtocol"
            " to http or https."
        ),
    )
    BACKEND_INVALID = _warning(
        "BackendInvalid",
        "The backend does not name a port that traffic can be sent to.",
        "Use a port that the Service has. A headless Service needs a numeric targetPort. For a "
        "plan from files, add the Service or use a port number.",
        Fate.HELD,
    )
    BACKEND_NOT_FOUND = _warning(
        "BackendNotFound",
        "The Service of a path does not exist.",
        "Create the Service, or correct its name. A new host is exposed with its other paths.",
        Fate.HELD,
    )
    BEING_DELETED = _normal(
        "BeingDeleted",
        "Kubernetes is deleting the Ingress, or its namespace. pic creates nothing new for the"
        " Ingress. Its hosts stay until the deletion is complete.",
        "Nothing. After ten minutes the notice becomes a warning. Then find out why the"
        " finalizers in the message have not been removed.",
    )
    BLOCK_ACCESS = _normal(
        "BlockAccess",
        "The annotation block-access makes Pangolin block all access, even for users who are"
        " logged in.",
        "Nothing, if you want that. To require a login instead, use the annotation"
        " pangolin.ingress.k8s.io/sso.",
    )
    CANARY_IGNORED = _normal(
        "CanaryIgnored",
        "The Ingress is a canary of ingress-nginx. Pangolin cannot split traffic by weight.",
        "Nothing. pic exposes the main Ingress of the host.",
    )
    CONTROLLER_LOGIN = _normal(
        "ControllerLogin",
        "The host leads through an ingress controller or a Gateway, which asks for a login of its"
        " own. Reports show only the access in Pangolin, so they may call the host public.",
        "Nothing. pic cannot prevent the removal of that login, but reports it as ProxyLoginLost.",
    )
    DOMAIN_NOT_VERIFIED = _warning(
        "DomainNotVerified",
        "The Pangolin organisation has no verified domain that covers the host.",
        "Verify the domain in Pangolin, or use a host below a verified domain.",
        Fate.HELD,
    )
    DUPLICATE_KEY = _warning(
        "DuplicateKey",
        "An object in a file has the same access annotation twice, or has the key `annotations`"
        " twice. Only the last one applies, as with the API server.",
        "Remove one of the two.",
    )
    DUPLICATE_PATH = _warning(
        "DuplicatePath",
        "The host has the same path and path type more than once.",
        "Remove the duplicate. Until then the first occurrence in the oldest Ingress wins.",
    )
    EDITED_BY_HAND = _warning(
        "EditedByHand",
        "Someone used kubectl to change the spec of an object that pic created. The message names"
        " the field, and the value that pic writes instead.",
        "To keep the change, make it in the Ingress. Otherwise pic reverts the field with its"
        " next update.",
    )
    EMPTY_HOST = _warning(
        "EmptyHost",
        "A rule has no host, or the Ingress has only a default backend, so there is no host to "
        "expose.",
        "Set the host of the rule. Other rules of the Ingress are exposed.",
    )
    EXTERNAL_NAME_REFUSED = _warning(
        "ExternalNameRefused",
        "The Service has type ExternalName, which could expose any address that the tunnel can "
        "reach. The settings do not allow its address and port in this namespace.",
        lambda: (
            "Use a Service with a selector, or list the address and the port in"
            f" {wording.setting('addressPolicy')}."
        ),
        Fate.DELETED,
    )
    FILES_EXCLUDED = _normal(
        "FilesExcluded",
        "The flag --exclude left files out, so a report does not show what they contain.",
        "Nothing, if kubectl does not apply these files either.",
    )
    FILE_SKIPPED = _normal(
        "FileSkipped",
        "A file cannot be read, or it defines an object differently than another file does."
        " pic left it out, because of --skip-broken or because both sides of an offline review"
        " have the same content. Only the first is a warning.",
        "Correct the file, or leave it out with --exclude. A template has to be rendered first.",
    )
    FOREIGN_ANNOTATION = _normal(
        "ForeignAnnotation",
        "The Ingress has annotations of another controller, which have no effect here.",
        lambda: (
            "Use the replacements that the message names, or remove the annotations."
            f" {wording.command('plan')} --from CONTROLLER lists them all."
        ),
    )
    FOREIGN_PROTECTION = _warning(
        "ForeignProtection",
        "An annotation of another controller, a policy or client certificate of a Gateway, or the"
        " load balancer of a Service restricts access to the host or port. Pangolin does not apply"
        " that restriction, so the host or port is public. If pic:foreignProtection is hold, pic"
        " does not expose a new host, path or port like this.",
        'Set the annotation pangolin.ingress.k8s.io/sso to "true", or to "false" if the host should'
        " be public. Access rules also count as protection if they end by denying everyone. A"
        " SecurityPolicy applies if you use `target: gateway`. For a port, set that annotation to"
        ' "false" on the Service to confirm that everyone may connect.',
    )
    HELD = _warning(
        "Held",
        "The change is held until you approve it. The host would let more visitors in, move to"
        " another namespace, be removed or changed together with too many others, or take the"
        " name of a server that pic depends on.",
        lambda: (
            "If the change is intended, ask the platform team to approve it."
            f" {wording.command('status')} shows the command. Otherwise change the Ingress back."
        ),
        Fate.HELD,
    )
    HELD_BY_FINALIZER = _normal(
        "HeldByFinalizer",
        "Kubernetes is deleting an object that pic created, and waits for its finalizers. pic"
        " already treats the object as deleted.",
        lambda: (
            "Nothing. After ten minutes the notice becomes a warning. Then check that the Pangolin"
            " operator is running, because the operator removes the finalizer. If an Ingress asks"
            f" for the host, `{wording.command('up')}` exits with code 6 until the object is"
            " deleted."
        ),
    )
    HOST_CONFLICT = _warning(
        "HostConflict",
        "The host belongs to another namespace or stack, or to a resource that this stack does"
        " not own.",
        lambda: (
            "The message names the current owner. For a resource that was made in Pangolin's"
            " dashboard, it also says what to do."
            " Otherwise remove the host from its owner, or use another host. If the owner gives"
            " the host up, the next Ingress gets it. A move between namespaces is held until you"
            " approve it. Another stack gives up a host only when it runs. If that stack will"
            f" never run again, see {wording.command('help')} state#an-abandoned-stack."
        ),
        Fate.HELD,
    )
    CREATED_TWICE = _warning(
        "CreatedTwice",
        "Two stacks created the same host or DNS record at the same moment. This stack keeps it.",
        lambda: (
            "Run the other stack, which then removes its own copy. Check that the right namespace"
            " owns the host, and remove the host from the other Ingress."
            f" {wording.setting('hostPolicy')} prevents such a race."
        ),
    )
    HOST_FAILED = _warning(
        "HostFailed",
        "The API server, Pangolin or Pi-hole did not accept the last change to the host.",
        lambda: f"Correct what the message names, and {wording.step(Deploy())}.",
    )
    HOST_NOT_ALLOWED = _warning(
        "HostNotAllowed",
        "The setting pic:hostPolicy does not allow the host in this namespace, or the host is"
        " that of Pangolin's API, which pic never publishes.",
        "Use another host.",
        Fate.DELETED,
    )
    HOST_SHARED = _normal(
        "HostShared",
        "The host leads through an ingress controller or a Gateway, which also serves the paths of"
        " other routes there.",
        "Nothing, if visitors of the host may reach those paths. Otherwise give them another host.",
    )
    INVALID_ANNOTATION = _warning(
        "InvalidAnnotation",
        "The value of an annotation cannot be read.",
        "Correct the value. The message says what is allowed. If the value of sso or block-access"
        " cannot be read, pic treats it as true.",
        Fate.HELD,
    )
    INVALID_HOST = _warning(
        "InvalidHost",
        "The host is not a public host name. For example, it is a wildcard or an IP address, or "
        "it has a port.",
        "Write a full host name. Other hosts of the Ingress are exposed.",
        Fate.DELETED,
    )
    INVALID_OBJECT = _warning(
        "InvalidObject",
        "The object does not have the shape that its kind requires.",
        "Correct the field that the message names. Other objects are not affected.",
        Fate.HELD,
    )
    INVALID_PATH = _warning(
        "InvalidPath",
        "The proxy cannot use the path. The path contains an unsafe character, or it is not a"
        " valid regular expression.",
        "Correct the path. Other paths of the host are exposed.",
        Fate.HELD,
    )
    INVALID_TARGET_IP = _warning(
        "InvalidTargetIP",
        "The address for the DNS record is missing, or is not usable. Or the Gateways of a route"
        " have different addresses.",
        lambda: (
            "Set or correct the annotation pihole.io/target-ip, or the setting"
            f" {wording.setting('piholeTargetIp')}."
        ),
        Fate.HELD,
    )
    IPV6_UNSUPPORTED = _warning(
        "IPv6Unsupported",
        "With pic:piholeApi dns-local, Pi-hole has no records for IPv6 addresses.",
        lambda: (
            "Nothing, if IPv4 is enough. pic still creates the IPv4 record. Otherwise set"
            f" {wording.setting('piholeApi')} to v6."
        ),
    )
    INVISIBLE_CHARACTER = _warning(
        "InvisibleCharacter",
        "A password or a user name in a Secret has an invisible character, such as a byte order"
        " mark or a no-break space. pic deploys the value as it is, so visitors who type only what"
        " they see cannot log in.",
        "Type the value again, for example with printf %s or --from-literal.",
    )
    LABELS_REPAIRED = _normal(
        "LabelsRepaired",
        "An object that pic created has lost its labels.",
        "Nothing. pic sets them again. If it happens repeatedly, find out which client removes "
        "them.",
    )
    LEFT_BEHIND = _warning(
        "LeftBehind",
        "A host belongs to the stack in pic:adoptFrom, or pic:takeOver names it, but no Ingress"
        " of this stack gets the host. Or another resource still has a host that pic has removed.",
        lambda: (
            "Nothing, if the earlier stack is still in use. Otherwise the host stays exposed until"
            " you delete its resource, with kubectl or in Pangolin's dashboard. For a host in"
            f" {wording.setting('takeOver')}, add its Ingress, or remove the host from the"
            " setting."
        ),
    )
    LEFT_OUTSIDE = _warning(
        "LeftOutside",
        "pic:namespaces does not list the namespace of a host that pic exposes.",
        lambda: (
            f"Add the namespace to {wording.setting('namespaces')}. To give the host up, approve"
            f" its removal. {wording.command('status')} shows the command."
        ),
        Fate.HELD,
    )
    LOGIN_SKIPPED = _warning(
        "LoginSkipped",
        "The host has a login, but an `allow` rule that pic did not set lets visitors skip it."
        " Every run repeats this warning, and creates no Event. A watcher raises an alarm instead.",
        "Delete the rule in Pangolin's dashboard. To keep a rule for one path or range, add it to"
        " the annotation pangolin.ingress.k8s.io/rules.",
    )
    MISSPELT_OBJECT = _warning(
        "MisspeltObject",
        "An object in the files looks like a misspelt Ingress, Service or other kind that pic"
        " reads.",
        "Correct the kind, the apiVersion or the key that the message names. Until then the plan"
        " lacks the object, or everything below that key, such as a login. If one of pic's access"
        " annotations is affected, existing hosts change only to gain protection, and new hosts are"
        " not exposed.",
    )
    NAMESPACE_ASSUMED = _normal(
        "NamespaceAssumed",
        "Objects in manifest files name no namespace, as in the output of helm template. pic puts"
        " them in the namespace default.",
        "Pass --namespace NAME, as to kubectl, or write metadata.namespace.",
    )
    NAMESPACE_NOT_FOUND = _warning(
        "NamespaceNotFound",
        "The setting pic:namespaces lists a namespace that the cluster does not have.",
        lambda: (
            f"Correct the name, or remove it from {wording.setting('namespaces')}. If none of the"
            " listed namespaces exists, pic exits with code 5."
        ),
    )
    NOT_IN_FILES = _normal(
        "NotInFiles",
        "An Ingress refers to an object that is not in the files of an offline plan, although the"
        " files have other objects of that kind. The object may exist in the cluster, so pic"
        " continues without it.",
        "Nothing, if the object exists in the cluster. Otherwise add it to the files. If the"
        " files hold everything, pass --complete, which makes a missing object an error of the"
        " Ingress. If the files create the object's namespace, the Ingress also gets"
        " BackendNotFound or TunnelNotFound, but its host is still planned.",
    )
    NOT_RENDERED = _normal(
        "NotRendered",
        "The files contain something whose effect on hosts pic cannot show, such as a patch, a"
        " HelmRelease, a values file or a variable without a value. If a branch changes it, the"
        " change is not reviewed, and --expect-no-changes fails. That is a warning, unless only"
        " the version of a chart changes.",
        lambda: (
            "Render both branches with --render or --render-command. If the file is not applied,"
            f" leave it out with --exclude. See {wording.command('help')}"
            " review-a-pull-request#helm-kustomize-argo-cd-and-flux."
        ),
    )
    NO_HOSTS = _warning(
        "NoHosts",
        "The Ingress requests DNS records but has no usable host.",
        "Set the host of a rule, or list hosts in the annotation pihole.io/hosts.",
    )
    NO_LONGER_OURS = _warning(
        "NoLongerOurs",
        "Someone changed the labels of an object that pic created, and no Ingress asks for its"
        " host.",
        "Nothing, if another stack has taken over the object. Otherwise delete it with kubectl if"
        " nothing needs it. Until then its host stays exposed.",
    )
    NO_PATHS = _warning(
        "NoPaths",
        "A rule has no paths and the Ingress has no default backend.",
        "Add a path to the rule, or a default backend to the Ingress.",
        Fate.HELD,
    )
    NO_RULES = _warning(
        "NoRules",
        "The Ingress has no rules, so there is nothing to expose.",
        "Add a rule with a host, or change the class of the Ingress.",
    )
    OBJECT_IGNORED = _normal(
        "ObjectIgnored",
        "An object has pic's class or annotations, or is attached to a Gateway of pic:gateways,"
        " but pic does not use it. The notice is a warning if pic takes no hosts from that kind,"
        " such as an IngressRoute or a TLSRoute, or if the class is missing or looks misspelt."
        " It is only a remark if the object may be meant"
        " for another stack, such as an Ingress of another class.",
        "Give an Ingress a class of pic, and attach a route to one of pic's Gateways. For"
        " another kind, write an Ingress or an HTTPRoute, and move the annotations there. For a"
        " TCP or UDP port, annotate the Service. If the object is not meant for pic, remove pic's"
        " annotations, or set the annotation pangolin.ingress.k8s.io/enabled to false.",
    )
    OPENED_UNAPPROVED = _warning(
        "OpenedUnapproved",
        "The host loses a protection, and pic does not hold that change, because pic:tenants is"
        " one and pic:maxWeakened is not set.",
        lambda: (
            "If that was a mistake, restore the annotation. To have such changes held, set"
            f" {wording.setting('maxWeakened')} to 0. To allow them without this warning, set it"
            " to a higher number."
        ),
    )
    ORGANIZATION_NOT_FOUND = _warning(
        "OrganizationNotFound",
        "The organisation of the tunnel does not exist.",
        "Create the PangolinOrganization, or correct organizationRef in the tunnel.",
        Fate.HELD,
    )
    PATHS_MAY_MIX = _warning(
        "PathsMayMix",
        "The host has paths with different backends. Some operators ignore paths and send every "
        "request to any of the backends.",
        lambda: (
            f"Check that your operator routes by path. Then set {wording.setting('pathRouting')}"
            " to trusted. If it does not, give each backend its own host."
        ),
    )
    PATH_KEY_COLLISION = _warning(
        "PathKeyCollision",
        "Several long paths of the host begin alike. Pangolin names their routes by the first "
        "characters, and serves only one of them.",
        "Make the paths differ nearer to their beginning, or use the target pangolin-api, which"
        " tells them apart.",
    )
    PATH_PATTERN = _normal(
        "PathPattern",
        "A path uses the pattern syntax of another controller. `/*` at the end of an"
        " ImplementationSpecific path matches all paths below it. Any other pattern matches only"
        " its literal text, so pic warns about it.",
        'For a pattern, set the annotation pangolin.ingress.k8s.io/path-regex to "true" and the'
        " path type to ImplementationSpecific.",
    )
    PATH_RULE_EVADABLE = _warning(
        "PathRuleEvadable",
        "The host has no login, and only the rule `deny path /*` keeps strangers out. Pangolin"
        " skips that rule for a path of more than 100 segments.",
        "Add the rules `deny cidr 0.0.0.0/0` and `deny cidr ::/0` below it.",
    )
    PATH_TOO_LONG = _warning(
        "PathTooLong",
        "Several paths are so long that they have the same priority, so their order is not "
        "defined.",
        "Shorten the paths.",
    )
    PIHOLE_UNREADABLE = _warning(
        "PiholeUnreadable",
        "pic could not read the records of Pi-hole, so it does not know what would change there.",
        "Fix the cause that the message names. Until then pic changes nothing in Pi-hole.",
    )
    POLICIES_UNREAD = _warning(
        "PoliciesUnread",
        "pic may not list a kind that the cluster has, such as SecurityPolicy or IngressRoute, or "
        "a snapshot file lacks it. So pic cannot tell what protects a host in the cluster.",
        "Grant the permissions that the message names, as the current roles of pic do. Write a "
        "snapshot file again.",
    )
    PORT_NOT_ALLOWED = _warning(
        "PortNotAllowed",
        "The setting pic:portPolicy does not allow the public port in this namespace. A port has "
        "no login, so by default no namespace may take one.",
        "Use a port that the policy allows, or ask the platform team to extend the policy.",
        Fate.DELETED,
    )
    PROXY_LOGIN_LOST = _warning(
        "ProxyLoginLost",
        "A route has lost a login, or another filter that is not harmless, at the ingress"
        " controller or Gateway. Pangolin lets strangers in, so pic status fails until this is"
        " settled.",
        "Restore the filter, add a login in Pangolin, or approve the digest in the message.",
    )
    PROTECTION_UNSUPPORTED = _warning(
        "ProtectionUnsupported",
        "The Ingress asks for protection that the target does not support, or that a port or a"
        " private host cannot have. The notice also appears while a public host stays open"
        " because its protection cannot be set yet.",
        "Do what the message says. pic does not expose a new host without its protection.",
        Fate.HELD,
    )
    RECORD_CONFLICT = _warning(
        "RecordConflict",
        "Pi-hole has a record for the host with another address, which this stack did not create.",
        lambda: (
            f"Remove that record in Pi-hole, or set {wording.setting('piholeTakeOver')} to let pic"
            " replace it. Until then the record stays unchanged."
        ),
    )
    RECORD_EXISTS = _normal(
        "RecordExists",
        "Pi-hole already has the requested record, which this stack did not create.",
        "Usually nothing. The record stays unchanged, even when the Ingress is deleted. To get it"
        " back after a rebuild, see docs/state.md#a-new-cluster.",
    )
    RECORD_LEFT = _warning(
        "RecordLeft",
        "A DNS record has the marker of this stack, and no Ingress of this stack asks for it."
        " Another stack with the same pic:stackId also has the record, so pic does not delete"
        " it.",
        "Nothing, if another stack needs the record. If that stack no longer exists, delete its"
        " register. See docs/pihole.md.",
    )
    RECORD_LINE_EDITED = _warning(
        "RecordLineEdited",
        "Someone added a name to a line that pic wrote in Pi-hole. pic no longer changes that"
        " line. Its records keep their address, and stay when their Ingress is deleted.",
        lambda: (
            "Delete the line, put your own names on a line without the comment, and"
            f" {wording.step(Deploy())}. {wording.command('doctor')} shows the line."
        ),
    )
    RECORD_SHADOWED = _warning(
        "RecordShadowed",
        "Another setting of Pi-hole answers for the host: a CNAME in dns.cnameRecords, or a line "
        "in misc.dnsmasq_lines.",
        "Remove that setting in Pi-hole, or remove pihole.io/register from the Ingress. pic keeps "
        "its record.",
    )
    RECORD_TAKEN_OVER = _normal(
        "RecordTakenOver",
        "pic:piholeTakeOver lets pic replace a record with another address, which pic did not"
        " create.",
        lambda: (
            "Nothing, if you want that. Otherwise remove the annotation pihole.io/register from"
            f" the Ingress, or unset {wording.setting('piholeTakeOver')}."
        ),
    )
    RECORDS_LOST = _warning(
        "RecordsLost",
        "Pi-hole does not have records that pic created. Someone deleted them, an old backup was"
        " restored, or Pi-hole could not save them.",
        "Nothing, the first time. pic creates the records again. If this happens after each start"
        " of Pi-hole, mount the folder /etc/pihole instead of the file pihole.toml, because"
        " Pi-hole has to replace that file.",
    )
    REF_NOT_PERMITTED = _warning(
        "RefNotPermitted",
        "A rule of the route uses a Service of another namespace, and no ReferenceGrant allows it.",
        "Create a ReferenceGrant in the namespace of the Service, or remove the rule.",
        Fate.HELD,
    )
    REGISTER_BEGUN = _normal(
        "RegisterBegun",
        "The stack has no register yet. The register is pic's record of which namespace owns"
        " which host.",
        lambda: f"Nothing. The next {wording.command('up')} writes it.",
    )
    REGISTER_FULL = _warning(
        "RegisterFull",
        "The part of the register that stores this host has no room for the host, or for its"
        " change. The namespaces that use the most room are the first to wait.",
        "Shorten the lists of rules, roles and users in the namespace, remove hosts, or divide"
        " the namespaces among several stacks. A removed host frees its room when pic forgets it.",
        Fate.HELD,
    )
    REGISTER_MISSING = _warning(
        "RegisterMissing",
        "pic has no register, so it decides who owns a host from the live hosts alone.",
        lambda: (
            f"{wording.sentence(Init('registerNamespace'))}, give pic access to the ConfigMaps"
            " that the message names, or find out who deleted them."
        ),
    )
    REGISTER_STALE = _warning(
        "RegisterStale",
        "A part of the register is older than the last deployment, or someone edited it.",
        "Nothing, if you restored a backup. pic completes the register, and keeps the stricter"
        " protection where values differ. Otherwise find out who may write ConfigMaps in the"
        " register's namespace.",
    )
    RESOURCE_BACKEND = _warning(
        "ResourceBackend",
        "The backend of the path is not a Service.",
        "Use a Service as the backend. Other paths of the host are exposed.",
        Fate.HELD,
    )
    RESOURCE_TAKEN_OVER = _normal(
        "ResourceTakenOver",
        "pic takes over a resource that already exists in Pangolin. Either pic:takeOver names the"
        " host, or pic:targets has both pangolin and pangolin-api while you migrate.",
        lambda: (
            "Check the changes of the host in the review. Afterwards, remove the host from"
            f" {wording.setting('takeOver')}. If you are migrating, remove pangolin from"
            f" {wording.setting('targets')} once all hosts have moved (docs/migrating.md)."
        ),
    )
    ROUTE_NOT_ATTACHED = _warning(
        "RouteNotAttached",
        "The route names a Gateway of pic:gateways, but no listener serves its host now.",
        "The message says why the Gateway does not admit the route. See docs/gateway-api.md.",
        Fate.HELD,
    )
    ROUTE_UNSUPPORTED = _warning(
        "RouteUnsupported",
        "Pangolin does not support a rule of the route. pic never exposes a host without one of"
        " its rules, because that rule may protect a path.",
        lambda: (
            "Change the field that the message names. Or set target: gateway in"
            f" {wording.setting('gateways')}, so that the Gateway applies the rules."
        ),
        Fate.HELD,
    )
    RULE_CONFLICT = _warning(
        "RuleConflict",
        "The sources of a host, or a route and its Gateway, have lists of rules that together"
        " refuse every visitor. pic does not expose a new host, and blocks a live one. pic status"
        " fails until this is settled.",
        "Give them the same list, or let all but one have only deny rules.",
    )
    SCHEME_GUESS = _normal(
        "SchemeGuess",
        "The port of a Service is 443 or has the name https, but nothing says that it speaks "
        "HTTPS, so pic uses http.",
        "If it speaks HTTPS, set the annotation pangolin.ingress.k8s.io/backend-scheme, or"
        " appProtocol of the Service port, to https.",
    )
    SECRET_UNREAD = _normal(
        "SecretUnread",
        "A review does not read Secrets, or is not allowed to. It shows a new password, PIN or"
        " basic authentication as if its Secret were usable.",
        "Nothing. The deployment reads the Secret, and never exposes a new host without its"
        " authentication method.",
    )
    SECRET_UNUSABLE = _warning(
        "SecretUnusable",
        "The Secret for a password, a PIN or basic authentication cannot be used. It is missing,"
        " lacks pic's label or the expected key, has a value that Pangolin refuses, or pic may"
        " not read it. A plan from files also warns if the files have the Secret under another"
        " name, such as after kustomize has added a hash. That plan assumes that the Secret is"
        " usable.",
        "Correct what the message names. Until then a new host is not exposed, and an existing"
        " host keeps its current login. An existing host without a login stays open.",
        Fate.HELD,
    )
    SETTING_CHANGED = _normal(
        "SettingChanged",
        "The settings differ between the two sides of an offline review. It is a warning, and"
        " makes --expect-no-changes fail, if the setting chooses a server, takes over hosts or"
        " changes what needs an approval.",
        "Review the setting itself. The report shows only what it does to the hosts in the files.",
    )
    SETTING_DIFFERS = _warning(
        "SettingDiffers",
        "An environment variable and the stack have different values for a setting. The value of "
        "the stack is used.",
        "Remove one of the two, or give both the same value.",
    )
    SHARED_UNAPPROVED = _warning(
        "SharedUnapproved",
        "The ingress controller or Gateway of a host serves a route there that has not agreed, or"
        " a new route with an unknown filter. pic status fails until this is settled.",
        "Remove the host from one of the routes, or approve the digest in the message.",
    )
    SINGLE_TARGET_ONLY = _warning(
        "SingleTargetOnly",
        "The installed CRD allows one target per host, so the other paths are left out.",
        "Upgrade the Pangolin operator, or give each path its own host.",
    )
    SOLVER_IGNORED = _normal(
        "SolverIgnored",
        "The Ingress or the path serves a certificate challenge of cert-manager.",
        "Nothing. cert-manager removes it after the challenge.",
    )
    SOURCES_DIFFER = _warning(
        "SourcesDiffer",
        "An Ingress and an HTTPRoute route the same path of a host to different backends.",
        "Make them agree, or delete one. Until then the older object decides where the path leads.",
    )
    STACK_ID_MISSING = _warning(
        "StackIdMissing",
        "The stack has no id, so pic cannot tell its hosts from those of another stack with the"
        " same name.",
        _set_stack_id,
    )
    STACK_REBUILT = _warning(
        "StackRebuilt",
        "Pangolin or Pi-hole has hosts or DNS records that this stack may have created under"
        " another id, or in another cluster.",
        "If the old cluster is gone, change the settings that the message names. If it still runs"
        " pic, change nothing, because both stacks would then manage the same hosts.",
    )
    STALE_ADDRESS = _warning(
        "StaleAddress",
        "The Ingress has a class of pic, but its status has an address that pic has not written."
        " An ingress controller leaves its address behind when an Ingress gets another class."
        " Tools such as external-dns go on publishing that address.",
        lambda: (
            "Clear the status with the command in the message. With"
            f" {wording.setting('ingressStatus')}, the next run then writes the address of"
            " Pangolin."
        ),
    )
    TARGET_CANNOT = _warning(
        "TargetCannot",
        "The Ingress asks for something that the target cannot do, or does only in part.",
        "Do what the message says, or remove the annotation. pic exposes the host without the"
        " feature. A host that needs a TLS server name to reach its Gateway is kept as it is.",
    )
    TOO_MANY_HOSTS = _warning(
        "TooManyHosts",
        "The cluster has more PangolinResources than the Pangolin operator can find. Even in an"
        " older Pangolin, it reads only the first page of the list, which has 20 resources."
        f" {operators.FAILURE}.",
        lambda: (
            f"{operators.way_out()}. If your operator finds all resources, set"
            f" {wording.setting('operatorLimit')} to 0."
        ),
    )
    TUNNEL_FILTERED = _normal(
        "TunnelFiltered",
        "Pangolin protects the host, and an address allow list at the proxy applies to the tunnel"
        " too. This is a warning if the list has no range that pods usually have, or if the proxy"
        " requires a client certificate.",
        "Make sure that the list admits the address of the tunnel's pod. Remove the requirement of"
        " a certificate.",
    )
    TUNNEL_NOT_FOUND = _warning(
        "TunnelNotFound",
        "The tunnel or site does not exist, its name is ambiguous, or the namespace of the"
        " Ingress may not use it. The notice also appears if the kind of a site does not suit the"
        " host. WireGuard sites never work, and a private host needs a newt site.",
        lambda: (
            "Correct the name. With the target pangolin-api, name a site of the kind newt. With"
            f" the target pangolin, create the tunnel, or set {wording.setting('tunnelNamespace')}"
            f" or {wording.setting('tunnelNamespaces')}."
        ),
        Fate.HELD,
    )
    TUNNEL_NOT_READY = _normal(
        "TunnelNotReady",
        "The tunnel exists, but it is not ready, or its site is offline.",
        "Nothing, if the tunnel is still starting. Otherwise look at its status. pic still"
        " deploys its hosts.",
    )
    UNKNOWN_ANNOTATION = _warning(
        "UnknownAnnotation",
        "An annotation has pic's prefix, or looks like one of pic's annotations, but pic does not"
        " know it. The notice also appears if one of pic's annotations lacks its prefix, or is"
        " written as a label. If the annotation may ask for protection, no new host becomes public."
        " The message says what happens to existing hosts.",
        "Correct the name of the annotation. The message suggests the right one.",
    )
    UNKNOWN_FILTER = _warning(
        "UnknownFilter",
        "The ingress controller or Gateway applies an external check, or a plugin, snippet, policy"
        " or annotation that pic does not know. Or pic cannot read the policies of that proxy at"
        " all. Whatever trusts local addresses there trusts every visitor of the tunnel.",
        lambda: (
            f"Check it, and add it to trusted in {wording.setting('controllers')} or"
            f" {wording.setting('gateways')}. Or add a login."
        ),
    )
    UNSUPPORTED_PROTOCOL = _warning(
        "UnsupportedProtocol",
        "The port of the Service speaks HTTP/2 without TLS, as gRPC does. The operator cannot "
        "forward that.",
        "Offer HTTP or HTTPS on a port, or set the annotation"
        " pangolin.ingress.k8s.io/backend-scheme.",
        Fate.HELD,
    )
    UNTRACKED_ORPHAN = _warning(
        "UntrackedOrphan",
        "pic created an object that no Ingress asks for any more, and that Pulumi's state does not"
        " have. The state may be new, or a run may have ended before it saved the state.",
        _delete_orphan,
    )
