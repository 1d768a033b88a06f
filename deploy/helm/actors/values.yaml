# docs/kubernetes.md shows these values in use. Only silo.image is required.

# The Service has the name of the release, and all other names start with it. A dependency adds "-actors" or its alias.
# nameOverride replaces that ending, and fullnameOverride the whole name.
# Changing the name replaces all objects, including the certificate authority, and changes the folder of the backups.
nameOverride: ""
fullnameOverride: ""

# The name of your Secret with the keys "postgres", "owner-token" and "secret-key", and "redis" if clustering is Redis.
# The chart never writes it.
secret: actors
# More of its keys that all pods get as files in /run/secrets/actors, such as the authority of PostgreSQL's certificate.
secretFiles: []

# Where the members are listed: Postgres or Redis. With Redis, front ends do not get PostgreSQL's password.
# An upgrade can change neither this nor clusterId: uninstall the release first.
clustering: Postgres
# Clusters that share a Redis need different names.
clusterId: actors

# Environment variables of all pods. Quote each value. Secrets belong in silo.secretSettings.
# DOTNET_SHUTDOWNTIMEOUTSECONDS is how long a process may take to stop, by default "120". The pods' grace period follows it.
settings: {}

silo:
  # The image of deploy/images/silo.Dockerfile or your own host, with its tag or digest.
  image: ""
  replicas: 3
  resources:
    requests: {cpu: "1", memory: 1Gi}
    limits: {memory: 2Gi}
  # Settings that are read from the Secret, as "setting: key".
  secretSettings:
    # The key for members with [Secret]. Set it to null if your application stores no secrets.
    Actors__Storage__SecretKeys__0: secret-key
  # The program's arguments, and more volumes with their mounts, as in a pod's specification.
  args: []
  volumes: []
  volumeMounts: []

front:
  # The image of deploy/images/client.Dockerfile or your own front end. Without one, the silos serve the API.
  # With one, the Service no longer leads to the endpoints of your own host.
  image: ""
  # Set it to null if an autoscaler decides.
  replicas: 2
  resources:
    requests: {cpu: 500m, memory: 256Mi}
    limits: {memory: 512Mi}
  args: []
  volumes: []
  volumeMounts: []

backup:
  # The image of deploy/images/cli.Dockerfile, and your PersistentVolumeClaim. Set both to turn backups on.
  image: ""
  claim: ""
  # In UTC.
  schedule: "0 3 * * *"
  # How many backups stay in the volume, which needs room for one more.
  # To back up now in the release "actors": kubectl create job now --from=cronjob/actors-backup
  keep: 7
  resources:
    requests: {cpu: 250m, memory: 256Mi}
    limits: {memory: 1Gi}
  volumes: []
  volumeMounts: []

# The Job that restores a backup. Its pod is like that of the backups.
restore:
  # The backup's name, such as 2026-03-01T030000Z. Pass it with --set, because no silo, front end or backup runs while it is set.
  from: ""
  # More options of 'actors store restore', such as [--hold, 10m].
  args: []

tls:
  # Set it to false only if a service mesh encrypts calls of the API. Callers still need tokens, and silos still use TLS.
  https: true
  # Your own Secrets with tls.crt, tls.key and ca.crt. Without them, cert-manager issues the certificates.
  siloSecret: ""
  frontSecret: ""

networkPolicy:
  # Turn it off to write your own policies.
  enabled: true
  # The TCP ports that pods can call at any address: PostgreSQL, Redis, webhooks and issuers, and a telemetry collector.
  egressPorts: [5432, 6379, 80, 443, 4317, 4318]

# Needed to accept the tokens of Kubernetes' service accounts. Also add the API server's port, often 6443, to egressPorts.
automountServiceAccountToken: false

# For all pods, as in a pod's specification.
imagePullSecrets: []
nodeSelector: {}
tolerations: []
podLabels: {}
podAnnotations: {}

# For the service accounts of silos and front ends, such as the role of a workload identity.
serviceAccountAnnotations: {}
