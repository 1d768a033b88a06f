# README.md shows how to build and run this image.
FROM --platform=$BUILDPLATFORM mcr.microsoft.com/dotnet/sdk:10.0-noble AS build
ARG TARGETARCH
ENV DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1
WORKDIR /source
# Everything is copied first, because the restore needs nuget.config and actors-packages, if you have them.
COPY . .
RUN dotnet publish "Bank.App/Bank.App.csproj" -c Release -a $TARGETARCH -o /out/app && mkdir /out/data

FROM mcr.microsoft.com/dotnet/aspnet:10.0-noble
WORKDIR /app
COPY --from=build /out/app .
# A single node keeps its state here, so mount a named volume. The silos of a cluster keep their state in PostgreSQL.
COPY --from=build --chown=1654:1654 /out/data /data
USER 1654
# Actors__Http__Urls replaces the port of the base image. Actors starts only with a token for its callers, and a volume or PostgreSQL.
ENV ASPNETCORE_HTTP_PORTS= \
    Actors__Http__Urls=http://*:7400 \
    Actors__Data=/data \
    SQLITE_TMPDIR=/data
EXPOSE 7400
HEALTHCHECK --interval=10s --timeout=10s --start-period=60s CMD ["dotnet", "Bank.App.dll", "ready"]
ENTRYPOINT ["dotnet", "Bank.App.dll"]
