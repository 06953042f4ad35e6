"""Lists the annotations of the other controllers that run a proxy in the cluster."""

from pic.model.names import INGRESS, SERVICE
from pic.planning.sources.foreign.table import Controller

TRAEFIK = Controller(
    "traefik",
    "Traefik",
    source="https://doc.traefik.io/traefik/routing/providers/kubernetes-ingress/",
    prefixes=("traefik.ingress.kubernetes.io/", "traefik.io/"),
    classes=("traefik", "traefik-*"),
    table="""
    router.middlewares | plugins | middlewares: logins, address lists, rewrites, headers
    router.entrypoints | setup | entry points, such as web and websecure
    router.priority | routing | priority of the paths; pic orders them by length
    router.pathmatcher | regex | how paths match: Path, PathPrefix or PathRegexp
    router.rulesyntax | detail | version of the rules
    router.tls | tls | serves HTTPS
    router.tls.options | tls-options | TLS options, which may ask for a client certificate
    router.tls.* | tls | certificates
    router.observability* | setup | logs, metrics and traces
    service.middlewares | plugins | middlewares of each route to this Service
    service.serversscheme | scheme | protocol of the backend: http, https or h2c
    service.serverstransport | tuning | TLS and timeouts of the backend
    service.passhostheader | visitors-host | sends the host of the visitor to the backend
    service.nativelb | setup | sends to the Service in place of its pods, as pic does
    service.nodeportlb | setup | sends to the node ports
    service.sticky* | sticky | leads a visitor to the same pod
    """,
    kinds=(INGRESS, SERVICE),
    doubtful=("traefik.io/",),
    retired="""
    auth-type | basic | asks for a name and a password (Traefik 1)
    auth-secret | basic | names the Secret with the passwords (Traefik 1)
    auth-url | login | asks an external service about each request (Traefik 1)
    whitelist-source-range | allowed | allows only these addresses (Traefik 1)
    rule-type | rewrite | how paths match, and whether they are stripped (Traefik 1)
    request-modifier | rewrite | changes the path that the backend gets (Traefik 1)
    rewrite-target | rewrite | changes the path that the backend gets (Traefik 1)
    app-root | redirect | redirects / to another path (Traefik 1)
    redirect-entry-point | https | redirects to HTTPS (Traefik 1)
    redirect-* | redirect | redirects requests (Traefik 1)
    affinity | sticky | leads a visitor to the same pod (Traefik 1)
    rate-limit | limits | limits requests (Traefik 1)
    preserve-host | visitors-host | sends the host of the visitor to the backend (Traefik 1)
    frontend-entry-points | setup | entry points (Traefik 1)
    """,
)

HAPROXY = Controller(
    "haproxy",
    "HAProxy Kubernetes Ingress Controller",
    source="https://github.com/haproxytech/kubernetes-ingress/blob/master/documentation/annotations.md",
    prefixes=("haproxy.org/", "haproxy.com/", "ingress.kubernetes.io/"),
    classes=("haproxy", "haproxy-*"),
    table="""
    auth-type | basic | asks for a name and a password
    auth-secret | basic | names the Secret with the passwords
    auth-realm | detail | text of the password dialog
    whitelist | allowed | allows only these addresses
    allow-list | allowed | allows only these addresses
    blacklist | denied | denies these addresses
    deny-list | denied | denies these addresses
    client-ca | certificate | asks visitors for a client certificate
    client-crt-optional | detail | whether a client certificate is required
    backend-config-snippet | snippet | HAProxy configuration of the backend
    frontend-config-snippet | snippet | HAProxy configuration of the frontend
    cr-backend | plugins | a Backend resource, which may have access rules
    server-ssl | scheme | speaks HTTPS to the backend
    server-proto | scheme | speaks HTTP/2 to the backend
    server-ca | tuning | checks the certificate of the backend
    server-crt | tuning | client certificate for the backend
    path-rewrite | rewrite | changes the path that the backend gets
    set-host | host-header | sets the Host header for the backend
    request-set-header | headers | sets headers for the backend
    response-set-header | headers | sets headers of responses
    request-redirect | answer | redirects every request
    request-redirect-code | detail | status of the redirect
    ssl-redirect* | https | redirects to HTTPS
    ssl-passthrough | passthrough | passes TLS on to the backend without opening it
    rate-limit-* | limits | limits requests of each address
    cors-* | headers | answers CORS requests
    cookie-persistence* | sticky | leads a visitor to the same pod
    load-balance | tuning | how the pod is chosen
    pod-maxconn | tuning | connections to a pod
    check* | health | checks the pods
    timeout-* | tuning | timeouts
    forwarded-for | headers | header X-Forwarded-For
    src-ip-header | headers | header with the address of the visitor
    send-proxy-protocol | tuning | PROXY protocol to the backend
    route-acl | conditions | routes by a condition of HAProxy
    request-capture* | setup | logs parts of requests
    scale-server-slots | setup | places for pods
    standalone-backend | setup | a backend of its own
    """,
    kinds=(INGRESS, SERVICE),
)

