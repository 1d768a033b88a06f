namespace Actors.EntityFrameworkCore;

/// <summary>What the directory's loop knows about one tenant.</summary>
internal sealed class ListedTenant(string id)
{
    internal string Id => id;

    /// <summary>Null until its table is known.</summary>
    internal ShardKey? Key { get; set; }

    /// <summary>The search for its table. A new tenant needs one.</summary>
    internal Lookup Lookup { get; } = new() { WantedAfter = 0 };

    /// <summary>Whether this stands for the context outside of any tenant, and the application refuses to create that.</summary>
    internal bool IsAbsent => id == DbContextSource.NoTenant && Lookup.Error is not (null or TimeoutException);

    /// <summary>Whether nothing delivers its messages, because its lookup has failed.</summary>
    internal bool IsLost => Key is null && !IsAbsent && Lookup.Error is not null;
}

/// <summary>The attempts to list the tenants, or to find the table of one. Moments are the directory's numbers, not times.</summary>
internal sealed class Lookup
{
    /// <summary>An attempt has to begin after this moment.</summary>
    internal long WantedAfter { get; set; } = -1;

    internal bool IsRunning { get; set; }

    /// <summary>Whether an attempt should begin now.</summary>
    internal bool IsWanted => !IsRunning && BeganAt <= WantedAfter;

    /// <summary>The moment at which the latest attempt that has ended began; 0 if none has.</summary>
    internal long BeganAt { get; private set; }

    /// <summary>The timestamp of that attempt's end.</summary>
    internal long? EndedAt { get; private set; }

    /// <summary>Why that attempt has failed, or null.</summary>
    internal Exception? Error { get; private set; }

    /// <summary>How many attempts have failed in a row.</summary>
    internal int Failures { get; private set; }

    /// <summary>Returns whether the attempt has failed for another reason than the one before it.</summary>
    internal bool End(long beganAt, long endedAt, Exception? error)
    {
        var isNews = error is not null && error.Message != Error?.Message;
        IsRunning = false;
        BeganAt = beganAt;
        EndedAt = endedAt;
        Error = error;
        Failures = error is null ? 0 : Failures + 1;
        return isNews;
    }
}
