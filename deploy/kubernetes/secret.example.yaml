# An example with placeholder values. Use a unique password for the database user, and do not commit it to a repository.
apiVersion: v1
kind: Secret
metadata:
  name: actors
  namespace: actors
type: Opaque
# These keys are not variables: pods get them as files.
stringData:
  # The contents of the two files that 'actors init' creates. No pod starts with these placeholders.
  owner-token: CHANGE-ME
  secret-key: CHANGE-ME
  ConnectionStrings__actors-redis: redis.example.internal:6379,password=CHANGE-ME,ssl=true
  ConnectionStrings__actors-postgres: Host=postgres.example.internal;Database=actors;Username=actors;Password=CHANGE-ME;SSL Mode=VerifyFull
