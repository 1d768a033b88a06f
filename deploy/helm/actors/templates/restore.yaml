{{- with include "actors.restoring" . }}
{{- $folder := printf "/backups/%s/%s" (include "actors.fullname" $) . }}
{{- $args := concat (list $folder) ($.Values.restore.args | default list) }}
{{- $job := dict "root" $ "role" "restore" "args" $args }}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ include "actors.name" $job }}
  labels: {{ include "actors.selector" $job }}
  # Helm waits for a hook, replaces it when the command is repeated, and does not run this one in a rollback.
  annotations:
    helm.sh/hook: post-install,post-upgrade
    helm.sh/hook-delete-policy: before-hook-creation
spec:
  # An operator is waiting, and reads the log.
  backoffLimit: 0
  # Helm does not remove a hook with its release.
  ttlSecondsAfterFinished: 86400
  template:
    {{- include "actors.storePod" $job | nindent 4 }}
{{- end }}
