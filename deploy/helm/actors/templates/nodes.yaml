{{- range $role := include "actors.roles" . | splitList " " }}
{{- $node := dict "root" $ "role" $role }}
{{- $isSilo := eq $role "silo" }}
{{- $values := ternary $.Values.silo $.Values.front $isSilo }}
{{- $scheme := include "actors.scheme" $ }}
{{- $annotations := dict "prometheus.io/scrape" "true" "prometheus.io/port" "7400" "prometheus.io/scheme" $scheme }}
{{- /* A change of the settings replaces the pods. */}}
{{- $_ := set $annotations "checksum/settings" (include (print $.Template.BasePath "/config.yaml") $ | sha256sum) }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "actors.name" $node }}
  {{- with $.Values.serviceAccountAnnotations }}
  annotations: {{ toJson . }}
  {{- end }}
automountServiceAccountToken: false
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "actors.name" $node }}
spec:
  maxUnavailable: 1
  # Pods that are not ready, as during an outage of the database, do not block the draining of a node.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: {{ include "actors.selector" $node }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "actors.name" $node }}
  labels: {{ include "actors.selector" $node }}
spec:
  {{- if include "actors.restoring" $ }}
  replicas: 0
  {{- /* Left out for an autoscaler. */}}
  {{- else if not (kindIs "invalid" $values.replicas) }}
  replicas: {{ int $values.replicas }}
  {{- end }}
  # Replaces one pod at a time. The new one is ready before the old one stops.
  minReadySeconds: 10
  # Longer than the startup probe.
  progressDeadlineSeconds: 900
  strategy:
    type: RollingUpdate
    rollingUpdate: {maxSurge: 1, maxUnavailable: 0}
  selector:
    matchLabels: {{ include "actors.selector" $node }}
  template:
    metadata:
      labels: {{ include "actors.podLabels" $node }}
      annotations: {{ mergeOverwrite $annotations ($.Values.podAnnotations | default dict) | toJson }}
    spec:
      {{- include "actors.pod" $ | nindent 6 }}
      serviceAccountName: {{ include "actors.name" $node }}
      automountServiceAccountToken: {{ $.Values.automountServiceAccountToken }}
      # On Arm, process 1 cannot abort itself, as a silo that was declared dead must.
      shareProcessNamespace: true
      # The program's time to stop, 5 s for preStop, and a margin. Its own default is 120 s.
      terminationGracePeriodSeconds: {{ add (max 120 (include "actors.chosenShutdown" $)) 30 }}
      # Counts only the pods of one version, and only the nodes that can take them.
      topologySpreadConstraints:
        {{- range $key := list "topology.kubernetes.io/zone" "kubernetes.io/hostname" }}
        - maxSkew: 1
          topologyKey: {{ $key }}
          whenUnsatisfiable: {{ ternary "DoNotSchedule" "ScheduleAnyway" (and $isSilo (eq $key "kubernetes.io/hostname")) }}
          nodeTaintsPolicy: Honor
          matchLabelKeys: [pod-template-hash]
          labelSelector:
            matchLabels: {{ include "actors.selector" $node }}
        {{- end }}
      containers:
        - name: {{ $role }}
          image: {{ $values.image | quote }}
          {{- with $values.args }}
          args: {{ toJson . }}
          {{- end }}
          ports:
            - {name: http, containerPort: 7400}
            {{- if $isSilo }}
            - {name: silo, containerPort: 11111}
            - {name: gateway, containerPort: 30000}
            {{- end }}
          envFrom:
            - configMapRef: {name: {{ include "actors.configMap" $ }}}
          env:
            {{- if $isSilo }}
            - name: Actors__Silo__Address
              valueFrom: {fieldRef: {fieldPath: status.podIP}}
            - {name: Actors__Silo__Port, value: "11111"}
            - {name: Actors__Silo__GatewayPort, value: "30000"}
            {{- end }}
            {{- include "actors.secretVariables" $node | trim | nindent 12 }}
          # Ten minutes: the first start of a version may migrate the store.
          startupProbe:
            httpGet: {path: {{ ternary "/readyz" "/livez" $isSilo }}, port: http, scheme: {{ upper $scheme }}}
            periodSeconds: 2
            timeoutSeconds: 3
            failureThreshold: 300
          readinessProbe:
            httpGet: {path: /readyz, port: http, scheme: {{ upper $scheme }}}
            periodSeconds: 5
            timeoutSeconds: 3
            failureThreshold: 2
          livenessProbe:
            httpGet: {path: /livez, port: http, scheme: {{ upper $scheme }}}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          lifecycle:
            preStop: {sleep: {seconds: 5}}
          resources: {{ $values.resources | default dict | toJson }}
          securityContext:
            {{- include "actors.containerSecurity" $ | nindent 12 }}
          volumeMounts:
            - {name: tmp, mountPath: /tmp}
            - {name: secrets, mountPath: /run/secrets/actors, readOnly: true}
            - {name: tls, mountPath: /tls, readOnly: true}
            {{- include "actors.items" $values.volumeMounts | indent 12 }}
      volumes:
        {{- include "actors.volumes" $node | nindent 8 }}
        - name: tls
          secret: {secretName: {{ include "actors.tlsSecret" $node | quote }}, defaultMode: 0440}
        {{- include "actors.items" $values.volumes | indent 8 }}
{{- end }}
