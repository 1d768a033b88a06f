{{- if .Values.networkPolicy.enabled }}
{{- $silos := include "actors.selector" (dict "root" . "role" "silo") }}
{{- $roles := include "actors.roles" . | splitList " " }}
{{- if .Values.backup.claim }}
  {{- $roles = append $roles "backup" }}
{{- end }}
{{- if include "actors.restoring" . }}
  {{- $roles = append $roles "restore" }}
{{- end }}
{{- range $role := $roles }}
{{- $node := dict "root" $ "role" $role }}
{{- $isMember := has $role (list "silo" "client") }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "actors.name" $node }}
spec:
  podSelector:
    matchLabels: {{ include "actors.selector" $node }}
  policyTypes: [Ingress, Egress]
  {{- if $isMember }}
  ingress:
    - from:
        - namespaceSelector: {matchLabels: {actors.example.com/may-scrape: "true"}}
        {{- if eq $role (include "actors.apiRole" $) }}
        - namespaceSelector: {matchLabels: {actors.example.com/may-call: "true"}}
        - podSelector: {}
        {{- end }}
      ports: [{port: 7400}]
    {{- if eq $role "silo" }}
    - from:
        - podSelector: {matchLabels: {{ $silos }}}
      ports: [{port: 11111}, {port: 30000}]
    # Front ends, and applications with the .NET client. Both also need a certificate.
    - from:
        - podSelector: {matchLabels: {{ include "actors.selector" (dict "root" $ "role" "client") }}}
        - namespaceSelector: {matchLabels: {actors.example.com/may-connect: "true"}}
      ports: [{port: 30000}]
    {{- end }}
  {{- end }}
  egress:
    {{- if $isMember }}
    - to:
        - podSelector: {matchLabels: {{ $silos }}}
      ports: [{{ if eq $role "silo" }}{port: 11111}, {{ end }}{port: 30000}]
    {{- end }}
    - ports:
        - {port: 53, protocol: UDP}
        - {port: 53, protocol: TCP}
        {{- range $.Values.networkPolicy.egressPorts }}
        - {port: {{ int . }}}
        {{- end }}
{{- end }}
{{- end }}
