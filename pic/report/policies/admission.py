"""Makes a stack's admission policies, so that the API server refuses the sources that pic would.

A policy judges an Ingress by `pic:hostPolicy` and by the grammar of the annotations. It does not
judge an Ingress that pic ignores, and not a change that leaves everything as it was that pic reads:
a controller that adds a finalizer must not fail because of an old mistake. The help of the verb
lists what only pic itself can judge.
"""

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from enum import StrEnum
from typing import NamedTuple

from pic.core import wording
from pic.model import names
from pic.model.backends import ALLOWED_SCHEMES, SCHEME_ALIASES, RewriteType
from pic.model.pass_through import BOOLEAN, HOST_PATTERN, OPTIONS
from pic.model.ports import TCP, UDP
from pic.planning.dns import requests as dns_requests
from pic.planning.hosts.proxies import proxy_service
from pic.planning.sources import annotations, selection
from pic.planning.sources.keys import SECRET_REFS
from pic.report.policies import cel
from pic.settings.parse import Settings

PREFIX = annotations.PREFIX
VERSION = "admissionregistration.k8s.io/v1"
type Object = dict[str, object]

_TRUE = annotations.TRUE
_FALSE = annotations.FALSE
_LONGEST = 253
_BELOW = len(".example")  # pic judges a subdomain as part of a host


class ValidationAction(StrEnum):
    """The API server's reaction to an Ingress that a policy refuses."""

    DENY = "deny"
    WARN = "warn"
    AUDIT = "audit"


class Validation(NamedTuple):
    """One condition that an Ingress has to fulfil.

    Attributes:
        expression: The condition, in CEL.
        message: What the API server says if it is false.
        message_expression: The same in CEL, if it has to name something; else empty.
    """

    expression: str
    message: str
    message_expression: str = ""


def build_policies(settings: Settings, stack: str, action: ValidationAction) -> list[Object]:
    """Return the policies and bindings for the hosts, records and ports that a stack deploys.

    Args:
        settings: They say which Ingresses count, and which hosts each namespace may use.
        stack: The name of the stack, which is a part of the names of the objects.
        action: The API server's reaction to an object that a policy refuses.
    """
    made: list[Object] = []
    for wanted, part, variables, rules in (
        (settings.capabilities.hosts, "hosts", _build_host_variables, _build_host_rules),
        (settings.capabilities.records, "records", _build_record_variables, _build_record_rules),
        (
            settings.capabilities.ports and settings.port_policy,
            "ports",
            _build_port_variables,
            _build_port_rules,
        ),
    ):
        if wanted:
            name = names.make_stack_object_name(stack, part)
            plural = "services" if part == "ports" else "ingresses"
            made.append(_build_policy(name, variables(settings), rules(settings), plural))
            made.append(_build_binding(name, settings, action))
    return made


def _build_policy(
    name: str, variables: Mapping[str, str], rules: Sequence[Validation], plural: str
) -> Object:
    return {
        "apiVersion": VERSION,
        "kind": "ValidatingAdmissionPolicy",
        "metadata": {"name": name},
        "spec": {
            "failurePolicy": "Fail",
            "matchConstraints": {
                "resourceRules": [
                    {
                        "apiGroups": ["networking.k8s.io" if plural == "ingresses" else ""],
                        "apiVersions": ["v1"],
                        "operations": ["CREATE", "UPDATE"],
                        "resources": [plural],
                    }
                ]
            },
            "variables": [
                {"name": key, "expression": expression} for key, expression in variables.items()
            ],
            "validations": [_serialise_validation(rule) for rule in rules],
        },
    }


def _serialise_validation(rule: Validation) -> Object:
    said = {"messageExpression": rule.message_expression} if rule.message_expression else {}
    return {
        "expression": f"!variables.judged || {rule.expression}",
        "message": rule.message,
        **said,
        "reason": "Invalid",
    }


def _build_binding(name: str, settings: Settings, action: ValidationAction) -> Object:
    spec: Object = {"policyName": name, "validationActions": [action.capitalize()]}
    if settings.namespaces:
        label = {
            "key": "kubernetes.io/metadata.name",
            "operator": "In",
            "values": list(settings.namespaces),
        }
        spec["matchResources"] = {"namespaceSelector": {"matchExpressions": [label]}}
    return {
        "apiVersion": VERSION,
        "kind": "ValidatingAdmissionPolicyBinding",
        "metadata": {"name": name},
        "spec": spec,
    }