HAPROXY_INGRESS = Controller(
    "haproxy-ingress",
    "HAProxy Ingress",
    source="https://haproxy-ingress.github.io/docs/configuration/keys/",
    prefixes=("haproxy-ingress.github.io/", "ingress.kubernetes.io/"),
    classes=("haproxy",),
    table="""
    auth-url | login | asks an external service about each request
    auth-signin | detail | sends visitors without a session to a login page
    auth-secret | basic | asks for a name and a password
    auth-realm | detail | text of the password dialog
    auth-headers-* | detail | headers of the request to the external service
    auth-method | detail | HTTP method of the request to the external service
    oauth | login | asks for a login at an OAuth proxy
    oauth-* | detail | address and headers of the OAuth proxy
    auth-tls-secret | certificate | asks visitors for a client certificate
    auth-tls-verify-client | certificate | whether a client certificate is required
    auth-tls-strict | detail | what happens without the Secret of the certificates
    auth-tls-error-page | detail | page for visitors without a client certificate
    auth-tls-cert-header | headers | sends the client certificate to the backend
    allowlist-source-range | allowed | allows only these addresses
    whitelist-source-range | allowed | allows only these addresses
    denylist-source-range | denied | denies these addresses
    waf | firewall | filters requests with ModSecurity
    waf-mode | firewall | whether the filter denies or only logs
    config-backend* | snippet | HAProxy configuration of the backend
    config-frontend* | snippet | HAProxy configuration of the frontend
    backend-protocol | scheme | protocol of the backend: h1, h2, h1-ssl, h2-ssl
    secure-backends | scheme | speaks HTTPS to the backend
    secure-sni | server-name | sets the TLS server name for the backend
    secure-* | tuning | certificates and names of TLS to the backend
    path-type | regex | how paths match: begin, exact, prefix or regex
    path-type-order | routing | order of the ways to match
    rewrite-target | rewrite | changes the path that the backend gets
    app-root | redirect | redirects / to another path
    redirect-to | answer | redirects every request
    redirect-from* | redirect | redirects other hosts to this one
    server-alias* | host | answers for more hosts
    ssl-redirect* | https | redirects to HTTPS
    ssl-passthrough* | passthrough | passes TLS on to the backend without opening it
    hsts* | headers | header Strict-Transport-Security
    cors-* | headers | answers CORS requests
    headers | headers | sets headers for the backend
    forwardfor | headers | header X-Forwarded-For
    limit-* | limits | limits requests and connections of each address
    affinity | sticky | leads a visitor to the same pod
    session-cookie-* | sticky | cookie of sticky sessions
    blue-green-* | routing | splits requests between groups of pods
    balance-algorithm | tuning | how the pod is chosen
    proxy-body-size | tuning | size of a request
    timeout-* | tuning | timeouts
    maxconn-server | tuning | connections to a pod
    health-check-* | health | checks the pods
    service-upstream | setup | sends to the Service in place of its pods, as pic does
    http-header-match* | routing | routes by headers
    allowlist-source-header | detail | header with the address that the lists test
    auth-external-placement | detail | whether the frontend or the backend asks the service
    redirect-to-code | detail | status of the redirect
    request-add-headers | headers | adds headers for the backend
    request-set-headers | headers | sets headers for the backend
    request-del-headers | headers | removes headers for the backend
    response-add-headers | headers | adds headers to responses
    response-set-headers | headers | sets headers of responses
    response-del-headers | headers | removes headers from responses
    ssl-fingerprint-* | detail | form of the header with the client certificate
    ssl-always-* | https | serves HTTPS, also without a certificate
    ssl-cipher* | tls | ciphers
    tls-alpn | tls | protocols that TLS offers
    cert-signer | tls | gets certificates by ACME
    acme-preferred-chain | tls | chain of those certificates
    agent-check-* | health | asks an agent about the pods
    backend-check-interval | health | time between two checks
    initial-weight | tuning | weight of a pod
    maxqueue-server | tuning | requests that wait for a pod
    proxy-protocol | tuning | PROXY protocol to the backend
    backend-server-* | setup | names and places for pods
    assign-backend-server-id | setup | stable numbers for pods
    dynamic-scaling | setup | adds pods without a reload
    slots-min-free | setup | places for pods
    use-resolver | setup | finds the pods by DNS
    tcp-service-* | ports | serves plain TCP
    """,
    kinds=(INGRESS, SERVICE),
)

