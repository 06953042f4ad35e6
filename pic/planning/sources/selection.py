"""Selects the Ingresses that pic exposes, by class and annotations.

The class decides first: `spec.ingressClassName`, else the legacy annotation. Solvers of
cert-manager and canaries of ingress-nginx repeat the host of another Ingress, so they own none.
"""

from collections.abc import Collection, Iterable, Iterator, Mapping
from dataclasses import dataclass, replace
from fnmatch import fnmatchcase
from functools import cache, partial

from pic.core import wording
from pic.model import names
from pic.model.access_control.access import NO_ACCESS, Access
from pic.model.files import FilesRead
from pic.model.ingress import Ingress, IngressClass, IngressPath, Key, ServiceBackend
from pic.model.notices import Ignored, Problem, Reason, Stop
from pic.planning.notice_log import NoticeLog
from pic.planning.sources import annotations
from pic.planning.sources.annotations import LEGACY_CLASS, PREFIX, IngressOptions, Switch
from pic.planning.sources.files import DEFAULT_CLASS, Absences
from pic.planning.sources.foreign import foreign_annotations, lost_annotations
from pic.planning.sources.look_alikes import is_one_edit
from pic.settings.kinds import INGRESS_CLASS
from pic.settings.parse import ForeignProtection, Settings
from pic.settings.proxy_entries import ControllerEntry

# The IngressClasses of the cluster; None if they were not read.
type Classes = tuple[IngressClass, ...] | None
OWN_CLASS = "pangolin"
_ANY = "*"
# A shorter class is one edit from too many words.
_SHORTEST = 5


def is_ours(name: str, settings: Settings) -> bool:
    """Say whether pic exposes the Ingresses of a class."""
    # In `pangolin-NAME`, NAME is the tunnel. So `pangolin-` alone is no class of pic.
    if name == f"{OWN_CLASS}-":
        return False
    return any(fnmatchcase(name, pattern) for pattern in settings.ingress_classes if pattern)


def find_controller(ingress: Ingress, settings: Settings) -> ControllerEntry | None:
    """Return the entry of `pic:controllers` for the class of an Ingress; None if it has none."""
    name = get_class_name(ingress) if ingress.kind == names.INGRESS else ""
    return next(
        (controller for controller in settings.controllers if controller.class_name == name), None
    )


def may_be_ours(name: str, settings: Settings) -> bool:
    """Say whether pic may expose an Ingress of this class.

    It does for its own classes. With a class in `pic:controllers`, the Ingress has to opt in.
    """
    return is_ours(name, settings) or any(
        controller.class_name == name for controller in settings.controllers
    )


def opts_in(ingress: Ingress) -> bool:
    """Say whether a source has the annotation `enabled` with any value but false."""
    return annotations.parse_switch(ingress.annotations, _ENABLED) in (Switch.ON, Switch.UNREADABLE)


def opts_out(source: Ingress) -> bool:
    """Say whether a source has the annotation `enabled` with the value false."""
    return annotations.parse_switch(source.annotations, _ENABLED) is Switch.OFF


def explain_ignored_class(name: str, classes: Classes, settings: Settings) -> Stop:
    """Return why pic ignores the Ingresses of a class. An empty name stands for no class.

    The reason is `LOCAL` for a class in `pic:controllers`, whose Ingresses stay in the local
    network unless they opt in. Otherwise the class is missing, misspelt or simply not pic's.
    """
    ours = ", ".join(filter(None, settings.ingress_classes)) or "none"
    if not name:
        message = f"the Ingress has no class, and pic exposes only the classes {ours}"
        return Stop(Ignored.NO_CLASS, message)
    if may_be_ours(name, settings):
        return Stop(Ignored.LOCAL, f"its class is {name}, and {_ENABLED} is not true")
    if near := guess_intended_class(name, classes, settings):
        message = f"class {name}: did you mean {near}?"
        if name.partition("-")[0] == OWN_CLASS and near.partition("-")[0] != OWN_CLASS:
            setting = wording.name_setting("ingressClasses")
            message = f"class {name}, which {setting} seems to misspell as {near}"
        return Stop(Ignored.MISSPELT_CLASS, message)
    message = f"its class is {name}, and pic exposes only the classes {ours}"
    return Stop(Ignored.OTHER_CLASS, message)


def guess_intended_class(name: str, classes: Classes, settings: Settings) -> str:
    """Return the class of pic that a misspelt class seems to mean; "" for none."""
    if any(ingress_class.name == name for ingress_class in classes or ()):
        return ""  # The cluster has this class, so it is not misspelt.
    corrected = (_correct_typo(name, pattern) for pattern in settings.ingress_classes)
    return next(filter(None, corrected), "")


