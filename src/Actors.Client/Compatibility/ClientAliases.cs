using System.ComponentModel;
using Actors.Feed;
using Actors.Locks;

namespace Actors;

/// <summary>Members of version 0.1.0.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class ClientAliases
{
    [Obsolete("Use CancelRequestAsync."), EditorBrowsable(EditorBrowsableState.Never)]
    public static Task LeaveAsync(this LockClient locks, string name, string requestId) => locks.CancelRequestAsync(name, requestId);

    [Obsolete("Pass the cancellation token by name."), EditorBrowsable(EditorBrowsableState.Never)]
    public static IAsyncEnumerable<FeedEvent> FollowAsync(
        this EventFeed events, string? after, string? kind, string prefix, CancellationToken cancellationToken)
        => events.FollowAsync(after, kind, prefix, type: null, cancellationToken);
}
