using Actors.Calls;
using Actors.Testing;
using Actors.Tests.Storage;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Shop;

namespace Actors.Tests.Model;

[SecondTier]
public sealed class ModelPostgresTests(SharedPostgres postgres)
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_timer_that_is_set_between_the_jumps_of_the_two_clocks_is_not_late()
    {
        await using var database = new ModelPostgres(await postgres.CreateDatabaseAsync(Cancel));
        await database.CreateClockAsync();
        await using var host = await ActorsTestHost.StartAsync(actors => database.AddTo(actors.AddEntity<Stock>()));

        // On the machine's clock, so that the jump does not end its call.
        var calls = new GrainCalls(host.Grains, Options.Create(new ActorsClientOptions()), TimeProvider.System);
        await using var client = new ActorsClient(calls, TimeProvider.System);
        var stock = client.Entities.Get<Stock>("apple");
        await stock.ExecuteAsync(new Restock(1), cancellationToken: Cancel);
        var holding = Task.CompletedTask;

        await host.AdvanceAsync(TimeSpan.FromHours(2), async time =>
        {
            var pause = await database.AdvanceAsync(time);
            holding = stock.ExecuteAsync(new Hold("order", 1, Minutes: 60), cancellationToken: Cancel);

            // Without the pause, the command would commit in this time.
            await Task.WhenAny(holding, Task.Delay(TimeSpan.FromSeconds(1), Cancel));
            return pause;
        });
        await holding.WaitAsync(Eventually.DefaultTimeout, Cancel);
        await host.AdvanceAsync(TimeSpan.FromMinutes(1), database.AdvanceAsync);

        var now = host.Services.GetRequiredService<TimeProvider>().GetUtcNow();
        var found = await client.Entities.DescribeAsync("stock", "apple", Cancel);
        Assert.DoesNotContain(found!.Timers, timer => timer.DueAt < now);
    }
}
