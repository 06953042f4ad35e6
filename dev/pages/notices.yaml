# The index of notices shows the first sentence of each cause in pic/model/reasons.py.
# These sentences replace those that do not say enough on their own.
AddressGuess: A record in Pi-hole has the default address, which may not serve a host of pic's class.
AllowListBypassed: An allow list or client certificate at your controller or Gateway cannot tell Pangolin's visitors apart, so pic refuses or blocks the host.
ApexUnsupported: The installed Pangolin operator cannot expose a base domain, such as example.com.
ApiHostPublished: An earlier run exposed an Ingress under the name of Pangolin's API, so its Service may have received the API key.
AutoApproved: An edited annotation lets more visitors in, and pic:autoApprove deploys that without approval.
CanaryIgnored: The Ingress is a canary of ingress-nginx, and Pangolin cannot split traffic by weight.
ExternalNameRefused: A Service of the type ExternalName leads to an address that pic's settings do not allow.
ForeignAnnotation: The Ingress or its Service has annotations of another controller, which Pangolin does not apply.
ForeignProtection: The host or port relies on a protection that Pangolin does not apply, so it is or would be public.
HostConflict: The host belongs to another namespace, another stack, or a resource that someone created in Pangolin.
HostNotAllowed: pic:hostPolicy does not allow the host in this namespace, or the host is that of Pangolin's API.
HostShared: Visitors also reach the other paths that your controller or Gateway serves on this host.
IPv6Unsupported: pic cannot create a record with an IPv6 address while pic:piholeApi is dns-local.
LoginUnseen: pic has not read Pangolin, so it cannot see whether a host with `require-login` has a login.
PathKeyCollision: Several long paths begin alike, so Pangolin serves only one of them.
PathRuleEvadable: Only `deny path /*` keeps strangers out, and Pangolin skips that rule for a path of more than 100 segments.
PathsMayMix: Some Pangolin operators ignore paths, so a request may reach the backend of another path.
PoliciesUnread: pic cannot list a kind of object, so it cannot see how your controller or Gateway protects a host.
ProtectionMissing: The host would be public although its Ingress asks for protection, so pic refuses or blocks it.
ProtectionUnsupported: The Ingress asks for a protection that pic cannot set, so pic blocks the host if it is public.
ProxyLoginLost: A route has lost its login or another filter at your controller or Gateway, so strangers may now reach it.
RecordLeft: An unused record stays in Pi-hole, because another stack with the same pic:stackId also has it.
RecordTakenOver: pic replaces a record that this stack did not create, as pic:piholeTakeOver allows.
RegisterFull: A ConfigMap of pic's register has no room for a new host or a larger entry.
NoPathServes: The sources of a host have closed each path that it served, so pic blocks it.
RuleConflict: The different `rules` of one host would together admit nobody, so pic refuses or blocks the host.
RulesOnlyAllow: The host has no login and only `allow` rules, which keep nobody out.
SchemeGuess: A port has the number 443 or a name such as https, but Pangolin connects to it with plain HTTP.
SharedUnapproved: Visitors can reach a further route of your controller or Gateway, which has not opted in or has an unknown filter.
TooManyHosts: The Pangolin operator cannot find all of its resources, so a host can stay public although you add a login.
TunnelFiltered: An allow list at your controller or Gateway sees only the address of newt, and not that of the visitor.
TunnelNotFound: The host's site is missing, ambiguous, of the wrong kind, or not allowed in this namespace.
UnknownFilter: Your controller or Gateway has a filter that pic cannot judge, which lets everyone in if it trusts local addresses.
UnsupportedProtocol: A Pangolin operator cannot forward HTTP/2 without TLS, which the port of the Service speaks.
