namespace Actors.Storage.Postgres;

/// <summary>Decides whether a database may have lost writes. The table is in src/Actors.Storage/Recovery/README.md.</summary>
internal static class RestoreSigns
{
    /// <summary>Returns the sign of a restore, as the end of a sentence about the database; null if there is none.</summary>
    /// <param name="facts">What the database says.</param>
    /// <param name="current">Where its tables are now.</param>
    /// <param name="seen">What this silo has seen of it before; null at the start.</param>
    internal static string? Find(StoredFacts facts, ServerStamp current, SeenBefore? seen)
    {
        if (facts.Get(MetaKeys.Restored) is not null) return "is marked as restored";
        if ((facts.Stamp ?? seen?.Server.Stamp) is not { } stamp) return null;
        if (stamp.HasOtherTables(current)) return "was restored, copied, or moved to another server";

        var isSynchronousFailover = seen is { HadSynchronousStandby: true } && seen.Server.Stamp == stamp;
        if (stamp.HasOtherTimeline(current) && !isSynchronousFailover) return "has a new timeline, after a recovery or a failover";
        if (facts.Epoch.Number < seen?.Server.Epoch.Number) return "is from before its last recovery";
        var isSameEpoch = facts.Epoch.Number == seen?.Server.Epoch.Number;
        if (isSameEpoch && facts.LayoutVersion < seen?.Server.Layout?.Version) return "has lost a change of its slots that this silo saw";
        if (seen is { LacksCommit: true }) return "has lost a commit that this silo saw";
        return facts.HasEventsAhead ? "has events of another server" : null;
    }

    /// <summary>Whether a promoted standby can explain a sign. It has the same tables, and always another timeline.</summary>
    internal static bool MayBeFailover(StoredFacts facts, ServerStamp current, SeenBefore? seen)
    {
        if (facts.Get(MetaKeys.Restored) is not null) return false;

        List<ServerStamp> earlier = [.. new[] { facts.Stamp, seen?.Server.Stamp }.OfType<ServerStamp>()];
        if (earlier.Any(stamp => stamp.HasOtherTables(current))) return false;
        return !current.IsComplete || earlier.Any(stamp => stamp.HasOtherTimeline(current));
    }
}

/// <summary>What a running silo knows when its database has changed.</summary>
/// <param name="Server">The server that it last verified.</param>
/// <param name="HadSynchronousStandby">Whether that server waited for a standby before it confirmed a commit.</param>
/// <param name="LacksCommit">Whether a commit that this silo made or saw in the database's epoch is missing.</param>
internal sealed record SeenBefore(VerifiedServer Server, bool HadSynchronousStandby, bool LacksCommit);

/// <summary>A server that has the store, and on which no recovery is due.</summary>
/// <param name="Token">What the guard compares; see <see cref="StoredFacts.TokenSql"/>.</param>
/// <param name="Id">The id of the database.</param>
/// <param name="Stamp">Where the tables are.</param>
/// <param name="Epoch">The epoch.</param>
/// <param name="EventOffset">See <see cref="MetaKeys.EventOffset"/>.</param>
internal sealed record VerifiedServer(string Token, string Id, ServerStamp Stamp, DatabaseEpoch Epoch, long EventOffset)
{
    /// <inheritdoc cref="ISlotHost.Layout"/>
    internal DatabaseLayout? Layout { get; init; }

    /// <summary>Whether a token differs from this one only in its layout.</summary>
    internal bool HasOtherLayout(string token) => token != Token && token.Split("/#")[0] == Token.Split("/#")[0];
}