KONG = Controller(
    "kong",
    "Kong",
    source="https://developer.konghq.com/kubernetes-ingress-controller/reference/annotations/",
    prefixes=("konghq.com/", "configuration.konghq.com/", "plugins.konghq.com/"),
    classes=("kong", "kong-*"),
    table="""
    plugins | plugins | plugins: logins, keys, address lists, rate limits, headers
    override | conditions | settings of a KongIngress
    protocols | setup | whether HTTP or HTTPS is served
    https-redirect-status-code | https | redirects to HTTPS
    strip-path | rewrite | takes the path of the rule off the request
    path | rewrite | puts a path in front of the request
    rewrite | rewrite | changes the path that the backend gets
    preserve-host | visitors-host | sends the host of the visitor to the backend
    host-header | host-header | sets the Host header for the backend
    host-aliases | host | answers for more hosts
    methods | routing | serves only these HTTP methods
    headers* | routing | routes by headers
    snis | routing | routes by the name in TLS
    regex-priority | routing | order of regular expressions
    regex-prefix | regex | how a path says that it is a regular expression
    path-handling | rewrite | how paths are joined
    protocol | scheme | protocol of the backend: http, https, grpc or grpcs
    client-cert | tuning | client certificate for the backend
    ca-certificates-* | tuning | checks the certificate of the backend
    tls-verify* | tuning | checks the certificate of the backend
    connect-timeout | tuning | time to connect to the backend
    read-timeout | tuning | time to wait for the backend
    write-timeout | tuning | time to send to the backend
    retries | tuning | how often a request is repeated
    request-buffering | tuning | buffers whole requests
    response-buffering | tuning | buffers whole responses
    upstream-policy | tuning | how the pod is chosen
    tags | setup | tags in Kong
    """,
    others="""
    plugins.konghq.com | plugins | plugins (older releases)
    configuration.konghq.com | conditions | settings of a KongIngress (older releases)
    """,
    kinds=(INGRESS, SERVICE),
)

CONTOUR = Controller(
    "contour",
    "Contour",
    source="https://projectcontour.io/docs/main/config/annotations/",
    prefixes=("projectcontour.io/", "contour.heptio.com/"),
    classes=("contour",),
    table="""
    ingress.class | class | class of the Ingress
    response-timeout | tuning | time to wait for the backend
    num-retries | tuning | how often a request is repeated
    per-try-timeout | tuning | time for each try
    retry-on | tuning | when a request is repeated
    tls-minimum-protocol-version | tls | lowest TLS version
    tls-maximum-protocol-version | tls | highest TLS version
    tls-cert-namespace | tls | namespace of the certificate
    websocket-routes | websocket | paths that speak WebSocket
    upstream-protocol.* | scheme | protocol of the backend: tls, h2 or h2c
    max-* | tuning | connections and requests to the backend
    """,
)

