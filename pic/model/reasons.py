"""Declares every reason that a notice can have: its name, its level and its advice.

A new notice needs an entry here and the code that finds it. `pic help REASON` prints its advice as
plain text.
"""

from dataclasses import dataclass
from enum import StrEnum
from typing import Any, Self

from pic.core import wording
from pic.core.remedies import Deploy, Init
from pic.model import operators


class Level(StrEnum):
    """The two types of a Kubernetes Event."""

    NORMAL = "Normal"
    WARNING = "Warning"


class ReasonOutcome(StrEnum):
    """The outcome for a live object when a reason takes away the last usable path of its host.

    HELD means that it is declared again as it is. NONE means that the reason takes no path away.
    """

    DELETED = "deleted"
    HELD = "kept"
    NONE = "n/a"


@dataclass(frozen=True, slots=True)
class Advice:
    """The cause and the remedy that pic gives for a reason."""

    cause: str
    remedy_text: wording.Text
    outcome: ReasonOutcome = ReasonOutcome.NONE

    @property
    def remedy(self) -> str:
        """The steps that the user can take. Unlike the cause, they also appear in reports."""
        return wording.render(self.remedy_text)


def _declare_warning(
    name: str, cause: str, remedy: wording.Text, outcome: ReasonOutcome = ReasonOutcome.NONE
) -> tuple[str, Level, Advice]:
    """Declare a reason whose notices are warnings."""
    return name, Level.WARNING, Advice(cause, remedy, outcome)


def _declare_normal(name: str, cause: str, remedy: wording.Text) -> tuple[str, Level, Advice]:
    """Declare a reason whose notices need no action, unless a notice is marked as urgent."""
    return name, Level.NORMAL, Advice(cause, remedy)


def _advise_setting_stack_id() -> str:
    """Return the advice on how to give a stack its id. The component has no `pic init`."""
    if wording.is_component():
        return f"Set {wording.name_setting('stackId')}."
    return (
        f"Run {wording.format_command('init')}, which writes {wording.name_setting('stackId')}"
        " into the stack file."
    )


