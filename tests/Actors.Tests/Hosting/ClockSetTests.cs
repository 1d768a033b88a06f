using Actors.Entities;
using Actors.Testing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Actors.Tests.Hosting;

public sealed class ClockSetTests
{
    [Theory]
    [InlineData(-60)]
    [InlineData(24 * 60)]
    public async Task A_node_activates_grains_after_its_clock_was_set(int minutes)
    {
        var clock = new SetClock();
        using var host = await StartAsync(clock);
        var actors = host.Services.GetRequiredService<ActorsClient>();
        await AddAsync(actors, "before");

        clock.Offset = TimeSpan.FromMinutes(minutes);

        await AddAsync(actors, "after");
        await using (await actors.Locks.AcquireAsync("after", cancellationToken: Cancel))
        {
        }

        await host.StopAsync(Cancel);
    }

    [Fact]
    public async Task Orleans_own_timers_do_not_see_the_clock_jump()
    {
        string[] areas =
        [
            TimeProviderNames.ActivationManagement, TimeProviderNames.GrainDirectory, TimeProviderNames.Grains,
            TimeProviderNames.Membership, TimeProviderNames.Messaging, TimeProviderNames.SystemTimers,
        ];
        var clock = new SetClock();
        using var host = await StartAsync(clock);

        Assert.All(areas, area =>
        {
            var own = host.Services.GetRequiredKeyedService<TimeProvider>(area);
            var before = own.GetUtcNow();
            clock.Offset -= TimeSpan.FromHours(1);
            Assert.InRange(own.GetUtcNow() - before, TimeSpan.Zero, TimeSpan.FromMinutes(1));
        });
        await host.StopAsync(Cancel);
    }

    // Not an ActorsTestHost, which keeps Orleans on the machine's own clock.
    private static async Task<IHost> StartAsync(TimeProvider clock)
    {
        var builder = Host.CreateApplicationBuilder();
        builder.Logging.ClearProviders();
        builder.Services.AddSingleton(clock).AddActorsClient();
        builder.UseOrleans(silo => silo.UseLocalhostClustering(LoopbackPorts.Next(), LoopbackPorts.Next()).AddActors(actors => actors.UseMemory()));
        var host = builder.Build();
        await host.StartAsync(Cancel);
        return host;
    }

    private static Task<Executed> AddAsync(ActorsClient actors, string id)
        => actors.Entities.ExecuteAsync("counter", id, "add", """{"amount":1}""", cancellationToken: Cancel);

    private sealed class SetClock : TimeProvider
    {
        internal TimeSpan Offset { get; set; }

        public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + Offset;
    }
}