# Variables


def _build_common_variables() -> Iterator[tuple[str, str]]:
    """Yield the variables that both policies for Ingresses have."""
    yield "annotations", _format_metadata_map("object", "annotations")
    yield "labels", _format_metadata_map("object", "labels")
    yield "before", f"oldObject == null ? {{}} : {_format_metadata_map('oldObject', 'annotations')}"
    keys = cel.format_list(_list_annotation_keys())
    yield (
        "unchanged",
        "oldObject != null && object.spec == oldObject.spec"
        f" && object.?metadata.?labels == oldObject.?metadata.?labels && {keys}.all(key,"
        " variables.annotations[?key] == variables.before[?key])",
    )
    yield "rules", "has(object.spec.rules) ? object.spec.rules : []"
    yield (
        "paths",
        "variables.rules.map(rule, has(rule.http) ? rule.http.paths.map(path, path) : [])",
    )
    yield (
        "ignored",
        f"{_format_solver_label_test()} || {_format_solver_only_test()} ||"
        f" {_format_value_test(annotations.CANARY, _TRUE)}",
    )


def _build_host_variables(settings: Settings) -> dict[str, str]:
    domain, subdomain = (PREFIX + name for name in ("domain-name", "subdomain"))
    legacy = cel.quote(annotations.LEGACY_CLASS)
    suffixless = cel.quote(f"{selection.OWN_CLASS}-")
    ours = cel.format_globs(filter(None, settings.ingress_classes))
    is_ours = f"variables.class.matches({ours})"
    if settings.controllers:
        opts_in = f"{cel.quote(f'{PREFIX}enabled')} in variables.annotations"
        is_ours = f"({is_ours} || {_format_controller_test(settings)} && {opts_in})"
    return {
        **dict(_build_common_variables()),
        "class": "has(object.spec.ingressClassName) && object.spec.ingressClassName != ''"
        f" ? object.spec.ingressClassName : variables.annotations[?{legacy}].orValue('')",
        "judged": "!has(object.metadata.deletionTimestamp) && !variables.unchanged"
        f" && !variables.ignored && variables.class != {suffixless} && variables.class != ''"
        f" && {is_ours} && !({_format_value_test(f'{PREFIX}enabled', _FALSE)})",
        "domain": _format_normalised_name(domain, cel.DOMAIN),
        "subdomain": _format_normalised_name(subdomain, cel.LABELS),
        "names": _format_rule_hosts(),
        "moved": f"{cel.quote(domain)} in variables.annotations",
        "renamed": f"{cel.quote(subdomain)} in variables.annotations",
        "hosts": _format_public_hosts(),
        **_build_host_policy_variables(settings),
    }


def _format_controller_test(settings: Settings) -> str:
    return (
        "variables.class in"
        f" {cel.format_list(controller.class_name for controller in settings.controllers)}"
    )


def _format_public_hosts() -> str:
    """Return CEL for the public hosts of an Ingress, without hosts that only pic can know.

    An annotation may move a host below another domain. Which part of the host stays then depends on
    the verified domains of the organisation, unless the annotations give both parts.
    """
    below = "name == variables.domain || name.endsWith('.' + variables.domain)"
    both = "variables.subdomain + '.' + variables.domain"
    return (
        "!variables.moved && !variables.renamed ? variables.names"
        " : variables.domain == '' ? []"
        f" : !variables.renamed ? variables.names.filter(name, {below})"
        f" : variables.subdomain == '' ? [] : variables.names.map(name, {both})"
    )


def _build_record_variables(settings: Settings) -> dict[str, str]:
    listed = cel.quote(dns_requests.HOSTS)
    written = cel.format_full_match(rf"{cel.LABELS}\.?")
    usable = (
        f"name.matches({cel.format_full_match(cel.LABELS)}) &&"
        f" !name.matches({cel.quote(cel.LIKE_ADDRESS)}) && size(name) <= {_LONGEST} &&"
        f" !name.matches({cel.quote(cel.BEYOND_ASCII)})"
    )
    return {
        **dict(_build_common_variables()),
        "judged": "!has(object.metadata.deletionTimestamp) && !variables.unchanged",
        "requested": f"!variables.ignored && {_format_value_test(dns_requests.REGISTER, _TRUE)}",
        "names": f"{listed} in variables.annotations"
        f" ? variables.annotations[{listed}].split(',').map(name, name.trim().matches({written})"
        f" ? name.find({cel.quote(cel.NAME)}).lowerAscii() : '')"
        " : variables.rules.map(rule, has(rule.host) ? rule.host : '')",
        "hosts": f"!variables.requested ? [] : variables.names.filter(name, {usable})",
        **_build_host_policy_variables(settings),
    }


