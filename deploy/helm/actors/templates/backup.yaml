{{- if .Values.backup.claim }}
{{- $args := list (printf "/backups/%s" (include "actors.fullname" .)) "--keep" (int .Values.backup.keep | toString) }}
{{- $job := dict "root" . "role" "backup" "args" $args }}
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ include "actors.name" $job }}
  labels: {{ include "actors.selector" $job }}
spec:
  schedule: {{ .Values.backup.schedule | trim | quote }}
  timeZone: Etc/UTC
  concurrencyPolicy: Forbid
  {{- if include "actors.restoring" . }}
  suspend: true
  {{- end }}
  jobTemplate:
    spec:
      backoffLimit: 2
      # 23 hours. The command has no time limit, and a job that hangs would block all later ones.
      activeDeadlineSeconds: 82800
      template:
        {{- include "actors.storePod" $job | nindent 8 }}
{{- end }}
