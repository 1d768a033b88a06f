{{/* Templates with a role take (dict "root" $ "role" ROLE). The roles are silo, client (a front end), backup and restore. */}}

{{/* The name of the Service, and the start of all other names. A dependency leaves the name of the release to its parent. */}}
{{- define "actors.fullname" -}}
{{- $hasReleaseName := or .Chart.IsRoot (eq (include "actors.ownsInstalled" .) "true") }}
{{- $suffix := .Values.nameOverride | default (ternary "" .Chart.Name $hasReleaseName) }}
{{- .Values.fullnameOverride | default (list .Release.Name $suffix | compact | join "-") }}
{{- end }}

{{/* Not empty if the cluster has our objects under the name of the release, which the chart of 0.3.0 gave to a dependency too. */}}
{{- define "actors.isInstalledAsRelease" -}}
{{- $settings := lookup "v1" "ConfigMap" .Release.Namespace (printf "%s-settings" .Release.Name) }}
{{- if eq (dig "metadata" "annotations" "actors/chart" .Chart.Name $settings) .Chart.Name }}
{{- dig "data" "Actors__Security__OwnerTokenFile" "" $settings }}
{{- end }}
{{- end }}

{{/* "true" if those objects are surely of this dependency. 0.3.0 did not record which one made them, but each has its own Secret. */}}
{{- define "actors.ownsInstalled" -}}
{{- if include "actors.isInstalledAsRelease" . }}
{{- $settings := lookup "v1" "ConfigMap" .Release.Namespace (printf "%s-settings" .Release.Name) }}
{{- $silos := lookup "apps/v1" "Deployment" .Release.Namespace (printf "%s-silo" .Release.Name) }}
{{- $hasOurSecret := contains (printf "\"secretName\":%q" .Values.secret) (toJson $silos) }}
{{- or $hasOurSecret (ne (dig "metadata" "annotations" "actors/chart" "" $settings) "") }}
{{- end }}
{{- end }}

{{- define "actors.configMap" -}}
{{ printf "%s-settings" (include "actors.fullname" .) | quote }}
{{- end }}

{{- define "actors.name" -}}
{{ printf "%s-%s" (include "actors.fullname" .root) .role | quote }}
{{- end }}

{{/* The first label is also the job's name in Prometheus, which the alerts select. */}}
{{- define "actors.selector" -}}
{app.kubernetes.io/name: actors-{{ .role }}, app.kubernetes.io/instance: {{ include "actors.fullname" .root | quote }}}
{{- end }}

{{- define "actors.podLabels" -}}
{{ merge (include "actors.selector" . | fromYaml) (.root.Values.podLabels | default dict) | toJson }}
{{- end }}

{{/* The name of the backup to restore, or nothing. An upgrade with --reuse-values lacks the values that are new. */}}
{{- define "actors.restoring" -}}
{{ get (.Values.restore | default dict) "from" }}
{{- end }}

{{/* Matches the names under which .NET reads the time that a host may take to stop. */}}
{{- define "actors.shutdownSetting" -}}
(?i)^(dotnet_|aspnetcore_)?shutdowntimeoutseconds$
{{- end }}

{{/* The longest such time in the settings, in seconds, or nothing. */}}
{{- define "actors.chosenShutdown" -}}
{{- $seconds := "" }}
{{- range $name, $value := .Values.settings }}
  {{- if regexMatch (include "actors.shutdownSetting" $) $name }}
    {{- $seconds = max $seconds (atoi $value) }}
  {{- end }}
{{- end }}
{{- $seconds }}
{{- end }}

{{- define "actors.roles" -}}
silo{{ if .Values.front.image }} client{{ end }}
{{- end }}

{{- define "actors.apiRole" -}}
{{ ternary "silo" "client" (empty .Values.front.image) }}
{{- end }}

{{- define "actors.scheme" -}}
{{ ternary "https" "http" .Values.tls.https }}
{{- end }}

{{- define "actors.tlsSecret" -}}
{{- $own := ternary .root.Values.tls.siloSecret .root.Values.tls.frontSecret (eq .role "silo") -}}
{{ $own | default (printf "%s-%s-tls" (include "actors.fullname" .root) .role) }}
{{- end }}

