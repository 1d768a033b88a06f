using Actors.Entities.Counters;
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
    public async Task The_rules_of_time_zones_are_logged_once()
    {
        var log = new FakeLogCollector();
        await using var host = await ActorsTestHost.StartAsync(
            silo: silo => silo.Services.AddLogging(logging => logging
                .AddProvider(new FakeLoggerProvider(log)).AddFilter<FakeLoggerProvider>("Actors", LogLevel.Information)));

        var nightly = new Schedule(ScheduleTarget.Send("a", new Counter.Add(1))) { Cron = "0 2 * * *", TimeZone = "Europe/Berlin" };
        foreach (var name in (string[])["first", "second"]) await host.Client.Schedules.PutAsync(name, nightly, Cancel);

        Assert.Single(log.GetSnapshot(), entry => entry.Message == ZoneRules.OfProcess.Description);
    }
}
