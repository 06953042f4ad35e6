what: The older source decides about a path on which two kinds disagree.
area: routes
settings:
  sources: [ingress, httproute]
  gateways: [edge/public]
manifests: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: web
    namespace: apps
    uid: uid-apps-web
    creationTimestamp: '2020-01-01T00:00:00Z'
    annotations: {}
  spec:
    ingressClassName: pangolin
    rules:
    - host: app.example.com
      http:
        paths:
        - path: /
          pathType: Prefix
          backend:
            service:
              name: web
              port: {number: 80}
  ---
  apiVersion: gateway.networking.k8s.io/v1
  kind: Gateway
  metadata: {namespace: edge, name: public}
  spec:
    gatewayClassName: any
    listeners:
    - name: http
      port: 80
      protocol: HTTP
      allowedRoutes:
        namespaces: {from: All}
  ---
  apiVersion: gateway.networking.k8s.io/v1
  kind: HTTPRoute
  metadata: {namespace: apps, name: web}
  spec:
    parentRefs:
    - {namespace: edge, name: public}
    hostnames: [app.example.com]
    rules:
    - matches:
      - path: {type: PathPrefix, value: /}
      backendRefs:
      - {name: new, port: 80}
plan:
  version: 1
  resources:
  - host: app.example.com
    namespace: apps
    name: pic-apps-web-9c088a23
    owners:
    - {namespace: apps, name: web}
    - {kind: HTTPRoute, namespace: apps, name: web}
    held: false
    labels: {pic.ingress.k8s.io/name: web, pic.ingress.k8s.io/namespace: apps, pic.ingress.k8s.io/stack: pic.offline,
      pic.ingress.k8s.io/uid: uid-apps-web}
    spec:
      enabled: true
      name: app.example.com
      protocol: http
      tunnelRef: {name: default}
      httpConfig: {domainName: example.com, subdomain: app, sso: false, blockAccess: false}
      targets:
      - {ip: web.apps.svc.cluster.local, port: 80, method: http}
  records: []
  notices:
  - level: Warning
    reason: SourcesDiffer
    object: {kind: HTTPRoute, namespace: apps, name: web}
    host: app.example.com
