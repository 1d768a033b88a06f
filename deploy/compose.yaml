# A complete cluster on one machine: Redis, PostgreSQL, three silos, two front ends, nginx, Prometheus, Grafana and Jaeger.
# First create the certificates, the token and the key, as docs/deployment.md describes.
#   ACTORS_POSTGRES_PASSWORD=... ACTORS_GRAFANA_PASSWORD=... docker compose -f deploy/compose.yaml up --build
# API http://127.0.0.1:7400, Grafana http://127.0.0.1:3000, Prometheus http://127.0.0.1:9090, Jaeger http://127.0.0.1:16686.
name: actors

x-hardened: &hardened
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  restart: unless-stopped
  logging:
    driver: json-file
    options: {max-size: 10m, max-file: "3"}

x-node: &node
  <<: *hardened
  user: "1654:1654"
  volumes: ["./tls:/tls:ro"]
  tmpfs: ["/tmp:size=16m,mode=1777"]
  # On Arm, process 1 cannot abort itself, as a silo that was declared dead must.
  init: true
  # The program's 120 s to stop, and a margin. For longer jobs, raise it with DOTNET_SHUTDOWNTIMEOUTSECONDS.
  stop_grace_period: 150s
  depends_on:
    redis: {condition: service_healthy}
    postgres: {condition: service_healthy}

x-member: &member
  Actors__Clustering__Provider: Redis
  Actors__ClusterId: actors
  Actors__Logging__Format: Json
  Actors__Http__Urls: http://0.0.0.0:7400
  Actors__Security__OwnerTokenFile: /run/secrets/owner-token
  # The network below is internal, and nginx only listens on loopback. Before you open it, give nginx a certificate.
  Actors__Http__AllowPlain: "true"
  ConnectionStrings__actors_redis: redis:6379
  # Silos and front ends encrypt their connections with the certificates in deploy/tls.
  Actors__Security__Tls__CertificateFile: /tls/web.crt
  Actors__Security__Tls__KeyFile: /tls/web.key
  Actors__Security__Tls__AuthoritiesFile: /tls/ca.crt
  OTEL_EXPORTER_OTLP_ENDPOINT: http://jaeger:4318
  OTEL_EXPORTER_OTLP_PROTOCOL: http/protobuf
  # Prometheus scrapes the metrics. Jaeger only accepts traces.
  OTEL_METRICS_EXPORTER: none
  OTEL_LOGS_EXPORTER: none

x-silo: &silo
  <<: *node
  image: actors-silo:0.9.0
  # Only silo-1 builds the image, because concurrent builds of one tag can fail.
  pull_policy: never
  secrets: [owner-token, secret-key]
  healthcheck: {test: [CMD, ./Actors.Silo, ready], interval: 10s, timeout: 5s, retries: 3, start_period: 60s}

x-front: &front
  <<: *node
  image: actors-client:0.9.0
  # Only front-1 builds the image, because concurrent builds of one tag can fail.
  pull_policy: never
  secrets: [owner-token]
  healthcheck: {test: [CMD, ./Actors.Web, ready], interval: 10s, timeout: 5s, retries: 3, start_period: 60s}
  environment: *member
  depends_on:
    silo-1: {condition: service_healthy}

