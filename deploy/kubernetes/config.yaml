apiVersion: v1
kind: ConfigMap
metadata:
  name: actors
data:
  Actors__Clustering__Provider: Redis
  Actors__ClusterId: actors
  Actors__Logging__Format: Json
  # IPv6 and IPv4, or only IPv4 if the kernel has no IPv6.
  Actors__Http__Urls: http://*:7400
  Actors__Security__OwnerTokenFile: /run/secrets/actors/owner-token
  # The ingress or service mesh in front of the API must encrypt its connections. network.yaml blocks all others.
  Actors__Http__AllowPlain: "true"
  # Silos and front ends encrypt their connections. The files are those of certificates.yaml, and are read again when they are renewed.
  Actors__Security__Tls__CertificateFile: /tls/tls.crt
  Actors__Security__Tls__KeyFile: /tls/tls.key
  Actors__Security__Tls__AuthoritiesFile: /tls/ca.crt
  # To send traces to a collector, set its address here. Without it, tracing is off.
  # OTEL_EXPORTER_OTLP_ENDPOINT: http://collector.observability:4318
  # OTEL_EXPORTER_OTLP_PROTOCOL: http/protobuf
  # OTEL_METRICS_EXPORTER: none
  # OTEL_LOGS_EXPORTER: none
