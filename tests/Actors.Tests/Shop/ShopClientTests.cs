using Actors.Leaders;
using Actors.Sagas;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Shop;

#pragma warning disable xUnit1051 // Examples for readers, who can do without the cancellation of tests.

namespace Actors.Tests.Shop;

/// <summary>The README's examples.</summary>
public sealed class ShopClientTests
{
    private static readonly TaskCompletionSource Mailed = new();

    private readonly List<long> _reports = [];

    [Fact]
    public async Task The_client_locks_reserves_orders_and_leads()
    {
        await using var host = await ActorsTestHost.StartAsync(
            actors => actors.AddEntities(typeof(Stock).Assembly).AddSagas(typeof(Stock).Assembly), builder => AddMailer(builder));
        var actors = host.Client;
        await actors.Entities.Get<Stock>("apple").ExecuteAsync(new Restock(10));

        await using (var report = await actors.Locks.AcquireAsync("report"))
        {
            // The handle renews the lock. report.Lost is cancelled before another caller can acquire it.
            await WriteReportAsync(report.FencingToken, report.Lost);
        }

        StockLevel level = await actors.Entities.Get<Stock>("apple").ExecuteAsync(new Reserve("o-3", 2));
        SagaHandle order = await actors.Sagas.StartAsync<PlaceOrder>("o-4", new PlaceOrderInput("o-4", "apple", 2, 9.5m, "4242424242424242"));

        Assert.Equal((8, 2), (level.Available, level.Reserved));
        await order.ResultAsync();
        Assert.True(Assert.Single(_reports) > 0);
        await Mailed.Task.WaitAsync(Eventually.DefaultTimeout, TestContext.Current.CancellationToken);
    }

    private static void AddMailer(ISiloBuilder builder) => builder.Services.AddLeaderService<Mailer>("mailer");

    private Task WriteReportAsync(long fencingToken, CancellationToken lost)
    {
        lost.ThrowIfCancellationRequested();
        _reports.Add(fencingToken);
        return Task.CompletedTask;
    }

    private sealed class Mailer : ILeaderService
    {
        public Task RunAsync(LeaderContext context, CancellationToken stopping)
        {
            Mailed.TrySetResult();
            return Task.Delay(Timeout.Infinite, stopping);
        }
    }
}
