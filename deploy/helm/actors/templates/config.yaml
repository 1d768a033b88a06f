apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "actors.configMap" . }}
  # Tells the dependencies of one parent apart.
  annotations: {actors/chart: {{ .Chart.Name | quote }}}
data:
  Actors__ClusterId: {{ .Values.clusterId | quote }}
  Actors__Clustering__Provider: {{ .Values.clustering | quote }}
  # IPv6 and IPv4, or only IPv4 if the kernel has no IPv6.
  Actors__Http__Urls: {{ include "actors.scheme" . }}://*:7400
  {{- if not .Values.tls.https }}
  Actors__Http__AllowPlain: "true"
  {{- end }}
  Actors__Security__OwnerTokenFile: /run/secrets/actors/owner-token
  Actors__Security__Tls__CertificateFile: /tls/tls.crt
  Actors__Security__Tls__KeyFile: /tls/tls.key
  Actors__Security__Tls__AuthoritiesFile: /tls/ca.crt
  {{- if not (include "actors.chosenShutdown" .) }}
  # Also for a host that does not use RunActorsAsync, and would have 30 s.
  DOTNET_SHUTDOWNTIMEOUTSECONDS: "120"
  {{- end }}
  {{- range $name, $value := .Values.settings }}
  {{ quote $name }}: {{ quote $value }}
  {{- end }}