def _build_port_variables(settings: Settings) -> dict[str, str]:
    """Return the ports that `pic:portPolicy` refuses, of a list with nothing but commas."""
    keys = {protocol: f"{PREFIX}{protocol}-ports" for protocol in (TCP, UDP)}
    plain = cel.format_full_match("[-a-z0-9:, ]*")
    entry = cel.format_full_match("[0-9]{1,5}(?:-[0-9]{1,5})?(?::[-a-z0-9]+)?")
    # A range is refused if one of its ends is outside the policy.
    refused = (
        f"(!{_format_value(key)}.matches({plain}) ? [] : {_format_value(key)}.split(',').map(it,"
        f" it.trim()).filter(it, it.matches({entry})).map(it,"
        " it.split(':')[0]).filter(ports, ports.split('-').exists(port,"
        f" !variables.spans[?request.namespace].orValue([]).exists(span, span[0] == {kind} &&"
        f" span[1] <= int(port) && int(port) <= span[2]))).map(ports, '{protocol}:' + ports))"
        for kind, (protocol, key) in enumerate(keys.items())
    )
    read = cel.format_list([*keys.values(), f"{PREFIX}enabled"])
    return {
        "annotations": _format_metadata_map("object", "annotations"),
        "before": f"oldObject == null ? {{}} : {_format_metadata_map('oldObject', 'annotations')}",
        "judged": f"{read}.exists(key, variables.annotations[?key] != variables.before[?key])"
        f" && !({_format_value_test(f'{PREFIX}enabled', _FALSE)})",
        "spans": _format_cel_map(
            settings.port_policy, lambda spans: f"[{', '.join(map(_format_port_span, spans))}]"
        ),
        "refused": " + ".join(refused),
    }


def _format_port_span(text: str) -> str:
    """Return a range of `pic:portPolicy` as numbers: 0 for TCP or 1 for UDP, first and last."""
    protocol, _, ports = text.partition(":")
    first, _, last = ports.partition("-")
    return f"[{int(protocol == UDP)}, {first}, {last or first}]"


def _build_host_policy_variables(settings: Settings) -> dict[str, str]:
    """Return the hosts that `pic:hostPolicy` refuses; no variable without the setting."""
    if settings.host_policy is None:
        return {}
    policy = {
        namespace: patterns for namespace, patterns in settings.host_policy.items() if patterns
    }
    return {
        "allowed": _format_cel_map(policy, cel.format_globs),
        "shown": _format_cel_map(policy, lambda patterns: cel.quote(", ".join(patterns))),
        "refused": "variables.hosts.filter(host, !(request.namespace in variables.allowed)"
        " || !host.matches(variables.allowed[request.namespace]))",
    }


# Rules


def _build_host_rules(settings: Settings) -> list[Validation]:
    grammar = (_build_annotation_rule(PREFIX + name, *row) for name, *row in _GRAMMAR)
    subdomain = f"{PREFIX}subdomain"
    one_host = Validation(
        f"{_format_absence_test(subdomain)} || variables.names.all(name,"
        " name == variables.names[0])",
        f"{subdomain} needs an Ingress with one host",
    )
    reserved = (
        Validation(
            f"!({_format_controller_test(settings)}) || !({cel.quote(key)}"
            " in variables.annotations)",
            f"{key} could reach another host at the ingress controller",
        )
        for key in (sorted(proxy_service.RESERVED) if settings.controllers else ())
    )
    return [*_build_host_policy_rules(settings), *grammar, one_host, *reserved]


