using Actors.Commands;
using Actors.Entities;
using Actors.Schedules;
using Actors.Testing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Testing;

namespace Actors.Tests.Contracts;

/// <summary>What a silo logs about things that can differ from the build before it.</summary>
[SecondTier]
public sealed class ChangeLogTests
{
    [Fact]
    public async Task A_stored_member_that_is_now_computed_and_the_rules_of_time_zones_are_logged_once()
    {
        var isChanged = false;
        var log = new FakeLogCollector();
        await using var host = await ActorsTestHost.StartAsync(
            actors => _ = isChanged ? actors.AddEntity<Computing>() : actors.AddEntity<Storing>(),
            silo => silo.Services.AddLogging(logging => logging
                .AddProvider(new FakeLoggerProvider(log)).AddFilter<FakeLoggerProvider>("Actors", LogLevel.Information)));
        await TouchBothAsync();

        isChanged = true;
        await host.RestartAsync();
        await TouchBothAsync();
        var nightly = new Schedule(ScheduleTarget.Send("a", new Computing.Touch())) { Cron = "0 2 * * *", TimeZone = "Europe/Berlin" };
        foreach (var name in (string[])["first", "second"]) await host.Client.Schedules.PutAsync(name, nightly, Cancel);

        Assert.Single(log.GetSnapshot(), entry => entry.Message.Contains("The stored 'total' differs", StringComparison.Ordinal));
        Assert.Single(log.GetSnapshot(), entry => entry.Message == ZoneRules.OfProcess.Description);

        async Task TouchBothAsync()
        {
            foreach (var id in (string[])["a", "b"]) await host.Client.Entities.ExecuteAsync("sum", id, "touch", "{}", null, Cancel);
        }
    }

    [Entity("sum")]
    internal sealed class Storing : Entity<Storing.Sum>, IHandle<Storing.Touch>
    {
        public HandlerResult Handle(Touch command) => Update(new Sum { Total = 7 });

        internal sealed record Touch : ICommand<Storing>;

        internal sealed record Sum
        {
            public int Net { get; init; }

            public int Total { get; init; }
        }
    }

    [Entity("sum")]
    internal sealed class Computing : Entity<Computing.Sum>, IHandle<Computing.Touch>
    {
        public HandlerResult Handle(Touch command) => Update(State with { Net = 1 });

        internal sealed record Touch : ICommand<Computing>;

        internal sealed record Sum
        {
            public int Net { get; init; }

            public int Total => Net;
        }
    }
}
