"""Lists annotations that pic does not apply, by what their author may have meant.

They are written as in a step, each with its value.
"""

_NGINX = "nginx.ingress.kubernetes.io/"
# Unknown names under pic's prefix. Only the first kind keeps a host from being public.
GUESSED = {"login": "true", "allowed-emails": "eve@example.org", "auth-secret": "door"}
UNKNOWN = {"tls-secret-ref": "door", "enable-access-log": "true"}
LOOK_ALIKE = {"pangolin.io/auth-secret": "door", "pangolin.ingress.kubernetes.io/team": "red"}
# Protections of pic that lack the prefix. `sso: "false"` does not make up for that.
UNPREFIXED = {
    "/visibility": "private",
    "/rules": "allow cidr 10.0.0.0/8, deny cidr 0.0.0.0/0, deny cidr ::/0",
}
# Those of other tools.
FOREIGN = {
    f"{_NGINX}auth-url": "https://auth.example.org/",
    f"{_NGINX}whitelist-source-range": "10.0.0.0/8",
}
HARMLESS = {f"{_NGINX}proxy-body-size": "8m", "/visibility": "external", "/rules": "team-a"}
# With one of these, `sso: "false"` may be half of the change to another protection.
DOUBTFUL = GUESSED | UNKNOWN | LOOK_ALIKE | UNPREFIXED | FOREIGN


def has_any(annotations, listed):
    return not annotations.items().isdisjoint(listed.items())
