what: A branch changes the port of a public PangolinResource that pic does not manage.
settings: {targets: [pangolin]}
base: |
  apiVersion: tunnel.pangolin.io/v1alpha1
  kind: PangolinResource
  metadata: {name: blog, namespace: shop}
  spec:
    name: blog.example.com
    protocol: http
    tunnelRef: {name: default}
    httpConfig: {domainName: example.com, subdomain: blog, sso: false}
    targets: [{ip: web.shop.svc.cluster.local, port: 80, method: http}]
branch: |
  apiVersion: tunnel.pangolin.io/v1alpha1
  kind: PangolinResource
  metadata: {name: blog, namespace: shop}
  spec:
    name: blog.example.com
    protocol: http
    tunnelRef: {name: default}
    httpConfig: {domainName: example.com, subdomain: blog, sso: false}
    targets: [{ip: web.shop.svc.cluster.local, port: 8080, method: http}]