def _correct_typo(name: str, pattern: str) -> str:
    """Return the class `name` with one typo corrected so that it fits `pattern`; else "".

    With the pattern `pangolin-*`, `pangolim-edge` becomes `pangolin-edge`. Only the text before the
    `*` is compared, and only if it is long enough to tell a typo from another word.
    """
    # Only a pattern that begins with text can be misspelt.
    stem, star, _ = pattern.partition(_ANY)
    if len(stem) < _SHORTEST:
        return ""
    text = name.strip().lower()
    if not star:
        return pattern if is_one_edit(text.rstrip("-"), pattern.lower()) else ""
    head = text[: len(stem)]
    rest = text[len(stem) :]
    return f"{stem}{rest}" if rest and is_one_edit(head, stem.lower()) else ""


# cert-manager marks the Ingresses and Services of its HTTP-01 challenges in these ways.
SOLVER_LABEL = "acme.cert-manager.io/http01-solver"
SOLVER_SERVICE = "cm-acme-http-solver-"
CHALLENGE = "/.well-known/acme-challenge/"

DISABLED = Stop(Ignored.DISABLED, f"the annotation {PREFIX}enabled is false")

_ENABLED = f"{PREFIX}enabled"
_NO_ADDRESS = """'{"status":{"loadBalancer":{"ingress":null}}}'"""
_TUNNEL = f"{PREFIX}tunnel-name"
_PORTS = tuple(f"{PREFIX}{name}" for name in annotations.PORTS)


@dataclass(frozen=True, slots=True)
class Selected:
    """An Ingress that pic exposes.

    Attributes:
        options: Its parsed annotations.
        class_tunnel: The tunnel that its class stands for.
        class_name: The class that counts; that of the cluster for an Ingress without one. For a
            route, its Gateway.
        class_origin: The setting or the class that names `class_tunnel`.
        errors: Why hosts of a route cannot be exposed now, by host.
        inherited: The annotations that a route has from its Gateway.
    """

    ingress: Ingress
    options: IngressOptions
    class_tunnel: str
    class_name: str = ""
    class_origin: str = ""
    errors: Mapping[str, Problem] = frozendict()
    inherited: Collection[str] = ()

    @property
    def tunnel(self) -> str:
        """The tunnel that the annotation names, else that of the class; perhaps `NS/NAME`."""
        return self.options.tunnel or self.class_tunnel

    @property
    def problems(self) -> tuple[Problem, ...]:
        """The problems of the annotations, in their meaning or in their YAML."""
        return (*self.options.problems, *annotations.find_yaml_problems(self.ingress))

    @property
    def tunnel_origin(self) -> str:
        """The origin of the tunnel's name, as text: an annotation, the class, or a setting."""
        return f"annotation {_TUNNEL}" if self.options.tunnel else self.class_origin


def select_ingresses(
    ingresses: Iterable[Ingress],
    classes: Classes,
    settings: Settings,
    notices: NoticeLog,
    absences: Absences | None = None,
) -> tuple[list[Selected], dict[Key, Stop]]:
    """Return the Ingresses that pic exposes, and why it ignores each of the others.

    An Ingress is exposed if its class is pic's, `enabled` is not false, and it is neither a solver
    of cert-manager nor a canary. HTTPRoutes, and Ingresses that opt in behind another controller,
    are in neither result, because later steps select them.

    Args:
        ingresses: All Ingresses, of any class.
        classes: The IngressClasses; None if they were not read.
        settings: They have the class patterns and the tunnels of the classes.
        notices: Gets the Ingresses that are ignored, and the annotations that are not usable.
        absences: Says whether manifest files may lack the default class; None for a cluster.
    """
    # Looking up a missing default class gives a notice, so wait until an Ingress needs it.
    our_class = cache(partial(_resolve_our_class, classes, settings, absences or Absences()))
    why_ignored = cache(partial(explain_ignored_class, classes=classes, settings=settings))
    exposed = []
    left_out = {}
    options_cache: dict[object, IngressOptions] = {}
    for ingress in (source for source in ingresses if not source.route):
        class_name = our_class(get_class_name(ingress))
        if not class_name:
            # An Ingress that opts in behind a controller is selected later, so it is not left out.
            if not (
                settings.controllers and opts_in(ingress) and find_controller(ingress, settings)
            ):
                left_out[ingress.key] = why_ignored(get_class_name(ingress))
            continue
        cache_key = _make_cache_key(ingress)
        options = options_cache.get(cache_key) or options_cache.setdefault(
            cache_key, parse_options(ingress, settings)
        )
        if options.enabled is Switch.OFF:
            left_out[ingress.key] = DISABLED
            continue
        if reason := find_reason_to_ignore(ingress):
            left_out[ingress.key] = Stop(reason, WHY_IGNORED[reason])
            notices.add(ingress, Problem(reason, WHY_IGNORED[reason]))
            continue
        tunnel, origin = _choose_class_tunnel(class_name, settings)
        selected = Selected(ingress, options, tunnel, class_name, origin)
        notices.add(
            ingress, *selected.problems, *_check_stale_address(ingress, class_name, settings)
        )
        notices.record_decision(ingress.key, selected)
        exposed.append(selected)
    return exposed, left_out


