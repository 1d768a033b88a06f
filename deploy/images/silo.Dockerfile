# Build from the root of the repository: docker build -f deploy/images/silo.Dockerfile -t actors-silo:0.9.0 .
# Nothing runs as root, neither the build nor the result. The result has no shell and no package manager.
FROM --platform=$BUILDPLATFORM mcr.microsoft.com/dotnet/sdk:10.0-noble AS build
ARG TARGETARCH
USER app
WORKDIR /home/app
ENV DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1
COPY --chown=app:app . source/
# Compiled ahead of time together with .NET. Otherwise every start compiles the generic code that spans both.
# That needs 4 GB of memory, and prints nothing for minutes. To do without it, add --build-arg AHEAD_OF_TIME=false.
ARG AHEAD_OF_TIME=true
RUN dotnet publish source/silo/Actors.Silo.csproj -c Release -o publish -nologo -a $TARGETARCH \
    --self-contained -p:PublishReadyToRun=$AHEAD_OF_TIME -p:PublishReadyToRunComposite=$AHEAD_OF_TIME && mkdir data

# "extra" has the time zones that schedules need.
FROM mcr.microsoft.com/dotnet/runtime-deps:10.0-noble-chiseled-extra
WORKDIR /app
COPY --from=build /home/app/publish .
# The only folder that is written to, and only by an embedded node. The silos of a cluster keep their state in PostgreSQL.
# Mount a named volume here. Only Compose passes one without a name on to the next container.
COPY --from=build --chown=1654:1654 /home/app/data /data
VOLUME /data
USER 1654
# Clears the port of the base image, which would only cause a warning. Actors__Http__Urls sets the address of the API.
ENV ASPNETCORE_HTTP_PORTS= \
    Actors__Data=/data \
    SQLITE_TMPDIR=/data \
    Actors__Logging__Format=Json
EXPOSE 7400 11111 30000
HEALTHCHECK --interval=10s --timeout=5s --start-period=60s CMD ["./Actors.Silo", "ready"]
ENTRYPOINT ["./Actors.Silo"]
