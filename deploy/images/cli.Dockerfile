# The command 'actors' with pg_dump and pg_restore, for backups.
# Build from the root of the repository: docker build -f deploy/images/cli.Dockerfile -t actors-cli:0.9.0 .
FROM --platform=$BUILDPLATFORM mcr.microsoft.com/dotnet/sdk:10.0-noble AS build
ARG TARGETARCH
USER app
WORKDIR /home/app
ENV DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1
COPY --chown=app:app . source/
# For one platform, the project compiles itself ahead of time and includes .NET.
RUN dotnet publish source/src/Actors.Cli/Actors.Cli.csproj -c Release -o publish -nologo -a $TARGETARCH

FROM mcr.microsoft.com/dotnet/runtime-deps:10.0-noble AS runtime

# Use the major version of your server: pg_dump refuses a later one, and an earlier one may refuse what pg_restore sends.
FROM postgres:17.6-bookworm
COPY --from=runtime /etc/ssl/certs/ca-certificates.crt /etc/ssl/certs/ca-certificates.crt
COPY --from=build /home/app/publish /app
USER 1654
ENV SSL_CERT_FILE=/etc/ssl/certs/ca-certificates.crt \
    HOME=/tmp \
    PATH=/app:$PATH
# PostgreSQL's image stops with SIGINT.
STOPSIGNAL SIGTERM
ENTRYPOINT ["actors"]
CMD ["--help"]
