using Actors.EntityFrameworkCore;
using Actors.Hosting;
using Actors.Tests.EntityFramework;
using Actors.Tests.Subscriptions;
using Actors.Tests.Support;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Actors.Tests.Restores;

/// <summary>The application that tries a backup can still have its real database, whose messages belong to the real store.</summary>
public sealed class PausedOutboxTests
{
    [Fact]
    public async Task A_message_stays_in_its_table_until_the_store_is_resumed()
    {
        using var folder = new TempFolder();
        var address = $"Data Source={folder.Combine("books.db")};Pooling=False";
        var options = new DbContextOptionsBuilder().UseSqlite(address).Options;
        await using (var created = new Books(options)) await created.Database.EnsureCreatedAsync(Cancel);
        await using var node = await RestoredNode.StartAsync(silo => silo.Services
            .AddDbContextFactory<Books>(books => books.UseSqlite(address))
            .AddActorsOutbox<Books>());
        node.BackUp();
        await node.RestorePausedAsync();
        var note = node.Client.Entities.Get<Note>("n");

        await using var books = await node.Host.Services.GetRequiredService<IDbContextFactory<Books>>().CreateDbContextAsync(Cancel);
        books.SendCommand("n", new Write(1));
        await books.SaveChangesAsync(Cancel);
        foreach (var work in node.Host.Services.GetServices<IPendingWork>()) await work.DrainAsync(Cancel);

        Assert.Null(await note.DescribeAsync(Cancel));
        var health = await node.Host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync(Cancel);
        Assert.Contains("paused", health.Entries["actors-outbox-Books"].Description, StringComparison.Ordinal);

        Assert.Equal(200, (await node.SendAsync(HttpMethod.Post, "store/actions/resume", new { })).Status);
        await Eventually.StepAsync(
            async () => await note.DescribeAsync(Cancel) is not null,
            () => node.Host.AdvanceAsync(OutboxRelay.SweepPeriod),
            "the sweep has delivered the message");
    }
}
