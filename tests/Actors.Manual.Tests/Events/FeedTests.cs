using Actors.Feed;
using Actors.Manual.Tests.Entities;
using Actors.Testing;
using Actors.Tests.Support;

namespace Actors.Manual.Tests.Events;

/// <summary>The examples of docs/events.md.</summary>
[SecondTier]
public sealed class FeedTests
{
    [Fact]
    public async Task A_follower_gets_the_events_after_its_cursor()
    {
        await using var host = await StartWithPaymentAsync();
        var actors = host.Client;
        using var following = new CancellationTokenSource(Eventually.DefaultTimeout);
        var cancellationToken = following.Token;
        List<string> lines = [];

        await Assert.ThrowsAnyAsync<OperationCanceledException>(async () =>
        {
            var cursor = "";
            await foreach (var received in actors.Events.FollowAsync(cursor, kind: "entity/wallet", type: "paid")
                .WithCancellation(cancellationToken))
            {
                var paid = ActorsJson.ReadStored<Paid>(received.Data);
                Show($"{received.At:T}: {received.Key} has paid {paid.Cents} cents to {paid.Shop}.");
                cursor = received.Cursor;       // Store it to continue after this event.
            }
        });

        Assert.EndsWith("ada has paid 300 cents to bakery.", Assert.Single(lines), StringComparison.Ordinal);

        void Show(string line)
        {
            lines.Add(line);
            following.Cancel();
        }
    }

    [Fact]
    public async Task A_reader_gets_one_batch()
    {
        await using var host = await StartWithPaymentAsync();
        var actors = host.Client;

        var request = new ReadFeed { After = "", Kind = "entity", Types = ["paid", "expired"], Wait = TimeSpan.FromSeconds(5) };
        FeedBatch batch = await actors.Events.ReadAsync(request);
        if (batch.Refusal is { } refusal) throw new ActorsException(refusal);
        request = request with { After = batch.Next };

        Assert.Equal("paid", Assert.Single(batch.Events).Type);
        Assert.Empty((await actors.Events.ReadAsync(request with { Wait = TimeSpan.Zero })).Events);
    }

    private static async Task<ActorsTestHost> StartWithPaymentAsync()
    {
        var host = await ActorsTestHost.StartAsync(actors => actors.AddEntity<Wallet>());
        var wallet = host.Client.Entities.Get<Wallet>("ada");
        await wallet.ExecuteAsync(new Deposit(500));
        await wallet.ExecuteAsync(new Pay("bakery", 300));
        return host;
    }
}