APISIX = Controller(
    "apisix",
    "Apache APISIX",
    source="https://apisix.apache.org/docs/ingress-controller/reference/apisix-ingress-controller/annotation",
    prefixes=("k8s.apisix.apache.org/",),
    classes=("apisix",),
    table="""
    auth-type | basic | asks for a password, a key or a token
    auth-uri | login | asks an external service about each request
    auth-ssl-verify | detail | checks the certificate of the external service
    auth-request-headers | detail | headers of the request to the external service
    auth-upstream-headers | detail | headers that the external service adds
    auth-client-headers | detail | headers of the external service for the visitor
    allowlist-source-range | allowed | allows only these addresses
    blocklist-source-range | denied | denies these addresses
    enable-csrf | firewall | asks for a token against forged requests
    csrf-key | detail | key of that token
    http-allow-methods | routing | serves only these HTTP methods
    http-block-methods | routing | does not serve these HTTP methods
    plugin-config-name | plugins | plugins: logins, address lists, rewrites, headers
    upstream-scheme | scheme | protocol of the backend
    use-regex | regex | reads paths as regular expressions
    rewrite-target* | rewrite | changes the path that the backend gets
    http-to-https | https | redirects to HTTPS
    http-redirect | answer | redirects every request
    http-redirect-code | detail | status of the redirect
    enable-cors | headers | answers CORS requests
    cors-* | headers | headers of CORS
    enable-response-rewrite | headers | changes responses
    response-rewrite-* | headers | changes responses
    enable-websocket | websocket | WebSockets
    upstream-* | tuning | timeouts of the backend
    svc-namespace | routing | Service of another namespace
    """,
)

SKIPPER = Controller(
    "skipper",
    "Skipper",
    source="https://opensource.zalando.com/skipper/kubernetes/ingress-usage/",
    prefixes=("zalando.org/",),
    classes=("skipper",),
    table="""
    skipper-filter | plugins | filters: logins, address lists, rewrites, headers, rate limits
    skipper-predicate | conditions | conditions for a route, such as addresses, headers or cookies
    skipper-routes | conditions | more routes
    skipper-ingress-path-mode | regex | how paths match
    skipper-ingress-redirect* | https | redirects to HTTPS
    skipper-loadbalancer | tuning | how the pod is chosen
    skipper-backend-protocol | scheme | protocol of the backend
    ratelimit | limits | limits requests
    backend-weights | routing | splits requests between Services
    aws-load-balancer-scheme | internal | internal keeps the load balancer off the internet
    aws-load-balancer-security-group | allowed | firewall in front of the load balancer
    aws-waf-web-acl-id | firewall-rules | filters requests with AWS WAF
    aws-load-balancer-* | setup | load balancer in front
    """,
)