class Reason(StrEnum):
    """The reason of a notice, which is also the reason of its Event.

    Attributes:
        level: The level of its notices, unless a notice is marked as urgent.
        advice: Its explanation in `pic help`, `pic explain` and `pic doctor`.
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
    ACCESS_NOT_MANAGED = _declare_warning(
        "AccessNotManaged",
        "Someone has attached a shared policy to the host in Pangolin's dashboard, or pic could"
        " not read who has access. pic can still block such a host, but cannot set its login,"
        " roles or rules.",
        "Detach the policy in the dashboard, or do what the message says. While the host may be"
        " more open than its Ingress asks, pic does not change its backends.",
    )
    ACKNOWLEDGEMENT_UNUSED = _declare_warning(
        "AcknowledgementUnused",
        "A digest that you gave matches no held change, and no finding that still fails. The digest"
        " was already used, or the change or the finding is now a different one.",
        lambda: (
            f"Leave the digest out, or remove it from {wording.name_setting('acknowledge')}."
            " If pic shows another digest now, use that one."
        ),
    )
    ADDRESS_GUESS = _declare_normal(
        "AddressGuess",
        "The record in Pi-hole has the address in pic:piholeTargetIp, which is usually that of your"
        " ingress controller. But the Ingress has a class of pic, so that controller may not serve"
        " the host.",
        "Set the annotation pihole.io/target-ip to an address that serves the host, such as that"
        " of Pangolin. Or remove the annotation pihole.io/register.",
    )
    ALLOW_LIST_BYPASSED = _declare_warning(
        "AllowListBypassed",
        "Your ingress controller or Gateway protects a route of this host with an address allow"
        " list or a client certificate. Every visitor arrives there from the local address of"
        " Pangolin's tunnel client, so neither check can tell visitors apart. pic refuses a new"
        " host, and blocks a host that is already exposed.",
        "Protect the host in Pangolin, with a login or with rules that end by denying every"
        " address.",
    )
    ANNOTATION_CONFLICT = _declare_warning(
        "AnnotationConflict",
        "Ingresses that share a host have different annotations.",
        "Give the Ingresses the same values. Until then, `true` wins for sso and block-access, a"
        " visitor gets in only if every Ingress allows it, and the oldest Ingress decides"
        " everything else. If one Ingress asks only for a password and another only for SSO, no"
        " way to log in suits both, and the host stays as it is.",
    )
    ANNOTATION_NOT_TEXT = _declare_warning(
        "AnnotationNotText",
        "The value of an annotation in a file has no quotes, and YAML reads it as a number, a"
        " date or a boolean. pic uses the value as written, but the API server refuses the"
        " Ingress.",
        "Put the value in quotes. Flux drops the quotes around a variable, so with Flux write"
        " `${quote}${NAME}${quote}`, and set the variable `quote` to a double quote.",
    )
    APEX_UNSUPPORTED = _declare_warning(
        "ApexUnsupported",
        "The host is a base domain itself, such as example.com. The installed Pangolin operator"
        " needs a subdomain, such as www.example.com.",
        "Use a subdomain, verify a shorter base domain in the organisation, or upgrade the "
        "Pangolin operator.",
        ReasonOutcome.HELD,
    )
    API_HOST_PUBLISHED = _declare_warning(
        "ApiHostPublished",
        "An earlier run exposed an Ingress under the host name of Pangolin's API, which is in"
        " pic:pangolinUrl. The Service of that Ingress may have received the API key. The warning"
        " ends when pic's register forgets the host.",
        "Delete the resource in the dashboard of Pangolin if it is still there. Then create a new "
        "API key, and delete the old one.",
        ReasonOutcome.DELETED,
    )
    APP_PROTOCOL_IGNORED = _declare_normal(
        "AppProtocolIgnored",
        "The appProtocol of a Service port names neither HTTP nor HTTPS.",
        lambda: (
            f"Nothing, if the port speaks the protocol in {wording.name_setting('backendScheme')}."
            " Otherwise set the annotation pangolin.ingress.k8s.io/backend-scheme, or appProtocol"
            " to http or https."
        ),
    )
    AUTO_APPROVED = _declare_warning(
        "AutoApproved",
        "A new or changed annotation lets more visitors into the host. pic deploys that without a"
        " digest, because pic:autoApprove has the value `explicit`.",
        "If the edit was a mistake, undo it. Otherwise there is nothing to do.",
    )
    BACKEND_INVALID = _declare_warning(
        "BackendInvalid",
        "A path of the Ingress names no usable port of its Service.",
        "Use a port that the Service has. A headless Service needs a numeric targetPort. If pic"
        " reads manifest files, add the Service to those files, or name the port by its number.",
        ReasonOutcome.HELD,
    )
    BACKEND_NOT_FOUND = _declare_warning(
        "BackendNotFound",
        "The Service of a path does not exist.",
        "Create the Service, or correct its name. Until then pic closes a new path, and a live one"
        " keeps its old backend. If the path is dead on purpose, replace it with the rule"
        " `deny path /PATH/*`.",
        ReasonOutcome.HELD,
    )
    BEING_DELETED = _declare_normal(
        "BeingDeleted",
        "Kubernetes is deleting the Ingress, or its namespace. pic creates nothing new for the"
        " Ingress. Its hosts stay until the deletion is complete.",
        "Nothing. After ten minutes the notice becomes a warning. Then find out why the"
        " finalizers in the message have not been removed.",
    )
    BLOCK_ACCESS = _declare_normal(
        "BlockAccess",
        "The annotation block-access makes Pangolin turn every visitor away, even users who are"
        " logged in.",
        "Nothing, if you want that. To require a login instead, use the annotation"
        " pangolin.ingress.k8s.io/sso.",
    )
    CANARY_IGNORED = _declare_normal(
        "CanaryIgnored",
        "The Ingress is a canary of ingress-nginx. Pangolin cannot split traffic by weight.",
        "Nothing. pic exposes the main Ingress of the host.",
    )
    CONTROLLER_LOGIN = _declare_normal(
        "ControllerLogin",
        "Pangolin sends the host's requests to your ingress controller or Gateway, which asks for"
        " a login of its own. pic's reports show only the protection in Pangolin, so they may call"
        " the host public.",
        "Nothing. If someone removes that login, pic cannot prevent it, but warns with"
        " ProxyLoginLost.",
    )
    DOMAIN_NOT_VERIFIED = _declare_warning(
        "DomainNotVerified",
        "The Pangolin organisation has no verified domain that covers the host.",
        "Verify the domain in Pangolin, or use a host below a verified domain.",
        ReasonOutcome.HELD,
    )
    DUPLICATE_KEY = _declare_warning(
        "DuplicateKey",
        "An object in a manifest file has the same access annotation twice, or has the key"
        " `annotations` twice. pic uses only the last one, as Kubernetes does.",
        "Remove the duplicate from the file.",
    )
    DUPLICATE_PATH = _declare_warning(
        "DuplicatePath",
        "The host has the same path and path type more than once.",
        "Remove the duplicate. Until then the first occurrence in the oldest Ingress wins.",
    )
    EDITED_BY_HAND = _declare_warning(
        "EditedByHand",
        "Someone has changed a login, a list, a rule or a backend of pic's in Pangolin's dashboard,"
        " or has changed a PangolinResource with kubectl. pic reverts that.",
        "To keep the change, make it in the Ingress.",
    )
    EMPTY_HOST = _declare_warning(
        "EmptyHost",
        "A rule has no host, or the Ingress has only a default backend, so there is no host to "
        "expose.",
        "Set the host of the rule. Other rules of the Ingress are exposed.",
    )
    EXTERNAL_NAME_REFUSED = _declare_warning(
        "ExternalNameRefused",
        "The Service has the type ExternalName, so it could lead visitors to any machine that the"
        " site can reach. pic's settings do not allow its address and port in this namespace.",
        lambda: (
            "Use a Service with a selector, or list the address and the port in"
            f" {wording.name_setting('addressPolicy')}."
        ),
        ReasonOutcome.DELETED,
    )
    FILES_EXCLUDED = _declare_normal(
        "FilesExcluded",
        "The flag --exclude left files out, so a report does not show what they contain.",
        "Nothing, if kubectl does not apply these files either.",
    )
    FILE_SKIPPED = _declare_normal(
        "FileSkipped",
        "A manifest file cannot be read, or defines an object differently than another file does,"
        " and pic has left the file out. If the flag --skip-broken caused that, the notice is a"
        " warning. If pic is reviewing a branch that does not change the file, it is a remark.",
        "Correct the file, or leave it out with --exclude. A template has to be rendered first.",
    )
    FOREIGN_ANNOTATION = _declare_normal(
        "ForeignAnnotation",
        "The Ingress or its Service has annotations of another ingress controller, such as"
        " ingress-nginx. Pangolin does not apply them.",
        lambda: (
            "Use the replacements that the message names, or remove the annotations."
            f" `{wording.format_command('plan')} --from CONTROLLER` lists all replacements."
        ),
    )
    FOREIGN_PROTECTION = _declare_warning(
        "ForeignProtection",
        "A protection that was written for another controller does not apply in Pangolin, and"
        " strangers would reach a path that it concerns. It may be an annotation, a Middleware, a"
        " filter or a policy. pic closes such a path if it is new, and refuses a new host or port"
        " that has no other. It also closes a live path for a login or an allow list. With any"
        " other protection, a live path stays, and each run fails. With pic:foreignProtection set"
        " to warn, pic only warns.",
        'Set the annotation pangolin.ingress.k8s.io/sso to "true", or to "false" if all paths of'
        " that source should be public. Access rules count where they keep every stranger out. A"
        " route's filters and policies apply if you use `target: gateway`. For a port, set that"
        ' annotation to "false" on the Service to confirm that everyone may connect.',
    )
    HELD = _declare_warning(
        "Held",
        "pic does not deploy this change until you approve it. For example, the host would lose"
        " its login, move to another namespace, be removed together with too many others, or take"
        " the name of a server that pic depends on.",
        lambda: (
            "If the change is intended, ask the platform team to approve it."
            f" {wording.format_command('status')} shows the command."
            " Otherwise change the Ingress back."
        ),
        ReasonOutcome.HELD,
    )
    HELD_BY_FINALIZER = _declare_normal(
        "HeldByFinalizer",
        "Kubernetes is deleting a PangolinResource that pic created, and waits for its"
        " finalizers. pic already treats the object as deleted.",
        lambda: (
            "Nothing. After ten minutes the notice becomes a warning. Then check that the Pangolin"
            " operator is running, because the operator removes the finalizer. If an Ingress asks"
            f" for the host, `{wording.format_command('up')}` exits with code 6 until the object is"
            " deleted."
        ),
    )
    HOST_CONFLICT = _declare_warning(
        "HostConflict",
        "The Ingress asks for a host that belongs to someone else. The owner is another"
        " namespace, another stack of pic, or a resource that someone created in Pangolin.",
        lambda: (
            "The message names the current owner. For a resource that was made in Pangolin's"
            " dashboard, it also says what to do."
            " Otherwise remove the host from its owner, or use another host. If the owner gives"
            " the host up, the next Ingress gets it. A move between namespaces is held until you"
            " approve it. Another stack gives up a host only when it runs. If that stack will"
            f" never run again, see {wording.format_command('help')} state#an-abandoned-stack."
        ),
        ReasonOutcome.HELD,
    )
    CREATED_TWICE = _declare_warning(
        "CreatedTwice",
        "Two stacks created the same host or DNS record at the same moment. This stack keeps it.",
        lambda: (
            "Deploy the other stack, which removes its own copy. Check that the right namespace"
            " owns the host, and remove the host from the other Ingress."
            f" {wording.name_setting('hostPolicy')} prevents such a race."
        ),
    )
    HOST_FAILED = _declare_warning(
        "HostFailed",
        "Kubernetes, Pangolin or Pi-hole did not accept pic's last change to the host.",
        lambda: f"Correct what the message names, and {wording.advise(Deploy())}.",
    )
    HOST_LOST = _declare_warning(
        "HostLost",
        "pic has exposed the host, and its resource is gone, for example after a new installation"
        " of Pangolin. pic cannot create it again, because it would refuse it as a new host.",
        "Correct what the message names. Until then, each run fails. If the host should go, delete"
        " its Ingress or route.",
    )
    HOST_NOT_ALLOWED = _declare_warning(
        "HostNotAllowed",
        "The setting pic:hostPolicy does not allow the host in this namespace. Or the Ingress"
        " asks for the host name of Pangolin's API, which pic never exposes.",
        "Use another host.",
        ReasonOutcome.DELETED,
    )
    HOST_SHARED = _declare_normal(
        "HostShared",
        "Pangolin sends all requests for the host to your ingress controller or Gateway. Visitors"
        " therefore also reach the paths that other Ingresses or routes have on that host.",
        "Nothing, if visitors of the host may reach those paths. Otherwise move those paths to"
        " another host.",
    )
    INVALID_ANNOTATION = _declare_warning(
        "InvalidAnnotation",
        "An annotation has a value that pic does not accept.",
        "Correct the value. The message says what is allowed. pic treats an invalid value of sso"
        " or block-access as true, so the host gets the login or the block.",
        ReasonOutcome.HELD,
    )
    INVALID_HOST = _declare_warning(
        "InvalidHost",
        "The host is not a public host name. For example, it is a wildcard or an IP address, or "
        "it has a port.",
        "Write a full host name. Other hosts of the Ingress are exposed.",
        ReasonOutcome.DELETED,
    )
    INVALID_OBJECT = _declare_warning(
        "InvalidObject",
        "A field of the object has the wrong form, such as a text where Kubernetes expects a list.",
        "Correct the field that the message names. Other objects are not affected.",
        ReasonOutcome.HELD,
    )
    INVALID_PATH = _declare_warning(
        "InvalidPath",
        "Pangolin cannot use a path of the Ingress. The path contains an unsafe character, or is"
        " not a valid regular expression.",
        "Correct the path. Other paths of the host are exposed.",
        ReasonOutcome.HELD,
    )
    INVALID_TARGET_IP = _declare_warning(
        "InvalidTargetIP",
        "pic has no usable IP address for the host's record in Pi-hole. The address is missing or"
        " invalid, or the route has several Gateways with different addresses.",
        lambda: (
            "Set or correct the annotation pihole.io/target-ip, or the setting"
            f" {wording.name_setting('piholeTargetIp')}."
        ),
        ReasonOutcome.HELD,
    )
    IPV6_UNSUPPORTED = _declare_warning(
        "IPv6Unsupported",
        "The Ingress asks for a record with an IPv6 address. pic cannot create one while"
        " pic:piholeApi is dns-local.",
        lambda: (
            "Nothing, if IPv4 is enough. pic still creates the IPv4 record. Otherwise set"
            f" {wording.name_setting('piholeApi')} to v6."
        ),
    )
    INVISIBLE_CHARACTER = _declare_warning(
        "InvisibleCharacter",
        "A password or a user name in a Secret has an invisible character, such as a byte order"
        " mark or a no-break space. pic deploys the value as it is, so visitors who type only what"
        " they see cannot log in.",
        "Type the value again, for example with printf %s or --from-literal.",
    )
    LABELS_NOT_COPIED = _declare_warning(
        "LabelsNotCopied",
        "pic cannot copy the labels of a host to its new resource in Pangolin. A host gets such a"
        " resource for a new name or a new visibility.",
        "Attach the labels in Pangolin's dashboard. For the next time, give the API key the"
        ' permission "Attach Label".',
    )
    LABELS_REPAIRED = _declare_normal(
        "LabelsRepaired",
        "A PangolinResource that pic created has lost its labels.",
        "Nothing. pic sets them again. If it happens repeatedly, find out which client removes "
        "them.",
    )
    LEFT_BEHIND = _declare_warning(
        "LeftBehind",
        "Pangolin still serves a host that this stack does not manage. Either you asked pic to"
        " take the host over, with pic:adoptFrom or pic:takeOver, but no Ingress of this stack"
        " gets it. Or pic has removed its own resource, and another resource in Pangolin has the"
        " same host name.",
        lambda: (
            "Nothing, if another stack still runs the host. Otherwise the host stays exposed until"
            " you delete its resource, with kubectl or in Pangolin's dashboard. For a host in"
            f" {wording.name_setting('takeOver')}, add its Ingress, or remove the host from the"
            " setting."
        ),
    )
    LEFT_OUTSIDE = _declare_warning(
        "LeftOutside",
        "pic has exposed a host of a namespace that pic:namespaces no longer lists. The host"
        " stays online until you approve its removal.",
        lambda: (
            f"Add the namespace to {wording.name_setting('namespaces')}. To remove the host,"
            f" approve that change. {wording.format_command('status')} shows the command."
        ),
        ReasonOutcome.HELD,
    )
    LOGIN_SKIPPED = _declare_warning(
        "LoginSkipped",
        "The host has a login, but someone has added an `allow` rule in Pangolin that lets"
        " visitors skip the login. Every run repeats this warning, without an Event. A watcher"
        " reports it with the Event ProtectionNotInForce.",
        "Delete the rule in Pangolin's dashboard. To keep a rule for one path or range, add it to"
        " the annotation pangolin.ingress.k8s.io/rules.",
    )
    LOGIN_UNSEEN = _declare_normal(
        "LoginUnseen",
        "The host has the annotation `require-login`, and no annotation gives it a login. pic has"
        " not read Pangolin, so it cannot see whether the host has a login from the dashboard.",
        "Nothing, if the host exists and has such a login. A new or renamed host has none, so add"
        " `sso` or `password-secret-ref`.",
    )
    MISSPELT_OBJECT = _declare_warning(
        "MisspeltObject",
        "An object in the manifest files looks like a misspelt Ingress, Service or other kind"
        " that pic reads.",
        "Correct the kind, the apiVersion or the key that the message names. Until then pic does"
        " not see the object, or what is below the misspelt key. If that hides one of pic's access"
        " annotations, pic refuses new hosts of the Ingress, and changes its existing hosts only"
        " to add protection.",
    )
    MISTYPED_ROLES = _declare_warning(
        "MistypedRoles",
        "sso-roles names a role that Pangolin does not have, or lacks a comma.",
        "Correct the list, or create the role. Until then, each run fails.",
    )
    NAMESPACE_ASSUMED = _declare_normal(
        "NamespaceAssumed",
        "Objects in manifest files name no namespace, as in the output of helm template. pic puts"
        " them in the namespace default.",
        "Pass --namespace NAME, as to kubectl, or write metadata.namespace.",
    )
    NAMESPACE_NOT_FOUND = _declare_warning(
        "NamespaceNotFound",
        "The setting pic:namespaces lists a namespace that the cluster does not have.",
        lambda: (
            f"Correct the name, or remove it from {wording.name_setting('namespaces')}."
            " If none of the listed namespaces exists, pic exits with code 5."
        ),
    )
    NOT_IN_FILES = _declare_normal(
        "NotInFiles",
        "pic is reading manifest files, and an Ingress refers to an object that they lack, such"
        " as a Service. The files do have other objects of that kind. pic assumes that the missing"
        " object exists in the cluster. Files also do not show whether a host was public before"
        " pic:defaultLogin was set.",
        "Nothing, if the object exists in the cluster. Otherwise add it to the files. If your"
        " files should have every object, pass --complete, and pic treats an Ingress with a"
        " missing object as broken. To see which hosts have a login, run pic status.",
    )
    NOT_RENDERED = _declare_normal(
        "NotRendered",
        "The manifest files contain something whose effect on hosts pic cannot work out, such as"
        " a patch, a HelmRelease, a values file or a variable without a value. If a branch changes"
        " such a file, pic's review cannot show the effect, and --expect-no-changes fails. The"
        " notice is then a warning, unless only the version of a chart changes.",
        lambda: (
            "Render both branches with --render or --render-command. If the file is not applied,"
            f" leave it out with --exclude. See {wording.format_command('help')}"
            " review-a-pull-request#helm-kustomize-argo-cd-and-flux."
        ),
    )
    NO_HOSTS = _declare_warning(
        "NoHosts",
        "The Ingress asks for records in Pi-hole, but has no usable host name.",
        "Set the host of a rule, or list hosts in the annotation pihole.io/hosts.",
    )
    NO_LONGER_OURS = _declare_warning(
        "NoLongerOurs",
        "Someone changed the labels of a PangolinResource that pic created, and no Ingress asks"
        " for its host. pic no longer manages the object.",
        "Nothing, if another stack has taken over the object. Otherwise delete it with kubectl if"
        " nothing needs it. Until then its host stays exposed.",
    )
    NO_PATH_SERVES = _declare_warning(
        "NoPathServes",
        "The sources of an exposed host have closed or dropped each path that it served, for"
        " example because a ReferenceGrant was deleted. pic blocks the host, and keeps its resource"
        " and its backends. pic status fails until a path serves again.",
        "Correct or approve what closes its paths, which ends the block. If the"
        " host should go, delete its Ingress or route.",
    )
    NO_PATHS = _declare_warning(
        "NoPaths",
        "A rule has no paths and the Ingress has no default backend.",
        "Add a path to the rule, or a default backend to the Ingress.",
        ReasonOutcome.HELD,
    )
    NO_RULES = _declare_warning(
        "NoRules",
        "The Ingress has no rules, so there is nothing to expose.",
        "Add a rule with a host, or change the class of the Ingress.",
    )
    OBJECT_IGNORED = _declare_normal(
        "ObjectIgnored",
        "An object has pic's class or annotations, or is attached to a Gateway of pic:gateways,"
        " but pic exposes nothing for it. The notice is a warning if pic does not expose that"
        " kind, such as an IngressRoute or a TLSRoute, or if the class is missing or looks"
        " misspelt. It is a remark if the object may be meant for another stack, such as an"
        " Ingress of another class, or one with neither a class nor pic's annotations."
        " pic also warns of its annotations on a further route that"
        " your ingress controller or Gateway serves at an exposed host. They protect nothing"
        " there, and belong on the object that exposes the host.",
        "Give an Ingress a class that pic handles, such as pangolin, or attach an HTTPRoute to a"
        " Gateway of pic. For another kind, write an Ingress or an HTTPRoute, and move the"
        " annotations there. For a TCP or UDP port, annotate the Service. If the object is not"
        " meant for pic, remove pic's annotations, or set the annotation"
        " pangolin.ingress.k8s.io/enabled to false.",
    )
    ORGANIZATION_NOT_FOUND = _declare_warning(
        "OrganizationNotFound",
        "The PangolinTunnel of the host names a PangolinOrganization that does not exist.",
        "Create the PangolinOrganization, or correct organizationRef in the PangolinTunnel.",
        ReasonOutcome.HELD,
    )
    PATHS_MAY_MIX = _declare_warning(
        "PathsMayMix",
        "The host has paths with different backends. Some Pangolin operators ignore paths, so a"
        " request for /shop may reach the backend of /admin.",
        lambda: (
            "Check that your operator routes by path."
            f" Then set {wording.name_setting('pathRouting')} to trusted. If it does not,"
            " give each backend its own host."
        ),
    )
    PATH_KEY_COLLISION = _declare_warning(
        "PathKeyCollision",
        "Several long paths of the host begin with the same characters. Pangolin tells paths"
        " apart only by their beginning, so it serves only one of them.",
        "Make the paths differ nearer to their beginning, or use the target pangolin-api, which"
        " tells them apart.",
    )
    PATH_PATTERN = _declare_normal(
        "PathPattern",
        "A path looks like a pattern of another ingress controller. With the path type"
        " ImplementationSpecific, `/docs/*` matches all paths below /docs. Any other pattern, such"
        " as `/v[0-9]`, matches only that literal text, and the notice is then a warning. If such"
        " a path is closed, pic closes all that the pattern means.",
        "For all paths below /docs, write `/docs` with the path type Prefix."
        " To use a regular expression, set the annotation pangolin.ingress.k8s.io/path-regex to"
        ' "true" and the path type to ImplementationSpecific.',
    )
    PATH_RULE_EVADABLE = _declare_warning(
        "PathRuleEvadable",
        "The host has no login, and only the rule `deny path /*` from the dashboard keeps strangers"
        " out. Pangolin skips that rule for a path of more than 100 segments, so such a request"
        " gets in.",
        "Add the rules `deny cidr 0.0.0.0/0` and `deny cidr ::/0` below it.",
    )
    PATH_TOO_LONG = _declare_warning(
        "PathTooLong",
        "Several paths of the host have about 450 characters or more, so they get the same priority"
        " in Pangolin. If a request matches more than one of them, either may answer.",
        "Shorten the paths to at most 448 characters each.",
    )
    PIHOLE_UNREADABLE = _declare_warning(
        "PiholeUnreadable",
        "pic could not read the records of Pi-hole, so it does not know what would change there.",
        "Fix the cause that the message names. Until then pic changes nothing in Pi-hole.",
    )
    POLICIES_UNREAD = _declare_warning(
        "PoliciesUnread",
        "pic is not allowed to list a kind of object that the cluster has, such as SecurityPolicy"
        " or IngressRoute, or a snapshot file lacks that kind. So pic cannot see how your ingress"
        " controller or Gateway protects a host.",
        "Grant the permissions that the message names, for example by applying pic's roles again."
        " If you use a snapshot file, write a new one.",
    )
    PORT_NOT_ALLOWED = _declare_warning(
        "PortNotAllowed",
        "The setting pic:portPolicy does not allow this namespace to open the TCP or UDP port. A"
        " port has no login, so by default no namespace may open one.",
        "Use a port that the policy allows, or ask the platform team to extend the policy.",
        ReasonOutcome.DELETED,
    )
    PROXY_LOGIN_LOST = _declare_warning(
        "ProxyLoginLost",
        "At your ingress controller or Gateway, a route of the host has lost its login, or a"
        " plugin or other filter that may have protected it. The host is public in Pangolin, so"
        " strangers may now reach that route. pic status fails until you act.",
        "Restore the filter, or add a login in Pangolin. If the route should be public, approve"
        " the digest in the message.",
    )
    PROTECTION_MISSING = _declare_warning(
        "ProtectionMissing",
        "The host would be public, although its Ingress asks for protection. For example, the"
        " Secret of its password is missing, or it has `require-login` and no login. pic blocks an"
        " existing host, and does not expose a new one.",
        "Correct what this message or another warning about the host names. The block then ends"
        " by itself.",
    )
    PROTECTION_UNSUPPORTED = _declare_warning(
        "ProtectionUnsupported",
        "The Ingress asks for a protection that pic cannot set. For example, a Pangolin operator"
        " does not support sso-roles, and a TCP port cannot have a login. If the host is already"
        " public, pic blocks it until it can set the protection.",
        "Do what the message says. pic does not expose a new host without its protection.",
        ReasonOutcome.HELD,
    )
    RECORD_CONFLICT = _declare_warning(
        "RecordConflict",
        "Pi-hole already has a record for the host with another address, and this stack did not"
        " create that record.",
        lambda: (
            f"Remove that record in Pi-hole, or set {wording.name_setting('piholeTakeOver')} to let"
            " pic replace it. Until then the record stays unchanged."
        ),
    )
    RECORD_EXISTS = _declare_normal(
        "RecordExists",
        "Pi-hole already has the requested record, which this stack did not create.",
        lambda: (
            "The record stays, even when the Ingress is deleted, unless"
            f" {wording.name_setting('piholeTakeOver')} lets this stack take it over. If pic"
            " created it before you rebuilt the cluster, see docs/state.md#a-new-cluster."
        ),
    )
    RECORD_LEFT = _declare_warning(
        "RecordLeft",
        "No Ingress of this stack asks for a record in Pi-hole any more. pic does not delete the"
        " record, because another stack with the same pic:stackId also has it.",
        "Nothing, if the other stack needs the record. If that stack no longer exists, delete the"
        " ConfigMaps of its register. See docs/pihole.md.",
    )
    RECORD_LINE_EDITED = _declare_warning(
        "RecordLineEdited",
        "Someone added a name to a line that pic wrote in Pi-hole. pic no longer changes that"
        " line. Its records keep their address, and stay when their Ingress is deleted.",
        lambda: (
            "Delete the line, put your own names on a line without the comment, and"
            f" {wording.advise(Deploy())}. {wording.format_command('doctor')} shows the line."
        ),
    )
    RECORD_SHADOWED = _declare_warning(
        "RecordShadowed",
        "Another setting of Pi-hole answers for the host: a CNAME in dns.cnameRecords, or a line "
        "in misc.dnsmasq_lines.",
        "Remove that setting in Pi-hole, or remove pihole.io/register from the Ingress. pic keeps "
        "its record.",
    )
    RECORD_TAKEN_OVER = _declare_warning(
        "RecordTakenOver",
        "Pi-hole has a record for the host, which this stack did not create. pic replaces that"
        " record with its own, because pic:piholeTakeOver allows it.",
        lambda: (
            "Nothing, if you want that. Otherwise remove the annotation pihole.io/register from"
            f" the Ingress, or unset {wording.name_setting('piholeTakeOver')}."
        ),
    )
    RECORDS_LOST = _declare_warning(
        "RecordsLost",
        "Pi-hole does not have records that pic created. Someone deleted them, an old backup was"
        " restored, or Pi-hole could not save them.",
        "Nothing, the first time. pic creates the records again. If this happens after each start"
        " of Pi-hole, mount the folder /etc/pihole instead of the file pihole.toml, because"
        " Pi-hole has to replace that file.",
    )
    REDIRECTS_UNREAD = _declare_warning(
        "RedirectsUnread",
        "pic could not check whether a host that it removes has redirects from the dashboard."
        " Pangolin deletes them with the host. pic holds a removal for those that it sees.",
        'Give the API key the permission "List Redirects".',
    )
    REF_NOT_PERMITTED = _declare_warning(
        "RefNotPermitted",
        "A rule of the HTTPRoute uses a Service of another namespace, and no ReferenceGrant"
        " allows it. pic closes the path of that rule.",
        "Create a ReferenceGrant in the namespace of the Service, or remove the rule.",
        ReasonOutcome.HELD,
    )
    REGISTER_BEGUN = _declare_normal(
        "RegisterBegun",
        "The stack has no register yet. The register is pic's record of which namespace owns"
        " which host.",
        lambda: f"Nothing. The next {wording.format_command('up').removeprefix('the ')} writes it.",
    )
    REGISTER_FULL = _declare_warning(
        "RegisterFull",
        "The register is the set of ConfigMaps in which pic records its hosts. The ConfigMap for"
        " this host has no room for a new host or a larger entry. This affects the namespaces that"
        " use the most room first.",
        "Shorten the lists of rules, roles and users in the namespace, remove hosts, or divide"
        " the namespaces among several stacks. A removed host frees its room when pic forgets it.",
        ReasonOutcome.HELD,
    )
    REGISTER_MISSING = _declare_warning(
        "RegisterMissing",
        "pic cannot find or read its register, the ConfigMaps that record which namespace owns"
        " which host. So pic infers each owner from the hosts that exist now.",
        lambda: (
            f"{wording.format_sentence(Init('registerNamespace'))}, give pic access to the"
            " ConfigMaps that the message names, or find out who deleted them."
        ),
    )
    REGISTER_STALE = _declare_warning(
        "RegisterStale",
        "A ConfigMap of pic's register is older than the last deployment, or someone has edited"
        " it.",
        "Nothing, if you restored a backup. pic repairs the register from its copy in Pulumi's"
        " state, and keeps the stricter protection where the two differ. Otherwise find out who"
        " may write ConfigMaps in the register's namespace.",
    )
    RESOURCE_BACKEND = _declare_warning(
        "ResourceBackend",
        "The backend of the path is not a Service.",
        "Use a Service as the backend. Other paths of the host are exposed.",
        ReasonOutcome.HELD,
    )
    RESOURCE_TAKEN_OVER = _declare_normal(
        "ResourceTakenOver",
        "pic begins to manage a resource that already exists in Pangolin. Either pic:takeOver"
        " names the host, or you are moving from a Pangolin operator, and pic:targets has both"
        " pangolin and pangolin-api.",
        lambda: (
            "Read what pic would change on the host. After the deployment, remove the host"
            f" from {wording.name_setting('takeOver')}. If you are moving from an operator,"
            f" remove pangolin from {wording.name_setting('targets')} once all hosts have"
            " moved (docs/operator.md)."
        ),
    )
    ROLE_DOUBTFUL = _declare_warning(
        "RoleDoubtful",
        "An edit replaces a role with one that no other host has, and whose name differs by one or"
        " two letters. A review from files cannot tell whether Pangolin has that role.",
        "Check the spelling. A typo locks the members of the old role out.",
    )
    ROUTE_NOT_ATTACHED = _declare_warning(
        "RouteNotAttached",
        "The HTTPRoute names a Gateway of pic:gateways, but no listener of that Gateway serves"
        " its host now.",
        "The message says why the Gateway does not admit the route. See docs/gateway-api.md.",
        ReasonOutcome.HELD,
    )
    ROUTE_UNSUPPORTED = _declare_warning(
        "RouteUnsupported",
        "Pangolin does not support a rule of the HTTPRoute. pic does not expose the host with"
        " only the other rules, because the missing rule may protect a path.",
        lambda: (
            "Change the field that the message names. Or set target: gateway in"
            f" {wording.name_setting('gateways')}, so that the Gateway applies the rules."
        ),
        ReasonOutcome.HELD,
    )
    RULE_CONFLICT = _declare_warning(
        "RuleConflict",
        "The Ingresses or routes of one host, or a route and its Gateway, have different lists in"
        " the annotation rules. Together, those lists would admit no visitor. pic refuses a new"
        " host, and blocks a host that is already exposed. pic status fails until you change the"
        " lists.",
        "Use the same list everywhere. Or keep one list as it is, and leave only `deny` rules in"
        " the others.",
    )
    RULE_DOUBTFUL = _declare_normal(
        "RuleDoubtful",
        "A rule or a list probably does something else than you mean. `allow country NL` lets"
        " every stranger in that country skip the login, `deny path /admin*` does not refuse"
        " `/admin/users`, and `deny path /` refuses only the home page. `/admin,/metrics` is one"
        " path, and not two. A rule has no effect below another that covers it, and Pangolin's"
        " versions disagree on a path with `%20` or `..`. A path with `#` matches no fragment, and"
        " `deny cidr 0.0.0.0/0` alone lets IPv6 through. Below `>-`, a comment swallows the later"
        " rules, roles, users, addresses or DNS names. Where a `deny` or `pass` plainly means more,"
        " pic adds the missing rule, and the message names it.",
        "Write what the message shows, unless you mean the list as it is.",
    )
    RULES_ONLY_ALLOW = _declare_warning(
        "RulesOnlyAllow",
        "The host has no login, and its rules allow some visitors without refusing the others."
        " Pangolin also lets in a visitor whom no rule matches. If they allow an address or a"
        " country, pic refuses a new host, and each run fails for an existing one. It blocks that"
        " host if the rules only allow addresses.",
        "To refuse all other visitors, end the list with `deny cidr 0.0.0.0/0` and"
        " `deny cidr ::/0`. If the host should be public, remove the rules.",
    )
    SCHEME_GUESS = _declare_normal(
        "SchemeGuess",
        "The port of a Service has the number 443, or a name such as https or https-gui. No"
        " annotation or appProtocol says that it speaks HTTPS, so Pangolin connects to it with"
        " plain HTTP.",
        "If it speaks HTTPS, set the annotation pangolin.ingress.k8s.io/backend-scheme, or"
        " appProtocol of the Service port, to https.",
    )
    SECRET_UNREAD = _declare_normal(
        "SecretUnread",
        "pic is only showing changes, and has not read the Secret for a new password, PIN or"
        " basic authentication. The report assumes that the Secret is usable.",
        "Nothing. The deployment reads the Secret, and refuses a new host if the Secret is"
        " unusable.",
    )
    SECRET_UNUSABLE = _declare_warning(
        "SecretUnusable",
        "The Secret for a password, a PIN or basic authentication cannot be used. It is missing,"
        " lacks pic's label or the expected key, has a value that Pangolin refuses, or pic may not"
        " read it. If pic reads manifest files, it also warns if they have the Secret under"
        " another name, such as with kustomize's hash at the end. That report still assumes that"
        " the Secret is usable.",
        "Correct what the message names. Until then a new host is not exposed, and an existing"
        " host keeps its current login. A host that would be public is blocked.",
        ReasonOutcome.HELD,
    )
    SETTING_CHANGED = _declare_normal(
        "SettingChanged",
        "The branch that pic reviews changes one of pic's own settings. If that setting chooses a"
        " server, takes over hosts or changes what needs an approval, the notice is a warning, and"
        " --expect-no-changes fails.",
        "Review the setting itself. The report shows only what it does to the hosts in the files.",
    )
    SETTING_DIFFERS = _declare_warning(
        "SettingDiffers",
        "An environment variable, or a key such as kubernetes:context, disagrees with the stack's"
        " settings. pic uses its own settings in the stack file.",
        "Remove one of the two, or give both the same value.",
    )
    SHARED_UNAPPROVED = _declare_warning(
        "SharedUnapproved",
        "The host leads to your ingress controller or Gateway, which serves a further route on"
        " that host. That route has not opted in to being exposed, or is new and has a filter that"
        " pic does not know. Visitors can reach the route already. pic status fails until you act.",
        "Move that route to another host. If visitors may reach the route, approve the digest in"
        " the message.",
    )
    SINGLE_TARGET_ONLY = _declare_warning(
        "SingleTargetOnly",
        "The installed Pangolin operator allows only one backend for each host, so pic leaves the"
        " other paths out.",
        "Upgrade the Pangolin operator, or give each path its own host.",
    )
    SOLVER_IGNORED = _declare_normal(
        "SolverIgnored",
        "The Ingress or the path serves a certificate challenge of cert-manager.",
        "Nothing. cert-manager removes it after the challenge.",
    )
    SOURCES_DIFFER = _declare_warning(
        "SourcesDiffer",
        "An Ingress and an HTTPRoute route the same path of a host to different backends.",
        "Make them agree, or delete one. Until then the older object decides where the path leads.",
    )
    STACK_ID_MISSING = _declare_warning(
        "StackIdMissing",
        "The stack has no id, so pic cannot tell its hosts from those of another stack with the"
        " same name.",
        _advise_setting_stack_id,
    )
    STACK_REBUILT = _declare_warning(
        "StackRebuilt",
        "Pangolin or Pi-hole has hosts or DNS records that look like this stack's, but have"
        " another stack id or come from another cluster. That is usual after you rebuild a"
        " cluster.",
        "If the old cluster is gone, change the settings that the message names. If it still runs"
        " pic, change nothing, because both stacks would then manage the same hosts.",
    )
    STALE_ADDRESS = _declare_warning(
        "StaleAddress",
        "The status of the Ingress has an address that pic has not written, probably that of the"
        " ingress controller which served it before. Tools such as external-dns go on publishing"
        " that old address.",
        lambda: (
            "Clear the status with the command in the message. With"
            f" {wording.name_setting('ingressStatus')}, the next run then writes the address of"
            " Pangolin."
        ),
    )
    STALE_PATH = _declare_warning(
        "StalePath",
        "A live path leads to none of the backends that its source names, because a mistake keeps"
        " the edit from being deployed. Or a route's rule without a backend should hide requests by"
        " method, header or query, and they reach a backend. Each run fails meanwhile.",
        "Correct the mistake that the host's warning names. To hide a whole path, add the rule"
        " `deny path /PATH/*`.",
    )
    TARGET_CANNOT = _declare_warning(
        "TargetCannot",
        "The Ingress asks for a feature that pic cannot set, or can set only in part. For"
        " example, a Pangolin operator has no health checks.",
        "Do what the message says, or remove the annotation. Usually pic exposes the host without"
        " the feature. If Pangolin could not reach the host's Gateway without the feature, the"
        " host stays as it is.",
    )
    TOO_MANY_HOSTS = _declare_warning(
        "TooManyHosts",
        "The cluster has more PangolinResources than the Pangolin operator can find. Even in an"
        " older Pangolin, it reads only the first page of the list, which has 20 resources."
        f" {operators.FAILURE}.",
        lambda: (
            f"{operators.advise_way_out()}. If your operator finds all resources, set"
            f" {wording.name_setting('operatorLimit')} to 0."
        ),
    )
    TUNNEL_FILTERED = _declare_normal(
        "TunnelFiltered",
        "Pangolin protects the host, and your ingress controller or Gateway has an address allow"
        " list for it too. That list sees only the address of newt, Pangolin's tunnel client. The"
        " notice is a warning if the list seems to exclude the addresses of pods, or if a client"
        " certificate is required, because then no visitor gets through.",
        "Make sure that the list admits the address of newt's pod, and require no client"
        " certificate.",
    )
    TUNNEL_NOT_FOUND = _declare_warning(
        "TunnelNotFound",
        "The site that the host should use does not exist, its name is ambiguous, or the"
        " namespace of the Ingress may not use it. Or the site is of the wrong kind. WireGuard"
        " sites never work, and a private host needs a newt site.",
        lambda: (
            "Correct the name, and use a site of the kind newt."
            " With a Pangolin operator, create the PangolinTunnel,"
            f" or name its namespace in {wording.name_setting('tunnelNamespace')} or"
            f" {wording.name_setting('tunnelNamespaces')}."
        ),
        ReasonOutcome.HELD,
    )
    TUNNEL_NOT_READY = _declare_normal(
        "TunnelNotReady",
        "The site of the host exists, but is offline. With a Pangolin operator, the"
        " PangolinTunnel is not ready. The notice is a warning if the host is private, and the"
        " site has an address with which newt cannot serve it.",
        "Nothing, if newt is still starting. Otherwise read newt's log, or the status of the"
        " PangolinTunnel. pic still deploys the hosts of that site. For an unusable address,"
        " create a new site.",
    )
    UNKNOWN_ANNOTATION = _declare_warning(
        "UnknownAnnotation",
        "An annotation has pic's prefix, or looks like one of pic's annotations, but pic does not"
        " know it. The notice also appears if one of pic's annotations lacks its prefix, or is"
        " written as a label. pic exposes no new host of the Ingress as public. If the name"
        " suggests a protection, such as `sso-roles` without its prefix, a host that is already"
        " public is blocked, or gets a login. A host with a login keeps it.",
        "Correct the name of the annotation. The message suggests the right one.",
    )
    UNKNOWN_FILTER = _declare_warning(
        "UnknownFilter",
        "Your ingress controller or Gateway applies something to the host that pic cannot judge,"
        " such as forwardAuth, a plugin or a snippet. Or pic cannot read the policies of that kind"
        " of controller at all. Every visitor arrives there from a local address, so a filter that"
        " trusts local addresses lets the whole internet in.",
        lambda: (
            "Add a login in Pangolin. Or check that the filter does not trust local addresses, and"
            f" list it under `trusted` in {wording.name_setting('controllers')} or"
            f" {wording.name_setting('gateways')}."
        ),
    )
    UNSUPPORTED_PROTOCOL = _declare_warning(
        "UnsupportedProtocol",
        "The port of the Service speaks HTTP/2 without TLS, as gRPC does. A Pangolin operator"
        " cannot forward that.",
        "Offer HTTP or HTTPS on a port, or set the annotation"
        " pangolin.ingress.k8s.io/backend-scheme to http or https.",
        ReasonOutcome.HELD,
    )
    UNTRACKED_ORPHAN = _declare_warning(
        "UntrackedOrphan",
        "A host or a DNS record that pic created still exists, although no Ingress asks for it any"
        " more, and Pulumi's state does not have it. The state may be new, or a run may have ended"
        " before it saved the state.",
        "Deploy once more. This run has imported it and fails, and the next one deletes it.",
    )