def _check_stale_address(
    ingress: Ingress, class_name: str, settings: Settings
) -> Iterator[Problem]:
    """Yield a problem if an Ingress's status has an address that pic has not written.

    `settings.ingress_status` is the address that pic writes into statuses, if any.
    `has_own_address` says that pic alone has written this status.
    """
    others = sorted(
        address for address in ingress.addresses if address not in ("", settings.ingress_status)
    )
    if not others or ingress.has_own_address:
        return
    # pic may expose a class such as nginx whose controller still runs. Then the address is that
    # controller's, which matters only if pic is meant to write the status.
    if class_name.partition("-")[0] != OWN_CLASS and not settings.ingress_status:
        return
    message = (
        f"the status has the address {others[0][:253]}, perhaps from a former ingress controller."
        " pic does not replace it, so tools such as external-dns go on publishing it. If no"
        f" controller serves this Ingress, run kubectl patch ingress {ingress.name} --namespace"
        f" {ingress.namespace} --subresource status --type merge --patch {_NO_ADDRESS}"
    )
    yield Problem(Reason.STALE_ADDRESS, message)


def _make_cache_key(ingress: Ingress) -> object:
    """Return a key that is equal for Ingresses whose annotations parse to the same options.

    It has every field that `parse_options` reads. Many Ingresses of a namespace are alike, so they
    are parsed only once.
    """
    written = tuple(ingress.annotations.items()), tuple(ingress.labels.items())
    elsewhere = ingress.mistakes.outside_annotations, ingress.misplaced, ingress.foreign_protections
    return ingress.kind, ingress.namespace, written, elsewhere


def parse_options(
    ingress: Ingress, settings: Settings, inherited: Access = NO_ACCESS
) -> IngressOptions:
    """Parse the annotations of a source into options, with their problems.

    It is an error if one of pic's protecting annotations is outside `metadata.annotations`. So is
    one on another object such as a Service (`misplaced`), unless the source itself says who gets
    in.

    Other controllers' annotations have no effect under pic. Those that protect are listed in
    `signs`, and the rest share one remark.

    Args:
        ingress: A source; a route has the defaults of its Gateway among its annotations.
        settings: The settings of the stack.
        inherited: The access that the Gateway of a route asks for.
    """
    options = annotations.read(ingress.annotations, ingress.labels, ingress.namespace, inherited)
    if outside_annotations := ingress.mistakes.outside_annotations:
        options = annotations.with_misplaced_keys(
            options, outside_annotations, "in metadata.annotations"
        )
    if not (ingress.annotations or ingress.misplaced or ingress.foreign_protections):
        return options
    if ingress.misplaced and not lost_annotations.is_access_decided(options, ingress.annotations):
        options = annotations.with_misplaced_keys(
            options, ingress.misplaced, f"on the {ingress.kind}"
        )
    foreign = foreign_annotations.read(ingress.annotations)
    ignoring = settings.foreign_protection is ForeignProtection.IGNORE
    signs = () if ignoring else lost_annotations.list_signs(ingress)
    # The remark skips the lost protections on the source itself, which get a warning later. `on` is
    # set only for a protection on another object.
    unanswered = lost_annotations.select_unanswered_signs(signs, options) if signs else ()
    problem = lost_annotations.make_no_effect_remark(
        foreign, [sign.key for sign in unanswered if not sign.on], ingress.annotations
    )
    problems = (
        *options.problems,
        *([problem] if problem else []),
        *_check_misplaced_ports(ingress),
    )
    return replace(options, signs=signs, problems=problems)


def _check_misplaced_ports(source: Ingress) -> Iterator[Problem]:
    """Yield a problem for each annotation for ports on an object that is no Service."""
    for key in _PORTS:
        if key in source.annotations and source.kind != names.SERVICE:
            message = f"{key} has no effect on an {source.kind}. Write it on the Service"
            yield Problem(Reason.UNKNOWN_ANNOTATION, message, annotation=key)


def get_class_name(ingress: Ingress) -> str:
    """Return the class of an Ingress; an empty string if it has none."""
    return ingress.class_name or ingress.annotations.get(LEGACY_CLASS) or ""


