"""Derives the settings of a pod from the values of the Helm chart, as its templates do. No I/O.

The result lacks the settings that only the pod has and no plan depends on: the ids of the cluster
and the stack, the namespace of the register, the path of the certificate, and the timeout of the
state's lock.
"""

from collections.abc import Iterator
from urllib.parse import urlsplit

from pic.core.errors import SettingsError
from pic.core.json_values import MalformedError, Raw, as_list, as_map, as_str
from pic.model import api_urls
from pic.settings.other_sources import PREFIX
from pic.settings.stack_file import parse_stack_text
from pic.settings.targets import TargetName

# The top of the chart's schema. Helm refuses any other key.
KEYS = frozenset(
    {
        "pangolin",
        "settings",
        "site",
        "newt",
        "mode",
        "image",
        "stack",
        "stacks",
        "stackFile",
        "secret",
        "state",
        "watch",
        "cronjob",
        "operator",
        "serviceAccount",
        "pod",
        "rbac",
        "pihole",
        "pangolinApi",
        "ingressClasses",
        "networkPolicy",
        "monitoring",
        "enabled",
        "global",
    }
)
_PARTS = {
    "pangolin": {"url", "apiUrl", "org", "ca"},
    "site": {"create", "name", "count"},
    "pihole": {"enabled", "secret"},
}
_CONFIG = "--config"
_CLOUD = "app.pangolin.net"


def derive_settings(values: Raw, release: str = "pic") -> dict[str, object]:
    """Return the unparsed settings that the pod runs with, without the prefix `pic:`.

    Args:
        values: The values that the user gives to Helm, without the chart's defaults.
        release: The name of the release, which is the default name of the site.

    Raises:
        SettingsError: Helm would refuse the values, or the settings are not in them.
    """
    try:
        if unknown := list(_describe_unknown_keys(values)):
            raise SettingsError(unknown)
        return {**_derive_stack_settings(values, release), **_parse_config_flags(values)}
    except MalformedError as error:
        raise SettingsError([str(error)]) from error


def _describe_unknown_keys(values: Raw) -> Iterator[str]:
    for key in sorted(values.keys() - KEYS):
        yield f"pic's chart has no value {key}. Use one of {', '.join(sorted(KEYS))}"
    for name, known in _PARTS.items():
        for key in sorted(as_map(values.get(name), name).keys() - known):
            yield f"pic's chart has no value {name}.{key}. Use one of {', '.join(sorted(known))}"


def _derive_stack_settings(values: Raw, release: str) -> dict[str, object]:
    pangolin = as_map(values.get("pangolin"), "pangolin")
    stack_file = as_str(values.get("stackFile"))
    is_derived = pangolin.get("url") or values.get("settings")
    if stack_file and is_derived:
        raise SettingsError(["the chart does not take stackFile with pangolin.url or settings"])
    if stack_file:
        return parse_stack_text(stack_file, "stackFile")
    if is_derived:
        return _apply_chart_defaults(values, pangolin, release)
    raise SettingsError(
        [
            "the values have no pangolin.url, settings or stackFile, so the pod takes its stack"
            " file from a Secret or a repository. Pass that stack file instead"
        ]
    )


def _apply_chart_defaults(values: Raw, pangolin: Raw, release: str) -> dict[str, object]:
    site = as_map(values.get("site"), "site")
    given = as_map(values.get("settings"), "settings")
    has_pihole = bool(as_map(values.get("pihole"), "pihole").get("enabled"))
    has_two_sites = as_str(site.get("count")) == "2"
    others = _choose_targets_without_address(given, has_pihole=has_pihole)
    # People often pass Pangolin's address with --set, and keep only the other values in the file.
    # That must be so if the chart would refuse the file alone.
    needs_address = any(pangolin.values()) or site.get("name") or has_two_sites
    if TargetName.PANGOLIN_API not in others and not needs_address:
        return {"targets": others, **given}
    name = as_str(site.get("name")) or release
    targets = ["pangolin-api"]
    if has_pihole or ("pihole" in others and not needs_address):
        targets.append("pihole")
    dashboard = as_str(pangolin.get("url"))
    defaults = {
        "targets": targets,
        "pangolinUrl": pangolin.get("apiUrl") or (dashboard and api_urls.format_api_url(dashboard)),
        "pangolinOrg": pangolin.get("org"),
        "defaultTunnel": f"{name},{name}-2" if has_two_sites else name,
        "ingressStatus": _derive_ingress_status(dashboard),
    }
    return {**{key: value for key, value in defaults.items() if value}, **given}


def _choose_targets_without_address(given: Raw, *, has_pihole: bool) -> list[str]:
    if given.get("targets"):
        return [as_str(target) for target in as_list(given["targets"], "settings.targets")]
    # Settings for Pi-hole do not prove that it is alone. A review that took them so would miss
    # every host of a release whose address is passed with --set.
    targets = ["pangolin" if given.get("tunnelNamespace") else "pangolin-api"]
    if has_pihole or given.get("piholeUrl"):
        targets.append("pihole")
    return targets


def _derive_ingress_status(url: str) -> str | None:
    try:
        host = urlsplit(url).hostname
    except ValueError as error:
        raise SettingsError(["pangolin.url is not a URL"]) from error
    # Pangolin Cloud gives each domain an address of its own.
    return None if host == _CLOUD else host


def _parse_config_flags(values: Raw) -> dict[str, object]:
    """Return the settings that `--config` overrides in `pod.extraArgs`."""
    arguments = as_list(as_map(values.get("pod"), "pod").get("extraArgs"), "pod.extraArgs")
    argv = map(as_str, arguments)
    settings: dict[str, object] = {}
    for argument in argv:
        flag, _, pair = argument.partition("=")
        if flag == _CONFIG:
            key, _, value = (pair or next(argv, "")).partition("=")
            settings[key.removeprefix(PREFIX)] = value
    return settings