services:
  redis:
    <<: *hardened
    image: redis:8.2.2-alpine
    user: "999:1000"
    command: [redis-server, --appendonly, "yes", --save, "", --maxmemory-policy, noeviction]
    volumes: ["redis:/data"]
    networks: [inside]
    healthcheck: {test: [CMD, redis-cli, ping], interval: 5s, timeout: 3s, retries: 10}

  postgres:
    <<: *hardened
    image: postgres:17.6-alpine
    user: "70:70"
    shm_size: 256m
    tmpfs: ["/tmp:mode=1777", "/var/run/postgresql:uid=70,gid=70,mode=755"]
    environment:
      POSTGRES_USER: actors
      POSTGRES_DB: actors
      POSTGRES_PASSWORD: ${ACTORS_POSTGRES_PASSWORD:?set a password for PostgreSQL}
    volumes: ["postgres:/var/lib/postgresql/data"]
    networks: [inside]
    stop_grace_period: 60s
    healthcheck: {test: [CMD, pg_isready, -U, actors, -d, actors], interval: 5s, timeout: 3s, retries: 20}

  # Silos connect to each other by IP address, so each one has a fixed address.
  silo-1:
    <<: *silo
    # Both images are built at once, and would need 7 GB of memory to be compiled ahead of time.
    build: {context: .., dockerfile: deploy/images/silo.Dockerfile, args: {AHEAD_OF_TIME: "false"}}
    pull_policy: build
    environment: &silo-1
      <<: *member
      Actors__Silo__Address: 172.28.74.11
      Actors__Security__Tls__CertificateFile: /tls/silo.crt
      Actors__Security__Tls__KeyFile: /tls/silo.key
      Actors__Storage__SecretKeys__0_FILE: /run/secrets/secret-key
      ConnectionStrings__actors_postgres: Host=postgres;Database=actors;Username=actors;Password=${ACTORS_POSTGRES_PASSWORD}
    networks: {inside: {ipv4_address: 172.28.74.11}}
  silo-2:
    <<: *silo
    environment: {<<: *silo-1, Actors__Silo__Address: 172.28.74.12}
    networks: {inside: {ipv4_address: 172.28.74.12}}
  silo-3:
    <<: *silo
    environment: {<<: *silo-1, Actors__Silo__Address: 172.28.74.13}
    networks: {inside: {ipv4_address: 172.28.74.13}}

  front-1:
    <<: *front
    build: {context: .., dockerfile: deploy/images/client.Dockerfile, args: {AHEAD_OF_TIME: "false"}}
    pull_policy: build
    networks: {inside: {ipv4_address: 172.28.74.21}}
  front-2:
    <<: *front
    networks: {inside: {ipv4_address: 172.28.74.22}}

  nginx:
    <<: *hardened
    image: nginxinc/nginx-unprivileged:1.29.1-alpine
    user: "101:101"
    command: [sh, -c, "sed 's|ACTORS_LISTEN|8080|' /etc/actors/actors.conf >/tmp/actors.conf && exec nginx -c /etc/actors/nginx.conf -g 'daemon off;'"]
    tmpfs: ["/tmp:size=64m,mode=1777"]
    volumes:
      - ./nginx/actors.conf:/etc/actors/actors.conf:ro
      - ./nginx/compose.conf:/etc/actors/nginx.conf:ro
    ports: ["127.0.0.1:7400:8080"]
    networks: [inside, edge]
    depends_on:
      front-1: {condition: service_healthy}
      front-2: {condition: service_healthy}
    healthcheck: {test: [CMD, wget, -q, -O, /dev/null, "http://127.0.0.1:8080/livez"], interval: 10s, timeout: 5s, retries: 3}

  prometheus:
    <<: *hardened
    image: prom/prometheus:v3.5.0
    user: "65534:65534"
    command: [--config.file=/etc/prometheus/prometheus.yaml, --storage.tsdb.path=/prometheus, --storage.tsdb.retention.time=15d]
    volumes:
      - ./prometheus:/etc/prometheus:ro
      - prometheus:/prometheus
    ports: ["127.0.0.1:9090:9090"]
    networks: [inside, edge]
    healthcheck: {test: [CMD, wget, -q, -O, /dev/null, "http://127.0.0.1:9090/-/ready"], interval: 10s, timeout: 5s, retries: 3}

  grafana:
    <<: *hardened
    image: grafana/grafana:12.1.1
    user: "472:0"
    environment:
      GF_SECURITY_ADMIN_PASSWORD: ${ACTORS_GRAFANA_PASSWORD:?set a password for Grafana's admin}
      GF_ANALYTICS_REPORTING_ENABLED: "false"
      GF_ANALYTICS_CHECK_FOR_UPDATES: "false"
    tmpfs: ["/tmp:mode=1777"]
    volumes:
      - ./grafana/provisioning:/etc/grafana/provisioning:ro
      - ./grafana/dashboards:/var/lib/actors/dashboards:ro
      - grafana:/var/lib/grafana
    ports: ["127.0.0.1:3000:3000"]
    networks: [inside, edge]
    depends_on:
      prometheus: {condition: service_healthy}
    healthcheck: {test: [CMD, wget, -q, -O, /dev/null, "http://127.0.0.1:3000/api/health"], interval: 10s, timeout: 5s, retries: 6}

  # Keeps traces in memory. Its image has no program for a health check.
  jaeger:
    <<: *hardened
    image: jaegertracing/jaeger:2.10.0
    user: "10001:10001"
    tmpfs: ["/tmp:mode=1777"]
    ports: ["127.0.0.1:16686:16686"]
    networks: [inside, edge]

networks:
  inside:
    internal: true
    ipam: {config: [{subnet: 172.28.74.0/24}]}
  edge: {}

secrets:
  owner-token: {file: ./secrets/owner.token}
  secret-key: {file: ./secrets/secrets.key}

volumes:
  redis: {}
  postgres: {}
  prometheus: {}
  grafana: {}
