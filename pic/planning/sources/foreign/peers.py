"""Lists the annotations of the other controllers for Pangolin."""

import re

from pic.model.names import HTTP_ROUTE, INGRESS, SERVICE
from pic.model.pass_through import OPTIONS
from pic.planning.sources.foreign.table import Controller


def without_pass_through_rows(table: str) -> str:
    """Return a table of another controller's annotations without the keys that pic reads too.

    These are the `OPTIONS`, which pic passes on to Pangolin, so a move to pic loses none of them.
    Each line of the table begins with a key and `|`.
    """
    ours = {f"pangolin.ingress.k8s.io/{option.annotation}" for option in OPTIONS}
    return "\n".join(row for row in table.splitlines() if row.partition("|")[0].strip() not in ours)


# It shares class and prefix with pic, so only the keys that pic does not have are its own. It sends
# no `sso` without the annotation, and Pangolin gives each new resource a login.
CORELYR = Controller(
    "corelyr",
    "pangolin-ingress-controller of corelyr",
    source="https://github.com/corelyr-oss/pangolin-ingress-controller",
    prefixes=(),
    classes=("pangolin",),
    table="",
    others=without_pass_through_rows("""
    pangolin.ingress.k8s.io/email-whitelist | emails | lets these addresses pass
    pangolin.ingress.k8s.io/email-whitelist-enabled | emails | asks for a code sent by email
    pangolin.ingress.k8s.io/role-ids | members | lets these roles pass
    pangolin.ingress.k8s.io/user-ids | members | lets these users pass
    pangolin.ingress.k8s.io/apply-rules | allowed | applies the rules of the dashboard
    pangolin.ingress.k8s.io/skip-to-idp-id | dashboard | sends visitors to an identity provider
    pangolin.ingress.k8s.io/post-auth-path | dashboard | where visitors land after the login
    pangolin.ingress.k8s.io/ssl | https | serves HTTPS
    pangolin.ingress.k8s.io/set-host-header | host-header | sets the Host header for the backend
    pangolin.ingress.k8s.io/headers | headers | sets headers for the backend
    pangolin.ingress.k8s.io/healthcheck-enabled | health | checks the backend
    pangolin.ingress.k8s.io/healthcheck-path | health | path of the check
    pangolin.ingress.k8s.io/healthcheck-scheme | health | scheme of the check
    pangolin.ingress.k8s.io/healthcheck-mode | health | mode of the check
    pangolin.ingress.k8s.io/healthcheck-hostname | health | host of the check
    pangolin.ingress.k8s.io/healthcheck-port | health | port of the check
    pangolin.ingress.k8s.io/healthcheck-interval | health | time between two checks
    pangolin.ingress.k8s.io/healthcheck-unhealthy-interval | health | the same after a failure
    pangolin.ingress.k8s.io/healthcheck-timeout | health | time for one check
    pangolin.ingress.k8s.io/healthcheck-headers | health | headers of the check
    pangolin.ingress.k8s.io/healthcheck-follow-redirects | health | the check follows redirects
    pangolin.ingress.k8s.io/healthcheck-method | health | HTTP method of the check
    pangolin.ingress.k8s.io/healthcheck-status | health | the healthy status
    pangolin.ingress.k8s.io/healthcheck-tls-server-name | health | TLS server name of the check
    pangolin.ingress.k8s.io/resource-id | record | written by the controller: id of the resource
    pangolin.ingress.k8s.io/resource-ids | record | written by the controller: id of each host
    pangolin.ingress.k8s.io/password-hash | record | written by the controller: last password
    pangolin.ingress.k8s.io/pincode-hash | record | written by the controller: last PIN
    """),
    switch="pangolin.ingress.k8s.io/sso",
)

# The two tools of home-operations have nearly the same annotations, on routes and on Services.
_OF_HOME_OPERATIONS = """
    auth-sso | login | requires a login
    auth-sso-roles | members | lets these roles pass
    auth-sso-users | members | lets these users pass
    auth-sso-* | login | identity provider of the login
    auth-whitelist-users | emails | lets these addresses pass
    auth-secret | secret | names the Secret with a password, a PIN or a basic login
    rules | allowed | allows or denies visitors
    enabled | opt-out | false exposes nothing
    target-enabled | opt-out | false sends no request to the backend
    name | name | name of the resource
    ssl | https | serves HTTPS
    host-header | host-header | sets the Host header for the backend
    tls-server-name | server-name | sets the TLS server name for the backend
    headers | headers | sets headers for the backend
    method | scheme | protocol of the backend
    maintenance-* | dashboard | shows a maintenance page
    full-domain | source | host of a Service
    target-path* | source | the paths that are served
    target-rewrite-* | rewrite | changes the path that the backend gets
    target-priority | routing | order of the paths
    port | ports | the port of a Service that is exposed
    protocol | ports | TCP or UDP
    all-ports | ports | exposes each port of a Service"""

