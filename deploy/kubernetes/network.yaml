# Denies all connections that are not listed here. The kubelet's probes are always allowed.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: actors-deny
spec:
  podSelector: {}
  policyTypes: [Ingress, Egress]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: actors-silo
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/name: actors-silo}
  policyTypes: [Ingress, Egress]
  ingress:
    - from:
        - podSelector: {matchLabels: {app.kubernetes.io/name: actors-silo}}
      ports: [{port: 11111}]
    - from:
        - podSelector: {matchLabels: {app.kubernetes.io/name: actors-client}}
        - podSelector: {matchLabels: {app.kubernetes.io/name: actors-silo}}
        # Applications with the .NET client. They also need a certificate.
        - namespaceSelector: {matchLabels: {actors.example.com/may-connect: "true"}}
      ports: [{port: 30000}]
    # For /metrics. This port also serves the whole API, as on the front ends.
    - from:
        - namespaceSelector: {matchLabels: {actors.example.com/may-scrape: "true"}}
      ports: [{port: 7400}]
  egress:
    - to:
        - podSelector: {matchLabels: {app.kubernetes.io/name: actors-silo}}
      ports: [{port: 11111}, {port: 30000}]
    - ports: [{port: 53, protocol: UDP}, {port: 53, protocol: TCP}]
    # Redis, PostgreSQL and a trace collector at any address. If possible, restrict this with a selector or an IP block.
    - ports: [{port: 6379}, {port: 5432}, {port: 4318}]
    # Webhooks and the steps of HTTP sagas. Silos refuse private addresses unless Actors__Outbound__Allow lists them.
    - ports: [{port: 80}, {port: 443}]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: actors-client
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/name: actors-client}
  policyTypes: [Ingress, Egress]
  ingress:
    # The namespaces that can use the API: that of the authenticating proxy, and that of Prometheus.
    - from:
        - namespaceSelector: {matchLabels: {actors.example.com/may-call: "true"}}
        - namespaceSelector: {matchLabels: {actors.example.com/may-scrape: "true"}}
      ports: [{port: 7400}]
  egress:
    - to:
        - podSelector: {matchLabels: {app.kubernetes.io/name: actors-silo}}
      ports: [{port: 30000}]
    - ports: [{port: 53, protocol: UDP}, {port: 53, protocol: TCP}]
    - ports: [{port: 6379}, {port: 4318}]
