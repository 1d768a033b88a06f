# Values for the Helm chart of Actors. Its page docs/kubernetes.md shows how to install, upgrade, back up and restore.

# There is no front.image, so the Service leads to the silos, which serve your own endpoints too.
silo:
  # The image of this application's Dockerfile. Give each release a new tag.
  image: registry.example.com/app:1
  replicas: 3

settings:
  Actors__Logging__Format: Json
  # How long a silo may take to stop. Raise it if your jobs take longer. The pods' grace period follows it.
  DOTNET_SHUTDOWNTIMEOUTSECONDS: "120"

# Turn backups on before you depend on the cluster.
# backup:
#   image: registry.example.com/actors-cli:TAG
#   claim: actors-backups
