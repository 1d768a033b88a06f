using Actors.Storage;

namespace Actors.Tests.Storage;

/// <summary>What must hold after any crash of <see cref="CrashWriter"/> or of its database.</summary>
internal static class CrashCheck
{
    /// <summary>Every acknowledged write is there, each with all its parts, and no part of any other.</summary>
    internal static async Task HoldsAsync(IRecordDatabase database, long[] acknowledged, CancellationToken cancellationToken)
    {
        var events = (await ReadFeedAsync(database, cancellationToken)).ToLookup(item => item.Key);
        for (var number = 0; number < acknowledged.Length; number++)
        {
            var key = CrashWriter.Key(number);
            var record = (await database.ReadAsync([key], cancellationToken))[0].Record;
            var version = record?.Version ?? 0;
            Assert.True(version >= acknowledged[number], $"Version {acknowledged[number]} of {key} was acknowledged; {version} is there.");
            var expected = Enumerable.Range(1, (int)version).SelectMany(past => new[] { ((long)past, "first"), (past, "second") });
            Assert.Equal(expected, events[key].Select(item => (item.Version, item.Type)));
            if (record is null) continue;
            Assert.Equal((CrashWriter.Event(version), $"t{version % 3}"), (record.State, Assert.Single(record.Tags)));
            string[] requests = [CrashWriter.Request(version), CrashWriter.Request(version + 1)];
            var read = await database.ReadReceiptsAsync(key, requests, cancellationToken);
            Assert.Equal(CrashWriter.Event(version), Assert.Single(read.Receipts).Reply);
            Assert.Equal(1, await database.CountAsync(new RecordQuery { Kind = key.Kind, Tag = record.Tags[0], KeyPrefix = key.Key }, cancellationToken));
        }
    }

    // A page is bounded in bytes, and a writer that is killed late has filled several.
    private static async Task<List<StoredEvent>> ReadFeedAsync(IRecordDatabase database, CancellationToken cancellationToken)
    {
        var events = new List<StoredEvent>();
        var page = new FeedPage([], default, Gone: false, More: true);
        while (page.More)
        {
            page = await database.ReadFeedAsync(page.Next, new FeedFilter(), 1000, cancellationToken);
            events.AddRange(page.Events);
        }

        return events;
    }
}
