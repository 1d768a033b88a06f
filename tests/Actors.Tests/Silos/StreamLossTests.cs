using System.Collections.Concurrent;
using Actors.Entities;
using Actors.Tests.Support;
using Orleans.Streams;
using Orleans.Streams.Core;
using Orleans.TestingHost;

namespace Actors.Tests.Silos;

/// <summary>Grains read the events of entities as streams while a silo is killed.</summary>
[SecondTier]
public sealed class StreamLossTests
{
    private const int Scans = 60;
    private static readonly string[] Parcels = [.. Enumerable.Range(0, 12).Select(i => $"parcel-{i}")];

    [Fact]
    public async Task No_event_is_missing_after_a_silo_was_killed()
    {
        var server = await PostgresServer.TryStartAsync(Cancel);
        Assert.SkipWhen(server is null, ServerBinaries.PostgresMissing);
        await using var stopping = server;
        var builder = new InProcessTestClusterBuilder(3);
        builder.AddActors(actors => actors.UsePostgres(server.ConnectionString).AddEntity<Parcel>());
        builder.ConfigureSilo((_, silo) => silo.AddActorsStreams("actors", options => options.FromOldest()));
        await using var cluster = builder.Build();
        await cluster.DeployAsync(Cancel);
        var parcels = cluster.Client.GetActorsClient().Entities;

        var scanning = Task.WhenAll(Parcels.Select(async id =>
        {
            for (var i = 1; i <= Scans; i++) await parcels.Get<Parcel>(id).ExecuteAsync(new Scan(i), cancellationToken: Cancel);
        }));
        await Eventually.HoldsAsync(() => ParcelReader.Read.Count >= Parcels.Length);
        await cluster.KillSiloAsync(cluster.Silos[^1], Cancel);
        await scanning;

        // Events can arrive again, but never before those that come before them.
        foreach (var id in Parcels)
        {
            await Eventually.HoldsAsync(() => ParcelReader.Read[id].Contains(Scans));
            Assert.Equal(Enumerable.Range(1, Scans), ParcelReader.Read[id].Distinct());
        }
    }
}

[Entity("parcel")]
public sealed class Parcel : Entity<ParcelState>, IHandle<Scan, ParcelState>
{
    public HandlerResult<ParcelState> Handle(Scan command) => Update(new ParcelState { Scans = State.Scans + 1 }).Emit(new Scanned(command.Number));

    private static HandlerResult<ParcelState> Update(ParcelState next) => Update(next, next);
}

public sealed record Scan(int Number) : Commands.ICommand<Parcel, ParcelState>;

public sealed record Scanned(int Number);

public sealed record ParcelState
{
    public int Scans { get; init; }
}

/// <summary>A user's grain.</summary>
[ImplicitStreamSubscription("parcel")]
public sealed class ParcelReader : Grain, IGrainWithStringKey, IStreamSubscriptionObserver
{
    internal static readonly ConcurrentDictionary<string, ConcurrentQueue<int>> Read = [];

    public Task OnSubscribed(IStreamSubscriptionHandleFactory handleFactory) => handleFactory.Create<Scanned>().ResumeAsync((scanned, _) =>
    {
        Read.GetOrAdd(this.GetPrimaryKeyString(), _ => []).Enqueue(scanned.Number);
        return Task.CompletedTask;
    });
}