def describe_class_origin(ingress: Ingress) -> str:
    """Return, for an explanation, which field or annotation gives an Ingress its class."""
    if ingress.class_name:
        return "spec.ingressClassName"
    annotated = ingress.annotations.get(LEGACY_CLASS)
    return f"annotation {LEGACY_CLASS}" if annotated else "default class"


def has_source_for_pic(ingresses: Iterable[Ingress], classes: Classes, settings: Settings) -> bool:
    """Say whether any source in manifest files is a Service or has a class that pic exposes."""
    # Files may lack the default IngressClass, so its absence proves nothing.
    our_class = cache(
        partial(_resolve_our_class, classes, settings, Absences(FilesRead(partial=True)))
    )
    return any(
        source.kind == names.SERVICE
        or our_class(get_class_name(source))
        or find_controller(source, settings)
        for source in ingresses
    )


def _resolve_our_class(classes: Classes, settings: Settings, absences: Absences, name: str) -> str:
    """Return the class of pic for an Ingress that names the class `name`; "" if it is not pic's.

    Ingresses without a class count only if `pic:ingressClasses` has the empty name. They get the
    cluster's default class if that is pic's, or `pangolin` (`OWN_CLASS`) if the default is unknown.
    """
    if name:
        return name if is_ours(name, settings) else ""
    if "" not in settings.ingress_classes:
        return ""
    # A plan from files need not include the classes. Then the setting alone decides.
    if classes is None:
        return OWN_CLASS
    defaults = sorted(ingress_class.name for ingress_class in classes if ingress_class.default)
    if not defaults and absences.tolerates(INGRESS_CLASS, "", DEFAULT_CLASS):
        return OWN_CLASS
    # Several classes may be marked as default. The first by name counts, whatever their order.
    return next((default for default in defaults if is_ours(default, settings)), "")


def _choose_class_tunnel(name: str, settings: Settings) -> tuple[str, str]:
    """Return the tunnel of an ingress class, and the setting or class that names the tunnel.

    The class `pangolin-edge` has the tunnel that `pic:tunnelClassMapping` gives for `edge`, or else
    the tunnel `edge`. A class without `pangolin-` has the default tunnel.
    """
    suffix = name.removeprefix(f"{OWN_CLASS}-")
    if suffix == name:
        return settings.default_tunnel, wording.name_setting("defaultTunnel")
    if suffix in settings.tunnel_class_mapping:
        return settings.tunnel_class_mapping[suffix], wording.name_setting("tunnelClassMapping")
    return suffix, f"class {name}"


WHY_IGNORED = {
    Reason.SOLVER_IGNORED: (
        "the Ingress serves an HTTP-01 challenge of cert-manager, so pic ignores it"
    ),
    Reason.CANARY_IGNORED: (
        "the Ingress is a canary of ingress-nginx, so pic exposes only the main Ingress"
    ),
}


def find_reason_to_ignore(ingress: Ingress) -> Reason | None:
    """Return why an Ingress of any class never owns a host; None if it may own one."""
    if _is_solver(ingress):
        return Reason.SOLVER_IGNORED
    # As in ingress-nginx, an unreadable value does not make a canary.
    if annotations.parse_switch(ingress.annotations, annotations.CANARY) is Switch.ON:
        return Reason.CANARY_IGNORED
    return None


def is_solver_path(path: IngressPath) -> bool:
    """Say whether cert-manager added this path for a challenge."""
    backend = path.backend
    return isinstance(backend, ServiceBackend) and backend.service.startswith(SOLVER_SERVICE)


def _is_solver(ingress: Ingress) -> bool:
    """Say whether an Ingress exists only for an HTTP-01 challenge of cert-manager."""
    if ingress.labels.get(SOLVER_LABEL) == "true":
        return True
    # cert-manager may also edit an existing Ingress, which then has other paths as well.
    for rule in ingress.rules:
        for path in rule.paths:
            if not (is_solver_path(path) or path.path.startswith(CHALLENGE)):
                return False
    return any(rule.paths for rule in ingress.rules) and ingress.default_backend is None


def check_host_policy(host: str, namespace: str, settings: Settings) -> Problem | None:
    """Return why `pic:hostPolicy` forbids a namespace to use a host; None if it does not."""
    if settings.host_policy is None:
        return None
    patterns = settings.host_policy.get(namespace, ())
    # `*` also matches dots: *.example.com covers every depth below example.com, but not example.com
    # itself. A long policy mostly lists whole names, which need no matching.
    if host in patterns or any(fnmatchcase(host, pattern) for pattern in patterns):
        return None
    message = (
        f"{host} is not allowed in namespace {namespace},"
        f" where {wording.name_setting('hostPolicy')} allows {', '.join(patterns) or 'no hosts'}."
        " The platform team can extend the policy"
    )
    return Problem(Reason.HOST_NOT_ALLOWED, message, host)
