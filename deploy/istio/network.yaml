# What sidecars need in addition to kubernetes/network.yaml.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: actors-sidecars
spec:
  podSelector: {}
  policyTypes: [Ingress, Egress]
  ingress:
    # Istio points Prometheus to the sidecar, which adds its own metrics.
    - from:
        - namespaceSelector: {matchLabels: {actors.example.com/may-scrape: "true"}}
      ports: [{port: 15020}]
  egress:
    # Configuration and certificates from istiod.
    - to:
        - namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: istio-system}}
      ports: [{port: 15012}]