def _build_record_rules(settings: Settings) -> list[Validation]:
    # A list may begin with a dash, a bracket, a quote or a comment.
    address = cel.format_full_match(
        rf"""(?:[-\["',\s]|#.*\n)*{cel.IPV4}(?:[^0-9A-Za-z.](?s:.*))?"""
    )
    key = dns_requests.TARGET_IP
    return [
        *_build_host_policy_rules(settings),
        _build_annotation_rule(dns_requests.REGISTER, _IS_SWITCH, "true or false"),
        Validation(
            f"!variables.requested || {_format_absence_test(key)} ||"
            f" {_format_value(key)}.matches({address})",
            f"{key} must be an IPv4 address, optionally a comma and an IPv6 address",
        ),
    ]


def _build_host_policy_rules(settings: Settings) -> Iterator[Validation]:
    if settings.host_policy is None:
        return
    yield Validation(
        "size(variables.refused) == 0",
        f"{wording.name_setting('hostPolicy')} does not allow a host in this namespace",
        "variables.refused[0] + ' is not allowed in namespace ' + request.namespace + ':"
        f" {wording.name_setting('hostPolicy')} allows ' +"
        " variables.shown[?request.namespace].orValue('no hosts') + ' there'",
    )


def _build_annotation_rule(key: str, condition: str, allowed: str) -> Validation:
    """Return the rule that an annotation, if there is one, fulfils a condition on `{}`."""
    fulfilled = condition.replace("{}", _format_value(key))
    return Validation(f"{_format_absence_test(key)} || {fulfilled}", f"{key} must be {allowed}")


def _format_absence_test(key: str) -> str:
    return f"!({cel.quote(key)} in variables.annotations)"


def _format_name_test(pattern: str, longest: int, also: str = "true") -> str:
    """Return the condition that a value is a name, unless only IDNA can judge it."""
    return (
        f"({{}}.matches({cel.quote(cel.BEYOND_ASCII)}) ||"
        f" {{}}.matches({cel.format_full_match(pattern)}) && size({{}}.find({cel.quote(cel.NAME)}))"
        f" <= {longest} && {also})"
    )


def _format_pattern_test(pattern: str) -> str:
    # A brace of the pattern is none of the place of the value, which is `{}`.
    return f"{{}}.matches({cel.format_full_match(pattern)})"


_SOME_NAME = "{}.matches('[^,[:space:]]')"
_OWN_SECRET = (
    f"({_format_pattern_test(f'(?:[-a-z0-9.]+/)?{HOST_PATTERN}'.replace('A-Z', ''))}"
    " && (!{}.contains('/') || {}.startsWith(request.namespace + '/')))"
)
_IS_SWITCH = f"{{}}.lowerAscii() in {cel.format_list(sorted(_TRUE | _FALSE))}"
_NO_ADDRESS = f"!{{}}.matches({cel.quote(cel.LIKE_ADDRESS)})"

# The grammar of `pic.planning.sources.annotations`: name, condition on the value, and what is
# allowed.
_GRAMMAR = (
    ("enabled", _IS_SWITCH, "true or false"),
    ("tunnel-name", "{} != ''", "the name of a site or PangolinTunnel"),
    ("domain-name", _format_name_test(cel.DOMAIN, _LONGEST, _NO_ADDRESS), "a domain"),
    ("subdomain", _format_name_test(cel.LABELS, _LONGEST - _BELOW), "one or more DNS labels"),
    ("sso", _IS_SWITCH, "true or false"),
    ("require-login", _IS_SWITCH, "true or false"),
    ("block-access", _IS_SWITCH, "true or false"),
    ("path-regex", _IS_SWITCH, "true or false"),
    (
        "backend-scheme",
        f"{{}}.lowerAscii() in {cel.format_list(sorted(SCHEME_ALIASES))}",
        ALLOWED_SCHEMES,
    ),
    # Of access as code, it judges what a regular expression can.
    ("sso-roles", _SOME_NAME, "names, separated by commas"),
    ("sso-users", _SOME_NAME, "names, separated by commas"),
    ("whitelist-emails", "{}.contains('@')", "email addresses, separated by commas"),
    ("rules", "{} != ''", "a list of rules"),
    *(
        (name, _OWN_SECRET, "the name of a Secret in the same namespace")
        for name in SECRET_REFS.values()
    ),
    ("visibility", "{}.lowerAscii() in ['public', 'private']", "public or private"),
    *(
        (
            option.annotation,
            _IS_SWITCH if option.type is BOOLEAN else _format_pattern_test(option.type.pattern),
            option.type.allowed,
        )
        for option in OPTIONS
    ),
    ("health-check-path", _format_pattern_test("/[!-_a-~]*"), "a path that begins with /"),
    ("health-check-interval", _format_pattern_test("[0-9]{1,5}s?"), "a number of seconds"),
    ("health-check-port", _format_pattern_test("[0-9]{1,5}"), "a port"),
    ("health-check-mode", "{}.lowerAscii() in ['http', 'tcp']", "http or tcp"),
    ("health-check-status", _format_pattern_test("[1-5][0-9][0-9]"), "one HTTP status"),
    ("rewrite-path", _format_pattern_test("[!-_a-~]+"), "a path without spaces and backticks"),
    (
        "rewrite-type",
        "{}.lowerAscii().replace('-', '') in"
        f" {cel.format_list([rewrite_type.lower() for rewrite_type in RewriteType])}",
        f"one of {', '.join(RewriteType)}",
    ),
)


