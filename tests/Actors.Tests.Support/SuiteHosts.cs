using Actors.Hosting;
using Actors.Memory;
using Actors.Testing;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Support;

/// <summary>Where the test hosts of these suites differ from those of users.</summary>
public static class SuiteHosts
{
    /// <summary>Some tests wait for a call to give up. The default would make each of them 15 s longer.</summary>
    public const string CallTimeout = "00:00:10";

    // Twice what the second tier writes.
    private const long MemoryBytes = 12_000_000_000;

    public static void Configure()
    {
        ActorsTestHost.SuiteServices = AddServices;

        // In the SDK's image, each node with a file would warn that it has no volume.
        Environment.SetEnvironmentVariable("DOTNET_RUNNING_IN_CONTAINER", null);

        // No other node is about to join, so subscribers need not wait for it.
        ActorsTestHost.SuiteSettings["Actors:Leaders:Partitions:RebalanceDelay"] = "00:00:00";

        // A call that is slow on a busy machine would be sent again after a second, and some replies say that they are repeats.
        ActorsTestHost.SuiteSettings["Actors:Client:AttemptTimeout"] = "00:00:10";
        ActorsTestHost.SuiteSettings["Actors:Client:CallTimeout"] = CallTimeout;

        // Many tests stop a silo during a step that never ends.
        TestShutdown.WorkTime = TimeSpan.FromMilliseconds(50);

        // Orleans allocates a million entries twice in each silo, and the collection at every later start would read them all.
        MemoryServices.DirectoryEntriesMax = 10_000;

        // Tests kill processes and not the machine, so a disk would show nothing more. There, all their databases would take minutes.
        PostgresServer.DefaultPlace = ServerPlace.InMemory(MemoryBytes);
    }

    private static void AddServices(IServiceCollection services)
    {
        SharedTypeConverters.AddTo(services);

        // All test hosts have the same endpoints, and each would build them only to look for a duplicate.
        // ActorsServerTests covers that check. This one is registered first, so AddActorsHttp adds no other.
        services.AddHostedService(host => ActivatorUtilities.CreateInstance<AddressCheck>(host, new DefaultEndpointDataSource()));
    }
}