{{/* The settings that a role reads from the Secret, as JSON of setting and key. A role gets no secret that it does not need. */}}
{{- define "actors.secretSettings" -}}
{{- $values := .root.Values }}
{{- $isJob := has .role (list "backup" "restore") }}
{{- $settings := dict }}
{{- /* A silo refuses a connection string that it does not use. */}}
{{- $hasDatabases := regexMatch "(?i)actors__storage__databases__" (keys ($values.silo.secretSettings | default dict) | join " ") }}
{{- if or (and (ne .role "client") (not $hasDatabases)) (eq $values.clustering "Postgres") }}
  {{- $_ := set $settings "ConnectionStrings__actors_postgres" "postgres" }}
{{- end }}
{{- if and (not $isJob) (eq $values.clustering "Redis") }}
  {{- $_ := set $settings "ConnectionStrings__actors_redis" "redis" }}
{{- end }}
{{- range $name, $key := $values.silo.secretSettings }}
  {{- $isDatabase := hasPrefix "actors__storage__databases__" (lower $name) }}
  {{- if and $key (or (eq $.role "silo") (and $isJob $isDatabase)) }}
    {{- $_ := set $settings $name $key }}
  {{- end }}
{{- end }}
{{- toJson $settings }}
{{- end }}

{{/* The keys of the Secret that a role gets as files, separated by spaces. */}}
{{- define "actors.secretKeys" -}}
{{- $keys := concat (include "actors.secretSettings" . | fromJson | values) (.root.Values.secretFiles | default list) }}
{{- if has .role (list "silo" "client") }}
  {{- $keys = append $keys "owner-token" }}
{{- end }}
{{- $keys | uniq | sortAlpha | join " " }}
{{- end }}

{{- define "actors.secretVariables" -}}
{{- range $name, $key := include "actors.secretSettings" . | fromJson }}
- name: {{ printf "%s_FILE" $name | quote }}
  value: {{ printf "/run/secrets/actors/%s" $key | quote }}
{{- end }}
{{- end }}

{{- define "actors.volumes" -}}
- name: tmp
  emptyDir: {sizeLimit: 64Mi}
- name: secrets
  secret:
    secretName: {{ .root.Values.secret | quote }}
    defaultMode: 0440
    items:
      {{- range include "actors.secretKeys" . | splitList " " }}
      - {key: {{ quote . }}, path: {{ quote . }}}
      {{- end }}
{{- end }}

{{/* What the specifications of all pods have in common. */}}
{{- define "actors.pod" -}}
enableServiceLinks: false
securityContext:
  runAsNonRoot: true
  runAsUser: 1654
  runAsGroup: 1654
  fsGroup: 1654
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
{{- range $name := list "imagePullSecrets" "nodeSelector" "tolerations" }}
{{- with get $.Values $name }}
{{ $name }}: {{ toJson . }}
{{- end }}
{{- end }}
{{- end }}

{{- define "actors.containerSecurity" -}}
allowPrivilegeEscalation: false
readOnlyRootFilesystem: true
capabilities: {drop: [ALL]}
{{- end }}

{{/* Your volumes or mounts, as more items of a list. */}}
{{- define "actors.items" -}}
{{- range . }}
- {{ toJson . }}
{{- end }}
{{- end }}

{{/* The pod that runs 'actors store backup' or 'actors store restore'. It also takes "args". */}}
{{- define "actors.storePod" -}}
{{- $values := .root.Values -}}
metadata:
  labels: {{ include "actors.podLabels" . }}
  annotations: {{ $values.podAnnotations | default dict | toJson }}
spec:
  {{- include "actors.pod" .root | nindent 2 }}
  automountServiceAccountToken: false
  restartPolicy: Never
  containers:
    - name: {{ .role }}
      image: {{ $values.backup.image | quote }}
      command: [actors, store, {{ .role }}]
      args: {{ toJson .args }}
      envFrom:
        - configMapRef: {name: {{ include "actors.configMap" .root }}}
      env:
        {{- include "actors.secretVariables" . | trim | nindent 8 }}
      resources: {{ $values.backup.resources | default dict | toJson }}
      securityContext:
        {{- include "actors.containerSecurity" .root | nindent 8 }}
      volumeMounts:
        - {name: tmp, mountPath: /tmp}
        - {name: secrets, mountPath: /run/secrets/actors, readOnly: true}
        - {name: backups, mountPath: /backups}
        {{- include "actors.items" $values.backup.volumeMounts | indent 8 }}
  volumes:
    {{- include "actors.volumes" . | nindent 4 }}
    - name: backups
      persistentVolumeClaim: {claimName: {{ $values.backup.claim | quote }}}
    {{- include "actors.items" $values.backup.volumes | indent 4 }}
{{- end }}
