using System.Text.Json;
using Actors.Feed;
using Actors.Requests;

namespace Actors.Subscriptions;

/// <summary>Reads the data of failed events from the feed. A subscription stores only their places.</summary>
internal static class FailedEventData
{
    private const int ReadsAtOnce = 8;

    /// <summary>A subscription can have hundreds of failed events, and each can be large.</summary>
    private const int LengthMax = 4 * 1024 * 1024;

    /// <summary>An operator needs the description most when the store is slow, so it does not wait long for the data.</summary>
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(5);

    /// <summary>Returns the data by the events' ids. It lacks events that are no longer kept, and all after a limit.</summary>
    internal static async Task<Dictionary<Guid, JsonElement?>> ReadAsync(
        ActorsClient actors, IEnumerable<FailedEvent> events, CancellationToken cancellationToken)
    {
        Dictionary<Guid, JsonElement?> data = [];
        var length = 0;
        using var limited = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limited.CancelAfter(WaitMax);
        foreach (var batch in events.Where(failed => !failed.IsPassed).Chunk(ReadsAtOnce))
        {
            FeedEvent?[] found;
            try
            {
                found = await Task.WhenAll(batch.Select(failed => FindAsync(actors, failed, limited.Token))).ConfigureAwait(false);
            }
            catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
            {
                return data;
            }

            foreach (var read in found.OfType<FeedEvent>())
            {
                length += read.Data.Length;
                if (length > LengthMax) return data;
                data[read.Id] = JsonElement.Parse(SecretJson.Hide(read.Data));
            }
        }

        return data;
    }

    private static async Task<FeedEvent?> FindAsync(ActorsClient actors, FailedEvent failed, CancellationToken cancellationToken)
    {
        var request = new ReadFeed { After = failed.After, Until = failed.Cursor, Kind = failed.Kind, Prefix = failed.Key };
        while (true)
        {
            var batch = await actors.Events.ReadAsync(request, cancellationToken).ConfigureAwait(false);
            if (batch.Refusal is { Code: ActorsErrorCode.CursorExpired }) return null;
            if (batch.Refusal is { } refusal) throw new RefusedException(refusal);
            if (batch.Events.FirstOrDefault(read => read.Id == failed.Id) is { } found) return found;
            if (batch.IsLast || !batch.HasMore) return null;
            cancellationToken.ThrowIfCancellationRequested();
            request = request with { After = batch.Next };
        }
    }
}