HOME_OPERATIONS = Controller(
    "home-operations",
    "pangolin-operator of home-operations",
    source="https://github.com/home-operations/pangolin-operator",
    prefixes=("pangolin-operator/",),
    classes=(),
    table=f"""{_OF_HOME_OPERATIONS}
    site-* | site | the site that exposes it
    """,
    kinds=(HTTP_ROUTE, SERVICE),
)

NEWT_SIDECAR = Controller(
    "newt-sidecar",
    "newt-sidecar",
    source="https://github.com/home-operations/newt-sidecar",
    prefixes=("newt-sidecar/",),
    classes=(),
    table=f"""{_OF_HOME_OPERATIONS}
    target-healthcheck | health | checks the backend
    target-internal-port | setup | port of the target inside the tunnel
    """,
    kinds=(HTTP_ROUTE, SERVICE),
)

# A key has the name of a resource in its middle, and several spellings of its start.
NEWT_KEY = re.compile(r"\Apangolin\.(net/)?(public|proxy)-resources\.(?!NAME\.)[^.]+\.")
NEWT_RESOURCE = "pangolin.net/public-resources.NAME."
BLUEPRINT = "pangolin.net/blueprint"
# A blueprint is no YAML until newt has filled in its variables. A snapshot stores it as "true".
BLUEPRINT_LOGIN = re.compile(
    r"""\Atrue\Z | ^[^#\n]*\b(sso-enabled|password|pincode|basic-auth|whitelist-users|policy)
    ["']?\s*:(?![ \t]*["']?(false|null|\[\]))""",
    re.VERBOSE | re.MULTILINE,
)
NEWT = Controller(
    "newt",
    "newt",
    source="https://github.com/fosrl/newt",
    prefixes=(),
    classes=(),
    table="",
    others=f"""
    {BLUEPRINT} | login | declares resources, and counts if one has a login
    {NEWT_RESOURCE}auth.* | login | requires a login
    {NEWT_RESOURCE}policy | login | names a shared policy
    {NEWT_RESOURCE}rules.* | denied | allows or denies visitors
    """,
    kinds=(SERVICE,),
)

# It takes routes by the class of their Gateway, which pic does not read, so each route may be its.
P3L1 = Controller(
    "p3l1",
    "pangolin-gateway of p3l1",
    source="https://github.com/p3l1/pangolin-gateway",
    prefixes=("pangolin.p3l1.de/",),
    classes=("*",),
    table="""
    basic-auth | basic | asks for a name and a password
    roles | members | lets these roles pass
    users | members | lets these users pass
    access-rules | allowed | allows or denies visitors
    mtls-ca* | certificate | asks visitors for a client certificate
    site | site | the site that exposes it
    display-name | name | name of the resource
    maintenance-* | dashboard | shows a maintenance page
    """,
    kinds=(HTTP_ROUTE,),
    switch="pangolin.p3l1.de/sso",
)

DXAS90 = Controller(
    "dxas90",
    "pangolin-gateway-controller of dxas90",
    source="https://github.com/dxas90/pangolin-gateway-controller",
    prefixes=("gateway.pangolin.net/",),
    classes=("*",),
    table="""
    disable-sso | no-login | each value but true leaves the login on
    protocol | ports | TCP or UDP
    """,
    kinds=(HTTP_ROUTE,),
    switch="gateway.pangolin.net/disable-sso",
    public_values=("true",),
)

# Stands for a controller that is known only by the names of its annotations.
UNLISTED = Controller(
    "",
    "another controller for Pangolin",
    source="",
    prefixes=(),
    classes=(),
    table="",
    kinds=(INGRESS, HTTP_ROUTE, SERVICE),
)

PEERS = (CORELYR, HOME_OPERATIONS, NEWT_SIDECAR, NEWT, P3L1, DXAS90)
KEYS = frozenset(row.key for peer in PEERS for row in peer.rows)
