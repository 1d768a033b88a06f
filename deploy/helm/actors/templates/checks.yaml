{{- /* Checks what values.schema.json cannot explain well. Renders nothing. Helm changes nothing in the cluster after a failure here. */}}
{{- $errors := list }}
{{- $fullname := include "actors.fullname" . }}

{{- if not (regexMatch "^[a-z]([-a-z0-9]{0,43}[a-z0-9])?$" $fullname) }}
  {{- $rule := "must start with a letter, end with no hyphen, and have at most 45 small letters, digits and hyphens" }}
  {{- $errors = append $errors (printf "The name '%s' %s. Rename the release, or set fullnameOverride." $fullname $rule) }}
{{- end }}
{{- if eq (toString .Values.enabled) "false" }}
  {{- $advice := printf "Add 'condition: %s.enabled' to the dependency in the parent chart, or remove the value." .Chart.Name }}
  {{- $errors = append $errors (printf "enabled is false, but the chart would be installed. %s" $advice) }}
{{- end }}
{{- if not .Values.silo.image }}
  {{- $errors = append $errors "silo.image is missing. Set it to an image with a tag, such as registry.example.com/actors-silo:0.9.0." }}
{{- end }}
{{- if ne (empty .Values.backup.image) (empty .Values.backup.claim) }}
  {{- $errors = append $errors "Backups need backup.image and backup.claim. Set both or neither." }}
{{- end }}
{{- if and .Values.front.image (ne (empty .Values.tls.siloSecret) (empty .Values.tls.frontSecret)) }}
  {{- $errors = append $errors "Silos and front ends need the same authority. Set both tls.siloSecret and tls.frontSecret, or neither." }}
{{- end }}
{{- if and (not .Values.tls.siloSecret) (not (.Capabilities.APIVersions.Has "cert-manager.io/v1")) }}
  {{- $advice := "Install it, or set tls.siloSecret. For 'helm template', add '--api-versions cert-manager.io/v1'." }}
  {{- $errors = append $errors (printf "cert-manager is missing. %s" $advice) }}
{{- end }}

{{- /* .NET ignores the case of a variable's name, and also reads it after these prefixes. */}}
{{- $start := "(?i)^(dotnet_|aspnetcore_)?" }}
{{- $authentication := print $start "actors__(http__allowunauthenticated|security__ownertokenfile)" }}
{{- $cluster := "clusterid|(clustering|storage)__provider|silo__|security__tls__|http__(urls|allowplain)" }}
{{- $owned := print $start "(connectionstrings__actors(-|_(postgres|redis)(_file)?$)|actors__(" $cluster "))" }}
{{- $secretNames := "storage__(databases|secretkeys)|outbound__signingkeys|sagas__(keysecret$|secrets__)" }}
{{- $secret := print $start "(connectionstrings__|actors__(" $secretNames "))" }}
{{- $settings := .Values.settings | default dict }}
{{- $secretSettings := .Values.silo.secretSettings | default dict }}
{{- /* An argument is a setting too, and overrides the variable. */}}
{{- $arguments := list }}
{{- range concat (.Values.silo.args | default list) (.Values.front.args | default list) }}
  {{- $arguments = append $arguments (regexReplaceAll "^[-/]*([^=]*)(?s:.*)" . "${1}" | replace ":" "__") }}
{{- end }}
{{- $shutdown := include "actors.shutdownSetting" . }}
{{- range concat (keys $settings $secretSettings) $arguments | uniq | sortAlpha }}
  {{- if regexMatch $authentication . }}
    {{- $errors = append $errors (printf "%s cannot be set: callers always need a token. Remove it." .) }}
  {{- else if regexMatch $owned . }}
    {{- $errors = append $errors (printf "%s is set by the chart. Use the values secret, clustering, clusterId and tls." .) }}
  {{- else if and (hasKey $settings .) (regexMatch $secret .) }}
    {{- $errors = append $errors (printf "settings.%s is a secret. Put it into the Secret, and name its key in silo.secretSettings." .) }}
  {{- else if and (has . $arguments) (regexMatch $secret .) }}
    {{- $errors = append $errors (printf "The argument %s is a secret. Put it into the Secret, and use silo.secretSettings." .) }}
  {{- else if and (has . $arguments) (regexMatch $shutdown .) }}
    {{- $errors = append $errors (printf "The grace period cannot follow the argument %s. Set settings.DOTNET_SHUTDOWNTIMEOUTSECONDS." .) }}
  {{- else if and (regexMatch $shutdown .) (not (regexMatch "^[0-9]{1,6}$" (get $settings .))) }}
    {{- $errors = append $errors (printf "settings.%s is '%s'. Use a whole number of seconds, such as \"600\"." . (get $settings .)) }}
  {{- else if and (hasKey $secretSettings .) (hasSuffix "_FILE" .) }}
    {{- $errors = append $errors (printf "silo.secretSettings.%s ends in _FILE, which the chart adds. Remove that ending." .) }}
  {{- end }}
{{- end }}

