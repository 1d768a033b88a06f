# Two versions of the front end behind one name. The new one first gets only requests with a certain header, then a share of all requests.
# Adjacent versions can run in the same cluster, so both subsets serve the same state.
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  name: actors
spec:
  host: actors.actors.svc.cluster.local
  trafficPolicy:
    loadBalancer: {simple: LEAST_REQUEST}
    connectionPool:
      tcp: {connectTimeout: 1s}
    outlierDetection:
      # Ejects a front end that cannot be reached for a while. The two counters of responses are off, because they include 503,
      # with which a healthy front end says when to retry.
      consecutiveGatewayErrors: 0
      consecutive5xxErrors: 0
      splitExternalLocalOriginErrors: true
      consecutiveLocalOriginFailures: 2
      interval: 2s
      baseEjectionTime: 5s
      maxEjectionPercent: 50
  subsets:
    - name: stable
      labels: {version: stable}
    - name: canary
      labels: {version: canary}
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  name: actors
spec:
  hosts:
    - actors.actors.svc.cluster.local
  http:
    - name: asked-for
      match:
        - headers:
            actors-front: {exact: canary}
      route:
        - destination: {host: actors.actors.svc.cluster.local, subset: canary}
      # The routes have no timeout: long polls last up to a minute, and event streams never end. Callers and the API have their own.
      # Retries only requests that cannot have arrived. Callers repeat all others with the same Idempotency-Key.
      retries: &retries {attempts: 2, retryOn: "connect-failure,refused-stream"}
    - name: share
      route:
        - destination: {host: actors.actors.svc.cluster.local, subset: stable}
          weight: 95
        - destination: {host: actors.actors.svc.cluster.local, subset: canary}
          weight: 5
      retries: *retries