POMERIUM = Controller(
    "pomerium",
    "Pomerium",
    source="https://www.pomerium.com/docs/deploy/k8s/ingress",
    prefixes=("ingress.pomerium.io/",),
    classes=("pomerium", "pomerium-*"),
    table="""
    policy | plugins | rules that say who gets in
    allow_any_authenticated_user | login | lets in everyone who has logged in
    allowed_users | login | lets in these users after a login
    allowed_domains | login | lets in the users of these email domains after a login
    allowed_idp_claims | login | lets in users with these claims after a login
    allow_public_unauthenticated_access | setup | makes the proxy ask for no login
    tls_downstream_client_ca_secret | certificate | asks visitors for a client certificate
    identity_provider_secret | detail | client of the login at the identity provider
    idp_access_token_allowed_audiences | detail | which tokens count as a login
    bearer_token_format | detail | how a token is read
    depends_on | detail | further hosts that one login covers
    cors_allow_preflight | detail | CORS preflight requests skip the login
    pass_identity_headers | headers | tells the backend who has logged in
    kubernetes_service_account_token_secret | headers | sends a token to the backend
    set_request_headers* | headers | sets headers for the backend
    remove_request_headers | headers | removes headers for the backend
    set_response_headers* | headers | sets headers of responses
    rewrite_response_headers | headers | changes headers of responses
    preserve_host_header | visitors-host | sends the host of the visitor to the backend
    host_rewrite* | host-header | sets the Host header for the backend
    host_path_regex_rewrite_* | host-header | makes the Host header from the path
    prefix_rewrite | rewrite | changes the path that the backend gets
    regex_rewrite_* | rewrite | changes the path that the backend gets
    path_regex | regex | reads paths as regular expressions
    secure_upstream | scheme | speaks HTTPS to the backend
    tls_server_name | server-name | sets the TLS server name for the backend
    tls_client_secret | tuning | client certificate for the backend
    tls_custom_ca_secret | tuning | checks the certificate of the backend
    tls_skip_verify | detail | does not check the certificate of the backend
    tcp_upstream | ports | tunnels plain TCP
    udp_upstream | ports | tunnels UDP
    ssh_upstream | ports | serves SSH
    upstream_tunnel* | routing | reaches the backend through a reverse tunnel
    subtle_allow_empty_host | setup | allows a rule for every host
    mcp_* | headers | handles the tokens of an MCP server or client
    enable_google_cloud_serverless_authentication | headers | sends a token to the backend
    allow_spdy | tuning | lets a connection change to SPDY
    allow_upgrades | tuning | lets a connection change to these protocols
    circuit_breaker_thresholds | limits | limits connections and requests to the backend
    outlier_detection | health | avoids pods that fail
    healthy_panic_threshold | tuning | when unhealthy pods get requests too
    allow_websockets | websocket | WebSockets
    health_checks | health | checks the pods
    load_balancing_policy | tuning | how the pod is chosen
    timeout | tuning | time for a request
    idle_timeout | tuning | time for which a connection may be silent
    service_proxy_upstream | setup | sends to the Service in place of its pods, as pic does
    name | setup | name of the route in Pomerium
    description | setup | text for the route in Pomerium
    logo_url | setup | picture for the route in Pomerium
    """,
    retired="""
    allowed_groups | login | lets in these groups after a login (older releases)
    """,
    # Pomerium refuses every visitor whom no policy allows, and a policy need not be an annotation.
    switch="ingress.pomerium.io/allow_public_unauthenticated_access",
    public_values=("true", "True", "TRUE"),  # It reads the value as YAML 1.2.
)

NGROK = Controller(
    "ngrok",
    "ngrok",
    source="https://github.com/ngrok/ngrok-operator",
    prefixes=("k8s.ngrok.com/", "ngrok.com/"),
    classes=("ngrok", "ngrok-*"),
    table="""
    traffic-policy | plugins | a policy: logins, address lists, rewrites, headers
    bindings | internal | each value but public keeps the host off the internet
    app-protocols | scheme | protocol of each port of the backend
    url | ports | address at which a Service gets TCP or TLS
    computed-url | setup | address that ngrok has reserved
    mapping-strategy | setup | which endpoints ngrok creates
    pooling-enabled | routing | splits requests between the endpoints of one address
    description | setup | text for the endpoint in ngrok
    metadata | setup | data for the endpoint in ngrok
    """,
    retired="""
    modules | plugins | modules: logins, address lists, headers (older releases)
    ip-policy-ids | allowed | allows only the addresses of these policies (older releases)
    webhook-verification-provider | login | lets in only signed webhooks (older releases)
    webhook-verification-secret-* | detail | key of those signatures (older releases)
    request-headers-* | headers | changes headers for the backend (older releases)
    response-headers-* | headers | changes headers of responses (older releases)
    https-compression | tuning | compresses responses (older releases)
    tls-min-version | tls | lowest TLS version (older releases)
    """,
)

