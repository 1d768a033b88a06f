using Actors.Testing;
using Actors.Tests.Support;

namespace Actors.Tests.Sagas;

/// <summary>One node that may call this machine, shared by the tests of a class.</summary>
public sealed class ServiceSagaHost : IAsyncLifetime
{
    internal const string ApiKey = "canary/key+4711";

    internal ActorsTestHost Node { get; private set; } = null!;

    public async ValueTask InitializeAsync() => Node = SchemaHandler.Watch(await ActorsTestHost.StartAsync(SagaHost.Configure, silo =>
    {
        silo.Configuration["Actors:Outbound:Allow:0"] = "127.0.0.1";
        silo.Configuration["Actors:Outbound:Allow:1"] = "localhost";
        silo.Configuration["Actors:Sagas:FinalConflictHosts:0"] = "localhost";
        silo.Configuration["Actors:Sagas:Secrets:key"] = ApiKey;
    }));

    public ValueTask DisposeAsync() => Node.DisposeAsync();
}
