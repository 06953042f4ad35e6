"""Makes the environment of tests, demos and benchmarks, which is the same on every machine.

A variable of the user passes only if a list here names it.
"""

import json
import os
from collections.abc import Iterable, Mapping
from fnmatch import fnmatchcase

FIXED = {
    "LANG": "C.UTF-8",
    "PYTHONUTF8": "1",  # for a system that lacks that locale
    "TZ": "UTC",
    "COLUMNS": "80",
    "LINES": "24",
    "TERM": "xterm",
    "GIT_CONFIG_GLOBAL": os.devnull,
    "GIT_CONFIG_NOSYSTEM": "1",
    "GIT_ATTR_NOSYSTEM": "1",
    "PIC_PROGRAM": "pic",  # otherwise printed commands depend on whether pic is on PATH
}
# Programs need these to start at all.
FOR_PROGRAMS = ("PATH", "HOME", "TMPDIR", "USER", "LD_LIBRARY_PATH", "DYLD_*", "NIX_LD*")
# With these, an installer finds its settings and its cache, and reaches its registry. Nothing else
# gets them, because a proxy would also receive the requests for the servers on loopback.
FOR_INSTALLERS = (
    *("HOME", "XDG_*", "NETRC", "SSH_AUTH_SOCK", "PULUMI_HOME", "PULUMI_PLUGIN_DOWNLOAD_*"),
    *("HTTP_PROXY", "HTTPS_PROXY", "ALL_PROXY", "NO_PROXY"),
    *("http_proxy", "https_proxy", "all_proxy", "no_proxy"),
    *("SSL_CERT_*", "NIX_SSL_CERT_FILE", "*_CA_BUNDLE", "GIT_SSL_*", "NODE_EXTRA_CA_CERTS"),
    *("PIP_*", "UV_*", "CONDA*", "MAMBA*", "NPM_CONFIG_*", "npm_config_*"),
    *("GOPROXY", "GONOPROXY", "GOPRIVATE", "GOSUMDB", "GONOSUMDB", "GOAUTH", "GOINSECURE"),
    *("GOROOT", "GOPATH", "GOMODCACHE", "GOCACHE", "GOENV", "GOFLAGS", "GOTOOLCHAIN"),
)
# Carries those variables as JSON, so that they also reach an installer in a child process.
SET_ASIDE = "VARIABLES_FOR_INSTALLERS"


def make_environment(outer: Mapping[str, str], passed: Iterable[str] = ()) -> dict[str, str]:
    """Return the known environment, with those variables of the outer one that may pass.

    Args:
        outer: The user's environment, or one that this function has returned.
        passed: Patterns of further names that may pass.
    """
    set_aside = outer.get(SET_ASIDE) or json.dumps(_select_variables(outer, FOR_INSTALLERS))
    return {**_select_variables(outer, (*FOR_PROGRAMS, *passed)), **FIXED, SET_ASIDE: set_aside}


def read_installer_variables(environment: Mapping[str, str] = os.environ) -> dict[str, str]:
    """Return the user's variables that a known environment has set aside for installers."""
    return dict(json.loads(environment.get(SET_ASIDE, "{}")))


def _select_variables(environment: Mapping[str, str], patterns: tuple[str, ...]) -> dict[str, str]:
    return {
        name: value
        for name, value in environment.items()
        if any(fnmatchcase(name, pattern) for pattern in patterns)
    }
