using System.Collections.Concurrent;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Silos;

/// <summary>Orleans divides the reminders of users' own grains among the silos, which read them from the record store.</summary>
[SecondTier]
public sealed class ReminderTests
{
    [Fact]
    public async Task No_reminder_is_lost_when_a_silo_is_killed_and_a_removed_one_stays_removed()
    {
        await using var cluster = await SiloCluster.StartAsync(3, (_, actors) =>
            actors.Services.Configure<ReminderOptions>(options => options.MinimumReminderPeriod = TimeSpan.FromSeconds(1)));
        var bells = Enumerable.Range(0, 60).Select(i => (Key: $"{i}", Grain: cluster.Grains.GetGrain<IBellGrain>($"{i}"))).ToList();
        await Task.WhenAll(bells.Select(bell => bell.Grain.WindAsync()));
        await AllRingAsync(bells.Select(bell => bell.Key));

        await Task.WhenAll(bells.Take(20).Select(bell => bell.Grain.StopAsync()));
        await cluster.KillAsync();
        await AllRingAsync(bells.Skip(20).Select(bell => bell.Key));

        // Only a ring that was already on its way when its bell was stopped can have been heard so far.
        await AllRingAsync(bells.Skip(20).Select(bell => bell.Key));
        Assert.All(bells.Take(20), bell => Assert.False(BellGrain.Rings.ContainsKey(bell.Key)));
    }

    private static Task AllRingAsync(IEnumerable<string> keys)
    {
        BellGrain.Rings.Clear();
        return Eventually.HoldsAsync(() => Task.FromResult(keys.All(BellGrain.Rings.ContainsKey)));
    }
}

[Alias("tests.bell")]
public interface IBellGrain : IGrainWithStringKey
{
    [Alias("wind")]
    Task WindAsync();

    [Alias("stop")]
    Task StopAsync();
}

/// <summary>Rings every second.</summary>
public sealed class BellGrain : Grain, IBellGrain, IRemindable
{
    internal static ConcurrentDictionary<string, bool> Rings { get; } = new();

    public Task WindAsync() => this.RegisterOrUpdateReminder("ring", TimeSpan.Zero, TimeSpan.FromSeconds(1));

    public async Task StopAsync() => await this.UnregisterReminder((await this.GetReminder("ring"))!);

    public Task ReceiveReminder(string reminderName, TickStatus status)
    {
        Rings[this.GetPrimaryKeyString()] = true;
        return Task.CompletedTask;
    }
}
