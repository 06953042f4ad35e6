"""Turns the annotations of a proxy into the filters that it puts in front of a route.

An annotation is harmless only if its row in the table says so. Each function gives the same result
for the original annotations and for the values that a snapshot stores.
"""

from collections.abc import Collection, Iterator, Mapping
from functools import lru_cache

from pic.model.proxies import CERTIFICATE, Filter, FilterKind
from pic.planning.sources.foreign import foreign_annotations, nginx, peers, values
from pic.planning.sources.foreign.snippets import SnippetCheck
from pic.planning.sources.foreign.table import AnnotationRow, Controller, Topic
from pic.planning.sources.look_alikes import is_one_edit

type Annotations = Mapping[str, str | None]

_FILTER_KIND_BY_CHECK = {
    SnippetCheck.LOGIN: FilterKind.LOGIN,
    SnippetCheck.EXTERNAL: FilterKind.EXTERNAL_CHECK,
    SnippetCheck.UNLISTED: FilterKind.UNLISTED,
    SnippetCheck.UNKNOWN: FilterKind.UNKNOWN,
    SnippetCheck.CERTIFICATE: FilterKind.ADDRESS_LIST,
    SnippetCheck.ADDRESS: FilterKind.ADDRESS_LIST,
}
# A snapshot stores each of these annotations as a login, so only the name tells what it checks.
_CHECK_BY_NAME = {
    "auth-url": SnippetCheck.EXTERNAL,
    "auth-uri": SnippetCheck.EXTERNAL,
    "oauth": SnippetCheck.EXTERNAL,
    "auth-tls-secret": SnippetCheck.CERTIFICATE,
}
_WHOLE_HOST_NAMES = (
    *("server-snippet", "frontend-config-snippet", "config-frontend", "cr-frontend"),
    *("auth-tls-", "client-ca", "router.tls.options", "route-acl", "skipper-routes"),
)
_SATISFY_ANY = ("nginx.ingress.kubernetes.io/satisfy", "any")
_NGINX_ALLOW_LISTS = ("whitelist-source-range", "allowlist-source-range")


def build_filters(
    annotations: Annotations, controllers: Collection[Controller]
) -> tuple[Filter, ...]:
    """Return the filters that `controllers` make from these annotations, sorted by key.

    Left out are harmless annotations, values that turn nothing on, logins that are not in force,
    and references to Traefik's Middlewares. `row` describes an annotation in pic's table. If the
    table lacks the key, `row` is a guess and `row.listed` is false.
    """
    found = []
    for controller, row, value in _select_proxy_annotations(annotations, controllers):
        if (row.key, value) == _SATISFY_ANY:
            # The list may be in the controller's ConfigMap, which pic does not read.
            detail = "lets the addresses of any allow list skip the login"
            found.append(Filter(FilterKind.UNKNOWN, row.key, detail, values.hash_value(value)))
        if row.harmless or row.key in (
            foreign_annotations.MIDDLEWARES,
            foreign_annotations.SERVICE_MIDDLEWARES,
        ):
            continue
        if row.listed and not foreign_annotations.is_switched_on(row.topic, value):
            continue
        summary = values.summarise_value(controller, row, value)
        check = summary.check
        if check is SnippetCheck.LOGIN:
            if not _asks_for_login(row, annotations, controllers):
                continue
            check = _CHECK_BY_NAME.get(_get_annotation_name(row), check)
        kind = _FILTER_KIND_BY_CHECK.get(check)
        if kind is None:
            continue
        # A snippet `escapes` if it closes its own block, and so reaches the other routes.
        whole_host = summary.escapes or concerns_whole_host(controller, row, annotations)
        meant = "" if row.listed else _find_meant_key(row.key, controller)
        detail = f"looks like a typo of {meant}" if meant else _describe_filter(row, check)
        content = values.hash_value(value)
        found.append(
            Filter(
                kind,
                row.key,
                detail,
                content,
                summary.ranges,
                whole_host=whole_host,
                is_misspelt=bool(meant),
            )
        )
    return tuple(found)


@lru_cache(maxsize=4096)
def _find_meant_key(key: str, controller: Controller) -> str:
    """Return the controller's annotation that is one edit away from an unknown key; else empty."""
    return next((row.key for row in controller.rows if is_one_edit(key, row.key)), "")


def concerns_whole_host(
    controller: Controller, row: AnnotationRow, annotations: Annotations
) -> bool:
    """Say whether a controller applies an annotation to the other Ingresses of a host too."""
    # In F5's nginx, the other Ingresses of a host inherit from the one marked "master".
    is_master = (
        controller is nginx.F5_NGINX
        and _get_normalised_value(annotations, foreign_annotations.MERGEABLE) == "master"
    )
    return is_master or _get_annotation_name(row).startswith(_WHOLE_HOST_NAMES)


def is_applied(key: str, controllers: Collection[Controller]) -> bool:
    """Say whether one of the controllers applies an annotation, so that nothing of it is lost."""
    return any(_applies_annotation(controller, key) for controller in controllers)


def list_aliases(annotations: Annotations, controllers: Collection[Controller]) -> tuple[str, ...]:
    """Return the extra hosts from the alias annotations of an Ingress. "" stands for any host.

    An alias annotation, such as `server-alias`, has the topic `HOST` in pic's table.
    """
    # ingress-nginx ignores an alias that is also the host of an Ingress, so its aliases do not
    # matter. Traefik, which can read the same annotations, may not ignore it.
    if all(controller is nginx.INGRESS_NGINX for controller in controllers):
        return ()
    hosts: set[str] = set()
    for _, row, value in _select_proxy_annotations(annotations, controllers):
        if row.topic is Topic.HOST and foreign_annotations.is_switched_on(row.topic, value):
            hosts.update(values.parse_aliases(row.key, value))
    return tuple(sorted("" if host == values.ANY_HOST else host for host in hosts))


