what: A branch opens, protects, adds and removes PangolinResources that pic does not manage.
settings: {targets: [pangolin]}
base: |
  apiVersion: tunnel.pangolin.io/v1alpha1
  kind: PangolinResource
  metadata: {name: opened, namespace: shop}
  spec:
    name: opened.example.com
    protocol: http
    tunnelRef: {name: default}
    httpConfig: {domainName: example.com, subdomain: opened, sso: true}
    targets: [{ip: web.shop.svc.cluster.local, port: 80, method: http}]
  ---
  apiVersion: tunnel.pangolin.io/v1alpha1
  kind: PangolinResource
  metadata: {name: protected, namespace: shop}
  spec:
    name: protected.example.com
    protocol: http
    tunnelRef: {name: default}
    httpConfig: {domainName: example.com, subdomain: protected, sso: false}
    targets: [{ip: web.shop.svc.cluster.local, port: 80, method: http}]
  ---
  apiVersion: tunnel.pangolin.io/v1alpha1
  kind: PangolinResource
  metadata: {name: removed, namespace: shop}
  spec:
    name: removed.example.com
    protocol: http
    tunnelRef: {name: default}
    httpConfig: {domainName: example.com, subdomain: removed, sso: false}
    targets: [{ip: web.shop.svc.cluster.local, port: 80, method: http}]
branch: |
  apiVersion: tunnel.pangolin.io/v1alpha1
  kind: PangolinResource
  metadata: {name: opened, namespace: shop}
  spec:
    name: opened.example.com
    protocol: http
    tunnelRef: {name: default}
    httpConfig: {domainName: example.com, subdomain: opened, sso: false}
    targets: [{ip: web.shop.svc.cluster.local, port: 80, method: http}]
  ---
  apiVersion: tunnel.pangolin.io/v1alpha1
  kind: PangolinResource
  metadata: {name: protected, namespace: shop}
  spec:
    name: protected.example.com
    protocol: http
    tunnelRef: {name: default}
    httpConfig: {domainName: example.com, subdomain: protected, sso: true}
    targets: [{ip: web.shop.svc.cluster.local, port: 80, method: http}]
  ---
  apiVersion: tunnel.pangolin.io/v1alpha1
  kind: PangolinResource
  metadata: {name: added, namespace: shop}
  spec:
    name: added.example.com
    protocol: http
    tunnelRef: {name: default}
    httpConfig: {domainName: example.com, subdomain: added, sso: false}
    targets: [{ip: web.shop.svc.cluster.local, port: 80, method: http}]
