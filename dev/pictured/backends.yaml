# What the Ingresses of main.yaml need in a cluster.
apiVersion: v1
kind: Namespace
metadata: {name: apps}
---
apiVersion: v1
kind: Namespace
metadata: {name: tools}
---
apiVersion: v1
kind: Service
metadata: {name: admin, namespace: apps}
spec: {ports: [{port: 8080}]}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: admin, namespace: apps, labels: {kubernetes.io/service-name: admin}}
addressType: IPv4
endpoints: [{addresses: [192.0.2.1]}]
ports: [{port: 8080}]
---
apiVersion: v1
kind: Service
metadata: {name: blog, namespace: apps}
spec: {ports: [{port: 80}]}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: blog, namespace: apps, labels: {kubernetes.io/service-name: blog}}
addressType: IPv4
endpoints: [{addresses: [192.0.2.1]}]
ports: [{port: 80}]
---
apiVersion: v1
kind: Service
metadata: {name: gitea, namespace: tools}
spec: {ports: [{port: 3000}]}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: gitea, namespace: tools, labels: {kubernetes.io/service-name: gitea}}
addressType: IPv4
endpoints: [{addresses: [192.0.2.1]}]
ports: [{port: 3000}]
---
apiVersion: v1
kind: Service
metadata: {name: wiki, namespace: apps}
spec: {ports: [{port: 80}]}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: wiki, namespace: apps, labels: {kubernetes.io/service-name: wiki}}
addressType: IPv4
endpoints: [{addresses: [192.0.2.1]}]
ports: [{port: 80}]
