namespace Actors.Storage;

/// <summary>What a silo tells a database that was added in code, for the options that this code leaves open.</summary>
/// <param name="ClusterId">The cluster to which the database must belong.</param>
/// <param name="AllowOtherCluster">Whether the settings allow taking over the database of another cluster.</param>
/// <param name="FollowPassword">Returns a password provider for a connection string that is from a file; otherwise null.</param>
internal sealed record DatabaseHost(
    string ClusterId, bool AllowOtherCluster, Func<string, Func<CancellationToken, ValueTask<string>>?> FollowPassword)
{
    /// <summary>Whether the settings accept a server that may lose writes.</summary>
    internal bool AllowUnsafe { get; init; }

    /// <summary>Whether emptied tables become a new store. Not in production, where a restore may be about to fill them.</summary>
    internal bool RenewsEmptiedStore { get; init; }
}
