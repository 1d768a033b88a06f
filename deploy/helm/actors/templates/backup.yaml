{{- if .Values.backup.claim }}
{{- $job := dict "root" . "role" "backup" }}
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ include "actors.name" $job }}
  labels: {{ include "actors.selector" $job }}
spec:
  schedule: {{ .Values.backup.schedule | trim | quote }}
  timeZone: Etc/UTC
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 2
      # 23 hours. The command has no time limit, and a job that hangs would block all later ones.
      activeDeadlineSeconds: 82800
      template:
        metadata:
          labels: {{ include "actors.selector" $job }}
          annotations: {{ .Values.podAnnotations | default dict | toJson }}
        spec:
          {{- include "actors.pod" . | nindent 10 }}
          automountServiceAccountToken: false
          restartPolicy: Never
          containers:
            - name: backup
              image: {{ .Values.backup.image | quote }}
              command: [actors, store, backup]
              args: [{{ printf "/backups/%s" (include "actors.fullname" .) | quote }}, --keep, {{ int .Values.backup.keep | quote }}]
              envFrom:
                - configMapRef: {name: {{ include "actors.configMap" . }}}
              env:
                {{- include "actors.secretVariables" $job | trim | nindent 16 }}
              resources: {{ .Values.backup.resources | default dict | toJson }}
              securityContext:
                {{- include "actors.containerSecurity" . | nindent 16 }}
              volumeMounts:
                - {name: tmp, mountPath: /tmp}
                - {name: secrets, mountPath: /run/secrets/actors, readOnly: true}
                - {name: backups, mountPath: /backups}
          volumes:
            {{- include "actors.volumes" $job | nindent 12 }}
            - name: backups
              persistentVolumeClaim: {claimName: {{ .Values.backup.claim | quote }}}
{{- end }}
