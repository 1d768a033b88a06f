using Actors.Entities.Counters;
using Actors.Tests.Restores;

namespace Actors.Tests.Observing;

[SecondTier]
public sealed class RestoredObserverTests
{
    [Fact]
    public async Task An_observer_is_told_that_its_version_was_lost_and_a_new_one_gets_the_restored_state()
    {
        await using var node = await RestoredNode.StartAsync();
        var counter = node.Client.Entities.Get<Counter>("restored");
        await counter.ExecuteAsync(new Counter.Add(1), cancellationToken: Cancel);
        node.BackUp();
        await counter.ExecuteAsync(new Counter.Add(1), cancellationToken: Cancel);
        await using var before = counter.ObserveAsync(Cancel).Follow();
        Assert.Equal(2, (await before.NextAsync())!.State.Value);

        await node.RestoreBeneathAsync(TimeSpan.Zero);
        node.MoveClock(TimeSpan.FromSeconds(5));

        Assert.Equal(ActorsErrorCode.VersionAhead, await before.FailureAsync());
        await using var after = counter.ObserveAsync(Cancel).Follow();
        Assert.Equal(1, (await after.NextAsync())!.State.Value);
    }
}
