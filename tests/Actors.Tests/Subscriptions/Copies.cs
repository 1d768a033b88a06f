using System.Collections.Immutable;
using Actors.Subscriptions;
using Actors.Testing;
using Actors.Tests.Support;

namespace Actors.Tests.Subscriptions;

/// <summary>Checks what a subscriber has copied from the notes.</summary>
internal static class Copies
{
    private const int ClosingNumber = -1;

    internal static async Task<FailedEvent> DeadLetterAsync(ActorsTestHost host, string name)
    {
        var blocked = await Eventually.ReadAsync(
            () => host.Client.Subscriptions.DescribeAsync(name, Cancel),
            subscription => subscription is { Failed: [{ RetryAt: null }] },
            $"'{name}' has one dead letter");
        return blocked!.Failed[0];
    }

    /// <summary>Waits for an intermediate state. It misses later duplicates, so end a test with <see cref="AssertFinalAsync"/>.</summary>
    internal static async Task UntilAsync(ActorsTestHost host, string key, IEnumerable<int> expected)
    {
        var numbers = expected.ToArray();
        var copied = await Eventually.ReadAsync(
            () => ReadAsync(host, key),
            copy => copy.Length >= numbers.Length,
            $"the copy of '{key}' has {numbers.Length} numbers");
        Assert.Equal(numbers, copied);
    }

    /// <summary>Compares after a full batch of closing events. A key's events arrive in order, so any duplicate precedes them.</summary>
    internal static async Task AssertFinalAsync(ActorsTestHost host, string key, IEnumerable<int> expected, int batchSize = 1)
    {
        // The expected events must arrive without a later one that wakes the lane.
        var numbers = expected.ToArray();
        await UntilAsync(host, key, numbers);

        var note = host.Client.Entities.Get<Note>(key);
        for (var i = 0; i < batchSize; i++) await note.ExecuteAsync(new Write(ClosingNumber), cancellationToken: Cancel);
        await UntilAsync(host, key, [.. numbers, .. Enumerable.Repeat(ClosingNumber, batchSize)]);
    }

    private static async Task<ImmutableArray<int>> ReadAsync(ActorsTestHost host, string key)
        => (await host.Client.Entities.Get<Copy>(key).DescribeAsync(Cancel))?.State.Numbers ?? [];
}
