"""Lists the annotations of the other controllers for Pangolin."""

from pic.planning.sources.foreign.words import Controller

# It shares class and prefix with pic, so only the keys that pic does not have are its own.
CORELYR = Controller(
    "corelyr",
    "pangolin-ingress-controller of corelyr",
    "https://github.com/corelyr-oss/pangolin-ingress-controller",
    (),
    (),
    "",
    """
    pangolin.ingress.k8s.io/email-whitelist | login | lets these addresses pass
    pangolin.ingress.k8s.io/email-whitelist-enabled | login | asks for a code sent by email
    pangolin.ingress.k8s.io/role-ids | login | lets these roles pass
    pangolin.ingress.k8s.io/user-ids | login | lets these users pass
    pangolin.ingress.k8s.io/apply-rules | allowed | applies the rules of the dashboard
    """,
)

HOME_OPERATIONS = Controller(
    "home-operations",
    "pangolin-operator of home-operations",
    "https://github.com/home-operations/pangolin-operator",
    ("pangolin-operator/",),
    (),
    """
    auth-sso | login | requires a login
    auth-sso-* | login | roles, users and identity provider of the login
    auth-whitelist-users | login | lets these addresses pass
    auth-secret | login | names the Secret with the credentials
    rules | allowed | allows or denies visitors
    host-header | host-header | sets the Host header for the backend
    tls-server-name | server-name | sets the TLS server name for the backend
    method | scheme | protocol of the backend
    """,
)

P3L1 = Controller(
    "p3l1",
    "pangolin-gateway of p3l1",
    "https://github.com/p3l1/pangolin-gateway",
    ("pangolin.p3l1.de/",),
    (),
    """
    basic-auth | login | asks for a name and a password
    roles | login | lets these roles pass
    users | login | lets these users pass
    access-rules | allowed | allows or denies visitors
    """,
)

# Stands for a controller that is known only by "pangolin" in its prefix.
UNLISTED = Controller("", "another controller for Pangolin", "", (), (), "")

PEERS = (CORELYR, HOME_OPERATIONS, P3L1)
KEYS = frozenset(word.key for peer in PEERS for word in peer.words)
