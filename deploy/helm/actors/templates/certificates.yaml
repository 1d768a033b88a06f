{{- if not .Values.tls.siloSecret }}
{{- $name := include "actors.fullname" . }}
{{- $authority := printf "%s-authority" $name | quote }}
{{- $host := printf "%s.%s" $name .Release.Namespace }}
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: {{ printf "%s-root" $name | quote }}
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $authority }}
spec:
  isCA: true
  commonName: Actors authority
  secretName: {{ $authority }}
  duration: 87600h
  # With a new key, renewed certificates and older ones would not trust each other.
  privateKey: {algorithm: ECDSA, size: 256, rotationPolicy: Never}
  issuerRef: {name: {{ printf "%s-root" $name | quote }}, kind: Issuer}
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: {{ $authority }}
spec:
  ca: {secretName: {{ $authority }}}
{{- range $role := include "actors.roles" . | splitList " " }}
{{- $node := dict "root" $ "role" $role }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ include "actors.name" $node }}
spec:
  uris: [{{ printf "spiffe://%s/%s" $.Values.clusterId (ternary "silo" "web" (eq $role "silo")) | quote }}]
  # The names of the Service, and localhost for 'kubectl port-forward'.
  dnsNames: {{ list $name $host (print $host ".svc") (print $host ".svc.cluster.local") "localhost" | toJson }}
  usages: [digital signature, server auth, client auth]
  secretName: {{ include "actors.tlsSecret" $node | quote }}
  duration: 2160h
  privateKey: {algorithm: ECDSA, size: 256, rotationPolicy: Always}
  issuerRef: {name: {{ $authority }}, kind: Issuer}
{{- end }}
{{- end }}
