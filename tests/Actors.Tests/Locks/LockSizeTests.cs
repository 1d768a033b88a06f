using System.Collections.Immutable;
using Actors.Locks;
using Actors.Records;
using Actors.Testing;
using Actors.Tests.Support;
using Orleans.Configuration;

namespace Actors.Tests.Locks;

public sealed class LockSizeTests
{
    [Fact]
    public async Task Holders_whose_texts_are_stored_escaped_fit_into_the_row_and_the_next_one_waits()
    {
        // The last call waits for all others, which on a busy machine takes longer than the usual timeout.
        await using var host = await ActorsTestHost.StartAsync(
            silo: silo => silo.Configure<SiloMessagingOptions>(messaging => messaging.ResponseTimeout = Eventually.DefaultTimeout));
        var grain = host.Grains.GetRecordGrain<ILockGrain>(GrainTypes.Lock, LockNode.Name());
        var emoji = string.Concat(Enumerable.Repeat("\U0001F600", 127));
        var request = new AcquireLock
        {
            RequestId = "first",
            Owner = "reader",
            Mode = LockMode.Shared,
            Ttl = TimeSpan.FromHours(1),
            Metadata = Enumerable.Range(0, 8).ToImmutableSortedDictionary(key => $"{key}", _ => emoji),
        };

        var replies = await Task.WhenAll(Enumerable.Range(0, 100)
            .Select(n => grain.AcquireAsync(request with { RequestId = $"{n}" }, TestContext.Current.CancellationToken)));

        Assert.InRange(replies.OfType<LockReply.Granted>().Count(), 50, 85);
        Assert.All(replies.OfType<LockReply.Refused>(), refused => Assert.Equal(ActorsErrorCode.LockHeld, refused.Refusal.Code));
    }
}