# Parts of expressions


def _list_annotation_keys() -> list[str]:
    ours = [PREFIX + name for name in annotations.NAMES]
    records = [dns_requests.REGISTER, dns_requests.HOSTS, dns_requests.TARGET_IP]
    return [*ours, *records, annotations.LEGACY_CLASS, annotations.CANARY]


def _format_metadata_map(thing: str, field: str) -> str:
    return f"has({thing}.metadata.{field}) ? {thing}.metadata.{field} : {{}}"


def _format_value(key: str) -> str:
    """Return CEL for the trimmed value of an annotation, which is empty if it is absent."""
    return f"variables.annotations[?{cel.quote(key)}].orValue('').trim()"


def _format_value_test(key: str, values: Iterable[str]) -> str:
    return f"{_format_value(key)}.lowerAscii() in {cel.format_list(sorted(values))}"


def _format_normalised_name(key: str, pattern: str) -> str:
    """Return CEL for the normalised name in an annotation, which is empty if only pic reads it."""
    plain = f"!{_format_value(key)}.matches({cel.quote(cel.BEYOND_ASCII)})"
    readable = f"{_format_value(key)}.matches({cel.format_full_match(pattern)}) && {plain}"
    return f"{readable} ? {_format_value(key)}.find({cel.quote(cel.NAME)}).lowerAscii() : ''"


def _format_solver_label_test() -> str:
    return f"variables.labels[?{cel.quote(selection.SOLVER_LABEL)}].orValue('') == 'true'"


def _format_solver_path_test(path: str) -> str:
    service = cel.quote(selection.SOLVER_SERVICE)
    return f"(has({path}.backend.service) && {path}.backend.service.name.startsWith({service}))"


def _format_solver_only_test() -> str:
    """Return the condition that an Ingress has only paths of a challenge of cert-manager."""
    challenge = cel.quote(selection.CHALLENGE)
    each = (
        f"{_format_solver_path_test('path')} || has(path.path) && path.path.startsWith({challenge})"
    )
    return (
        "(!has(object.spec.defaultBackend) && variables.paths.exists(paths, size(paths) > 0)"
        f" && variables.paths.all(paths, paths.all(path, {each})))"
    )


def _format_rule_hosts() -> str:
    """Return CEL for the rules' hosts that can be public, unless they only serve a challenge."""
    solving = (
        "has(rule.http) && size(rule.http.paths) > 0 &&"
        f" rule.http.paths.all(path, {_format_solver_path_test('path')})"
    )
    return (
        "variables.rules.filter(rule, has(rule.host) && rule.host.contains('.')"
        f" && !rule.host.contains('*') && !({solving})).map(rule, rule.host)"
    )


def _format_cel_map(
    policy: Mapping[str, Sequence[str]], value: Callable[[Sequence[str]], str]
) -> str:
    """Return a CEL map from each namespace of a policy to its entry, formatted by `value`."""
    entries = (
        f"{cel.quote(namespace)}: {value(policy[namespace])}" for namespace in sorted(policy)
    )
    return "{" + ", ".join(entries) + "}"


def _build_port_rules(_: Settings) -> list[Validation]:
    return [
        Validation(
            "size(variables.refused) == 0",
            f"{wording.name_setting('portPolicy')} does not allow a port in this namespace",
            "variables.refused[0] + ' is not allowed in namespace ' + request.namespace + ': a port"
            f" has no login, so {wording.name_setting('portPolicy')} has to list it'",
        )
    ]
