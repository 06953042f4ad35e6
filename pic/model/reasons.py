"""Declares every reason that a notice can have: its name, its level and its advice.

A new notice needs an entry here and the code that finds it. `make docs` writes docs/notices.md.
"""

from enum import StrEnum
from typing import Any, Self

from pic.core.frozen import frozen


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
    """What the documentation says about a reason: what happened, and what the user can do."""

    cause: str
    remedy: str
    fate: Fate = Fate.NONE


def _warning(
    name: str, cause: str, remedy: str, fate: Fate = Fate.NONE
) -> tuple[str, Level, Advice]:
    """Declare a reason whose notices are warnings."""
    return name, Level.WARNING, Advice(cause, remedy, fate)


def _normal(name: str, cause: str, remedy: str) -> tuple[str, Level, Advice]:
    """Declare a reason whose notices need no action, unless a notice is marked as urgent."""
    return name, Level.NORMAL, Advice(cause, remedy)


class Reason(StrEnum):
    """The reason of a notice, which is also the reason of its Event.

    Attributes:
        level: The level of its notices, unless a notice is marked as urgent.
        advice: What the manual, `pic explain` and `pic doctor` say about it.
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
        "A shared policy of Pangolin decides who passes at the host, or Pangolin does not say who "
        "does. pic writes no access there but a block.",
        "Detach the policy in the dashboard, or do what the message says. While the host may be "
        "more open than asked, its backends stay as they are.",
    )
    ACKNOWLEDGEMENT_UNUSED = _warning(
        "AcknowledgementUnused",
        "An acknowledgement fits nothing that waits: it was used, or the change is another one.",
        "Remove it from pic:acknowledge. If something waits, acknowledge its present digest.",
    )
    ANNOTATION_CONFLICT = _warning(
        "AnnotationConflict",
        "Ingresses that share a host have different annotations.",
        "Give them the same values. Until then `true` wins for sso and block-access, only those "
        "pass whom all let pass, and the oldest Ingress decides everything else. A host whose "
        "Ingresses share no login method stays as it is.",
    )
    ANNOTATION_NOT_TEXT = _warning(
        "AnnotationNotText",
        "The value of an annotation in a file has no quotes, and YAML reads it as a number, a date "
        "or a boolean. pic takes it as written, but the API server refuses the Ingress.",
        "Put the value in quotes. Flux drops the quotes around a variable, so there write "
        "${quote}${NAME}${quote}, with a double quote as the value of quote.",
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
        "An earlier run has published the host of pic:pangolinUrl, so the backend of that host may "
        "have received the API key. The warning ends when the register forgets the host.",
        "Delete the resource in the dashboard of Pangolin if it is still there. Then create a new "
        "API key, and delete the old one.",
        Fate.DELETED,
    )
    APP_PROTOCOL_IGNORED = _normal(
        "AppProtocolIgnored",
        "The field appProtocol of a Service port has a word that says nothing about HTTP.",
        "Nothing, if the port speaks the protocol in pic:backendScheme. Otherwise set the "
        "annotation backend-scheme, or appProtocol to http or https.",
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
        "Kubernetes is deleting the Ingress, or its namespace. pic makes nothing new for it, and "
        "what it has stays until it is gone.",
        "Nothing. After ten minutes the notice is a warning: find out why the finalizers that it "
        "names remain.",
    )
    BLOCK_ACCESS = _normal(
        "BlockAccess",
        "The annotation block-access makes Pangolin block all access, for logged-in users as well.",
        "Nothing, if you want that. To require a login instead, use the annotation sso.",
    )
    CANARY_IGNORED = _normal(
        "CanaryIgnored",
        "The Ingress is a canary of ingress-nginx. Pangolin cannot split traffic by weight.",
        "Nothing. pic exposes the main Ingress of the host.",
    )
    DOMAIN_NOT_VERIFIED = _warning(
        "DomainNotVerified",
        "The organisation of the tunnel has no verified domain that covers the host.",
        "Verify the domain in Pangolin, or use a host below a verified domain.",
        Fate.HELD,
    )
    DUPLICATE_KEY = _warning(
        "DuplicateKey",
        "A file has an annotation twice that decides who may open a host, or has `annotations` "
        "twice. The last one counts, as for the API server.",
        "Remove one of the two.",
    )
    DUPLICATE_PATH = _warning(
        "DuplicatePath",
        "The host has the same path and path type more than once.",
        "Remove one of them. Until then the first one of the oldest Ingress wins.",
    )
    EDITED_BY_HAND = _warning(
        "EditedByHand",
        "A user changed the spec of an object that pic made, with kubectl. The message names the "
        "field, and what pic writes instead.",
        "Change the Ingress if the change should stay. pic declares the whole object, so its next "
        "update takes the field back.",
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
        "reach.",
        "Use a Service with a selector, or set pic:allowExternalName.",
        Fate.DELETED,
    )
    FILES_EXCLUDED = _normal(
        "FilesExcluded",
        "The flag --exclude left files out, so a report does not show what they contain.",
        "Nothing, if kubectl does not apply these files either.",
    )
    FILE_SKIPPED = _warning(
        "FileSkipped",
        "A file cannot be read, or has an object that another file has in another form. "
        "--skip-broken left it out.",
        "Correct the file, or leave it out with --exclude. A template has to be rendered first.",
    )
    FOREIGN_ANNOTATION = _normal(
        "ForeignAnnotation",
        "The Ingress has annotations of another controller, which have no effect here.",
        "Use what the message names in their place, or remove them. "
        "[Moving from another controller](moving-from-another-controller.md) lists them.",
    )
    FOREIGN_PROTECTION = _warning(
        "ForeignProtection",
        "An annotation of another controller, a SecurityPolicy, or the load balancer of a Service "
        "limits who may open the host or port, but not here: it is public. "
        "With pic:foreignProtection hold, a new one is not exposed.",
        'Set the annotation sso to "true", or to "false" if the host should be public. Rules count '
        "if they end with `deny path /*`. A SecurityPolicy applies with `target: gateway`. "
        'For a port, only sso "false" on the Service counts.',
    )
    HELD = _warning(
        "Held",
        "The change needs an acknowledgement: the host would let more visitors in, move to "
        "another namespace, go together with too many others, or take the name of a server that "
        "pic depends on.",
        "If the change is intended, let the platform team acknowledge it: pic status shows the "
        "command. Otherwise change the Ingress back.",
        Fate.HELD,
    )
    HELD_BY_FINALIZER = _normal(
        "HeldByFinalizer",
        "Kubernetes is deleting an object that pic made, and waits for its finalizers. The object "
        "counts as gone already.",
        "Nothing. After ten minutes the notice is a warning: check that the Pangolin operator "
        "runs, because it removes its finalizer. If an Ingress asks for the host, `pic up` ends "
        "with exit code 6 until the object is gone.",
    )
    HOST_CONFLICT = _warning(
        "HostConflict",
        "The host belongs to another namespace or stack, or to an object that this stack does not "
        "own.",
        "Remove the host from one of the two. The message names the other one. If the current "
        "owner gives the host up, the next Ingress gets it. To move a host between namespaces, "
        "acknowledge the digest in the message. Another stack gives a host up only when it runs. "
        "For one that will never run again, see pic help safety#an-abandoned-stack.",
        Fate.HELD,
    )
    CREATED_TWICE = _warning(
        "CreatedTwice",
        "Two stacks have created one host or DNS record at the same moment. This one keeps it.",
        "Run the other stack, which removes its own. Then check that the right namespace has the "
        "host, and remove it from the other Ingress. pic:hostPolicy prevents such a race.",
    )
    HOST_FAILED = _warning(
        "HostFailed",
        "The API server, Pangolin or Pi-hole did not take the last change of the host.",
        "Correct what the message names, and run pic up.",
    )
    HOST_NOT_ALLOWED = _warning(
        "HostNotAllowed",
        "The setting pic:hostPolicy does not allow the host in this namespace, or it is the host "
        "of Pangolin's API, which pic never publishes.",
        "Use another host, or ask the platform team to extend the policy.",
        Fate.DELETED,
    )
    INVALID_ANNOTATION = _warning(
        "InvalidAnnotation",
        "The value of an annotation cannot be read.",
        "Correct the value. The message says what is allowed. An sso or a block-access that "
        "cannot be read counts as true.",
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
        "The proxy cannot express the path. It contains an unsafe character, or it is not a valid"
        " regular expression.",
        "Correct the path. Other paths of the host are exposed.",
        Fate.HELD,
    )
    INVALID_TARGET_IP = _warning(
        "InvalidTargetIP",
        "The address for the DNS record is missing, or is not an IP address.",
        "Correct the annotation pihole.io/target-ip, or the setting pic:piholeTargetIp.",
        Fate.HELD,
    )
    IPV6_UNSUPPORTED = _warning(
        "IPv6Unsupported",
        "With pic:piholeApi dns-local, Pi-hole has no records for IPv6 addresses.",
        "Nothing, if IPv4 is enough: that record is declared. Otherwise set pic:piholeApi to v6.",
    )
    LABELS_REPAIRED = _normal(
        "LabelsRepaired",
        "An object that pic made had lost its labels.",
        "Nothing. pic sets them again. If it happens repeatedly, find out which client removes "
        "them.",
    )
    LEFT_BEHIND = _warning(
        "LeftBehind",
        "An object belongs to the stack in pic:adoptFrom, and no Ingress of this stack asks for "
        "it. Or pic:takeOver names a host that no Ingress gets.",
        "Nothing, if the earlier stack is still in use. Otherwise delete the object with kubectl."
        " Until then it keeps its host exposed. A host of pic:takeOver stays as it is: add its"
        " Ingress, or remove it from the setting.",
    )
    LEFT_OUTSIDE = _warning(
        "LeftOutside",
        "pic:namespaces does not list the namespace of a host that pic exposes.",
        "Add the namespace to pic:namespaces. To give the host up, acknowledge its removal: pic "
        "status shows the command.",
        Fate.HELD,
    )
    MISSPELT_OBJECT = _warning(
        "MisspeltObject",
        "An object in the files is nearly an Ingress, a Service or another kind that pic reads.",
        "Correct the kind, the apiVersion or the key that the message names. Until then, the plan "
        "lacks the object, or what stands below that key, such as a login. If that is a "
        "protecting annotation of pic, live hosts stay unchanged and new hosts are not exposed.",
    )
    NAMESPACE_ASSUMED = _normal(
        "NamespaceAssumed",
        "Objects in manifest files name no namespace, as in the output of helm template. pic takes "
        "default for them.",
        "Pass --namespace NAME, as to kubectl, or write metadata.namespace.",
    )
    NAMESPACE_NOT_FOUND = _warning(
        "NamespaceNotFound",
        "The setting pic:namespaces lists a namespace that the cluster does not have.",
        "Correct the name, or remove it from pic:namespaces. If none of them exists, a run ends "
        "with exit code 5.",
    )
    NOT_IN_FILES = _normal(
        "NotInFiles",
        "An Ingress names an object that is not in the files of an offline plan. The files have "
        "other objects of its kind, but it may exist all the same, so pic goes on without it.",
        "Nothing, if the object exists in the cluster. Otherwise add it to the files. If the files "
        "hold everything, pass --complete: what is missing is then an error of the Ingress. If "
        "the files create its namespace, the Ingress also gets BackendNotFound or TunnelNotFound, "
        "and its host is planned all the same.",
    )
    NOT_RENDERED = _warning(
        "NotRendered",
        "The files have something that a tool turns into Ingresses, but not its output: a "
        "kustomization, a HelmRelease, an Application of Argo CD, a values file or the like. Or a "
        "variable has no value. If a branch changes such an object or file, --expect-no-changes "
        "fails.",
        "Render both branches, and pass the output. For a kustomization, pass its folder with "
        "--render kustomize. For Argo CD, Flux and others, see "
        "pic help reviewing#argo-cd-flux-and-other-tools.",
    )
    NO_HOSTS = _warning(
        "NoHosts",
        "The Ingress requests DNS records but has no usable host.",
        "Set the host of a rule, or list hosts in the annotation pihole.io/hosts.",
    )
    NO_LONGER_OURS = _warning(
        "NoLongerOurs",
        "Someone gave an object that pic made other labels, and no Ingress asks for its host.",
        "Nothing, if another stack has taken it. Otherwise delete the object with kubectl if "
        "nothing needs it. Until then it keeps its host exposed.",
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
        "An object has pic's class or annotations, or is attached to a Gateway of pic:gateways, "
        "but pic does not use it. This is a warning for a kind from which pic takes no hosts, such "
        "as an IngressRoute or a TLSRoute. It is a remark where another stack may be meant, as for "
        "an Ingress of another class.",
        "Write an Ingress or an HTTPRoute for the hosts, and move the annotations there. For a TCP "
        "or UDP port, annotate the Service. If pic is not meant, remove its annotations, or set "
        "the annotation enabled to false.",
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
        "Check that your operator routes by path. Then set pic:pathRouting to trusted. If it does"
        " not, give each backend its own host.",
    )
    PATH_KEY_COLLISION = _warning(
        "PathKeyCollision",
        "Several long paths of the host begin alike. Pangolin names their routes by the first "
        "characters, and serves only one of them.",
        "Make the paths differ earlier, or use the target pangolin-api, which tells them apart.",
    )
    PATH_PATTERN = _normal(
        "PathPattern",
        "A path is written in the way of another controller. `/*` at the end of an "
        "ImplementationSpecific path means all paths below it. Any other pattern is a warning, "
        "because it matches only its own text.",
        'For a pattern, set the annotation path-regex to "true" and the path type to '
        "ImplementationSpecific.",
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
        "Remove the cause that the message names. Meanwhile pic declares records from the "
        "Ingresses and deletes none.",
    )
    POLICIES_UNREAD = _normal(
        "PoliciesUnread",
        "The cluster serves SecurityPolicies, but pic may not list them. So it cannot tell whether "
        "one protects a route that it exposes.",
        "Grant list on securitypolicies.gateway.envoyproxy.io, as the current roles of pic do.",
    )
    PORT_NOT_ALLOWED = _warning(
        "PortNotAllowed",
        "The setting pic:portPolicy does not allow the public port in this namespace. A port has "
        "no login, so by default no namespace may take one.",
        "Use a port that the policy allows, or ask the platform team to extend the policy.",
        Fate.DELETED,
    )
    PROTECTION_UNSUPPORTED = _warning(
        "ProtectionUnsupported",
        "The Ingress asks for protection that the installed CRD or the target cannot express, or "
        "that a port or a private host cannot have. Or a public host stays open, because its "
        "protection cannot be set yet.",
        "Do what the message says. With an operator: upgrade it, use the target pangolin-api, or "
        "remove the annotation. pic does not expose a new host without its protection.",
        Fate.HELD,
    )
    RECORD_CONFLICT = _warning(
        "RecordConflict",
        "Pi-hole has a record for the host with another address, which this stack did not make.",
        "Remove that record in Pi-hole, or set pic:piholeTakeOver to let pic replace it. Until "
        "then it stays unchanged.",
    )
    RECORD_EXISTS = _normal(
        "RecordExists",
        "Pi-hole already has the requested record, which this stack did not make.",
        "Nothing. The record stays unchanged, also when the Ingress is deleted.",
    )
    RECORD_LEFT = _warning(
        "RecordLeft",
        "A DNS record has the marker of this stack, and no Ingress of it asks for the record. But "
        "another stack with the same pic:stackId has it too, or may have made it. pic leaves it.",
        "Nothing if another stack needs it. If that stack is gone, delete its register. Delete a "
        "record that no stack has by hand. See docs/pihole.md.",
    )
    RECORD_LINE_EDITED = _warning(
        "RecordLineEdited",
        "Someone added a name to a line that pic wrote. The line is now theirs: its records keep "
        "their address, and stay when their Ingress goes.",
        "Delete the line, put your own names on a line without the comment, and run pic up. pic "
        "doctor shows the line.",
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
        "pic:piholeTakeOver lets pic replace a record with another address, which pic did not "
        "make.",
        "Nothing, if you want that. Otherwise remove the annotation pihole.io/register from the "
        "Ingress, or unset pic:piholeTakeOver.",
    )
    RECORDS_LOST = _warning(
        "RecordsLost",
        "Pi-hole does not have records that pic made. Someone deleted them, an old backup was "
        "restored, or Pi-hole could not save them.",
        "Nothing the first time: pic makes them again. If it happens after each start of Pi-hole, "
        "mount the folder /etc/pihole and not the file pihole.toml, which Pi-hole has to replace.",
    )
    REF_NOT_PERMITTED = _warning(
        "RefNotPermitted",
        "A rule of the route uses a Service of another namespace, and no ReferenceGrant allows it.",
        "Create a ReferenceGrant in the namespace of the Service, or remove the rule.",
        Fate.HELD,
    )
    REGISTER_BEGUN = _normal(
        "RegisterBegun",
        "The stack has no register yet, in which pic remembers who has which host.",
        "Nothing. The next pic up writes it.",
    )
    REGISTER_FULL = _warning(
        "RegisterFull",
        "The part of the register that has to remember the host has no room for it, or for its "
        "change. Namespaces that take the most room wait first.",
        "Shorten the rules, roles and users of the hosts of the namespace, remove hosts, or divide "
        "the namespaces among stacks. A removed host frees its room when pic forgets it.",
        Fate.HELD,
    )
    REGISTER_MISSING = _warning(
        "RegisterMissing",
        "pic has no register, so it decides from the live objects alone who has a host.",
        "Run pic init, grant pic the ConfigMaps that the message names, or find out who deleted "
        "them.",
    )
    REGISTER_STALE = _warning(
        "RegisterStale",
        "A part of the register is older than the last deployment, or someone edited it.",
        "Nothing, if you restored a backup: pic completes it, and the protecting value counts. "
        "Otherwise find out who may write ConfigMaps in its namespace.",
    )
    RESOURCE_BACKEND = _warning(
        "ResourceBackend",
        "The backend of the path is not a Service.",
        "Use a Service as the backend. Other paths of the host are exposed.",
        Fate.HELD,
    )
    RESOURCE_TAKEN_OVER = _normal(
        "ResourceTakenOver",
        "pic:targets has both pangolin and pangolin-api, so pic takes over what an operator made "
        "in Pangolin for the object of this host. Or pic:takeOver names the host.",
        "Look at the changes of the host in the review. Once all hosts have moved, remove "
        "pangolin from pic:targets (docs/migrating.md), or the host from pic:takeOver.",
    )
    ROUTE_NOT_ATTACHED = _warning(
        "RouteNotAttached",
        "The route names a Gateway of pic:gateways, but no listener serves its host now.",
        "The message names the rule that keeps the route out: see docs/gateway-api.md.",
        Fate.HELD,
    )
    ROUTE_UNSUPPORTED = _warning(
        "RouteUnsupported",
        "Pangolin cannot express a rule of the route. pic never exposes a host without one of its "
        "rules, because that rule may protect a path.",
        "Change the field that the message names. Or set target: gateway in pic:gateways, so that "
        "the Gateway follows the rules.",
        Fate.HELD,
    )
    SCHEME_GUESS = _normal(
        "SchemeGuess",
        "The port of a Service is 443 or has the name https, but nothing says that it speaks "
        "HTTPS, so pic uses http.",
        "If it speaks HTTPS, set the annotation backend-scheme, or appProtocol of the Service "
        "port, to https.",
    )
    SECRET_UNREAD = _normal(
        "SecretUnread",
        "A review reads no Secret, or may not. It shows a new lock as if its Secret were usable.",
        "Nothing. The deployment reads the Secret, and exposes no host without its lock.",
    )
    SECRET_UNUSABLE = _warning(
        "SecretUnusable",
        "The Secret of a password, a PIN or a basic login is missing, lacks pic's label or its "
        "key, or has a value that Pangolin refuses. Or pic may not read it. A plan from files "
        "also warns if they have the Secret under another name, as after kustomize has added a "
        "hash, and then plans as if it were usable.",
        "Correct what the message names. Until then a new host is not exposed, and a live one "
        "keeps the login that it has: one without a login stays open.",
        Fate.HELD,
    )
    SETTING_DIFFERS = _warning(
        "SettingDiffers",
        "An environment variable and the stack have different values for a setting. The value of "
        "the stack is used.",
        "Remove one of the two, or give both the same value.",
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
        "An Ingress and an HTTPRoute lead one path of a host to different backends.",
        "Make them agree, or delete one. Until then the older one decides about this path.",
    )
    STACK_ID_MISSING = _warning(
        "StackIdMissing",
        "The stack has no id, so pic cannot tell its objects from those of another stack with the "
        "same name.",
        "Run pic init, which writes pic:stackId into the stack file.",
    )
    TARGET_CANNOT = _warning(
        "TargetCannot",
        "The Ingress asks for something that the target cannot do, or does only in part.",
        "Remove the annotation, or use the target pangolin-api. The host goes without it. A host "
        "that needs a TLS server name to reach its Gateway is kept as it is.",
    )
    TOO_MANY_HOSTS = _warning(
        "TooManyHosts",
        "The cluster has more PangolinResources than the Pangolin operator finds again: it reads "
        "one page of Pangolin's list, which has 20 resources. Beyond that, it cannot change a "
        "resource, for example to require a login.",
        "Check with pic status whether all hosts are ready. If your operator reads the whole list, "
        "set pic:operatorLimit to 0.",
    )
    TUNNEL_NOT_FOUND = _warning(
        "TunnelNotFound",
        "The tunnel, or one of its sites, does not exist, its name is ambiguous, or the namespace "
        "of the Ingress may not use it. Or the kind of a site does not suit the host: WireGuard "
        "never does, and a private host needs newt.",
        "Create the PangolinTunnel, correct its name, or set pic:tunnelNamespace with pic init, or "
        "pic:tunnelNamespaces. With pangolin-api, name a site of the kind newt.",
        Fate.HELD,
    )
    TUNNEL_NOT_READY = _normal(
        "TunnelNotReady",
        "The tunnel exists, but its status is not Ready.",
        "Nothing, if the tunnel is still starting. Otherwise look at its status. Its hosts are "
        "declared all the same.",
    )
    UNKNOWN_ANNOTATION = _warning(
        "UnknownAnnotation",
        "pic does not know the annotation, although it has a prefix of pic or looks like one of "
        "its annotations. Or one of its annotations is a label. If it asks for sso or "
        "block-access, it protects all the same. If it looks like `enabled` and is not true, or "
        "names who may pass, live hosts stay unchanged and new hosts are not exposed.",
        "Correct its name. The message suggests the right one.",
    )
    UNSUPPORTED_PROTOCOL = _warning(
        "UnsupportedProtocol",
        "The port of the Service speaks HTTP/2 without TLS, as gRPC does. The operator cannot "
        "forward that.",
        "Offer HTTP or HTTPS on a port, or set the annotation backend-scheme.",
        Fate.HELD,
    )
    UNTRACKED_ORPHAN = _warning(
        "UntrackedOrphan",
        "A run was killed before it saved its state. No Ingress asks any more for an object that "
        "it made, and the engine does not know the object.",
        "Run pic up, which deletes the object. pulumi up does not.",
    )
