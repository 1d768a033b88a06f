apiVersion: v1
kind: Service
metadata:
  name: {{ include "actors.fullname" . | quote }}
spec:
  selector: {{ include "actors.selector" (dict "root" . "role" (include "actors.apiRole" .)) }}
  ports:
    - {name: {{ include "actors.scheme" . }}, port: {{ ternary 443 80 .Values.tls.https }}, targetPort: http}
