apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: actors
resources:
  - canary.yaml
  - network.yaml
  - routes.yaml
images:
  - name: actors-client
    newName: registry.example.com/actors-client
    newTag: 0.9.0