{{- range list "app.kubernetes.io/name" "app.kubernetes.io/instance" }}
  {{- if hasKey ($.Values.podLabels | default dict) . }}
    {{- $errors = append $errors (printf "podLabels.%s is set by the chart, which selects its pods by it. Remove it." .) }}
  {{- end }}
{{- end }}

{{- range $part := list "silo" "front" "backup" }}
  {{- $values := get $.Values $part }}
  {{- $names := list "tmp" "secrets" (ternary "backups" "tls" (eq $part "backup")) }}
  {{- range $values.volumes }}
    {{- if has .name $names }}
      {{- $errors = append $errors (printf "%s.volumes has the name '%s', which the pod has already. Use another." $part .name) }}
    {{- end }}
    {{- $names = append $names .name }}
  {{- end }}
  {{- range $values.volumeMounts }}
    {{- if not (has .name $names) }}
      {{- $errors = append $errors (printf "%s.volumes has no volume '%s', which %s.volumeMounts names. Add it." $part .name $part) }}
    {{- end }}
  {{- end }}
{{- end }}

{{- if include "actors.restoring" . }}
  {{- if not .Values.backup.claim }}
    {{- $errors = append $errors "restore.from needs backup.image and backup.claim. Set both." }}
  {{- end }}
  {{- /* A silo would create an empty store in the new database, or go on beside the restored one. */}}
  {{- $silos := list }}
  {{- range (lookup "v1" "Pod" .Release.Namespace "").items }}
    {{- $labels := .metadata.labels | default dict }}
    {{- $isSilo := eq (get $labels "app.kubernetes.io/name") "actors-silo" }}
    {{- $isOurs := eq (get $labels "app.kubernetes.io/instance") $fullname }}
    {{- if and $isSilo $isOurs (not (has .status.phase (list "Failed" "Succeeded"))) }}
      {{- $silos = append $silos .metadata.name }}
    {{- end }}
  {{- end }}
  {{- if $silos }}
    {{- $advice := "To restore, first upgrade with silo.replicas=0 and front.replicas=0, and wait until these pods are gone." }}
    {{- $errors = append $errors (printf "Silos still run: %s. %s" (join ", " $silos) $advice) }}
  {{- end }}
{{- end }}

{{- /* The Secret may be created later, and 'helm template' cannot see it. Pods wait for it. */}}
{{- with lookup "v1" "Secret" .Release.Namespace .Values.secret }}
  {{- $data := .data | default dict }}
  {{- range include "actors.secretKeys" (dict "root" $ "role" "silo") | splitList " " }}
    {{- if not (get $data .) }}
      {{- $errors = append $errors (printf "The Secret '%s' has no value for the key '%s'. Add it." $.Values.secret .) }}
    {{- end }}
  {{- end }}
{{- end }}

{{- /* Pods are replaced one at a time, so the old and the new ones would form two clusters. */}}
{{- $current := lookup "v1" "ConfigMap" .Release.Namespace (printf "%s-settings" $fullname) }}
{{- with $current }}
  {{- $installed := dict "clustering" .data.Actors__Clustering__Provider "clusterId" .data.Actors__ClusterId }}
  {{- range $name, $value := $installed }}
    {{- if ne $value (get $.Values $name) }}
      {{- $errors = append $errors (printf "%s cannot change from '%s' in an upgrade. Keep it, or uninstall the release first." $name $value) }}
    {{- end }}
  {{- end }}
{{- end }}

{{- /* A new name changes the API's address and the authority. The installed objects may be this dependency's, with another Secret. */}}
{{- if and (not $current) (not .Values.fullnameOverride) (include "actors.isInstalledAsRelease" .) }}
  {{- $advice := printf "Set fullnameOverride to '%s' to keep them, or to '%s' to get new ones." .Release.Name $fullname }}
  {{- $errors = append $errors (printf "This upgrade could rename the Service and all other objects. %s" $advice) }}
{{- end }}

{{- if $errors }}
  {{- fail (printf "\n- %s" (join "\n- " $errors)) }}
{{- end }}
