# The canary: the front end of kubernetes/front.yaml in a new version. Set its tag in kustomization.yaml or here.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: actors-client-canary
  labels: {app.kubernetes.io/name: actors-client}
spec:
  replicas: 1
  strategy:
    type: RollingUpdate
    rollingUpdate: {maxSurge: 1, maxUnavailable: 0}
  selector:
    matchLabels: {app.kubernetes.io/name: actors-client, version: canary}
  template:
    metadata:
      labels: {app.kubernetes.io/name: actors-client, version: canary}
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "7400"
        prometheus.io/path: /metrics
    spec:
      serviceAccountName: actors-client
      automountServiceAccountToken: false
      enableServiceLinks: false
      shareProcessNamespace: true
      terminationGracePeriodSeconds: 150
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app.kubernetes.io/name: actors-client}
      securityContext:
        runAsNonRoot: true
        runAsUser: 1654
        runAsGroup: 1654
        fsGroup: 1654
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: client
          image: actors-client:0.9.0
          ports:
            - {name: http, containerPort: 7400}
          envFrom:
            - configMapRef: {name: actors}
          env:
            - name: ConnectionStrings__actors_redis_FILE
              value: /run/secrets/actors/redis
          startupProbe:
            httpGet: {path: /livez, port: http}
            periodSeconds: 2
            timeoutSeconds: 3
            failureThreshold: 60
          readinessProbe:
            httpGet: {path: /readyz, port: http}
            periodSeconds: 5
            timeoutSeconds: 3
            failureThreshold: 2
          livenessProbe:
            httpGet: {path: /livez, port: http}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          lifecycle:
            preStop: {sleep: {seconds: 5}}
          resources:
            requests: {cpu: 500m, memory: 256Mi}
            limits: {memory: 512Mi}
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
          secret: {secretName: actors-client-tls, defaultMode: 0440}
        - name: secrets
          secret:
            secretName: actors
            items:
              - {key: owner-token, path: owner-token}
              - {key: ConnectionStrings__actors-redis, path: redis}