# Higress also reads most of these names with the prefix of ingress-nginx, whose table has them.
HIGRESS = Controller(
    "higress",
    "Higress",
    source="https://github.com/alibaba/higress/tree/main/pkg/ingress/kube/annotations",
    prefixes=("higress.io/",),
    classes=("higress", "higress-*"),
    table="""
    auth-type | basic | asks for a name and a password
    auth-secret | basic | names the Secret with the passwords
    auth-secret-type | detail | form of the Secret with the passwords
    auth-realm | detail | text of the password dialog
    auth-tls-secret | certificate | asks visitors for a client certificate
    whitelist-source-range | allowed | allows only these addresses
    backend-protocol | scheme | protocol of the backend: HTTP, HTTP2, HTTPS, GRPC or GRPCS
    proxy-ssl-name | server-name | sets the TLS server name for the backend
    proxy-ssl-* | tuning | TLS to the backend
    rewrite-* | rewrite | changes the path that the backend gets
    upstream-vhost | host-header | sets the Host header for the backend
    ssl-redirect | https | redirects to HTTPS
    force-ssl-redirect | https | redirects to HTTPS
    ssl-cipher | tls | ciphers
    permanent-redirect | answer | redirects every request
    permanent-redirect-code | detail | status of the redirect
    temporal-redirect | answer | redirects every request
    app-root | redirect | redirects / to another path
    enable-cors | headers | answers CORS requests
    cors-* | headers | headers of CORS
    canary* | routing | takes a part of the requests of another Ingress
    use-regex | regex | reads paths as regular expressions
    full-path-regex | regex | reads paths as regular expressions for the whole path
    ignore-path-case | regex | matches paths in upper and lower case
    request-header-control-* | headers | changes headers for the backend
    response-header-control-* | headers | changes headers of responses
    match-method | conditions | serves only these methods
    exact-match-* | conditions | requires a header or a query parameter with this value
    prefix-match-* | conditions | requires a header or a query parameter with this prefix
    regex-match-* | conditions | requires a header or a query parameter with this pattern
    destination | routing | backend in place of that of the rule
    default-backend | routing | Service that answers if the backend cannot
    custom-http-errors | routing | errors for which that Service answers
    route-limit-* | limits | limits requests
    timeout | tuning | time for a request
    proxy-next-upstream* | tuning | when a request is repeated
    load-balance | tuning | how the pod is chosen
    upstream-hash-by | sticky | leads similar requests to the same pod
    affinity* | sticky | leads a visitor to the same pod
    session-cookie-* | sticky | cookie of sticky sessions
    """,
)

_CLOUDFLARE_PREFIX = "cloudflare-tunnel-ingress-controller.strrl.dev/"
# Only forks and proposed changes read the keys for Access. Whoever writes one wants a login.
CLOUDFLARE_TUNNEL = Controller(
    "cloudflare-tunnel",
    "Cloudflare Tunnel Ingress Controller",
    source="https://github.com/STRRL/cloudflare-tunnel-ingress-controller",
    prefixes=(_CLOUDFLARE_PREFIX,),
    classes=("cloudflare-tunnel", "cloudflare-tunnel-*"),
    table="""
    access | login | asks for a login at Cloudflare Access
    access-session-duration | detail | time for which a login lasts
    access-* | login | says whom Cloudflare Access lets in
    cloudflare-access-bypass | setup | makes Cloudflare Access ask for no login
    cloudflare-access-session-duration | detail | time for which a login lasts
    cloudflare-access-auto-redirect | detail | skips the choice of an identity provider
    cloudflare-access-* | login | says whom Cloudflare Access lets in
    backend-protocol | scheme | protocol of the backend
    http2-origin | tuning | speaks HTTP/2 to a backend with HTTPS
    http-host-header | host-header | sets the Host header for the backend
    origin-server-name | server-name | sets the TLS server name for the backend
    proxy-ssl-verify | tuning | checks the certificate of the backend
    no-tls-verify | detail | does not check the certificate of the backend
    connect-timeout | tuning | time to connect to the backend
    tls-timeout | tuning | time for the TLS handshake with the backend
    tcp-keepalive | tuning | time between two probes of a connection
    keepalive-* | tuning | idle connections to the backend
    no-happy-eyeballs | tuning | does not fall back between IPv6 and IPv4
    disable-chunked-encoding | tuning | sends no chunked requests to the backend
    disable-dns-management | setup | creates no DNS records at Cloudflare
    """,
    # Requests from Pangolin's tunnel never pass Cloudflare, whichever proxy they go to.
    doubtful=(_CLOUDFLARE_PREFIX,),
)
