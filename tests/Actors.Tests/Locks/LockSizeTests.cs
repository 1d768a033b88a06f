using System.Collections.Immutable;
using Actors.Locks;
using Actors.Records;

namespace Actors.Tests.Locks;

[Collection(nameof(LockNode))]
public sealed class LockSizeTests(LockNode node)
{
    [Fact]
    public async Task Holders_whose_texts_are_stored_escaped_fit_into_the_row_and_the_next_one_waits()
    {
        var grain = node.Host.Grains.GetRecordGrain<ILockGrain>(GrainTypes.Lock, LockNode.Name());
        var emoji = string.Concat(Enumerable.Repeat("\U0001F600", 128));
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