def has_expressions(annotations: Annotations, controllers: Collection[Controller]) -> bool:
    """Say whether annotations make a proxy match paths otherwise than `pathType` says.

    Three kinds do so: an annotation that chooses how paths match, a rewrite of ingress-nginx, which
    makes every path a regular expression, and the v2 rule syntax of Traefik.
    """
    for controller, row, value in _select_proxy_annotations(annotations, controllers):
        text = value.lower()
        if row.topic is Topic.REGEX:
            differs = (
                foreign_annotations.is_switched_on(row.topic, text)
                or text in foreign_annotations.OTHER_MATCHERS
            )
        elif controller is nginx.INGRESS_NGINX and row.topic is Topic.REWRITE:
            differs = controller in controllers and foreign_annotations.is_switched_on(
                row.topic, text
            )
        else:
            # In that syntax of Traefik, any path may have an expression in braces.
            differs = (_get_annotation_name(row), text) == ("router.rulesyntax", "v2")
        if differs:
            return True
    return False


def _select_proxy_annotations(
    annotations: Annotations, controllers: Collection[Controller]
) -> Iterator[tuple[Controller, AnnotationRow, str]]:
    """Yield controller, row and value of each annotation that one of `controllers` may read.

    The controller is the one that defines the annotation, and the row describes it in pic's table.
    Empty values are skipped, and so are annotations that no current proxy reads.
    """
    for key in sorted(annotations):
        match = foreign_annotations.find_row(key)
        value = (annotations[key] or "").strip()
        if match is None or not value or not foreign_annotations.is_proxy_annotation(*match):
            continue
        controller, row = match
        if any(
            candidate is controller or key.startswith(candidate.prefixes)
            for candidate in controllers
        ):
            yield controller, row, value


@lru_cache(maxsize=4096)
def _applies_annotation(controller: Controller, key: str) -> bool:
    """Say whether a controller surely applies an annotation to requests from the tunnel.

    pic's table for the controller must have the key. A key that no table has counts too, if it has
    the controller's prefix and its name suggests no protection. The result is False for other
    controllers for Pangolin (`PEERS`), and for prefixes that only some installations read
    (`doubtful`).
    """
    match = foreign_annotations.find_row(key)
    if match is None or controller in peers.PEERS or key.startswith(controller.doubtful):
        return False
    key_controller, row = match
    # A list of denied addresses sees only the tunnel, so it denies nobody.
    if row.topic is Topic.DENIED or not foreign_annotations.is_proxy_annotation(
        key_controller, row
    ):
        return False
    if not row.listed:
        # A name that suggests a protection may be misspelt, and then nothing protects the host.
        return row.topic is Topic.UNKNOWN and key.startswith(controller.prefixes)
    return key_controller is controller or foreign_annotations.has_row(controller, key)


def _asks_for_login(
    row: AnnotationRow, annotations: Annotations, controllers: Collection[Controller]
) -> bool:
    """Say whether a login annotation really makes every visitor log in.

    `row` describes the annotation in pic's table. If a login needs several annotations, all must be
    there, and the result is True only for the main one, such as `auth-tls-secret` or `auth-type`.
    TLS passthrough bypasses every login, and `satisfy: any` lets listed addresses skip it.
    """
    applying = [
        controller for controller in controllers if _applies_annotation(controller, row.key)
    ]
    name = _get_annotation_name(row)

    def get_sibling_value(other: str) -> str:
        """Return the value of the annotation `other` with the same prefix; "" if absent."""
        return _get_normalised_value(annotations, f"{row.key.partition('/')[0]}/{other}")

    def is_sibling_on(other: str) -> bool:
        """Say whether the annotation `other` with the same prefix is set and not off."""
        # The topic `DETAIL` has no special values, so only values such as false are off.
        return foreign_annotations.is_switched_on(Topic.DETAIL, get_sibling_value(other))

    if not applying or is_sibling_on("ssl-passthrough"):
        return False
    if row.topic is Topic.CERTIFICATE:
        is_optional = foreign_annotations.is_optional_certificate(row.key, annotations)
        return name == "auth-tls-secret" and not is_optional
    if get_sibling_value("satisfy") == "any" and any(map(get_sibling_value, _NGINX_ALLOW_LISTS)):
        return False
    if row.topic is Topic.BASIC and applying == [nginx.INGRESS_NGINX]:
        return name == "auth-type" and is_sibling_on("auth-secret")
    return True


def _describe_filter(row: AnnotationRow, check: SnippetCheck) -> str:
    """Return the end of the sentence "ANNOTATION, which …" for a filter; empty for none.

    `row` is the annotation's entry in pic's table, or a guess if it is not `listed`. A login or an
    address list needs no explanation.
    """
    if not row.listed:
        return "pic does not know"
    if check is SnippetCheck.CERTIFICATE:
        return CERTIFICATE
    if check is not SnippetCheck.UNKNOWN:
        return ""
    if row.topic is Topic.SNIPPET:
        return "has configuration that pic does not understand"
    return "may check visitors in a way that pic cannot read"


def _get_annotation_name(row: AnnotationRow) -> str:
    """Return the key of a row without its prefix, in lower case."""
    return row.key.partition("/")[2].lower()


def _get_normalised_value(annotations: Annotations, key: str) -> str:
    """Return an annotation's value, trimmed and in lower case; "" if it is absent."""
    return (annotations.get(key) or "").strip().lower()
