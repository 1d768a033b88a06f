apiVersion: v1
kind: ServiceAccount
metadata:
  name: actors-silo
automountServiceAccountToken: false
---
# Headless. Silos find each other through Redis, so this is only for debugging and for Prometheus.
apiVersion: v1
kind: Service
metadata:
  name: actors-silo
  labels: {app.kubernetes.io/name: actors-silo}
spec:
  clusterIP: None
  selector: {app.kubernetes.io/name: actors-silo}
  ports:
    - {name: http, port: 7400, targetPort: http}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: actors-silo
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: actors-silo}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: actors-silo
  labels: {app.kubernetes.io/name: actors-silo}
spec:
  replicas: 3
  # Replaces one silo at a time. The new one is ready before the old one stops.
  minReadySeconds: 10
  strategy:
    type: RollingUpdate
    rollingUpdate: {maxSurge: 1, maxUnavailable: 0}
  selector:
    matchLabels: {app.kubernetes.io/name: actors-silo}
  template:
    metadata:
      labels: {app.kubernetes.io/name: actors-silo}
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "7400"
        prometheus.io/path: /metrics
    spec:
      serviceAccountName: actors-silo
      automountServiceAccountToken: false
      enableServiceLinks: false
      # On Arm, process 1 cannot abort itself, as a silo that was declared dead must.
      shareProcessNamespace: true
      # 5 s for preStop, the program's 120 s to stop, and a margin. For longer jobs, raise it with DOTNET_SHUTDOWNTIMEOUTSECONDS.
      terminationGracePeriodSeconds: 150
      # Counts only the silos of one version, and only the nodes that can take them.
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          nodeTaintsPolicy: Honor
          matchLabelKeys: [pod-template-hash]
          labelSelector:
            matchLabels: {app.kubernetes.io/name: actors-silo}
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: DoNotSchedule
          nodeTaintsPolicy: Honor
          matchLabelKeys: [pod-template-hash]
          labelSelector:
            matchLabels: {app.kubernetes.io/name: actors-silo}
      securityContext:
        runAsNonRoot: true
        runAsUser: 1654
        runAsGroup: 1654
        fsGroup: 1654
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: silo
          image: actors-silo:0.9.0
          ports:
            - {name: http, containerPort: 7400}
            - {name: silo, containerPort: 11111}
            - {name: gateway, containerPort: 30000}
          envFrom:
            - configMapRef: {name: actors}
          env:
            - name: Actors__Silo__Address
              valueFrom: {fieldRef: {fieldPath: status.podIP}}
            - name: Actors__Silo__Port
              value: "11111"
            - name: Actors__Silo__GatewayPort
              value: "30000"
            - name: ConnectionStrings__actors_redis_FILE
              value: /run/secrets/actors/redis
            - name: ConnectionStrings__actors_postgres_FILE
              value: /run/secrets/actors/postgres
            - name: Actors__Storage__SecretKeys__0_FILE
              value: /run/secrets/actors/secret-key
          # The first start creates the schema. A start after a crash waits until the cluster has removed the old silo.
          startupProbe:
            httpGet: {path: /readyz, port: http}
            periodSeconds: 2
            timeoutSeconds: 3
            failureThreshold: 60
          readinessProbe:
            httpGet: {path: /readyz, port: http}
            periodSeconds: 5
            timeoutSeconds: 3
            failureThreshold: 2
          # Checks only the process, not the grains or the database. If the database is down, a restart of all silos would not help.
          livenessProbe:
            httpGet: {path: /livez, port: http}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          lifecycle:
            # Waits until no more requests are sent to this pod. The image has no shell, so this uses the sleep action.
            preStop: {sleep: {seconds: 5}}
          resources:
            requests: {cpu: "1", memory: 1Gi}
            limits: {memory: 2Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: tmp, mountPath: /tmp}
            - {name: tls, mountPath: /tls, readOnly: true}
            - {name: secrets, mountPath: /run/secrets/actors, readOnly: true}
      volumes:
        - name: tmp
          emptyDir: {sizeLimit: 64Mi}
        - name: tls
          secret: {secretName: actors-silo-tls, defaultMode: 0440}
        - name: secrets
          secret:
            secretName: actors
            items:
              - {key: owner-token, path: owner-token}
              - {key: secret-key, path: secret-key}
              - {key: ConnectionStrings__actors-redis, path: redis}
              - {key: ConnectionStrings__actors-postgres, path: postgres}
