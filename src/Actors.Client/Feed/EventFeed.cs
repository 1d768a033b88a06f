using System.Runtime.CompilerServices;
using Actors.Calls;
using Actors.Records;

namespace Actors.Feed;

/// <summary>Reads the events of committed changes, in commit order. Reading can resume at any event that is still kept.</summary>
public sealed class EventFeed(GrainCalls calls)
{
    private static readonly TimeSpan Slice = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan SearchTime = TimeSpan.FromSeconds(10);

    /// <summary>Reads one batch of events.</summary>
    public Task<FeedBatch> ReadAsync(ReadFeed request, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(request);
        AllTenants.Require("The feed");

        // The search for the last events can take seconds, and an early retry would only double its work.
        var searches = request.After is ['-', ..];
        var wait = searches ? request.Wait + SearchTime : request.Wait;

        // The grain ends its wait within 5 s anyway. Orleans would give a cancellation to any of the feed's workers, and one that does not
        // have the call looks for it for 3 s, in which its silo cannot stop.
        return calls.ReadAsync(
            _ => calls.Grain<IFeedGrain>(GrainTypes.Feed, "0").ReadAsync(request, CancellationToken.None), cancellationToken, wait);
    }

    /// <summary>Returns the events as they are committed, until cancelled.</summary>
    /// <param name="after">The cursor of the last event that was read, or another start: see <see cref="ReadFeed.After"/>. Default: the next event.</param>
    /// <param name="kind">A kind of record such as "lock" or "entity/stock", a group of kinds such as "entity", or null for all.</param>
    /// <param name="prefix">A prefix of the key, or "" for all keys.</param>
    /// <param name="type">A type of event such as "lock-expired", or null for all.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    /// <exception cref="ActorsException">The cursor is invalid, or events after it are no longer kept.</exception>
    public async IAsyncEnumerable<FeedEvent> FollowAsync(
        string? after = null,
        string? kind = null,
        string prefix = "",
        string? type = null,
        [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        var request = new ReadFeed { After = after, Kind = kind, Prefix = prefix, Types = type is null ? [] : [type] };
        while (true)
        {
            var batch = await ReadAsync(request, cancellationToken).ConfigureAwait(false);
            if (batch.Refusal is { } refusal) throw new ActorsException(refusal);
            foreach (var read in batch.Events) yield return read;
            request = request with { After = batch.Next, Wait = Slice };
        }
    }

    /// <summary>Reads a page of past events, newest first.</summary>
    internal Task<Page<FeedEvent>> ReadHistoryAsync(ReadHistory request, CancellationToken cancellationToken)
    {
        AllTenants.Require("The feed");

        // The grain bounds its search. See ReadAsync for why it is not cancelled.
        return calls.ListAsync(
            _ => calls.Grain<IFeedGrain>(GrainTypes.Feed, "0").ReadHistoryAsync(request, CancellationToken.None), cancellationToken);
    }
}
