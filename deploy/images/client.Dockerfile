# Build from the root of the repository: docker build -f deploy/images/client.Dockerfile -t actors-client:0.9.0 .
# Nothing runs as root, neither the build nor the result. The result has no shell and no package manager.
FROM --platform=$BUILDPLATFORM mcr.microsoft.com/dotnet/sdk:10.0-noble AS build
ARG TARGETARCH
USER app
WORKDIR /home/app
ENV DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1
COPY --chown=app:app . source/
# Compiled ahead of time together with .NET. Otherwise every start compiles the generic code that spans both.
# That needs 3 GB of memory, and prints nothing for minutes. To do without it, add --build-arg AHEAD_OF_TIME=false.
ARG AHEAD_OF_TIME=true
RUN dotnet publish source/client/Actors.Web.csproj -c Release -o publish -nologo -a $TARGETARCH \
    --self-contained -p:PublishReadyToRun=$AHEAD_OF_TIME -p:PublishReadyToRunComposite=$AHEAD_OF_TIME

FROM mcr.microsoft.com/dotnet/runtime-deps:10.0-noble-chiseled
WORKDIR /app
COPY --from=build /home/app/publish .
USER 1654
# Clears the port of the base image, which would only cause a warning. Actors__Http__Urls sets the address of the API.
ENV ASPNETCORE_HTTP_PORTS= \
    Actors__Logging__Format=Json
EXPOSE 7400
HEALTHCHECK --interval=10s --timeout=5s --start-period=60s CMD ["./Actors.Web", "ready"]
ENTRYPOINT ["./Actors.Web"]
