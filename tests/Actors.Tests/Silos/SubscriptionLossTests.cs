using System.Collections.Immutable;
using Actors.Commands;
using Actors.Entities;
using Actors.Subscriptions;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Orleans.TestingHost;

namespace Actors.Tests.Silos;

/// <summary>Three silos share a subscription that sends commands, and one of them is killed.</summary>
[SecondTier]
public sealed class SubscriptionLossTests
{
    private const int Scans = 40;

    [Fact]
    public async Task Each_effect_is_there_once_and_in_order_after_a_silo_was_killed()
    {
        await using var server = await PostgresServer.TryStartAsync(Cancel);
        Assert.SkipWhen(server is null, ServerBinaries.PostgresMissing);
        var builder = new InProcessTestClusterBuilder(3);
        builder.AddActors(actors => actors.UsePostgres(server.ConnectionString).AddEntity<Parcel>().AddEntity<Journey>());
        builder.ConfigureSilo((_, silo) => silo.Services.AddActorsClient().AddSubscriber<Tracker>("track", options => options.On<Parcel, Scanned>().FromOldest()));
        await using var cluster = builder.Build();
        await cluster.DeployAsync(Cancel);
        var entities = cluster.Client.GetActorsClient().Entities;
        var parcels = Enumerable.Range(0, 16).Select(i => $"tracked-{i}").ToList();

        var scanning = Task.WhenAll(parcels.Select(async id =>
        {
            for (var i = 1; i <= Scans; i++)
            {
                await entities.Get<Parcel>(id).ExecuteAsync(new Scan(i), cancellationToken: Cancel);
                await Task.Delay(100, Cancel);
            }
        }));
        foreach (var id in parcels) await UntilAsync(id, 5);
        await cluster.KillSiloAsync(cluster.Silos[^1], Cancel);
        await scanning;
        foreach (var id in parcels) Assert.Equal(Enumerable.Range(1, Scans), await UntilAsync(id, Scans));

        async Task<IEnumerable<int>> UntilAsync(string id, int scan)
        {
            var scanned = await Eventually.ReadAsync(
                () => entities.Get<Journey>(id).DescribeAsync(Cancel),
                journey => journey is not null && journey.State.Scans.Contains(scan));
            return scanned!.State.Scans;
        }
    }
}

public sealed class Tracker : ISubscriber
{
    public Task HandleAsync(EventContext context, CancellationToken cancellationToken)
        => context.SendAsync(context.Event.Key, new Track(((Scanned)context.Data).Number), cancellationToken);
}

[Entity("journey")]
public sealed class Journey : Entity<JourneyState>, IHandle<Track, JourneyState>
{
    public HandlerResult<JourneyState> Handle(Track command)
    {
        var next = new JourneyState { Scans = State.Scans.Add(command.Number) };
        return Update(next, next);
    }
}

public sealed record Track(int Number) : ICommand<Journey, JourneyState>;

public sealed record JourneyState
{
    public ImmutableArray<int> Scans { get; init; } = [];
}
