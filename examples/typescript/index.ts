import * as pic from "@pangolin-ingress/pic";
import * as k8s from "@pulumi/kubernetes";

const backend = { service: { name: "shop", port: { number: 80 } } };
const paths = [{ path: "/", pathType: "Prefix", backend }];
const shop = new k8s.networking.v1.Ingress("shop", {
  metadata: {
    name: "web",
    namespace: "shop",
    annotations: { "pangolin.ingress.k8s.io/sso": "true", "pulumi.com/skipAwait": "true" },
  },
  spec: {
    ingressClassName: "pangolin",
    rules: [{ host: "shop.example.com", http: { paths } }],
  },
});

const exposure = new pic.Exposure("public", {
  ingresses: [shop],
  targets: ["pangolin-api"],
  defaultTunnel: "home",
  pangolinUrl: "https://pangolin.example.com/api/v1/integration",
  pangolinOrg: "acme",
});
export const hosts = exposure.hosts;
