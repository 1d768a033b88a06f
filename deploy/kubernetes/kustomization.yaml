apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: actors
resources:
  - namespace.yaml
  - config.yaml
  - certificates.yaml
  - silo.yaml
  - front.yaml
  - network.yaml
# The secret is not included. Copy secret.example.yaml, set your own values, and apply it first.
images:
  - name: actors-silo
    newName: registry.example.com/actors-silo
    newTag: 0.9.0
  - name: actors-client
    newName: registry.example.com/actors-client
    newTag: 0.9.0
